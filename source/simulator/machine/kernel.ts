import { getPodCpuSeconds, getPodMemoryBytes } from '../applications/runtime.ts';
import { listPodsAt } from '../applications/schedule.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { getBusySeconds, getUsedMemoryShare } from '../meters/load.ts';
import { seededUuid } from '../seeded-random.ts';

const defaultKernelArguments =
  'console=tty0 init_on_alloc=1 slab_nomerge= pti=on consoleblank=0 nvme_core.io_timeout=4294967295 ' +
  'printk.devkmsg=on selinux=1 module.sig_enforce=1';

/** The result has no trailing newline. */
export function formatProcCmdline({ scenario }: World, { installed }: NodeState): string {
  const { bootedWithUki, board, extraKernelArguments } = installed;
  return [
    ...(bootedWithUki ? [] : ['BOOT_IMAGE=/A/vmlinuz']),
    `talos.platform=${scenario.platform}`,
    ...(board === null ? [] : [`talos.board=${board}`]),
    defaultKernelArguments,
    // A UKI has its own command line, so the configured extra arguments apply only to GRUB.
    ...(bootedWithUki ? [] : extraKernelArguments),
  ].join(' ');
}

/** Returns a version 4 UUID that changes with every boot. */
export function getSimulatedBootId({ node, bootedAt }: NodeState): string {
  return seededUuid(node.address, bootedAt);
}

/** The load average fluctuates only with `life` on. */
export function formatProcLoadavg({ now }: World, state: NodeState): string {
  const { node, hasVaryingLoad } = state;
  const average = (minutes: number): string =>
    (hasVaryingLoad ? getAverageBusyCores(state, now, 60 * minutes) : node.cores * node.load).toFixed(2);
  return `${average(1)} ${average(5)} ${average(15)} 2/1213 40112`;
}

/** Talos samples CPU and memory at this interval. */
const statsIntervalMs = 30_000;

/** Returns the latest sample at `now`. `version` counts from 1 at boot, and `at` is in ms since the epoch. */
export function getStatsSample(state: NodeState, now: number): { readonly version: number; readonly at: number } {
  const count = Math.max(0, Math.floor((now - state.bootedAt) / statsIntervalMs));
  return { version: count + 1, at: state.bootedAt + count * statsIntervalMs };
}

interface ProcessorTime {
  /** These times are in seconds since boot, summed over all cores. */
  readonly user: number;
  readonly system: number;
  readonly idle: number;
  readonly uptime: number;
}

/** What Talos and Kubernetes use beside the applications. */
const systemUsage = { cores: 0.4, bytes: 2.4e9 } as const;

function getBusyCoreSeconds(state: NodeState, uptime: number): number {
  const { node, bootedAt, hasVaryingLoad, applicationPods } = state;
  const now = bootedAt + 1000 * uptime;
  if (applicationPods.length > 0)
    return applicationPods.reduce((sum, pod) => sum + getPodCpuSeconds(pod, state, now), systemUsage.cores * uptime);
  return hasVaryingLoad ? node.cores * getBusySeconds(node, bootedAt, now) : node.cores * node.load * uptime;
}

export function getAverageBusyCores(state: NodeState, now: number, seconds: number): number {
  const uptime = Math.max(0, (now - state.bootedAt) / 1000);
  return (getBusyCoreSeconds(state, uptime) - getBusyCoreSeconds(state, Math.max(0, uptime - seconds))) / seconds;
}

export function getProcessorTime(state: NodeState, now: number): ProcessorTime {
  const { cores } = state.node;
  const uptime = Math.max(0, (now - state.bootedAt) / 1000);
  const busy = getBusyCoreSeconds(state, uptime);
  return { user: busy * 0.75, system: busy * 0.25, idle: cores * uptime - busy, uptime };
}

/** Returns the first lines of /proc/stat. CPU times are in hundredths of a second. */
export function formatProcStat({ now }: World, state: NodeState): string {
  const { user, system, idle } = getProcessorTime(state, now);
  const times = (cores: number): string =>
    [user, 0, system, idle, 0, 0, 0, 0, 0, 0].map((part) => Math.floor((100 * part) / cores)).join(' ');
  const { cores } = state.node;
  const each = Array.from({ length: cores }, (_, core) => `cpu${core} ${times(cores)}`);
  return [`cpu  ${times(1)}`, ...each, `btime ${Math.floor(state.bootedAt / 1000)}`].join('\n');
}

interface MemoryUsageKilobytes {
  readonly total: number;
  readonly free: number;
  readonly shared: number;
  readonly buffers: number;
  readonly cached: number;
  readonly available: number;
}

const maxMemoryShare = 0.88;

/** Without applications, about a third of the memory is in use. */
function getMemoryShare(state: NodeState, now: number): number {
  const { node, bootedAt, hasVaryingLoad, applicationPods } = state;
  if (applicationPods.length === 0) return hasVaryingLoad ? getUsedMemoryShare(node, now - bootedAt, now) : 0.35;
  const bytes = listPodsAt(state, now).reduce((sum, pod) => sum + getPodMemoryBytes(pod, now), 0);
  return Math.min(maxMemoryShare, (systemUsage.bytes + bytes) / (node.memoryMegabytes * 2 ** 20));
}

export function getSimulatedMemoryUsage(state: NodeState, now: number): MemoryUsageKilobytes {
  const total = state.node.memoryMegabytes * 1024;
  const share = getMemoryShare(state, now);
  const available = Math.floor(total * (1 - share));
  return {
    total,
    free: Math.floor(available / 2),
    shared: Math.floor(total / 100),
    buffers: Math.floor(total / 400),
    cached: Math.floor(total / 5),
    available,
  };
}

/** Each Talos patch release gets another kernel, so that an upgrade has something to compare. */
export const inventKernelVersion = (talosVersion: string): string =>
  `6.18.${26 + Number.parseInt(talosVersion.split('.')[2] ?? '0', 10)}-talos`;
