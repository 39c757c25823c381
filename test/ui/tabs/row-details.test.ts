import { expect, it } from 'vitest';
import { listHiddenCells, withoutShownDetails } from '../../../source/ui/tabs/row-details.ts';
import { layoutColumns } from '../../../source/ui/text/columns.ts';
import type { DetailLine, SheetSection } from '../../../source/views/sheet.ts';

const row = { key: 'eth0', cells: ['eth0', '0', '0', '–', 'Ethernet Controller I225-V'] };
const section: SheetSection = {
  key: 'links',
  columns: [
    { title: 'LINK' },
    { title: 'ERRORS' },
    { title: 'DROPS', dropOrder: 1 },
    { title: 'MTU', dropOrder: 2 },
    { title: 'KIND', grows: true },
  ],
  rows: [row],
};

function listAtWidth(width: number, details: readonly DetailLine[] = []): readonly DetailLine[] {
  const titles = section.columns.map(({ title }) => title);
  return listHiddenCells(details, row, section, layoutColumns(section.columns, [titles, row.cells], width));
}

it('the pane lists no cell while the whole row fits', () => {
  expect(listAtWidth(80)).toEqual([]);
});

it('the pane lists a dropped cell and a cut one, but none without a value', () => {
  expect(listAtWidth(32)).toEqual([
    { label: 'DROPS', text: '0' },
    { label: 'KIND', text: 'Ethernet Controller I225-V' },
  ]);
});

it('the pane leaves a cell to a detail of the same name', () => {
  expect(listAtWidth(32, [{ label: 'kind', text: 'a network card' }])).toEqual([{ label: 'DROPS', text: '0' }]);
});

it.each([
  [80, []],
  [24, ['an Intel card']],
])('at %i columns, a detail that stands for a cell is shown only if that cell is cut', (width, texts) => {
  const placed = layoutColumns(section.columns, [row.cells], width);
  const details = withoutShownDetails([{ label: null, text: 'an Intel card', cell: 4 }], row, section, placed);
  expect(details.map(({ text }) => text)).toEqual(texts);
});
