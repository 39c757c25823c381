import { describe, expect, it } from 'vitest';
import { advanceRun } from '../../../../source/domain/run/machine/state-machine.ts';
import { buildRunPage } from '../../../../source/domain/run/page/page.ts';
import { getDiagnosisKey, pendingDiagnosis } from '../../../../source/domain/run/stop/diagnosis.ts';
import type { RunEvent, RunState } from '../../../../source/domain/run/types.ts';
import { byCheck, disturbedBy } from '../../../helpers/reasons.ts';
import { afterFirstNode, causeOn, comparing, diagnosed, failedIn, failingOn, listItems } from '../overview-lab.ts';
import { rolledBack, unchanged, upgraded } from '../run-lab.ts';

const pageOf = (state: RunState, endsAtStop = false) =>
  buildRunPage({ state, turns: [], reported: null, endsAtStop }, 0);
const stopOf = (state: RunState, found = {}) => pageOf(diagnosed(state, found));
const adviceOf = (state: RunState, found = {}) => listItems(stopOf(state, found), 'what to do');
const isWatching = (state: RunState, found = {}) => stopOf(state, found).outlook !== undefined;

function disturbed() {
  const run = afterFirstNode();
  run.send(disturbedBy('ryzen stopped responding'));
  return run.state();
}

const untouched = failedIn('untouched', { observation: unchanged });
const crash = { pod: 'apps/web-1', error: 'cannot open a socket' };

describe('the text of a diagnosed stop', () => {
  it("has the doctor's cause as its headline, and the error before what follows from it", () => {
    const cause = causeOn('m1mac', { kind: 'service' });
    const stop = stopOf(failedIn('not well', {}, comparing(failingOn('m1mac'))), { cause, crash });
    expect(stop.answer).toEqual({ mood: 'failure', text: 'Stopped: kubelet is not healthy on m1mac.' });
    expect(listItems(stop, 'cause')).toEqual(['last event: exit code 1', 'apps/web on m1mac: OOMKilled']);
    expect(JSON.stringify(stop)).not.toContain('socket');
  });

  it('sends nobody to the logs of a node that has been verified since the last diagnosis', () => {
    const found = { status: 'blocked', remedy: null };
    expect(adviceOf(failedIn('upgraded'), found)).toEqual([
      'Wait a moment, while the run checks whether it can go on.',
    ]);
    expect(adviceOf(failedIn('on its way'), found)).toHaveLength(1);
  });

  it('names no node for a cause of the whole cluster', () => {
    const cause = causeOn('', { kind: 'etcd-quorum', nodes: [], text: 'etcd has no quorum', error: undefined });
    const stop = stopOf(disturbed(), { cause });
    expect(stop.answer.text).toBe('Stopped: etcd has no quorum.');
    expect(listItems(stop, 'cause')).toEqual(['ryzen stopped responding']);
  });

  it.each([
    ['a step that did not take place', untouched, /^Stopped: the upgrade of m1mac did not/],
    ['a rollback', failedIn('rolled back', { observation: rolledBack }, {}, { action: 'rollback' }), /^Rolled back/],
  ])('keeps the headline of %s, and adds the cause below', (_, state, headline) => {
    const stop = stopOf(state, { cause: causeOn('ryzen') });
    expect(stop.answer.text).toMatch(headline);
    expect(listItems(stop, 'also')).toEqual(['ryzen: kubelet failed: last event: exit code 1']);
  });

  it('has the cause as its headline if that has interrupted the step', () => {
    const cause = causeOn('ryzen', { kind: 'service' });
    const { answer } = stopOf({ ...untouched, reasons: byCheck('quorum') }, { cause });
    expect(answer.text).toBe('Stopped: kubelet is not healthy on ryzen.');
  });

  it('quotes the log of a pod that has crashed, until the run can go on', () => {
    expect(listItems(stopOf(failedIn('not well'), { crash }), 'log')).toEqual(['apps/web-1: cannot open a socket']);
    expect(listItems(stopOf(disturbed(), { crash }), 'log')).toEqual([]);
  });

  it('says that the run can go on only after the calm time, and keeps what had stopped it', () => {
    const ready = stopOf(disturbed());
    expect(ready.answer).toEqual({ mood: 'done', text: 'The run can go on: its checks pass again.' });
    expect(listItems(ready, 'cause')).toEqual(['earlier, ryzen stopped responding']);
    const passing = stopOf(disturbed(), { status: 'passing' });
    expect(passing.answer).toEqual({ mood: 'plain', text: 'Stopped, but the checks pass again.' });
    expect(listItems(passing, 'what to do')).toEqual(['Wait a minute or two, to see whether the checks keep passing.']);
    expect(stopOf(untouched).answer.mood).toBe('failure');
  });

  it('says that the run can go on after another node has interrupted a step that changed nothing', () => {
    const { reasons } = disturbed();
    expect(stopOf({ ...untouched, reasons }).answer.text).toBe('The run can go on: its checks pass again.');
    expect(stopOf({ ...untouched, reasons: byCheck('quorum') }).answer.mood).toBe('failure');
    expect(stopOf({ ...failedIn('installed, not rebooted'), reasons }).answer.mood).toBe('failure');
  });

  it('says that it is still checking, except in a pause of the user', () => {
    expect(listItems(pageOf(disturbed()), 'now')).toEqual(['Checking what can help…']);
    const run = afterFirstNode();
    run.send({ type: 'paused' });
    expect(pageOf(run.state()).facts).toEqual([]);
  });
});

describe('the advice', () => {
  const cause = causeOn('ryzen', { isUnrelated: true, commands: ['a', 'b', 'c'] });

  it.each(['checking', 'blocked'])("is the doctor's cure with two commands while the remedies are %s", (status) => {
    expect(adviceOf(disturbed(), { cause, status })).toEqual(['Read its log.', 'Run: a', 'Run: b']);
    expect(isWatching(disturbed(), { cause, status })).toBe(status === 'blocked');
  });

  it('is left out beside a recommendation', () => {
    expect(adviceOf(failedIn('not well'), { cause: causeOn('m1mac') })).toEqual([]);
  });

  it('names what blocks a remedy, unless the stop has said so', () => {
    const blocked = (...blockers: string[]) => adviceOf(disturbed(), { status: 'blocked', blockers });
    expect(blocked('ryzen stopped responding')).toEqual(['Fix that first.']);
    expect(blocked('ryzen stopped responding', 'no quorum')).toEqual(['Fix what blocks "continue": no quorum']);
  });

  it('does not promise to watch what no check can show', () => {
    const repeat = ['Fix the cause first.'];
    for (const found of [{ status: 'failed' }, { status: 'blocked', remedy: null }]) {
      expect(adviceOf(untouched, found)).toEqual(repeat);
      expect(isWatching(untouched, found)).toBe(false);
    }
  });

  it.each([
    ['does not answer', 'Check the console of m1mac.'],
    ['on its way', 'Check the console of m1mac.'],
    ['not well', 'Find the cause in the logs of m1mac.'],
  ] as const)('for a node in the condition "%s" without a known cause is: %s', (condition, advice) => {
    expect(adviceOf(failedIn(condition, { observation: unchanged }))).toEqual([advice]);
    expect(isWatching(failedIn(condition))).toBe(true);
  });
});

describe('a diagnosis', () => {
  const state = diagnosed(disturbed(), { cause: causeOn('ryzen'), crash, hadUnrelatedCause: true });
  const keptAfter = (event: RunEvent) => advanceRun(state, event).state.diagnosis;

  it('ends with its stop, and with the turn of its node', () => {
    expect(keptAfter(disturbedBy('more'))).toBe(state.diagnosis);
    expect(keptAfter({ type: 'continued' })).toBeUndefined();
    expect(keptAfter({ type: 'chosen', choice: 'skip', address: '10.0.0.2' })).toBeUndefined();
  });

  it('keeps only what cannot be read again after a resume', () => {
    expect(keptAfter({ type: 'resumed' })).toEqual({ ...pendingDiagnosis, crash, hadUnrelatedCause: true });
  });

  it('is ignored if it comes late', () => {
    const late = { type: 'diagnosed', ticket: state.ticket, diagnosis: pendingDiagnosis } as const;
    expect(keptAfter({ ...late, ticket: state.ticket - 1 })).toBe(state.diagnosis);
    expect(advanceRun({ ...disturbed(), phase: 'checking' }, late).state.diagnosis).toBeUndefined();
  });

  it('is news if its cause, its remedy or a blocker differs, but not if only a number does', () => {
    const base = { ...pendingDiagnosis, ...state.diagnosis, blockers: ['silent for 21 s'] };
    const isNews = (more: object) => getDiagnosisKey({ ...base, ...more }) !== getDiagnosisKey(base);
    expect(isNews({ blockers: ['silent for 35 s'] })).toBe(false);
    const causes = [{ key: 'cni' }, { nodes: [] }, { error: undefined }, { cure: 'Reboot it.' }];
    const changes = [
      ...[{ remedy: 'abort' }, { status: 'passing' }, { blockers: ['no quorum'] }, { crash: undefined }],
      ...[{ hadUnrelatedCause: false }, { cause: null }, ...causes.map((one) => ({ cause: causeOn('ryzen', one) }))],
    ];
    expect(changes.filter((one) => !isNews(one))).toEqual([]);
  });
});

describe('a repair that its checks refuse', () => {
  const refused = (action: RunState['action'], ...reasons: string[]) =>
    stopOf(failedIn('not well', {}, { ...comparing(failingOn('m1mac')), action, reasons: byCheck(...reasons) }));

  it('is explained beside the cause of the stop, and only once', () => {
    const stop = refused('rollback', 'no quorum', 'no image', 'no key');
    expect(listItems(stop, 'blocked')).toEqual([
      'The rollback cannot start: no quorum',
      'The rollback cannot start: no image',
    ]);
    expect(listItems(stop, 'cause')).toEqual(['apps/web on m1mac: OOMKilled', 'no key']);
  });

  it('is not confused with what has interrupted the step', () => {
    expect(JSON.stringify(refused('upgrade', 'no quorum'))).not.toContain('cannot start');
  });
});

it('advises to wait only if nothing but time can tell whether a fault returns', () => {
  const doubt = failingOn('m1mac', { verdict: 'settling', isInDoubt: true });
  const other = failingOn('m1mac', { verdict: 'settling', key: 'other' });
  const advise = (...differences: (typeof doubt)[]) =>
    adviceOf(failedIn('not well', {}, comparing(...differences)), { remedy: null, status: 'blocked' }).join();
  expect(advise(doubt)).toContain('Wait a few minutes');
  expect([advise(doubt, other), advise()].join()).not.toContain('Wait');
});

it('asks for nothing but patience while a node that is well again must stay so', () => {
  const advise = (state: 'settling' | 'starting') => {
    const observation = { ...upgraded, workloads: { state, problems: [] } };
    return adviceOf(failedIn('on its way', { observation }), { remedy: null, status: 'blocked' }).join();
  };
  expect(advise('settling')).toContain('Wait a few minutes');
  expect(advise('starting')).not.toContain('Wait');
});

it('takes back its recommendation once the user has chosen to end talosctl', () => {
  const stopped = diagnosed(failedIn('left cordoned', {}, {}, { end: null }), {
    remedy: 'end talosctl',
    status: 'ready',
  });
  const { state } = advanceRun(stopped, {
    type: 'chosen',
    choice: 'end talosctl',
    address: String(stopped.plan.nodes[0]?.address),
  });
  expect(state.diagnosis).toMatchObject({ remedy: null, status: 'checking' });
});

it('does not repeat a refusal that is already the first cause, and shows at most two', () => {
  const first = stopOf(failedIn('left cordoned', {}, { action: 'rollback', reasons: byCheck('no quorum') }));
  expect(listItems(first, 'cause')[0]).toBe('no quorum');
  expect(listItems(first, 'blocked')).toEqual([]);
  const many = failedIn(
    'not well',
    {},
    { ...comparing(failingOn('m1mac')), action: 'rollback', reasons: byCheck(...'abc') },
  );
  expect(listItems(stopOf(many), 'blocked')).toHaveLength(2);
});

it('advises to fix what has interrupted a step from outside, and keeps watching', () => {
  const state = failedIn('on its way', {}, { reasons: byCheck('ryzen stopped responding') });
  const found = { remedy: null, status: 'blocked' };
  expect([adviceOf(state, found), isWatching(state, found)]).toEqual([['Fix that first.'], true]);
});

it('advises waiting, not a repair, while a node that has reverted may only be starting', () => {
  const reverted = failedIn('reverted', { observation: unchanged });
  const found = { status: 'blocked', remedy: null };
  expect(adviceOf(reverted, found)).toEqual([expect.stringMatching(/^Fix the cause/)]);
  expect(adviceOf(reverted, { ...found, starting: ['m1mac'] })).toEqual(['Give m1mac a few minutes to start.']);
});

it('advises waiting for a starting node only if it has stopped the run', () => {
  const state = { ...disturbed(), disturbances: [{ key: null, origin: 'cluster', node: 'ryzen', text: '' }] as const };
  const found = { status: 'blocked', remedy: 'continue', blockers: ['a gate'] };
  expect(adviceOf(state, { ...found, starting: ['intel', 'ryzen'] })).toEqual(['Give ryzen a few minutes to start.']);
  expect(adviceOf(state, { ...found, starting: ['intel'] })).toEqual(['Fix what blocks "continue": a gate']);
});

it('advises waiting for any other node that is starting if the disturbance names none', () => {
  const found = { status: 'blocked', remedy: 'continue', blockers: ['a gate'], starting: ['intel', 'ryzen'] };
  expect(adviceOf(disturbed(), found)).toEqual(['Give ryzen a few minutes to start.']);
});

it('advises no waiting if the run ends at its stop', () => {
  const doubt = failedIn('not well', {}, comparing(failingOn('m1mac', { verdict: 'settling', isInDoubt: true })));
  const states = [
    diagnosed(doubt, { remedy: null, status: 'blocked' }),
    diagnosed(disturbed(), { remedy: 'continue', status: 'passing' }),
  ];
  for (const state of states) {
    expect(listItems(pageOf(state), 'what to do')).toEqual([expect.stringMatching(/^Wait/)]);
    expect(listItems(pageOf(state, true), 'what to do')).toEqual([]);
    expect(pageOf(state, true).outlook).toBeUndefined();
  }
});

it.each(['blocked', 'passing', 'ready'])('names the holder of the lease at a stop whose remedy is %s', (status) => {
  const leaseHolder = { identity: 'admin@laptop_1a2b', node: 'ryzen', since: 0, until: 1 };
  const page = stopOf(disturbed(), { remedy: 'continue', status, leaseHolder });
  expect(listItems(page, 'now')).toContain("admin@laptop is changing ryzen, and holds the cluster's lease.");
});
