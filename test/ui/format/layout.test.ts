import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatTimeSince } from '../../../source/domain/base/age.ts';
import { serviceStateLine } from '../../../source/ui/core/services.ts';
import {
  defaultTableSharePercent,
  layoutScreen,
  minRowsForExplanation,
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

const anyNeeds = fc.record({
  columns: fc.integer({ min: 1, max: 300 }),
  rows: fc.integer({ min: 3, max: 100 }),
  noticeLines: fc.integer({ min: 0, max: 5 }),
  hasFault: fc.boolean(),
  nodes: fc.oneof(fc.integer({ min: 0, max: 20 }), fc.integer({ min: 0, max: 600 })),
  tableShare: fc.oneof(fc.constant(defaultTableSharePercent), fc.integer({ min: 10, max: 90 })),
  pane: fc.constantFrom(...panesInTabOrder),
  isLogFull: fc.boolean(),
  isLogInBackground: fc.boolean(),
});

async function expectAlways(check: (some: ScreenLayoutInput) => void): Promise<void> {
  await fc.assert(fc.property(anyNeeds, check), { numRuns: 2000 });
}

describe('the layout', () => {
  it('always fills the terminal and keeps the focused pane visible', async () => {
    await expectAlways((some) => {
      const { notice, page, table, graphs, card, log, explanation } = layoutScreen(some);
      // The header, the footer and the bottom edge of the page's frame.
      expect(3 + notice + page).toBe(some.rows);
      // Without a table, the notice is above the pane.
      expect(table + Math.max(explanation, graphs) + card + log + (table === 0 ? notice : 0)).toBe(some.rows - 2);
      expect(Math.min(table, card, log)).toBeGreaterThanOrEqual(0);
      expect({ table, services: card, log }[some.pane]).toBeGreaterThan(0);
    });
  });

  it('does not move a log in the background for a fault', async () => {
    await expectAlways((some) => {
      const calm = { ...some, isLogInBackground: true, hasFault: false };
      expect(layoutScreen({ ...calm, hasFault: true }).log).toBe(layoutScreen(calm).log);
    });
  });

  it('has room for a fault, unless the terminal is low or the user has enlarged the table', async () => {
    await expectAlways((some) => {
      const rows = Math.max(some.rows, minRowsForExplanation);
      const faulty = { ...some, rows, hasFault: true, pane: 'table', tableShare: defaultTableSharePercent } as const;
      expect(layoutScreen({ ...faulty, noticeLines: Math.min(1, some.noticeLines) }).explanation).toBeGreaterThan(4);
    });
  });

  it.each([
    [80, 24, 3, { table: 6, graphs: 0, card: 11, log: 5 }],
    [80, 24, 500, { table: 13, graphs: 0, card: 5, log: 4 }],
    [120, 40, 3, { table: 6, graphs: 14, card: 12, log: 6 }],
    [120, 40, 12, { table: 15, graphs: 0, card: 17, log: 6 }],
    [120, 40, 50, { table: 25, graphs: 0, card: 9, log: 4 }],
    [200, 50, 3, { table: 6, graphs: 19, card: 15, log: 8 }],
    [60, 15, 3, { table: 6, card: 7, log: 0 }],
    [60, 15, 50, { table: 13, card: 0, log: 0 }],
  ])('at %i×%i with %i nodes is the same with and without a notice', (columns, rows, nodes, expected) => {
    for (const noticeLines of [0, 1]) {
      expect(layoutScreen({ ...needs, columns, rows, nodes, noticeLines })).toMatchObject(expected);
    }
  });

  it('gives the table what it needs, up to its share', () => {
    expect(layoutScreen({ ...needs, nodes: 500, tableShare: 90 })).toMatchObject({ table: 34, log: 4 });
    expect(layoutScreen({ ...needs, nodes: 500, tableShare: 10 })).toMatchObject({ table: 5, log: 6 });
  });

  it('grows a long table from the height that it has', () => {
    const long = { ...needs, nodes: 50 };
    const tableShare = stepTableShare({ ...layoutScreen(long), needs: long }, 1);
    expect(layoutScreen({ ...long, tableShare }).table).toBe(29);
  });

  it('gives most rows to the log once the user turns to it', () => {
    expect(layoutScreen({ ...needs, isLogInBackground: false })).toMatchObject({ card: 10, log: 22 });
  });

  it('expands a small card into the log area when the services have focus', () => {
    expect(layoutScreen({ ...needs, columns: 80, rows: 24, pane: 'services' })).toMatchObject({ card: 12, log: 4 });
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
