import type { ReadResult } from '../../domain/base/freshness.ts';
import type { PodWarning } from '../../domain/tabs/pods.ts';
import { callKubernetes } from '../../state/preflight/call-kubernetes.ts';
import { asAppErrorOrRethrow } from '../../text/errors.ts';
import type { Engine } from '../engine.ts';
import { type Transport, withDialer } from '../transport.ts';

/** Lists the Warning events that Kubernetes still has, usually those of the last hour. */
export type WarningReader = (signal: AbortSignal) => Promise<ReadResult<readonly PodWarning[]>>;

export function createWarningReader({ kubernetes }: Engine, transport: Transport): WarningReader {
  return async (signal) => {
    const { readWarningEvents } = await import('../../kubernetes/apps/list-warnings.ts');
    return callKubernetes(
      kubernetes,
      (kubeconfig, limits) => readWarningEvents(kubeconfig, withDialer(transport, limits)),
      signal,
    ).then(
      (value) => ({ value }),
      (error) => ({ problem: asAppErrorOrRethrow(error).toFailure() }),
    );
  };
}
