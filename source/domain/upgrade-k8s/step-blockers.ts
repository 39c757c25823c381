import { formatNameList } from '../base/count-text.ts';
import type { NodeRole } from '../cluster/nodes/node.ts';
import type { StaticPod } from '../tabs/containers.ts';
import { parseImage } from '../talos/image-reference.ts';
import { isFullVersion } from '../talos/minor-versions.ts';
import { findVersionJumpBlocker, hasImageVersion, type KubernetesUpgrade } from './images.ts';
import { hasNewerImage, isPodOfPart, listUnreadyPodNames } from './pods.ts';
import type { ApiServerState } from './serving.ts';

export interface ControlPlaneStatus {
  readonly name: string;
  readonly address: string | null;
  /** Undefined if the pods cannot be read. */
  readonly pods: readonly StaticPod[] | undefined;
  readonly server: ApiServerState;
}

interface StepNode {
  readonly name: string;
  readonly address: string;
  readonly role: NodeRole | null;
}

const isSameNode = (plane: ControlPlaneStatus, { name, address }: StepNode): boolean =>
  plane.address === address || plane.name === name;

const hasApiServerVersion = ({ pods = [] }: ControlPlaneStatus, version: string): boolean =>
  pods.some((pod) => isPodOfPart(pod, 'kube-apiserver') && pod.images.some((image) => hasImageVersion(image, version)));

/** Checks the running images, because a configuration that names no image does not show the version. */
function findVersionBlockers(
  { to, part }: KubernetesUpgrade,
  { name, pods = [] }: ControlPlaneStatus,
): readonly string[] {
  if (part === undefined) return [];
  const images = pods.filter((pod) => isPodOfPart(pod, part)).flatMap((pod) => pod.images);
  const versions = images.map((image) => parseImage(image)?.tag ?? '').filter(isFullVersion);
  return versions
    .flatMap((version) => findVersionJumpBlocker(version, part, to) ?? [])
    .map(({ reason }) => `${name}: ${reason}`);
}

/** Names the other control planes whose API server is down or unknown. It is empty if the node's own server is down. */
export function listOtherDownApiServers(all: readonly ControlPlaneStatus[], node: StepNode): readonly string[] {
  const own = all.find((plane) => isSameNode(plane, node));
  if (node.role === 'worker' || own?.server.kind === 'down') return [];
  const isDown = ({ server, pods }: ControlPlaneStatus): boolean =>
    server.kind === 'down' || (server.kind === 'unasked' && pods === undefined);
  return all.filter((plane) => plane !== own && isDown(plane)).map(({ name }) => name);
}

/**
 * Blocks a step that would restart a serving API server while another is down. Scheduler and kubelet steps restart it
 * too.
 */
export function findApiRestartBlocker(
  { part }: KubernetesUpgrade,
  all: readonly ControlPlaneStatus[],
  node: StepNode,
): string | null {
  const down = part === 'kube-controller-manager' ? [] : listOtherDownApiServers(all, node);
  if (down.length === 0) return null;
  return `this step restarts the API server of ${node.name} while the one on ${formatNameList(down)} is not serving: wait, or skip to the step that repairs it and run this again afterwards`;
}

/** Returns the control planes whose API server is down and gets a different image in this upgrade. */
export const findApiServersToRepair = (to: string, all: readonly ControlPlaneStatus[]): readonly ControlPlaneStatus[] =>
  all.filter((plane) => plane.server.kind === 'down' && !hasApiServerVersion(plane, to));

function listControlPlaneProblems({ to, part }: KubernetesUpgrade, plane: ControlPlaneStatus): readonly string[] {
  const { name, pods, server } = plane;
  if (pods === undefined || pods.length === 0) return [`the static pods of ${name} cannot be read`];
  const unready = listUnreadyPodNames(pods, to);
  const isOld = part !== 'kube-apiserver' && !hasApiServerVersion(plane, to);
  return [
    ...(server.kind === 'down' ? [`the API server of ${name} is not serving: ${server.reason}`] : []),
    ...(unready.length === 0 ? [] : [`not ready on ${name}: ${formatNameList(unready)}`]),
    ...(isOld ? [`the API server of ${name} does not run ${to}, and ${part} must not be newer`] : []),
  ];
}

/**
 * All control planes must be healthy, unless the upgrade is a repair: a return to an older patch, or a new image for an
 * API server that is down.
 * @param node - the node of the step, or null to check the whole upgrade
 */
export function findKubernetesStepBlockers(
  upgrade: KubernetesUpgrade,
  all: readonly ControlPlaneStatus[],
  node: StepNode | null = null,
): readonly string[] {
  const { to, part } = upgrade;
  if (all.length === 0) return ['no control plane is known'];
  const isRollback = all.some(({ pods }) => pods?.some((pod) => hasNewerImage(pod, to)));
  const isRepair = part === 'kube-apiserver' && findApiServersToRepair(to, all).length > 0;
  const restart = node && findApiRestartBlocker(upgrade, all, node);
  return [
    ...all.flatMap((plane) => findVersionBlockers(upgrade, plane)),
    ...(isRollback || isRepair
      ? restart
        ? [restart]
        : []
      : all.flatMap((plane) => listControlPlaneProblems(upgrade, plane))),
  ];
}
