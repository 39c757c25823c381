import { errorGraceMs, hasFailedToStartSince } from '../apps/stated-errors.ts';
import type { Application, AppPod } from '../apps/types.ts';
import { minuteMs } from '../base/duration.ts';

/** The nodes that somebody else works on, by their names in Kubernetes. */
export interface WorkedNames {
  readonly away: readonly string[];
  /** Those that have just come back. */
  readonly starting: readonly string[];
  /** The latest boot of an upgraded node that is back. A pod that found no node before it waits for no other. */
  readonly lastBootAt: number;
}

/** An outage that is older began before this node's turn. */
const maxOutageMs = 30 * minuteMs;
/** A client may notice a little before the record that its server has gone. */
const clientLeadMs = 10_000;

function isWaitingForUpgrade({ pods, periods }: Application, { away, starting, lastBootAt }: WorkedNames): boolean {
  const isMoving = away.length > 0 && periods.at(-1)?.isDisrupted === true;
  return pods.every(({ node, problem, isInCrashLoop, crash, createdAt, started, message }: AppPod) => {
    if (problem === null || away.includes(node)) return true;
    if (node === '') return away.length > 0 && (createdAt ?? lastBootAt) >= lastBootAt;
    if (isInCrashLoop || crash !== null) return false;
    // A pod that the drain has moved may have to pull its image first.
    return starting.includes(node) || (isMoving && started === 0 && message === '');
  });
}

/**
 * Lists the applications that are only down for somebody else's drain and reboot, and those that went down after them
 * and may be their clients. A run excuses the same.
 * @param apps - those that were not in trouble before
 */
export function listExcusedApps(apps: readonly Application[], nodes: WorkedNames, now: number): readonly string[] {
  const recent = apps.filter(({ state, since, isFiller }) => state !== 'up' && !isFiller && now - since < maxOutageMs);
  const moved = new Set(recent.filter((app) => isWaitingForUpgrade(app, nodes)));
  const firstDownAt = Math.min(...[...moved].flatMap(({ state, since }) => (state === 'down' ? since : [])));
  return recent.flatMap((app) => (moved.has(app) || app.since >= firstDownAt - clientLeadMs ? app.key : []));
}

/** The kubelet's longest back-off is five minutes. */
const recoveryLimitsMs = { usual: minuteMs, afterCrash: 6 * minuteMs };

/** A volume may wait for a server that has only just returned. A sandbox needs nothing but its node, which has had its time. */
function hasLastingSandboxError({ pods, events = [] }: Application, now: number): boolean {
  const errors = events.filter(({ reason }) => reason === 'FailedCreatePodSandBox');
  return pods.some((pod) => !pod.isNodeDown && hasFailedToStartSince(pod, errors, now - errorGraceMs));
}

/** An application gets time to recover once its excuse has ended, until it crashes again. */
export function isRecovering(app: Application, excusedAt: number, now: number): boolean {
  if (excusedAt < now && hasLastingSandboxError(app, now)) return false;
  const { pods } = app;
  const crashes = pods.flatMap(({ problem, crash }) => (problem !== null && crash ? crash.at : []));
  const limitMs = recoveryLimitsMs[crashes.length > 0 ? 'afterCrash' : 'usual'];
  return now - excusedAt < limitMs && crashes.every((at) => at <= excusedAt + clientLeadMs);
}
