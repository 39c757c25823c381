import { expect, it } from 'vitest';
import { mergeDraftSeries } from '../../../source/domain/timeline/drafts.ts';
import type { Timeline, TimelineEntry } from '../../../source/domain/timeline/types.ts';
import { lineToText } from '../../../source/ui/text/lines.ts';
import { timelinePaneLines } from '../../../source/ui/timeline/pane-lines.ts';

const hour = 3_600_000;
const now = new Date(2026, 10, 24, 8).getTime();

const entry = (hoursAgo: number, text: string, more: Partial<TimelineEntry> = {}): TimelineEntry => ({
  key: text,
  kind: 'boot',
  severity: 'calm',
  at: now - hoursAgo * hour,
  endedAt: null,
  isOngoing: false,
  nodes: [{ name: 'intel', address: '10.0.0.2' }],
  text,
  details: [],
  ...more,
});

const shown = (timeline: Partial<Timeline>, rows = 10): readonly string[] =>
  timelinePaneLines(
    { entries: [], lastLookedAt: now - 10 * hour, missing: [], isReading: false, ...timeline },
    now,
    50,
    rows,
  ).map((line) => lineToText(line.filter(({ role }) => role !== 'aside')));

it('separates new events from earlier ones, and marks approximate times', () => {
  const entries = [entry(30, 'upgraded'), entry(5, 'stopped', { severity: 'bad', notBefore: now - 9 * hour })];
  expect(shown({ entries })).toEqual([
    'since you last looked, Mon 22:00',
    'before 03:00 ✖ intel  stopped',
    'earlier',
    'Mon ● intel  upgraded',
  ]);
});

it('lists the newest event first, wraps if there is room, and does not repeat the time of the last look', () => {
  const entries = [
    entry(10, 'not watched for 10 h', { kind: 'unwatched', nodes: [], endedAt: now }),
    entry(5, 'out of memory: default/web-6d4cf56db6-00002 killed'),
    entry(2, 'started'),
  ];
  expect(shown({ entries }).slice(2, 4)).toEqual([
    '03:00 ● intel  out of memory:',
    '               default/web-6d4cf56db6-00002 killed',
  ]);
  expect(shown({ entries }, 4)).toEqual([
    'since you last looked, Mon 22:00',
    '06:00 ● intel  started',
    '03:00 ● intel  out of memory: default/web-6d4cf56…',
    '      · not watched for 10 h',
  ]);
});

it('keeps the most severe events when short of room, and counts the rest', () => {
  const entries = [entry(7, 'stopped', { severity: 'bad' }), ...[3, 2, 1].map((ago) => entry(ago, `boot ${ago}`))];
  expect(shown({ entries }, 4).slice(1)).toEqual([
    '07:00 ● intel  boot 1',
    '01:00 ✖ intel  stopped',
    'and 2 more events',
  ]);
});

it('does not report “no events” while loading, or without naming missing data', () => {
  expect(shown({ isReading: true }).slice(1)).toEqual(['asking the nodes …']);
  expect(shown({ missing: ['needs os:admin'] }).slice(1)).toEqual(['no events recorded', 'needs os:admin']);
});

it('dates and sorts a series by its latest event', () => {
  const reboot = (hoursAgo: number) =>
    ({ ...entry(hoursAgo, 'rebooted'), severity: 'bad', series: { name: 'x', withinMs: 5 * hour } }) as const;
  const others = [3, 2].map((hoursAgo) => entry(hoursAgo, 'stopped', { severity: 'bad' }));
  expect(shown({ entries: mergeDraftSeries([reboot(5), reboot(1), ...others]) }, 3).slice(1)).toEqual([
    '07:00 ✖ intel  rebooted',
    'and 2 more events',
  ]);
});
