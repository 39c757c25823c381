import { describe, expect, it } from 'vitest';
import type { Failure } from '../../../../source/domain/base/failure.ts';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import {
  explainIncompleteList,
  explainUncertainList,
  explainUnreadList,
} from '../../../../source/domain/cluster/inventory/incomplete-list.ts';
import { getKubernetesName } from '../../../../source/domain/cluster/inventory/kubernetes-nodes.ts';
import { failingContact, homelabNode, makeNode, ok } from '../../../helpers/nodes.ts';

const ryzen = makeNode('192.168.1.101', { identity: 'identity-ryzen' });
const worker = makeNode('192.168.1.110', { identity: 'identity-worker', hostname: 'worker-1' });
const listed = {
  nodeId: 'identity-ryzen',
  hostname: 'ryzen',
  role: 'controlplane',
  addresses: ['192.168.1.101'],
} as const;

it('the node list is uncertain if discovery is off, and incomplete if it omits a live node', () => {
  expect(explainIncompleteList([ryzen], ok([]), loadingState)).toBeNull();
  expect(explainUncertainList([ryzen], ok([]), loadingState)).toBe('Talos discovery lists no members');
  expect(explainIncompleteList([ryzen, worker], ok([listed]), loadingState)).toBe(
    'Talos discovery does not list worker-1',
  );
});

it('does not warn if all nodes are listed, the list is loading, or the user chose the nodes', () => {
  expect(explainIncompleteList([ryzen], ok([listed]), loadingState)).toBeNull();
  expect(explainIncompleteList([homelabNode('ryzen')], loadingState, loadingState)).toBeNull();
  expect(explainIncompleteList([{ ...ryzen, sources: ['configuration'] }], ok([]), loadingState)).toBeNull();
});

it('checks against the Kubernetes nodes when they are available', () => {
  const machine = { name: 'worker-1', role: 'worker', ready: true, addresses: ['192.168.1.110'] } as const;
  expect(explainIncompleteList([ryzen, worker], ok([]), ok([machine]))).toBeNull();
  expect(explainIncompleteList([ryzen], ok([listed]), ok([{ ...machine, ready: false }]))).toBe(
    'Kubernetes also lists worker-1, which is not ready',
  );
});

it('warns that workers may be missing if none is listed and Kubernetes cannot be read', () => {
  const error = { kind: 'permission', message: 'not allowed', hint: null } as const;
  const failed = { status: 'failed', at: 0, error } as const;
  const reason = 'Talos discovery lists no workers, and the Kubernetes nodes cannot be read';
  expect(explainIncompleteList([ryzen], ok([listed]), failed)).toBeNull();
  expect(explainUncertainList([ryzen], ok([listed]), failed)).toBe(reason);
  expect(explainUncertainList([ryzen], failed, failed)).toMatch(/^neither the Talos members nor/);
  expect(explainUncertainList([ryzen], ok([listed]), loadingState)).toBeNull();
  // A wrong endpoint or an expired certificate is news enough.
  expect(explainUncertainList([{ ...ryzen, contact: failingContact(3) }], failed, failed)).toBeNull();
  const known = makeNode('192.168.1.110', { identity: 'identity-worker', machineType: 'worker' });
  expect(explainUncertainList([ryzen, known], ok([listed]), failed)).toBeNull();
});

describe('a list that could not be read', () => {
  const failureOf = (kind: Failure['kind'] | null) => kind && { kind, message: `a ${kind}`, hint: null };
  const twoHomed = { ...worker, announced: { ...worker.announced, addresses: ['10.0.0.7'] } };
  const explain = (
    kubernetes: Failure['kind'] | null,
    members: Failure['kind'] | null,
    lastSeen: Parameters<typeof explainUnreadList>[0]['lastSeen'] = [],
  ) =>
    explainUnreadList({
      nodes: [ryzen, twoHomed],
      kubernetesFailure: failureOf(kubernetes),
      membersFailure: failureOf(members),
      lastSeen,
    });

  it('is a doubt if it is Kubernetes’, or discovery’s without Kubernetes', () => {
    expect(explain('timeout', null)).toBe('the Kubernetes nodes cannot be read: a timeout');
    expect(explain('permission', 'timeout')).toBe('the Talos members cannot be read: a timeout');
  });

  it.each([
    [null, null],
    [null, 'timeout'],
    ['permission', null],
    ['unimplemented', 'permission'],
  ] as const)('is none if Kubernetes fails with %s, and discovery with %s', (kubernetes, members) => {
    expect(explain(kubernetes, members, [{ name: 'gone' }])).toBeNull();
  });

  it('names the nodes that were last listed, and are now known by neither name nor address', () => {
    const lastSeen = [
      { name: getKubernetesName(worker) ?? expect.unreachable() },
      { name: 'renamed', addresses: ['10.9.9.9', ryzen.address] },
      { name: 'second-link', addresses: ['10.0.0.7'] },
      { name: 'gone', addresses: ['192.168.1.111'] },
      { name: 'lost' },
    ];
    expect(explain('timeout', null, lastSeen)).toBe(
      'Kubernetes last listed gone, lost, which Talos discovery lacks, and the Kubernetes nodes cannot be read: a timeout',
    );
  });
});
