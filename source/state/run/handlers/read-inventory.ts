import type { ReadingName } from '../../../domain/base/freshness.ts';
import { getLastList, getLastValue, getLoadError } from '../../../domain/base/loaded.ts';
import type { NodeRecord } from '../../../domain/cluster/nodes/node.ts';
import { toWorkloadSubject } from '../../../domain/comparison/findings.ts';
import type { InventorySources } from '../../../domain/comparison/inventory.ts';
import type { NodeBaseline, WorkloadPod, WorkloadReading } from '../../../domain/comparison/types.ts';
import { hasKernelDiskErrors } from '../../../domain/doctor/kernel/disk-events.ts';
import { isFactConfigured } from '../../../domain/preflight/configured-facts.ts';
import { getNodeSurvey } from '../../../domain/preflight/survey.ts';
import type { RunNodeRef } from '../../../domain/run/types.ts';
import type { ApiServerState } from '../../../domain/upgrade-k8s/serving.ts';
import { createReadingLookup } from '../../doctor/select-diagnosis.ts';
import { selectEtcd } from '../../selectors.ts';
import { readTabs } from '../../tabs/read-tabs.ts';
import { emptyTabsState, getStoredReading, type TabsState } from '../../tabs/tab-store.ts';
import type { ControlPlaneReader } from '../../upgrade-k8s/control-plane-reader.ts';
import type { HandlerOptions } from '../effect-handlers.ts';
import { findKubernetesNodeName } from './cordon.ts';

/** A node to read. It has no baseline while that is being recorded. */
export interface InventoryTarget {
  readonly node: RunNodeRef;
  readonly baseline?: NodeBaseline;
}

/** What was read from Talos, by address. It is kept between comparisons, which need not read everything each time. */
export interface MachineReadings {
  readonly parts: ReadonlyMap<string, TabsState>;
  readonly servers: ReadonlyMap<string, ApiServerState>;
}

export const noMachineReadings: MachineReadings = { parts: new Map(), servers: new Map() };

const maxInterimAgeMs = 15_000;

const hardwareReadings: readonly ReadingName[] = [
  'kernelLog',
  'disks',
  'volumes',
  'links',
  'wantedLinks',
  'diskHealth',
];

const listConfiguredModules = (
  { surveyStore }: HandlerOptions,
  { node, baseline }: InventoryTarget,
): readonly string[] =>
  baseline?.items.filter(({ kind }) => kind === 'module').map(({ id }) => id) ??
  getLastValue(getNodeSurvey(surveyStore.getState(), node.address).configuration)?.kernelModules ??
  [];

const hostedKindsByReading = [
  ['hostedContainers', 'container'],
  ['hostedMachines', 'virtual machine'],
] as const;

function hasHosted(
  { cluster, surveyStore }: HandlerOptions,
  { node, baseline }: InventoryTarget,
  [reading, kind]: (typeof hostedKindsByReading)[number],
): boolean {
  if (baseline) return baseline.items.some((item) => item.kind === kind);
  const record = cluster.getState().nodes.byId[node.address];
  return record !== undefined && isFactConfigured(reading, surveyStore.getState(), record);
}

function listIdleMachines({ surveyStore }: HandlerOptions, { node }: InventoryTarget): readonly string[] {
  const { machines = [] } = getLastValue(getNodeSurvey(surveyStore.getState(), node.address).configuration) ?? {};
  return machines.filter(({ startsAtBoot }) => !startsAtBoot).map(({ name }) => name);
}

export interface ReadingDepth {
  readonly isFull: boolean;
  /** The run only waits for time to pass, and reads again before it goes on. */
  readonly isWaiting?: boolean | undefined;
}

/** Talos calls a machine unready as soon as one of its static pods is, and sends an event. */
function areStaticPodsWell(
  { cluster }: HandlerOptions,
  { node }: InventoryTarget,
  { parts }: MachineReadings,
): boolean {
  const status = cluster.getState().nodes.byId[node.address]?.facts.machineStatus;
  const pods = createReadingLookup(parts.get(node.address))('staticPods');
  return (
    status?.status === 'ok' && status.value.ready && pods.status === 'ok' && pods.value.every((pod) => pod.isReady)
  );
}

/** Reads the static pods, API servers, containers and virtual machines of these nodes, and with `isFull` their hardware, in one call for each part. */
export async function readMachines(
  options: HandlerOptions,
  planes: ControlPlaneReader,
  {
    targets,
    isFull,
    isWaiting,
    before,
  }: ReadingDepth & { targets: readonly InventoryTarget[]; before: MachineReadings },
  signal: AbortSignal,
): Promise<MachineReadings> {
  const { cluster, client, feed, now } = options;
  let { parts } = before;
  // A baseline follows a check, which has read some of this. A reading that decides is always fresh.
  const isBaseline = targets.every(({ baseline }) => !baseline);
  const allowedMs = cluster.getState().allowance.sharedAgeMs;
  const sharedAgeMs = isBaseline ? allowedMs : Math.min(allowedMs, isFull ? 0 : maxInterimAgeMs);
  async function read(names: readonly ReadingName[], from: readonly InventoryTarget[], maxAgeMs = 0): Promise<void> {
    // The live view may not have noticed yet that the node is back.
    const records = from
      .flatMap(({ node }) => cluster.getState().nodes.byId[node.address] ?? [])
      .map((record): NodeRecord => ({ ...record, contact: { ...record.contact, state: 'answering' } }));
    const requests = names.map((reading) => ({ reading, args: [] }));
    parts = new Map([
      ...parts,
      ...(await readTabs(
        records,
        requests,
        { client, readFromNodes: feed.readFromNodes, signal, now, queue: { maxAgeMs } },
        parts,
      )),
    ]);
  }
  const getReading = ({ node }: InventoryTarget) => createReadingLookup(parts.get(node.address));
  await read(
    ['staticPods'],
    targets
      .filter(
        ({ baseline }) => baseline?.items.some(({ kind }) => kind === 'static pod' || kind === 'API server') ?? true,
      )
      .filter((target) => !isWaiting || !areStaticPodsWell(options, target, before)),
    sharedAgeMs,
  );
  for (const hosted of hostedKindsByReading) {
    await read(
      [hosted[0]],
      targets.filter((target) => hasHosted(options, target, hosted)),
      sharedAgeMs,
    );
  }
  if (isFull) {
    await read(hardwareReadings, targets);
    await read(
      ['kernelModules', 'kernelModuleStatuses'],
      targets.filter((target) => listConfiguredModules(options, target).length > 0),
    );
    // The mounts tell a machine's own disk from a pod's volume.
    const withErrors = targets.filter((target) => hasKernelDiskErrors(getLastList(getReading(target)('kernelLog'))));
    await read(
      ['mounts'],
      targets.filter((target) => !target.baseline || withErrors.includes(target)),
      sharedAgeMs,
    );
    await read(['systemDisk'], withErrors);
  }
  const servers = targets
    .filter(({ node }) => node.role !== 'worker')
    .map(async (target) => {
      const pods = getReading(target)('staticPods');
      return [
        target.node.address,
        await planes.readServer(target.node.address, pods.status === 'ok' ? pods.value : undefined, signal),
      ] as const;
    });
  return { parts, servers: new Map([...before.servers, ...(await Promise.all(servers))]) };
}

/** Each Talos is asked for only one of the two lists. */
function getModules(parts: TabsState): InventorySources['modules'] {
  const { loaded } = getStoredReading(parts, 'kernelModuleStatuses');
  return getLoadError(loaded)?.kind === 'unimplemented' ? getStoredReading(parts, 'kernelModules').loaded : loaded;
}

/** Returns what gathers a node's part of the readings. That gives null for a node that has left the cluster. */
export function createSourcesLookup(
  options: HandlerOptions,
  { parts, servers }: MachineReadings,
  kubernetes: WorkloadReading | null,
) {
  const state = options.cluster.getState();
  const daemons = Map.groupBy(
    [...(kubernetes?.workloads ?? [])].flatMap(([key, { pods }]) => {
      const { kind, app = '' } = toWorkloadSubject(key);
      return kind === 'DaemonSet pod' ? pods.map((pod): readonly [string, WorkloadPod] => [app, pod]) : [];
    }),
    ([, pod]) => pod.node,
  );
  return (target: InventoryTarget): InventorySources | null => {
    const { address } = target.node;
    const node = state.nodes.byId[address];
    if (!node) return null;
    const kubernetesName = findKubernetesNodeName(options, target.node);
    return {
      diagnosed: {
        node,
        now: options.now(),
        getReading: createReadingLookup(parts.get(address)),
        member: undefined,
        etcd: selectEtcd(state),
      },
      kubernetesName,
      kubernetes,
      daemons: daemons.get(kubernetesName ?? '') ?? [],
      server: servers.get(address) ?? null,
      modules: getModules(parts.get(address) ?? emptyTabsState),
      configuredModules: listConfiguredModules(options, target),
      idleMachines: listIdleMachines(options, target),
      muted: state.mutedKinds ?? [],
      mutes: state.incidents?.mutes,
    };
  };
}
