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

  it.each([
    ['10.0.0.1 - - [26/Dec/2026:21:00:00 +0000] "GET /a?b=c HTTP/1.1" % 612 "-" "curl/8.5"', '200', '502'],
    ['GET /healthz % 3ms', '200', '502'],
    ['[GIN] | % | 1.2ms | 10.0.0.1 | GET "/a"', '200', '502'],
    ['web app/a1 0/0/1/2/3 % 612', '200', '502'],
    ['upstream says % Bad', '400', '502'],
    ['level=info msg=request status=%', '200', '502'],
    ['{"level":"info","msg":"request","DownstreamStatus":%}', '200', '502'],
    ['{"level":"info","msg":"request","res":{"statusCode":%}}', '200', '502'],
    ['{"level":"info","msg":"call","grpcCode":%}', '0', '14'],
    ['{"level":"info","msg":"call","grpc.code":"%"}', 'OK', 'Unavailable'],
    ['job exited with %', '0', '1'],
    ['job ended, rc=%', '0', '1'],
    ['query: Error %', '1045', '1213'],
    ['reset, status %', '0x01', '0x51'],
    ['link is "%"', 'up', 'down'],
    ['service[%](Running): Health check failed', 'etcd', 'cri'],
    ['user %', 'created', 'deleted'],
    ['node % is done', 'drain', 'reboot'],
    ['node %', 'disk-pressure', 'memory-pressure'],
    ['container % failed', 'pre-stop', 'post-start'],
    ['caught org.db.%', 'LockException', 'DiskException'],
  ])('keeps "%s" apart for %s and %s', (line, a, b) => {
    expect(countPatterns(line.replace('%', a), line.replace('%', b))).toBe(2);
  });

  it.each([
    ['"GET /a HTTP/1.1" 200 %', '200', '502', '"GET <*>" 200 <*>'],
    ['GET /a?% 200', 'q=cat', 'sort=up', 'GET <*> 200'],
    ['took % ms', '200', '502', 'took <*> ms'],
    ['sent %', '9 bytes', '2048 bytes (2 KiB)', 'sent <*>'],
    ['node % is ready', 'ryzen', 'intel', 'node <*> is ready'],
    ['user % logged in on host ryzen', 'alice', 'bob', 'user <*> logged in on host ryzen'],
    ['wrong password for %', 'alice', 'bob', 'wrong password for <*>'],
    ['restarting container=%', 'web', 'db1', 'restarting container=<*>'],
    ['scaled deployment %', 'web-shop', 'cert-manager', 'scaled deployment <*>'],
    ['dial %:443', 'example.de', '10.0.0.1', 'dial <*>'],
  ])('merges "%s" for %s and %s, and marks what varies', (line, a, b, text) => {
    const { patterns } = group(archiveWith([one, [line.replace('%', a), line.replace('%', b)]]));
    expect(patterns.map(getPatternText)).toEqual([text]);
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

  const toWord = (at: number) => String(at).replace(/\d/g, (digit) => 'ghijklmnop'.charAt(Number(digit)));
  const noise = Array.from({ length: 3 * maxPatternsPerLevel }, (_, at) => `INFO ${toWord(at)}`);

  it('caps random text, and keeps single errors around it', () => {
    const { table, patterns } = group(archiveWith([one, ['ERROR bent', ...noise, 'ERROR broken']]));
    expect([patterns.length, table.ungroupedCount]).toEqual([maxPatternsPerLevel + 2, 2 * maxPatternsPerLevel]);
    expect(patterns.filter(({ level }) => level === 4).map(getPatternText)).toEqual(['bent', 'broken']);
  });

  it('lets rare patterns give way to one that repeats', () => {
    const lines = noise.flatMap((line, at) =>
      at >= maxPatternsPerLevel && at % 8 === 0 ? [line, 'INFO often'] : line,
    );
    const { patterns } = group(archiveWith([one, lines]));
    expect(sortPatterns(patterns, 'frequent')[0]).toMatchObject({ id: '2often', count: 500 });
  });

  it('calls a pattern that gave way and returned neither new nor one node’s', () => {
    const early = ['INFO back', ...noise].map((line) => timedLine(1, line));
    const late = [timedLine(30, 'INFO back')];
    const { table, patterns } = group(archiveWith([one, early], [two, [timedLine(1, 'INFO other'), ...late]]));
    const { isNew, findOnlyNode } = createPatternMarks(table, atMinute(20));
    expect(patterns.slice(-1).map((back) => [back.id, isNew(back), findOnlyNode(back)])).toEqual([
      ['2back', null, null],
    ]);
  });
});

describe('the recorded service logs of two clusters', () => {
  const lines = gunzipSync(readFileSync('test/fixtures/service-logs.txt.gz')).toString().split('\n');
  const archive = archiveWith([one, [timedLine(0, 'ERROR the disk is on fire'), ...lines]]);

  it('give at most 470 patterns, with a single error among the ten rarest', () => {
    const { table, patterns } = group(archive);
    expect(table.lineCount).toBe(5905);
    expect(patterns.length).toBeLessThanOrEqual(470);
    expect(sortPatterns(patterns, 'rarest').slice(0, 10).map(getPatternText)).toContain('the disk is on fire');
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
