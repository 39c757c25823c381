import { isAtLeastMinor } from '../../domain/minors.ts';
import { parseBoots } from '../../domain/timeline/boots.ts';
import type { PastBoot } from '../../domain/timeline/types.ts';
import type { Channel } from '../channel.ts';
import { type KeptLogProblem, readKeptLog } from '../logs/kept-log.ts';

interface BootsOptions {
  /** This is a version such as "v1.13.1", or null if it is unknown. */
  readonly talosVersion: string | null;
  readonly signal: AbortSignal;
  /** Boots are read back to this time, in ms since the epoch. The default goes back to the previous boot. */
  readonly since?: number;
}

export const mayKeepBoots = (talosVersion: string | null): boolean => isAtLeastMinor('1.12', talosVersion) !== false;

/** Returns the boots in a machine's saved kernel log, oldest first. The last one is the current boot. */
export async function readBoots(
  follow: Channel['follow'],
  address: string,
  { talosVersion, signal, since }: BootsOptions,
): Promise<{ readonly boots: readonly PastBoot[] } | KeptLogProblem> {
  if (!mayKeepBoots(talosVersion)) {
    return { kind: 'old-talos', problem: 'Talos before 1.12 keeps no kernel log of earlier boots' };
  }
  const kept = await readKeptLog(follow, address, { signal, since });
  if ('problem' in kept) return kept;
  const boots = parseBoots(kept.text);
  const isKernelLog = boots.length > 1 || /^\w+: +\w+: \[/m.test(kept.text);
  return isKernelLog ? { boots } : { kind: 'no-file', problem: 'the kept kernel log has no readable lines' };
}
