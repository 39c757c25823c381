import * as z from 'zod';
import type { PlacementPod, PodSurge } from '../../domain/forecast/placement.ts';
import type { SurgeBlocker } from '../../domain/forecast/types.ts';
import { startFirstAnnotation, templateHashLabel } from '../../domain/kubernetes/drain-marks.ts';
import type { LabelSelector } from '../../domain/kubernetes/label-selector.ts';
import { matchesLabelSelector } from '../../domain/kubernetes/label-selector.ts';
import { formatWorkloadKey } from '../../domain/kubernetes/workload.ts';
import { countSchema } from '../apps/owners.ts';
import { oneLineSchema, stringRecordSchema } from '../client/schemas.ts';
import { getAmount, type PodSurroundings } from './placement-pod.ts';
import type { ListedPlacementPod } from './placement-schemas.ts';

const countOrPercentSchema = z.union([z.number(), z.string()]).nullish();

export const deploymentSchema = z.object({
  metadata: z.object({
    namespace: oneLineSchema,
    name: oneLineSchema,
    uid: z.string().nullish(),
    annotations: z.object({ [startFirstAnnotation]: z.string().nullish() }).nullish(),
    generation: countSchema,
    deletionTimestamp: z.string().nullish(),
  }),
  spec: z.object({
    replicas: countSchema,
    minReadySeconds: countSchema,
    paused: z.boolean().nullish(),
    strategy: z
      .object({
        type: z.string().nullish(),
        rollingUpdate: z.object({ maxSurge: countOrPercentSchema, maxUnavailable: countOrPercentSchema }).nullish(),
      })
      .nullish(),
    template: z.object({ metadata: z.object({ labels: stringRecordSchema }).nullish() }).nullish(),
  }),
  status: z
    .object({
      observedGeneration: countSchema,
      replicas: countSchema,
      updatedReplicas: countSchema,
      readyReplicas: countSchema,
    })
    .nullish(),
});

type Deployment = z.output<typeof deploymentSchema>;

export const getDeploymentKey = ({ metadata }: Deployment): string =>
  formatWorkloadKey({ kind: 'Deployment', ...metadata });

export interface NamespaceQuota {
  readonly hard: Readonly<Record<string, number | null>>;
  readonly used: Readonly<Record<string, number | null>>;
}

export const servicePortSchema = z.object({
  protocol: z.string().nullish(),
  port: z.number().nullish(),
  targetPort: z.union([z.number(), z.string()]).nullish(),
});

type ServicePort = z.output<typeof servicePortSchema>;

export interface SurgeSources extends Pick<PodSurroundings, 'volumes'> {
  readonly deployment: Deployment | undefined;
  /** Those that select the pod. */
  readonly services: readonly {
    readonly selector: Readonly<Record<string, string>>;
    readonly ports: readonly ServicePort[];
  }[];
  /** The selectors of the namespace's controllers that take any matching pod without a controller. */
  readonly adopters: readonly LabelSelector[];
  readonly quotas: readonly NamespaceQuota[];
}

/** A percentage of `maxSurge` is rounded up, and one of `maxUnavailable` down (deployment/util in Kubernetes). */
function findStrategyBlocker({ strategy, replicas = 0 }: Deployment['spec']): SurgeBlocker | null {
  const { maxSurge, maxUnavailable } = strategy?.rollingUpdate ?? {};
  if (strategy?.type === 'Recreate') return 'Recreate';
  if (!(Number.parseInt(String(maxSurge), 10) > 0)) return 'maxSurge is 0';
  const unavailable =
    typeof maxUnavailable === 'string' ? (Number.parseInt(maxUnavailable, 10) * replicas) / 100 : (maxUnavailable ?? 0);
  return unavailable >= replicas ? 'its rollout stops it first' : null;
}

/** Any value that is not a yes is a no, as a misspelt one is meant to prevent something. */
function getOwnersWish({ metadata }: Deployment): boolean | null {
  const value = metadata.annotations?.[startFirstAnnotation]?.trim().toLowerCase();
  return value ? ['true', 'yes', 'always'].includes(value) : null;
}

function findRolloutBlocker({ metadata, spec, status }: Deployment): SurgeBlocker | null {
  const { replicas = 0, updatedReplicas = 0, readyReplicas = 0, observedGeneration = 0 } = status ?? {};
  if (spec.paused) return 'paused rollout';
  const isChanging = metadata.deletionTimestamp || observedGeneration < (metadata.generation ?? 0);
  if (isChanging || updatedReplicas !== replicas || replicas > (spec.replicas ?? 0)) return 'rollout in progress';
  return readyReplicas < (spec.replicas ?? 0) ? 'not all its pods are ready' : null;
}

/** Each pod has its own copy of these. */
const privateVolumeTypes = ['configMap', 'secret', 'projected', 'downwardAPI', 'emptyDir', 'image'];

function findVolumeBlocker({ metadata, spec }: ListedPlacementPod, { volumes }: SurgeSources): SurgeBlocker | null {
  const written = [...spec.containers, ...spec.initContainers].flatMap(({ volumeMounts, volumeDevices }) =>
    [...volumeMounts.filter(({ readOnly }) => !readOnly), ...volumeDevices].map(({ name }) => name),
  );
  for (const { name, type, isReadOnly, persistentVolumeClaim: claim } of spec.volumes) {
    if (privateVolumeTypes.includes(type)) continue;
    if (!isReadOnly && written.includes(name)) return type === 'hostPath' ? 'writable hostPath' : 'writable volume';
    const modes = claim && volumes.get(`${metadata.namespace}/${claim.claimName}`)?.spec.accessModes;
    if (claim && !modes?.some((mode) => mode.endsWith('Many'))) return 'its volume attaches to one node';
  }
  return null;
}

/** With these, Multus, Calico and Kube-OVN can give both pods the same address. */
const addressAnnotations = [
  'k8s.v1.cni.cncf.io/networks',
  'cni.projectcalico.org/ipAddrs',
  'cni.projectcalico.org/ipAddrsNoIpam',
  'ovn.kubernetes.io/ip_pool',
] as const;

function findNetworkBlocker(
  pod: PlacementPod,
  { metadata, spec }: ListedPlacementPod,
  sources: SurgeSources,
): SurgeBlocker | null {
  if (pod.hostPorts.length > 0) return 'host port';
  if (spec.hostNetwork) return 'host network';
  if (addressAnnotations.some((key) => metadata.annotations[key])) return 'may have a fixed address';
  // The old pod would leave such a Service with its hash, or the new one would never join it.
  const template = sources.deployment?.spec.template?.metadata?.labels ?? {};
  const isByOwnLabel = sources.services.some(({ selector }) => Object.keys(selector).some((key) => !(key in template)));
  return isByOwnLabel ? 'its Service selects this very pod' : null;
}

function wouldBeAdopted({ labels }: PlacementPod, { adopters }: SurgeSources): boolean {
  const { [templateHashLabel]: _, ...rest } = labels;
  return adopters.some((selector) => matchesLabelSelector(selector, rest));
}

/**
 * Lists the TCP ports of the pod's Services, unless a probe shows that it serves. A sidecar's probe says nothing about the
 * application, which is in the containers that declare those ports, or else in the first.
 */
function listUnprobedPorts({ spec }: ListedPlacementPod, { services }: SurgeSources): readonly number[] | null {
  const targets = services
    .flatMap(({ ports }) => ports)
    .flatMap(({ protocol, port, targetPort }) => ((protocol ?? 'TCP') === 'TCP' && (targetPort ?? port)) || []);
  const declared = spec.containers.flatMap((container) => container.ports.map((port) => ({ ...port, container })));
  const found = targets.map((target) => ({
    containerPort: typeof target === 'number' ? target : null,
    container: spec.containers[0],
    ...declared.find(({ name, containerPort }) => name === target || containerPort === target),
  }));
  const serving = found.length > 0 ? found.map(({ container }) => container) : spec.containers.slice(0, 1);
  if (serving.some((container) => container?.readinessProbe || container?.startupProbe)) return null;
  return [...new Set(found.flatMap(({ containerPort }) => containerPort ?? []))];
}

/** In a quota's units: cores, bytes or pieces. */
function getQuotaUse({ spec }: ListedPlacementPod, name: string): number {
  if (name === 'pods' || name === 'count/pods') return 1;
  const [, kind, resource = name] = /^(requests|limits)\.(.+)$/.exec(name) ?? [];
  return getAmount(spec, resource, kind === 'limits' ? kind : 'requests') / (resource === 'cpu' ? 1000 : 1);
}

/** A quota's scopes are ignored, so one that does not cover the pod counts too. */
function getQuotaShare(pod: ListedPlacementPod, quotas: readonly NamespaceQuota[]): number {
  const shares = quotas.flatMap(({ hard, used }) =>
    Object.entries(hard).map(([name, limit]) => {
      const use = getQuotaUse(pod, name);
      return use === 0 ? 0 : use / Math.max(0, (limit ?? 0) - (used[name] ?? 0));
    }),
  );
  // Fractions of a core do not add up exactly.
  return Number(Math.max(0, ...shares).toFixed(9));
}

/** No annotation overrides these. */
const findFirmBlocker = (
  pod: PlacementPod,
  listed: ListedPlacementPod,
  deployment: Deployment,
  sources: SurgeSources,
): SurgeBlocker | null =>
  (getOwnersWish(deployment) === false ? 'its annotation forbids two' : null) ??
  findVolumeBlocker(listed, sources) ??
  findNetworkBlocker(pod, listed, sources) ??
  (wouldBeAdopted(pod, sources) ? 'another controller would adopt it' : null) ??
  findRolloutBlocker(deployment) ??
  (pod.isReady && !pod.releasedHash ? null : 'not all its pods are ready');

/** Says whether a second copy of the pod may run. Undefined if its Deployment does not say. */
export function assessSurge(
  pod: PlacementPod,
  listed: ListedPlacementPod,
  sources: SurgeSources,
): PodSurge | undefined {
  const { deployment } = sources;
  const { kind } = pod.workload;
  if (kind !== 'Deployment')
    return pod.hasOwner && !pod.isDaemon ? { blocker: kind === 'StatefulSet' ? kind : 'not a Deployment' } : undefined;
  if (!deployment?.metadata.uid || !deployment.spec.strategy) return undefined;
  const unprobedPorts = listUnprobedPorts(listed, sources);
  const probes = unprobedPorts && { unprobedPorts };
  const blocker = findFirmBlocker(pod, listed, deployment, sources);
  if (blocker !== null) return { blocker, ...probes };
  return {
    blocker: getOwnersWish(deployment) ? null : findStrategyBlocker(deployment.spec),
    ...probes,
    deploymentUid: deployment.metadata.uid,
    quotaShare: getQuotaShare(listed, sources.quotas),
  };
}
