import type { ReadResult } from '../../domain/base/freshness.ts';
import type { PodWarning } from '../../domain/tabs/pods.ts';
import { callKubernetes } from '../../state/preflight/call-kubernetes.ts';
import { asAppErrorOrRethrow } from '../../text/errors.ts';
import type { Engine } from '../engine.ts';

/** Lists the Warning events that Kubernetes still has, usually those of the last hour. */
export type WarningReader = (signal: AbortSignal) => Promise<ReadResult<readonly PodWarning[]>>;

export function createWarningReader({ kubernetes, kubernetesCalls }: Engine): WarningReader {
  const { readWarningEvents } = kubernetesCalls;
  return (signal) =>
    callKubernetes(kubernetes, readWarningEvents, signal).then(
      (value) => ({ value }),
      (error) => ({ problem: asAppErrorOrRethrow(error).toFailure() }),
    );
}
