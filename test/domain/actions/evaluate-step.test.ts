import { describe, expect, it } from 'vitest';
import { describeStepTimeout, evaluateActionStep } from '../../../source/domain/actions/evaluate-step.ts';
import {
  createEmptyObservation,
  type EvaluationContext,
  type StepObservation,
} from '../../../source/domain/actions/observation.ts';
import { planAction } from '../../../source/domain/actions/plan-action.ts';
import type { ActionRequest } from '../../../source/domain/actions/types.ts';
import type { TalosService } from '../../../source/domain/cluster/nodes/node.ts';
import type { ServiceVerb } from '../../../source/domain/talos/service-verbs.ts';
import { memberId } from '../../helpers/nodes.ts';
import { inputOf, intel, ryzen, serviceOf, serviceRequest, status } from './lab.ts';

const startedAt = 1_000_000;

const sight = (seen: Partial<StepObservation>): StepObservation => ({
  ...createEmptyObservation(startedAt + 9000),
  answers: true,
  ...seen,
});

function judged(
  request: ActionRequest,
  now: Partial<StepObservation>,
  rest: Partial<Omit<EvaluationContext, 'now'>> = {},
) {
  const [step] = planAction(request, inputOf()).steps;
  if (!step) throw new Error('no step');
  return evaluateActionStep(request, step, {
    now: sight(now),
    before: null,
    startedAt,
    isLost: false,
    heldMs: 0,
    ...rest,
  });
}

describe('verifying a service action', () => {
  const ofKubelet = (
    verb: ServiceVerb,
    changes: Partial<TalosService>,
    rest: Partial<Omit<EvaluationContext, 'now'>> = {},
  ) => {
    const service = serviceOf('kubelet', { changedAt: startedAt + 4000, ...changes });
    return judged(serviceRequest('kubelet', verb, intel), { service }, rest);
  };

  it('confirms a restart once the service is running, healthy and has changed since the command', () => {
    expect(ofKubelet('restart', {})).toEqual({ is: 'so', text: 'kubelet is running and healthy' });
    expect(ofKubelet('restart', { changedAt: startedAt - 60_000 })).toEqual({
      is: 'not yet',
      text: 'kubelet has not changed yet: Running: Health check successful',
    });
  });

  it('ignores a change from just before the command', () => {
    const before = sight({ service: serviceOf('kubelet', { changedAt: startedAt - 1000 }) });
    expect(ofKubelet('restart', { changedAt: startedAt - 900 }, { before }).is).toBe('not yet');
    expect(ofKubelet('restart', { changedAt: startedAt + 3000 }, { before }).is).toBe('so');
  });

  it("tolerates clock skew by comparing with the node's earlier timestamp", () => {
    const offBy = -5 * 60_000;
    const before = sight({ service: serviceOf('kubelet', { changedAt: startedAt - 3_600_000 + offBy }) });
    const changes = { changedAt: startedAt + 3000 + offBy };
    expect(ofKubelet('restart', changes, { before }).is).toBe('so');
    // Who does not know whether it was taken must not take an older change for it.
    expect(ofKubelet('restart', changes, { before, isLost: true }).is).toBe('not yet');
  });

  it('relies on the state alone when the time of the last change is unknown', () => {
    expect(ofKubelet('restart', { changedAt: null }).is).toBe('so');
    // Of a command that may never have come there, that tells nothing.
    expect(ofKubelet('restart', { changedAt: null }, { isLost: true })).toEqual({
      is: 'not yet',
      text: 'kubelet is running; unknown whether it was restarted',
    });
    // It did not run before.
    expect(ofKubelet('start', { changedAt: null }, { isLost: true }).text).toBe(
      'the response was lost; checked again: kubelet was started and is running and healthy',
    );
  });

  it('waits for the first health check, however long it takes', () => {
    const unknown = { health: '?', message: 'Started task kubelet' } as const;
    expect(ofKubelet('start', unknown)).toEqual({
      is: 'not yet',
      text: 'Running: Started task kubelet; its health is still unknown',
    });
    expect(ofKubelet('start', unknown, { heldMs: 60_000 }).is).toBe('not yet');
  });

  it('shows the last event while the service is starting', () => {
    const preparing = { state: 'Preparing', health: '?', message: 'Running pre state' } as const;
    expect(ofKubelet('restart', preparing)).toEqual({ is: 'not yet', text: 'Preparing: Running pre state' });
    const ill = { health: 'Fail', message: 'connection refused' } as const;
    expect(ofKubelet('restart', ill)).toEqual({ is: 'not yet', text: 'Running: connection refused' });
  });

  it('reports a failure with the last event and how to open the log', () => {
    const failed = { state: 'Failed', health: '?', message: 'exit code 1' } as const;
    expect(ofKubelet('restart', failed)).toEqual({
      is: 'never',
      text: 'kubelet failed: exit code 1; press l for its log',
    });
    const crash = 'Error running Containerd(kubelet), going to restart forever: task "kubelet" failed: exit code 1';
    expect(ofKubelet('restart', { state: 'Waiting', message: crash })).toEqual(ofKubelet('restart', failed));
    // That failure was there before.
    expect(ofKubelet('start', { ...failed, changedAt: startedAt - 60_000 })).toEqual({
      is: 'not yet',
      text: 'kubelet has not changed yet: Failed: exit code 1',
    });
  });

  it('confirms a stop once the service has finished or failed', () => {
    const stop = serviceRequest('ext-x', 'stop', intel);
    const ofExtension = (changes: Partial<TalosService>, isLost = false) =>
      judged(stop, { service: serviceOf('ext-x', changes) }, { isLost });
    expect(ofExtension({ state: 'Finished' })).toEqual({ is: 'so', text: 'ext-x is stopped' });
    expect(ofExtension({ state: 'Finished' }, true).text).toBe(
      'the response was lost; checked again: ext-x is stopped',
    );
    expect(ofExtension({ state: 'Failed', message: 'killed' }).text).toBe('ext-x is stopped, but failed: killed');
    expect(ofExtension({ state: 'Stopping', message: 'Sending SIGTERM' })).toEqual({
      is: 'not yet',
      text: 'Stopping: Sending SIGTERM',
    });
  });

  it('uses the observed state when the response was lost', () => {
    expect(ofKubelet('restart', {}, { isLost: true })).toEqual({
      is: 'so',
      text: 'the response was lost; checked again: kubelet was restarted 4 s after the request and is running and healthy',
    });
  });

  it('keeps waiting if the node does not respond or the service is not listed', () => {
    expect(judged(serviceRequest('kubelet', 'restart', intel), { answers: false }).is).toBe('not yet');
    expect(judged(serviceRequest('kubelet', 'restart', intel), {}).text).toBe('kubelet is not listed');
  });

  it("uses the caller's log hint in the timeout message", () => {
    const last = { is: 'not yet', text: 'Preparing' } as const;
    expect(describeStepTimeout(serviceRequest('kubelet', 'restart', intel), last, 120_000, 'run: logs')).toMatch(
      /Preparing; run: logs$/,
    );
  });

  it('reports a timeout with the last known state', () => {
    const last = { is: 'not yet', text: 'Preparing: Running pre state' } as const;
    expect(describeStepTimeout(serviceRequest('kubelet', 'restart', intel), last, 120_000)).toBe(
      'not done after 2 min: Preparing: Running pre state; press l for its log',
    );
    expect(describeStepTimeout({ kind: 'disarm', address: ryzen }, last, 60_000)).toBe(
      'not done after 1 min: Preparing: Running pre state',
    );
  });
});

describe('verifying an etcd action', () => {
  const { members } = inputOf().etcd;
  const defragment = { kind: 'defragment', addresses: [intel] } as const;
  const before = sight({ status: status('intel') });
  const sized = (dbBytes: number | null) => ({ status: status('intel', { dbBytes }), members });

  it('confirms a defragmentation and reports the size once the member is healthy', () => {
    expect(judged(defragment, sized(21_000_000), { before })).toEqual({
      is: 'so',
      text: 'from 59 MB to 21 MB; the member is healthy',
    });
    expect(judged(defragment, sized(59_000_000), { before }).text).toBe(
      'done; its database is still 59 MB; the member is healthy',
    );
    expect(judged(defragment, sized(61_000_000), { before }).text).toMatch(/^done; the database grew to 61 MB/);
    expect(judged(defragment, sized(null), { before }).text).toBe('done; the member is healthy');
  });

  it('keeps waiting while the defragmented member is unhealthy or not responding', () => {
    const ill = members?.map((one) =>
      one.id === memberId('intel') ? { ...one, healthy: false, reason: 'sees no leader' } : one,
    );
    expect(judged(defragment, { ...sized(21e6), members: ill ?? null }, { before })).toEqual({
      is: 'not yet',
      text: 'its etcd member sees no leader',
    });
    expect(judged(defragment, {}, { before }).is).toBe('not yet');
    expect(judged(defragment, { ...sized(21e6), members: null }, { before }).is).toBe('not yet');
  });

  it('requires a smaller database as proof if the defragmentation response was lost', () => {
    expect(judged(defragment, sized(59e6), { before, isLost: true }).is).toBe('not yet');
    expect(judged(defragment, sized(21e6), { before, isLost: true }).text).toBe(
      'the response was lost; checked again: from 59 MB to 21 MB; the member is healthy',
    );
  });

  it('confirms a leadership handover once another member leads', () => {
    const request = { kind: 'forfeit leadership', address: ryzen } as const;
    const was = { before: sight({ leaderId: memberId('ryzen') }) };
    expect(judged(request, { members, leaderId: memberId('intel') }, was)).toEqual({
      is: 'so',
      text: 'intel is the etcd leader now',
    });
    expect(judged(request, { members, leaderId: memberId('ryzen') }, was).text).toBe('ryzen is still the leader');
    expect(judged(request, { members, leaderId: null }, was).is).toBe('not yet');
    // Nothing was seen before: then it is the member of this node that has to have let go.
    const own = { status: status('ryzen') };
    expect(judged(request, { members, leaderId: memberId('ryzen'), ...own }).text).toBe('ryzen is still the leader');
    expect(judged(request, { members, leaderId: memberId('intel'), ...own }).is).toBe('so');
    expect(judged(request, { members, leaderId: memberId('intel') }).is).toBe('not yet');
  });

  it('confirms a disarm once no alarm is active', () => {
    const request = { kind: 'disarm', address: ryzen } as const;
    const alarms = [{ memberId: memberId('intel'), alarm: 'NOSPACE' }];
    expect(judged(request, { alarms: [] }).is).toBe('so');
    expect(judged(request, { alarms }).text).toBe('still active: NOSPACE');
    expect(judged(request, { alarms: null }).is).toBe('not yet');
  });

  it('confirms a removal once the member is no longer listed', () => {
    const request = { kind: 'remove member', memberId: memberId('m1mac') } as const;
    expect(judged(request, { listed: [memberId('ryzen'), memberId('intel')] })).toEqual({
      is: 'so',
      text: 'etcd has 2 members now',
    });
    expect(judged(request, { listed: [memberId('m1mac')] }).is).toBe('not yet');
    expect(judged(request, { listed: null }).is).toBe('not yet');
  });
});

it('confirms a Node deletion once the object is no longer listed', () => {
  const request = { kind: 'delete node', name: 'm1mac' } as const;
  expect(judged(request, { nodeNames: ['ryzen'] })).toEqual({
    is: 'so',
    text: 'the Node object is deleted',
  });
  expect(judged(request, { nodeNames: ['ryzen', 'm1mac'] }).is).toBe('not yet');
  expect(judged(request, { nodeNames: null }).is).toBe('not yet');
  expect(judged(request, { nodeNames: [] }, { isLost: true }).text).toBe(
    'the response was lost; checked again: the Node object is deleted',
  );
});
