import { isDeepStrictEqual } from 'node:util';
import { isFaultActive } from '../cluster/faults.ts';
import type { SimulatedNode } from '../cluster/scenario.ts';
import type { NodeState, ResourceRevision, World } from '../cluster/world-state.ts';
import { hasEtcdControllers } from '../etcd/membership-status.ts';
import { type NodeConfigurationState, withActiveConfiguration } from '../machine/configuration-history.ts';
import { getProcessorTime, getSimulatedMemoryUsage, getStatsSample } from '../machine/kernel.ts';
import { hourMs } from '../units.ts';
import { buildSchematicYaml, hashSchematic } from '../upgrade/schematics.ts';

export interface SimulatedResource {
  readonly id: string | number;
  readonly change: ResourceRevision;
  readonly spec: unknown;
  /** The time is in ms since the epoch. It is omitted if the resource has existed since boot. */
  readonly createdAt?: number;
}

/** The key is the lower-case resource type up to its first dot, such as `linkstatuses`. */
export type ResourceBuildersByType = Readonly<
  Record<string, (state: NodeState, world: World) => readonly SimulatedResource[]>
>;

/** Builds a resource that has not changed since boot. */
export function buildUnchangedResource(state: NodeState, id: string | number, spec: unknown): SimulatedResource {
  return { id, change: { version: 1, at: state.bootedAt }, spec };
}

/** Returns when an activated or saved configuration last changed the selected value since boot. */
export function findLastConfigChange(
  { bootedAt, configHistory }: Pick<NodeState, 'bootedAt' | 'configHistory'>,
  selectValue: (configState: NodeConfigurationState) => unknown,
): ResourceRevision {
  const changeTimes = configHistory.flatMap((configState, at) => {
    const before = configHistory[at - 1];
    const isNew = before !== undefined && !isDeepStrictEqual(selectValue(configState), selectValue(before));
    return isNew && configState.at > bootedAt ? [configState.at] : [];
  });
  return { version: 1 + changeTimes.length, at: changeTimes.at(-1) ?? bootedAt };
}

/** Returns when the active configuration last changed the selected value of the node. */
export function findActiveConfigChange(
  state: Pick<NodeState, 'bootedAt' | 'configHistory' | 'declared'>,
  selectValue: (node: SimulatedNode) => unknown,
): ResourceRevision {
  return findLastConfigChange(state, ({ active }) => selectValue(withActiveConfiguration(state.declared, active)));
}

export interface UnmetCondition {
  readonly name: string;
  readonly reason: string;
}

export function buildMachineStatus(state: NodeState): SimulatedResource {
  const stage = getMachineStage(state);
  const unmetConditions = listUnmetConditions(state);
  const ready = unmetConditions.length === 0 && ['booting', 'maintenance', 'running'].includes(stage);
  return {
    id: 'machine',
    change: state.machineStatusChange,
    spec: { stage, status: { ready, unmetConditions } },
  };
}

/** With any of these faults, the machine waits for a service forever and stays in the booting stage. */
const bootStallingFaults = ['extension-waits', 'image-missing'] as const;

function getMachineStage(state: NodeState): string {
  const { booting, rebooting, goingDown, reachability, withoutCluster } = state;
  if (reachability === 'maintenance') return 'maintenance';
  if (booting || bootStallingFaults.some(state.has)) return 'booting';
  const isWithoutEtcd = state.has('etcd-not-joining') || (withoutCluster && !goingDown && !rebooting);
  if (isWithoutEtcd && !hasEtcdControllers(state)) return 'booting';
  return goingDown ?? (rebooting ? 'rebooting' : 'running');
}

function listUnmetConditions(state: NodeState): readonly UnmetCondition[] {
  const { booting, kubeletFailed, rebooting, goingDown, restart } = state;
  if (rebooting || goingDown || state.reachability === 'maintenance') return [];
  if (booting) return [{ name: 'services', reason: 'etcd not running, kubelet not running' }];
  const restarting = !restart || restart.phase === 'healthy' ? [] : [restart];
  const problems = [
    ...(kubeletFailed ? ['kubelet not running'] : []),
    ...restarting.map(({ service, phase }) => `${service} ${phase === 'waiting' ? 'not running' : 'not healthy'}`),
    ...listManualServiceProblems(state),
    ...state.timedOutServices.map((id) => `${id} not healthy`),
    ...(state.etcdWaits ? ['etcd not running'] : []),
    ...(hasNoQuorum(state) ? ['etcd not healthy'] : []),
  ];
  const services = [...new Set(problems)].toSorted().join(', ');
  return [
    ...(state.clockOff ? [{ name: 'time', reason: 'time is not synced' }] : []),
    ...(services === '' ? [] : [{ name: 'services', reason: services }]),
    ...(kubeletFailed ? listStaticPodConditions(state) : []),
    ...(kubeletFailed ? [] : listStaticPodConditions(state, listUnreadyStaticPods(state))),
    ...(state.withoutCluster === null && !state.has('cni-missing') ? [] : [buildNotReadyCondition(state)]),
  ];
}

/** Lists problems of services that a user started or stopped. Only the kubelet takes a while to become healthy. */
function listManualServiceProblems({ serviceTransitions, has }: NodeState): readonly string[] {
  if (has('image-missing')) return ['kubelet not running'];
  const last = new Map(serviceTransitions.map((course) => [course.service, course]));
  return [...last.values()].flatMap(({ service, phase }) => {
    if (phase === 'starting') return service === 'kubelet' ? ['kubelet not healthy'] : [];
    return phase === 'runs' || service === 'kubelet' ? [] : [`${service} not running`];
  });
}

const buildNotReadyCondition = ({ hostname }: NodeState): UnmetCondition => ({
  name: 'nodeReady',
  reason: `node "${hostname}" is not ready`,
});

export const hasNoQuorum = ({ etcdUnhealthy }: NodeState): boolean =>
  etcdUnhealthy.at(-1)?.to === Number.POSITIVE_INFINITY;

/** This assumes that the kubelet is working. */
export function listUnreadyStaticPods(state: NodeState): readonly string[] {
  if (state.arePodsStarting) return ['kube-controller-manager', 'kube-scheduler'];
  // Without quorum, the scheduler loses its lease, exits and cannot get a new one.
  return hasNoQuorum(state) ? ['kube-scheduler'] : [];
}

export const controlPlanePodNames = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;

function listStaticPodConditions(
  { node, hostname }: NodeState,
  pods: readonly string[] = controlPlanePodNames,
): readonly UnmetCondition[] {
  if (node.role === 'worker' || pods.length === 0) return [];
  const reason = pods.map((pod) => `kube-system/${pod}-${hostname} not ready`).join(', ');
  return [{ name: 'staticPods', reason }];
}

export function buildNodeStatus(state: NodeState): SimulatedResource {
  const { hostname, cordoned, kubernetesReady, node } = state;
  return {
    id: hostname,
    change: state.nodeStatusChange,
    spec: {
      annotations: {},
      labels: {
        ...node.nodeLabels,
        'kubernetes.io/arch': node.architecture,
        'kubernetes.io/hostname': hostname,
      },
      nodeReady: kubernetesReady,
      nodename: hostname,
      podCIDRs: [],
      unschedulable: cordoned,
    },
  };
}

/** Returns the image's schematic text if it was posted to the factory or can be rebuilt from the extensions. */
function findSchematicText({ installed: { extensions, schematic }, releases }: NodeState): string | null {
  const text = releases.running.contents ?? buildSchematicYaml(extensions);
  return hashSchematic(text) === schematic ? text : null;
}

export function buildExtensionStatuses(state: NodeState): readonly SimulatedResource[] {
  const { extensions, schematic } = state.installed;
  const contents = state.hasVaryingLoad ? findSchematicText(state) : null;
  const virtual = {
    ...(contents !== null && { extraInfo: contents }),
    name: 'schematic',
    version: schematic ?? '',
    description: 'Virtual extension which specifies the schematic of the image built with Image Factory.',
  };
  const own = extensions.map(({ name, version, description }) => ({ name, version, description }));
  return [...own, ...(schematic === null ? [] : [virtual])].map((extension, index) => {
    const { name } = extension;
    const compatibility = { talos: { version: '>= v1.0.0' } };
    const metadata = { author: 'Sidero Labs', compatibility, ...extension };
    return buildUnchangedResource(state, index, { image: `${index}.${name}.sqsh`, metadata });
  });
}

/**
 * Every node lists all members by hostname, including those that are down. A reset node removes itself until it is
 * configured again (DiscoveryServiceController, which waits for the MachineResetSignal).
 */
export function buildMemberResources(state: NodeState, world: World): readonly SimulatedResource[] {
  const { nodes, faults } = world;
  return nodes
    .filter(({ node }) => !isFaultActive(faults, 'maintenance', node.address))
    .toSorted((a, b) => (a.hostname < b.hostname ? -1 : 1))
    .map((member) => {
      const { node, hostname } = member;
      const operatingSystem = `Talos (${node.talosVersion})`;
      const spec = {
        addresses: [...listHeldVirtualIps(member, world), node.address].sort(),
        ...(node.role === 'controlplane' ? { controlPlane: { port: 6443 } } : {}),
        hostname,
        machineType: node.role,
        nodeId: node.nodeId,
        operatingSystem,
      };
      return buildUnchangedResource(state, hostname, spec);
    });
}

/** Returns how far the `clock-off` fault sets the machine's clock back. */
export const getClockLagMs = ({ clockOff }: NodeState): number => (clockOff ? 3 * hourMs : 0);

export function buildCpuStatResource(state: NodeState, now: number): SimulatedResource {
  const change = getStatsSample(state, now);
  const { user, system, idle, uptime } = getProcessorTime(state, change.at);
  const zero = { guest: 0, guestNice: 0, iowait: 0, irq: 0, nice: 0, softIrq: 0, steal: 0 };
  const spec = {
    contextSwitches: Math.floor(uptime * 4100),
    cpu: [],
    cpuTotal: { ...zero, idle, system, user },
    irqTotal: 0,
    processBlocked: 0,
    processCreated: Math.floor(uptime * 3),
    processRunning: 2,
    softIrqTotal: 0,
  };
  // The timestamp comes from the machine's own clock, which may lag.
  return { id: 'latest', change: { ...change, at: change.at - getClockLagMs(state) }, spec };
}

const zeroMeminfoFields =
  'active activeAnon activeFile anonHugePages anonPages bounce cmaFree cmaTotal commitLimit commitTedas ' +
  'directMap1g directMap2m directMap4k dirty hardwareCorrupted hugePagesFree hugePagesRsvd hugePagesSurp ' +
  'hugePagesTotal hugepagesize inactive inactiveAnon inactiveFile kernelStack mapped mlocked nfsunstable ' +
  'pageTables shmem shmemHugePages shmemPmdMapped slab sreclaimable sunreclaim swapCached swapFree swapTotal ' +
  'unevictable vmallocChunk vmallocTotal vmallocUsed writeBacktmp writeback';

export function buildMemoryStatResource(state: NodeState, now: number): SimulatedResource {
  const change = getStatsSample(state, now);
  const { total, free, buffers, cached, available } = getSimulatedMemoryUsage(state, change.at);
  const zeros = Object.fromEntries(zeroMeminfoFields.split(' ').map((field) => [field, 0]));
  const spec = { ...zeros, total, available, buffers, cached, used: total - free };
  return { id: 'latest', change, spec };
}

/** Only one control plane holds the virtual IP, and announces it as its own (recording real-vip-one-node). */
export function listHeldVirtualIps(
  { node, installed: { virtualAddress }, has }: NodeState,
  { nodes }: World,
): readonly string[] {
  if (virtualAddress === null || has('virtual-ip-missing')) return [];
  const holder = nodes.find(
    (nodeState) => nodeState.installed.virtualAddress === virtualAddress && nodeState.reachability === 'answers',
  );
  return holder?.node.address === node.address ? [virtualAddress] : [];
}
