import type { ReadResult } from '../../domain/base/freshness.ts';
import type { PodWarning } from '../../domain/tabs/pods.ts';
import { asAppErrorOrRethrow } from '../../text/errors.ts';
import type { Engine } from '../engine.ts';
import { type Transport, withDialer } from '../transport.ts';

const timeoutMs = 20_000;

/** Lists the Warning events that Kubernetes still has, usually those of the last hour. */
export type WarningReader = (signal: AbortSignal) => Promise<ReadResult<readonly PodWarning[]>>;

export function createWarningReader({ readKubeconfig }: Engine, transport: Transport): WarningReader {
  return async (signal) => {
    const kubeconfig = await readKubeconfig(signal);
    if ('problem' in kubeconfig) return kubeconfig;
    const { readWarningEvents } = await import('../../kubernetes/apps/list-warnings.ts');
    return readWarningEvents(kubeconfig.value, withDialer(transport, { signal, timeoutMs })).then(
      (value) => ({ value }),
      (error) => ({ problem: asAppErrorOrRethrow(error).toFailure() }),
    );
  };
}
