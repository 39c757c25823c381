import { describe, expect, it } from 'vitest';
import { filterSheet, type Sheet, type SheetRow } from '../../../source/views/sheet.ts';
import { createRandom } from '../../helpers/property-seed.ts';

const row = (text: string, depth = 0, words?: string): SheetRow => ({
  key: text,
  cells: [text],
  depth,
  ...(words === undefined ? {} : { text: words }),
});

function sheetWith(rows: readonly SheetRow[]): Sheet {
  const section = { key: 'one', title: null, columns: [{ title: 'A' }], rows, from: [], none: 'none' };
  return { summary: '', sections: [section], notes: [] };
}

const left = (rows: readonly SheetRow[], filter: string): readonly string[] =>
  filterSheet(sheetWith(rows), filter).sections.flatMap((section) => section.rows.map(({ key }) => key));

describe('a filter', () => {
  it('keeps the rows that contain all of its words, ignoring case', () => {
    const rows = [row('kubelet Running'), row('etcd Running'), row('Kubelet stopped')];
    expect(left(rows, 'kubelet')).toEqual(['kubelet Running', 'Kubelet stopped']);
    expect(left(rows, '  RUNNING kube ')).toEqual(['kubelet Running']);
    expect(left(rows, 'nothing')).toEqual([]);
  });

  it('returns the same sheet object if it is blank', () => {
    const sheet = sheetWith([row('a')]);
    expect(filterSheet(sheet, '  ')).toBe(sheet);
  });

  it('also matches hidden keywords', () => {
    expect(left([row('a', 0, 'hidden'), row('b')], 'hidden')).toEqual(['a']);
  });

  it('keeps a matching row’s ancestors, but not its siblings', () => {
    const rows = [
      row('machine:'),
      row('type: worker', 1),
      row('network:', 1),
      row('hostname: m1mac', 2),
      row('interfaces:', 2),
      row('eth0', 3),
      row('cluster:'),
      row('name: homelab', 1),
    ];
    expect(left(rows, 'm1mac')).toEqual(['machine:', 'network:', 'hostname: m1mac']);
    expect(left(rows, 'eth0')).toEqual(['machine:', 'network:', 'interfaces:', 'eth0']);
    expect(left(rows, 'network')).toEqual(['machine:', 'network:']);
    expect(left(rows, 'homelab')).toEqual(['cluster:', 'name: homelab']);
  });

  it('keeps exactly the matching rows and their ancestors in random trees', () => {
    const random = createRandom();
    for (let round = 0; round < 200; round++) {
      const rows = Array.from({ length: 30 }, (_, at) => row(`${at} ${'xyz'[random(3)]}`, random(5)));
      const kept = new Set(left(rows, 'x'));
      const isKept = rows.map(({ key }) => kept.has(key));
      const parentOf = (at: number): number => {
        const depth = rows[at]?.depth ?? 0;
        return rows.slice(0, at).findLastIndex((one) => (one.depth ?? 0) < depth);
      };
      const expected = rows.map(({ cells }) => cells[0]?.includes('x') === true);
      for (const [at] of rows.entries()) {
        if (!rows[at]?.cells[0]?.includes('x')) continue;
        for (let above = parentOf(at); above >= 0; above = parentOf(above)) expected[above] = true;
      }
      expect(isKept).toEqual(expected);
    }
  });
});
