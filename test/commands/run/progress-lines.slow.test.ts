import { describe, expect, it } from 'vitest';
import { createPageReader, describePageNews, describeStepChanges } from '../../../source/commands/run/page-lines.ts';
import { describeRunChanges } from '../../../source/commands/run/progress-lines.ts';
import { fullRunStatusLines, heartbeatLinesForRun, readBusyPage } from '../../../source/commands/run/status-lines.ts';
import { toPlainLine } from '../../../source/commands/shared/dialogue.ts';
import type { ProgressStep } from '../../../source/domain/run/machine/progress.ts';
import { advanceRun, initRunState } from '../../../source/domain/run/machine/state-machine.ts';
import type { LiveFacts } from '../../../source/domain/run/page/types.ts';
import type { RunEvent, RunState } from '../../../source/domain/run/types.ts';
import { pickBySeed } from '../../../source/simulator/seeded-random.ts';
import { toRunFacts } from '../../../source/state/run/run-summary.ts';
import type { RunView } from '../../../source/state/run/run-view.ts';
import { afterFirstNode, causeOn, diagnosed, failingOn, stopAtGate } from '../../domain/run/overview-lab.ts';
import {
  drive,
  exit,
  foundAt,
  rolledBack,
  runNode,
  runPlan,
  silent,
  unchanged,
  upgraded,
  working,
} from '../../domain/run/run-lab.ts';
import { randomFor } from '../../helpers/property-seed.ts';
import { disturbedBy } from '../../helpers/reasons.ts';
import { followed, ours, startedAt } from '../upgrade/plain/plain-lab.ts';

const none: RunView = { kind: 'none' };
const second = 1000;
const at = startedAt + 60 * second;
const readPage = createPageReader(() => at);
const readLive = (live: Partial<LiveFacts>) =>
  createPageReader(
    () => at,
    (run) => ({
      ...toRunFacts(run),
      live: {
        apps: { all: [], down: [], notReady: [], withProblem: [] },
        etcdSpare: null,
        risks: [],
        blocked: [],
        ...live,
      },
    }),
  );
const news = (before: RunView, now: RunView) => describeRunChanges(before, now, at, false, readPage).map(toPlainLine);
const heartbeat = (view: RunView, read = readPage) => heartbeatLinesForRun(view, at, readBusyPage(view, read));

function step(name: ProgressStep['name'], patch: Partial<ProgressStep> = {}): ProgressStep {
  return { name, state: 'waiting', text: null, startedAt: null, endedAt: null, ...patch };
}

function reported(state: RunState, steps: readonly ProgressStep[]): RunView {
  const progress = followed(state);
  return ours(state, { step: { ...progress, reported: { ...progress.reported, steps } } });
}

describe('progress lines of a run', () => {
  it('are empty when nothing has changed', () => {
    const view = ours(working().state());
    expect(news(view, ours(working().state()))).toEqual([]);
  });

  it('start with a summary of the run and what happened while the user was away', () => {
    const view = ours(drive().state(), {
      meanwhile: ['nothing was started: m1mac is waiting for confirmation'],
    });
    expect(news(none, view)).toEqual([
      'Upgrade of homelab: v1.13.1 to v1.13.3, 3 nodes',
      'journal: /state/runs/2026-11-23T0420-homelab.jsonl',
      'while you were away:',
      'nothing was started: m1mac is waiting for confirmation',
      'node 1 of 3: preparing: etcd snapshot, images on all nodes',
    ]);
  });

  it('report image pulls and the etcd snapshot before the first node', () => {
    const run = drive();
    const before = ours(run.state());
    const activity = { text: 'image pulled on 1 of 3 nodes', since: at, until: null };
    expect(news(before, ours(run.state(), { activity }))).toEqual(['image pulled on 1 of 3 nodes']);
    const snapshot = { path: '/state/etcd.db', bytes: 1234, sha256: 'abcd' };
    run.send({ type: 'prepared', problems: [], snapshot, ticket: run.state().ticket });
    expect(news(before, ours(run.state()))).toEqual([
      'etcd snapshot: /state/etcd.db',
      'etcd snapshot: 1234 bytes, SHA-256 abcd',
      'node 1 of 3: checking m1mac before its upgrade',
    ]);
  });

  it('report each step of a node once, with its duration', () => {
    const state = working().state();
    const begun = { state: 'running', startedAt: at } as const;
    const first = reported(state, [step('pull', begun), step('install'), step('drain')]);
    expect(news(ours(state), first)).toEqual(['m1mac: install: started']);
    const done = { state: 'done', startedAt: at, endedAt: at + 14 * second } as const;
    const drain = step('drain', { ...begun, text: '2 of 7 pods are gone' });
    const second_ = reported(state, [step('pull', done), step('install', done), drain]);
    expect(news(first, second_)).toEqual(['m1mac: install: done after 14 s', 'm1mac: move pods: 2 of 7 pods are gone']);
    // A count that goes up is no news; other words are.
    const more = { ...drain, text: '3 of 7 pods are gone' };
    expect(news(second_, reported(state, [step('pull', done), step('install', done), more]))).toEqual([]);
    const failed = { ...drain, state: 'failed', endedAt: at + 300 * second, text: 'timed out' } as const;
    expect(news(second_, reported(state, [step('pull', done), step('install', done), failed]))).toEqual([
      'm1mac: move pods: failed after 5 min: timed out',
    ]);
  });

  it.each([
    [{ state: 'waiting' }, []],
    [{ state: 'running' }, ['reboot: started']],
    [{ state: 'done', startedAt: at }, ['reboot: done']],
    [{ state: 'done', endedAt: at }, ['reboot: done']],
  ] as const)("leave out Talos's own phases, and times that are unknown: %o", (patch, lines) => {
    const reboot = { ...step('reboot', { text: 'phase: umount', ...patch }), name: 'reboot' as const };
    expect(describeStepChanges([], [{ ...reboot, usualMs: null, isLate: false }])).toEqual(lines);
  });

  it("report talosctl's errors and exit code", () => {
    const run = working();
    const before = ours(run.state(), { step: followed(run.state()) });
    const problem = { kind: 'image', message: 'no such tag', hint: 'look at it', isRefusal: false } as const;
    const progress = followed(run.state());
    const complaint = { ...progress, reported: { ...progress.reported, problems: [problem] } };
    expect(news(before, ours(run.state(), { step: complaint }))).toEqual([
      'm1mac: talosctl says: no such tag',
      'what to do: look at it',
    ]);
    run.end(exit(1), 'no');
    expect(news(before, ours(run.state(), { step: followed(run.state()) }))).toContain(
      'm1mac: talosctl exited with code 1',
    );
  });

  it('report a verified node and how long it took', () => {
    const run = working((one) => one.end(exit(0), 'yes'));
    const before = ours(run.state());
    run.see(upgraded);
    const turns = [{ startedAt: at, endedAt: at + 161 * second }];
    expect(news(before, ours(run.state(), { turns }))).toEqual([
      'm1mac: from v1.13.1 to v1.13.3 after 2 min 41 s',
      'm1mac: verified: version, boot id, schematic, extensions, services, etcd in sync, Ready',
      '1 of 3 upgraded; about 5 min left',
      expect.stringMatching(/^node 2 of 3: .*intel/),
    ]);
  });

  it('report the state of a failed node', () => {
    const run = working((one) => one.end(exit(0), 'yes'));
    const before = ours(run.state());
    run.see(rolledBack);
    const lines = news(before, ours(run.state()));
    expect(lines).toContain('Stopped: m1mac runs v1.13.1, not v1.13.3.');
    expect(lines).toContain('cause: the new system did not boot');
    expect(lines).toContain('m1mac: rolled back');
  });

  it('report the facts of the page, and then the rows of the nodes that matter', () => {
    const run = afterFirstNode();
    const before = ours(run.state());
    stopAtGate(run, failingOn('m1mac', { brief: 'apps/web fails', since: at }));
    expect(news(before, ours(diagnosed(run.state())))).toEqual([
      'Stopped: web fails on m1mac since v1.13.3.',
      'cause: apps/web on m1mac: OOMKilled',
      'm1mac: pods fail here',
      'intel: not upgraded',
    ]);
  });

  it('report a pending pause and then the pause, each with the reason', () => {
    const run = working();
    const before = ours(run.state());
    run.send(disturbedBy('ryzen does not answer'));
    const wanted = ours(run.state());
    expect(news(before, wanted).join()).toContain('pauses afterwards: ryzen does not answer');
    run.end(exit(0), 'yes');
    run.see(upgraded);
    expect(news(wanted, ours(diagnosed(run.state(), { status: 'blocked' })))).toContain('cause: ryzen does not answer');
  });

  it('hold a stop back until its diagnosis, unless another talos-tui owns the run', () => {
    const run = afterFirstNode();
    const before = ours(run.state());
    run.send(disturbedBy('ryzen does not answer'));
    const waiting = ours(run.state(), { state: run.state() });
    expect(news(before, waiting)).toEqual(['checking what can be done next']);
    expect(news(waiting, waiting)).toEqual([]);
    const lines = news(waiting, ours(diagnosed(run.state(), { cause: causeOn('ryzen', { isUnrelated: true }) })));
    expect(lines).toEqual(
      expect.arrayContaining(['Stopped: a health check fails on ryzen.', 'what to do: Read its log.']),
    );
    expect(news(before, { ...waiting, kind: 'theirs', text: 'theirs' } as RunView)).toContain(
      'cause: ryzen does not answer',
    );
  });

  it("report the end of the run, what may still be running, and the report's path", () => {
    const run = working((one) => one.choose('abort'));
    const before = ours(working().state());
    const ended = ours(run.state());
    const lines = news(before, ended);
    expect(lines[0]).toBe('the run has ended early: 0 of 3 nodes upgraded');
    expect(lines[1]).toMatch(/^left: talosctl upgrade of m1mac may be running/);
    expect(news(ended, ours(run.state(), { report: '# Report' }))).toEqual([
      'report: /state/runs/2026-11-23T0420-homelab.md',
    ]);
  });

  it('give the command for the next upgrade in the path once this one is complete', () => {
    const { state } = drive();
    const { plan, nodes } = state();
    const later = { ...plan, choices: { ...plan.choices, target: { version: 'v1.15.0', image: null } } };
    const ended: RunState = {
      ...state(),
      plan: later,
      nodes: nodes.map((node) => ({ ...node, state: 'done' })),
      phase: 'ended',
      outcome: 'complete',
    };
    const advice = 'For the next one';
    // Once: the report comes a moment after the end.
    expect(news(ours({ ...ended, phase: 'working' }), ours(ended)).join(' ')).not.toContain(advice);
    expect(news(ours(ended), ours(ended, { report: '# Report' })).at(-1)).toMatch(
      new RegExp(`${advice}, run: talos-tui upgrade --to v1\\.15\\.0$`),
    );
  });

  it('report that another process owns the run, or why it cannot proceed', () => {
    const state = working().state();
    const run = ours(state).kind === 'ours' ? ours(state) : none;
    const theirs: RunView = { kind: 'theirs', text: 'talos-tui with pid 7 has it', run: null };
    expect(news(none, theirs)).toEqual(['talos-tui with pid 7 has it']);
    expect(news(none, { kind: 'broken', text: 'the journal cannot be read' })).toEqual(['the journal cannot be read']);
    expect(news(run, ours(state, { problem: 'the disk is full' }))).toEqual([
      'the run cannot continue: the disk is full',
    ]);
  });
});

describe('what is down or at risk', () => {
  const postgres = 'StatefulSet data/postgres';
  const outage = {
    apps: { all: [postgres], down: [postgres], notReady: [postgres], withProblem: [postgres] },
    etcdSpare: 0,
  };
  const harm = ['down: postgres', 'risk: etcd stops if one more node fails'];
  const pageWith = (live: Partial<LiveFacts>, view = ours(working().state())) =>
    readBusyPage(view, readLive(live)) ?? expect.unreachable();

  it('is printed once when it begins, and when the outage ends', () => {
    expect(describePageNews(null, pageWith(outage))).toEqual(harm);
    expect(describePageNews(pageWith({}), pageWith(outage))).toEqual(harm);
    expect(describePageNews(pageWith(outage), pageWith(outage))).toEqual([]);
    expect(describePageNews(pageWith(outage), pageWith({}))).toEqual(['down: none of your apps']);
  });

  it('is not mentioned while all is well', () => {
    expect(describePageNews(null, pageWith({}))).toEqual([]);
  });

  it.each([
    [100, []],
    [130, ['Moving the pods off m1mac, for longer than usual.']],
  ])('includes a step only once it is late: %i s', (seconds, lines) => {
    const view = reported(working().state(), [step('drain', { state: 'running', startedAt: at - seconds * second })]);
    expect(describePageNews(pageWith({}), pageWith({}, view))).toEqual(lines);
  });

  it('is printed at a stop, and at the end of the run', () => {
    const run = working((one) => one.end(exit(0), 'yes'));
    const before = ours(run.state());
    const print = () => describeRunChanges(before, ours(run.state()), at, false, readLive(outage));
    run.see(rolledBack);
    expect(print()).toEqual(expect.arrayContaining(harm));
    run.choose('abort');
    expect(print().slice(-2)).toEqual(harm);
  });
});

describe('the status of a run', () => {
  it('lists every node and the current step of the active one', () => {
    const state = working().state();
    const drain = step('drain', { state: 'running', startedAt: at - 14 * second });
    const view = reported(state, [step('pull', { state: 'done' }), drain]);
    const lines = fullRunStatusLines(view, at, readPage).map(toPlainLine);
    expect(lines.slice(0, 5)).toEqual([
      'Moving the pods off m1mac. (node 1 of 3)',
      'm1mac: moving its pods',
      'intel: waiting',
      'pi: waiting',
      'm1mac: move pods since 14 s',
    ]);
    expect(heartbeat(view)).toEqual(['Moving the pods off m1mac.', 'm1mac: move pods since 14 s']);
  });

  it('names the pods that have blocked a drain for a long time', () => {
    const state = working().state();
    const progress = followed(state);
    const pod = { namespace: 'default', name: 'web', reason: null };
    const evictions = [
      { ...pod, since: at - 90 * second },
      { ...pod, name: 'soon', since: at - second },
    ];
    const view = ours(state, {
      step: {
        ...progress,
        reported: { ...progress.reported, evictions, steps: [step('drain', { state: 'running' })] },
      },
    });
    const blocked = [{ node: 'm1mac', pod: 'default/web', budget: 'default/web' }];
    const lines = heartbeat(view, readLive({ blocked }));
    expect(lines.join('\n')).toContain(
      'waiting: default/web has been waiting for 1 min: disruption budget default/web allows no eviction',
    );
    expect(lines.join('\n')).not.toContain('soon');
    expect(fullRunStatusLines(view, at, readLive({ blocked })).join('\n')).toContain('Either wait: ');
  });

  it('prints no heartbeat while waiting for the user', () => {
    const run = drive();
    run.toQuestion();
    expect(heartbeat(ours(run.state()))).toEqual([]);
  });
});

type Any = <Value>(values: readonly Value[]) => Value;

it('prints only well-formed ASCII for any event, even with hostile node names', () => {
  let draws = 0;
  const any: Any = (values) => pickBySeed(values, randomFor('plain', draws++));
  const hostile = '\x1b[2Jin\ntel\u202e';
  const nodes = [runNode(hostile, '10.0.0.1'), runNode('pi', '10.0.0.2', 'worker')];
  for (let run = 0; run < 300; run++) {
    let state = initRunState(runPlan({ nodes })).state;
    let before: RunView = none;
    for (let event = 0; event < 25; event++) {
      const now = ours(state, { step: state.step ? followed(state) : null });
      const lines = [
        ...describeRunChanges(before, now, at, false, readPage),
        ...fullRunStatusLines(now, at, readPage),
        ...heartbeat(now),
      ].map(toPlainLine);
      for (const line of lines) {
        expect(line).toMatch(/^[\x20-\x7e]+$/);
        expect(line).not.toMatch(/undefined|null|NaN|\[object/);
      }
      before = now;
      state = advanceRun(state, any(eventsFor(state, any))).state;
    }
  }
});

function eventsFor(state: RunState, any: Any): readonly RunEvent[] {
  const { ticket, step, at: turn } = state;
  const node = state.plan.nodes[turn];
  const address = node?.address ?? '';
  const ofStep = { ticket: step?.ticket ?? -1, address };
  const observation = any([upgraded, rolledBack, silent, unchanged, { ...upgraded, cordoned: true, ready: false }]);
  const typed = node?.role === 'worker' ? 'y' : (node?.name ?? '');
  return [
    { type: 'prepared', problems: any([[], ['no room']]), snapshot: null, ticket },
    { type: 'checked', blocked: any([[], ['\x1b[31mbad']]), found: foundAt(address), ticket, address },
    { type: 'confirmed', typed, ticket, address },
    { type: 'started', ...ofStep },
    {
      type: 'step ended',
      end: any([exit(0), exit(1), { kind: 'unknown' } as const]),
      installed: any(['yes', 'no', 'not known'] as const),
      ...ofStep,
    },
    { type: 'observed', observation, ...ofStep },
    { type: 'time is up', ...ofStep },
    { type: 'gate passed', ticket },
    { type: 'paused' },
    { type: 'continued' },
    {
      type: 'chosen',
      address,
      choice: any(['retry', 'watch', 'reboot', 'rollback', 'skip', 'uncordon'] as const),
    },
  ];
}
