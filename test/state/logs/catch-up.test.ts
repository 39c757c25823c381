import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { parseSelection } from '../../../source/domain/logs/container-selection.ts';
import { openKubeletLogs } from '../../helpers/kubelet-logs.ts';
import { cases } from '../../helpers/property-seed.ts';

const id = 'shop/db-0:app:1';
const now = Date.parse('2026-11-23T05:00:00Z');
let lab: ReturnType<typeof openKubeletLogs>;
beforeEach(() => {
  vi.useFakeTimers({ now, toFake: ['setTimeout', 'clearTimeout', 'Date', 'performance'] });
  lab = openKubeletLogs();
});
afterEach(() => {
  lab.tail.stop();
  vi.useRealTimers();
});

const pass = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000);
const numbered = (count: number, from = 0) => Array.from({ length: count }, (_, index) => `line ${from + index}.`);
const shown = () => (lab.shown()[id] ?? []).filter((line) => line !== '<resumed>');
const giant = 'x'.repeat(70_000);

async function follow() {
  const container = lab.start('a', id, 'up');
  lab.tail.show([parseSelection('db')]);
  await pass(5);
  return container;
}

describe('after a power cut', () => {
  it.each([
    [130, 30, 'none'],
    [130, 30, 'zeros'],
    [130, 30, 'half'],
    [130, 131, 'none'],
    [3000, 2000, 'half'],
  ] as const)('repeats none of %i lines if the file has lost %i (debris: %s)', async (count, lost, debris) => {
    for (const seconds of [0, 60]) {
      lab.tail.stop();
      lab = openKubeletLogs();
      const container = await follow();
      container.write(...numbered(count));
      container.cutPower(lost, debris);
      await pass(seconds);
      container.clockOffsetMs = -now;
      container.write('in 1970', 'still');
      await pass(60);
      expect(shown()).toEqual(['up', ...numbered(count), '<gap>', 'in 1970', 'still']);
    }
  });

  it('tells equal lines with one time apart by their order', async () => {
    const container = await follow();
    container.write('same');
    const line = container.lines.at(-1) ?? '';
    container.cutPower(0);
    container.lines.push(line, line);
    await pass(10);
    expect(shown()).toEqual(['up', 'same', 'same', 'same']);
  });
});

it.each([true, false])('loses nothing to a runtime that is busy at a rotation (os:admin: %s)', async (isAdmin) => {
  lab.cluster.isAdmin = isAdmin;
  const container = await follow();
  container.rotate();
  container.write('1');
  lab.cluster.isRuntimeBusy = true;
  await pass(120);
  expect(shown()).toEqual(isAdmin ? ['up', '1'] : ['up']);
  lab.cluster.isRuntimeBusy = false;
  container.write('2');
  await pass(90);
  expect(shown()).toEqual(['up', '1', '2']);
});

it('reads a compressed file that was rotated while the stream was away', async () => {
  const container = await follow();
  container.cutPower(0);
  container.write('1');
  container.rotate();
  container.write('2');
  container.rotated = new Map([...container.rotated].map(([path, lines]) => [`${path}.gz`, lines]));
  await pass(5);
  await vi.waitFor(() => expect(shown()).toEqual(['up', '1', '2']), { timeout: 10_000 });
});

it('gives each line once if the log is rotated during a catch-up', async () => {
  const container = await follow();
  container.cutPower(0);
  container.write('1');
  container.rotate();
  container.write('2');
  const { listFolder } = lab.lister;
  const rotatingList = vi.spyOn(lab.lister, 'listFolder').mockImplementationOnce((...args) => {
    container.write('3');
    container.rotate();
    container.write('4');
    return listFolder(...args);
  });
  await pass(30);
  expect(rotatingList).toHaveBeenCalled();
  expect(shown()).toEqual(['up', '1', '2', '3', '4']);
});

it('notices within seconds that a busy log was rotated', async () => {
  const container = await follow();
  for (let second = 0; second < 30; second++) {
    container.write(...numbered(20, second * 20));
    await pass(1);
  }
  container.rotate();
  container.write('next');
  await pass(8);
  expect(shown()).toEqual(['up', ...numbered(600), 'next']);
});

describe('a line of 64 KiB', () => {
  it('is read from the file, even as the last line, and the log goes on', async () => {
    const container = await follow();
    container.write(giant);
    await pass(90);
    container.write('1');
    await pass(30);
    container.write('2');
    expect(shown()).toEqual(['up', giant, '1', '2']);
  });

  it('is a gap for a role that cannot read files', async () => {
    lab.cluster.isAdmin = false;
    const container = await follow();
    container.write(giant, '1', '2');
    await pass(90);
    container.write('3');
    expect(shown()).toEqual(['up', '<gap>', '1', '2', '3']);
  });
});

it('gives each line once, or a gap after a power cut, whatever reads fail and however the clock jumps', async () => {
  const step = fc.record({
    lines: fc.constantFrom(0, 1, 3, 300),
    seconds: fc.constantFrom(1, 4, 30),
    event: fc.constantFrom('none', 'rotation', 'rotation', 'power cut', 'busy runtime'),
    lost: fc.constantFrom(0, 1, 5, 400),
    debris: fc.constantFrom('none', 'zeros'),
    failingReads: fc.nat(2),
    clockOffsetMs: fc.constantFrom(0, 0, 0, -now, -3_600_000, 1e12),
  });
  const property = fc.property(fc.array(step, { maxLength: 6 }), async (steps) => {
    lab.tail.stop();
    lab = openKubeletLogs();
    lab.tail.show([parseSelection('db')]);
    await pass(1);
    const written = ['up'];
    const container = lab.start('a', id, ...written);
    await pass(10);
    for (const { lines, seconds, event, lost, debris, failingReads, clockOffsetMs } of steps) {
      Object.assign(lab.cluster, { failingReads, isRuntimeBusy: event === 'busy runtime' });
      container.clockOffsetMs = clockOffsetMs;
      const texts = numbered(lines, written.length);
      written.push(...texts);
      container.write(...texts);
      // The kubelet never rotates an empty file.
      if (event === 'rotation' && container.lines.length > 0) container.rotate();
      if (event === 'power cut') container.cutPower(lost, debris);
      await pass(seconds);
    }
    lab.cluster.isRuntimeBusy = false;
    await pass(180);

    const lines = shown().filter((line) => !line.startsWith('<'));
    const onDisk = [...container.rotated.values(), container.lines].flat();
    const arrived = new Set(lines);
    expect(arrived.size).toBe(lines.length);
    expect(onDisk.filter((line) => !arrived.has(line.replace(/^\S+ stdout F |\n$/g, '')))).toEqual([]);
    if (steps.every(({ clockOffsetMs }) => clockOffsetMs === 0))
      expect(lines).toEqual(written.filter((line) => arrived.has(line)));
    if (steps.every(({ event }) => event !== 'power cut')) expect(shown()).not.toContain('<gap>');
  });
  await fc.assert(property, { numRuns: cases(150) });
});
