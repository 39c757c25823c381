import { hasFeature } from '../../domain/talos/talos-features.ts';
import { parseBoots } from '../../domain/timeline/boots.ts';
import type { PastBoot } from '../../domain/timeline/types.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { readSavedKernelLog, type SavedLogProblem } from '../logs/saved-kernel-log.ts';

interface ReadBootsOptions {
  /** A version such as "v1.13.1", or null if it is unknown. */
  readonly talosVersion: string | null;
  readonly signal: AbortSignal;
  /** Boots are read back to this time, in ms since the epoch. The default goes back to the previous boot. */
  readonly since?: number;
}

export const canRetainBootLogs = (talosVersion: string | null): boolean =>
  hasFeature('retainedLogs', talosVersion) !== false;

/** Returns the boots in a machine's saved kernel log, oldest first. The last one is the current boot. */
export async function readBootHistory(
  follow: FailoverChannel['follow'],
  address: string,
  { talosVersion, signal, since }: ReadBootsOptions,
): Promise<{ readonly boots: readonly PastBoot[] } | SavedLogProblem> {
  if (!canRetainBootLogs(talosVersion)) {
    return { kind: 'old-talos', problem: 'Talos before 1.12 keeps no kernel log of earlier boots' };
  }
  const log = await readSavedKernelLog(follow, address, { signal, since });
  if ('problem' in log) return log;
  const boots = parseBoots(log.text);
  const isKernelLog = boots.length > 1 || /^\w+: +\w+: \[/m.test(log.text);
  return isKernelLog ? { boots } : { kind: 'no-file', problem: 'the kept kernel log has no readable lines' };
}
