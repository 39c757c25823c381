import { expect, it } from 'vitest';
import { loadingState, mapLoaded } from '../../../../source/domain/base/loaded.ts';
import type { NodeRecord, TalosService } from '../../../../source/domain/cluster/nodes/node.ts';
import {
  findFaultSinceCheck,
  getBootIdToKeep,
  needsUnchangedNodes,
} from '../../../../source/domain/run/preflight/since-check.ts';
import type { RunPlan, RunState, StepAttempt } from '../../../../source/domain/run/types.ts';
import { crashedService, timedOutService } from '../../../helpers/flaps.ts';
import { ok } from '../../../helpers/nodes.ts';
import { controlPlanes, makeInput } from '../../../helpers/plans.ts';
import { powerPlan, reboot, shutdown } from '../power-lab.ts';
import { drive, runPlan } from '../run-lab.ts';

const well = controlPlanes(1)[0] ?? expect.unreachable();
const withFacts = (facts: Partial<NodeRecord['facts']>): NodeRecord => ({
  ...well,
  facts: { ...well.facts, ...facts },
});
const having = (service: TalosService) => withFacts({ services: ok([service]) });
const crashed = having(crashedService('kubelet'));
const notReady = withFacts({ kubernetes: mapLoaded(well.facts.kubernetes, (one) => one && { ...one, ready: false }) });
const rebooting = withFacts({
  machineStatus: mapLoaded(well.facts.machineStatus, (status) => ({ ...status, stage: 'rebooting' })),
});

const { etcd } = makeInput({ nodes: controlPlanes(2) });
const compare = (checked: readonly NodeRecord[], now: readonly NodeRecord[]) =>
  findFaultSinceCheck({ nodes: checked, etcd }, { nodes: now, etcd });

it.each<[string, string | null, NodeRecord, NodeRecord]>([
  ['a kubelet that has crashed', 'kubelet', well, crashed],
  ['one that waits for its image', 'kubelet', well, having({ ...crashedService('kubelet'), state: 'Preparing' })],
  ['a node that is no longer ready', 'not ready', well, notReady],
  ['a node that has begun to reboot', 'stage rebooting', well, rebooting],
  ['a reboot that the check has seen', null, rebooting, rebooting],
  ['a reboot that has ended', null, rebooting, well],
  ['a crash that the check has seen', null, crashed, crashed],
  ['a node that was not ready then', null, notReady, notReady],
  ['a health check that flaps', null, well, having(timedOutService('kubelet'))],
  ['the service of an extension', null, well, having(crashedService('ext-iscsid'))],
])('%s holds the start with %j', (_, text, checked, now) => {
  expect(compare([checked], [now])).toEqual(text && expect.stringContaining(text));
});

it('compares each node with its own earlier state, and knows nothing of one that has not been read', () => {
  const other = controlPlanes(2)[1] ?? expect.unreachable();
  const unread = withFacts({ kubernetes: loadingState, machineStatus: loadingState });
  expect(compare([crashed, other], [crashed, other])).toBeNull();
  expect(compare([other, crashed], [crashed])).toBeNull();
  expect(compare([unread], [well])).toBeNull();
  expect(compare([well], [unread])).toBeNull();
});

function confirmed(plan: RunPlan, more: Partial<RunState> = {}, step: Partial<StepAttempt> = {}): RunState {
  const run = drive(plan);
  run.toQuestion();
  run.confirm();
  const state = run.state();
  return { ...state, step: state.step && { ...state.step, isStarted: false, ...step }, ...more };
}
const install = { end: null } as StepAttempt['install'];

it.each<[string, RunState, boolean, string | null]>([
  ['an upgrade', confirmed(runPlan()), true, 'boot-1'],
  ['a reboot', confirmed(powerPlan(reboot)), false, 'boot-1'],
  ['a shutdown', confirmed(powerPlan(shutdown)), false, null],
  ['a reboot that repairs an upgrade', confirmed(runPlan(), { action: 'reboot' }), false, null],
  ['an upgrade whose installation has begun', confirmed(runPlan(), {}, { install }), false, null],
  ['an upgrade whose talosctl has started', confirmed(runPlan(), {}, { isStarted: true }), true, null],
  ['an upgrade that has stopped', confirmed(runPlan(), { phase: 'failed' }), true, null],
  ['an upgrade without a step', confirmed(runPlan(), { step: null }), true, null],
  ['a run without a node left', confirmed(runPlan(), { at: 3 }), false, null],
])('decides whether %s needs unchanged nodes, and which boot', (_, run, needsNodes, bootId) => {
  expect([needsUnchangedNodes(run), getBootIdToKeep(run)]).toEqual([needsNodes, bootId]);
});

it('holds the start for a control plane that has left etcd since the check, but not before it', () => {
  const whole = makeInput({ nodes: controlPlanes(3) });
  const without = { ...whole, etcd: { ...whole.etcd, members: whole.etcd.members?.slice(1) ?? [] } };
  expect(findFaultSinceCheck(whole, without)).toBe('cp-1 changed after the check: no longer an etcd member');
  expect([findFaultSinceCheck(without, without), findFaultSinceCheck(whole, whole)]).toEqual([null, null]);
});
