import { describe, expect, it } from 'vitest';
import {
  buildLargeLoadGraph,
  buildLoadGraph,
  type ClusterMeters,
  emptyMeters,
} from '../../../source/domain/meters/meters.ts';
import { withLoadSample } from '../../../source/domain/meters/recent.ts';
import { withGauges, withMovedMeters, withPastMeters } from '../../../source/domain/meters/record.ts';
import { outageMark, unmeasuredMark } from '../../../source/domain/meters/series.ts';
import { metersEnding } from '../../helpers/meters.ts';

const ending = (minute: number, values: readonly number[]): ClusterMeters => metersEnding('a', values, { minute });
const cpu = (meters: ClusterMeters, columns: number, address = 'a') =>
  buildLoadGraph(meters, address, 'cpu', columns).values;
const times = (count: number, value: number): number[] => Array(count).fill(value);

describe('a graph', () => {
  it('has one column per minute after a first start', () => {
    const graph = buildLoadGraph(ending(1000, [10, 0, 30]), 'a', 'cpu', 5);
    expect(graph).toEqual({ values: [null, null, 10, 0, 30], minutes: 5 });
    expect(cpu(emptyMeters, 2)).toEqual([null, null]);
  });

  it('spans more time as the history grows, up to the limit', () => {
    const span = (minutes: number, max?: number) =>
      buildLoadGraph(ending(1000, times(minutes, 5)), 'a', 'cpu', 12, max).minutes;
    expect([span(12), span(13), span(31), span(480), span(480, 60)]).toEqual([12, 12, 24, 480, 60]);
  });

  it('shows a brief outage in a multi-minute column, but not a brief gap in readings', () => {
    const values = [...times(20, 8), unmeasuredMark, ...times(9, 8), outageMark, ...times(9, 8)];
    expect(buildLoadGraph(ending(1009, values), 'a', 'cpu', 4, 40).values).toEqual([8, 8, 8, null]);
  });

  it("changes only its newest column until that column's interval ends", () => {
    const values = Array.from({ length: 41 }, (_, at) => 2 * at);
    const before = ending(1001, values);
    const after = ending(1002, [...values, 99]);
    expect(cpu(after, 4).slice(0, -1)).toEqual(cpu(before, 4).slice(0, -1));
  });
});

describe('history from an earlier session', () => {
  it('leaves a gap between the sessions and overwrites no current values', () => {
    expect(cpu(withPastMeters(ending(1003, [7]), ending(1000, [1, 2])), 5)).toEqual([1, 2, null, null, 7]);
    expect(cpu(withPastMeters(ending(1000, [7]), ending(1000, [1, 2])), 3)).toEqual([null, 1, 7]);
  });

  it('loses samples dated in the future, and is dropped when too old', () => {
    const now = { ...emptyMeters, minute: 1000 };
    expect(cpu(withPastMeters(now, ending(1001, [1, 2])), 2)).toEqual([null, 1]);
    expect(withPastMeters(now, ending(500, [1])).byAddress).toEqual({});
  });
});

it('moves the graphs to the new address of a machine', () => {
  const moved = withMovedMeters(ending(1000, [4]), { a: 'b' });
  expect([cpu(moved, 1, 'a'), cpu(moved, 1, 'b')]).toEqual([[null], [4]]);
});

it.each([
  [10, 0],
  [25, 60],
])('after %i seconds, fills %i of 60 columns', (seconds, filled) => {
  const recent = withLoadSample(withLoadSample(null, { at: 0, cpu: 5, memory: 5 }), {
    at: seconds * 1000,
    cpu: 9,
    memory: 5,
  });
  const meters = withGauges(emptyMeters, 'a', { recent });
  expect(buildLargeLoadGraph(meters, 'a', 'cpu', 60).values.filter(Boolean)).toHaveLength(filled);
});

it('stretches a short history over a large graph, with its gaps, and says how long it is', () => {
  const graph = buildLargeLoadGraph(ending(29_000_000, [10, unmeasuredMark, 30]), 'a', 'cpu', 60);
  expect(graph.values).toEqual([...times(20, 10), ...Array(20).fill(null), ...times(20, 30)]);
  expect(graph.seconds).toBe(180);
});
