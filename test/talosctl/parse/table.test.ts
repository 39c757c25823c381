import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseTableCells, parseTalosctlTable } from '../../../source/talosctl/parse/table.ts';
import { cases } from '../../helpers/property-seed.ts';
import { readRecordings, realScenarios, recordedScenarios, recordedVersions } from '../../helpers/recordings.ts';

describe('a table of talosctl', () => {
  it('is split at the heading positions, so cells may contain spaces', () => {
    const text = [
      'NODE            DB SIZE   IN USE           ERRORS',
      '192.168.1.101   59 MB     21 MB (36.16%)   ',
      '192.168.1.102   59 MB     21 MB (36.16%)   memberID:1 alarm:NOSPACE ',
    ].join('\n');
    expect(parseTalosctlTable(text, ['NODE'])).toEqual([
      { NODE: '192.168.1.101', 'DB SIZE': '59 MB', 'IN USE': '21 MB (36.16%)', ERRORS: '' },
      {
        NODE: '192.168.1.102',
        'DB SIZE': '59 MB',
        'IN USE': '21 MB (36.16%)',
        ERRORS: 'memberID:1 alarm:NOSPACE',
      },
    ]);
  });

  it('counts cells in characters, as tabwriter does', () => {
    const text = 'NODE   NAME    STATE\nnœud   naïf😀   ok\n';
    expect(parseTalosctlTable(text, ['NODE'])).toEqual([{ NODE: 'nœud', NAME: 'naïf😀', STATE: 'ok' }]);
  });

  it('may begin with another column, after warnings', () => {
    expect(parseTalosctlTable('WARNING: x\nSERVICE   STATE\napid      Running\n', ['NODE', 'SERVICE'])).toEqual([
      { SERVICE: 'apid', STATE: 'Running' },
    ]);
  });

  it.each(['', 'garbage', 'NODES\nx'])('is not found in %j', (text) => {
    expect(parseTalosctlTable(text, ['NODE'])).toBeNull();
  });
});

/** Pads rows together, as Go's tabwriter does between two flushes. */
function padTogether(rows: readonly (readonly string[])[]): readonly string[] {
  const measure = (cell = ''): number => [...cell].length;
  const widths = rows[0]?.map((_, at) => Math.max(...rows.map((row) => measure(row[at])))) ?? [];
  return rows.map((row) =>
    row
      .map((cell, at) => (at + 1 < row.length ? cell + ' '.repeat(Number(widths[at]) + 3 - measure(cell)) : cell))
      .join(''),
  );
}

describe('rows that are padded apart from the header', () => {
  it('read the same in every recorded table, wherever it is split', async () => {
    const outputs = recordedVersions().flatMap((version) =>
      recordedScenarios(version).flatMap((name) => readRecordings(version, name)),
    );
    const real = realScenarios().flatMap((name) => readRecordings('v1.13.3', name));
    const tables = [...new Set([...outputs, ...real].map(({ stdout }) => stdout))]
      .flatMap((text) => parseTableCells(text, ['NODE']) ?? [])
      .filter(
        ({ columns, rows }) =>
          columns.length > 2 && rows.every((row) => row.length === columns.length && row[1] !== ''),
      );
    expect(tables.length).toBeGreaterThan(100);
    for (const { columns, rows } of tables) {
      const all = [columns, ...rows];
      const cuts = fc.array(fc.integer({ min: 1, max: all.length }), { minLength: 1, maxLength: 3 });
      const property = fc.property(cuts, (ends) => {
        const lines = [0, ...ends.sort((a, b) => a - b)].flatMap((from, at) => padTogether(all.slice(from, ends[at])));
        expect(parseTableCells(lines.join('\n'), ['NODE'])?.rows).toEqual(rows);
      });
      await fc.assert(property, { numRuns: cases(10), seed: 1 });
    }
  });

  it('keep an empty cell in the middle', () => {
    expect(parseTableCells('NODE   HOSTNAME   URLS   LEARNER\nb      x   true\n', ['NODE'])?.rows).toEqual([
      ['b', '', 'x', 'true'],
    ]);
  });

  it('are not guessed at if either of two cells may be the empty one', () => {
    expect(parseTalosctlTable('NODE   A   B   C\nsecond      x      y\n', ['NODE'])).toEqual([
      { NODE: 'second', A: 'x      y' },
    ]);
  });
});

it('reads a row with a narrow gap if each cell begins below its heading', () => {
  const text = 'NODE     ID            STATUS\n10.0.0.1 apid          RUNNING\n';
  expect(parseTalosctlTable(text, ['NODE'])).toEqual([{ NODE: '10.0.0.1', ID: 'apid', STATUS: 'RUNNING' }]);
});
