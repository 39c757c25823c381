import type { ReadResult } from '../../domain/base/freshness.ts';
import type { PodWarning } from '../../domain/tabs/pods.ts';
import { callKubernetes } from '../../state/preflight/call-kubernetes.ts';
import { asAppErrorOrRethrow } from '../../text/errors.ts';
import type { Engine } from '../engine.ts';
import { createKubernetesCalls } from '../kubernetes-calls.ts';
import type { Transport } from '../transport.ts';

/** Lists the Warning events that Kubernetes still has, usually those of the last hour. */
export type WarningReader = (signal: AbortSignal) => Promise<ReadResult<readonly PodWarning[]>>;

export function createWarningReader({ kubernetes }: Engine, transport: Transport): WarningReader {
  const { readWarningEvents } = createKubernetesCalls(transport);
  return (signal) =>
    callKubernetes(kubernetes, readWarningEvents, signal).then(
      (value) => ({ value }),
      (error) => ({ problem: asAppErrorOrRethrow(error).toFailure() }),
    );
}
