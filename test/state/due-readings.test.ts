import { expect, it } from 'vitest';
import type { ReadingName, ReadResult } from '../../source/domain/base/freshness.ts';
import { isDueInRound } from '../../source/state/doctor/due-readings.ts';
import { emptyTabsState, type TabsState, withReadResult } from '../../source/state/tabs/tab-store.ts';
import { getReadingKey } from '../../source/talosctl/readings/table.ts';
import { homelabNode } from '../helpers/nodes.ts';

const minute = 60_000;
const readAt = 1000 * minute;
const forbidden = { problem: { kind: 'permission', message: 'not authorized', hint: null } } as const;

type Results = Partial<Record<ReadingName, ReadResult<unknown>>>;

function isDue(
  reading: ReadingName,
  results: Results,
  { ageMinutes = 5, statusAt = 0, isAdmin = true, later = {} as Results } = {},
): boolean {
  const healthy = homelabNode('intel');
  const node = {
    ...healthy,
    facts: { ...healthy.facts, machineStatus: { ...healthy.facts.machineStatus, at: statusAt } },
  };
  const all: Results = { configurationAt: { value: 0 }, [reading]: { value: [] }, ...results };
  let read: TabsState = { ...emptyTabsState, address: node.address };
  for (const [name, result] of [...Object.entries(all), ...Object.entries(later)])
    read = withReadResult(
      read,
      node.address,
      getReadingKey({ reading: name as ReadingName, args: [] }),
      result,
      readAt,
    );
  return isDueInRound(reading, node, read, readAt + ageMinutes * minute, isAdmin);
}

it.each(['wantedLinks', 'sharedAddresses', 'clusterEndpoint', 'volumes', 'kubeSpanPeers', 'addresses'] as const)(
  'reads %s after a new configuration, and otherwise once an hour',
  (reading) => {
    expect(isDue(reading, {})).toBe(false);
    expect(isDue(reading, {}, { ageMinutes: 60 })).toBe(true);
    expect(isDue(reading, { configurationAt: { value: readAt + minute } })).toBe(true);
    expect(isDue(reading, { configurationAt: { value: readAt - minute / 2 } })).toBe(true);
    expect(isDue(reading, { configurationAt: forbidden })).toBe(true);
  },
);

it.each<[ReadingName, Results]>([
  ['kubeSpanPeers', { kubeSpanPeers: { value: [{ name: 'ryzen', state: 'up' }] } }],
  ['addresses', { sharedAddresses: { value: [{ address: '192.168.1.250' }] } }],
  ['volumes', { volumes: { value: [{ name: 'u-data', phase: 'waiting', error: null }] } }],
  ['wantedLinks', { wantedLinks: { problem: { kind: 'timeout', message: 'timed out', hint: null } } }],
  ['links', {}],
  ['mounts', {}],
  ['nameServers', {}],
])('reads %s in every round with %j', (reading, results) => {
  expect(isDue(reading, results)).toBe(true);
});

it('reads a part again if its last read, or that of the configuration’s date, has failed', () => {
  const failed = { problem: { kind: 'timeout', message: 'timed out', hint: null } } as const;
  expect(isDue('wantedLinks', {}, { later: { wantedLinks: failed } })).toBe(true);
  expect(isDue('wantedLinks', {}, { later: { configurationAt: failed } })).toBe(true);
});

it('reads the time status once the machine’s status has changed', () => {
  expect(isDue('timeStatus', {})).toBe(false);
  expect(isDue('timeStatus', {}, { statusAt: readAt + minute })).toBe(true);
});

it('does not ask again for what the role forbids, until the role is os:admin', () => {
  expect(isDue('memoryActions', { memoryActions: forbidden }, { isAdmin: false })).toBe(false);
  expect(isDue('memoryActions', { memoryActions: forbidden })).toBe(true);
});
