import { describe, expect, it } from 'vitest';
import type { WarningKey } from '../../../../source/domain/preflight/warning-keys.ts';
import {
  getAutoConfirmation,
  handleChecked,
  handleConfirmed,
  listAutoConfirmedNodes,
} from '../../../../source/domain/run/machine/confirmation.ts';
import { withNodeState } from '../../../../source/domain/run/machine/transitions.ts';
import { toQuestionWarnings } from '../../../../source/domain/run/preflight/question-warnings.ts';
import type { RunPlanNode, RunState, RunTask, StateBeforeStep } from '../../../../source/domain/run/types.ts';
import type { KubernetesUpgrade } from '../../../../source/domain/upgrade-k8s/images.ts';
import { saying } from '../../../helpers/reasons.ts';
import { before, drive, foundAt, newVersion, runNode, runPlan, working } from '../run-lab.ts';

const address = '10.0.0.3';
const stateOf = (...nodes: readonly Partial<RunPlanNode>[]): RunState =>
  drive(runPlan({ nodes: nodes.map((node, at) => ({ ...runNode(`n${at}`, address), ...node })) })).state();
const check = (state: RunState, now: Partial<StateBeforeStep> = {}, blocked: readonly string[] = []): RunState =>
  handleChecked(state, { type: 'checked', address, ticket: state.ticket, blocked, found: foundAt(address, now) }).state;
const kubeTask = (upgrade: Partial<KubernetesUpgrade>): RunTask => ({
  kind: 'apply',
  source: 'upgrade',
  trial: 60,
  kubernetes: true,
  overrides: [],
  upgrade: { to: 'v1.35.0', ...upgrade },
});

const keyOf = (id: string, extent = 2): WarningKey => ({ id, node: null, extent });
const warnOf = (...ids: string[]) => toQuestionWarnings(ids.map((id) => ({ text: id, keys: [keyOf(id)] })));

describe('a checked node', () => {
  it.each<[string, Partial<RunPlanNode>, string]>([
    ['the planned image', {}, 'paused'],
    ['any image, if none is planned', { schematic: null }, 'paused'],
    ['another image', { schematic: 'bbbb' }, 'confirming'],
    ['the version that it is meant to keep', { fromVersion: newVersion }, 'confirming'],
  ])('that runs the target version with %s', (_, planned, phase) => {
    expect(check(stateOf(planned), { version: newVersion }).phase).toBe(phase);
  });

  it('may be rolled back from the target version', () => {
    expect(check({ ...stateOf({}), action: 'rollback' }, { version: newVersion }).phase).toBe('confirming');
  });

  it('is watched until its trial ends, if that must not be kept', () => {
    expect(check({ ...working().state(), action: 'keep' }, {}, ['quorum']).phase).toBe('working');
  });

  it('is not asked about despite a blocker, even if it has a command', () => {
    expect(check(stateOf({}), {}, ['quorum'])).toMatchObject({ phase: 'paused', reasons: saying('quorum') });
  });

  it.each<[string, number, RunTask, boolean]>([
    ['an attempt', 1, { kind: 'upgrade' }, true],
    ["a kubelet's drain", 0, kubeTask({ part: 'kubelet', drain: true }), true],
    ['somebody else', 0, { kind: 'upgrade' }, false],
  ])('that was cordoned by %s', (_, starts, task, isOriginalKept) => {
    const now = { cordoned: true, memberId: null };
    const configuration = { method: 'trial', from: 'a', to: 'b' } as const;
    const state = withNodeState(stateOf({ task }), { starts, before: { ...before, configuration } });
    expect(check(state, now).pendingConfirmation?.before).toEqual({
      ...before,
      ...(!isOriginalKept && now),
      configuration,
    });
  });
});

describe('one confirmation for several nodes', () => {
  const server = { task: kubeTask({ part: 'kube-apiserver' }) };
  const kubelet = { task: kubeTask({ part: 'kubelet', workersInRow: true }) };
  const worker = { ...kubelet, role: 'worker' } as const;
  const loneWorker = { ...worker, task: kubeTask({ part: 'kubelet' }) };

  it.each<[string, readonly Partial<RunPlanNode>[], readonly string[]]>([
    ['a component', [server, server, server], ['n1', 'n2']],
    ['no other component', [server, server, { task: kubeTask({ part: 'kube-scheduler' }) }], ['n1']],
    ['workers in a row', [worker, worker, kubelet], ['n1']],
    ['no worker after a control plane', [kubelet, worker], []],
    ['no workers unless chosen', [loneWorker, loneWorker], []],
    ['no Talos upgrade', [{}, {}], []],
    ['nothing after a Talos upgrade', [{}, server], []],
  ])('covers %s', (_, nodes, names) => {
    expect(listAutoConfirmedNodes(stateOf(...nodes))).toEqual(names);
  });

  const second = check({ ...withNodeState(stateOf(server, server), { state: 'done' }), at: 1, action: 'apply' });
  const warned = { pendingConfirmation: { ...foundAt(address), ...warnOf('old', 'new') } };

  it.each<[string, Partial<RunState>, boolean]>([
    ['the next node', {}, true],
    ['the first node', { at: 0 }, false],
    ['a paused run', { phase: 'paused' }, false],
    ['a reboot', { action: 'reboot' }, false],
    ['a retry', withNodeState(second, { starts: 1 }), false],
    ['the node after a skipped one', { nodes: withNodeState({ ...second, at: 0 }, { state: 'skipped' }).nodes }, false],
    ['the first warnings', warned, false],
    ['a new warning', { ...warned, accepted: [keyOf('old')] }, false],
    ['accepted warnings', { ...warned, accepted: [keyOf('old'), keyOf('new')] }, true],
    ['a warning that has grown', { ...warned, accepted: [keyOf('old'), keyOf('new', 1)] }, false],
    ['another kind of trial', { action: 'keep', plan: stateOf({}, {}).plan }, false],
  ])('is or is not reused for %s', (_, patch, isReused) => {
    expect(getAutoConfirmation({ ...second, ...patch }, true) !== null).toBe(isReused);
  });

  it('only keeps a trial while the user is away', () => {
    expect(getAutoConfirmation(second, false)).toBeNull();
    expect(getAutoConfirmation({ ...second, action: 'keep' }, false)).toEqual({
      type: 'confirmed',
      ticket: second.ticket,
      address,
      typed: 'n1',
    });
  });
});

describe('a confirmation', () => {
  const confirm = (state: RunState, typed: string) =>
    handleConfirmed(state, { type: 'confirmed', address, ticket: state.ticket, typed });

  it('needs a question and some text, even for a node without a name', () => {
    expect(confirm(stateOf({}), 'n0').effects).toEqual([]);
    expect(confirm(check(stateOf({ name: '' })), '').effects).toEqual([]);
  });

  it('of an upgrade outdates the status of the storage', () => {
    const storage = { awaited: [], overridden: [], wasNodeDown: false, isRepair: false };
    expect(confirm(check({ ...stateOf({}), storage }), 'n0').state).toMatchObject({
      storage: { wasNodeDown: true },
      accepted: [],
      reasons: [],
    });
  });

  it('counts the attempt, adds its warnings to the accepted ones, and uses up the override of a drain', () => {
    const asked = {
      ...check(stateOf({})),
      accepted: [keyOf('old')],
      pendingConfirmation: { ...foundAt(address), ...warnOf('new') },
      failedDrain: { reason: 'a budget', isOverridden: true },
    };
    expect(confirm(asked, 'n0').state).toMatchObject({
      ticket: asked.ticket + 1,
      accepted: [keyOf('old'), keyOf('new')],
      failedDrain: undefined,
      step: { isStarted: false, isSequenceDone: false, installed: 'not known' },
      nodes: [{ state: 'working', starts: 1, confirmations: 1, reasons: [] }],
    });
  });
});
