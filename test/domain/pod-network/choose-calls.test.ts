import { describe, expect, it } from 'vitest';
import {
  chooseBaselineCalls,
  chooseCrossChecks,
  choosePathCalls,
  withoutRepeats,
} from '../../../source/domain/pod-network/choose-calls.ts';
import type { PodNetwork } from '../../../source/domain/pod-network/types.ts';
import { into, networkOf, outOf, podAt, reached, show } from './network-lab.ts';

const hidden = { isReached: false };
const many = (node: string) => Array.from({ length: 100 }, (_, index) => `app${index}@${node}`).join(' ');

describe('the baseline', () => {
  const first = (pods: string, more: Partial<PodNetwork> = {}) =>
    show(chooseBaselineCalls(networkOf(pods, { baseline: {}, ...more }), 'w2'));

  it('asks one pod of each workload, on an unchanged node, from another node', () => {
    expect(first('web@w1 web@w2 web@w3 dns@c1 dns@c2')).toBe('c1>web@w2 c2>dns@c1');
  });

  it('asks on two nodes if the cluster endpoint may lead to the only one asked', () => {
    expect(first('web@c1 web@c1 web@c2 dns@c1 dns@w2', { servers: [] })).toBe('null>dns@w2 null>web@c1 null>web@c2');
  });

  it('skips the pods of the only control plane', () => {
    expect(first('web@c1 dns@w2', { controlPlanes: ['c1'], servers: ['c1'] })).toBe('c1>dns@w2');
  });

  it('prefers DaemonSets, then kube-system', () => {
    const pods = ['web@w2', 'kube-system/dns@w2', 'DaemonSet agent@w2'].map(podAt);
    expect(first('', { pods })).toBe('c1>DaemonSet agent@w2 c1>kube-system/dns@w2 c1>web@w2');
  });

  it('takes 24 pods at first, and later 6 new ones of the next node', () => {
    expect(first(many('w3')).split(' ')).toHaveLength(24);
    expect(chooseBaselineCalls(networkOf(many('w2')), 'w2')).toHaveLength(6);
    expect(first('web@w2 db@w2 mail@w2 wiki@w3', { baseline: { web: reached, db: hidden } })).toBe('c1>mail@w2');
  });

  it('asks no more if nothing was reached', () => {
    expect(first('mail@w2', { baseline: { web: hidden } })).toBe('');
  });
});

describe('the test of a node', () => {
  it('asks three workloads, the surest first, and none that was hidden', () => {
    const baseline = { web: reached, dns: { isReached: true, onlyOn: 'c1' }, db: hidden };
    const network = networkOf('db@w1 mail@w1 wiki@w1 dns@w1 web@w1 web@w2', { baseline });
    expect(show(choosePathCalls(network, into('w1')))).toBe('c1>web@w1 c1>dns@w1 c1>mail@w1');
  });

  it('prefers an unchanged API server', () => {
    const network = networkOf('web@w1', { changed: new Set(['c1', 'w1']) });
    expect(show(choosePathCalls(network, into('w1')))).toBe('c2>web@w1');
  });

  it('has a control plane call known pods on different nodes, unchanged ones first', () => {
    const network = networkOf('web@c1 web@w1 mail@w2 web@w2 dns@w2 web@w3 web@w4');
    expect(show(choosePathCalls(network, outOf('c1')))).toBe('c1>web@w2 c1>web@w3 c1>web@w4');
    expect(choosePathCalls({ ...network, servers: ['c2'] }, outOf('c1'))).toEqual([]);
  });

  it('checks a failure from a second API server, and against unchanged nodes', () => {
    const network = networkOf('mail@w1 wiki@w2 mail@w2 dns@w3');
    expect(show(chooseCrossChecks(network, into('w1')))).toBe('c1>mail@w1 c2>mail@w1 c1>mail@w2 c1>dns@w3');
    expect(show(chooseCrossChecks(network, outOf('c1')))).toBe('c1>dns@w3 c2>dns@w3');
    expect(show(chooseCrossChecks({ ...network, servers: ['c1'] }, outOf('c1')))).toBe('c1>dns@w3');
  });

  it('makes each call once', () => {
    expect(show(withoutRepeats(chooseCrossChecks(networkOf('web@w1 web@w2'), into('w1'))))).toBe(
      'c1>web@w1 c2>web@w1 c1>web@w2',
    );
  });
});
