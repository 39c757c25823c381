import { describe, expect, it } from 'vitest';
import {
  describeHealthChanges,
  type HealthObservation,
  isHealthChange,
  type NoticedChange,
  observeNodeHealth,
} from '../../../source/domain/changes/health-observations.ts';
import type { NodeRecord, TalosService } from '../../../source/domain/cluster/nodes/node.ts';
import { failingContact, makeNode } from '../../helpers/nodes.ts';

function lookOf(node: NodeRecord): HealthObservation {
  const look = observeNodeHealth(node);
  if (!look) throw new Error(`nothing is known of ${node.address}`);
  return look;
}

const well = (hostname: string) => makeNode(`10.0.0.${hostname.length}`, { hostname });
const change = (before: NodeRecord, now: NodeRecord): NoticedChange => ({
  before: lookOf(before),
  now: lookOf(now),
  since: 0,
});

const failed = { id: 'kubelet', state: 'Failed', health: '?', message: 'token=abc', changedAt: 0 } as const;
const without = (name: string): NodeRecord => ({ ...well(name), contact: failingContact(2) });

describe('changes of health', () => {
  it('are summarized in one line, worst first, without details', () => {
    const changes = [
      change(without('a'), well('a')),
      change(well('b'), without('b')),
      change(well('c'), makeNode('10.0.0.9', { hostname: 'c', services: [failed] })),
    ];
    expect(describeHealthChanges(changes)).toBe(
      'unhealthy: b (not responding); degraded: c (kubelet failed); healthy again: a',
    );
  });

  it('are distinguished by cause, not by message text', () => {
    const keyOf = (service: Partial<TalosService>) =>
      lookOf(makeNode('10.0.0.9', { services: [{ ...failed, ...service }] })).healthKey;
    const waiting = (message: string) => keyOf({ state: 'Waiting', message });
    expect(waiting('Waiting for time sync')).toBe(waiting('Waiting for network'));
    expect(keyOf({ message: 'exit code 1' })).toBe(keyOf({}));
    expect(keyOf({ id: 'etcd' })).not.toBe(keyOf({}));
  });

  it('are shortened to a count and three names for many nodes', () => {
    const names = Array.from({ length: 12 }, (_, index) => `w${index + 1}`);
    expect(describeHealthChanges(names.map((name) => change(well(name), without(name))))).toBe(
      '12 unhealthy: w1, w2, w3 and 9 more (not responding)',
    );
  });

  it('do not include version changes or new nodes', () => {
    const upgraded = makeNode('10.0.0.1', {
      hostname: 'a',
      version: { talosVersion: 'v1.13.9', architecture: null, platform: null },
    });
    const { now } = change(well('a'), upgraded);
    expect(isHealthChange(change(well('a'), upgraded))).toBe(false);
    expect(isHealthChange({ before: null, now, since: 0 })).toBe(false);
    expect(isHealthChange(change(well('a'), without('a')))).toBe(true);
  });
});
