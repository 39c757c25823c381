import { describe, expect, it } from 'vitest';
import type { LinePosition } from '../../../source/domain/logs/order.ts';
import { createServiceLogSource, type LogSource } from '../../../source/domain/logs/source.ts';
import { displayWidth } from '../../../source/text/width.ts';
import type { LogView } from '../../../source/ui/core/log-view.ts';
import { computeLogLayout } from '../../../source/ui/logs/format.ts';
import { createLineRenderer, type RenderedLogEntry } from '../../../source/ui/logs/log-row.tsx';
import { buildSourceLabels } from '../../../source/ui/logs/source-names.ts';
import { readAt } from '../../helpers/nodes.ts';
import { etcd, kubelet, numbered, readerLab } from './lab.ts';

const names = (address: string): string => (address === '192.168.1.101' ? 'ryzen' : address);

function setUp() {
  const lab = readerLab();
  const draw = createLineRenderer(lab.reader, names);
  const format = (change: Partial<LogView> = {}, sources: readonly LogSource[] = [kubelet]) =>
    computeLogLayout(lab.view(change), buildSourceLabels(sources, names), { columns: 80, rows: 20 }, readAt);
  const place = (source: LogSource, line: number): LinePosition => ({ ring: lab.archive.open(source), line });
  return { ...lab, draw, format, place };
}

const textOf = (drawn: RenderedLogEntry | undefined): string =>
  drawn && 'rows' in drawn
    ? drawn.rows
        .flat()
        .map(({ text }) => text)
        .join('')
    : (drawn?.mark ?? '');

describe('rendered log lines', () => {
  it('are cached while they stay visible and unchanged', () => {
    const { add, draw, format, place } = setUp();
    add(numbered(1, 5));
    const [first, second] = draw([place(kubelet, 0), place(kubelet, 1)], format());
    expect(draw([place(kubelet, 1)], format())[0]).toBe(second);
    // It has left the page meanwhile, and is not kept.
    expect(draw([place(kubelet, 0)], format())[0]).not.toBe(first);
    const before = draw([place(kubelet, 0)], format())[0];
    expect(draw([place(kubelet, 0)], format({ search: 'line' }))[0]).not.toBe(before);
  });

  it('are not reused after a log is closed and reopened', () => {
    const { archive, add, draw, format, place } = setUp();
    add(['2026-11-23T04:00:00Z old']);
    expect(textOf(draw([place(kubelet, 0)], format())[0])).toBe('old');
    archive.close(kubelet);
    add(['2026-11-23T04:00:00Z new']);
    expect(textOf(draw([place(kubelet, 0)], format())[0])).toBe('new');
  });

  it('name a marker’s source among several logs, and update when it is replaced', () => {
    const { archive, draw, format, place } = setUp();
    const ring = archive.open(etcd);
    const span = { from: readAt - 60_000, to: readAt };
    archive.mark(ring, { kind: 'gap', ...span });
    const both = format({}, [kubelet, etcd]);
    expect(textOf(draw([place(etcd, 0)], format({}, [etcd]))[0])).toMatch(/^interrupted; lines may be missing/);
    expect(textOf(draw([place(etcd, 0)], both)[0])).toMatch(/^etcd: interrupted; lines may/);
    archive.replaceMark(ring, 0, { kind: 'reboot', ...span });
    expect(textOf(draw([place(etcd, 0)], both)[0])).toMatch(/^etcd: ryzen rebooted/);
  });

  it('count as hits when the search matches a hidden part of the line', () => {
    const { add, draw, format, place } = setUp();
    add(['{"level":"info","ts":"2026-11-23T04:00:00Z","msg":"up"}']);
    const [drawn] = draw([place(kubelet, 0)], format({ search: '"level"' }));
    expect(drawn).toMatchObject({ isHit: true });
    expect(textOf(drawn)).toBe('up');
  });

  it('truncate long source names in the middle, to the same width', () => {
    const long = ['a', 'b'].map((end) => createServiceLogSource(`${'节点'.repeat(20)}_${end}`, 'etcd'));
    const { add, draw, format, place } = setUp();
    for (const source of long) add(numbered(1, 1), source);
    const drawn = draw(
      long.map((source) => place(source, 0)),
      format({}, long),
    );
    const heads = drawn.map((one) => ('head' in one ? (one.head.source?.text ?? '') : ''));
    expect(heads[0]).toMatch(/….*_a *$/);
    expect(heads[1]).toMatch(/….*_b *$/);
    expect(heads.map(displayWidth)).toEqual([21, 21]);
  });

  it.each([
    '{"ts":1e300,"msg":"x"}',
    '{"ts":-1e300,"msg":"x"}',
    '{"ts":"9999999-01-01T00:00:00Z","msg":"x"}',
    '{"level":5,"ts":{},"msg":[]}',
    'time="0000-00-00T99:99:99Z" level=warn msg=',
    'I9999 99:99:99.999999 1 x.go:1] x',
    '[99999999999.999999] x',
    'kern: nonsense: [garbage]: x',
    '\u{1f468}\u200d'.repeat(200),
  ])('tolerate malformed timestamps: %s', (line) => {
    const { add, draw, format, place } = setUp();
    add([line]);
    for (const times of ['local', 'utc', 'relative'] as const) {
      for (const wrap of [true, false]) {
        expect(draw([place(kubelet, 0)], format({ times, wrap }))).toHaveLength(1);
      }
    }
  });
});
