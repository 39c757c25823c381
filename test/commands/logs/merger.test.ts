import { describe, expect, it } from 'vitest';
import { createLogMerger, type LogMerger, type MergedLogEntry } from '../../../source/commands/logs/merger.ts';
import { createLogArchive, type LogArchive } from '../../../source/domain/logs/archive.ts';
import { apiRequestLevel, type StoredLineLevel } from '../../../source/domain/logs/chunk.ts';
import { compileLogFilter, type LogFilter, parseLogFilter, parseSearch } from '../../../source/domain/logs/filter.ts';
import { createPatternTable } from '../../../source/domain/logs/pattern-table.ts';
import type { LogRing } from '../../../source/domain/logs/ring.ts';
import { createFilteredSequence } from '../../../source/domain/logs/selection.ts';
import { createKernelLogSource, createServiceLogSource } from '../../../source/domain/logs/source.ts';
import { splitIntoChunks } from '../../../source/state/batches.ts';
import { randomFor } from '../../helpers/property-seed.ts';

const everything = compileLogFilter({ include: [], exclude: [], level: 0 }, null);
const all = { test: everything, since: null, until: null, tail: null };

function put(archive: LogArchive, ring: LogRing, text: string, at: number | null, level: StoredLineLevel = 2): void {
  const bytes = Buffer.from(text);
  const shape = {
    content: text,
    time: at,
    statedLevel: level === apiRequestLevel ? 0 : level,
    isRecord: at !== null,
    isStderr: false,
  } as const;
  archive.append(ring, bytes, 0, bytes.length, at, level, 10_000, shape);
}

const words = (entry: MergedLogEntry): string =>
  entry.kind === 'line'
    ? entry.place.ring.text(entry.place.line)
    : entry.kind === 'mark'
      ? `<${entry.mark.kind}>`
      : `<${entry.count} dropped>`;

function taken(merger: LogMerger, rings: readonly LogRing[], max = 1000): readonly string[] {
  for (const ring of rings) merger.admit(ring);
  return merger.take(max).map(words);
}

function open(...names: readonly string[]) {
  const archive = createLogArchive(1_000_000);
  return { archive, rings: names.map((name) => archive.open(createServiceLogSource('192.0.2.1', name))) };
}

describe('the log merger', () => {
  it.each([
    [true, ['booted']],
    [false, ['request', 'booted']],
  ])('hides machined API requests: %s', (hidesRequests, lines) => {
    const { archive, rings } = open('machined');
    const [machined] = rings as [LogRing];
    put(archive, machined, 'request', 1, apiRequestLevel);
    put(archive, machined, 'booted', 2);
    expect(taken(createLogMerger({ ...all, test: { ...everything, hidesRequests } }), rings)).toEqual(lines);
  });

  it('returns each line once, sorted by time, with ties in log order', () => {
    const { archive, rings } = open('a', 'b');
    const [a, b] = rings as [LogRing, LogRing];
    put(archive, b, 'b1', 1);
    put(archive, a, 'a2', 2);
    put(archive, b, 'b2', 2);
    put(archive, b, 'b2 goes on', null);
    put(archive, a, 'a3', 3);
    const merger = createLogMerger(all);
    expect(taken(merger, rings)).toEqual(['b1', 'a2', 'b2', 'b2 goes on', 'a3']);
    expect(taken(merger, rings)).toEqual([]);
    put(archive, a, 'a4', 4);
    expect(merger.take(10)).toEqual([]);
    expect(taken(merger, rings)).toEqual(['a4']);
  });

  it('keeps all lines in order when they are taken in batches', () => {
    const { archive, rings } = open('a', 'b', 'c');
    const written = Array.from({ length: 9000 }, (_, number) => ({
      at: randomFor('line', number) % 5000,
      number,
    }));
    for (const { at, number } of written.toSorted((x, y) => x.at - y.at)) {
      const ring = rings[number % 3];
      if (ring) put(archive, ring, `${at}`, at);
    }
    const merger = createLogMerger(all);
    for (const ring of rings) merger.admit(ring);
    const lines: number[] = [];
    for (let batch = merger.take(700); batch.length > 0; batch = merger.take(700)) {
      lines.push(...batch.map((entry) => Number(words(entry))));
    }
    expect(lines).toEqual(written.map(({ at }) => at).toSorted((x, y) => x - y));
  });

  it('emits a gap marker again when the gap turns out to be a reboot', () => {
    const { archive, rings } = open('a');
    const [a] = rings as [LogRing];
    const merger = createLogMerger(all);
    put(archive, a, 'before', 1);
    archive.mark(a, { kind: 'gap', from: 2, to: 3 });
    expect(taken(merger, rings)).toEqual(['before', '<gap>']);
    expect(taken(merger, rings)).toEqual([]);
    archive.replaceMark(a, 1, { kind: 'reboot', from: 2, to: 3 });
    put(archive, a, 'after', 4);
    expect(taken(merger, rings)).toEqual(['<reboot>', 'after']);
    expect(taken(merger, rings)).toEqual([]);
  });

  it('filters lines together with their continuation lines, and always keeps markers', () => {
    const { archive, rings } = open('a');
    const [a] = rings as [LogRing];
    put(archive, a, 'fine', 1);
    put(archive, a, 'broken', 2, 4);
    put(archive, a, '  at its place', null, 0);
    archive.mark(a, { kind: 'gap', from: 2, to: 3 });
    put(archive, a, 'fine again', 4);
    const test = compileLogFilter({ include: [], exclude: [], level: 3 }, null);
    expect(taken(createLogMerger({ ...all, test }), rings)).toEqual(['broken', '  at its place', '<gap>']);
    const grep = compileLogFilter({ include: [], exclude: [], level: 0 }, parseSearch('fine') as never);
    expect(taken(createLogMerger({ ...all, test: grep }), rings)).toEqual(['fine', '<gap>', 'fine again']);
  });

  it('starts at --since', () => {
    const { archive, rings } = open('a', 'b');
    const [a, b] = rings as [LogRing, LogRing];
    for (const at of [1, 2, 3, 4]) put(archive, a, `a${at}`, at);
    put(archive, b, 'b1', 1);
    expect(taken(createLogMerger({ ...all, since: 3 }), rings)).toEqual(['a3', 'a4']);
  });

  it('stops at --until, keeping the continuation of the last line', () => {
    const { archive, rings } = open('a', 'b');
    const [a, b] = rings as [LogRing, LogRing];
    for (const at of [1, 2]) put(archive, a, `a${at}`, at);
    put(archive, a, 'a2 goes on', null);
    put(archive, a, 'a3', 3);
    put(archive, b, 'b3', 3);
    expect(taken(createLogMerger({ ...all, until: 2 }), rings)).toEqual(['a1', 'a2', 'a2 goes on']);
    expect(taken(createLogMerger({ ...all, since: 2, until: 2 }), rings)).toEqual(['a2', 'a2 goes on']);
    expect(taken(createLogMerger({ ...all, until: 0 }), rings)).toEqual([]);
  });

  it('does not drop the first new line with --tail 0', () => {
    const { archive, rings } = open('a');
    const [a] = rings as [LogRing];
    const merger = createLogMerger({ ...all, tail: 0 });
    // `logs -f --tail 0` prints what is new only; it is admitted when something has come.
    put(archive, a, 'the first new line', 1);
    expect(taken(merger, rings)).toEqual(['the first new line']);
  });

  it('applies --tail to kernel logs, which always arrive in full', () => {
    const archive = createLogArchive(1_000_000);
    const rings = ['192.0.2.1', '192.0.2.2'].map((address) => archive.open(createKernelLogSource(address)));
    const [a, b] = rings as [LogRing, LogRing];
    for (const at of [1, 2, 3]) put(archive, a, `a${at}`, at);
    put(archive, b, 'b1', 1);
    expect(taken(createLogMerger({ ...all, tail: 2 }), rings)).toEqual(['b1', 'a2', 'a3']);
    const merger = createLogMerger({ ...all, tail: 0 });
    expect(taken(merger, rings)).toEqual([]);
    put(archive, b, 'b5', 5);
    expect(taken(merger, rings)).toEqual(['b5']);
  });

  it('applies --since to lines that arrive later too', () => {
    const { archive, rings } = open('a');
    const [a] = rings as [LogRing];
    put(archive, a, 'a1', 1);
    const merger = createLogMerger({ ...all, since: 5 });
    expect(taken(merger, rings)).toEqual([]);
    put(archive, a, 'a4', 4);
    archive.mark(a, { kind: 'gap', from: 4, to: 5 });
    put(archive, a, 'a5', 5);
    expect(taken(merger, rings)).toEqual(['<gap>', 'a5']);
  });

  it('reports how many lines were dropped before they were read', () => {
    const archive = createLogArchive(40_000);
    const ring = archive.open(createServiceLogSource('192.0.2.1', 'a'));
    const merger = createLogMerger(all);
    put(archive, ring, 'first', 0);
    expect(taken(merger, [ring])).toEqual(['first']);
    for (let at = 1; at <= 2000; at++) put(archive, ring, `line ${at} ${'x'.repeat(50)}`, at);
    const [dropped, next, ...rest] = taken(merger, [ring], 5000);
    expect(ring.first).toBeGreaterThan(1);
    expect(dropped).toBe(`<${ring.first - 1} dropped>`);
    expect(next).toContain(`line ${ring.first} `);
    expect(rest).toHaveLength(2000 - ring.first);
  });

  it('does not return empty lines for those dropped between batches', () => {
    const archive = createLogArchive(40_000);
    const ring = archive.open(createServiceLogSource('192.0.2.1', 'a'));
    const merger = createLogMerger(all);
    for (let at = 1; at <= 100; at++) put(archive, ring, `line ${at}`, at);
    expect(taken(merger, [ring], 10)).toHaveLength(10);
    for (let at = 101; at <= 3000; at++) put(archive, ring, `line ${at} ${'x'.repeat(50)}`, at);
    const lines = taken(merger, [ring], 5000);
    expect(lines[0]).toBe(`<${ring.first - 10} dropped>`);
    expect(lines.at(-1)).toContain('line 3000 ');
    expect(lines).not.toContain('');
  });

  it('does not report dropped lines that --since or --tail excludes anyway', () => {
    const archive = createLogArchive(40_000);
    const ring = archive.open(createKernelLogSource('192.0.2.1'));
    for (let at = 1; at <= 2000; at++) put(archive, ring, `line ${at} ${'x'.repeat(50)}`, at);
    expect(taken(createLogMerger({ ...all, since: 1999 }), [ring])).toHaveLength(2);
    expect(taken(createLogMerger({ ...all, tail: 2 }), [ring])).toHaveLength(2);
    expect(taken(createLogMerger(all), [ring], 1)[0]).toBe(`<${ring.first} dropped>`);
  });
});

describe('--tail with a filter', () => {
  function mixedLog() {
    const { archive, rings } = open('cri');
    const [ring] = rings as [LogRing];
    for (let at = 1; at <= 4; at++) put(archive, ring, `error ${at}`, at, 4);
    for (let at = 5; at <= 5000; at++) put(archive, ring, `fine ${at}`, at);
    return { archive, ring };
  }
  const errors = { ...all, test: compileLogFilter({ include: [], exclude: [], level: 4 }, null), isFiltered: true };

  it.each([
    [3, ['error 2', 'error 3', 'error 4']],
    [9, ['error 1', 'error 2', 'error 3', 'error 4']],
  ])('returns the last %i matching lines, then every new match', (tail, lines) => {
    const { archive, ring } = mixedLog();
    const merger = createLogMerger({ ...errors, tail });
    expect(taken(merger, [ring])).toEqual(lines);
    put(archive, ring, 'error 5', 5001, 4);
    expect(taken(merger, [ring])).toEqual(['error 5']);
  });

  it('counts back from --until', () => {
    const merger = createLogMerger({ ...all, isFiltered: true, tail: 2, until: 10 });
    expect(taken(merger, [mixedLog().ring])).toEqual(['fine 9', 'fine 10']);
  });
});

it.each([1, 3, 99])('shows the lines around each match once, as the screen does, if %i arrive at a time', (batch) => {
  const { archive, rings } = open('etcd');
  const test = compileLogFilter({ ...(parseLogFilter('X around:2', 10_000) as LogFilter), level: 0 }, null);
  const merger = createLogMerger({ ...all, test });
  const printed = splitIntoChunks([...'aXbcdefgXhXijklmXn'], batch).flatMap((some) => {
    for (const text of some) put(archive, rings[0] as LogRing, text, 1);
    return taken(merger, rings);
  });
  const shown = createFilteredSequence(archive, test, { withMarks: true });
  shown.advance(1, () => 0);
  const read = [shown.after(null, 99), shown.before(null, 99).toReversed()].map((lines) =>
    lines.map(({ ring, line }) => ring.text(line)),
  );
  expect([printed, ...read].map((one) => one.join(''))).toEqual(Array(3).fill('aXbcfgXhXijlmXn'));
});

it('limits the lines and their patterns to the time window of a filter', () => {
  const { archive, rings } = open('etcd');
  for (const at of [1000, 7000, 9000]) put(archive, rings[0] as LogRing, 'slow', at);
  const test = compileLogFilter({ ...(parseLogFilter('since:5s', 10_000) as LogFilter), level: 0 }, null);
  const lines = createFilteredSequence(archive, test);
  const table = createPatternTable(rings, test);
  for (const one of [lines, table]) one.advance(1, () => 0);
  expect([lines.count, table.lineCount]).toEqual([2, 2]);
  expect(parseLogFilter('since:then', 10_000)).toHaveProperty('problem');
  expect(parseLogFilter('"since:then"', 10_000)).toHaveProperty('include.length', 1);
});
