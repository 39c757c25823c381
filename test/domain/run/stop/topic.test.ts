import { describe, expect, it } from 'vitest';
import type { ReportedProgress } from '../../../../source/domain/run/machine/progress.ts';
import { describeStepCondition } from '../../../../source/domain/run/overview/condition-text.ts';
import { buildRunPage } from '../../../../source/domain/run/page/page.ts';
import { classifyStop, listTalosctlErrors } from '../../../../source/domain/run/stop/classify.ts';
import type { NodeCondition, RunState } from '../../../../source/domain/run/types.ts';
import { byCheck, disturbedBy } from '../../../helpers/reasons.ts';
import { applyPlan } from '../apply-lab.ts';
import {
  afterFirstNode,
  buildPage,
  comparing,
  diagnosed,
  failedIn,
  failingOn,
  listItems,
  reportedWith,
  stopAtGate,
} from '../overview-lab.ts';
import { newVersion, oldVersion, rolledBack, step, upgraded, working } from '../run-lab.ts';

const hasOwnFault = (state: RunState) => classifyStop(state, null)?.isNodeAtFault;

function readStop(state: RunState, reported: ReportedProgress | null) {
  const page = buildRunPage({ state, turns: [], reported }, 0);
  return {
    headline: page.answer,
    causes: listItems(page, 'cause'),
    symptoms: page.symptoms,
    advice: listItems(page, 'what to do'),
    risks: listItems(page, 'risk'),
    notes: listItems(page, 'now').filter((text) => text !== 'Checking what can help…'),
  };
}

const stopOf = (state: RunState, error?: string) => readStop(state, error === undefined ? null : reportedWith(error));
const moodOf = (state: RunState) => stopOf(state).headline.mood;
const listNames = ({ headline }: ReturnType<typeof stopOf>) => headline.text.match(/m1mac|intel/g) ?? [];

it('describes no stop while the run goes on, or after its end', () => {
  expect(classifyStop(working().state(), null)).toBeNull();
  expect(classifyStop(working((run) => run.choose('abort')).state(), null)).toBeNull();
});

describe('what the user chose is no problem:', () => {
  it('a pause, unless the cluster is disturbed or worse', () => {
    const run = afterFirstNode();
    run.send({ type: 'paused' });
    expect(stopOf(run.state())).toMatchObject({ headline: { mood: 'plain' }, causes: [], notes: [] });
    expect(moodOf({ ...run.state(), ...comparing(failingOn('m1mac')) })).toBe('failure');
    run.send(disturbedBy('etcd has lost a member'));
    expect(moodOf(run.state())).toBe('failure');
    expect(stopOf(run.state()).causes).toContain('etcd has lost a member');
  });

  it('a rollback, unless something has blocked since', () => {
    const state = failedIn('rolled back', { observation: rolledBack }, {}, { action: 'rollback' });
    expect(stopOf(state).headline).toEqual({ mood: 'done', text: expect.stringContaining(oldVersion) });
    expect(moodOf({ ...state, reasons: byCheck('quorum') })).toBe('failure');
    expect(moodOf(failedIn('rolled back', { observation: rolledBack }))).toBe('failure');
  });

  it('a rollback, which says so if it has left the node cordoned', () => {
    const headlineIn = (condition: NodeCondition) =>
      stopOf(failedIn(condition, { observation: rolledBack }, {}, { action: 'rollback' })).headline;
    expect(headlineIn('left cordoned')).toEqual({ mood: 'done', text: expect.stringContaining('still cordoned') });
    expect(headlineIn('rolled back').text).not.toContain('cordoned');
  });

  it('a revert, once it is complete', () => {
    const more = { plan: applyPlan() };
    const chosen = { isRevertChosen: true };
    expect(moodOf(failedIn('reverted', {}, more, chosen))).toBe('done');
    expect(moodOf(failedIn('reverted', {}, more))).toBe('failure');
    expect(moodOf(failedIn('reverted', { needsReboot: true }, more, chosen))).toBe('failure');
    expect(moodOf(failedIn('does not answer', {}, more, chosen))).toBe('failure');
  });

  it.each([
    [null, 'done'],
    ['a budget blocks it', 'failure'],
  ])('moving the pods back, whose problem is %j', (problem, mood) => {
    const run = stopAtGate(afterFirstNode(), failingOn('m1mac'));
    run.choose('move back');
    run.send({ type: 'moved back', problem, uncordoned: [], ticket: run.state().ticket });
    expect(moodOf(run.state())).toBe(mood);
    expect(listNames(stopOf(run.state()))).toEqual(['m1mac']);
    expect(moodOf({ ...run.state(), ...comparing(failingOn('m1mac')) })).toBe('failure');
  });

  it.each([
    ['untouched', 'plain'],
    ['perhaps installed', 'plain'],
    ['left cordoned', 'plain'],
    ['on its way', 'plain'],
    ['does not answer', 'failure'],
  ] as const)('stopping talosctl, which in the condition "%s" is a %s', (condition, mood) => {
    expect(moodOf(failedIn(condition, {}, {}, { isEndChosen: true }))).toBe(mood);
    expect(moodOf(failedIn(condition))).toBe('failure');
  });
});

describe('a worse cluster', () => {
  const headlineFor = (more: Parameters<typeof failingOn>[1]) =>
    stopOf(stopAtGate(afterFirstNode(), failingOn('m1mac', more)).state());

  it('names the node on which pods fail, the version, and the cause once in its own words', () => {
    const stop = headlineFor({});
    expect(listNames(stop)).toEqual(['m1mac']);
    expect(stop.headline).toEqual({ mood: 'failure', text: expect.stringContaining(newVersion) });
    expect(stop.causes).toEqual([failingOn('m1mac').text]);
  });

  it('is not claimed if the new version has only not been tried', () => {
    const untried = headlineFor({ subject: { kind: 'untried' }, failsOn: undefined });
    expect(untried.headline.text).toContain(newVersion);
    expect(untried.advice).toEqual([expect.stringMatching(/^To try one/)]);
  });

  it('names no version if only the image changes', () => {
    const state = stopAtGate(afterFirstNode(), failingOn('m1mac')).state();
    const plan = { ...state.plan, step: { ...step, from: newVersion } };
    expect(stopOf({ ...state, plan }).headline.text).not.toContain(newVersion);
  });

  it('names the node that has lost something, and none if no node is to blame', () => {
    expect(listNames(headlineFor({ failsOn: undefined, node: 'm1mac' }))).toEqual(['m1mac']);
    expect(listNames(headlineFor({ failsOn: undefined }))).toEqual([]);
  });

  it.each([
    [['unread'], true],
    [['unread', 'disk'], false],
    [['disk'], false],
  ] as const)('with differences about %j is called unknown: %s', (kinds, isUnknown) => {
    const run = stopAtGate(
      afterFirstNode(),
      ...kinds.map((kind) => failingOn('m1mac', { subject: { kind }, failsOn: undefined })),
    );
    expect(stopOf(run.state()).headline.text.includes('unknown')).toBe(isUnknown);
  });

  it('comes before the other faults of a degraded node, which do not repeat it', () => {
    const disk = failingOn('m1mac', { node: 'm1mac', failsOn: undefined, text: 'a disk is missing' });
    const own = { reasons: ['a disk is missing', 'etcd is down'], ownReasons: ['etcd is down'] };
    expect(stopOf(failedIn('not well', own, comparing(disk, failingOn('m1mac')))).causes).toEqual([
      'm1mac: a disk is missing',
      failingOn('m1mac').text,
      'etcd is down',
    ]);
  });

  it('comes after a service that is down on the node, which may be its cause', () => {
    const own = { observation: { ...upgraded, servicesDown: ['ext-iscsid'] } };
    expect(stopOf(failedIn('not well', own, comparing(failingOn('m1mac')))).causes).toEqual([
      'service ext-iscsid is not healthy',
      failingOn('m1mac').text,
    ]);
  });

  it('is not the cause if the node itself is silent', () => {
    const state = failedIn('does not answer', { reasons: ['timeout'] }, comparing(failingOn('m1mac')));
    expect(stopOf(state).causes).toEqual(['timeout']);
  });
});

it('does not call a stop before an untouched node a failure of its upgrade', () => {
  const run = afterFirstNode();
  run.send({ type: 'gate failed', reason: 'the gate has failed', ticket: run.state().ticket });
  expect(stopOf(run.state())).toMatchObject({
    headline: { mood: 'failure', text: expect.stringContaining('before intel') },
    causes: ['the gate has failed'],
    notes: [],
  });
});

describe('a failed step', () => {
  const own = { reasons: ['kubelet is down'] };

  it("has talosctl's error as its cause only if talosctl gave up", () => {
    expect(stopOf(failedIn('untouched', own), 'no space').causes).toEqual(['talosctl: no space', 'kubelet is down']);
    expect(stopOf(failedIn('not well', own), 'timeout').causes).toEqual(['kubelet is down', 'talosctl: timeout']);
  });

  it('has what interrupted it as its cause, and the state of the node in its row', () => {
    const state = failedIn('not well', { reasons: ['quorum', ...own.reasons] }, { reasons: byCheck('quorum') });
    expect(stopOf(state).causes).toEqual(['quorum', 'kubelet is down']);
    expect(buildPage(state).nodes[0]?.status).toBe('degraded');
  });

  it('keeps the explanation of the node’s state if something has interrupted it', () => {
    const state = failedIn('installed, not rebooted', {}, { reasons: byCheck('quorum') });
    expect(stopOf(state).notes).toEqual(['Any reboot will start v1.13.3.']);
  });

  it('has every reason of the node among its causes', () => {
    const state = failedIn('not well', { reasons: ['a', 'b', 'c', 'd', 'e'] });
    expect(stopOf(state).causes).toEqual(['a; b; c', 'd', 'e']);
  });

  it('says why Talos has rolled back, and what the next boot does', () => {
    const state = failedIn('rolled back', { observation: rolledBack });
    const { explanation } = describeStepCondition(state, 0);
    expect(stopOf(state)).toMatchObject({ causes: ['the new system did not boot'], notes: [explanation] });
  });

  it('has a note if it is only unfinished', () => {
    expect(stopOf(failedIn('on its way')).notes).toHaveLength(1);
    expect(stopOf(failedIn('not well', own)).notes).toEqual([]);
  });

  it.each([true, false])('says in the details that talosctl has reported success: %s', (isPostCheckPassed) => {
    const { symptoms } = readStop(failedIn('not well', own), { ...reportedWith('late'), isPostCheckPassed });
    expect(symptoms?.includes('talosctl missed this, and reported success')).toBe(isPostCheckPassed);
  });

  it('is a success if the node has reached its target late', () => {
    expect(moodOf(failedIn('upgraded'))).toBe('done');
  });

  it('is a problem if the rollback of a verified node is blocked', () => {
    const state = failedIn('upgraded', {}, { step: null, action: 'rollback', reasons: byCheck('quorum') });
    expect(stopOf(state)).toMatchObject({ headline: { mood: 'failure' }, causes: ['quorum'] });
  });

  it('has a different headline in each condition', () => {
    const conditions = ['untouched', 'left cordoned', 'does not answer', 'not well', 'not as planned'] as const;
    expect(new Set(conditions.map((one) => stopOf(failedIn(one)).headline.text)).size).toBe(conditions.length);
  });
});

it('puts what is wrong with a node before what could not be compared', () => {
  const text = 'its disks are not compared yet';
  const unread = {
    key: 'unread hardware',
    subject: { kind: 'unread' },
    node: 'm1mac',
    verdict: 'settling',
    text,
    extent: 0,
  } as const;
  const stoppedWith = (...reasons: string[]) =>
    failedIn('not well', { reasons, ownReasons: reasons.filter((one) => one !== text) }, comparing(unread));
  expect(stopOf(stoppedWith(text)).headline.text).toBe('Stopped: the state of the cluster is unknown.');
  expect(buildPage(stoppedWith(text)).nodes[0]?.status).toBe('not fully checked');
  expect(stopOf(stoppedWith('its etcd member is gone', text))).toMatchObject({
    headline: { text: 'Stopped: m1mac is degraded.' },
    causes: [expect.stringMatching(/^its etcd member is gone/)],
  });
  expect(buildPage(stoppedWith('its etcd member is gone', text)).nodes[0]?.status).toBe('degraded');
});

it('counts a fault as the node’s own only if it was changed, and all else is only unread', () => {
  const unread = {
    key: 'unread hardware',
    subject: { kind: 'unread' },
    node: 'm1mac',
    verdict: 'worse',
    text: 'unread',
    extent: 0,
  } as const;
  const own = { reasons: ['its etcd member is gone'] };
  expect(hasOwnFault(failedIn('not well', own, comparing(unread)))).toBe(true);
  expect(hasOwnFault(failedIn('not well', { ...own, starts: 0 }, comparing(unread)))).toBe(false);
  expect(hasOwnFault(failedIn('not well', own, { ...comparing(unread), phase: 'paused' }))).toBe(false);
  expect(hasOwnFault(failedIn('not well', own, comparing(unread, failingOn('m1mac'))))).toBe(false);
  expect(
    hasOwnFault(failedIn('not well', { reasons: ['unread'], ownReasons: [] }, comparing({ ...unread, node: null }))),
  ).toBe(false);
});

it('lists the errors of talosctl with their remedies', () => {
  const problems = [...reportedWith('no space left', 'free some').problems, ...reportedWith('timeout').problems];
  expect(listTalosctlErrors(problems)).toEqual(['talosctl: no space left (free some)', 'talosctl: timeout']);
  expect(listTalosctlErrors()).toEqual([]);
});

it.each([
  ['the cause', failedIn('untouched'), ['talosctl: no space', 'talosctl: timeout (wait)']],
  ['the only thing seen', failedIn('does not answer'), ['talosctl: no space', 'talosctl: timeout (wait)']],
  [
    'after an interruption',
    failedIn('untouched', {}, { reasons: byCheck('quorum') }),
    ['quorum', 'talosctl: no space (free some)', 'talosctl: timeout (wait)'],
  ],
  [
    'a consequence',
    failedIn('does not answer', { reasons: ['not responding'] }),
    ['not responding', 'talosctl: no space (free some)', 'talosctl: timeout (wait)'],
  ],
])('keeps every remedy, and gives it once, when talosctl’s first error is %s', (_, state, causes) => {
  const first = reportedWith('no space', 'free some');
  const problems = [...first.problems, ...reportedWith('timeout', 'wait').problems];
  const stop = readStop(state, { ...first, problems });
  expect(stop.causes).toEqual(causes);
  expect(JSON.stringify(stop).match(/free some/gi)).toHaveLength(1);
});

it('advises on talosctl’s error only if that is the cause', () => {
  const listAdvice = (state: RunState) => readStop(state, reportedWith('no space left', 'free some')).advice;
  expect(listAdvice(failedIn('untouched'))).toEqual(['Free some.']);
  expect(listAdvice(failedIn('does not answer', { reasons: ['not responding'] }))).toEqual([]);
});

it.each([
  ['a link of the same node', { subject: { kind: 'link' } }, true],
  ['a link that is fine', { subject: { kind: 'link' }, verdict: 'fine' }, false],
  ['a link of another node', { subject: { kind: 'link' }, node: 'intel' }, false],
  ['a label', { subject: { kind: 'node' } }, false],
  ['a controller that fails', { subject: { kind: 'log' } }, true],
] as const)('puts a settling difference before the pods that fail, if it is %s: %#', (_, changes, isFirst) => {
  const pods = {
    key: 'pod flannel',
    subject: { kind: 'DaemonSet pod' },
    node: 'm1mac',
    verdict: 'worse',
    text: 'pods',
    extent: 1,
  } as const;
  const basic = { ...pods, verdict: 'settling', text: 'basic', ...changes } as const;
  const { causes } = stopOf(failedIn('not well', {}, comparing(pods, basic)));
  expect(causes).toEqual(isFirst ? ['m1mac: basic', 'm1mac: pods'] : ['m1mac: pods']);
});

it.each([
  ['has not rebooted', null, ['talosctl is still running, and may still take m1mac down.']],
  ['has rebooted', upgraded, []],
])('says whether a talosctl that still runs is a danger to a node that %s', (_, observation, risks) => {
  expect(stopOf(failedIn('not well', { observation }, {}, { end: null })).risks).toEqual(risks);
});

it('doubts an upgraded node while its pods are not ready, and then gives no time left', () => {
  const run = afterFirstNode();
  run.send({
    type: 'compared',
    comparison: { workloads: null, differences: [failingOn('m1mac', { verdict: 'settling' })] },
  });
  const { nodes, progress } = buildPage(run.state(), { turns: [{ startedAt: 0, endedAt: 60_000 }] });
  expect(nodes[0]).toMatchObject({ mark: 'doubtful', status: 'pods are not ready here' });
  expect(progress).toEqual(['1 of 3 upgraded']);
});

it('names the version only if nothing else may be to blame', () => {
  const state = failedIn('not well', {}, comparing(failingOn('m1mac', { brief: 'apps/web fails' })));
  expect(stopOf(diagnosed(state)).headline.text).toBe('Stopped: web fails on m1mac since v1.13.3.');
  expect(stopOf(diagnosed(state, { hadUnrelatedCause: true })).headline.text).toBe('Stopped: web fails on m1mac.');
});

it('names a cordon from before the step, which only the live view knows', () => {
  const run = afterFirstNode();
  run.send(disturbedBy('ryzen stopped responding'));
  const live = { apps: null, etcdSpare: null, risks: [], blocked: [], isCordoned: true };
  expect(listItems(buildPage(run.state(), { live }), 'now')).toEqual(['intel is cordoned.']);
});

it('leaves the etcd member of a silent node to the details', () => {
  const reasons = [
    { key: 'silent pi', origin: 'cluster', node: 'pi', text: 'pi stopped responding' },
    { key: 'member pi', origin: 'cluster', node: 'pi', text: 'the etcd member of pi is no longer healthy' },
  ] as const;
  const state = { ...afterFirstNode().state(), phase: 'paused', reasons, disturbances: reasons } as const;
  expect(stopOf(state)).toMatchObject({ causes: [reasons[0].text], symptoms: [reasons[1].text] });
});

describe('the first line of a stop', () => {
  const since = new Date(2026, 10, 23, 14, 2, 30).getTime();
  const crashes = failingOn('m1mac', { brief: 'apps/web keeps crashing', since });
  const ofKernel = {
    ...crashes,
    subject: { kind: 'log' },
    brief: 'the kernel keeps logging errors',
    node: 'm1mac',
    failsOn: undefined,
  } as const;

  it.each([
    ['web keeps crashing on m1mac since v1.13.3', [crashes]],
    ['web keeps crashing', [{ ...crashes, failsOn: undefined }]],
    ['the kernel keeps logging errors on m1mac', [{ ...crashes, subject: { kind: 'unread' } }, ofKernel]],
    ['m1mac has a new problem since the upgrade to v1.13.3', [failingOn('m1mac')]],
  ] as const)('is "%s"', (text, differences) => {
    expect(stopOf(failedIn('not well', {}, comparing(...differences))).headline.text).toBe(`Stopped: ${text}.`);
  });

  it.each([
    ['pods', 'pods fail here'],
    ['signal', 'has a new problem'],
  ] as const)('goes with a status that says whether pods fail: %s', (kind, status) => {
    const state = failedIn('not well', {}, comparing({ ...crashes, subject: { kind } }));
    expect(buildPage(state).nodes[0]?.status).toBe(status);
  });
});
