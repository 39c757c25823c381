import { secondMs } from '../base/duration.ts';

// Without a readiness probe, a pod is ready as soon as it has started. So the API server calls the old pod and the new
// one, and the old pod stays until the new one responds as well as it does.

/** `fails` is a status of 500 or more. `unknown` is silence, as behind a network policy. */
export type PortResponse = 'responds' | 'fails' | 'refuses' | 'unknown';

export interface PodPort {
  /** "NAMESPACE/NAME" */
  readonly pod: string;
  readonly port: number;
}

export interface PortComparison {
  readonly port: number;
  readonly old: PortResponse;
  readonly new: PortResponse;
}

/** Every node's proxy has to learn of the new endpoint. */
export const minServingMs = 2 * secondMs;
/** If nothing shows whether the new pod serves, it gets this long to start. */
const blindWaitMs = 15 * secondMs;
/** A pod that listens only as the leader waits for the old pod to leave. */
export const maxPortWaitMs = 90 * secondMs;

const ranks: Readonly<Record<Exclude<PortResponse, 'unknown'>, number>> = { refuses: 0, fails: 1, responds: 2 };

/**
 * Says why an old pod without a readiness probe must stay, or returns null.
 * @param readyMs - for how long Kubernetes has called its successor ready
 */
export function findPortWait(ports: readonly PortComparison[], readyMs: number): string | null {
  const compared = ports.flatMap((comparison) =>
    comparison.old === 'unknown' || comparison.new === 'unknown' || comparison.old === 'refuses'
      ? []
      : { port: comparison.port, isWorse: ranks[comparison.new] < ranks[comparison.old] },
  );
  const worse = compared.find(({ isWorse }) => isWorse);
  if (worse) return readyMs < maxPortWaitMs ? `port ${worse.port} does not respond yet` : null;
  return compared.length === 0 && readyMs < blindWaitMs ? 'no readiness probe' : null;
}
