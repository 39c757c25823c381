import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import { type NodeRecord, nodeName } from '../../../../source/domain/cluster/nodes/node.ts';
import { buildPowerPlan } from '../../../../source/domain/power/make-power-plan.ts';
import { formatFindingWithRemedy, makeFinding } from '../../../../source/domain/preflight/finding.ts';
import type { UpgradeOverride } from '../../../../source/domain/preflight/plan.ts';
import {
  findLaterWarnings,
  getOverrideObsoleteFlags,
  recheckStep,
} from '../../../../source/domain/run/preflight/recheck.ts';
import { isMovingOverride } from '../../../../source/domain/run/preflight/recheck-input.ts';
import type { RunAction, RunNodeState, RunPlan, RunPlanNode, RunState } from '../../../../source/domain/run/types.ts';
import { homelabNodes } from '../../../helpers/cluster.ts';
import { denied, type FactOverrides, failingContact, ok, readAt } from '../../../helpers/nodes.ts';
import {
  controlPlanes,
  type InputOptions,
  makeInput,
  quietKubernetes,
  readSurvey,
  workers,
} from '../../../helpers/plans.ts';
import { askedFor, homelabPlan } from '../../../helpers/runs.ts';
import { unchanged, upgraded, working } from '../run-lab.ts';
import { runWith } from '../state-lab.ts';
import { beforeTry, planFrom, version } from './recheck-lab.ts';

const leader = '10.0.0.1';
const own = '10.0.0.2';
const next = '10.0.0.3';
/** Three control planes with these facts. The run takes the second one first. */
const planes = (...facts: readonly FactOverrides[]) =>
  [0, 1, 2].map((at) => controlPlanes(3, facts[at])[at] as NodeRecord);
const running = (talos: string) => ({ version: version(talos) });
const inKubernetes = (name: string, more: object) => ({ kubernetes: { name, ready: true, cordoned: false, ...more } });
const inStage = (stage: string, bootedAt = readAt - 86_400_000) => ({
  machineStatus: { stage, ready: true, unmetConditions: [], bootMarker: new Date(bootedAt).toISOString() },
});
const upgrade = planFrom({ nodes: planes() });
const runAt = (
  states: readonly Partial<RunNodeState>[] = [{}],
  plan: Partial<RunPlan> = {},
  more: Partial<RunState> = {},
) => runWith({ ...upgrade, ...plan }, states, more);
const recheck = (run: RunState, now: InputOptions = {}, action: RunAction = run.plan.task.kind) =>
  recheckStep(run, action, makeInput({ nodes: planes(), ...now }), 'boot-1');
const tried = { starts: 1, before: beforeTry };
const containing = (...texts: readonly string[]) => texts.map((text) => expect.stringContaining(text));
const reboot = { kind: 'reboot', mode: 'default', drain: false, overrides: [] } as const;
const shutdown = { kind: 'shutdown', force: true, overrides: [] } as const;
const overriding = (...overrides: UpgradeOverride[]) => ({ choices: { ...upgrade.choices, overrides } });
const withNode = (more: Partial<RunPlanNode>) => ({ nodes: upgrade.nodes.map((node) => ({ ...node, ...more })) });

describe('the recheck of an upgrade', () => {
  it('refuses a step that the run does not have', () => {
    expect(() => recheck(runAt([{}], {}, { at: 3 }))).toThrow(RangeError);
    expect(() => recheck(runAt(), {}, 'reset')).toThrow(RangeError);
  });

  it.each([
    [tried, true, true],
    [tried, false, false],
    [{ starts: 0, before: beforeTry }, true, false],
    [{ starts: 1 }, true, false],
    [{ starts: 1, before: { ...beforeTry, cordoned: true } }, true, false],
  ])('takes a cordon for its own only if an attempt has left it', (state, cordoned, isOwn) => {
    const { found } = recheck(runAt([state]), { nodes: planes({}, inKubernetes('cp-2', { cordoned })) });
    expect(found?.warnings.includes('cp-2 is still cordoned from the last try')).toBe(isOwn);
    expect([found?.command.command.includes('--drain=false'), found?.does]).toEqual([cordoned && !isOwn, []]);
  });

  it("knows the cordon of the same node's earlier step", () => {
    const left = { ...tried, condition: 'left cordoned', observation: { ...upgraded, cordoned: true } } as const;
    const run = runAt([left, {}], { nodes: [...upgrade.nodes.slice(0, 1), ...upgrade.nodes] });
    expect(recheck(run, { nodes: planes({}, inKubernetes('cp-2', { cordoned: true })) }).found?.warnings).toContain(
      'cp-2 is still cordoned from the last try',
    );
  });

  it.each([reboot, upgrade.task])('confirms nothing for a node that has left the cluster: $kind', (task) => {
    const { blocked, found } = recheck(runAt([tried], { task }), { nodes: planes().toSpliced(1, 1) });
    expect([blocked.length > 0, found]).toEqual([true, null]);
  });

  it.each([
    [{ toVersion: 'v1.13.8', image: 'other' }, ['the path to v1.13.8 now goes through v1.13.9']],
    [{ fromVersion: 'v1.13.1', toVersion: 'v1.13.0' }, ['now goes through']],
    [{ fromVersion: 'v1.13.0', toVersion: 'v1.13.0' }, ['newer than v1.13.0']],
    [{ toVersion: 'v1.13.1' }, ['now goes through']],
  ])('blocks if the plan of today differs: %j', (node, texts) => {
    expect(recheck(runAt([{}], withNode(node))).blocked).toEqual(containing(...texts));
  });

  it('blocks without the version', () => {
    const { blocked, found } = recheck(runAt(), { nodes: planes({}, { version: denied }) });
    expect([blocked[0], found]).toEqual(['unknown what cp-2 runs', null]);
  });

  it.each([true, false])('passes a blocked drain only if that is overridden: %s', (isOverridden) => {
    const blocked = [{ node: 'cp-2', pod: 'shop/db-0', budget: 'shop/db' }];
    const cluster = { kubernetes: ok({ ...quietKubernetes(planes()), evictable: { 'cp-2': 1 }, blocked }) };
    expect(
      recheck(runAt([{}], {}, { failedDrain: { reason: '', isOverridden } }), { cluster }).blocked.length === 0,
    ).toBe(isOverridden);
  });

  it('does not take its own image on a later node for a foreign upgrade', () => {
    const surveys = { [next]: readSurvey({ systemImages: ok([upgrade.nodes[1]?.image ?? '']) }) };
    expect(recheck(runAt(), { surveys })).toEqual(recheck(runAt()));
    const pulls = {
      [own]: { image: upgrade.nodes[0]?.image ?? '', pull: { state: 'failed', message: 'no space' } },
    } as const;
    expect(recheck(runAt(), { pulls }).blocked.join()).toContain('no space');
  });

  it.each([
    ['kubernetes', own, true],
    ['kubernetes', next, false],
    ['drain', own, false],
  ] as const)('on a retry, shows as overridden only what the user has: %s on %s', (id, address, isOverridden) => {
    const { checks } = recheck(runAt([tried], overriding({ check: id, address })), {
      nodes: planes({}, inKubernetes('cp-2', { ready: false })),
    });
    expect(checks.find((one) => one.id === 'kubernetes')?.findings).toMatchObject([{ isOverridden }]);
  });
});

describe('an override', () => {
  const flags = (run: RunState, now: InputOptions = {}) =>
    getOverrideObsoleteFlags(run, makeInput({ nodes: planes(), ...now }));

  it('lasts while its own blocker does', () => {
    const now = { nodes: planes({}, inKubernetes('cp-2', { ready: false })) };
    const key = recheck(runAt(), now).checks.find(({ id }) => id === 'kubernetes')?.findings[0]?.key;
    const one = { check: 'kubernetes', address: own } as const;
    const run = runAt(
      [{}],
      overriding(
        one,
        { ...one, key },
        { ...one, key: 'other' },
        { ...one, address: next },
        { ...one, check: 'drain' },
        { ...one, check: 'storage' },
      ),
    );
    expect(flags(run, now)).toEqual([false, false, true, true, true, false]);
    expect(flags(run, { survey: { security: loadingState } })).not.toContain(true);
  });

  it('ends once its node is done', () => {
    const now = { survey: { ephemeral: ok({ availableBytes: 1, totalBytes: 1e11 }) } };
    const overrides = overriding({ check: 'space', address: own }, { check: 'space', address: next });
    expect(flags(runAt([{}, {}], overrides), now)).toEqual([true, false]);
  });

  it('of a shutdown is judged by that plan, and stays for a node that is off', () => {
    const overrides = [own, next].map((address) => ({ check: 'quorum', address }) as const);
    const plan = { task: { ...shutdown, overrides }, nodes: upgrade.nodes.slice(0, 2) };
    expect(flags(runAt([{}], plan))).toEqual([true, false]);
    const off = {
      ...tried,
      state: 'done',
      condition: 'shut down',
      before: { ...beforeTry, memberId: '00000000000000c2' },
    } as const;
    const nodes = planes().map((node) => (node.address === own ? { ...node, contact: failingContact(3) } : node));
    expect(flags(runAt([off, {}], plan), { nodes })[0]).toBe(false);
  });
});

describe('the recheck of a power step', () => {
  const apply = { kind: 'apply', source: 'folder', trial: 60, kubernetes: false, overrides: [] } as const;

  it.each([
    ['staged', 'is staged'],
    ['on trial', 'its previous configuration'],
  ] as const)('says what a reboot does to a configuration that is %s', (condition, text) => {
    const { found } = recheck(runAt([{ condition }], { task: apply }), {}, 'reboot');
    expect([found?.command.command[0], found?.does[0]]).toEqual(['reboot', ...containing(text)]);
    expect(recheck(runAt([{ condition }], { task: apply })).found).toBeNull();
  });

  it('confirms the planned reboot of that node, and nothing else', () => {
    const task = { ...reboot, mode: 'powercycle' } as const;
    const [planned] = buildPowerPlan(makeInput({ nodes: planes() }), { task, addresses: [own], overrides: [] }).nodes;
    expect(recheck(runAt([{}], { task }))).toMatchObject({
      blocked: [],
      found: { command: planned?.command, does: planned?.does, warnings: [], before: { memberId: '00000000000000c2' } },
    });
  });

  it('only warns while Kubernetes is unknown', () => {
    const now = { nodes: planes({}, { kubernetes: denied }), cluster: { kubernetes: loadingState } };
    const { blocked, found } = recheck(runAt([{}], { task: reboot }), now);
    expect([blocked, found?.warnings.slice(-2)]).toEqual([
      [],
      containing('its pods are unknown', 'whether cp-2 is cordoned'),
    ]);
  });

  it('of a shutdown of several nodes still guards the quorum', () => {
    const nodes = planes().map((node) => (node.address === leader ? { ...node, contact: failingContact(3) } : node));
    expect(recheck(runAt([{}], { task: shutdown }), { nodes }).blocked.join()).toContain('quorum');
  });

  it.each([
    [null, 'it is full'],
    ['Free some space.', 'it is full; free some space'],
    ['Longhorn can free some', 'it is full; Longhorn can free some'],
  ])('joins a blocker and the remedy %j', (remedy, text) => {
    expect(formatFindingWithRemedy(makeFinding('blocked', 'it is full', remedy))).toBe(text);
  });
});

describe('the recheck of a repair', () => {
  it.each([
    ['v1.13.1', 'v1.13.9', 0],
    ['v1.13.1', 'v1.13.1', 1],
    ['v1.13.1', null, 1],
    ['v1.13.2', 'v1.13.9', 1],
  ])('of a node that runs %s with the default %s has %i blockers for a rollback', (talos, entry, count) => {
    const now = { nodes: planes({}, running(talos)), survey: { defaultVersion: ok(entry) } };
    expect(recheck(runAt([tried]), now, 'rollback').blocked).toHaveLength(count);
  });

  it('counts neither the node itself, a worker nor an unknown version as an old etcd', () => {
    const nodes = [...planes(running('v1.14.0'), running('v1.13.9'), { version: denied }), ...workers(1)];
    expect(recheck(runAt([tried], { etcdMinor: 'changes' }), { nodes }, 'rollback').blocked).toEqual(
      containing('the old etcd would not start'),
    );
  });

  it.each([
    ['booting', 'rollback', false],
    ['booting', 'reboot', true],
    ['upgrading', 'rollback', true],
  ] as const)('of a node that is %s blocks a %s: %s', (stage, action, isBlocked) => {
    const nodes = planes({}, { ...running('v1.13.9'), ...inStage(stage, readAt - 10_000) });
    expect(recheck(runAt([tried]), { nodes }, action).blocked.length > 0).toBe(isBlocked);
  });

  it('blocks without the version', () => {
    expect(recheck(runAt([tried]), { nodes: planes({}, { version: denied }) }, 'rollback')).toEqual({
      blocked: containing('version of cp-2 is unknown'),
      found: null,
      checks: [],
    });
  });

  it('does not stop the last API server', () => {
    const apiServers = ok(
      planes().map(
        (node) =>
          ({
            name: nodeName(node),
            address: node.address,
            reason: 'x',
            state: node.address === own ? 'serving' : 'down',
          }) as const,
      ),
    );
    expect(recheck(runAt([tried]), { cluster: { apiServers } }, 'reboot').blocked).toEqual(containing('API server'));
  });

  it.each(['reboot', 'rollback'] as const)('of a healthy node warns only that a %s does not drain it', (action) => {
    const { found } = recheck(runAt([tried]), { nodes: planes({}, running('v1.13.9')) }, action);
    expect([found?.does, found?.warnings.filter((one) => !one.startsWith('the node is not drained'))]).toEqual([
      [],
      [],
    ]);
  });
});

it.each([true, false])(
  'a repair drains through a loopback API in either mode of the jump host (forwarded: %s)',
  (isForwarded) => {
    const configuration = ok({
      installImage: null,
      extraKernelArguments: [],
      clusterEndpoint: 'https://127.0.0.1:6443',
      virtualAddresses: [],
    });
    const nodes = homelabPlan.nodes.map((node) => ({ ...node, command: askedFor(node.address).command }));
    const input = { ...makeInput({ nodes: homelabNodes, survey: { configuration } }), isForwarded };
    const run = working((one) => one.see({ ...unchanged, cordoned: false }), { ...homelabPlan, nodes }).state();
    expect(recheckStep(run, 'reboot', input, 'boot-1').found?.command.drainByRun).toBe('all');
  },
);

it.each([
  ['drain', 'budget/shop/db', true],
  ['kubernetes', 'stop-pod/shop/db', true],
  ['drain', 'pod/shop/db', false],
  ['drain', undefined, false],
  ['storage', 'budget/shop/db', false],
] as const)('an override of %s (%s) follows its pod to another node: %s', (check, key, follows) => {
  expect(isMovingOverride({ check, address: own, ...(key && { key }) })).toBe(follows);
});

describe('the question before the remaining workers', () => {
  const nodes = [...planes(), ...workers(4)];
  const plan = planFrom({ nodes });
  const names = plan.nodes.map(({ name }) => name);
  /** Asks about the node at this place in the run, while the one at `cordonedAt` is cordoned. */
  function askAt(at: number, cordonedAt: number | null) {
    const done = Array.from({ length: at }, () => ({ state: 'done' }) as const);
    const now = nodes.map((node) => {
      const kubernetes = ok({
        name: nodeName(node),
        ready: true,
        cordoned: nodeName(node) === names[cordonedAt ?? -1],
      });
      return { ...node, facts: { ...node.facts, kubernetes } };
    });
    const run = runWith(plan, [...done, {}]);
    return { ...recheck(run, { nodes: now }).found, ...findLaterWarnings(run, makeInput({ nodes: now })) };
  }

  it.each([4, 5])('shows the warning of the last worker at step %i', (at) => {
    expect(askAt(at, 6)?.laterWarnings).toMatchObject([
      { keys: [{ node: plan.nodes[6]?.address }], text: expect.stringContaining('cordoned') },
    ]);
  });

  it('leaves out a warning about a worker that is done', () => {
    expect(askAt(4, 3)?.laterWarnings).toEqual([]);
  });

  it.each([3, 6])('looks no further at step %i, where there is no row to confirm', (at) => {
    expect(askAt(at, 6)).not.toHaveProperty('laterWarnings');
  });

  it('keeps the nodes of its own warnings, if it has any', () => {
    expect(askAt(4, 4)?.folded).toMatchObject([{ keys: [{ node: plan.nodes[4]?.address }] }]);
    expect(askAt(4, null)).not.toHaveProperty('folded');
  });
});
