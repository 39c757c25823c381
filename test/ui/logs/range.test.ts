import { describe, expect, it } from 'vitest';
import type { LogSequence } from '../../../source/domain/logs/order.ts';
import {
  findNextMark,
  getSelectionBounds,
  iterateExportPositions,
  iteratePositions,
  listKeptMarks,
  withMarkToggled,
} from '../../../source/ui/logs/range.ts';
import { etcd, kubelet, numbered, readerLab, texts } from './lab.ts';

function setUp(count = 10, memoryBytes?: number) {
  const lab = readerLab(memoryBytes === undefined ? {} : { memoryBytes });
  lab.add(numbered(0, count - 1));
  const ring = lab.archive.open(kubelet);
  const at = (line: number) => ({ ring, line });
  const lineCounts = { all: count, passed: count, order: 1 };
  const pausedAt = (line: number) => ({ top: at(0), cursor: at(line), lineCounts });
  const taken = (change: Parameters<typeof lab.view>[0]) => texts(iterateExportPositions(lab.reader, lab.view(change)));
  return { ...lab, at, pausedAt, taken };
}

const ends = (lines: readonly string[]) => lines.map((line) => line.slice(line.indexOf('line')));

describe('the lines to export', () => {
  it('are the selected lines that match the filter, selected in either direction', () => {
    const { taken, at, pausedAt } = setUp();
    expect(ends(taken({ pause: pausedAt(5), selectionStart: at(3) }))).toEqual(['line 3', 'line 4', 'line 5']);
    expect(ends(taken({ pause: pausedAt(3), selectionStart: at(5) }))).toEqual(['line 3', 'line 4', 'line 5']);
    const filtered = { pause: pausedAt(5), selectionStart: at(3), filter: '-/ 3$/' };
    expect(ends(taken(filtered))).toEqual(['line 4', 'line 5']);
  });

  it('fall back to the marked lines that are still buffered, in log order', () => {
    const { taken, at, pausedAt, add, reader, view } = setUp(10, 40_000);
    expect(ends(taken({ pause: pausedAt(5), marks: [at(7), at(2)] }))).toEqual(['line 2', 'line 7']);
    expect(taken({ marks: [at(7)] })).toHaveLength(1);
    add(numbered(10, 3000));
    expect(taken({ marks: [at(7)] })).toEqual([]);
    expect(findNextMark(reader, view({ marks: [at(7)] }))).toBeNull();
  });

  it('fall back to the visible cursor line if none are selected or marked', () => {
    const { taken, pausedAt } = setUp();
    expect(ends(taken({ pause: pausedAt(5) }))).toEqual(['line 5']);
    expect(ends(taken({ pause: pausedAt(5), filter: '-/ 5$/' }))).toEqual(['line 6']);
    expect(taken({})).toEqual([]);
  });

  it('are fetched in batches of 1000', () => {
    const { taken, at, pausedAt, reader } = setUp(5000);
    expect(taken({ pause: pausedAt(4998), selectionStart: at(1) })).toHaveLength(4998);
    let walks = 0;
    const counted: LogSequence = {
      ...reader.everything,
      after: (...asked) => {
        walks++;
        return reader.everything.after(...asked);
      },
    };
    expect([...iteratePositions(counted)]).toHaveLength(5000);
    expect(walks).toBe(6);
  });

  it('are ordered by time across several logs', () => {
    const { archive, add, reader, view, at, pausedAt } = setUp(3);
    add(
      numbered(0, 2).map((line) => line.replace('line', 'etcd')),
      etcd,
    );
    const other = { ring: archive.open(etcd), line: 1 };
    const chosen = view({ pause: { ...pausedAt(0), cursor: other }, selectionStart: at(1) });
    expect(getSelectionBounds(reader, chosen)).toEqual([at(1), other]);
    expect(texts(iterateExportPositions(reader, chosen)).map((line) => line.slice(25))).toEqual(['line 1', 'etcd 1']);
  });
});

describe('marks', () => {
  it('toggle on and off', () => {
    const { at } = setUp();
    expect(withMarkToggled(withMarkToggled([], at(1)), at(2))).toEqual([at(1), at(2)]);
    expect(withMarkToggled([at(1), at(2)], at(1))).toEqual([at(2)]);
  });

  it('are visited in order, wrapping from the last to the first', () => {
    const { at, pausedAt, reader, view } = setUp();
    const marks = [at(7), at(2)];
    expect(findNextMark(reader, view({ marks }))).toEqual(at(2));
    expect(findNextMark(reader, view({ marks, pause: pausedAt(2) }))).toEqual(at(7));
    expect(findNextMark(reader, view({ marks, pause: pausedAt(7) }))).toEqual(at(2));
    expect(findNextMark(reader, view())).toBeNull();
  });

  it('are discarded when their log is closed', () => {
    const { archive, at, view } = setUp();
    archive.close(kubelet);
    archive.open(kubelet);
    expect(listKeptMarks(archive, view({ marks: [at(2)] }))).toEqual([]);
  });
});
