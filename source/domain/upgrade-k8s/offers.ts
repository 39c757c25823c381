import { getMinorVersion } from '../minors.ts';
import type { ReleaseTable } from '../releases.ts';
import { type KubernetesUpgrade, kubernetesTarget } from './images.ts';
import { kubernetesOutlook } from './outlook.ts';
import { commandsFor, stagesTo } from './path.ts';

/** Each list has one version per node, which is null if unknown. */
export type NodeVersions = Readonly<Record<'talos' | 'kubernetes', readonly (string | null)[]>>;

/** Suggests the latest patch of the running minor, even if it is already running, and of each newer minor. */
export function kubernetesOffers(running: NodeVersions, table: ReleaseTable, now: number): readonly string[] {
  const patch = kubernetesTarget(null, running.kubernetes, table);
  const minors = kubernetesOutlook(running, table, now).minors.map(({ latest }) => latest);
  return [...new Set([...('to' in patch ? [patch.to] : []), ...minors])];
}

/**
 * `goal` may be several minors away, with Talos upgrades in between. Only an upgrade to a new minor gets the `drain`
 * option.
 */
export function nextKubernetesUpgrade(
  goal: string,
  running: NodeVersions,
  table: ReleaseTable,
  { drain, workersInRow } = { drain: false, workersInRow: false },
): KubernetesUpgrade {
  const stages = stagesTo(goal, running, table);
  // If Talos must be upgraded first, the plan is blocked and gives that reason.
  const { to } = stages.find(({ kind }) => kind === 'kubernetes') ?? { to: goal };
  const next = stages[0]?.kind === 'kubernetes' ? commandsFor(stages.slice(1), goal) : [];
  const isNewMinor = running.kubernetes.some((one) => one !== null && getMinorVersion(one) !== getMinorVersion(to));
  return {
    to,
    ...(isNewMinor && { drain }),
    workersInRow,
    ...(next.length > 0 && { way: { to: goal, next } }),
  };
}
