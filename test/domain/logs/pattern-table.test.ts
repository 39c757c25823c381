import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { createLogArchive, type LogArchive } from '../../../source/domain/logs/archive.ts';
import { createPatternLookup, getPatternText } from '../../../source/domain/logs/pattern-line.ts';
import { createPatternMarks, type PatternMoment } from '../../../source/domain/logs/pattern-marks.ts';
import { sortPatterns } from '../../../source/domain/logs/pattern-order.ts';
import { countOverTime, createPatternTable, maxPatternsPerLevel } from '../../../source/domain/logs/pattern-table.ts';
import {
  createEarlierBootLogSource,
  createKernelLogSource,
  createServiceLogSource,
} from '../../../source/domain/logs/source.ts';
import { addLines, archiveWith, atMinute, noFilter, timedLine } from './pattern-lab.ts';

const one = createServiceLogSource('10.0.0.1', 'kubelet');
const two = createServiceLogSource('10.0.0.2', 'kubelet');

function group({ rings }: LogArchive) {
  const table = createPatternTable(rings, noFilter);
  table.advance(1, () => 0);
  return { table, patterns: [...table.patterns.values()] };
}

const countPatterns = (...lines: string[]): number => group(archiveWith([one, lines])).patterns.length;

describe('grouping', () => {
  it.each([
    ['WARN sync failed', 'ERROR sync failed'],
    ['{"msg":"sync","err":"connection refused"}', '{"msg":"sync","err":"certificate expired"}'],
    ['{"msg":"sync","err":{"message":"no route"}}', '{"msg":"sync","err":{"message":"no space"}}'],
    ['{"msg":"sync: \\u003crefused"}', '{"msg":"sync: \\u003cexpired"}'],
    ['{"error":"refused"}', '{"error":"expired"}'],
    ['{"event":"started"}', '{"event":"stopped"}'],
    ['level=error msg=request status=404', 'level=error msg=request status=503'],
    ['level=error msg=request errorCode=4', 'level=error msg=request errorCode=5'],
    ['exit status 1', 'exit status 137'],
    ['caught java.net.ConnectException', 'caught javax.net.ssl.SSLException'],
    [`${'long '.repeat(900)}refused`, `${'long '.repeat(900)}expired`],
  ])('keeps different levels and causes apart (%#)', (a, b) => {
    expect(countPatterns(a, b)).toBe(2);
  });

  it('ignores the format, and fields that give no cause', () => {
    expect(
      countPatterns('{"level":"error","msg":"try 1","pod":"web","err":"EOF"}', 'level=error msg="try 22" error=EOF'),
    ).toBe(1);
  });

  it('counts a pattern over time', () => {
    const lines = Array.from({ length: 200 }, (_, at) => timedLine(at < 150 ? at : at + 750, 'tick'));
    const { patterns } = group(archiveWith([one, lines]));
    expect(patterns).toMatchObject([{ count: 200, firstAt: atMinute(0), lastAt: atMinute(949) }]);
    expect(patterns.map((tick) => countOverTime(tick, atMinute(0), atMinute(949), 3))).toEqual([[150, 0, 50]]);
  });

  it('stops when its time is up, and continues after lines were dropped', () => {
    const archive = createLogArchive(100_000);
    addLines(archive, one, Array(1000).fill('tick'));
    const table = createPatternTable(archive.rings, noFilter);
    expect(table.advance(0, () => 0)).toBe(true);
    const counted = table.lineCount;
    addLines(archive, one, Array(7000).fill('tock'));
    expect(table.advance(1, () => 0)).toBe(false);
    expect([...table.patterns.values()].map(({ count }) => count)).toEqual([counted, archive.ring(one)?.count]);
  });

  it('caps random text, and still groups an error after it', () => {
    const toWord = (at: number) => String(at).replace(/\d/g, (digit) => 'ghijklmnop'.charAt(Number(digit)));
    const noise = Array.from({ length: maxPatternsPerLevel + 7 }, (_, at) => `INFO ${toWord(at)}`);
    const { table, patterns } = group(archiveWith([one, [...noise, 'ERROR broken']]));
    expect([patterns.length, table.ungroupedCount, patterns.at(-1)?.level]).toEqual([maxPatternsPerLevel + 1, 7, 4]);
  });
});

describe('the recorded service logs of two clusters', () => {
  const lines = gunzipSync(readFileSync('test/fixtures/service-logs.txt.gz')).toString().split('\n');
  const archive = archiveWith([one, [timedLine(0, 'ERROR the disk is on fire'), ...lines]]);

  it('give at most 470 patterns, with a single error among the ten rarest', () => {
    const { table, patterns } = group(archive);
    expect(table.lineCount).toBe(5905);
    expect(patterns.length).toBeLessThanOrEqual(470);
    expect(
      sortPatterns(patterns, 'rarest')
        .slice(0, 10)
        .map(({ id }) => getPatternText(id)),
    ).toContain('the disk is on fire');
  });

  it('get the same patterns with and without the cache', () => {
    const createLookup = () => createPatternLookup((id) => ({ id }));
    const cached = createLookup();
    for (const chunk of archive.open(one).chunks) {
      for (let line = 0; line < chunk.count; line++)
        expect(cached(chunk, line).id).toBe(createLookup()(chunk, line).id);
    }
  });
});

describe('marks', () => {
  function listNew(archive: LogArchive, moment: PatternMoment, upgradedAt: number | null = null) {
    const { table, patterns } = group(archive);
    return patterns.map(createPatternMarks(table, moment, () => upgradedAt).isNew);
  }
  const before = [timedLine(10, 'usual')];
  const after = [timedLine(30, 'usual'), timedLine(31, 'odd')];

  it('call a pattern new only if its own log reaches back to the moment', () => {
    expect(listNew(archiveWith([one, [...before, ...after]]), atMinute(20))).toEqual([false, true]);
    expect(listNew(archiveWith([one, before], [two, after]), atMinute(20))).toEqual([false, null]);
  });

  it('do not take the start of an upgrade’s boot for earlier lines', () => {
    expect(listNew(archiveWith([one, [...before, ...after]]), 'upgrade', atMinute(31))).toEqual([false, true]);
    expect(listNew(archiveWith([one, after]), 'upgrade', atMinute(31))).toEqual([null, null]);
  });

  it('compare with the previous boot if its log is open, or was followed', () => {
    const kernel = [createKernelLogSource(one.address), after] as const;
    expect(listNew(archiveWith(kernel), 'boot')).toEqual([null, null]);
    expect(listNew(archiveWith(kernel, [createEarlierBootLogSource(one.address), before]), 'boot')).toEqual([
      false,
      true,
    ]);
    const followed = archiveWith([one, before]);
    followed.mark(followed.open(one), { kind: 'reboot', from: atMinute(11), to: atMinute(32) });
    addLines(followed, one, after);
    expect(listNew(followed, 'boot')).toEqual([false, true]);
  });

  it.each([
    ['the same log', two, 10, one.address],
    ['a log that starts later', two, 40, null],
    ['another log', createServiceLogSource(two.address, 'etcd'), 10, null],
  ])('name the only node if it can be compared with %s', (_, source, minute, expected) => {
    const { table, patterns } = group(archiveWith([one, after], [source, [timedLine(minute, 'usual')]]));
    expect(patterns.map(createPatternMarks(table, null).findOnlyNode)).toEqual([null, expected]);
  });
});
