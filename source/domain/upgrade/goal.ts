import type { PathStep, UpgradeChoices, UpgradePath } from '../preflight/plan.ts';
import type { UpgradeTarget } from '../talos/image-reference.ts';
import { getMinorVersion, isFullVersion } from '../talos/minor-versions.ts';
import { findLatestKubernetesPatch, findRelease, type ReleaseTable } from '../talos/releases.ts';
import { compareVersions } from '../talos/versions.ts';
import { withoutTagVariant } from '../upgrade-k8s/images.ts';
import type { NodeVersions } from '../upgrade-k8s/offers.ts';
import { chooseDefaultTarget } from './targets.ts';

/*
 * A goal is where the user wants all nodes to end up. It holds no progress: what is left follows from the versions
 * that the nodes run, and each step is an ordinary run.
 */

export type UpgradeGoal = Pick<UpgradeTarget, 'version' | 'kubernetes' | 'skipsPatchRound'>;

const isBelow = (versions: readonly (string | null)[], goal: string): boolean =>
  versions.some((version) => {
    const plain = withoutTagVariant(version ?? '');
    return isFullVersion(plain) && compareVersions(plain, goal) < 0;
  });

/** Returns the newest Talos with the newest Kubernetes that it supports, or null if no node lacks that Talos. */
export function suggestNewestGoal(running: NodeVersions, table: ReleaseTable): UpgradeTarget | null {
  const newest = chooseDefaultTarget(running.talos, table);
  if (!newest?.isNewer) return null;
  const kubernetes = findLatestKubernetesPatch(
    table,
    findRelease(table, newest.version)?.kubernetesRange?.newest ?? '',
  );
  const isNewer = kubernetes !== null && isBelow(running.kubernetes, kubernetes);
  return { version: newest.version, image: null, ...(isNewer && { kubernetes }) };
}

/** Says which part of the goal comes next. It is `unknown` if no known version falls short, but one is missing. */
export function findOpenPart(
  { version, kubernetes }: UpgradeGoal,
  running: NodeVersions,
): 'talos' | 'kubernetes' | 'unknown' | null {
  if (version !== null && isBelow(running.talos, version)) return 'talos';
  if (running.talos.length === 0 || (version !== null && running.talos.includes(null))) return 'unknown';
  if (kubernetes === undefined) return null;
  if (isBelow(running.kubernetes, kubernetes)) return 'kubernetes';
  return running.kubernetes.includes(null) ? 'unknown' : null;
}

/**
 * Returns what is worth remembering of a plan that starts. A later start could not tell the chosen nodes or images, so
 * a plan with any of these has no goal.
 * @param stepCount - the steps of the whole way, with the one that starts
 */
export function toUpgradeGoal({ target, leftOut }: UpgradeChoices, stepCount: number): UpgradeGoal | null {
  const { image, schematics, ...goal } = target;
  return stepCount > 1 && leftOut.length === 0 && image === null && !schematics ? goal : null;
}

/** Whether the way begins with the latest patch, and the next installer is known to do without it. */
export function canSkipPatchRound({ steps }: UpgradePath, table: ReleaseTable): boolean {
  const [first, next] = steps.filter((step) => step.kind === 'talos');
  return first?.why === 'latest patch' && Boolean(findRelease(table, next?.to ?? '')?.oldestSource);
}

/** Each Talos step reboots the nodes that are older than its version. */
export const countReboots = (step: PathStep, talosVersions: readonly (string | null)[]): number =>
  step.kind === 'talos' ? talosVersions.filter((version) => isBelow([version], step.to)).length : 0;

/** Kubernetes never goes back a minor. A new etcd can, but only with a downgrade of its own. */
export function describeWayBack(steps: readonly PathStep[]): readonly string[] {
  const last = steps.findIndex(
    ({ kind, from, to }) => kind === 'kubernetes' && getMinorVersion(from) !== getMinorVersion(to),
  );
  const etcd = steps.findIndex((step) => step.kind === 'talos' && step.etcd !== null);
  const texts: string[] = [];
  if (etcd !== -1 && (last === -1 || etcd < last))
    texts.push(`after step ${etcd + 1}, going back needs a downgrade of etcd`);
  if (last !== -1)
    texts.push(`no way back after step ${last + 1}, Kubernetes ${getMinorVersion(steps[last]?.to ?? '')}`);
  return texts;
}
