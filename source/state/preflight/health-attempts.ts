import type { HealthReport } from '../../domain/health/types.ts';
import type { Channel } from '../channel.ts';
import { runHealth } from './health-run.ts';
import type { Result } from './survey-store.ts';

export interface HealthAttempts {
  readonly follow: Channel['follow'];
  /** The control planes to try, in order; at least one. */
  readonly tellers: readonly string[];
  /** As it is when one of them is asked. */
  readonly command: () => readonly string[];
  readonly signal: AbortSignal;
  readonly onAsk?: (node: string) => void;
  readonly onProgress: (report: HealthReport) => void;
}

/**
 * Runs `talosctl health` on the first of these control planes that can check anything.
 *
 * @returns null when it was aborted.
 */
export async function attemptHealth(options: HealthAttempts): Promise<Result<HealthReport> | null> {
  const { follow, tellers, command, signal, onAsk, onProgress } = options;
  let last: Result<HealthReport> | null = null;
  for (const node of tellers) {
    onAsk?.(node);
    last = await runHealth({ follow, node, command: command(), signal, onProgress });
    if (signal.aborted) return null;
    // Nothing was checked; another one may work, but after a timeout it is not tried.
    if (!('problem' in last) || last.problem.kind === 'timeout') return last;
  }
  return last;
}
