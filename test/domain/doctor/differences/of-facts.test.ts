import { expect, it } from 'vitest';
import type { FactChange } from '../../../../source/domain/cluster/nodes/machine-facts.ts';
import { listFactChanges } from '../../../../source/domain/doctor/differences/of-facts.ts';
import { homelabNode } from '../../../helpers/nodes.ts';

const noon = Date.UTC(2027, 0, 8, 12);
const hourMs = 3_600_000;

const change = (kind: string, from: FactChange['from'], to: FactChange['to'], more = {}): FactChange => ({
  ...{ kind, id: (from ?? to)?.name ?? '', from, to, after: noon - hourMs, at: noon },
  ...more,
});
const describeAll = (...factChanges: readonly FactChange[]) =>
  listFactChanges({ node: { ...homelabNode('intel'), factChanges }, now: noon + hourMs });

const eth1 = { name: 'eth1', state: 'up', addresses: '10.0.1.3', mtu: '1500', speed: '1000' };

it.each([
  ['is gone', eth1, null, 'Put the card of eth1 back', true],
  ['is new', null, eth1, undefined, false],
  ['is down', eth1, { ...eth1, state: 'down' }, 'Check the cable and the switch port of eth1, or', true],
  ['has come up', { ...eth1, state: 'down' }, eth1, undefined, false],
  ['has lost its address', eth1, { ...eth1, addresses: '' }, 'Give eth1 10.0.1.3 again', true],
  ['has another address', eth1, { ...eth1, addresses: '10.0.1.9' }, 'Give eth1 10.0.1.3 again', false],
  ['has its first address', { ...eth1, addresses: '' }, eth1, undefined, false],
  ['has another MTU', eth1, { ...eth1, mtu: '9000' }, 'Set the MTU of eth1 to 1500.', false],
  ['is slower', eth1, { ...eth1, speed: '100' }, 'Check the cable and the switch port of eth1.', false],
])('a link that %s', (_, from, to, next, isLoss) => {
  const [found] = describeAll(change('link', from, to));
  expect(found?.wayBack?.next.slice(0, next?.length)).toBe(next);
  expect(found?.isLoss).toBe(isLoss);
});

it('joins the extensions that went together, but not those that came, or went at another time', () => {
  const gone = (name: string, more = {}) => change('extension', { name }, null, more);
  const found = describeAll(
    gone('zfs'),
    gone('iscsi-tools'),
    change('extension', null, { name: 'tailscale' }),
    gone('nut', { at: noon - 1000 }),
  );
  expect(found.map(({ names }) => names)).toEqual([['zfs', 'iscsi-tools'], ['tailscale'], ['nut']]);
  expect(found[0]?.what).toBe('the extensions zfs, iscsi-tools were there at 11:00, and are gone');
  expect(found.map(({ wayBack }) => wayBack?.next)).toEqual([
    'Add the extensions zfs, iscsi-tools to intel.',
    'Remove the extension tailscale from intel.',
    'Add the extension nut to intel.',
  ]);
});

it.each([
  [{}, 'was there at 11:00'],
  [{ after: noon }, 'was there until 12:00'],
  [{ after: noon - 71 * hourMs }, 'was there 72 h ago'],
])('says how exactly the time is known: %j', (times, words) => {
  expect(describeAll(change('taint', { name: 'gpu' }, null, times))[0]?.what).toContain(words);
});

it('lets an error name a link by its name or its addresses, but not by "up" or an MTU', () => {
  const to = { ...eth1, state: 'down', addresses: '10.0.1.8 and 10.0.1.9', mtu: '9000' };
  expect(describeAll(change('link', eth1, to))[0]?.names).toEqual(['eth1', '10.0.1.3', '10.0.1.8', '10.0.1.9']);
});

it('skips a kind of fact that a later version has stored', () => {
  expect(describeAll(change('quantum', null, { name: 'qubit' }))).toEqual([]);
});
