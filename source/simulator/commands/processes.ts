import { getApplicationPid, getPodCpuSeconds, getPodMemoryBytes, isPodCrashing } from '../applications/runtime.ts';
import { listPodsAt } from '../applications/schedule.ts';
import { requestAllNodes, type TalosctlCall } from '../call.ts';
import { isTalosctlAtLeast } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { humanizeBytes } from '../output/go-format.ts';
import { printNodeTable } from '../output/node-table.ts';
import { parseNamespacedName } from '../storage/workloads.ts';

interface ProcessTemplate {
  readonly command: string;
  /** The index of the parent process, or null for the first process. */
  readonly parent: number | null;
  readonly isOfControlPlane?: true;
}

/** In the order of their process IDs. */
const processTemplates: readonly ProcessTemplate[] = [
  { command: '/sbin/init', parent: null },
  { command: '/usr/bin/containerd', parent: 0 },
  { command: '/usr/bin/systemd-udevd', parent: 0 },
  { command: '/apid', parent: 1 },
  { command: '/trustd', parent: 1, isOfControlPlane: true },
  { command: '/usr/local/bin/etcd --name', parent: 1, isOfControlPlane: true },
  { command: '/usr/local/bin/kubelet', parent: 1 },
  { command: 'kube-apiserver', parent: 6, isOfControlPlane: true },
  { command: 'kube-controller-manager', parent: 6, isOfControlPlane: true },
  { command: 'kube-scheduler', parent: 6, isOfControlPlane: true },
  { command: 'kube-proxy', parent: 6 },
  { command: '/opt/bin/flanneld', parent: 6 },
  { command: 'nginx: master process', parent: 6 },
];

const getPidForIndex = (at: number): number => 1 + 431 * at;

interface RunningProcess {
  readonly pid: number;
  readonly parent: number;
  readonly threads: number;
  readonly cpuSeconds: number;
  readonly virtualBytes: number;
  readonly residentBytes: number;
  readonly command: string;
}

/** Each process uses 1 to 5% of a CPU, which fluctuates slightly with `life` on. */
function getCpuSeconds(at: number, { bootedAt, hasVaryingLoad }: NodeState, now: number): number {
  const share = 0.01 * ((at % 5) + 1);
  const uptime = hasVaryingLoad ? Math.max(0, now - bootedAt) / 1000 : 187_200;
  return share * (uptime + (hasVaryingLoad ? 20 * (1 - Math.cos(uptime / 30 + at)) : 0));
}

const containerdIndex = 1;

function listProcesses(world: World, state: NodeState): readonly RunningProcess[] {
  const { now } = world;
  const applications = listPodsAt(state, now)
    .filter((pod) => !isPodCrashing(world, state, pod))
    .map((pod) => ({
      pid: getApplicationPid(pod) + 1,
      parent: getPidForIndex(containerdIndex),
      threads: 6 + (pod.serial % 17),
      cpuSeconds: getPodCpuSeconds(pod, state, now),
      virtualBytes: 3 * getPodMemoryBytes(pod, now),
      residentBytes: getPodMemoryBytes(pod, now),
      command: `/usr/bin/${parseNamespacedName(pod.application.id).name}`,
    }));
  return [...listSystemProcesses(world, state), ...applications];
}

function listSystemProcesses({ now }: World, state: NodeState): readonly RunningProcess[] {
  const { role, hostname } = state.node;
  return processTemplates.flatMap(({ command, parent, isOfControlPlane }, at): readonly RunningProcess[] => {
    if (isOfControlPlane && role !== 'controlplane') return [];
    return [
      {
        pid: getPidForIndex(at),
        parent: parent === null ? 0 : getPidForIndex(parent),
        threads: at + 4,
        cpuSeconds: getCpuSeconds(at, state, now),
        virtualBytes: 2 ** 28 * (at + 1),
        residentBytes: 2 ** 24 * (at + 1),
        command: command.endsWith(' --name') ? `${command} ${hostname}` : command,
      },
    ];
  });
}

/** As in `talosctl processes`, columns are two spaces apart and the last one is not padded. */
function formatColumns(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => [...(row[column] ?? '')].length)));
  const line = (row: readonly string[]): string =>
    row.map((cell, at) => (at === row.length - 1 ? cell : cell.padEnd((widths[at] ?? 0) + 2))).join('');
  return rows.map((row) => `${line(row)}\n`).join('');
}

/** Simulates `processes`, sorted by descending memory use. The LABEL column was added in talosctl 1.8. */
export async function simulateProcesses(call: TalosctlCall): Promise<number> {
  const responses = await requestAllNodes(call, 'error getting processes', (state) => listProcesses(call.world, state));
  if (!responses) return 1;
  const hasLabels = call.world.scenario.talosctlVersion !== '1.6.4';
  const rows = responses.flatMap(({ target, value }) =>
    value
      .toSorted((a, b) => b.residentBytes - a.residentBytes)
      .map((runningProcess) => [
        target,
        String(runningProcess.pid),
        'S',
        String(runningProcess.threads),
        runningProcess.cpuSeconds.toFixed(2),
        humanizeBytes(runningProcess.virtualBytes),
        humanizeBytes(runningProcess.residentBytes),
        ...(hasLabels ? [''] : []),
        runningProcess.command,
      ]),
  );
  const header = ['NODE', 'PID', 'STATE', 'THREADS', 'CPU-TIME', 'VIRTMEM', 'RESMEM'];
  const table = [[...header, ...(hasLabels ? ['LABEL'] : []), 'COMMAND'], ...rows];
  if (isTalosctlAtLeast(14, call.world.scenario)) await printNodeTable(call, table);
  else call.stdout(formatColumns(table));
  return 0;
}

/** The kernel names a process after the last part of its path. */
const getProcessName = ({ command }: RunningProcess): string => command.split(' ')[0]?.split('/').at(-1) ?? '';

export function findPidByName(world: World, state: NodeState, name: string): number | null {
  return listProcesses(world, state).find((runningProcess) => getProcessName(runningProcess) === name)?.pid ?? null;
}

/** Returns the part of /proc/PID/stat that talos-tui reads, or null if there is no such process. */
export function readProcStat(world: World, state: NodeState, path: string): string | null {
  const pid = /^\/proc\/(\d+)\/stat$/.exec(path)?.[1];
  const match = listProcesses(world, state).find((runningProcess) => String(runningProcess.pid) === pid);
  if (!match) return null;
  return `${match.pid} (${getProcessName(match)}) S ${match.parent} ${match.pid} ${match.pid} 0 -1 4194560`;
}
