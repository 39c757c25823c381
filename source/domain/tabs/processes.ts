/** Describes one row of `talosctl processes`. */
export interface Process {
  readonly pid: number;
  /** The state is one letter, as in /proc/PID/stat, e.g. R, S, D, Z, T or I. */
  readonly state: string;
  readonly threads: number;
  /** This is the total CPU time since the process started. */
  readonly cpuSeconds: number;
  /** talosctl rounds the sizes ("218 MB"), so they are approximate. They are null if not reported. */
  readonly virtualBytes: number | null;
  readonly residentBytes: number | null;
  /** This is the SELinux label, or null if there is none or talosctl does not report it (before 1.8). */
  readonly label: string | null;
  readonly command: string;
}

/** Holds two readings of one node, with their times in ms since the epoch. */
export interface Two<T> {
  readonly now: T;
  readonly at: number;
  readonly before: T;
  readonly beforeAt: number;
}

/** Returns the usage in percent of one CPU, to a tenth, or null if the two readings give no valid value. */
export function processCpuPercent(seconds: number, before: number, elapsedMs: number): number | null {
  if (elapsedMs <= 0 || seconds < before) return null;
  return Math.round(((seconds - before) * 1_000_000) / elapsedMs) / 10;
}

/**
 * Maps each PID to its CPU usage between two readings, in percent of one CPU as in top. If the command changed or the
 * CPU time decreased, the PID belongs to a new process.
 */
export function processorShares({ now, at, before, beforeAt }: Two<readonly Process[]>): ReadonlyMap<number, number> {
  const known = new Map(before.map((process) => [process.pid, process]));
  return new Map(
    now.flatMap(({ pid, command, cpuSeconds }) => {
      const old = known.get(pid);
      const share = old?.command === command ? processCpuPercent(cpuSeconds, old.cpuSeconds, at - beforeAt) : null;
      return share === null ? [] : [[pid, share] as const];
    }),
  );
}

export type ProcessSort = 'cpu' | 'memory' | 'pid' | 'command';

type Compare = (a: Process, b: Process) => number;

/** When sorting by CPU, processes that are missing from `cpuPercents` come last, by total CPU time. */
export function sortProcesses(
  processes: readonly Process[],
  sort: ProcessSort,
  shares: ReadonlyMap<number, number>,
): readonly Process[] {
  const share = ({ pid }: Process): number => shares.get(pid) ?? -1;
  const orders: Readonly<Record<ProcessSort, Compare>> = {
    cpu: (a, b) => share(b) - share(a) || b.cpuSeconds - a.cpuSeconds,
    memory: (a, b) => (b.residentBytes ?? -1) - (a.residentBytes ?? -1),
    pid: () => 0,
    command: (a, b) => (a.command < b.command ? -1 : a.command > b.command ? 1 : 0),
  };
  return processes.toSorted((a, b) => orders[sort](a, b) || a.pid - b.pid);
}

/** `byPid` maps a PID to its parent, or to null if that could not be read. `all` counts all processes. */
export interface Parents {
  readonly byPid: Readonly<Record<string, number | null>>;
  readonly all: number;
}

export interface Placed {
  readonly process: Process;
  readonly depth: number;
}

/**
 * Lists children below their parents, keeping the given order on each level. A process with an unknown parent goes to
 * the top level. No process is dropped, even if the parents form a cycle.
 */
export function processTree(sorted: readonly Process[], { byPid }: Parents): readonly Placed[] {
  const known = new Set(sorted.map(({ pid }) => pid));
  const getParentPid = ({ pid }: Process): number | null => {
    const parent = byPid[pid] ?? null;
    return parent !== null && parent !== pid && known.has(parent) ? parent : null;
  };
  const children = Map.groupBy(sorted, getParentPid);
  const placed: Placed[] = [];
  const seen = new Set<number>();
  const place = (roots: readonly Process[]): void => {
    const open = roots.map((process): Placed => ({ process, depth: 0 })).toReversed();
    for (let next = open.pop(); next; next = open.pop()) {
      const { process, depth } = next;
      if (seen.has(process.pid)) continue;
      seen.add(process.pid);
      placed.push(next);
      const below = children.get(process.pid) ?? [];
      open.push(...below.map((child) => ({ process: child, depth: depth + 1 })).toReversed());
    }
  };
  place(children.get(null) ?? []);
  for (const process of sorted) if (!seen.has(process.pid)) place([process]);
  return placed;
}
