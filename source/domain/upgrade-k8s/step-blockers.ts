import { parseImage } from '../image-reference.ts';
import { isVersion } from '../minors.ts';
import type { Role } from '../node.ts';
import type { StaticPod } from '../tabs/containers.ts';
import { listed } from '../words.ts';
import { findVersionJumpBlocker, hasVersion, type KubernetesUpgrade } from './images.ts';
import { isAhead, isPodOfPart, listUnreadyPodNames } from './pods.ts';
import type { ApiServerState } from './serving.ts';

export interface ControlPlaneNow {
  readonly name: string;
  readonly address: string | null;
  /** This is undefined if the pods cannot be read. */
  readonly pods: readonly StaticPod[] | undefined;
  readonly server: ApiServerState;
}

interface StepNode {
  readonly name: string;
  readonly address: string;
  readonly role: Role | null;
}

const isNode = (plane: ControlPlaneNow, { name, address }: StepNode): boolean =>
  plane.address === address || plane.name === name;

const hasServer = ({ pods = [] }: ControlPlaneNow, version: string): boolean =>
  pods.some((pod) => isPodOfPart(pod, 'kube-apiserver') && pod.images.some((image) => hasVersion(image, version)));

/** Checks the running images, because a configuration that names no image does not show the version. */
function findVersionBlockers({ to, part }: KubernetesUpgrade, { name, pods = [] }: ControlPlaneNow): readonly string[] {
  if (part === undefined) return [];
  const images = pods.filter((pod) => isPodOfPart(pod, part)).flatMap((pod) => pod.images);
  const versions = images.map((image) => parseImage(image)?.tag ?? '').filter(isVersion);
  return versions
    .flatMap((version) => findVersionJumpBlocker(version, part, to) ?? [])
    .map(({ reason }) => `${name}: ${reason}`);
}

/** Unknown servers count as down. The result is empty if the node's own API server is down. */
export function othersDown(all: readonly ControlPlaneNow[], node: StepNode): readonly string[] {
  const own = all.find((plane) => isNode(plane, node));
  if (node.role === 'worker' || own?.server.kind === 'down') return [];
  const isDown = ({ server, pods }: ControlPlaneNow): boolean =>
    server.kind === 'down' || (server.kind === 'unasked' && pods === undefined);
  return all.filter((plane) => plane !== own && isDown(plane)).map(({ name }) => name);
}

/** A serving API server is never restarted while another is down. A new scheduler or kubelet also restarts it. */
export function findApiRestartBlocker(
  { part }: KubernetesUpgrade,
  all: readonly ControlPlaneNow[],
  node: StepNode,
): string | null {
  const down = part === 'kube-controller-manager' ? [] : othersDown(all, node);
  if (down.length === 0) return null;
  return `this step restarts the API server of ${node.name} while the one on ${listed(down)} is not serving: wait, or skip to the step that repairs it and run this again afterwards`;
}

/** Returns the control planes whose API server is down and gets a different image in this upgrade. */
export const serversToRepair = (to: string, all: readonly ControlPlaneNow[]): readonly ControlPlaneNow[] =>
  all.filter((plane) => plane.server.kind === 'down' && !hasServer(plane, to));

function listControlPlaneProblems({ to, part }: KubernetesUpgrade, plane: ControlPlaneNow): readonly string[] {
  const { name, pods, server } = plane;
  if (pods === undefined || pods.length === 0) return [`the static pods of ${name} cannot be read`];
  const unready = listUnreadyPodNames(pods, to);
  const isOld = part !== 'kube-apiserver' && !hasServer(plane, to);
  return [
    ...(server.kind === 'down' ? [`the API server of ${name} is not serving: ${server.why}`] : []),
    ...(unready.length === 0 ? [] : [`not ready on ${name}: ${listed(unready)}`]),
    ...(isOld ? [`the API server of ${name} does not run ${to}, and ${part} must not be newer`] : []),
  ];
}

/**
 * All control planes must be healthy, unless the upgrade repairs them with an older patch, or with a different image
 * for an API server that is down.
 * @param node - the node of the step, or null to check the whole upgrade
 */
export function stepBlockers(
  upgrade: KubernetesUpgrade,
  all: readonly ControlPlaneNow[],
  node: StepNode | null = null,
): readonly string[] {
  const { to, part } = upgrade;
  if (all.length === 0) return ['no control plane is known'];
  const isBack = all.some(({ pods }) => pods?.some((pod) => isAhead(pod, to)));
  const isRepair = part === 'kube-apiserver' && serversToRepair(to, all).length > 0;
  const restart = node && findApiRestartBlocker(upgrade, all, node);
  return [
    ...all.flatMap((plane) => findVersionBlockers(upgrade, plane)),
    ...(isBack || isRepair
      ? restart
        ? [restart]
        : []
      : all.flatMap((plane) => listControlPlaneProblems(upgrade, plane))),
  ];
}
