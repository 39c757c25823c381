/** Describes one row of `talosctl processes`. */
export interface Process {
  readonly pid: number;
  /** The state is one letter, as in /proc/PID/stat, e.g. R, S, D, Z, T or I. */
  readonly state: string;
  readonly threads: number;
  /** The total CPU time since the process started. */
  readonly cpuSeconds: number;
  /** talosctl rounds the sizes ("218 MB"), so they are approximate. They are null if not reported. */
  readonly virtualBytes: number | null;
  readonly residentBytes: number | null;
  /** The SELinux label, or null if there is none or talosctl does not report it (before 1.8). */
  readonly label: string | null;
  readonly command: string;
}

/** Holds two readings of one node, with their times in ms since the epoch. */
export interface ReadingPair<T> {
  readonly now: T;
  readonly at: number;
  readonly before: T;
  readonly beforeAt: number;
}

/** Returns the usage in percent of one CPU, to a tenth, or null if the two readings give no valid value. */
export function computeCpuPercent(seconds: number, before: number, elapsedMs: number): number | null {
  if (elapsedMs <= 0 || seconds < before) return null;
  return Math.round(((seconds - before) * 1_000_000) / elapsedMs) / 10;
}

/**
 * Maps each PID to its CPU usage between two readings, in percent of one CPU as in top. If the command changed or the
 * CPU time decreased, the PID belongs to a new process.
 */
export function getProcessCpuPercents({
  now,
  at,
  before,
  beforeAt,
}: ReadingPair<readonly Process[]>): ReadonlyMap<number, number> {
  const known = new Map(before.map((process) => [process.pid, process]));
  return new Map(
    now.flatMap(({ pid, command, cpuSeconds }) => {
      const old = known.get(pid);
      const share = old?.command === command ? computeCpuPercent(cpuSeconds, old.cpuSeconds, at - beforeAt) : null;
      return share === null ? [] : [[pid, share] as const];
    }),
  );
}

export type ProcessSortKey = 'cpu' | 'memory' | 'pid' | 'command';

type ProcessComparator = (a: Process, b: Process) => number;

/** When sorting by CPU, processes that are missing from `cpuPercents` come last, by total CPU time. */
export function sortProcesses(
  processes: readonly Process[],
  sort: ProcessSortKey,
  cpuPercents: ReadonlyMap<number, number>,
): readonly Process[] {
  const share = ({ pid }: Process): number => cpuPercents.get(pid) ?? -1;
  const comparators: Readonly<Record<ProcessSortKey, ProcessComparator>> = {
    cpu: (a, b) => share(b) - share(a) || b.cpuSeconds - a.cpuSeconds,
    memory: (a, b) => (b.residentBytes ?? -1) - (a.residentBytes ?? -1),
    pid: () => 0,
    command: (a, b) => (a.command < b.command ? -1 : a.command > b.command ? 1 : 0),
  };
  return processes.toSorted((a, b) => comparators[sort](a, b) || a.pid - b.pid);
}

/** `byPid` maps a PID to its parent, or to null if that could not be read. `all` counts all processes. */
export interface ProcessParents {
  readonly byPid: Readonly<Record<string, number | null>>;
  readonly all: number;
}

export interface ProcessTreeRow {
  readonly process: Process;
  readonly depth: number;
}

/**
 * Lists children below their parents, keeping the given order on each level. A process with an unknown parent goes to
 * the top level. No process is dropped, even if the parents form a cycle.
 */
export function buildProcessTree(sorted: readonly Process[], { byPid }: ProcessParents): readonly ProcessTreeRow[] {
  const known = new Set(sorted.map(({ pid }) => pid));
  const getParentPid = ({ pid }: Process): number | null => {
    const parent = byPid[pid] ?? null;
    return parent !== null && parent !== pid && known.has(parent) ? parent : null;
  };
  const children = Map.groupBy(sorted, getParentPid);
  const rows: ProcessTreeRow[] = [];
  const seen = new Set<number>();
  const addSubtrees = (roots: readonly Process[]): void => {
    const stack = roots.map((process): ProcessTreeRow => ({ process, depth: 0 })).toReversed();
    for (let next = stack.pop(); next; next = stack.pop()) {
      const { process, depth } = next;
      if (seen.has(process.pid)) continue;
      seen.add(process.pid);
      rows.push(next);
      const below = children.get(process.pid) ?? [];
      stack.push(...below.map((child) => ({ process: child, depth: depth + 1 })).toReversed());
    }
  };
  addSubtrees(children.get(null) ?? []);
  for (const process of sorted) if (!seen.has(process.pid)) addSubtrees([process]);
  return rows;
}
