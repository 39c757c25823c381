import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatTimeSince } from '../../../source/domain/base/age.ts';
import { serviceStateLine } from '../../../source/ui/core/services.ts';
import {
  defaultTableSharePercent,
  layoutScreen,
  panesInTabOrder,
  type ScreenLayoutInput,
  stepTableShare,
} from '../../../source/ui/format/layout.ts';
import { lineToText } from '../../../source/ui/text/lines.ts';

const needs: ScreenLayoutInput = {
  columns: 120,
  rows: 40,
  noticeLines: 0,
  nodes: 3,
  tableShare: 55,
  pane: 'table',
  isLogFull: false,
  isLogInBackground: true,
};

describe('the layout', () => {
  it('always fills the terminal and keeps the focused pane visible', async () => {
    await fc.assert(
      fc.property(
        fc.record({
          columns: fc.integer({ min: 1, max: 300 }),
          rows: fc.integer({ min: 3, max: 100 }),
          noticeLines: fc.integer({ min: 0, max: 5 }),
          explanationRows: fc.oneof(fc.constant(0), fc.integer({ min: 4, max: 25 })),
          nodes: fc.integer({ min: 0, max: 600 }),
          tableShare: fc.integer({ min: 10, max: 90 }),
          pane: fc.constantFrom(...panesInTabOrder),
          isLogFull: fc.boolean(),
          isLogInBackground: fc.boolean(),
        }),
        (some) => {
          const { notice, page, table, graphs, card, log, explanation = 0 } = layoutScreen(some);
          expect(2 + notice + page).toBe(some.rows);
          // Without a table, the notice is above the pane.
          expect(table + explanation + graphs + card + log).toBe(table === 0 ? page : page + notice);
          expect(Math.min(table, card, log)).toBeGreaterThanOrEqual(0);
          // The pane with the focus is always to be seen.
          expect({ table, services: card, log }[some.pane]).toBeGreaterThan(0);
        },
      ),
    );
  });

  it.each([
    [120, 40, 3, { table: 6, card: 24, side: 50, log: 8 }],
    [140, 38, 3, { table: 6, card: 22, log: 8 }],
    [200, 50, 3, { table: 6, graphs: 18, card: 16, log: 8 }],
    [120, 40, 12, { table: 15, card: 12, side: 50, log: 11 }],
    [120, 40, 50, { table: 28, card: 5, side: 50, log: 5 }],
    [80, 24, 11, { table: 14, card: 3, side: 0, log: 5 }],
    [80, 24, 3, { table: 6, card: 10, timeline: 5, side: 0, log: 6 }],
    [80, 24, 500, { table: 12, card: 5, side: 0, log: 5 }],
    [60, 15, 3, { table: 6, card: 7, side: 0, log: 0 }],
    [60, 15, 50, { table: 13, card: 0, side: 0, log: 0 }],
  ])('at %i×%i with %i nodes is the same with and without a notice', (columns, rows, nodes, expected) => {
    for (const noticeLines of [0, 1]) {
      expect(layoutScreen({ ...needs, columns, rows, nodes, noticeLines })).toMatchObject(expected);
    }
  });

  it('gives the table what it needs, up to its share', () => {
    expect(layoutScreen({ ...needs, nodes: 500, tableShare: 90 })).toMatchObject({ table: 34, log: 4 });
    expect(layoutScreen({ ...needs, nodes: 500, tableShare: 10 })).toMatchObject({ table: 5, log: 9 });
  });

  it('gives the spare rows back to the log once the user turns to it', () => {
    expect(layoutScreen({ ...needs, isLogInBackground: false })).toMatchObject({ card: 16, log: 16 });
  });

  it('expands a small card into the log area when the services have focus', () => {
    expect(layoutScreen({ ...needs, columns: 80, rows: 24, pane: 'services' })).toMatchObject({
      card: 12,
      log: 4,
    });
  });
});

describe('service labels', () => {
  it.each([
    [null, '–'],
    [0, '<1 min'],
    [-5, '<1 min'],
    [60_000, '1 min'],
    [299_999, '2 min'],
    [300_000, '5 min'],
    [3_599_999, '30 min'],
    [3_600_000, '1 h'],
    [86_400_000, '1 d'],
    [40 * 86_400_000, '40 d'],
  ])('an age of %s ms is “%s”', (age, text) => {
    const now = Date.UTC(2026, 10, 23);
    expect(formatTimeSince(age === null ? null : now - age, now)).toBe(text);
  });

  it.each([
    ['Running', 'OK', 'fine', '● running, healthy'],
    ['Running', '?', '', '● running'],
    ['Running', 'Fail', 'dial failed', '▲ running, unhealthy · dial failed'],
    ['Failed', '?', 'exit code 1', '▲ failed · exit code 1'],
    ['Waiting', '?', 'Waiting for etcd', '▲ waiting · Waiting for etcd'],
    ['Finished', '?', 'Service finished', '○ finished'],
  ] as const)('format state %s with health %s', (state, health, message, text) => {
    expect(lineToText(serviceStateLine({ id: 'kubelet', state, health, message, changedAt: null }, 40)).trimEnd()).toBe(
      text,
    );
  });

  it('include the last event if there is room, unless the service is running', () => {
    const up = { id: 'kubelet', state: 'Running', health: 'OK', message: 'fine', changedAt: null } as const;
    expect(lineToText(serviceStateLine(up, 44)).trimEnd()).toBe('● running, healthy');
    expect(lineToText(serviceStateLine({ ...up, health: '?' }, 44)).trimEnd()).toBe('● running');
    expect(lineToText(serviceStateLine({ ...up, state: 'Finished' }, 44)).trimEnd()).toBe('○ finished · fine');
  });
});

it('gives the rows of an unused log to nodes that are left out, and + still grows the table', () => {
  const needs = {
    columns: 120,
    rows: 40,
    noticeLines: 0,
    nodes: 50,
    tableShare: defaultTableSharePercent,
    pane: 'table',
    isLogFull: false,
    isLogInBackground: true,
  } as const;
  const layout = layoutScreen(needs);
  expect([layout.table, layout.log]).toEqual([28, 5]);
  const large = { ...needs, columns: 200, rows: 50 };
  expect(layoutScreen({ ...large, hasOnlyGauges: true }).table).toBe(layoutScreen(large).table + 6);
  expect(layoutScreen({ ...needs, isLogInBackground: false }).log).toBe(12);
  expect(layoutScreen({ ...needs, tableShare: stepTableShare({ ...layout, needs }, 1) }).table).toBeGreaterThan(28);
});
