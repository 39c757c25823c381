import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { formatTimeSince } from '../../source/domain/base/age.ts';
import { getLastValue } from '../../source/domain/base/loaded.ts';
import { serviceStateLine } from '../../source/ui/core/services.ts';
import { headerTexts } from '../../source/ui/format/header.ts';
import { inventoryOrderSort } from '../../source/ui/format/node-rows.ts';
import { buildTableContent } from '../../source/ui/format/table-content.ts';
import { pickTableNote } from '../../source/ui/overview/table-note.ts';
import { standardPoll, startLab } from '../helpers/feed-lab.ts';
import { noDrift } from '../helpers/sources.ts';

beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
afterEach(() => vi.useRealTimers());

it('keeps the screen text unchanged over ten minutes of polling an idle cluster', async () => {
  const lab = startLab({ poll: standardPoll });
  const texts = (): string => {
    const state = lab.state();
    const { cells } = buildTableContent(state, { filter: '', sort: inventoryOrderSort }, 120, noDrift);
    const services = Object.values(state.nodes.byId).flatMap((node) => getLastValue(node.facts.services) ?? []);
    return JSON.stringify({
      header: headerTexts(state),
      notice: pickTableNote(state, []),
      cells,
      services: services.map((one) => [serviceStateLine(one, 80), formatTimeSince(one.changedAt, state.clock)]),
    });
  };
  await vi.advanceTimersByTimeAsync(2 * 60_000);
  const said = new Set([texts()]);
  expect(texts()).toMatch(/"cpu":"\d+ %"/);
  let changes = 0;
  const callsBefore = lab.runner.calls.length;
  lab.store.subscribe(() => {
    changes++;
    said.add(texts());
  });
  await vi.advanceTimersByTimeAsync(10 * 60_000);
  lab.feed.stop();
  expect(said.size).toBe(1);
  expect(changes).toBeGreaterThan(50);
  expect(lab.runner.calls.length - callsBefore).toBeLessThanOrEqual(80);
});
