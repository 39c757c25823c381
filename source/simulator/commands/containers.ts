import { type Call, requestAllNodes } from '../call.ts';
import { listSimulatedContainers } from '../containers.ts';
import { table } from '../go-format.ts';
import type { NodeState, World } from '../world-state.ts';

const header = ['NODE', 'NAMESPACE', 'ID', 'IMAGE', 'PID', 'STATUS'];
const pause = 'registry.k8s.io/pause:3.10';

const onControlPlanes = ['apid', 'etcd', 'kubelet', 'trustd'];
const onWorkers = ['apid', 'kubelet'];
const firstPid = 1800;
const pidsApart = 53;

/** Simulates `containers [-k]`. With `-k`, each pod's sandbox is listed above its containers. */
export async function containers(call: Call): Promise<number> {
  const buildRows = call.line.kubernetes ? ofKubernetes : ofTalos;
  const answers = await requestAllNodes(call, 'error getting container list', (state) => buildRows(call.world, state));
  if (!answers) return 1;
  call.stdout(table([header, ...answers.flatMap(({ target, value }) => value.map((row) => [target, ...row]))]));
  return 0;
}

function ofKubernetes(world: World, state: NodeState): readonly (readonly string[])[] {
  return listSimulatedContainers(world, state).flatMap(({ pod, id, image, pid, hasExited }) =>
    hasExited
      ? [['k8s.io', `└─ ${id}`, image, '0', 'CONTAINER_EXITED']]
      : [
          ['k8s.io', pod, pause, String(pid), 'SANDBOX_READY'],
          ['k8s.io', `└─ ${id}`, image, String(pid + 1), 'CONTAINER_RUNNING'],
        ],
  );
}

/** Real machines list no etcd, no kubelet and no images, although the machines in the recordings did. */
const listSystemContainers = ({ node: { role }, life }: NodeState): readonly string[] =>
  (role === 'controlplane' ? onControlPlanes : onWorkers).filter(
    (name) => !life || !['etcd', 'kubelet'].includes(name),
  );

function ofTalos(_: World, state: NodeState): readonly (readonly string[])[] {
  return listSystemContainers(state).map((name, index) => [
    'system',
    name,
    state.life ? '' : `talos/${name}`,
    String(firstPid + index * pidsApart),
    'RUNNING',
  ]);
}

const bytesEach = 2 ** 25;
const secondsEach = 900;

/** With `life` on, each container keeps using a few thousandths of a CPU, and its memory fluctuates. */
function buildStatsRow(id: string, at: number, { now }: World, { bootedAt, life }: NodeState): readonly string[] {
  const minutes = life ? Math.max(0, now - bootedAt) / 60_000 : 0;
  const seconds = secondsEach * (at + 1) + minutes * 0.5 * ((at % 7) + 1);
  const bytes = bytesEach * (at + 1) * (1 + 0.03 * Math.sin(minutes / 3 + at) * (life ? 1 : 0));
  return [id, (bytes / 1_000_000).toFixed(2), String(Math.round(seconds * 1e9))];
}

function usesOfKubernetes(world: World, state: NodeState): readonly (readonly string[])[] {
  const ids = listSimulatedContainers(world, state).flatMap(({ pod, id }) => [pod, `└─ ${id}`]);
  // As in the recordings, usage grows with the order in which the pods started.
  const orders = new Map(
    listSimulatedContainers(world, state)
      .toSorted((a, b) => a.pid - b.pid)
      .map(({ pod }, at) => [pod, at]),
  );
  return ids.map((id) => {
    const pod = id.replace(/^└─ /, '').split(':')[0] ?? '';
    const at = 2 * (orders.get(pod) ?? 0) + (id.startsWith('└─') ? 1 : 0);
    // Talos reports zero for the pod's own row.
    return ['k8s.io', ...(id === pod && state.life ? [id, '0.00', '0'] : buildStatsRow(id, at, world, state))];
  });
}

function usesOfTalos(world: World, state: NodeState): readonly (readonly string[])[] {
  return listSystemContainers(state).map((name, at) => ['system', ...buildStatsRow(name, at, world, state)]);
}

/** Simulates `stats [-k]`. */
export async function stats(call: Call): Promise<number> {
  const buildRows = call.line.kubernetes ? usesOfKubernetes : usesOfTalos;
  const answers = await requestAllNodes(call, 'error getting stats', (state) => buildRows(call.world, state));
  if (!answers) return 1;
  const rows = answers.flatMap(({ target, value }) => value.map((row) => [target, ...row]));
  call.stdout(table([['NODE', 'NAMESPACE', 'ID', 'MEMORY(MB)', 'CPU'], ...rows]));
  return 0;
}
