import type { ReadResult } from '../../domain/base/freshness.ts';
import type { HealthReport } from '../../domain/health/types.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { runTalosctlHealth } from './health-run.ts';

export interface HealthAttemptOptions {
  readonly follow: FailoverChannel['follow'];
  /** The control planes to try, in order. There must be at least one. */
  readonly controlPlanes: readonly string[];
  /** The command is rebuilt for each attempt, so that it reflects the current state. */
  readonly command: () => readonly string[];
  readonly signal: AbortSignal;
  readonly onAttempt?: (node: string) => void;
  readonly onProgress: (report: HealthReport) => void;
}

/** Runs `talosctl health` on each control plane in turn, until one produces a report. Returns null if aborted. */
export async function runHealthWithFallback(options: HealthAttemptOptions): Promise<ReadResult<HealthReport> | null> {
  const { follow, controlPlanes, command, signal, onAttempt, onProgress } = options;
  let last: ReadResult<HealthReport> | null = null;
  for (const node of controlPlanes) {
    onAttempt?.(node);
    last = await runTalosctlHealth({ follow, node, command: command(), signal, onProgress });
    if (signal.aborted) return null;
    // An error means that nothing was checked, so the next control plane is tried, except after a timeout.
    if (!('problem' in last) || last.problem.kind === 'timeout') return last;
  }
  return last;
}
