import { describe, expect, it } from 'vitest';
import { formatApplicationFields } from '../../../source/domain/logs/application-fields.ts';
import { createLogArchive } from '../../../source/domain/logs/archive.ts';
import { listEntryLines, parseShownLine } from '../../../source/domain/logs/entry.ts';
import { createContainerLogSource, createKernelLogSource } from '../../../source/domain/logs/source.ts';
import { groupEntries } from '../../../source/domain/logs/text-entries.ts';
import { appendLines } from '../../helpers/log-lines.ts';
import { readAt } from '../../helpers/nodes.ts';
import { readTrace, toCriLine, toCriLines, traceNames } from '../../helpers/traces.ts';

const shop = createContainerLogSource('192.0.2.1', 'shop/cart:app');
const error = '2026-11-23 04:00:00 ERROR order failed';
const exception = 'java.io.IOException: closed';
const frame = '\tat Shop.main(Shop.java:1)';
const postgres = (text: string) => `2026-11-23 04:00:00.123 UTC [13] ${text}`;
const repeat = (text: string, count: number) => Array<string>(count).fill(text);

/** Gives each entry's level and line count, as in "E3 -1". */
const summarize = (texts: readonly string[]): string =>
  groupEntries(texts, readAt)
    .map(({ level, lines }) => `${'-DIWEF'[level]}${lines.length}`)
    .join(' ');

function store(texts: readonly string[], source = shop) {
  const archive = createLogArchive(2_000_000);
  appendLines(archive, source, texts);
  return { archive, ring: archive.open(source) };
}

describe.each(traceNames)('a real %s trace', (name) => {
  const trace = readTrace(name);
  const entry = `${name === 'go' ? 'F' : 'E'}${trace.length}`;

  it('is one error, without the lines around it', () => {
    const lines = ['INFO ready', 'GET /', ...trace, 'GET /cart', ...trace, ...trace];
    expect(summarize(lines)).toBe(`I1 -1 ${entry} -1 ${entry} ${entry}`);
    expect(summarize(toCriLines(lines))).toBe(`I1 -1 ${entry} -1 ${entry} ${entry}`);
  });

  it('becomes whole when the lines before a tail are loaded', () => {
    const lines = toCriLines([...trace, 'GET /']);
    for (let cut = 1; cut <= lines.length; cut++) {
      const { archive, ring } = store(lines.slice(cut));
      archive.prepend(ring, lines.slice(0, cut), readAt);
      expect(listEntryLines({ ring, line: ring.first }).map(ring.text)).toEqual(lines.slice(0, -1));
      expect(ring.count).toBe(lines.length);
    }
  });

  it('stays whole where a chunk is full', () => {
    const { ring } = store(toCriLines(Array.from({ length: 150 }, () => trace).flat()));
    expect(ring.chunks.length).toBeGreaterThan(1);
    for (let line = 0; line < ring.next; line += trace.length) {
      expect(listEntryLines({ ring, line }).map(ring.level)).toEqual(trace.map(() => (name === 'go' ? 5 : 4)));
    }
  });
});

it.each([
  ['an error and its exception, after an empty line', [error, ' ', exception, frame, '\t... 3 more', ''], 'E5 -1'],
  ['a warning and its exception', ['WARN retrying', exception, frame], 'W3'],
  ['a warning and a stated error', ['WARN retrying', 'Error: refused'], 'E2'],
  ['an error and its chained tracebacks', [error, ...readTrace('python')], 'E25'],
  ['a Python thread', ['Exception in thread Thread-1:', ...readTrace('python')], 'E25'],
  ['an uncaught exception with a long message', ['Exception in thread "main" Oops: a', 'b', frame], 'E3'],
  ['routine and an exception', ['INFO ready', exception, frame], 'I1 E2'],
  ['an exception with an unusual name', [error, 'shop.Declined: no', frame], 'E3'],
  ['an unusual exception after other output', [error, '', 'GET /', 'shop.Declined: no', frame], 'E1 -1 -1 E2'],
  ['an unusual exception after routine', ['INFO ready', 'shop.Declined: no', frame], 'I1 E2'],
  ['a Go stack after other output', [error, '', 'GET /', 'main.main', '\t/app/main.go:3'], 'E1 -1 -1 E2'],
  ['a recovered panic', ['2026/11/23 04:00:00 http: panic serving', ...readTrace('go').slice(3)], 'E12'],
  ['frames without their beginning', ['', frame, frame], '-1 E2'],
  ['an error and plain lines', [error, '', 'GET /', '  indented'], 'E1 -1 -1 -1'],
  ['an error and a padded level', [error, ' INFO ready'], 'E1 -1'],
  ['two errors', ['Error: a', 'Error: b'], 'E1 E1'],
  ['two exceptions', [error, exception, frame, exception, frame], 'E3 E2'],
  ['a field that is named like an exception', ['LastError: none', '  since boot'], '-2'],
  ['an indented list', ['2026/11/23 04:00:00 ports:', '  80'], '-2'],
  ['a sentence that starts like a frame', ['next backup', '  at 04:00'], '-1 -1'],
  ['an address above an exception', ['db:5432', 'a', 'b', exception, frame], '-1 -1 -1 E2'],
  ['a traceback that a log line interrupts', [...readTrace('python').slice(0, 2), 'INFO: ready'], 'E2 I1'],
  [
    'a PostgreSQL error and its parts',
    [postgres('ERROR:  duplicate key'), postgres('DETAIL:  Key exists'), postgres('STATEMENT:  insert'), '\tinto a'],
    'E4',
  ],
  ['a PostgreSQL error and routine', [postgres('ERROR:  no'), postgres('LOG:  a'), postgres('DETAIL:  b')], 'E1 -1 -1'],
  [
    'two PostgreSQL errors, of which one quotes a label',
    [postgres('ERROR:  a'), postgres('ERROR:  HINT:  b')],
    'E1 E1',
  ],
])('groups %s', (_, lines, summary) => {
  expect(summarize(toCriLines(lines))).toBe(summary);
});

it.each([
  [exception, 5000, 'E2'],
  [exception, 5001, 'E1 -1'],
  ['  detail', 5001, 'E1 -1'],
  [frame, 60_000, 'E2'],
])('groups an error and "%s" %i ms later as %s', (line, ms, summary) => {
  expect(summarize([toCriLine(error), toCriLine(line, ms)])).toBe(summary);
});

it.each([
  [49, [0, 50]],
  [50, [0]],
])('lets an entry go on after %i lines of the other stream: %j', (count, lines) => {
  for (const first of [exception, 'shop.Declined: no']) {
    const { ring } = store([toCriLine(first), ...repeat(toCriLine('GET /', 0, 'stdout F'), count), toCriLine(frame)]);
    expect(listEntryLines({ ring, line: 0 })).toEqual(lines);
    expect(listEntryLines({ ring, line: count + 1 })).toHaveLength(lines.length);
    expect(ring.level(1)).toBe(0);
  }
});

it.each([
  [49, 2],
  [50, 1],
])('joins a part of a PostgreSQL error after %i lines of the other stream into %i lines', (count, length) => {
  const others = (lines: number) => repeat(toCriLine('GET /', 0, 'stdout F'), lines);
  const head = toCriLine(postgres('ERROR:  no'));
  const hint = toCriLine(postgres('HINT:  retry'));
  const { ring } = store([...others(1), head, ...others(count), hint]);
  expect(listEntryLines({ ring, line: 1 })).toHaveLength(length);
});

it.each([
  ['lines', frame, 2000],
  ['bytes', `  ${'x'.repeat(1022)}`, 256],
])('marks where an entry has too many %s, and loses none', (_, line, limit) => {
  const { ring } = store(['INFO ready', error, ...repeat(line, limit + 1)]);
  expect(listEntryLines({ ring, line: 1 })).toHaveLength(limit);
  expect(ring.mark(limit + 1)?.kind).toBe('cut');
  expect(listEntryLines({ ring, line: limit + 2 }).map(ring.level)).toEqual([4, 4]);
});

it.each([
  ['resumed', [0, 2]],
  ['gap', [0]],
] as const)('continues an entry after the mark "%s" only if nothing is missing', (kind, lines) => {
  const { archive, ring } = store([error]);
  archive.mark(ring, { kind, from: 0, to: 0 });
  appendLines(archive, shop, [frame]);
  expect(listEntryLines({ ring, line: 0 })).toEqual(lines);
});

it('counts the lines of a long message towards the size of its entry', () => {
  const { ring } = store([exception, ...repeat('x '.repeat(30_000), 5), frame]);
  expect(ring.mark(6)?.kind).toBe('cut');
});

it('keeps the further lines of a kernel message with it', () => {
  const { ring } = store(
    ['kern:     err: [2026-11-23T04:00:00Z]: ata1: failed', 'res 40/00'],
    createKernelLogSource('192.0.2.1'),
  );
  expect(ring.level(1)).toBe(4);
});

it('replaces the first lines with earlier ones and a mark, without counting them as dropped', () => {
  const { archive, ring } = store(['ment', 'live']);
  archive.prepend(ring, ['fragment'], readAt, { replacesBefore: 1, mark: { kind: 'skipped', from: 0, to: 0 } });
  expect([-1, 0, 1].map((line) => ring.mark(line)?.kind ?? ring.text(line))).toEqual(['fragment', 'skipped', 'live']);
  expect(ring).toMatchObject({ first: -1, count: 2, dropped: 0 });
});

it.each([
  [
    readTrace('zap-json').join(),
    ['main.main', '    /app/z/main.go:3', 'runtime.main', '    /usr/local/go/src/runtime/proc.go:290'],
  ],
  [JSON.stringify({ msg: 'a', err: { stack: 'Error: "b"\n  at \u001b[2J' } }), ['Error: "b"', '  at \\u{1b}[2J']],
  [JSON.stringify({ msg: 'Error: b\n  at c' }), ['  at c']],
  [JSON.stringify({ msg: 'C:\\n  drive' }), []],
])('shows the trace inside %s as lines', (text, trace) => {
  expect(parseShownLine(toCriLine(text), readAt).trace).toEqual(trace);
});

it.each([
  ['{"id":9007199254740993,"http":{"status":503}}', '{"id":9007199254740993,"http":{"status":503}}'],
  ['ERROR failed {"order": 7}', '{"order": 7}'],
  ['msg="a \\"b\\"" status=503 raw="\\x01"', '{"msg":"a \\"b\\"","status":"503","raw":"\\\\x01"}'],
  ['{"a":1},"node":{}', null],
  ['plain text', null],
])('gives the fields of %s', (text, fields) => {
  expect(formatApplicationFields(toCriLine(text))).toBe(fields);
});
