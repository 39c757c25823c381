import { expect, it } from 'vitest';
import type { TimelineEntry } from '../../source/domain/timeline/types.ts';
import { getStripDurationMs, getStripMarks } from '../../source/ui/timeline/strips.ts';

const now = Date.parse('2026-11-23T05:00:00Z');
const ago = (minutes: number) => now - minutes * 60_000;
const entry = (from: number, change: Partial<TimelineEntry>): TimelineEntry => ({
  key: String(from),
  kind: 'outage',
  severity: 'bad',
  at: ago(from),
  endedAt: null,
  isOngoing: false,
  nodes: [{ name: 'intel', address: 'a' }],
  text: '',
  details: [],
  ...change,
});

it('draws a node’s events, and leaves unwatched periods blank', () => {
  const entries = [
    entry(48, { kind: 'boot', severity: 'calm', nodes: [] }),
    entry(38, { kind: 'unwatched', severity: 'calm', nodes: [], endedAt: ago(22) }),
    entry(28, {}),
    entry(8, { severity: 'warning', isOngoing: true }),
  ];
  const letters = (address: string) =>
    getStripMarks(entries, address, now, 12)
      .map((mark) => mark[0])
      .join('');
  expect([letters('a'), letters('b')]).toEqual(['uucquubuqqww', 'uucquuuuqqqq']);
});

it('picks a time span that includes the oldest entry', () => {
  expect([59, 61, 2000].map((minutes) => getStripDurationMs([entry(minutes, {})], now) / 3_600_000)).toEqual([
    1, 6, 168,
  ]);
});
