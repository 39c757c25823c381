import { describe, expect, it } from 'vitest';
import { summarizeEtcd } from '../../../../source/domain/cluster/etcd/etcd.ts';
import { listAvailableChoices } from '../../../../source/domain/run/choices/choices.ts';
import { findBlockersAfterDrain, listHealedBlockers } from '../../../../source/domain/run/drain/storage-wait.ts';
import { initRunState } from '../../../../source/domain/run/machine/state-machine.ts';
import { hasRunSucceeded, isRunComplete } from '../../../../source/domain/run/machine/transitions.ts';
import { getActiveOverrides } from '../../../../source/domain/run/preflight/overrides.ts';
import { getOverrideObsoleteFlags } from '../../../../source/domain/run/preflight/recheck.ts';
import {
  buildProblemBaseline,
  listNewProblems,
  listServiceBlockers,
} from '../../../../source/domain/run/verify/final-check.ts';
import type { DataDamage } from '../../../../source/domain/storage/types.ts';
import { failingContact, ok } from '../../../helpers/nodes.ts';
import { controlPlanes, makeInput, membersOf, workers } from '../../../helpers/plans.ts';
import { acceptedWith, degraded, vault } from '../../../state/run/storage-world.ts';
import { powerPlan, reset } from '../power-lab.ts';
import { planFrom } from '../preflight/recheck-lab.ts';
import { drive, exit, foundAt, nodesOfLab, runNode, runPlan, upgraded, working } from '../run-lab.ts';

const plan = runPlan({ nodes: nodesOfLab.slice(0, 1), baseline: [] });
const faulted: DataDamage = { ...degraded('photos'), severity: 'unavailable' };

function afterLastNode() {
  const run = working(({ end, see }) => {
    end(exit(0), 'yes');
    see(upgraded);
  }, plan);
  const find = (problems: readonly string[], isFinal: boolean) =>
    run.send({ type: 'cluster checked', ticket: run.state().ticket, problems, isFinal });
  return { ...run, find };
}

describe('after the last node', () => {
  it.each([
    [[], true],
    [['photos is faulted'], false],
  ])('the run completes, and succeeds only if the final check finds no problems: %j', (problems, isSuccess) => {
    const run = afterLastNode();
    expect(run.effects()).toMatchObject([{ type: 'final check' }]);
    run.find(problems, true);
    expect([isRunComplete(run.state()), hasRunSucceeded(run.state())]).toEqual([true, isSuccess]);
  });

  it('resuming repeats the final check, and "stop waiting" ends the run without success', () => {
    const run = afterLastNode();
    run.find(['photos is rebuilding'], false);
    expect(run.send({ type: 'resumed' }).effects).toMatchObject([{ type: 'final check' }]);
    expect(listAvailableChoices(run.state())).toEqual(['stop waiting', 'abort']);
    run.choose('stop waiting');
    expect([run.state().phase, hasRunSucceeded(run.state())]).toEqual(['ended', false]);
  });

  it('only problems that appeared after planning are reported', () => {
    const nodes = [...controlPlanes(3), ...workers(2)];
    const silent = (count: number) =>
      makeInput({
        nodes: nodes.map((node, at) => (at < 5 - count ? node : { ...node, contact: failingContact(3) })),
      });
    const { state } = initRunState({ ...plan, baseline: buildProblemBaseline(silent(1)) });
    expect([1, 2].map((count) => listNewProblems(state, silent(count)).map(({ text }) => text))).toEqual([
      [],
      ['w-1 is not responding'],
    ]);
  });
});

describe('a problem that a plan may already have had', () => {
  const well = makeInput({ nodes: controlPlanes(3) });
  const address = well.nodes[1]?.address ?? '';
  const withSecondNode = (facts: object, more = {}) => ({
    ...well,
    nodes: well.nodes.map((node, at) => (at === 1 ? { ...node, ...more, facts: { ...node.facts, ...facts } } : node)),
  });
  const withServers = (apiServers: typeof well.survey.cluster.apiServers) => ({
    ...well,
    survey: { ...well.survey, cluster: { ...well.survey.cluster, apiServers } },
  });
  const withServer = (state: 'serving' | 'down' | 'unknown') =>
    withServers(ok([{ name: 'cp-2', address, state, reason: 'refused' }]));
  const withService = (id: string, state: string, health: string, message = '', more = {}) =>
    withSecondNode({ services: ok([{ id, state, health, message, changedAt: null }]) }, more);
  const plannedAt = (before: typeof well) =>
    initRunState({ ...plan, nodes: [runNode('cp-2', address)], baseline: buildProblemBaseline(before) }).state;
  const listTexts = (before: typeof well, after: typeof well) =>
    listNewProblems(plannedAt(before), after).map(({ text }) => text);
  const next = runNode('cp-1', '10.0.9.1');

  it.each([
    ['cp-2 is not ready in Kubernetes', withSecondNode({ kubernetes: ok({ ready: false }) })],
    ['the API server of cp-2 is not serving: refused', withServer('down')],
    [expect.stringContaining('member'), { ...well, etcd: { ...well.etcd, members: [], list: 'failed' as const } }],
  ])('is reported only if it is new: %s', (text, broken) => {
    expect(listTexts(withServer('serving'), broken)).toEqual([text]);
    expect(listTexts(broken, broken)).toEqual([]);
  });

  it('is not reported for an API server whose state was or is unknown', () => {
    expect(listTexts(withServers({ status: 'loading' }), withServer('down'))).toEqual([]);
    expect(listTexts(withServer('serving'), withServer('unknown'))).toEqual([]);
  });

  it('is reported once for a node that takes its API server with it', () => {
    const dead = { ...withServer('down'), nodes: withSecondNode({}, { contact: failingContact(3) }).nodes };
    expect(listTexts(withServer('serving'), dead)).toEqual(['cp-2 is not responding']);
  });

  it.each([
    ['kubelet', 'Failed', '?', 1],
    ['kubelet', 'Running', 'Fail', 1],
    ['kubelet', 'Running', 'OK', 0],
    ['kubelet', 'Preparing', 'Fail', 0],
    ['ext-tailscale', 'Failed', '?', 0],
  ])('blocks the next node if it is a core service that has broken since: %s %s %s', (id, state, health, count) => {
    const now = withService(id, state, health);
    expect(listServiceBlockers(plannedAt(well), next, now)).toHaveLength(count);
    expect(listServiceBlockers(plannedAt(now), next, now)).toEqual([]);
  });

  it('blocks nothing on a node that is silent, or whose own step has failed', () => {
    const run = plannedAt(well);
    const failed = { ...run, nodes: run.nodes.map((one) => ({ ...one, starts: 1, state: 'failed' as const })) };
    expect(listServiceBlockers(failed, next, withService('kubelet', 'Failed', '?'))).toEqual([]);
    expect(
      listServiceBlockers(run, next, withService('kubelet', 'Failed', '?', '', { contact: failingContact(3) })),
    ).toEqual([]);
  });

  it.each([
    ['etcd', 'controlplane', 1],
    ['etcd', 'worker', 0],
    ['kubelet', 'controlplane', 0],
  ] as const)(
    'blocks although it is old only if it is a timeout that risks the quorum: %s before a %s',
    (id, role, count) => {
      const slow = withService(id, 'Running', 'Fail', 'Health check failed: context deadline exceeded');
      expect(listServiceBlockers(plannedAt(slow), { ...next, role }, slow)).toHaveLength(count);
    },
  );
});

describe('a control plane without an etcd member', () => {
  const planes = controlPlanes(3);
  const all = [...planes, ...workers(1)];
  const dead = all.map((node) => (node === planes[2] ? { ...node, contact: failingContact(3) } : node));
  const withMembers = (count: number, nodes = all) =>
    makeInput({ nodes, etcd: summarizeEtcd(nodes, ok(membersOf(planes.slice(0, count)))) });

  it.each([
    ['is reported, although the run left it out', withMembers(3), withMembers(2), ['cp-3 is not an etcd member']],
    ['is fine if it had none before the run', withMembers(2), withMembers(2), []],
    ['is fine if it was dead before the run', withMembers(3, dead), withMembers(2, dead), []],
  ])('%s', (_, before, after, texts) => {
    const { state } = initRunState({ ...plan, nodes: [], baseline: buildProblemBaseline(before) });
    expect(listNewProblems(state, after).map(({ text }) => text)).toEqual(texts);
  });

  it.each([
    [plan.task, 1],
    [powerPlan(reset).task, 0],
  ] as const)('counts unless the run has removed it: %j', (task, count) => {
    const nodes = plan.nodes.map((node) => ({ ...node, address: planes[2]?.address ?? '' }));
    const state = { ...afterLastNode().state(), plan: { ...plan, nodes, task } };
    expect(listNewProblems(state, withMembers(2))).toHaveLength(count);
  });
});

describe('an override', () => {
  const nodes = controlPlanes(3);
  const override = {
    check: 'api-servers',
    address: nodes[1]?.address ?? '',
    key: 'last-api-server',
  } as const;

  it('expires once the check no longer finds its blocker', () => {
    const planned = planFrom({ nodes });
    const { state } = initRunState({ ...planned, choices: { ...planned.choices, overrides: [override] } });
    const isOverWith = (...states: readonly ('serving' | 'down')[]) => {
      const input = makeInput({ nodes });
      const servers = states.map((one, at) => ({
        name: `cp-${at + 1}`,
        address: nodes[at]?.address ?? '',
        state: one,
        reason: '',
      }));
      const cluster = { ...input.survey.cluster, apiServers: ok(servers) };
      return getOverrideObsoleteFlags(state, { ...input, survey: { ...input.survey, cluster } });
    };
    expect([isOverWith('down', 'serving', 'down'), isOverWith('serving', 'serving', 'down')]).toEqual([
      [false],
      [true],
    ]);
  });

  it('of a degraded volume lasts while the volume is detached, and ends once it is healthy', () => {
    const damage = degraded('photos');
    const { state } = initRunState({ ...plan, ...acceptedWith(vault({ damages: [damage] })) });
    const countHealed = (...damages: DataDamage[]) =>
      listHealedBlockers(state, { readings: [vault({ damages })], node: 'm1mac' }).length;
    expect([
      countHealed({ ...damage, key: 'detached', severity: 'notice', dormantKey: damage.key }),
      countHealed(),
    ]).toEqual([0, 1]);
  });

  it('no longer applies to the run once it has expired', () => {
    const run = drive({ ...plan, choices: { ...plan.choices, overrides: [override] } });
    run.send({ type: 'prepared', problems: [], snapshot: null, ticket: run.state().ticket });
    const address = '10.0.0.3';
    const { ticket } = run.state();
    run.send({
      type: 'checked',
      address,
      ticket,
      blocked: [],
      found: foundAt(address),
      endedOverrides: [override],
    });
    expect(getActiveOverrides(run.state().plan)).toEqual([]);
  });
});

describe('the storage check after a drain', () => {
  const lostOn = (...nodes: readonly string[]): DataDamage => ({
    ...degraded('photos', nodes.length),
    lostCopyNodes: nodes,
  });

  function counts(
    damage: DataDamage,
    accepted: readonly DataDamage[] = [],
    onlyCopies: readonly string[] = [],
  ): boolean {
    const run = drive({ ...plan, ...acceptedWith(vault({ damages: accepted })) });
    run.send({ type: 'prepared', problems: [], snapshot: null, ticket: run.state().ticket });
    run.send({ type: 'storage whole', ticket: run.state().ticket });
    run.toQuestion({ onlyCopies });
    run.confirm();
    return findBlockersAfterDrain(run.state(), { readings: [vault({ damages: [damage] })], node: 'm1mac' }).length > 0;
  }

  it('ignores damage that the drain itself caused', () => {
    expect(counts(lostOn('m1mac'))).toBe(false);
    expect(counts(degraded('photos'))).toBe(false);
    expect(counts(lostOn('m1mac', 'intel'), [lostOn('intel')])).toBe(false);
    expect(counts(faulted, [], ['photos'])).toBe(false);
  });

  it('reports failures on other nodes, unavailable data and an unknown state', () => {
    expect(counts(lostOn('m1mac', 'intel'))).toBe(true);
    expect(counts(faulted)).toBe(true);
    expect(counts({ ...degraded('photos'), problem: 'too old' })).toBe(true);
  });
});
