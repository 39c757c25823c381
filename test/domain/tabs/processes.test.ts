import { describe, expect, it } from 'vitest';
import {
  buildProcessTree,
  getProcessCpuPercents,
  type Process,
  sortProcesses,
} from '../../../source/domain/tabs/processes.ts';
import { createRandom } from '../../helpers/property-seed.ts';

const process = (pid: number, given: Partial<Process> = {}): Process => ({
  pid,
  state: 'S',
  threads: 1,
  cpuSeconds: 10,
  virtualBytes: null,
  residentBytes: null,
  label: null,
  command: `command ${pid}`,
  ...given,
});

const shares = (before: readonly Process[], now: readonly Process[], elapsed = 2000) =>
  Object.fromEntries(getProcessCpuPercents({ now, at: elapsed, before, beforeAt: 0 }));

describe('the CPU usage of a process', () => {
  it('is computed from two samples', () => {
    expect(shares([process(1)], [process(1, { cpuSeconds: 11 })])).toEqual({ 1: 50 });
    expect(shares([process(1)], [process(1, { cpuSeconds: 18 })])).toEqual({ 1: 400 });
  });

  it('is unknown for a new process, a reused PID, or when no time has passed', () => {
    expect(shares([], [process(1)])).toEqual({});
    expect(shares([process(1)], [process(1, { cpuSeconds: 9 })])).toEqual({});
    expect(shares([process(1)], [process(1, { command: 'another' })])).toEqual({});
    expect(shares([process(1)], [process(1, { cpuSeconds: 11 })], 0)).toEqual({});
  });
});

describe('processes are sorted', () => {
  const all = [
    process(3, { cpuSeconds: 1, residentBytes: 30, command: 'b' }),
    process(1, { cpuSeconds: 5, residentBytes: null, command: 'c' }),
    process(2, { cpuSeconds: 5, residentBytes: 40, command: 'a' }),
  ];
  const pids = (sort: Parameters<typeof sortProcesses>[1], known = new Map<number, number>()) =>
    sortProcesses(all, sort, known).map(({ pid }) => pid);

  it('by the chosen column, with unknown values last', () => {
    expect(pids('cpu', new Map([[3, 9]]))).toEqual([3, 1, 2]);
    expect(pids('cpu')).toEqual([1, 2, 3]);
    expect(pids('memory')).toEqual([2, 3, 1]);
    expect(pids('pid')).toEqual([1, 2, 3]);
    expect(pids('command')).toEqual([2, 3, 1]);
  });
});

describe('the process tree', () => {
  const tree = (parents: Readonly<Record<string, number | null>>, ...pids: readonly number[]) =>
    buildProcessTree(
      pids.map((pid) => process(pid)),
      { byPid: parents, all: pids.length },
    ).map(({ process: { pid }, depth }) => `${'-'.repeat(depth)}${pid}`);

  it('has children below their parents, in the order given', () => {
    expect(tree({ 2: 1, 3: 2, 4: 1, 5: 2 }, 5, 4, 3, 2, 1)).toEqual(['1', '-4', '-2', '--5', '--3']);
  });

  it('puts processes with a missing or unknown parent at the top level', () => {
    expect(tree({ 1: null, 2: 99, 4: 4 }, 1, 2, 3, 4)).toEqual(['1', '2', '3', '4']);
  });

  it('includes every process, even if the parent links form a cycle', () => {
    expect(tree({ 1: 2, 2: 1, 3: 1 }, 1, 2, 3)).toEqual(['1', '-2', '-3']);
    const random = createRandom();
    for (let round = 0; round < 200; round++) {
      const pids = Array.from({ length: 20 }, (_, at) => at + 1);
      const parents = Object.fromEntries(pids.map((pid) => [String(pid), random(24) || null]));
      const placed = tree(parents, ...pids).map((one) => Number(one.replaceAll('-', '')));
      expect(placed.toSorted((a, b) => a - b)).toEqual(pids);
    }
  });

  it('handles a very long parent chain without a stack overflow', () => {
    const pids = Array.from({ length: 20_000 }, (_, at) => at + 1);
    const parents = Object.fromEntries(pids.slice(1).map((pid) => [String(pid), pid - 1]));
    expect(tree(parents, ...pids).at(-1)).toMatch(/-20000$/);
  });
});
