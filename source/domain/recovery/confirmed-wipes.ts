import { hourMs } from '../base/duration.ts';
import type { CheckedChange, RecoveryChange } from './guide.ts';

export interface CheckedWipe extends CheckedChange {
  readonly address: string;
}

/** The wipes that the user has confirmed together, and that have not run yet. It lasts only for one session. */
export interface ConfirmedWipes {
  /** In ms since the epoch. */
  readonly at: number;
  readonly wipes: readonly CheckedWipe[];
}

/** Five servers that take ten minutes each to restart need no second question, but a computer that has slept does. */
const maxConfirmationAgeMs = hourMs;

/** Makes one question of several wipes. No node's name stands for them all, so the user types the cluster's. */
export function joinWipes(wipes: readonly CheckedWipe[], clusterName: string): RecoveryChange {
  const changes = wipes.map(({ change }) => change);
  return {
    title: `wipe etcd on ${changes.map(({ word }) => word).join(', ')}`,
    word: clusterName,
    does: changes.flatMap(({ does }) => does),
    commands: changes.flatMap(({ commands }) => commands),
    warnings: [...new Set(changes.flatMap(({ warnings }) => warnings))],
  };
}

/** The answer covers only what the user saw: the same machine and partition, and no new warning. */
export function isWipeConfirmed(confirmed: ConfirmedWipes | null, wipe: CheckedWipe, now: number): boolean {
  const seen = confirmed?.wipes.find(({ address }) => address === wipe.address);
  if (!confirmed || !seen || now - confirmed.at > maxConfirmationAgeMs) return false;
  return (
    seen.identity === wipe.identity &&
    seen.args.join(' ') === wipe.args.join(' ') &&
    wipe.change.warnings.every((warning) => seen.change.warnings.includes(warning))
  );
}

/** An answer allows one wipe of each machine. */
export const withoutConfirmedWipe = (confirmed: ConfirmedWipes | null, address: string): ConfirmedWipes | null =>
  confirmed && { ...confirmed, wipes: confirmed.wipes.filter((wipe) => wipe.address !== address) };
