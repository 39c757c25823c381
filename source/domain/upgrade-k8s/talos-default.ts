import { formatNameList } from '../base/count-text.ts';
import { keyLabel } from '../base/custom-keys.ts';
import { getLastValue } from '../base/loaded.ts';
import { getKubernetesVersion, getTalosVersion } from '../cluster/nodes/node-facts.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { getNodeSurvey } from '../preflight/survey.ts';
import { getMinorDistance, getMinorVersion } from '../talos/minor-versions.ts';
import { findRelease } from '../talos/releases.ts';
import type { KubernetesPart } from './pods.ts';

interface TalosVersionChange {
  readonly address: string;
  readonly to: string;
}

interface NodeComponent {
  readonly part: KubernetesPart;
  readonly address: string;
  /** If the configuration names no image, the component runs the default version of the node's Talos. */
  readonly isDefault: boolean;
  /** Null if the version is unknown. */
  readonly minor: string | null;
}

/** Describes how a different Talos version affects the Kubernetes components of one node. */
interface DefaultVersionChange {
  readonly kind: 'patch' | 'next minor' | 'skew' | 'skips' | 'back' | 'unknown';
  readonly parts: readonly KubernetesPart[];
  /** The message is shown after the names of the nodes. */
  readonly message: string;
}

/** Returns Talos' default Kubernetes minor, the same for all its patches (DefaultKubernetesVersion in the Talos source). */
const getDefaultKubernetesMinor = ({ releases }: PlanInput, talos: string | null): string | null =>
  getMinorVersion(findRelease(releases, talos ?? '')?.kubernetes ?? '');

function listNodeComponents(input: PlanInput): readonly NodeComponent[] {
  return input.nodes.flatMap((node) => {
    const { address } = node;
    const images = getLastValue(getNodeSurvey(input.survey, address).configuration)?.kubernetesImages ?? [];
    return images.map(({ part, tag }) => {
      const running = part === 'kubelet' ? getMinorVersion(getKubernetesVersion(node) ?? '') : null;
      const configured = tag === null ? getDefaultKubernetesMinor(input, getTalosVersion(node)) : getMinorVersion(tag);
      return { part, address, isDefault: tag === null, minor: running ?? configured };
    });
  });
}

/** Kubernetes' version skew policy limits how many minors a component may be behind an API server. */
const getMaxMinorLag = (part: KubernetesPart): number => (part === 'kubelet' ? 3 : 1);

/** Describes how the changed components break the version skew policy, or returns null if they do not. */
function findSkewViolation(all: readonly NodeComponent[], changed: readonly NodeComponent[]): string | null {
  for (const server of all.filter(({ part }) => part === 'kube-apiserver')) {
    for (const { part, minor } of changed.includes(server) ? all : changed) {
      const lag = getMinorDistance(minor ?? '', server.minor ?? '');
      const isAhead = lag < (part === 'kube-apiserver' ? -1 : 0);
      if (isAhead || lag > getMaxMinorLag(part))
        return `${part} ${minor} must not run with kube-apiserver ${server.minor}`;
    }
  }
  return null;
}

function classifyVersionChange(
  from: string | null,
  to: string | null,
  skew: string | null,
): readonly [DefaultVersionChange['kind'], string] {
  if (from === null || to === null)
    return ['unknown', `may change Kubernetes from ${from ?? 'its version'} to ${to ?? 'an unknown version'}`];
  const distance = getMinorDistance(from, to);
  const change = `changes Kubernetes from ${from} to ${to}`;
  if (distance === 0) return ['patch', `may change the patch version of Kubernetes ${to}`];
  if (distance < 0) return ['back', `${change}, and Kubernetes does not support downgrades`];
  if (distance > 1) return ['skips', `${change}, and Kubernetes cannot skip a minor version`];
  if (skew !== null) return ['skew', `${change}, and ${skew}`];
  return ['next minor', `${change} without a trial or a check for removed flags and APIs`];
}

/** Finds the nodes on which a new Talos changes the Kubernetes version, assuming that earlier nodes are already done. */
export function findKubeDefaultChanges<T extends TalosVersionChange>(
  input: PlanInput,
  nodes: readonly T[],
): readonly (DefaultVersionChange & { readonly node: T })[] {
  let all = listNodeComponents(input);
  return nodes.flatMap((node) => {
    const before = all.filter(({ address, isDefault }) => address === node.address && isDefault);
    const [first] = before;
    if (!first) return [];
    const minor = getDefaultKubernetesMinor(input, node.to);
    const changed = before.map((component) => ({ ...component, minor }));
    all = [...all.filter((component) => !before.includes(component)), ...changed];
    const [kind, effect] = classifyVersionChange(first.minor, minor, findSkewViolation(all, changed));
    const parts = before.map(({ part }) => part);
    const message = `no image is set for ${formatNameList(parts)}, so Talos ${node.to} ${effect}`;
    return [{ node, kind, parts, message }];
  });
}

export const formatPinImagesRemedy = (): string =>
  `first set those images to the running version in the machine configuration (${keyLabel('edit', 'E')})`;
