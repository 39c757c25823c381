import { describe, expect, it } from 'vitest';
import {
  classifyUpgradeProblem,
  createEvictionTracker,
  createProblemCollector,
  isCausedBySignal,
} from '../../../source/talosctl/parse/upgrade-problems.ts';

const problemOf = (text: string, wasBegun = false) => {
  const problems = createProblemCollector();
  problems.add(classifyUpgradeProblem(text), text, wasBegun);
  return problems.all()[0];
};

describe('an error of talosctl', () => {
  it.each([
    ['rpc error: code = PermissionDenied desc = not authorized', 'permission', 'not authorized'],
    [
      'error from node 10.0.0.1: rpc error: code = Unknown desc = failed to pull image "r/etcd:v1": manifest unknown: gone',
      'image',
      'cannot pull r/etcd:v1: gone',
    ],
    [
      'rpc error: code = FailedPrecondition desc = error validating etcd for upgrade: cannot upgrade with 2 members',
      'etcd',
      'cannot upgrade with 2 members',
    ],
    [
      'error creating Kubernetes client for drain: dial tcp 10.0.0.1:6443: connect: connection refused',
      'drain',
      'error creating Kubernetes client for drain: dial tcp 10.0.0.1:6443: connect: connection refused',
    ],
    [
      'error waiting for node "m1" to become Ready: context deadline exceeded',
      'uncordon',
      'error waiting for node "m1" to become Ready: context deadline exceeded',
    ],
    [
      'error uncordoning node "m1": nodes "m1" not found',
      'uncordon',
      'error uncordoning node "m1": nodes "m1" not found',
    ],
    [
      'error from node 10.0.0.1: rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp 10.0.0.1:50000: i/o timeout"',
      'connection',
      'dial tcp 10.0.0.1:50000: i/o timeout',
    ],
    [
      'host version 1.7.0 is too old to upgrade to Talos 1.10.0',
      'install',
      'host version 1.7.0 is too old to upgrade to Talos 1.10.0',
    ],
    ['task "upgrade" failed: cannot mount /boot', 'install', 'the installer failed: cannot mount /boot'],
    ['failed to pull image: context canceled', 'image', 'failed to pull image: context canceled'],
    ['error: locked', 'other', 'error: locked'],
  ])('%s', (text, kind, message) => {
    expect(problemOf(text)).toMatchObject({ kind, message });
  });

  it('counts as a refusal only if the server rejected the request before anything started', () => {
    const etcd = 'rpc error: code = Unknown desc = error validating etcd for upgrade: no';
    expect(problemOf(etcd)?.isRefusal).toBe(true);
    expect(problemOf(etcd, true)?.isRefusal).toBe(false);
    expect(problemOf('dial tcp 10.0.0.1:50000: connect: connection refused')?.isRefusal).toBe(false);
  });

  it('gets a hint if its kind or message is recognized', () => {
    expect(problemOf('x: no space left on device')?.hint).toContain('boot partition');
    expect(problemOf('rpc error: code = PermissionDenied desc = no')?.hint).toContain('os:admin');
    expect(problemOf('x509: certificate signed by unknown authority')?.hint).toContain('another cluster');
    expect(problemOf('locked')?.hint).toBeNull();
  });

  it.each([
    [
      'error draining node "m1": error when evicting pods/"web" -n "default": global timeout reached: 5m0s',
      true,
      false,
    ],
    ['error creating Kubernetes client for drain: context canceled', true, true],
    ['failed to pull image: context canceled', true, false],
    ['error uncordoning node "m1": nodes "m1" not found', false, false],
    ['upgrade failed with exit code 1', false, false],
  ])('%s is put down to a reported signal: %s, and to an unreported one: %s', (text, ...expected) => {
    expect([isCausedBySignal(text, true), isCausedBySignal(text, false)]).toEqual(expected);
  });

  it('is deduplicated, truncated, and joined with its continuation line', () => {
    const problems = createProblemCollector();
    problems.appendContinuation('of nothing');
    problems.add('other', 'a', false);
    problems.add('other', 'a', false);
    problems.appendContinuation('and b');
    problems.add('other', 'c'.repeat(5000), false);
    expect(problems.all().map(({ message }) => message)).toEqual(['a and b', `${'c'.repeat(298)} …`]);
  });

  it.each([
    'error: [code: ',
    ' message: ',
    'error from node ',
    'error when waiting for pod "a" ',
    ': ',
    'image "',
    '"x": service: a message: ',
  ])(
    'is parsed quickly and truncated for a very long line of repeated %j',
    (word) => {
      expect(problemOf(word.repeat(1000))?.message.length).toBeLessThanOrEqual(300);
    },
    5000,
  );
});

describe('the error that ends a drain', () => {
  it('names the pods that were being evicted, deleted or waited for', () => {
    const evictions = createEvictionTracker();
    evictions.recordRequest('default', 'web', 1);
    evictions.readError(
      'error draining node "m1": [error when evicting pods/"web" -n "default": budget, with a comma, error when evicting pods/"db" -n "data" (will retry after 5s): no, error when waiting for pod "cache" in namespace "data" to terminate: global timeout reached: 5m0s]',
      9,
    );
    expect(evictions.left()).toEqual([
      { namespace: 'default', name: 'web', since: 1, reason: 'budget, with a comma' },
      { namespace: 'data', name: 'db', since: 9, reason: 'no' },
      { namespace: 'data', name: 'cache', since: 9, reason: 'global timeout reached: 5m0s' },
    ]);
  });

  it('may name no pod', () => {
    const evictions = createEvictionTracker();
    evictions.readError('error draining node "m1": context canceled', 1);
    expect(evictions.left()).toEqual([]);
  });
});

describe('pods being evicted', () => {
  it('stay listed until they are gone, and keep their refusal reason across retries', () => {
    const evictions = createEvictionTracker();
    evictions.recordRequest('a', 'one', 1);
    evictions.refuse('a', 'two', 'budget', 2);
    evictions.recordRequest('a', 'two', 3);
    evictions.remove('a', 'one');
    expect(evictions.left()).toEqual([{ namespace: 'a', name: 'two', since: 2, reason: 'budget' }]);
    evictions.clear();
    expect(evictions.left()).toEqual([]);
  });

  it('are listed by how long they have waited, the longest first', () => {
    const evictions = createEvictionTracker();
    evictions.recordRequest('a', 'late', 9);
    evictions.recordRequest('a', 'early', 2);
    expect(evictions.left().map(({ name }) => name)).toEqual(['early', 'late']);
  });

  it('are limited to 500, and their reasons to 300 characters', () => {
    const evictions = createEvictionTracker();
    for (let pod = 0; pod < 501; pod++) evictions.refuse('a', `pod-${pod}`, 'x'.repeat(301), pod);
    expect(evictions.left()).toHaveLength(500);
    expect(evictions.left()[0]?.reason).toHaveLength(300);
  });

  it('are ignored if their name is too long for Kubernetes', () => {
    const evictions = createEvictionTracker();
    evictions.recordRequest('a', 'x'.repeat(600), 1);
    expect(evictions.left()).toEqual([]);
  });
});
