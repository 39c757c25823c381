import type { Advise } from '../advice/steps.ts';
import { getMinorVersion } from '../talos/minor-versions.ts';
import type { ReleaseTable } from '../talos/releases.ts';
import { type KubernetesUpgrade, resolveKubernetesTarget } from './images.ts';
import { buildKubernetesOverview } from './outlook.ts';
import { listStageCommands, planUpgradeStages } from './path.ts';

/** Each list has one version per node, which is null if unknown. */
export type NodeVersions = Readonly<Record<'talos' | 'kubernetes', readonly (string | null)[]>>;

/** Suggests the latest patch of the running minor, even if it is already running, and of each newer minor. */
export function suggestKubernetesVersions(running: NodeVersions, table: ReleaseTable, now: number): readonly string[] {
  const patch = resolveKubernetesTarget(null, running.kubernetes, table);
  const minors = buildKubernetesOverview(running, table, now).minors.map(({ latest }) => latest);
  return [...new Set([...('to' in patch ? [patch.to] : []), ...minors])];
}

/**
 * `goal` may be several minors away, with Talos upgrades in between. Only an upgrade to a new minor gets the `drain`
 * option.
 */
export function planNextKubernetesUpgrade(
  advise: Advise,
  goal: string,
  running: NodeVersions,
  table: ReleaseTable,
  { drain, workersInRow } = { drain: false, workersInRow: false },
): KubernetesUpgrade {
  const stages = planUpgradeStages(goal, running, table);
  // If Talos must be upgraded first, this still picks the Kubernetes version, and the plan later blocks with that
  // reason.
  const { to } = stages.find(({ kind }) => kind === 'kubernetes') ?? { to: goal };
  const next = stages[0]?.kind === 'kubernetes' ? listStageCommands(stages.slice(1), goal, advise) : [];
  const isNewMinor = running.kubernetes.some(
    (version) => version !== null && getMinorVersion(version) !== getMinorVersion(to),
  );
  return {
    to,
    ...(isNewMinor && { drain }),
    workersInRow,
    ...(next.length > 0 && { way: { to: goal, next } }),
  };
}
