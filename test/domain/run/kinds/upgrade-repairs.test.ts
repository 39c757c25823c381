import { describe, expect, it } from 'vitest';
import { hasOldEtcd, upgradeStepDefinition } from '../../../../source/domain/run/kinds/upgrade.ts';
import { shouldDrainForRepair } from '../../../../source/domain/run/machine/installation.ts';
import { getCurrentStep } from '../../../../source/domain/run/machine/transitions.ts';
import type {
  NodeObservation,
  RunNodeState,
  RunPlanNode,
  RunState,
  StepAttempt,
} from '../../../../source/domain/run/types.ts';
import {
  before,
  exit,
  newVersion,
  oldVersion,
  rolledBack,
  runNode,
  runPlan,
  silent,
  unchanged,
  upgraded,
  working,
} from '../run-lab.ts';
import { runWith } from '../state-lab.ts';

const { judge, canRetry, canRollBack } = upgradeStepDefinition;
const node = runNode('m1mac', '10.0.0.3');
const turnOf = (run: RunState) => getCurrentStep(run) ?? expect.unreachable();
const runOf = (planned: Partial<RunPlanNode>, own: Partial<RunNodeState> = {}) =>
  runWith(runPlan({ nodes: [{ ...node, ...planned }] }), [{ before, ...own }]);
const sameVersion = { toVersion: oldVersion };
const rollback = { action: 'rollback' } as const;

it.each<[string, string, NodeObservation, Partial<RunPlanNode>, Partial<StepAttempt>]>([
  ['not well', 'etcd', { ...upgraded, member: 'gone' }, {}, {}],
  ['upgraded', '', { ...upgraded, member: 'gone' }, { role: 'worker' }, {}],
  ['upgraded', '', { ...upgraded, extensions: null }, { extensions: [] }, {}],
  ['upgraded', '', rolledBack, sameVersion, {}],
  ['upgraded', '', rolledBack, { ...sameVersion, schematic: null }, {}],
  ['not as planned', 'cccc', { ...rolledBack, schematic: 'cccc' }, { ...sameVersion, schematic: 'bbbb' }, {}],
  ['not well', 'schematic is unknown', { ...upgraded, schematic: null, cordoned: true }, {}, {}],
  ['rolled back', `next boot starts ${newVersion}`, { ...rolledBack, defaultVersion: newVersion }, {}, {}],
  ['rolled back', 'again$', rolledBack, {}, {}],
  ['untouched', '', { ...unchanged, version: null }, {}, {}],
  ['installed, not rebooted', 'cordoned', { ...unchanged, cordoned: true }, {}, { installed: 'yes' }],
  ['not as planned', 'next boot', { ...rolledBack, defaultVersion: newVersion }, {}, rollback],
  ['not as planned', 'not rolled back', unchanged, {}, rollback],
  ['rolled back', 'as chosen', { ...rolledBack, schematic: null }, { ...sameVersion, schematic: null }, rollback],
  ['does not answer', '', silent, {}, rollback],
  ['on its way', 'has not rebooted', { ...unchanged, version: newVersion }, {}, {}],
  ['on its way', 'installer continues', { ...unchanged, isInstalling: true }, {}, {}],
  ['perhaps installed', 'whether it rebooted', { ...unchanged, bootId: null, bootMarker: null }, {}, {}],
  ['perhaps installed', 'was installed', unchanged, {}, { installed: 'not known' }],
  ['not well', 'kubelet', { ...unchanged, servicesDown: ['kubelet'] }, {}, {}],
  ['not as planned', 'new schematic', rolledBack, sameVersion, rollback],
  ['not as planned', 'not rolled back', unchanged, {}, { ...rollback, installed: 'not known' }],
])('the verdict is "%s" (%s)', (condition, reason, now, planned, more) => {
  const step = working((run) => run.end(exit(1), 'no')).state().step ?? expect.unreachable();
  const verdict = judge({ ...turnOf(runOf(planned)), before, now, step: { ...step, ...more } });
  expect([verdict.condition, verdict.reasons.join()]).toEqual([condition, expect.stringMatching(reason)]);
});

it.each<[string, boolean, boolean, Partial<RunPlanNode>, Partial<RunNodeState>]>([
  ['runs the wrong image of the new version', true, true, {}, { condition: 'not as planned', observation: upgraded }],
  ['would boot a third version', true, false, {}, { observation: { ...rolledBack, defaultVersion: 'v1.12.0' } }],
  ['counts as rolled back', false, false, {}, { condition: 'rolled back', observation: upgraded }],
  ['was never seen', true, false, sameVersion, {}],
])('a node that %s may be retried: %s, and rolled back: %s', (_, isRetried, isRolledBack, planned, own) => {
  const run = runOf(planned, { condition: 'not well', ...own });
  expect([canRetry?.(turnOf(run)), canRollBack?.(run, turnOf(run))]).toEqual([isRetried, isRolledBack]);
});

describe('a rollback across minors of etcd', () => {
  it.each<[boolean, Partial<RunPlanNode>, Partial<RunNodeState>]>([
    [true, {}, { starts: 1, condition: 'untouched' }],
    [true, {}, { starts: 1, condition: 'rolled back' }],
    [false, {}, { starts: 1, condition: 'not well' }],
    [false, { address: node.address }, {}],
    [false, { image: null }, {}],
  ])('is possible (%s) beside the control plane %j in the state %j', (expected, planned, other) => {
    const plan = runPlan({ etcdMinor: 'changes', nodes: [{ ...runNode('intel', '10.0.0.2'), ...planned }, node] });
    const run = runWith(plan, [other, { starts: 1, condition: 'not well', observation: upgraded }]);
    expect(canRollBack?.(run, turnOf(run))).toBe(expected);
  });

  it.each([
    [oldVersion, null],
    ['dev', { from: oldVersion }],
    [oldVersion, { from: 'dev' }],
  ])('does not count on %s in the step %j', (version, step) => {
    expect(hasOldEtcd(version, step)).toBe(false);
  });
});

it.each([
  [unchanged, true],
  [null, false],
])('the reboot after an installation drains only a node that is known to take pods', (observation, isDrained) => {
  const command = { ...node.command, command: ['upgrade', '--drain-timeout', '9m', '--wait', '--debug'] };
  expect(shouldDrainForRepair(turnOf(runOf({ command }, { observation })))).toEqual(isDrained);
});
