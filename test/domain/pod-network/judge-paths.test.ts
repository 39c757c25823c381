import { describe, expect, it } from 'vitest';
import { judgePath, toNetworkBaseline, toPathBaseline } from '../../../source/domain/pod-network/judge-paths.ts';
import type { CallOutcome } from '../../../source/domain/pod-network/types.ts';
import { into, judge, networkOf, outOf, podAt, reached } from './network-lab.ts';

const result = (pod: string, from: string | null, outcome: CallOutcome = 'reached') => ({
  pod: podAt(pod),
  from,
  outcome,
});
const onlyOn = (node: string) => ({ isReached: true, onlyOn: node });

it('the baseline doubts a workload that was reached only where the API server may run', () => {
  const results = [
    ...[result('a@c1', null), result('a@c2', null, 'lost'), result('b@c1', null), result('b@c2', null)],
    ...[result('c@w2', null), result('d@c1', 'c2'), result('e@w2', 'c1', 'lost')],
    ...[result('changed@w1', 'c1', 'lost'), result('unasked@w2', 'c1', 'unknown')],
  ];
  expect(toNetworkBaseline(networkOf(''), results)).toEqual({
    a: onlyOn('c1'),
    b: reached,
    c: reached,
    d: reached,
    e: { isReached: false },
  });
});

describe('the way to the pods of an upgraded node', () => {
  it.each([
    ['lost', 'only its pods are silent', 'web@w1 dns@w2', /@w1/],
    ['reached', 'one of its pods responds', 'web@w1 dns@w1 dns@w2', /web@w1/],
    ['reached', 'only one API server fails', 'web@w1 dns@w2', /^c1/],
    ['untested', 'old nodes are silent too', 'web@w1 dns@w2', /./],
    ['untested', 'a new policy hides the workload everywhere', 'web@w1 web@w2 dns@w2', /web/],
    ['lost', 'some other pod is silent too', 'web@w1 web@w2 dns@w2', /@w1|dns/],
    ['lost', 'no pod is left on an old node', 'web@w1', /./],
    ['untested', 'the workload was never reached', 'mail@w1 dns@w2', /@w1/],
    ['lost', 'a new workload responds on an old node', 'mail@w1 mail@w2', /@w1/],
    ['lost', 'the only silent old pod was never reached', 'web@w1 mail@w1 mail@w2', /./],
    ['unknown', 'it has no pod', 'web@w2', /./],
  ])('is %s if %s', (kind, _, pods, lost) => {
    expect(judge(networkOf(pods), into('w1'), lost).kind).toBe(kind);
  });

  it('is lost if all nodes are upgraded and nothing responds any more', () => {
    const network = networkOf('web@w1 mail@w1 dns@w2', { changed: new Set(['c1', 'c2', 'w1', 'w2']) });
    expect(judge(network, into('w1'), /./)).toEqual({ kind: 'lost', pods: ['web@w1'] });
  });

  it('is not lost for pods that may have been reached only from their own node', () => {
    const test = (dns: string, pods = 'web@w1 dns@w1') =>
      judge(networkOf(pods, { servers: [], baseline: { web: onlyOn('c1'), dns: onlyOn(dns) } }), into('w1'), /@w1/)
        .kind;
    expect([test('c1'), test('c2'), test('c1', 'web@w1 web@w2')]).toEqual(['untested', 'lost', 'lost']);
  });

  it('lets a response on one control plane neither prove a workload nor weaken the baseline', () => {
    const test = (pods: string) => judge(networkOf(pods, { servers: [] }), into('w1'), /@w1/).kind;
    expect([test('mail@w1 mail@c1'), test('web@w1 web@c1')]).toEqual(['untested', 'lost']);
  });

  it('is unknown if the API server did not try', () => {
    expect(judgePath(networkOf('web@w1'), into('w1'), [result('web@w1', 'c1', 'unknown')]).kind).toBe('unknown');
  });
});

describe('the way out of an upgraded control plane', () => {
  it.each([
    ['lost', 'it alone reaches nobody', ['c1', 'c2'], /^c1/],
    ['lost', 'another reaches one of the pods', ['c1', 'c2'], /^c1|web/],
    ['reached', 'it reaches one pod', ['c1', 'c2'], /web/],
    ['untested', 'another reaches nobody either', ['c1', 'c2'], /./],
    ['lost', 'no other can be asked', ['c1'], /./],
    ['lost', 'the cluster endpoint reaches nobody', [], /./],
    ['reached', 'the cluster endpoint reaches a pod', [], /web/],
  ])('is %s if %s', (kind, _, servers, lost) => {
    const network = networkOf('web@w2 dns@w3', { servers, changed: new Set(['c1']) });
    expect(judge(network, outOf('c1'), lost).kind).toBe(kind);
  });

  it('is neither proved by its own pods nor excused by pods that it did not call', () => {
    const results = [result('web@c1', 'c1'), result('web@w2', 'c1', 'lost'), result('dns@w1', 'c2', 'lost')];
    expect(judgePath(networkOf(''), outOf('c1'), results).kind).toBe('lost');
  });
});

describe('through a load balancer, one response of three', () => {
  const results = (node: string) =>
    ['web', 'dns', 'mail'].map((name, index) => result(`${name}@${node}`, null, index === 0 ? 'reached' : 'lost'));
  const judgeOn = (node: string, baseline = networkOf('').baseline) =>
    judgePath(networkOf('', { servers: [], changed: new Set([node]), baseline }), into(node), results(node));

  it("does not prove the way to a control plane, since it may come from that node's own API server", () => {
    expect(judgeOn('c1')).toEqual({ kind: 'lost', pods: ['dns@c1'] });
  });

  it('proves the way to a worker, and to a control plane whose silent pods may be behind a policy', () => {
    expect([judgeOn('w1').kind, judgeOn('c1', { web: reached, dns: onlyOn('c2') }).kind]).toEqual([
      'reached',
      'reached',
    ]);
  });
});

it('does not blame an upgrade for a node that no API server reached before it either', () => {
  const before = networkOf('web@w1 web@w2', { changed: new Set() });
  const noted = toPathBaseline(before, [into('w1')], [result('web@w1', 'c1', 'lost')]);
  const after = networkOf('web@w1 web@w2', { baseline: { ...before.baseline, ...noted } });
  expect([judge(after, into('w1'), /@w1/).kind, judge(networkOf('web@w1 web@w2'), into('w1'), /@w1/).kind]).toEqual([
    'untested',
    'lost',
  ]);
  const responses = [result('web@w1', 'c1')];
  expect([before, after].map((one) => toPathBaseline(one, [into('w1')], responses))).toEqual([
    {},
    { 'in w1': reached },
  ]);
});
