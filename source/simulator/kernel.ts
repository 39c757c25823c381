import { getBusySeconds, getUsedMemoryShare } from './meters/load.ts';
import { seededRandom } from './seeded-random.ts';
import type { NodeState, World } from './world-state.ts';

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
  const digits = [0, 1, 2, 3]
    .map((part) => seededRandom(node.address, bootedAt, part).toString(16).padStart(8, '0'))
    .join('');
  return digits.replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12})$/, '$1-$2-4$3-a$4-$5');
}

/** The load average fluctuates only with `life` on. */
export function formatProcLoadavg({ now }: World, { node, hasVaryingLoad, bootedAt }: NodeState): string {
  const minutes = (now - bootedAt) / 60_000;
  const swing = (period: number): number => (hasVaryingLoad ? 0.4 * Math.sin((2 * Math.PI * minutes) / period) : 0);
  const average = (period: number): string => (node.cores * node.load * (1 + swing(period))).toFixed(2);
  return `${average(3)} ${average(9)} ${average(23)} 2/1213 40112`;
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

/** The load is constant unless `life` is on. */
export function getProcessorTime({ node, bootedAt, hasVaryingLoad }: NodeState, now: number): ProcessorTime {
  const { cores, load } = node;
  const uptime = Math.max(0, (now - bootedAt) / 1000);
  const busy = hasVaryingLoad
    ? cores * getBusySeconds(node, bootedAt, bootedAt + 1000 * uptime)
    : cores * load * uptime;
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

/** About a third of the memory is in use. */
export function getSimulatedMemoryUsage(state: NodeState, now: number): MemoryUsageKilobytes {
  const total = state.node.memoryMegabytes * 1024;
  const share = state.hasVaryingLoad ? getUsedMemoryShare(state.node, now - state.bootedAt, now) : 0.35;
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
