import { describe, expect, it } from 'vitest';
import type { Fact, FactLabel, Mood } from '../../../../source/domain/base/frame.ts';
import { findingNames } from '../../../../source/domain/cluster/status/finding-kinds.ts';
import { makeStopPodBlocker } from '../../../../source/domain/preflight/stop-pods.ts';
import { listFindingKeys } from '../../../../source/domain/preflight/warning-keys.ts';
import { describeGoal } from '../../../../source/domain/run/choices/goals.ts';
import { getCurrentStep } from '../../../../source/domain/run/machine/transitions.ts';
import { addTurnTime } from '../../../../source/domain/run/overview/estimate.ts';
import { toWholeFact } from '../../../../source/domain/run/page/facts.ts';
import {
  buildRunPage,
  formatFacts,
  limitFacts,
  listAllFacts,
  mergeFacts,
} from '../../../../source/domain/run/page/page.ts';
import type { LiveFacts, RunPageData, RunPageInput } from '../../../../source/domain/run/page/types.ts';
import { toQuestionWarnings } from '../../../../source/domain/run/preflight/question-warnings.ts';
import { buildRunReport } from '../../../../source/domain/run/report/report.ts';
import type { RunState } from '../../../../source/domain/run/types.ts';
import { buildObservation } from '../../../../source/domain/run/verify/health.ts';
import { appKey } from '../../../helpers/apps.ts';
import { workloadWith } from '../../../helpers/interruptions.ts';
import {
  afterFirstNode,
  askWith,
  causeOn,
  diagnosed,
  failedIn,
  failingOn,
  stopAtGate,
  workersPlan,
} from '../overview-lab.ts';
import { drive, foundAt, newVersion, oldVersion, rolledBack, unchanged, upgraded, working } from '../run-lab.ts';

const pageOf = (state: RunState, more: Partial<RunPageInput> = {}, now = 0) =>
  buildRunPage({ state, turns: [], reported: null, ...more }, now);
const itemsOf = ({ facts }: RunPageData, label: string) => facts.find((one) => one.label === label)?.items ?? [];
const seeing = (down: readonly string[] | null, more: Partial<LiveFacts> = {}) => ({
  live: {
    apps: down && { all: down, down, notReady: down, withProblem: down },
    etcdSpare: null,
    risks: [],
    blocked: [],
    ...more,
  },
});
const warningOf = (id: string) => ({ text: id, keys: [{ id, node: null, extent: 0 }] });

describe('a question', () => {
  it.each([
    [1, []],
    [0, ['etcd stops if one more node fails']],
    [-1, ['etcd will have no quorum, so the Kubernetes API will be down']],
    [undefined, ['unknown how many etcd members stay up']],
  ])('names the risk to etcd with %s members to spare', (etcdSpare, risks) => {
    const run = afterFirstNode();
    askWith(run, { etcdSpare, meanwhile: ['unknown how many etcd members stay up'], warnings: [] });
    expect(itemsOf(pageOf(run.state()), 'risk')).toEqual(risks);
  });

  it('says once that the only etcd member goes down', () => {
    const run = afterFirstNode();
    askWith(run, { etcdSpare: -1, ...toQuestionWarnings([warningOf('quorum/no-spare-member')]) });
    expect(itemsOf(pageOf(run.state()), 'risk')).toEqual(['quorum/no-spare-member']);
  });

  it('says once that a pod is stopped despite its budget', () => {
    const warningAbout = (pod: string) => {
      const blocker = makeStopPodBlocker({ pod, budget: 'shop/web', key: '' }, { name: 'intel', address: 'a' });
      return { text: blocker.reason, keys: listFindingKeys('drain', blocker) };
    };
    const run = afterFirstNode();
    const { before } = foundAt('', { stoppedPods: ['shop/web-1'] });
    askWith(run, { etcdSpare: 1, before, ...toQuestionWarnings(['shop/web-1', 'shop/web-2'].map(warningAbout)) });
    expect(itemsOf(pageOf(run.state()), 'risk')).toEqual([
      'shop/web-1 is stopped gracefully, although its disruption budget forbids that.',
      expect.stringContaining('never allows the eviction of shop/web-2'),
    ]);
  });

  it('says that an app restarts only if that may interrupt it', () => {
    const run = afterFirstNode();
    const first = (name: string) => ({ ...workloadWith(name, 'keeps running'), startsFirst: true as const });
    const forecast = [
      workloadWith('valkey', 'restarts elsewhere'),
      first('web'),
      { ...first('wiki'), caveat: 'no readiness probe' },
    ];
    askWith(run, { before: foundAt('', { forecast, isDrainedFirst: true }).before });
    expect(itemsOf(pageOf(run.state()), 'restarts')).toEqual(['valkey', 'wiki']);
  });

  it('folds a warning that was confirmed before, unless it is about data or an outage', () => {
    const run = afterFirstNode();
    const seen = ['certificate', 'storage'].map(warningOf);
    askWith(run, { etcdSpare: 1, ...toQuestionWarnings([warningOf('space'), ...seen]) });
    const page = pageOf({ ...run.state(), accepted: seen.flatMap(({ keys }) => keys) });
    expect(page.facts).toContainEqual({ label: 'risk', mood: 'warning', items: ['storage', 'space'], keep: 2 });
    expect(itemsOf(page, 'checks')).toEqual(['1 warning as before']);
  });

  it('repeats a warning of the plan only if it is grave and concerns the node', () => {
    const run = afterFirstNode();
    const own = getCurrentStep(run.state())?.node.address ?? '';
    const warnings = [
      { text: 'little space', keys: [{ id: 'space/low', node: own, extent: 0 }] },
      { text: 'last replica here', keys: [{ id: 'storage/last', node: own, extent: 0 }] },
      { text: 'last replica elsewhere', keys: [{ id: 'storage/last', node: '10.9.9.9', extent: 0 }] },
    ];
    askWith(run, { etcdSpare: 1, ...toQuestionWarnings(warnings) });
    const asked = run.state();
    const state = { ...asked, plan: { ...asked.plan, warningKeys: warnings.flatMap(({ keys }) => keys) } };
    expect(itemsOf(pageOf(state), 'risk')).toEqual(['last replica here']);
  });

  it('names what goes down and what restarts, but not what keeps running', () => {
    const run = drive();
    run.toQuestion({
      forecast: [
        workloadWith('web', 'keeps running'),
        workloadWith('api', 'restarts elsewhere'),
        workloadWith('db', 'down'),
      ],
    });
    const page = pageOf(run.state());
    expect([itemsOf(page, 'down'), itemsOf(page, 'restarts')]).toEqual([[expect.stringMatching(/^db/)], ['api']]);
  });
});

describe('a node in progress', () => {
  it.each([
    [['web'], { mood: 'plain', items: ['web (muted)'] }],
    [['web', 'db'], { mood: 'warning', items: ['db'] }],
  ])('raises no alarm for a muted application among %j', (names, fact) => {
    const run = drive();
    run.toQuestion();
    run.confirm();
    const input = seeing(
      names.map((name) => appKey(name)),
      { mutedApps: [appKey('web')] },
    );
    expect(pageOf(run.state(), input).facts.find(({ label }) => label === 'down')).toMatchObject(fact);
  });

  it.each([
    [[], ['none of your apps']],
    [[appKey('db')], ['db, until m1mac is back']],
    [
      [appKey('db'), appKey('web')],
      ['web', 'db'],
    ],
    [
      ['Deployment a/web', 'Deployment b/web'],
      ['a/web', 'b/web'],
    ],
    [null, ['unknown (Kubernetes cannot be read)']],
  ])('says what is down, the unannounced first: %j', (down, items) => {
    const run = drive();
    run.toQuestion({ forecast: [workloadWith('db', 'down'), workloadWith('web', 'keeps running')] });
    run.confirm();
    expect(itemsOf(pageOf(run.state(), seeing(down)), 'down')).toEqual(items);
  });

  it.each([
    [120, 'planned', 'm1mac has booted. Waiting for kubelet.'],
    [121, 'warning', 'm1mac is back, but its kubelet is not healthy.'],
  ])('names the service that it waits for, %i s after the boot', (seconds, mood, text) => {
    const run = working();
    run.see({ ...upgraded, ready: false, servicesDown: ['kubelet'] });
    const address = String(run.state().plan.nodes[0]?.address);
    const milestones = { address, downAt: 0, bootedAt: 1000, runningAt: 2000, verifiedAt: null, answeredAt: 0 };
    const page = pageOf(run.state(), { milestones }, 1000 + seconds * 1000);
    expect(page.answer).toMatchObject({ mood, text });
    expect(page.checklist?.[0]).toEqual({
      name: 'Talos',
      state: 'running',
      text: `${newVersion}, waiting for kubelet`,
    });
    expect(page.steps.slice(-3).map(({ name, state }) => `${name} ${state}`)).toEqual([
      'reboot done',
      'start running',
      'verify waiting',
    ]);
  });

  it('does not say "until it is back" once the node is back', () => {
    const run = drive();
    run.toQuestion({ forecast: [workloadWith('db', 'down')] });
    run.confirm();
    run.see({ ...upgraded, ready: false });
    expect(itemsOf(pageOf(run.state(), seeing([appKey('db')])), 'down')).toEqual(['db']);
  });

  it('leads with another node that has failed, until that has recovered', () => {
    const calm = working().state();
    const { name, address } = calm.plan.nodes[1] ?? expect.unreachable();
    const state: RunState = {
      ...calm,
      pauseWanted: [{ key: `silent ${name}`, origin: 'cluster', node: name, text: 'silent' }],
    };
    const page = pageOf(state, { nodeProblems: new Map([[address, 'not responding']]) });
    expect(page.answer).toMatchObject({ mood: 'warning', text: `${name} failed during m1mac’s turn.` });
    expect(page.nodes[1]).toMatchObject({ mark: 'faulty', status: 'not responding' });
    expect(pageOf(state).answer.mood).toBe('planned');
  });

  it("begins with the run's own drain", () => {
    const run = drive();
    run.toQuestion({ isDrainedFirst: true });
    run.confirm();
    const { steps, answer } = pageOf(run.state());
    expect(steps.map(({ name }) => name)).toEqual(['move pods', 'install', 'reboot', 'start', 'verify']);
    expect(answer.text).toBe('Moving the pods off m1mac.');
  });

  it('does not tick the move of the pods while it goes on beside the installation, or after it', () => {
    const run = drive();
    run.toQuestion({ isDrainedFirst: true });
    run.confirm();
    const step = run.state().step as NonNullable<RunState['step']>;
    const look = (installed: 'yes' | 'not known', endedAt: number | null, ticket = step.ticket) => {
      const install = { installed, end: installed === 'yes' ? ({ kind: 'code', code: 0 } as const) : null };
      const { steps, answer } = pageOf(
        { ...run.state(), step: { ...step, install } },
        { podMove: { ticket, endedAt } },
      );
      return [steps[0]?.state, steps[2]?.state, answer.text];
    };
    const moving = ['running', 'waiting', 'Moving the pods off m1mac.'];
    const moved = ['done', 'running', 'Checking once more before m1mac reboots, as planned.'];
    expect([look('not known', null), look('yes', null)]).toEqual([moving, moving]);
    expect([look('yes', 0), look('yes', null, step.ticket - 1)]).toEqual([moved, moved]);
  });
});

describe('a stop', () => {
  it("says what a failed drain has left beside the doctor's cause, which replaces any other check", () => {
    const reason = 'm1mac: not drained after 5 min: 1 pod has yet to stop: db/pg-1';
    const listCauses = (isDrainFailed: boolean) => {
      const run = working();
      const { step, plan } = run.state();
      run.send({
        type: 'not started',
        reason,
        isDrainFailed,
        ticket: step?.ticket ?? 0,
        address: plan.nodes[0]?.address ?? '',
      });
      return itemsOf(pageOf(diagnosed(run.state(), { cause: causeOn('intel') })), 'cause');
    };
    expect(listCauses(true)).toContain(reason);
    expect(listCauses(false)).not.toContain(reason);
  });

  it('gives the error of a failed pull once, with its remedy', () => {
    const run = drive();
    run.send({ type: 'prepared', problems: ['m1mac cannot pull a:1: no such host'], snapshot: null, ticket: 1 });
    const blockers = ['m1mac cannot pull the image: no such host; check the version'];
    const state = diagnosed(run.state(), { remedy: 'continue', status: 'blocked', blockers });
    const countErrors = (page: RunPageData) => JSON.stringify({ ...page, symptoms: [] }).match(/no such host/g)?.length;
    expect(itemsOf(pageOf(state), 'cause')).toEqual(blockers);
    expect(countErrors(pageOf(state))).toBe(1);
    expect(pageOf(state).symptoms).toEqual(['m1mac cannot pull a:1: no such host']);
  });

  it.each([
    ['on trial', 'Stopped: m1mac is still in try mode.'],
    ['on trial, without an end', 'Stopped: try mode on m1mac has lost its timeout.'],
  ] as const)('says "try mode" for the condition %j', (condition, answer) => {
    const page = pageOf(failedIn(condition));
    expect(page.answer.text).toBe(answer);
    expect(page.nodes[0]?.status).toContain('try mode');
    expect(itemsOf(page, 'cause').join()).not.toContain('trial');
  });

  it('blames no other change for a lost timeout if its own request to keep has failed', () => {
    const state = failedIn('on trial, without an end');
    const page = pageOf({ ...state, step: state.step && { ...state.step, action: 'keep' } });
    expect(page.answer.text).toBe('Stopped: the new configuration of m1mac was not kept.');
    expect(itemsOf(page, 'cause')[0]).toContain('the request to keep it failed');
  });

  const crashing = (name: string) =>
    failingOn('m1mac', {
      key: name,
      subject: { kind: 'workload', app: `apps/${name}` },
      brief: `apps/${name} keeps crashing`,
    });

  it.each([
    [['web'], 'web keeps crashing', []],
    [['web', 'api'], '2 apps fail', ['web', 'api']],
  ])('has one sentence for the apps %j', (names, clause, failing) => {
    const page = pageOf(diagnosed(stopAtGate(afterFirstNode(), ...names.map(crashing)).state()));
    expect(page.answer.text).toBe(`Stopped: ${clause} on m1mac since ${newVersion}.`);
    expect(itemsOf(page, 'failing')).toEqual(failing);
    expect(page.choices[0]).toEqual({
      choice: 'move back',
      goal: 'move the pods back',
      cost: 'to the old nodes; no reboot',
      isRecommended: true,
    });
  });

  it('moves a long cause from the answer to a fact that is never cut', () => {
    const text = 'a long cause '.repeat(8).trim();
    const state = diagnosed(stopAtGate(afterFirstNode(), crashing('web')).state(), {
      cause: causeOn('m1mac', { text, kind: 'disk-full' }),
    });
    const { answer, facts } = pageOf(state);
    expect(answer.text).toBe('Stopped: the disk is full on m1mac.');
    expect(limitFacts(facts, 0)[0]?.items[0]).toBe(text);
  });

  it('keeps a raw error out of the answer, however short it is', () => {
    const cause = causeOn('m1mac', { kind: 'not-responding', text: 'not responding: EOF', kindDetails: 'EOF' });
    const page = pageOf(diagnosed(stopAtGate(afterFirstNode(), crashing('web')).state(), { cause }));
    expect(page.answer.text).toBe('Stopped: m1mac is not responding.');
    expect(itemsOf(page, 'cause')[0]).toBe('EOF');
  });

  it('never quotes the doctor in the answer, whatever the kind of the cause', () => {
    const stopped = stopAtGate(afterFirstNode(), crashing('web')).state();
    for (const kind of [...findingNames, undefined]) {
      const page = pageOf(diagnosed(stopped, { cause: causeOn('m1mac', { kind, text: 'EOF' }) }));
      expect(page.answer.text, kind).not.toContain('EOF');
      expect([...formatFacts(listAllFacts(page)), page.symptoms].join(), kind).toContain('EOF');
    }
  });

  it('does not advise a power cycle if the node went silent before its reboot', () => {
    const run = working();
    run.see(buildObservation({ member: null }));
    run.timeIsUp();
    const page = pageOf(run.state());
    expect(page.answer.text).toBe('Stopped: m1mac is not responding.');
    expect(itemsOf(page, 'what to do').join()).not.toContain('power');
  });

  it.each([
    ['has rebooted', { ...upgraded, ready: false, servicesDown: ['kubelet'] }, `roll back to ${oldVersion}`],
    ['has not rebooted', unchanged, undefined],
  ])('offers to end talosctl and go back in one step only if the node has rebooted: it %s', (_, observation, goal) => {
    const run = working();
    run.see(observation);
    run.timeIsUp();
    const { choices } = pageOf(diagnosed(run.state(), { cause: causeOn('m1mac') }));
    expect(choices.find(({ choice }) => choice === 'rollback')?.goal).toBe(goal);
  });
});

it('has five facts at most, and moves the least important to the details', () => {
  const kept = (label: FactLabel, mood: Mood = 'plain') => toWholeFact(label, mood, [label]);
  const pick = (...more: readonly Fact[]) => {
    const programFacts = [kept('cause'), kept('down'), kept('risk'), kept('effect'), kept('restarts'), ...more];
    const { facts, moreFacts } = pageOf(working().state(), { programFacts });
    return [facts, moreFacts].map((some) => some.map(({ label }) => label).join(' '));
  };
  expect(pick({ ...kept('error', 'failure'), keep: 0 })).toEqual(['cause down restarts risk effect', 'error']);
  expect(pick(kept('then'))).toEqual(['cause down risk effect then', 'restarts']);
  expect(pick(kept('waiting'), kept('now', 'warning'))).toEqual(['cause down risk effect now', 'waiting restarts']);
  expect(pick(kept('error', 'failure'), kept('failing', 'failure'))).toEqual([
    'cause error down risk effect',
    'failing restarts',
  ]);
});

it('merges the facts of one label, with the items that must be kept first', () => {
  const risk = { label: 'risk', mood: 'warning', keep: 1 } as const;
  expect(
    mergeFacts([
      { ...risk, items: ['a', 'b'] },
      { ...risk, items: ['c', 'a'] },
    ]),
  ).toEqual([{ ...risk, items: ['a', 'c', 'b'], keep: 2 }]);
});

describe('"so far"', () => {
  const fine = { workloads: { back: 3, total: 3 }, differences: [] };
  const tried = { count: 2, shortestMs: 0, longestMs: 60_000 };
  const note = failingOn('m1mac', { verdict: 'fine', isNote: true, text: 'a probe failed' });
  const crashes = { onNew: 3, onOld: 1, mostly: null };
  const evidence = {
    network: null,
    watched: { crashes, warnings: { ...crashes, onNew: 0 }, apps: { onNew: 2, onOld: 1, down: [] } },
  };

  it.each([
    [
      'apps have run on the version',
      fine,
      tried,
      undefined,
      `done: 2 apps on ${newVersion} for up to 1 min, with no new problem`,
    ],
    ['no app has', fine, { ...tried, count: 0 }, undefined, `plain: No application runs on ${newVersion} yet.`],
    ['that is unknown', fine, undefined, undefined, 'done: the apps run as before'],
    ['an app is not back', { ...fine, workloads: { back: 2, total: 3 } }, undefined, undefined, undefined],
    ['nothing was compared', undefined, tried, undefined, undefined],
    [
      'an app is awaited',
      { ...fine, differences: [failingOn('m1mac', { verdict: 'settling' })] },
      tried,
      undefined,
      undefined,
    ],
    ['there is a note', { ...fine, differences: [note] }, tried, undefined, 'warning: a probe failed'],
    ['new nodes crash more', fine, tried, evidence, 'warning: crashes: 3 on new nodes, 1 on old ones'],
  ])('claims only what is proven when %s', (_, comparison, tried, evidence, expected) => {
    const run = afterFirstNode();
    askWith(run, { tried });
    const fact = pageOf({ ...run.state(), comparison }, { evidence }).facts.find(({ label }) => label === 'so far');
    expect(fact && `${fact.mood}: ${fact.items.join()}`).toBe(expected);
  });
});

it('names the announced outages and the risks while Kubernetes is away with the node', () => {
  const run = drive();
  run.toQuestion({ forecast: [workloadWith('db', 'down')] });
  run.confirm();
  run.see({ ...unchanged, answers: false });
  const page = pageOf(run.state(), seeing(null, { etcdSpare: 0, risks: ['a', 'b'] }));
  expect(itemsOf(page, 'down')).toEqual(['probably db', 'others unknown (Kubernetes cannot be read)']);
  expect(page.facts).toContainEqual({
    label: 'risk',
    mood: 'warning',
    items: ['etcd stops if one more node fails', 'a', 'b'],
    keep: 2,
  });
});

it('shows the outages of later workers, and their clients, before all of them are confirmed', () => {
  const run = afterFirstNode(workersPlan(4));
  const db = { ...workloadWith('db', 'down'), reason: 'local volume', clients: [appKey('wiki')] };
  askWith(run, { ahead: [db], laterWarnings: [warningOf('later')], ...toQuestionWarnings([warningOf('own')]) });
  const page = pageOf(run.state(), { pendingChoice: 'all workers' });
  expect(page.answer.text).toBe('Do you want to upgrade these workers?');
  expect(itemsOf(page, 'down')).toEqual(['db (local volume)', 'perhaps wiki (needs db)']);
  expect(itemsOf(page, 'risk')).toEqual(['own', 'later']);
  expect(itemsOf(page, 'effect')).toEqual([expect.stringContaining('Upgrades w1')]);
});

it('counts the checks of a question by their result', () => {
  const run = afterFirstNode();
  askWith(run, { warnings: [] });
  const checks = (['passed', 'passed', 'reading', 'skipped'] as const).map(
    (status) => ({ id: 'etcd', title: '', summary: '', findings: [], status }) as const,
  );
  const page = pageOf(run.state(), { checks });
  expect(page.answer).toEqual({
    mood: 'plain',
    text: `Upgrade intel to ${newVersion}? It will reboot.`,
    aside: 'node 2 of 3',
  });
  expect(itemsOf(page, 'checks')).toEqual(['2 passed', '1 unknown']);
  expect(itemsOf(page, 'down')).toEqual(['unknown, because the pods cannot be read']);
});

it('ends with the longest outages by name, and counts the brief and the unseen ones', () => {
  const run = afterFirstNode();
  run.choose('abort');
  const state = run.state();
  const downtime = [64, 36, 5, 4, 2, 0].map(
    (seconds, at) =>
      ({ workload: appKey(`a${at}`), seconds, unknownSeconds: at % 5 === 0 ? 9 : 0, last: 'up' }) as const,
  );
  const report = buildRunReport({
    state,
    journal: '',
    startedAt: 0,
    endedAt: 1000,
    entries: [],
    installImages: {},
    alsoLeft: [],
  });
  expect(itemsOf(pageOf(state, { ended: { ...report, downtime } }), 'was down')).toEqual([
    'a0 at least 1 min 4 s',
    'a1 36 s',
    'a2 5 s',
    '2 others up to 4 s',
    '1 app not watched throughout',
  ]);
});

it('answers with a lost link, and calls the step the last known one', () => {
  const run = working();
  const lostLink = { mood: 'failure', text: 'bastion refuses the connection' } as const;
  const page = pageOf(run.state(), seeing(null, { lostLink }));
  expect(page.answer).toMatchObject(lostLink);
  expect(itemsOf(page, 'now')).toEqual([`last known: ${pageOf(run.state()).answer.text}`]);
  expect(itemsOf(page, 'risk')).toEqual([]);
});

it('keeps the answer of a stop while the link is lost, and lists that as a risk', () => {
  const state = stopAtGate(afterFirstNode(), failingOn('m1mac')).state();
  const lostLink = { mood: 'failure', text: 'bastion refuses the connection' } as const;
  const page = pageOf(state, seeing(null, { lostLink }));
  expect(page.answer).toEqual(pageOf(state).answer);
  expect(itemsOf(page, 'risk')).toEqual([lostLink.text]);
});

describe('whether the node responds', () => {
  const silent = buildObservation({ member: null });
  const milestones = { address: '', answeredAt: 0, downAt: 1000, bootedAt: null, runningAt: null, verifiedAt: null };
  function pageAfter(observation: typeof silent, contact: LiveFacts['contact']) {
    const run = working();
    run.see(observation);
    return pageOf(run.state(), { milestones, ...seeing([], { contact }) }, 200_000);
  }

  it('follows a response that is newer than the observation', () => {
    const page = pageAfter(silent, { isUnresponsive: false, respondedAt: 190_000 });
    expect(itemsOf(page, 'waiting')).toEqual(['for m1mac to report its state']);
    expect(itemsOf(page, 'what to do')).toEqual([]);
  });

  it.each([500, null])('ignores a response that is older than a failure: %s', (respondedAt) => {
    expect(pageAfter(silent, { isUnresponsive: false, respondedAt }).answer.text).toBe('m1mac has not come back yet.');
  });

  it('follows the live view if that has lost the node since', () => {
    const page = pageAfter({ ...upgraded, servicesDown: ['kubelet'] }, { isUnresponsive: true, respondedAt: null });
    expect(itemsOf(page, 'waiting')).toEqual(['for m1mac to respond; last seen 3 min ago']);
  });
});

it.each([
  ['starts', true, 119, 'done'],
  ['is late', true, 120, 'doubtful'],
  ['fails', false, 1, 'doubtful'],
])('marks a finished node whose new pod %s', (_, isStarting, seconds, mark) => {
  const run = afterFirstNode();
  const differences = [failingOn('m1mac', { verdict: 'settling', isStarting, since: 0 })];
  run.send({ type: 'compared', comparison: { workloads: null, differences } });
  expect(pageOf(run.state(), {}, seconds * 1000).nodes[0]?.mark).toBe(mark);
});

it('lists a difference once while it verifies a node that is not ready', () => {
  const run = working();
  const text = 'static pod kube-apiserver is missing';
  const differences = [failingOn('m1mac', { verdict: 'settling', node: 'm1mac', text })];
  const comparison = { workloads: null, differences };
  run.see({ ...upgraded, ready: false, workloads: { state: 'starting', problems: [text], comparison } });
  const waits = listAllFacts(pageOf(run.state())).filter(({ label }) => label === 'waiting');
  expect(formatFacts(waits)).toEqual(['waiting: not ready', `waiting: m1mac: ${text}`]);
});

it('does not name a retry in its advice, because that is the first choice below it', () => {
  const page = pageOf(diagnosed(failedIn('untouched', { observation: unchanged }), { status: 'failed' }));
  expect([itemsOf(page, 'what to do'), page.choices[0]?.choice]).toEqual([['Fix the cause first.'], 'retry']);
});

it.each([
  ['before', unchanged, 'talosctl keeps running'],
  ['after', upgraded, 'm1mac stays as it is'],
])('words the cost of ending a run whose talosctl still runs %s the reboot', (_, observation, cost) => {
  const run = working();
  run.see(observation);
  const state = run.state();
  const turn = getCurrentStep(state) ?? expect.unreachable();
  expect(describeGoal('abort', state, turn).cost).toBe(cost);
});

it('leaves the wait for the user out of the time that a node took', () => {
  const turn = addTurnTime({ startedAt: 1000, endedAt: null }, failedIn('not well'), 600_000);
  const turns = [{ ...turn, endedAt: 661_000 }];
  expect(pageOf(afterFirstNode().state(), { turns }).nodes[0]?.tookMs).toBe(60_000);
});

it('says that the installation failed, not that the node rolled back, if nothing was installed', () => {
  const state = failedIn('rolled back', { observation: rolledBack }, {}, { installed: 'no' });
  const problems = [
    { kind: 'install', message: 'the installer failed: exit code 1', hint: 'see the log', isRefusal: false },
  ] as const;
  const page = pageOf(state, {
    reported: {
      problems,
      generation: 'legacy',
      steps: [],
      evictions: [],
      isSequenceDone: false,
      isPostCheckPassed: false,
    },
  });
  expect(page.answer.text).toBe('Stopped: the installation on m1mac failed.');
  expect(page.nodes[0]?.status).toBe('not upgraded');
  expect(itemsOf(page, 'cause')).toEqual(['the installer failed: exit code 1']);
});
