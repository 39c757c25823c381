import { podStartMs } from '../applications/availability.ts';
import { drainTaintKey, outOfServiceKey, workNotesKey } from '../applications/moves.ts';
import {
  getAllocatableDevices,
  listApplicationOwners,
  listApplicationPodObjects,
  listApplicationReplicaSets,
  listApplicationSlices,
  listControllerRevisions,
  listDrainedApplicationPods,
  listLocalClaims,
  listLocalVolumes,
  listStorageClasses,
} from '../applications/objects.ts';
import { buildCrashLoopStatus } from '../applications/pod-status.ts';
import { getPodCrashLoop, isSystemPodCrashing } from '../applications/runtime.ts';
import { isCurrentPod, listTaintedNodes } from '../applications/schedule.ts';
import type { ApplicationPod } from '../applications/types.ts';
import { isFaultActive } from '../cluster/faults.ts';
import { findFaultIntervals } from '../cluster/periods.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { listSimulatedContainers, type SimulatedContainer } from '../machine/containers.ts';
import { getSimulatedBootId, inventKernelVersion } from '../machine/kernel.ts';
import { getTupprLabels, listUpgradeJobPods, tupprNodeKeys } from '../other-upgrader/objects.ts';
import { listOutdatedNodes } from '../other-upgrader/state.ts';
import {
  listPersistentVolumes,
  listPodEvictionBlockers,
  listStorageBudgets,
  listStoragePods,
  listVolumeAttachments,
  listVolumeClaims,
} from '../storage/objects.ts';
import { parseNamespacedName, toKubernetesTimestamp } from '../storage/workloads.ts';
import { listCronJobObjects, listJobEventObjects, listJobObjects } from './cron-jobs.ts';
import { listPodEventObjects, type SimulatedPodObject } from './pod-events.ts';
import { listRefusalEventObjects, listRefusedOwners } from './refused-pods.ts';

/** A forecast reads these too. */
const emptyListPaths = [
  ...['namespaces', 'services', 'resourcequotas'].map((resource) => `/api/v1/${resource}`),
  ...['validating', 'mutating'].map((kind) => `/apis/admissionregistration.k8s.io/v1/${kind}webhookconfigurations`),
];

/** The objects have the same form as in the real Kubernetes API, but only the fields that talos-tui reads. */
export const objectListersByPath: Readonly<Record<string, (world: World) => readonly object[]>> = {
  '/api/v1/events': (world) => [
    ...listOwnPodObjects(world).flatMap((pod) => listPodEventObjects(pod, world.now)),
    ...listRefusalEventObjects(world),
    ...listJobEventObjects(world),
  ],
  '/api/v1/nodes': (world) => [
    ...listRegisteredNodes(world).map((state) => buildNodeObject(state, world)),
    ...listRegisteredNodes(world).flatMap(listStaleNodeObjects),
  ],
  '/api/v1/pods': (world) => [...listOwnPodObjects(world), ...listStoragePods(world), ...listUpgradeJobPods(world)],
  ...Object.fromEntries(
    ['deployments', 'statefulsets', 'daemonsets'].map((resource) => [
      `/apis/apps/v1/${resource}`,
      (world: World) => [...listApplicationOwners(world, resource), ...listRefusedOwners(world, resource)],
    ]),
  ),
  '/apis/apps/v1/replicasets': listApplicationReplicaSets,
  '/apis/apps/v1/controllerrevisions': listControllerRevisions,
  '/apis/networking.k8s.io/v1/networkpolicies': () => [],
  ...Object.fromEntries(emptyListPaths.map((path) => [path, () => []])),
  '/apis/batch/v1/cronjobs': listCronJobObjects,
  '/apis/batch/v1/jobs': listJobObjects,
  '/api/v1/persistentvolumeclaims': (world) => [...listLocalClaims(world), ...listVolumeClaims(world)],
  '/api/v1/persistentvolumes': (world) => [...listLocalVolumes(world), ...listPersistentVolumes(world)],
  '/apis/discovery.k8s.io/v1/endpointslices': (world) => listApplicationSlices(world, isNodeReady),
  '/apis/policy/v1/poddisruptionbudgets': (world) => [...listDisruptionBudgets(world), ...listStorageBudgets(world)],
  '/apis/storage.k8s.io/v1/storageclasses': listStorageClasses,
  '/apis/storage.k8s.io/v1/volumeattachments': listVolumeAttachments,
};

/** Without the pods of storage systems and upgraders. */
const listOwnPodObjects = (world: World): readonly SimulatedPodObject[] => [
  ...listRegisteredNodes(world).flatMap((state) => listPodObjects(world, state)),
  ...listApplicationPodObjects(world, isNodeReady),
];

/** Returns the nodes that have a Node object. The pods of any other node are garbage-collected. */
function listRegisteredNodes({ nodes }: World): readonly NodeState[] {
  return nodes.filter(({ nodeDeleted }) => !nodeDeleted);
}

/** A real unreachable node becomes NotReady after 40 seconds. In the simulator that happens at once. */
const isNodeReady = (state: NodeState): boolean => state.kubernetesReady && !isAway(state) && state.goingDown === null;

const isAway = ({ reachability, rebooting }: NodeState): boolean =>
  reachability === 'refused' ? rebooting : reachability !== 'answers';

function buildReadyCondition(state: NodeState) {
  const changedAt = Math.max(state.nodeStatusChange.at, ...state.reachabilityChanges);
  const lastTransitionTime = new Date(changedAt).toISOString();
  const unready = isAway(state) ? 'Unknown' : 'False';
  return { type: 'Ready', status: isNodeReady(state) ? 'True' : unready, lastTransitionTime };
}

function listTaints(world: World, state: NodeState): readonly object[] {
  const { hostname, cordoned, node } = state;
  const cordonedAt = cordoned ? findFaultIntervals(world.history, 'cordoned', node.address).at(-1)?.from : undefined;
  const prefersOthers = (key: string, names: readonly string[]) =>
    names.includes(hostname) ? [{ key, effect: 'PreferNoSchedule' }] : [];
  return [
    ...prefersOthers(drainTaintKey, listTaintedNodes(world, world.now)),
    ...(listTaintedNodes(world, world.now, 'isOutOfService').includes(hostname)
      ? [{ key: outOfServiceKey, value: 'nodeshutdown', effect: 'NoExecute' }]
      : []),
    ...prefersOthers(tupprNodeKeys.outdated, listOutdatedNodes(world)),
    ...(isNodeReady(state) ? [] : [{ key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule' }]),
    ...(cordonedAt === undefined
      ? []
      : [
          {
            key: 'node.kubernetes.io/unschedulable',
            effect: 'NoSchedule',
            timeAdded: toKubernetesTimestamp(cordonedAt),
          },
        ]),
  ];
}

export function buildNodeObject(state: NodeState, world?: World): object {
  const { hostname, cordoned, node } = state;
  const taints = world ? listTaints(world, state) : [];
  const labels = {
    'kubernetes.io/hostname': hostname,
    ...node.nodeLabels,
    ...(world && getTupprLabels(world, hostname)),
    ...(node.role === 'controlplane' && { 'node-role.kubernetes.io/control-plane': '' }),
  };
  const notes = world?.actions
    .flatMap((action) => ('workNotes' in action && action.node === node.address ? action.workNotes : []))
    .at(-1);
  return {
    metadata: { name: hostname, labels, ...(notes && { annotations: { [workNotesKey]: notes } }) },
    spec: {
      ...(cordoned && { unschedulable: true }),
      ...(taints.length > 0 && { taints }),
    },
    status: {
      conditions: [buildReadyCondition(state)],
      allocatable: {
        cpu: String(node.cores),
        memory: `${node.memoryMegabytes}Mi`,
        pods: '110',
        ...getAllocatableDevices(state),
      },
      nodeInfo: { kernelVersion: inventKernelVersion(node.talosVersion), bootID: getSimulatedBootId(state) },
      addresses: [
        { type: 'InternalIP', address: node.address },
        { type: 'Hostname', address: hostname },
      ],
    },
  };
}

/** With the `two-nodes` fault, a Node object remains under the name that Talos first gave the machine. */
function listStaleNodeObjects(state: NodeState): readonly object[] {
  if (!state.has('two-nodes')) return [];
  // No kubelet reports under that name, so the node controller has set its condition to Unknown.
  const silent = { reachability: 'no-route', cordoned: false } as const;
  return [buildNodeObject({ ...state, ...silent, hostname: getEarlierName(state) })];
}

type OwnerKind = 'DaemonSet' | 'Job' | 'Node' | 'ReplicaSet' | 'StatefulSet';

const ownerKindByApp: Readonly<Record<string, OwnerKind>> = {
  flannel: 'DaemonSet',
  'kube-proxy': 'DaemonSet',
  'kube-apiserver': 'Node',
  'kube-controller-manager': 'Node',
  'kube-scheduler': 'Node',
  web: 'ReplicaSet',
};

/** Lists the pods that `talosctl containers -k` shows, without the applications, plus the pods of faults. */
function listPodObjects(world: World, state: NodeState): readonly SimulatedPodObject[] {
  const containers = listSimulatedContainers(world, state).filter(({ applicationPod }) => !applicationPod);
  const running = containers.map(({ pod: name, id }: SimulatedContainer) => {
    const app = id.split(':')[1] ?? '';
    const pod = buildPodObject(state, name, app, ownerKindByApp[app] ?? 'ReplicaSet');
    if (!isSystemPodCrashing(world, state, app)) return pod;
    return { ...pod, status: buildCrashLoopStatus(pod.metadata, app, getPodCrashLoop(world, state, { from: 0 })) };
  });
  const database = getProtectedAppName(state);
  return [
    ...running,
    ...(hasBudgetFault(world, state) ? [buildPodObject(state, `default/${database}-0`, database, 'StatefulSet')] : []),
    ...listBackupPods(state).map((name) => buildPodObject(state, name, 'backup', 'Job')),
  ];
}

const listBackupPods = ({ has, drained, hostname }: NodeState): readonly string[] =>
  has('backup-runs') && !drained ? [`default/backup-${hostname}`] : [];

function buildPodObject(state: NodeState, fullName: string, app: string, kind: OwnerKind) {
  const { namespace, name } = parseNamespacedName(fullName);
  return {
    metadata: {
      namespace,
      name,
      uid: `practice-${name}`,
      labels: { 'app.kubernetes.io/name': app },
      annotations: kind === 'Node' ? { 'kubernetes.io/config.mirror': 'practice' } : {},
      ownerReferences: [{ kind, name: app, controller: true }],
    },
    spec: {
      nodeName: state.hostname,
      containers: [
        {
          name: app,
          resources:
            app === 'web' ? { requests: { cpu: '100m', memory: '128Mi' }, limits: { cpu: '500m', memory: '1Gi' } } : {},
        },
      ],
    },
    status: { phase: 'Running', conditions: [buildReadyCondition(state)] },
  };
}

function hasBudgetFault({ faults }: World, state: NodeState): boolean {
  return isFaultActive(faults, 'budget', state.node.address);
}

/** Names the node's single-pod StatefulSet, whose disruption budget forbids eviction. */
function getProtectedAppName({ node: { hostname } }: NodeState): string {
  return `database-${hostname}`;
}

const maxUnavailableShare = 0.25;

/** Returns how many web pods are healthy, and how many their budget requires. */
function countWebPods({ faults, ...world }: World): { readonly healthy: number; readonly desired: number } {
  // Machines that were switched off or wiped are not counted, as their pods run elsewhere by now.
  const nodes = listRegisteredNodes({ faults, ...world }).filter(
    ({ has }) => !has('powered-off') && !has('maintenance'),
  );
  const healthy = nodes.filter(isNodeReady).length;
  const isBlocked = faults.some(({ name }) => name === 'upgrade-drain-blocked');
  return { healthy, desired: isBlocked ? healthy : nodes.length - Math.ceil(nodes.length * maxUnavailableShare) };
}

export interface EvictablePod {
  /** This has the form `NAMESPACE/NAME`. */
  readonly name: string;
  /** True if a disruption budget forbids the eviction. */
  readonly isHeld: boolean;
  /** The API server's explanation if the eviction is refused. */
  readonly cause: string;
  /** This pod gets a successor, so its eviction is recorded by name. */
  readonly isFollowed?: true;
}

const formatBudgetCause = (name: string, healthy: number, desired: number): string =>
  `The disruption budget ${name} needs ${desired} healthy pods and has ${healthy} currently`;

/** The budget counts nodes, so it would otherwise let all replicas go at once if they share one. */
function isLastStartedReplica({ applicationPods, now, scenario }: World, pod: ApplicationPod | undefined): boolean {
  const others = applicationPods.filter(
    (applicationPod) =>
      applicationPod.application.id === pod?.application.id &&
      applicationPod.id !== pod.id &&
      isCurrentPod(applicationPod),
  );
  return others.length > 0 && others.every(({ from }) => now < from + podStartMs * scenario.pace);
}

/** DaemonSet pods and static pods are left out, because a drain does not evict them. */
export function listEvictablePods(world: World, state: NodeState): readonly EvictablePod[] {
  const { healthy, desired } = countWebPods(world);
  const web = listSimulatedContainers(world, state).filter(({ id }) => id.split(':')[1] === 'web');
  return [
    ...(hasBudgetFault(world, state)
      ? [
          {
            name: `default/${getProtectedAppName(state)}-0`,
            isHeld: true,
            cause: formatBudgetCause(getProtectedAppName(state), 1, 1),
          },
        ]
      : []),
    ...listBackupPods(state).map((name) => ({ name, isHeld: false, cause: '' })),
    ...web.map(({ pod: name, applicationPod }) => ({
      name,
      isHeld: healthy <= desired || isLastStartedReplica(world, applicationPod),
      cause: formatBudgetCause('web', healthy, desired),
      ...(applicationPod && { isFollowed: true as const }),
    })),
    ...listDrainedApplicationPods(state)
      .filter((name) => !web.some(({ pod }) => pod === name))
      .map((name) => ({ name, isHeld: false, cause: '', isFollowed: true as const })),
    ...listPodEvictionBlockers(world)
      .filter(({ node }) => node === state.hostname)
      .map(({ id, heldBy }) => ({
        name: id,
        isHeld: heldBy !== null,
        cause: heldBy ? formatBudgetCause(heldBy.name, heldBy.healthy, heldBy.desired) : '',
        isFollowed: true as const,
      })),
  ];
}

function listDisruptionBudgets(world: World): readonly object[] {
  const { healthy, desired } = countWebPods(world);
  return [
    buildDisruptionBudget('web', healthy, desired),
    ...world.nodes
      .filter((state) => hasBudgetFault(world, state))
      .map((state) => buildDisruptionBudget(getProtectedAppName(state), 1, 1)),
  ];
}

function buildDisruptionBudget(app: string, currentHealthy: number, desiredHealthy: number): object {
  const disruptionsAllowed = Math.max(0, currentHealthy - desiredHealthy);
  return {
    metadata: { namespace: 'default', name: app },
    spec: { selector: { matchLabels: { 'app.kubernetes.io/name': app } } },
    status: { disruptionsAllowed, currentHealthy, desiredHealthy },
  };
}

/** Talos derives a name from the node's ID until it is given one. */
export const getEarlierName = ({ node }: NodeState): string =>
  `talos-${node.nodeId.slice(0, 6).toLowerCase().replace(/^.{3}/, '$&-')}`;
