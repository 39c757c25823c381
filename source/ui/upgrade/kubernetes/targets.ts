import { pluralize } from '../../../domain/base/count-text.ts';
import { keyLabel } from '../../../domain/base/custom-keys.ts';
import { getKubernetesVersion, getTalosVersion } from '../../../domain/cluster/nodes/node-facts.ts';
import { getMinorVersion } from '../../../domain/talos/minor-versions.ts';
import { findRelease } from '../../../domain/talos/releases.ts';
import { withoutTagVariant } from '../../../domain/upgrade-k8s/images.ts';
import type { NodeVersions } from '../../../domain/upgrade-k8s/offers.ts';
import { planUpgradeStages, type UpgradeStage } from '../../../domain/upgrade-k8s/path.ts';
import { selectNodes } from '../../../state/selectors.ts';
import type { Screen } from '../../core/screen.ts';
import { type Line, wrapHanging } from '../../text/lines.ts';

export function getNodeVersions(screen: Screen): NodeVersions {
  const nodes = selectNodes(screen.cluster().nodes);
  return { talos: nodes.map(getTalosVersion), kubernetes: nodes.map(getKubernetesVersion) };
}

export const getUpgradeStages = (screen: Screen, goal: string): readonly UpgradeStage[] =>
  planUpgradeStages(goal, getNodeVersions(screen), screen.upgrade.releases);

const areKubeletsAtVersion = (screen: Screen, goal: string): boolean =>
  getNodeVersions(screen).kubernetes.every((candidate) => candidate !== null && withoutTagVariant(candidate) === goal);

export function kubernetesTargetCells(screen: Screen, goal: string): readonly [string, string, string] {
  const stages = getUpgradeStages(screen, goal);
  const talos = stages.findLast(({ kind }) => kind === 'talos');
  const steps = stages.at(-1)?.to === goal ? pluralize(stages.length, 'step') : 'no path';
  const isPatch = getNodeVersions(screen).kubernetes.every(
    (version) => version === null || getMinorVersion(version) === getMinorVersion(goal),
  );
  const note = talos
    ? `needs Talos ${getMinorVersion(talos.to)}`
    : isPatch
      ? `patch of ${getMinorVersion(goal)}`
      : 'newer minor';
  return [
    `Kubernetes ${goal}`,
    areKubeletsAtVersion(screen, goal) ? 'up to date' : steps,
    goal === screen.cluster().wantedVersions?.Kubernetes ? `in your folder, ${note}` : note,
  ];
}

function stageText(screen: Screen, { kind, to }: UpgradeStage): string {
  if (kind === 'kubernetes') return `Kubernetes ${to}`;
  const range = findRelease(screen.upgrade.releases, to)?.kubernetesRange;
  return `Talos ${to}${range ? `, which supports Kubernetes up to ${range.newest}` : ''}`;
}

/** Lists the upgrades that lead to this Kubernetes version, and the range that the running Talos supports. */
export function kubernetesPathLines(screen: Screen, goal: string, columns: number): readonly Line[] {
  const stages = getUpgradeStages(screen, goal);
  const supported = [
    ...new Set(getNodeVersions(screen).talos.map((version) => getMinorVersion(version ?? ''))),
  ].flatMap((minor) => {
    const range = minor === null ? null : findRelease(screen.upgrade.releases, `v${minor}.0`)?.kubernetesRange;
    return range ? [`Talos ${minor} supports Kubernetes ${range.oldest} to ${range.newest}.`] : [];
  });
  const notes = [
    ...supported,
    `After the upgrade, ${keyLabel('manifests', 'm')} updates the manifests of kube-proxy, CoreDNS and the network.`,
    `Release notes: https://github.com/kubernetes/kubernetes/releases/tag/${goal}`,
  ];
  const end = areKubeletsAtVersion(screen, goal)
    ? 'All kubelets run this version.'
    : 'No known Talos release supports this version.';
  return [
    ...stages.flatMap((stage, index) => wrapHanging(` ${index + 1}  `, stageText(screen, stage), columns)),
    ...(stages.at(-1)?.to === goal ? [] : wrapHanging(' ', end, columns)),
    ...notes.flatMap((note) => wrapHanging(' ', note, columns, 'dim')),
  ];
}
