import { parseTimestamp } from '../base/age.ts';
import type { StaticPod } from './containers.ts';

type Maybe<T> = T | null | undefined;

interface ContainerState {
  readonly waiting?: Maybe<{ readonly reason?: Maybe<string>; readonly message?: Maybe<string> }>;
  readonly running?: Maybe<{ readonly startedAt?: Maybe<string> }>;
  readonly terminated?: Maybe<{
    readonly containerID?: Maybe<string>;
    readonly exitCode: number;
    readonly reason?: Maybe<string>;
    readonly message?: Maybe<string>;
    readonly startedAt?: Maybe<string>;
    readonly finishedAt?: Maybe<string>;
  }>;
}

/** This mirrors a v1.ContainerStatus from the kubelet or the API server. */
interface ContainerStatus {
  readonly containerID?: Maybe<string>;
  readonly state?: Maybe<ContainerState>;
  readonly lastState?: Maybe<ContainerState>;
}

export function summarizeContainerStates(
  statuses: readonly ContainerStatus[],
): Pick<StaticPod, 'running' | 'lastExit' | 'waiting'> {
  const running = statuses.find(({ state }) => state?.running);
  const since = parseTimestamp(running?.state?.running?.startedAt);
  const [exit] = statuses.flatMap(({ state, lastState }) => state?.terminated ?? lastState?.terminated ?? []);
  const from = parseTimestamp(exit?.startedAt);
  const to = parseTimestamp(exit?.finishedAt);
  const ran = from !== null && to !== null && { ranMs: to - from };
  const startFailure = exit?.reason === 'StartError' && exit.message && { startError: exit.message };
  const waiting = statuses
    .map(({ state }) => state?.waiting)
    .find((ending) => ending?.reason && ending.reason !== 'CrashLoopBackOff');
  return {
    ...(waiting && { waiting: [waiting.reason, waiting.message].filter(Boolean).join(': ') }),
    ...(running && since !== null && { running: { container: running.containerID ?? '', since } }),
    ...(exit && {
      lastExit: {
        container: exit.containerID ?? '',
        code: exit.exitCode,
        ...ran,
        ...startFailure,
        ...(exit.reason === 'OOMKilled' && { isOutOfMemory: true }),
      },
    }),
  };
}
