import { getPodCpuSeconds, getPodMemoryBytes } from '../applications/runtime.ts';
import type { TalosctlCall } from '../call.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { listSimulatedContainers } from '../machine/containers.ts';
import { printRowsOfAllNodes } from '../output/node-table.ts';

const containersHeader = ['NODE', 'NAMESPACE', 'ID', 'IMAGE', 'PID', 'STATUS'];
const pauseImage = 'registry.k8s.io/pause:3.10';

const controlPlaneContainers = ['apid', 'etcd', 'kubelet', 'trustd'];
const workerContainers = ['apid', 'kubelet'];
const firstContainerPid = 1800;
const pidStep = 53;

/** Simulates `containers [-k]`. With `-k`, each pod's sandbox is listed above its containers. */
export function simulateContainers(call: TalosctlCall): Promise<number> {
  const buildRows = call.line.kubernetes ? buildKubeContainerRows : buildSystemContainerRows;
  return printRowsOfAllNodes(call, 'error getting container list', containersHeader, (state) =>
    buildRows(call.world, state),
  );
}

function buildKubeContainerRows(world: World, state: NodeState): readonly (readonly string[])[] {
  return listSimulatedContainers(world, state).flatMap(({ pod, id, image, pid, hasExited, isReplaced }) => [
    // An API server that has exited shares the sandbox of its successor.
    ...(isReplaced ? [] : [['k8s.io', pod, pauseImage, String(pid), 'SANDBOX_READY']]),
    ['k8s.io', `└─ ${id}`, image, ...(hasExited ? ['0', 'CONTAINER_EXITED'] : [String(pid + 1), 'CONTAINER_RUNNING'])],
  ]);
}

/** With `life` on, etcd and the kubelet are omitted, as on real machines. The recorded machines did list them. */
const listSystemContainers = ({ node: { role }, hasVaryingLoad }: NodeState): readonly string[] =>
  (role === 'controlplane' ? controlPlaneContainers : workerContainers).filter(
    (name) => !hasVaryingLoad || !['etcd', 'kubelet'].includes(name),
  );

function buildSystemContainerRows(_: World, state: NodeState): readonly (readonly string[])[] {
  return listSystemContainers(state).map((name, index) => [
    'system',
    name,
    state.hasVaryingLoad ? '' : `talos/${name}`,
    String(firstContainerPid + index * pidStep),
    'RUNNING',
  ]);
}

const baseMemoryBytes = 2 ** 25;
const baseCpuSeconds = 900;

/** With `life` on (the scenario's realistic mode), CPU time grows slowly and memory use fluctuates. */
function buildStatsRow(
  id: string,
  at: number,
  { now }: World,
  { bootedAt, hasVaryingLoad }: NodeState,
): readonly string[] {
  const minutes = hasVaryingLoad ? Math.max(0, now - bootedAt) / 60_000 : 0;
  const seconds = baseCpuSeconds * (at + 1) + minutes * 0.5 * ((at % 7) + 1);
  const bytes = baseMemoryBytes * (at + 1) * (1 + 0.03 * Math.sin(minutes / 3 + at) * (hasVaryingLoad ? 1 : 0));
  return formatStatsRow(id, bytes, seconds);
}

function formatStatsRow(id: string, bytes: number, seconds: number): readonly string[] {
  return [id, (bytes / 1_000_000).toFixed(2), String(Math.round(seconds * 1e9))];
}

function buildKubeStatsRows(world: World, state: NodeState): readonly (readonly string[])[] {
  const containers = listSimulatedContainers(world, state);
  // As in the recordings, usage grows with the order in which the pods started.
  const rankByPod = new Map(containers.toSorted((a, b) => a.pid - b.pid).map(({ pod }, at) => [pod, at]));
  return containers.flatMap(({ pod, id, applicationPod, hasExited, isReplaced }) => {
    if (hasExited && !isReplaced) return [];
    const at = 2 * (rankByPod.get(pod) ?? 0);
    return [
      // Talos reports zero for the pod's own row.
      state.hasVaryingLoad ? formatStatsRow(pod, 0, 0) : buildStatsRow(pod, at, world, state),
      applicationPod
        ? formatStatsRow(
            `└─ ${id}`,
            getPodMemoryBytes(applicationPod, world.now),
            getPodCpuSeconds(applicationPod, state, world.now),
          )
        : buildStatsRow(`└─ ${id}`, at + 1, world, state),
    ].map((row) => ['k8s.io', ...row]);
  });
}

function buildSystemStatsRows(world: World, state: NodeState): readonly (readonly string[])[] {
  return listSystemContainers(state).map((name, at) => ['system', ...buildStatsRow(name, at, world, state)]);
}

export function simulateStats(call: TalosctlCall): Promise<number> {
  const buildRows = call.line.kubernetes ? buildKubeStatsRows : buildSystemStatsRows;
  const header = ['NODE', 'NAMESPACE', 'ID', 'MEMORY(MB)', 'CPU'];
  return printRowsOfAllNodes(call, 'error getting stats', header, (state) => buildRows(call.world, state));
}
