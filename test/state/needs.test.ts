import { describe, expect, it } from 'vitest';
import { createNodeRecord, type NodeRecord } from '../../source/domain/cluster/nodes/node.ts';
import {
  everything,
  isFactNeeded,
  isNodeAwaited,
  isNodeNeeded,
  isRespondingControlPlane,
  needEtcd,
  needFacts,
} from '../../source/state/needs.ts';

function makeNode(role: NodeRecord['announced']['role'], state: NodeRecord['contact']['state']): NodeRecord {
  const node = createNodeRecord('10.0.0.5', ['members']);
  return { ...node, announced: { hostname: 'attic', role, addresses: [] }, contact: { ...node.contact, state } };
}

it('needs to know which machine a node is, whatever else is asked for', () => {
  const needs = needFacts('version');
  expect(isFactNeeded(needs, 'identity')).toBe(true);
  expect(isFactNeeded(needs, 'version')).toBe(true);
  expect(isFactNeeded(needs, 'memory')).toBe(false);
});

describe('a command about etcd', () => {
  it('neither reads nor awaits a worker', () => {
    expect(isNodeNeeded(needEtcd, makeNode('worker', 'unasked'))).toBe(false);
    expect(isNodeAwaited(needEtcd, makeNode('worker', 'answering'))).toBe(false);
  });

  it.each(['controlplane', null] as const)('waits for a silent node whose role is %s', (role) => {
    expect(isNodeNeeded(needEtcd, makeNode(role, 'waiting'))).toBe(true);
    expect(isNodeAwaited(needEtcd, makeNode(role, 'waiting'))).toBe(true);
  });
});

describe('a command that spares silent workers', () => {
  const needs = { ...everything, workers: 'responding' } as const;

  it.each([
    ['unasked', true],
    ['answering', true],
    ['waiting', false],
    ['failing', false],
  ] as const)('awaits a worker that is %s: %s', (state, isAwaited) => {
    expect(isNodeAwaited(needs, makeNode('worker', state))).toBe(isAwaited);
  });

  it.each(['attic', '10.0.0.5'])('waits for the one that is named as %s', (name) => {
    expect(isNodeAwaited({ ...needs, named: [name] }, makeNode('worker', 'waiting'))).toBe(true);
  });
});

describe('a command that spares silent control planes', () => {
  const needs = { ...everything, controlPlanes: 'responding' } as const;
  const silent = makeNode('controlplane', 'waiting');

  it('does not wait for one while another responds', () => {
    expect(isNodeAwaited(needs, silent, true)).toBe(false);
    expect(isNodeAwaited(everything, silent, true)).toBe(true);
  });

  it('waits while none responds', () => {
    expect(isNodeAwaited(needs, silent, false)).toBe(true);
  });

  it('waits for the one that is named, and for a node of unknown role', () => {
    expect(isNodeAwaited({ ...needs, named: ['attic'] }, silent, true)).toBe(true);
    expect(isNodeAwaited(needs, makeNode(null, 'waiting'), true)).toBe(true);
  });
});

it('reads and awaits every worker for a table of all nodes, and lists the nodes of Kubernetes', () => {
  const needs = needFacts();
  expect(isNodeNeeded(needs, makeNode('worker', 'unasked'))).toBe(true);
  expect(isNodeAwaited(needs, makeNode('worker', 'waiting'))).toBe(true);
  expect(needs.lists).toContain('kubernetesNodes');
});

it('takes nothing from discovery for a change, which needs everything', () => {
  expect(everything.trustsDiscovery).toBe(false);
  expect(isNodeAwaited(everything, makeNode('worker', 'failing'))).toBe(true);
});

it.each([
  ['controlplane', 'answering', true],
  ['controlplane', 'waiting', false],
  ['worker', 'answering', false],
] as const)('a %s that is %s stands in for a silent control plane: %s', (role, state, expected) => {
  expect(isRespondingControlPlane(makeNode(role, state))).toBe(expected);
});
