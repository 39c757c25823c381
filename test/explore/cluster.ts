import { isPodCrashing, isSystemPodCrashing } from '../../source/simulator/applications/runtime.ts';
import { isCurrentPod, listTaintedNodes } from '../../source/simulator/applications/schedule.ts';
import type { RecordedAction } from '../../source/simulator/cluster/actions.ts';
import { createFleetScenario } from '../../source/simulator/cluster/clusters.ts';
import { findFaultIntervals } from '../../source/simulator/cluster/periods.ts';
import { createHomelabScenario, type Scenario } from '../../source/simulator/cluster/scenario.ts';
import { getWorldAt } from '../../source/simulator/cluster/world.ts';
import type { NodeState, World } from '../../source/simulator/cluster/world-state.ts';
import { objectListersByPath } from '../../source/simulator/kubernetes/kubernetes-objects.ts';
import { isApiServerServing } from '../../source/simulator/machine/static-pods.ts';
import { createActionReader, readScenario } from '../../source/simulator/practice/practice-folder.ts';
import { hasStorage, replayOperators } from '../../source/simulator/storage/replay.ts';
import { withDocuments } from '../helpers/current-cluster.ts';
import { openRunPractice, type RunPractice } from '../helpers/run-practice.ts';
import type { Story } from './story.ts';
import { listNodeNames, storyApplications, versionsByStep } from './story-cluster.ts';

/** In seconds. The waits are shorter than the default ones, because every simulated minute costs real time. */
export const waits = { steadyTime: 10, podWatchTime: 30, patience: 240, drainTimeout: 60, jobWaitTime: 60 };

export const soakS = 20;

export function buildMachines(
  size: Pick<Story, 'controlPlanes' | 'workers' | 'hasDocuments' | 'lateNode' | 'talosVersions'>,
  talosVersion: string,
): Partial<Scenario> {
  const planes = createHomelabScenario(Date.now(), talosVersion).nodes.slice(0, size.controlPlanes);
  const workers = createFleetScenario(3 + size.workers, Date.now()).nodes.slice(3);
  const nodes = [...planes, ...workers].map((node, index) => ({
    ...node,
    talosVersion: size.talosVersions?.[index] ?? talosVersion,
    isLate: node.hostname === size.lateNode,
  }));
  return {
    ...(size.hasDocuments ? withDocuments(nodes) : { nodes }),
    endpoints: planes.map(({ address }) => address),
  };
}

export function buildScenario(story: Story): Partial<Scenario> {
  const names = listNodeNames(story);
  const applications = story.applications.flatMap((name, index) =>
    storyApplications
      .filter(({ id }) => id.endsWith(`/${name}`))
      .map((one) => ({
        ...one,
        homes:
          name === 'web'
            ? names
            : [...new Set(one.homes.map((_, replica) => String(names[(index + replica) % names.length])))],
      })),
  );
  return {
    ...buildMachines(story, versionsByStep[story.step][story.task === 'downgrade' ? 'new' : 'old']),
    applications,
    ...(story.hasStorage && { storage: true }),
  };
}

const pacesBySlowPart: Readonly<Record<string, number>> = { reboots: 1.5, installations: 3 };

export const openCluster = (story: Story, scenario = buildScenario(story)): Promise<RunPractice> =>
  openRunPractice({
    scenario,
    talosctl: story.talosctl ?? '1.13.9',
    pace: pacesBySlowPart[story.slowPart ?? ''] ?? 0.4,
    faults: [
      ...(story.slowPart === 'API server' ? ['api-server-late:ryzen'] : []),
      ...(story.databaseNodes ?? []).map((node) => `budget:${node}`),
    ],
    config: {
      upgrade: {
        ...waits,
        ...(story.powercycleNode && { powercycleNodes: [story.powercycleNode] }),
        ...(story.hasGate && { gateCommand: ['gate'], gateRetries: 0, soak: soakS }),
      },
    },
  });

export interface NodeTruth {
  readonly name: string;
  readonly address: string;
  readonly isControlPlane: boolean;
  readonly version: string;
  readonly schematic: string | null;
  readonly isLeader: boolean;
  readonly bootedAt: number;
  readonly responds: boolean;
  /** It responds, and is neither booting nor going down. */
  readonly isUp: boolean;
  /** It responds, and its responses are whole. */
  readonly isReadable: boolean;
  /** Kubernetes calls it Ready. */
  readonly isReady: boolean;
  readonly hasKubelet: boolean;
  readonly hasEtcd: boolean;
  readonly hasApiServer: boolean;
  /** A link or a volume of its configuration is missing. */
  readonly lacksHardware: boolean;
  /** The agent of the pod network is installed, and does not crash. */
  readonly hasPodNetwork: boolean;
  readonly isCordoned: boolean;
  /** When its last cordon began, or 0. */
  readonly cordonedAt: number;
  readonly isTainted: boolean;
  readonly hasCrashingPods: boolean;
  /** The names of the applications that have a pod on it, without their namespaces. */
  readonly applications: readonly string[];
  /** The names of its application pods that could run elsewhere. */
  readonly movablePods: readonly string[];
  /** When the last application pod was put on it. */
  readonly lastScheduledAt: number;
}

/** What the simulator knows at one moment. */
export interface Truth {
  readonly at: number;
  readonly nodes: readonly NodeTruth[];
  /** By NAMESPACE/NAME. DaemonSets are left out, because their pods belong to their nodes. */
  readonly readyPods: ReadonlyMap<string, number>;
  readonly releasedPods: readonly string[];
  /** Longhorn or Ceph still restores a copy of some data. */
  readonly isRebuilding: boolean;
  readonly canReachTalos: boolean;
  readonly canReachKubernetes: boolean;
}

export const isWell = ({ isUp, hasKubelet, hasEtcd, isControlPlane }: NodeTruth): boolean =>
  isUp && hasKubelet && (hasEtcd || !isControlPlane);

function toNodeTruth(world: World, state: NodeState): NodeTruth {
  const { node, hostname, reachability, booting, rebooting, goingDown } = state;
  const pods = state.applicationPods.filter(isCurrentPod);
  const isUp = reachability === 'answers' && !booting && !rebooting && goingDown === null;
  return {
    ...{
      name: hostname,
      address: node.address,
      isControlPlane: node.role === 'controlplane',
      version: node.talosVersion,
      schematic: node.schematic,
      isLeader: world.etcd.leader === node.etcdMemberId,
    },
    ...{
      responds: reachability === 'answers',
      isUp,
      hasKubelet: !state.kubeletFailed && !state.has('image-missing'),
      hasEtcd: !state.etcdLost,
    },
    isReadable: reachability === 'answers' && !state.has('hang') && !state.has('half'),
    bootedAt: state.bootedAt,
    isReady: state.kubernetesReady,
    hasApiServer: node.role === 'controlplane' && isApiServerServing(state, world),
    lacksHardware: state.has('link-renamed') || state.has('volume-failed'),
    hasPodNetwork: !state.has('cni-missing') && !isSystemPodCrashing(world, state, 'flannel'),
    isCordoned: state.cordoned,
    cordonedAt: findFaultIntervals(world.history, 'cordoned', node.address).at(-1)?.from ?? 0,
    isTainted: listTaintedNodes(world, world.now).includes(hostname),
    hasCrashingPods:
      isUp && (isSystemPodCrashing(world, state, 'flannel') || pods.some((pod) => isPodCrashing(world, state, pod))),
    applications: pods.map(({ application: { id } }) => id.slice(id.indexOf('/') + 1)),
    lastScheduledAt: Math.max(0, ...state.applicationPods.map(({ from }) => from)),
    movablePods: pods.flatMap(({ id, application }) => (application.needs ? [] : id)),
  };
}

interface PodObject {
  readonly metadata: { readonly namespace: string; readonly name: string };
  readonly status: { readonly conditions: readonly { readonly type: string; readonly status: string }[] };
}

function countReadyPods(world: World): Truth['readyPods'] {
  const ready = ((objectListersByPath['/api/v1/pods']?.(world) ?? []) as readonly PodObject[])
    .filter(({ status }) => status.conditions.some(({ type, status }) => type === 'Ready' && status === 'True'))
    .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
  return new Map(
    world.scenario.applications
      ?.filter(({ kind }) => kind !== 'DaemonSet')
      .map(({ id }) => [id, ready.filter((pod) => pod.startsWith(`${id}-`)).length]),
  );
}

function isRebuilding(world: World): boolean {
  if (!hasStorage(world)) return false;
  const { replicas, recovery } = replayOperators(world, world.now);
  return recovery !== null || Object.values(replicas).some((all) => all.some((one) => one !== 'good'));
}

export function getTruthAt(scenario: Scenario, actions: readonly RecordedAction[], at: number): Truth {
  const world = getWorldAt(scenario, actions, at);
  const has = (fault: string): boolean => world.faults.some(({ name }) => name === fault);
  const nodes = world.nodes.map((state) => toNodeTruth(world, state));
  const canReachTalos =
    !has('endpoint-dead') && !has('certificate-expired') && nodes.some((one) => one.isControlPlane && one.responds);
  return {
    ...{ at, nodes, canReachTalos, readyPods: countReadyPods(world) },
    isRebuilding: isRebuilding(world),
    releasedPods: world.applicationPods.flatMap((pod) => (isCurrentPod(pod) && pod.isReleased ? pod.id : [])),
    canReachKubernetes: world.etcd.leader !== null && !has('api-down'),
  };
}

/** Reads the simulator's own record, which talos-tui never sees. */
export function openTruth({ practice: { directory } }: RunPractice) {
  const scenario = readScenario(directory);
  const readActions = createActionReader(directory);
  return {
    readActions: (): readonly RecordedAction[] => readActions(),
    scenario,
    at: (at: number): Truth => getTruthAt(scenario, readActions(), at),
  };
}
