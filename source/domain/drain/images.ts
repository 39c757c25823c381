import { getKeptForecast } from '../forecast/forecast.ts';
import { getPlacementLookup } from '../forecast/lookup.ts';
import type { Placement, PlacementNode, PlacementPod } from '../forecast/placement.ts';
import { withoutAcceptedStarts } from '../forecast/start-first.ts';
import type { DrainForecast, WorkloadForecast } from '../forecast/types.ts';
import { formatImage, parseImage } from '../talos/image-reference.ts';
import { hasFeature } from '../talos/talos-features.ts';

// A pod that must restart is down while its new node pulls its images. So they are pulled while it still runs.

export interface AppImagePull {
  /** The name of the node in Kubernetes. */
  readonly node: string;
  readonly image: string;
  /** The compressed size, if any node lists it. */
  readonly bytes: number | null;
  readonly workloads: readonly string[];
}

export const pullFirstText = 'Pods that must restart keep running until other nodes have pulled their images.';

/** The scheduler prefers a node that has the image, and an empty one, so a large cluster needs no more. */
const maxNodesPerPod = 3;

/** Returns the name under which containerd keeps the image, or null if it is not valid. */
export function toFullImageName(text: string): string | null {
  const parts = parseImage(text);
  if (!parts) return null;
  const registry = parts.registry === null || parts.registry === 'index.docker.io' ? 'docker.io' : parts.registry;
  const isOfficial = registry === 'docker.io' && !parts.repository.includes('/');
  const repository = isOfficial ? `library/${parts.repository}` : parts.repository;
  return formatImage({
    registry,
    repository,
    tag: parts.digest ? null : (parts.tag ?? 'latest'),
    digest: parts.digest,
  });
}

const listImages = ({ images = [] }: PlacementPod): readonly string[] =>
  images.flatMap((image) => toFullImageName(image) ?? []);

const mayRestartElsewhere = ({ outcome, startsFirst, isKeptByBudget }: WorkloadForecast): boolean =>
  (outcome === 'restarts elsewhere' || outcome === 'unknown') && !startsFirst && !isKeptByBudget;

/**
 * Lists the images of the pods that a drain takes down, for each node that they may go to and that lacks them.
 * @param preferred - the nodes that the drain sends pods to, if they have room
 * @param avoided - the nodes that it taints for that. A node that the run leaves out is in neither list, and may get pods.
 * @param accepted - the workloads whose failure the user has accepted
 */
export function planImagePulls(
  placement: Placement,
  drained: string,
  preferred: readonly string[] = [],
  avoided: readonly string[] = [],
  accepted: readonly string[] = [],
): readonly AppImagePull[] {
  const lookup = getPlacementLookup(placement);
  const restarting = new Set(
    withoutAcceptedStarts(getKeptForecast(placement, drained), accepted)
      .filter(mayRestartElsewhere)
      .flatMap(({ pods }) => pods.flatMap(({ name, fate }) => (fate === 'moves' || fate === 'unknown' ? name : []))),
  );
  function listTargets(pod: PlacementPod): readonly PlacementNode[] {
    const open = lookup
      .listRoomy(pod)
      .filter(({ name, isReady, isCordoned }) => isReady && !isCordoned && name !== drained);
    const isSteered = open.some(({ name }) => preferred.includes(name));
    return open
      .filter(({ name }) => !isSteered || !avoided.includes(name))
      .toSorted((a, b) => lookup.listPodsOn(a.name).length - lookup.listPodsOn(b.name).length)
      .slice(0, maxNodesPerPod);
  }
  const findListed = (node: PlacementNode | undefined, image: string) =>
    node?.images?.find(({ names }) => names.includes(image));
  const has = (node: PlacementNode, image: string): boolean =>
    findListed(node, image) !== undefined ||
    lookup.listPodsOn(node.name).some((pod) => pod.isReady && listImages(pod).includes(image));
  const needs = lookup
    .listPodsOn(drained)
    // A Job is awaited, and an agent that its operator pins goes nowhere else.
    .filter((pod) => restarting.has(pod.name) && !pod.hasPullSecret && !pod.isPinned && pod.workload.kind !== 'Job')
    .flatMap((pod) =>
      listTargets(pod).flatMap((node) =>
        listImages(pod).flatMap((image) =>
          has(node, image) ? [] : { node: node.name, image, workload: pod.workload.key },
        ),
      ),
    );
  return [...Map.groupBy(needs, getPullKey).values()].flatMap((same) =>
    same.slice(0, 1).map(({ node, image }) => ({
      node,
      image,
      bytes: findListed(lookup.nodesByName.get(drained), image)?.bytes ?? null,
      workloads: [...new Set(same.map(({ workload }) => workload))],
    })),
  );
}

export const getPullKey = ({ node, image }: Pick<AppImagePull, 'node' | 'image'>): string => `${node} ${image}`;

/** containerd keeps the download beside the unpacked layers. */
const diskBytesPerByte = 4;
const assumedBytes = 2 ** 30;
/** The kubelet's default `imageGCHighThresholdPercent`. From 100 on it collects nothing, but it evicts pods at 85 too. */
const defaultCollectPercent = 85;
const earlyCollectPercent = 75;
const marginPercent = 2;

/** An unknown version gets the lower threshold. */
export const getDefaultCollectPercent = (talosVersion: string | null): number =>
  hasFeature('earlyImageCollection', talosVersion) === false ? defaultCollectPercent : earlyCollectPercent;

/** Whether the disk stays below the point at which the kubelet collects images. */
export function hasRoomForImages(
  { availableBytes, totalBytes }: { readonly availableBytes: number; readonly totalBytes: number },
  pulls: readonly Pick<AppImagePull, 'bytes'>[],
  collectPercent: number,
): boolean {
  const added = pulls.reduce((sum, { bytes }) => sum + (bytes ?? assumedBytes), 0);
  const used = totalBytes - availableBytes + diskBytesPerByte * added;
  return 100 * used <= (Math.min(collectPercent, defaultCollectPercent) - marginPercent) * totalBytes;
}

export interface FailedPull extends AppImagePull {
  readonly problem: string;
}

export const describeFailedPull = ({ node, problem }: FailedPull): string =>
  `its image is not pulled first on ${node}: ${problem}`;

export const withFailedPulls = (forecast: DrainForecast, failed: readonly FailedPull[]): DrainForecast =>
  forecast.map((workload) => {
    const pull = failed.find(({ workloads }) => workloads.includes(workload.key));
    return pull ? { ...workload, caveat: describeFailedPull(pull) } : workload;
  });
