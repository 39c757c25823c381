import { describe, expect, it } from 'vitest';
import { formatUnboundStep } from '../../../../source/domain/advice/actions.ts';
import { lookWithTalosTui } from '../../../../source/domain/advice/steps.ts';
import type { Application } from '../../../../source/domain/apps/types.ts';
import type { FindingGroup } from '../../../../source/domain/doctor/causes/finding-groups.ts';
import { findCrashedPod, findRootCause } from '../../../../source/domain/run/stop/root-cause.ts';
import type { RunPlanNode } from '../../../../source/domain/run/types.ts';
import { afterFirstNode, failedIn } from '../overview-lab.ts';
import { powerPlan, shutdown } from '../power-lab.ts';
import { nodesOfLab, runPlan } from '../run-lab.ts';

const begunAt = 1_000_000;
const [changed, untouched] = nodesOfLab as [RunPlanNode, RunPlanNode];

function group(name: string, node: RunPlanNode | null, more = {}, ...effects: string[]) {
  const cause = { name, key: name, text: `${name} is broken`, next: `Fix ${name}.`, since: begunAt + 1, ...more };
  const follows = effects.map((effect) => ({ finding: { name: effect } }));
  return { cause, each: [cause], follows, nodes: node ? [node.name] : [], addresses: node ? [node.address] : [] };
}

const find = (groups: readonly object[], state = failedIn('not well'), controlPlanes = 3) =>
  findRootCause(state, {
    showSteps: (steps) => ({ commands: steps.map(formatUnboundStep), blocker: null }),
    groups: groups as FindingGroup[],
    controlPlanes: ['m1mac', 'intel', 'ryzen'].slice(0, controlPlanes),
    begunAt,
  });

describe('findRootCause', () => {
  it("gives the doctor's first cause with its error, its cure and its commands", () => {
    const evidence = [
      { key: 'cause', label: 'state', text: 'is broken' } as const,
      { label: 'last event', text: 'exit code 1' },
    ];
    const kubelet = group(
      'service',
      changed,
      { evidence, steps: [lookWithTalosTui('one'), lookWithTalosTui('two')] },
      'pods',
      'kubernetes',
    );
    expect(find([kubelet, group('cni', changed)])).toEqual({
      ...{
        key: 'service',
        kind: 'service',
        nodes: ['m1mac'],
        text: 'service is broken',
        error: 'last event: exit code 1',
      },
      ...{ cure: 'Fix service.', commands: ['talos-tui one', 'talos-tui two'], isUnrelated: false },
    });
  });

  it('hides secrets in what it quotes, and quotes no hint about a silent machine', () => {
    const evidence = [{ label: 'log', text: 'login failed: password=hunter2hunter2' }];
    expect(JSON.stringify(find([group('cni', changed, { evidence, text: 'token=hunter2hunter2' })]))).not.toContain(
      'hunter2',
    );
    expect(find([group('access', null, { evidence, topic: { kind: 'silence' } })])).not.toHaveProperty('error');
    expect(find([group('not-responding', changed, { evidence })])).not.toHaveProperty('error');
  });

  it('records why the last request to a silent machine failed', () => {
    expect(find([group('not-responding', changed, { kindDetails: 'EOF' })])?.kindDetails).toBe('EOF');
  });

  it.each([
    ['blocks a plan', group('stage', changed), true],
    ['has a guard', group('kubernetes', changed), true],
    ['has no known start', group('kubernetes', changed, { since: null }), true],
    ['began just before the run, by the clock of its node', group('cni', changed, { since: begunAt - 60_000 }), true],
    ['is older than the run', group('cni', changed, { since: begunAt - 60_001 }), false],
    ['only warns', group('extension', changed, {}, 'pods'), false],
    ['is one that clusters live with', group('two-nodes', changed), false],
    ['is unknown', group('unknown', changed, {}, 'kubernetes'), false],
    ['has only unknown effects', group('memory', changed, {}, 'unknown'), false],
    ['is about an application', group('application', null), false],
  ])('knows whether a problem that %s can have stopped the run', (_, one, isCause) => {
    expect(find([one]) !== null).toBe(isCause);
  });

  it.each([
    ['is on a changed node', group('cni', changed), false],
    ['is about the whole cluster', group('api-down', null), false],
    ['is that the changed API server is down', group('api-down', null, { concerns: [changed.address] }), false],
    ['is that an untouched API server is down', group('api-down', null, { concerns: [untouched.address] }), true],
    ['is on an untouched node', group('cni', untouched), true],
    ['is on both', { ...group('cni', changed), addresses: [changed.address, untouched.address] }, true],
    ['is that a changed node is silent', group('not-responding', changed), true],
    ['is a removed etcd member', group('etcd-member', changed, { key: 'etcd:removed' }), true],
    ['is an etcd learner', group('etcd-join', changed, { key: 'etcd:learner' }), true],
    ['is an etcd that has not joined', group('etcd-join', changed, { key: 'etcd:member' }), false],
    ['is a wrong clock', group('clock', changed, {}, 'kubernetes'), true],
    ['is a shutdown', group('stage', changed, { topic: { kind: 'shutdown' } }), true],
    [
      'needs a wipe',
      group('cni', changed, { steps: [{ action: 'wipe', node: changed, partition: 'ETCD', isGraceful: false }] }),
      true,
    ],
  ])('knows whether going back can help if the cause %s', (_, one, isUnrelated) => {
    expect(find([one])?.isUnrelated).toBe(isUnrelated);
  });

  it('counts a node that an earlier run has upgraded as changed', () => {
    const state = failedIn(
      'not well',
      {},
      { plan: runPlan({ upgradedBefore: [{ ...untouched, kubernetesName: null, bootedAt: null, takesPods: true }] }) },
    );
    expect(find([group('cni', untouched)], state)?.isUnrelated).toBe(false);
  });

  it('passes over a node that the run has shut down, but not one that still waits for that', () => {
    const state = { ...afterFirstNode().state(), plan: powerPlan(shutdown) };
    expect(find([group('not-responding', changed), group('not-responding', untouched)], state)?.nodes).toEqual([
      'intel',
    ]);
  });

  it('names the only control plane if no machine responds', () => {
    const silence = group('access', null, { topic: { kind: 'silence' } });
    expect([1, 3].map((count) => find([silence], failedIn('not well'), count)?.nodes)).toEqual([['m1mac'], []]);
    expect(find([group('access', null)], failedIn('not well'), 1)?.nodes).toEqual([]);
  });

  it('does not blame the connection if the only control plane has not come back', () => {
    const groups = [group('access', null), group('not-responding', changed)];
    expect(find(groups, failedIn('does not answer'), 1)?.key).toBe('not-responding');
    expect(find(groups, failedIn('does not answer'), 3)?.key).toBe('access');
    expect(find(groups, failedIn('not well'), 1)?.key).toBe('access');
  });

  it.each(['other-secrets', 'maintenance'])('says why the only control plane refuses the talosconfig: %s', (kind) => {
    const { cause: finding, nodes, addresses } = group(kind, changed);
    const access = { ...group('access', null), follows: [{ finding, nodes, addresses }] };
    expect(find([access], failedIn('does not answer'), 1)).toMatchObject({ kind, nodes: ['m1mac'], isUnrelated: true });
  });
});

describe('findCrashedPod', () => {
  const pod = (id: string, node: string, at: number | null) => ({ id, node, crash: at && { at } });
  const pods = [
    pod('apps/db-0', 'intel', 30),
    pod('apps/web-bcdfg', 'intel', 10),
    pod('apps/web-hjklm', 'intel', 20),
    pod('apps/web-npqrs', 'ryzen', 25),
    pod('apps/web-tvwxz', 'intel', null),
  ];
  const findPod = (apps: string[], blamed: string[], since = 0) =>
    findCrashedPod(
      apps.map((app) => ({ subject: { kind: 'pods', app } })),
      blamed,
      new Map([['all', { pods } as unknown as Application]]),
      since,
    )?.id;

  it('takes the latest crash of the first application, on a node that is to blame', () => {
    expect(findPod(['apps/web', 'apps/db'], ['intel'])).toBe('apps/web-hjklm');
    expect(findPod(['apps/web'], [])).toBe('apps/web-npqrs');
  });

  it('takes another application only on a node that is to blame, and no crash from before the run', () => {
    expect(findPod(['apps/other'], ['intel'])).toBe('apps/db-0');
    expect(findPod(['apps/other'], [])).toBeUndefined();
    expect(findPod(['apps/web'], [], 26)).toBeUndefined();
    expect(findPod([], ['intel'])).toBeUndefined();
  });
});

it('takes what delays a verification for the cause only on a node whose trial has reverted', () => {
  expect(find([group('bond', changed), group('memory', changed)], failedIn('reverted'))).toBeNull();
  expect(find([group('extension', changed)], failedIn('reverted'))?.kind).toBe('extension');
  expect(find([group('static-pods', changed)], failedIn('reverted'))?.kind).toBe('static-pods');
  expect(find([group('static-pods', untouched)], failedIn('reverted'))).toBeNull();
  expect(find([group('static-pods', changed)], failedIn('on its way'))).toBeNull();
});

it('takes a problem with an old date for the cause only if the run has seen its node fail', () => {
  const old = group('etcd-join', untouched, { since: 0 });
  const disturbedOn = (node: string | null) =>
    failedIn('not well', {}, { disturbances: [{ key: null, origin: 'cluster', node, text: 'is booting' }] });
  expect(find([old], disturbedOn(untouched.name))?.kind).toBe('etcd-join');
  expect([find([old], disturbedOn(changed.name)), find([old], disturbedOn(null))]).toEqual([null, null]);
});
