import type { NodeState, World } from '../cluster/world-state.ts';
import { getClaimVolumeName, parseNamespacedName, toKubernetesTimestamp } from '../storage/workloads.ts';
import { buildDeploymentStatus, getCreationTime } from './availability.ts';
import { buildPodStatus, getSecretName, gpuResource, type ReadinessCheck } from './pod-status.ts';
import { getPodUid } from './runtime.ts';
import { getTemplateHash, isCurrentPod } from './schedule.ts';
import type { ApplicationPod, SimulatedApplication } from './types.ts';

export function getAllocatableDevices({ node, applicationPods }: NodeState): Readonly<Record<string, string>> {
  const hasPlugin = applicationPods.some(({ application }) => application.needs === 'gpu');
  return hasPlugin && node.extensions.some(({ name }) => name === 'i915') ? { [gpuResource]: '1' } : {};
}

function buildSpec({ id, kind, image, needs, lacksProbe, defect, millicores, megabytes }: SimulatedApplication) {
  const { name } = parseNamespacedName(id);
  const devices = needs === 'gpu' && kind !== 'DaemonSet' ? { [gpuResource]: '1' } : {};
  const resources = {
    requests: { cpu: `${Math.ceil(millicores / 50) * 25}m`, memory: `${Math.ceil(megabytes / 64) * 64}Mi`, ...devices },
    limits: { memory: `${2 ** Math.ceil(Math.log2(1.5 * megabytes))}Mi`, ...devices },
  };
  const readinessProbe =
    defect === 'wrong probe' ? { httpGet: { path: '/ready', port: 8080 } } : { tcpSocket: { port: 8080 } };
  const envFrom = defect === 'missing Secret' && [{ secretRef: { name: getSecretName(name) } }];
  return {
    containers: [{ name, image, resources, ...(envFrom && { envFrom }), ...(!lacksProbe && { readinessProbe }) }],
    volumes: needs === 'local volume' ? [{ name: 'data', persistentVolumeClaim: { claimName: name } }] : [],
  };
}

const buildLabels = ({ id }: SimulatedApplication) => ({ 'app.kubernetes.io/name': parseNamespacedName(id).name });

function buildTemplate(application: SimulatedApplication): object {
  const { restartedAt } = application;
  const annotations = restartedAt && { 'kubectl.kubernetes.io/restartedAt': toKubernetesTimestamp(restartedAt) };
  return {
    metadata: { labels: buildLabels(application), ...(annotations && { annotations }) },
    spec: buildSpec(application),
  };
}

function buildOwnership({ application, isReleased }: ApplicationPod): object {
  const { kind, id } = application;
  const { name } = parseNamespacedName(id);
  const hash = getTemplateHash(application);
  const labels = buildLabels(application);
  if (isReleased)
    return {
      labels,
      annotations: { 'talos-tui/pod-template-hash': hash },
      ownerReferences: [{ kind: 'Deployment', name, uid: id }],
    };
  return {
    labels: { ...labels, [kind ? 'controller-revision-hash' : 'pod-template-hash']: hash },
    ownerReferences: [
      { kind: kind ?? 'ReplicaSet', name: kind ? name : `${name}-${hash}`, uid: hash, controller: true },
    ],
  };
}

export function listApplicationPodObjects(world: World, isNodeReady: ReadinessCheck) {
  return world.applicationPods.filter(isCurrentPod).flatMap((pod) => {
    const { application } = pod;
    const state = world.nodes.find(({ applicationPods }) => applicationPods.includes(pod));
    if (state?.nodeDeleted) return [];
    return {
      metadata: {
        ...parseNamespacedName(pod.id),
        uid: getPodUid(pod),
        creationTimestamp: toKubernetesTimestamp(pod.createdAt || getCreationTime(world, application)),
        ...buildOwnership(pod),
      },
      spec: { nodeName: state?.hostname, ...buildSpec(application) },
      status: buildPodStatus(world, pod, state, isNodeReady),
    };
  });
}

/** Each application but a DaemonSet has a Service of its own name. A pending pod has no address, so it is no endpoint. */
export function listApplicationSlices(world: World, isNodeReady: ReadinessCheck): readonly object[] {
  const podsByApplication = Map.groupBy(world.applicationPods.filter(isCurrentPod), (pod) => pod.application.id);
  function listEndpoints(pod: ApplicationPod): readonly object[] {
    const state = world.nodes.find(({ applicationPods }) => applicationPods.includes(pod));
    if (!state || state.nodeDeleted) return [];
    const { conditions } = buildPodStatus(world, pod, state, isNodeReady);
    const ready = conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
    return [
      {
        conditions: { ready, serving: ready, terminating: false },
        nodeName: state.hostname,
        targetRef: { kind: 'Pod', ...parseNamespacedName(pod.id) },
      },
    ];
  }
  return (world.scenario.applications ?? [])
    .filter(({ kind }) => kind !== 'DaemonSet')
    .map((application) => {
      const { namespace, name } = parseNamespacedName(application.id);
      const endpoints = podsByApplication.get(application.id)?.flatMap(listEndpoints) ?? [];
      return {
        metadata: {
          namespace,
          name: `${name}-${getTemplateHash(application).slice(0, 5)}`,
          labels: { 'kubernetes.io/service-name': name },
        },
        addressType: 'IPv4',
        endpoints: endpoints.length > 0 ? endpoints : null,
      };
    });
}

function buildOwnerState(world: World, application: SimulatedApplication): object {
  const { kind, homes, strategy } = application;
  const replicas = homes.length;
  const newest = listRevisions(world, application).at(-1) ?? application;
  const template = buildTemplate(newest);
  if (kind === 'DaemonSet') return { spec: { template }, status: { desiredNumberScheduled: replicas } };
  if (kind) return { spec: { replicas, template } };
  const rollingUpdate = {
    maxSurge: strategy === 'no surge' ? 0 : '25%',
    maxUnavailable: strategy === 'stops first' ? replicas : '25%',
  };
  return {
    spec: {
      replicas,
      strategy: strategy === 'Recreate' ? { type: strategy } : { type: 'RollingUpdate', rollingUpdate },
      template,
    },
    status: buildDeploymentStatus(world, newest),
  };
}

/** Returns the application as it was first deployed, and after each update. */
const listRevisions = ({ applicationPods }: World, first: SimulatedApplication): readonly SimulatedApplication[] =>
  [first, ...applicationPods.flatMap(({ application }) => (application.id === first.id ? application : []))].filter(
    (application, index, all) => application !== all[index - 1],
  );

const getRevisionTimestamp = (world: World, revision: SimulatedApplication): string =>
  toKubernetesTimestamp(revision.updatedAt ?? revision.restartedAt ?? getCreationTime(world, revision));

function buildManagedFields(world: World, application: SimulatedApplication): readonly object[] {
  const time = getRevisionTimestamp(world, listRevisions(world, application).at(-1) ?? application);
  return [{ manager: 'kustomize-controller', operation: 'Apply', time, fieldsV1: { 'f:spec': {} } }];
}

/** A template that is applied again keeps its object, which gets a new number. */
const listNumberedRevisions = (world: World) =>
  (world.scenario.applications ?? []).flatMap((application) => {
    const all = listRevisions(world, application);
    return [...new Set(all)].map((revision) => {
      const { id, kind = 'Deployment' } = revision;
      const metadata = {
        ...parseNamespacedName(`${id}-${getTemplateHash(revision)}`),
        uid: getTemplateHash(revision),
        creationTimestamp: getRevisionTimestamp(world, revision),
        labels: { ...buildLabels(revision), 'pod-template-hash': getTemplateHash(revision) },
        ownerReferences: [{ kind, name: parseNamespacedName(id).name, uid: id, controller: true }],
      };
      return { kind, metadata, number: all.lastIndexOf(revision) + 1, spec: { template: buildTemplate(revision) } };
    });
  });

export const listApplicationReplicaSets = (world: World): readonly object[] =>
  listNumberedRevisions(world)
    .filter(({ kind }) => kind === 'Deployment')
    .map(({ metadata, number, spec }) => ({
      metadata: { ...metadata, annotations: { 'deployment.kubernetes.io/revision': String(number) } },
      spec,
    }));

export const listControllerRevisions = (world: World): readonly object[] =>
  listNumberedRevisions(world)
    .filter(({ kind }) => kind !== 'Deployment')
    .map(({ metadata, number, spec }) => ({ metadata, revision: number, data: { spec } }));

/** @param resource - e.g. "deployments" */
export const listApplicationOwners = (world: World, resource: string) =>
  (world.scenario.applications ?? [])
    .filter(({ kind = 'Deployment' }) => `${kind.toLowerCase()}s` === resource)
    .map((application) => ({
      metadata: {
        ...parseNamespacedName(application.id),
        uid: application.id,
        managedFields: buildManagedFields(world, application),
        creationTimestamp: toKubernetesTimestamp(getCreationTime(world, application)),
        ...(application.startsFirst !== undefined && {
          annotations: { 'talos-tui/start-first': String(application.startsFirst) },
        }),
      },
      ...buildOwnerState(world, application),
    }));

const listVolumeUsers = ({ scenario }: World): readonly SimulatedApplication[] =>
  scenario.applications?.filter(({ needs }) => needs === 'local volume') ?? [];

const localClass = 'zfs-local';

export const listStorageClasses = (): readonly object[] => [
  { metadata: { name: localClass }, allowVolumeExpansion: true },
];

export const listLocalClaims = (world: World): readonly object[] =>
  listVolumeUsers(world).map(({ id }) => ({
    metadata: parseNamespacedName(id),
    spec: { volumeName: getClaimVolumeName(id), storageClassName: localClass },
  }));

export const listLocalVolumes = (world: World): readonly object[] =>
  listVolumeUsers(world).map(({ id, homes }) => {
    const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: homes }];
    return {
      metadata: { name: getClaimVolumeName(id) },
      spec: {
        claimRef: parseNamespacedName(id),
        nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
      },
      status: { phase: 'Bound' },
    };
  });

/** Returns the `NAMESPACE/NAME` of the application pods that a drain evicts. */
export const listDrainedApplicationPods = ({ applicationPods }: NodeState): readonly string[] =>
  applicationPods.filter((pod) => isCurrentPod(pod) && pod.application.kind !== 'DaemonSet').map(({ id }) => id);
