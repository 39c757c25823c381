import { describe, expect, it } from 'vitest';
import { healthChangeLines, unhealthyLines } from '../../../source/commands/view/plain/change-lines.ts';
import { type HealthObservation, observeNodeHealth } from '../../../source/domain/changes/health-observations.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { type FactOverrides, failingContact, makeNode } from '../../helpers/nodes.ts';

const since = Date.parse('2026-11-23T18:41:30Z');

function lookOf(hostname: string, facts: FactOverrides = {}, rest: Partial<NodeRecord> = {}): HealthObservation {
  const node = makeNode('10.0.0.1', { hostname, ...facts }, rest);
  const look = observeNodeHealth(node);
  if (!look) throw new Error(`nothing is known of ${hostname}`);
  return look;
}

const well = lookOf('intel');
const down = (name: string) => lookOf(name, {}, { contact: failingContact(2) });
const kubernetes = { name: 'intel', ready: true };

describe('a change', () => {
  it.each([
    ['intel: unhealthy since 18:41: dial tcp 192.168.1.103:50000: connect: no route to host', well, down('intel')],
    ['intel: healthy since 18:41', down('intel'), well],
    ['intel: healthy since 18:41', null, well],
    ['intel: no longer listed since 18:41', well, null],
    ['intel: cordoned since 18:41', well, lookOf('intel', { kubernetes: { ...kubernetes, cordoned: true } })],
  ])('is printed as: %s', (line, before, now) => {
    expect(healthChangeLines([{ before, now, since }])).toEqual([line]);
  });

  it('reports both health and version after an upgrade', () => {
    const version = { talosVersion: 'v1.13.9', architecture: null, platform: null };
    expect(healthChangeLines([{ before: down('intel'), now: lookOf('intel', { version }), since }])).toEqual([
      'intel: healthy since 18:41',
      'intel: Talos v1.13.9 since 18:41, was v1.13.1',
    ]);
  });
});

it('groups many changes of the same kind into one line', () => {
  const names = Array.from({ length: 40 }, (_, index) => `w${index + 1}`);
  const changes = names.map((name) => ({ before: lookOf(name), now: down(name), since }));
  expect(healthChangeLines(changes)).toEqual([
    `${names.slice(0, 30).join(', ')} and 10 more: unhealthy since 18:41: not responding`,
  ]);
});

it('the summary lists only nodes that are not healthy', () => {
  expect(unhealthyLines([well, down('m1mac')])).toEqual([
    'm1mac: unhealthy: dial tcp 192.168.1.103:50000: connect: no route to host',
  ]);
});
