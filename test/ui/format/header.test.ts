import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { displayWidth } from '../../../source/text/width.ts';
import { fitHeaderParts, headerTexts, selectHeader, separatorByHeaderSide } from '../../../source/ui/format/header.ts';
import { pickTableNote } from '../../../source/ui/overview/table-note.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { etcdStatusOf, failingContact, homelabNode, memberId, ok, readAt } from '../../helpers/nodes.ts';
import { states } from '../../helpers/states.ts';

function textOf(state: ClusterState, columns: number): string {
  return fitHeaderParts(selectHeader(state).parts, columns)
    .map(({ text }) => text.trim())
    .join(' | ');
}

describe('the header', () => {
  it('shows the three counts from 70 columns on, and never exceeds the width', async () => {
    const state = fc.constantFrom(...Object.values(states));
    await fc.assert(
      fc.property(state, fc.integer({ min: 16, max: 220 }), (one, columns) => {
        const placed = fitHeaderParts(selectHeader(one).parts, columns);
        if (columns >= 70) expect(placed.slice(-3).map(({ kind }) => kind)).toEqual(['nodes', 'apps', 'etcd']);
        const width = (['left', 'right'] as const).reduce((sum, side) => {
          const texts = placed.filter((part) => part.side === side).map(({ text }) => text);
          return sum + displayWidth(texts.join(separatorByHeaderSide[side]));
        }, 0);
        expect(width).toBeLessThanOrEqual(columns - 4);
      }),
    );
  });

  it('counts neither an unhealthy nor a degraded node as OK', () => {
    const state = clusterOf([
      homelabNode('ryzen'),
      homelabNode('intel', {}, { contact: failingContact(2) }),
      homelabNode('m1mac', {
        services: ok([{ id: 'kubelet', state: 'Failed', health: '?', message: '', changedAt: null }]),
      }),
    ]);
    expect(textOf(state, 56)).toBe('homelab | nodes 1/3 | apps ? | etcd 2/3');
  });

  it('does not count an etcd member with an alarm as OK', () => {
    const full = homelabNode('m1mac', {
      etcdStatus: { ...etcdStatusOf('m1mac'), alarms: [{ memberId: memberId('m1mac'), alarm: 'NOSPACE' }] },
    });
    expect(textOf(clusterOf([...homelabNodes.slice(0, 2), full]), 56)).toContain('etcd 2/3');
  });

  it('marks production before the name', () => {
    const state = clusterOf(homelabNodes, { production: true });
    expect(textOf(state, 40)).toBe('PRODUCTION | homelab | nodes 3/3');
  });

  it('shows “connecting” only until a node responds, and not while the jump host is lost', () => {
    const waiting = homelabNodes.map((node) => ({
      ...node,
      contact: { state: 'waiting', failures: 0, error: null, since: readAt } as const,
    }));
    expect(selectHeader(clusterOf(waiting, { answeredAt: {} })).isConnecting).toBe(true);
    const answeredAt = { '192.168.1.101': readAt };
    const later = selectHeader(clusterOf(waiting, { answeredAt }));
    expect(later.isConnecting).toBe(false);
    expect(later.parts.find(({ kind }) => kind === 'nodes')?.short).toBe('nodes 3/3');
    const failure = { kind: 'jump-host', message: 'away', hint: null } as const;
    const jump = { destination: 'kim@bastion', state: { kind: 'lost', failure, retryInSeconds: 4 } } as const;
    expect(selectHeader(clusterOf(waiting, { answeredAt: {}, jump })).isConnecting).toBe(false);
  });

  it('truncates a long cluster name to the remaining width', () => {
    const name = 'a-cluster-with-quite-a-long-name-of-its-own';
    const state = clusterOf(homelabNodes, { clusterName: ok(name), context: name });
    expect(textOf(state, 60)).toBe('a-cluster-with-quite-a… | nodes 3/3 | apps ? | etcd 3/3');
    expect(textOf(state, 200)).toContain(`${name} | Talos`);
  });

  it('shows the context name if it differs from the cluster name', () => {
    expect(textOf(clusterOf(homelabNodes, { context: 'admin@homelab' }), 200)).toContain('context admin@homelab');
    expect(textOf(states.healthy as ClusterState, 200)).not.toContain('context');
  });

  it('gives warnings priority on a narrow terminal', () => {
    const { late } = states;
    expect(textOf(late as ClusterState, 80)).toBe(
      'homelab | read-only | data 5 min old | nodes ?/3 | apps ? | etcd 3/3',
    );
    expect(textOf(late as ClusterState, 60)).toBe('homelab | data 5 min old | nodes ?/3 | apps ? | etcd 3/3');
  });

  it.each([
    [['os:admin'], null],
    [['os:reader'], 'os:reader'],
    [['os:operator', 'os:reader'], 'os:operator, os:reader'],
    [['os:reader', 'os:admin'], null],
    [[], 'no role'],
    [null, null],
  ])('shows the roles %j as %s', (roles, text) => {
    const parts = selectHeader(clusterOf(homelabNodes, { roles })).parts;
    expect(parts.find(({ kind }) => kind === 'role')?.text ?? null).toBe(text);
  });

  it('gives plain output the worst health with its count, and “degraded” for an etcd alarm alone', () => {
    const parts = headerTexts;
    expect(parts(states['a dead node'] as ClusterState)).toContain('✖ 1 unhealthy');
    const etcdStatus = {
      ...etcdStatusOf('intel'),
      alarms: [{ memberId: memberId('intel'), alarm: 'NOSPACE' }],
    };
    const alarm = clusterOf([homelabNode('ryzen'), homelabNode('intel', { etcdStatus }), homelabNode('m1mac')]);
    expect(parts(alarm).slice(-2)).toEqual(['etcd 3/3, can lose 1, alarm NOSPACE', '▲ 1 degraded']);
  });

  it('stays the same object while its text is unchanged', () => {
    const before = selectHeader(clusterOf(homelabNodes));
    const answeredAt = Object.fromEntries(homelabNodes.map(({ address }) => [address, readAt - 1]));
    expect(selectHeader(clusterOf(homelabNodes, { answeredAt }))).toBe(before);
    expect(selectHeader(clusterOf(homelabNodes, { readOnly: true }))).not.toBe(before);
  });
});

describe('a virtual endpoint', () => {
  const virtual = states.late as ClusterState;

  it('is marked in the header, and explained in a lowest-priority notice', () => {
    expect(textOf(virtual, 200)).toContain('via 192.168.1.100 (virtual)');
    expect(pickTableNote(virtual, [])).toMatch(/endpoint 192\.168\.1\.100 .* set the control planes as endpoints$/);
    expect(pickTableNote(virtual, ['something'])).toBe('! something');
    expect(pickTableNote({ ...virtual, endpoint: '192.168.1.101' }, [])).toBeNull();
  });
});

it.each([
  ['v1.13.9', true],
  ['v1.13.1', false],
])('marks the version %s of the folder only if it is newer', (Talos, isMarked) => {
  const { parts } = selectHeader(clusterOf(homelabNodes, { wantedVersions: { Talos } }));
  expect(parts.some(({ marks }) => marks?.includes(`↑ ${Talos} in the folder`))).toBe(isMarked);
});
