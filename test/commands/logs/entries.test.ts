import { describe, expect, it } from 'vitest';
import { createLogLineFormatter } from '../../../source/commands/logs/format.ts';
import { createLogMerger } from '../../../source/commands/logs/merger.ts';
import { createLogArchive } from '../../../source/domain/logs/archive.ts';
import { stripCriPrefix } from '../../../source/domain/logs/cri.ts';
import { compileLogFilter, type LogFilter } from '../../../source/domain/logs/filter.ts';
import type { LinePosition } from '../../../source/domain/logs/order.ts';
import { getPatternText } from '../../../source/domain/logs/pattern-line.ts';
import { createPatternTable } from '../../../source/domain/logs/pattern-table.ts';
import { createFilteredSequence } from '../../../source/domain/logs/selection.ts';
import { createContainerLogSource } from '../../../source/domain/logs/source.ts';
import { noFilter, patternOf } from '../../domain/logs/naive.ts';
import { appendLines } from '../../helpers/log-lines.ts';
import { readTrace, toCriLine, toCriLines } from '../../helpers/traces.ts';

const cart = createContainerLogSource('192.0.2.1', 'shop/cart-0:app:9a88fd68edf1');
const python = ['ERROR order failed', ...readTrace('python')];
const node = readTrace('node');
const log = toCriLines(['INFO ready', ...python, 'GET /', ...node, 'INFO done']);
const getContent = ({ ring, line }: LinePosition) => stripCriPrefix(ring.text(line));

function setUp(filter: Partial<LogFilter> = {}, tail: number | null = null, isFiltered = true) {
  const archive = createLogArchive(1_000_000);
  const test = compileLogFilter({ ...noFilter, ...filter }, null);
  const merger = createLogMerger({ test, since: null, until: null, tail, isFiltered, hasSpareLines: true });
  function print(lines: readonly string[], isGrowing = false) {
    appendLines(archive, cart, lines);
    for (const ring of archive.rings) merger.admit(ring, isGrowing);
    return merger.take(1000).map((entry) => (entry.kind === 'line' ? getContent(entry.place) : entry.kind));
  }
  return { archive, ring: archive.open(cart), test, print };
}

describe.each<[string, Partial<LogFilter>, readonly string[]]>([
  ['a level', { level: 4 }, [...python, ...node]],
  ['words on different lines', { include: [patternOf('order'), patternOf('SystemError')] }, python],
  ['an excluded word', { level: 4, exclude: [patternOf('SystemError')] }, node],
  ['a word and its neighbours', { include: [patternOf('Node.js')], around: 1 }, ['GET /', ...node, 'INFO done']],
])('a filter by %s', (_, filter, expected) => {
  it('prints whole entries', () => {
    expect(setUp(filter).print(log)).toEqual(expected);
  });

  it('prints whole entries that arrive line by line', () => {
    const { print } = setUp(filter);
    expect(log.flatMap((line) => print([line], true))).toEqual(expected);
  });

  it('shows whole entries that arrive line by line', () => {
    const { archive, test } = setUp(filter);
    const shown = createFilteredSequence(archive, test, { withMarks: true });
    for (const line of log) {
      appendLines(archive, cart, [line]);
      shown.advance(1, () => 0);
    }
    expect(shown.after(null, 1000).map(getContent)).toEqual(expected);
    expect(shown.count).toBe(expected.length - 2 * (filter.around ?? 0));
  });
});

it('prints an entry from its start when the matching line comes after a long pause', () => {
  const { print } = setUp({ include: [patternOf('ValueError')] });
  expect(log.flatMap((line) => print([line]))).toEqual(python);
});

it.each([[['WARN slow']], [['FATAL gone', '']], [['INFO list', '  item']]])(
  'holds back %j until nothing follows',
  (lines) => {
    const { print } = setUp();
    expect(print(lines, true)).toEqual([]);
    expect(print([], true)).toEqual(lines);
  },
);

it('does not hold back the mark of a container that has ended', () => {
  const { archive, ring, print } = setUp();
  archive.mark(ring, { kind: 'ended', from: 0, to: 0 });
  expect(print([], true)).toEqual(['mark']);
});

it('prints routine lines at once', () => {
  expect(setUp().print(['ERROR a', 'INFO b', 'c'], true)).toHaveLength(3);
});

it('begins a plain --tail at the start of its first entry', () => {
  expect(setUp({}, 3, false).print(log)).toEqual([...node, 'INFO done']);
});

it('does not apply --tail to a container that has started since', () => {
  const { archive, ring, print } = setUp({}, 1);
  archive.mark(ring, { kind: 'started', from: 0, to: 0 });
  expect(print(['a', 'b'])).toEqual(['mark', 'a', 'b']);
});

it('counts entries for a filtered --tail', () => {
  expect(setUp({}, 2).print(log)).toEqual([...node, 'INFO done']);
});

it('puts no line of another log inside a trace', () => {
  const { archive, print } = setUp();
  appendLines(archive, { ...cart, address: '192.0.2.2' }, [toCriLine('before', -1), toCriLine('during', 1)]);
  expect(print([toCriLine('first', -2), ...toCriLines(node)])).toEqual(['first', 'before', ...node, 'during']);
});

it('finds the matching line of an entry that the filter takes for another line', () => {
  const { archive, print } = setUp();
  print(log);
  const hits = createFilteredSequence(
    archive,
    compileLogFilter({ ...noFilter, include: [patternOf('order')] }, patternOf('Error: cannot')),
  );
  hits.advance(1, () => 0);
  expect(hits.after(null, 9).map(getContent)).toEqual(['SystemError: cannot charge']);
});

it.each([1, 1000])('counts a trace once, under its cause, if %i lines arrive at a time', (count) => {
  const { archive, test } = setUp();
  const table = createPatternTable(archive.rings, test);
  const lines = toCriLines([...python, ...python.slice(0, 6), ...python]);
  for (let start = 0; start < lines.length; start += count) {
    appendLines(archive, cart, lines.slice(start, start + count));
    table.advance(1, () => 0);
  }
  expect(
    Object.fromEntries([...table.patterns.values()].map((pattern) => [getPatternText(pattern), pattern.count])),
  ).toEqual({
    'order failed: SystemError: cannot charge': 2,
    "order failed: KeyError: 'card'": 1,
  });
  expect(table.lineCount).toBe(3);
});

describe('a JSON line with a trace', () => {
  const text = toCriLine(readTrace('zap-json').join());
  function format(kind: 'json' | 'raw' | 'columns'): string {
    const { ring, print } = setUp();
    print([text]);
    return createLogLineFormatter([cart], { kind, nodeNames: String, colours: false, isOne: true, clock: () => 0 })({
      ring,
      line: 0,
    });
  }

  it('has its pod and its fields with --json', () => {
    expect(JSON.parse(format('json'))).toMatchObject({
      namespace: 'shop',
      pod: 'cart-0',
      container: 'app',
      text,
      fields: { caller: 'z/main.go:3' },
    });
  });

  it('is unchanged in a pipe', () => {
    expect(format('raw')).toBe(text);
  });

  it('becomes lines on a terminal', () => {
    expect(format('columns').split('\n')[2]).toMatch(/ {4}\/app\/z\/main.go:3$/);
  });
});
