import {
  connectToSingleNode,
  failCall,
  getClientRole,
  getTargetNodes,
  notAuthorizedError,
  requestAllNodes,
  type TalosctlCall,
} from '../call.ts';
import { isFaultActive } from '../cluster/faults.ts';
import { keepMachineBusy, overloadedPullMs } from '../cluster/overload.ts';
import { isTalosctlAtLeast, parseMinorVersion } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { hasNewerEtcd } from '../etcd/etcd-member.ts';
import { isEtcdUnlisted } from '../etcd/membership-status.ts';
import { listSimulatedContainers } from '../machine/containers.ts';
import { sha256 } from '../output/checksums.ts';
import { formatGoTable, formatResourceTimestamp, humanizeBytes } from '../output/go-format.ts';
import { seededRandom } from '../seeded-random.ts';
import { hourMs } from '../units.ts';

type ImageNamespace = 'cri' | 'system' | 'inmem';

interface SimulatedImage {
  readonly name: string;
  /** This looks like "sha256:6f73…". */
  readonly digest: string;
  /** In ms since the epoch. */
  readonly createdAt: number;
  readonly bytes: number;
}

/** A machine's initial images appear to have been pulled this long before it booted. */
const initialPullLeadMs = 4000;

/** Talos deletes an unused system image after this long (constants.ImageGCGracePeriod). */
const maxUnusedImageAgeMs = hourMs;

/** In the recordings all images have the same size. With `life` on, each has its own. */
const getImageBytes = (name: string, { hasVaryingLoad }: NodeState): number =>
  hasVaryingLoad ? 8_000_000 + (seededRandom(name, 'bytes') % 140_000_000) : 54_000_000;

/** With `life` on, a node also has the images of its containers, and leftovers from earlier ones. */
function listWorkloadImages(world: World, state: NodeState): readonly string[] {
  if (!state.hasVaryingLoad) return [];
  const running = new Set(listSimulatedContainers(world, state).map(({ image }) => image));
  return [...running, 'registry.k8s.io/web:v0', 'registry.k8s.io/coredns/coredns:v1.11.1'];
}

export function getFakeImageDigest(name: string): string {
  return `sha256:${sha256(name).toString('hex')}`;
}

/** The `cri` namespace has the Kubernetes images, `system` has Talos's own, and `inmem` none. All include pulled images. */
export function listSimulatedImages(
  world: World,
  state: NodeState,
  namespace: ImageNamespace,
): readonly SimulatedImage[] {
  const { role, kubernetesVersion, address } = state.node;
  const isControlPlane = role === 'controlplane';
  const kubelet = `ghcr.io/siderolabs/kubelet:${kubernetesVersion}`;
  const names = {
    cri: [
      ...(isControlPlane ? [`registry.k8s.io/kube-apiserver:${kubernetesVersion}`] : []),
      kubelet,
      'registry.k8s.io/pause:3.10',
      ...listWorkloadImages(world, state),
    ],
    system: [...(isControlPlane && !isEtcdUnlisted(state) ? [getEtcdImage(state)] : []), kubelet],
    inmem: [],
  }[namespace];
  const isRetained = (at: number): boolean => namespace === 'cri' || world.now - at < maxUnusedImageAgeMs;
  const pulled = world.pulled.filter(
    (action) => action.node === address && action.namespace === namespace && isRetained(action.at),
  );
  const dated = [
    ...[...new Set(names)].map((name) => ({ name, createdAt: state.bootedAt - initialPullLeadMs })),
    ...pulled.map(({ image, at }) => ({ name: image, createdAt: at })),
  ];
  return dated.map((image) => ({
    ...image,
    digest: getFakeImageDigest(image.name),
    bytes: getImageBytes(image.name, state),
  }));
}

function getEtcdImage(state: NodeState): string {
  if (hasNewerEtcd(state)) return 'registry.k8s.io/etcd:3.7.5';
  const minor = parseMinorVersion(state.node.talosVersion);
  return `gcr.io/etcd-development/etcd:${minor < 11 ? 'v3.5.11' : 'v3.6.5'}`;
}

/** A kubelet's tag may have a suffix, such as "-slim". */
const hasKubernetesTag = (image: string, version: string): boolean =>
  image.endsWith(version) || image.includes(`${version}-`);

/** Returns containerd's error message, or null if the machine can pull the image. */
export function findImagePullError(world: World, state: NodeState, image: string): string | null {
  const unresolved = `failed to resolve reference "${image}"`;
  if (isFaultActive(world.faults, 'pull-fails', state.node.address)) {
    const [registry = ''] = image.split('/');
    return `${unresolved}: failed to do request: Head "https://${registry}/v2/": dial tcp: lookup ${registry}: no such host`;
  }
  const isMissing =
    isFaultActive(world.faults, 'kubernetes-unpublished', state.node.address) &&
    /\bkube/.test(image) &&
    !hasKubernetesTag(image, state.node.kubernetesVersion);
  return isImagePublished(image) && !isMissing ? null : `${unresolved}: ${image}: not found`;
}

/** Accepts the image of any application, any tag that is not a version, and any plausible Talos or Kubernetes version (so not v9.9.9). */
function isImagePublished(image: string): boolean {
  const tag = /:(v\d[^/@]*)$/.exec(image)?.[1];
  if (tag === undefined || !/siderolabs|installer|\bkube/.test(image)) return true;
  const [, minor = '99', patch = '99'] = /^v1\.(\d+)\.(\d+)(?:-[\w.]+)?$/.exec(tag) ?? [];
  const newest = /\bkube/.test(image) ? 38 : 15;
  return Number(minor) <= newest && Number(patch) <= 30;
}

export async function simulateImage(call: TalosctlCall): Promise<number> {
  const [, subcommand = '', reference, ...rest] = call.line.args;
  const namespace = call.line.namespace ?? 'cri';
  if (namespace !== 'cri' && namespace !== 'system' && !(namespace === 'inmem' && isTalosctl13OrLater(call))) {
    return failCall(call, `unsupported namespace ${JSON.stringify(namespace)}`);
  }
  if (subcommand === 'list' && reference === undefined) return simulateImageList(call, namespace);
  if (subcommand !== 'pull') {
    return failCall(call, `unknown command ${JSON.stringify(subcommand)} for "talosctl image"`);
  }
  if (reference !== undefined && rest.length === 0) return simulateImagePull(call, namespace, reference);
  return failCall(call, `accepts 1 arg(s), received ${call.line.args.length - 2}`);
}

async function simulateImageList(call: TalosctlCall, namespace: ImageNamespace): Promise<number> {
  const responses = await requestAllNodes(call, 'error listing images', (state) =>
    listSimulatedImages(call.world, state, namespace),
  );
  if (!responses) return 1;
  const hasLabels = isTalosctl13OrLater(call);
  const header = ['NODE', 'IMAGE', 'DIGEST', 'SIZE', ...(hasLabels ? ['LABELS'] : []), 'CREATED'];
  const rows = responses.flatMap(({ target, value }) =>
    value.map(({ name, digest, createdAt, bytes }) => [
      target,
      name,
      digest,
      humanizeBytes(bytes),
      ...(hasLabels ? [''] : []),
      formatResourceTimestamp(createdAt),
    ]),
  );
  call.stdout(formatGoTable([header, ...rows]));
  return 0;
}

const isTalosctl13OrLater = ({ world }: TalosctlCall) => isTalosctlAtLeast(13, world.scenario);

/** talosctl 1.13 uses a new RPC for this, and falls back to the old one for Talos before 1.13. */
async function simulateImagePull(call: TalosctlCall, namespace: ImageNamespace, reference: string): Promise<number> {
  const state = await connectToSingleNode(call, 'image pull');
  if (!state) return 1;
  const target = getTargetNodes(call)[0] ?? '';
  const isNewCall =
    isTalosctl13OrLater(call) && ('problem' in state || parseMinorVersion(state.node.talosVersion) >= 13);
  const errorPrefix = isNewCall ? `error from node ${target}` : 'error pulling image';
  if ('problem' in state) return failCall(call, `${errorPrefix}: ${state.problem}`);
  const problem = findPullRpcError(call, state, reference, isNewCall);
  if (problem !== null) return failCall(call, `${errorPrefix}: ${problem}`);
  const { address } = state.node;
  if (isPullSlow(call.world, state, reference)) {
    if (!(await keepMachineBusy(call, address, overloadedPullMs))) return 1;
  } else if (call.world.scenario.hasVaryingLoad)
    await call.wait(pullDurationMs.min + (seededRandom(address, reference) % pullDurationMs.spread));
  call.record({ at: call.readActionLog().now, image: reference, namespace, node: address });
  if (isNewCall) call.stderr(`${target}: pulled image ${reference}@${getFakeImageDigest(reference)}\n`);
  return 0;
}

export const isPullSlow = ({ pulled }: World, { node, has }: NodeState, image: string): boolean =>
  has('overloaded') && !pulled.some((action) => action.node === node.address && action.image === image);

/** A pull takes this long only with `life` on. */
const pullDurationMs = { min: 1500, spread: 2500 } as const;

function findPullRpcError(
  { world }: TalosctlCall,
  state: NodeState,
  reference: string,
  isNewCall: boolean,
): string | null {
  if (getClientRole(world) !== 'os:admin') return notAuthorizedError.problem;
  const problem = findImagePullError(world, state, reference);
  if (problem === null) return null;
  const message = isNewCall ? problem : `1 error(s) occurred:\n\t${problem}`;
  return `rpc error: code = Unknown desc = failed to pull image "${reference}": ${message}`;
}
