import { getAppName } from '../../source/domain/kubernetes/workload.ts';
import { isWell, waits } from './cluster.ts';
import {
  hasHeld,
  hasSamePlan,
  isCalm,
  isInterrupted,
  listChoices,
  type Moment,
  type Rules,
  type StoryRecord,
} from './record.ts';

// What the plan and the questions promise.

/** An outage this long is seen at more than one look. In seconds. */
const longOutageS = 12;

const toShortName = (id: string): string => id.slice(id.indexOf('/') + 1);

const isDown = (id: string) => (moment: Moment) => moment.truth.readyPods.get(id) === 0;

/** The applications that were down for long at a stretch, from this time on. */
const listOutages = (record: StoryRecord, from: number) =>
  [...(record.moments[0]?.truth.readyPods.keys() ?? [])].flatMap((id) => {
    const found = record.moments.find(({ at }) => at > from && hasHeld(record, at, longOutageS, isDown(id)));
    return found ? { id, at: found.at } : [];
  });

export const promiseRules: Rules = {
  *'after a pause, no other node is asked about or begun until the user continues'({ events, moments }) {
    for (const { at } of events.filter(({ event }) => event.type === 'paused')) {
      const until = events.find((one) => one.at >= at && ['continued', 'chosen'].includes(one.event.type))?.at;
      const during = moments.filter((one) => one.at > at && one.at < (until ?? Number.POSITIVE_INFINITY));
      const node = moments.findLast((one) => one.at <= at)?.run?.at;
      const next = during.find(({ run }) => run?.at !== node && ['confirming', 'working'].includes(run?.phase ?? ''));
      if (next && during[0]?.run?.at === node) yield [next.at, `it is ${next.run?.phase}`];
    }
  },

  *'a complete run leaves no cordon, and every application up'(record) {
    const { at, truth } = record.moments.at(-1) as Moment;
    if (!isCalm(record) || record.report === null) return;
    for (const { name, isCordoned } of truth.nodes) if (isCordoned) yield [at, name];
    for (const [id, ready] of truth.readyPods) if (ready === 0) yield [at, `${id} is down`];
  },

  *'a node that has rebooted is well for the steady time before the run turns to the next'(record) {
    const { moments, actions, getTruth } = record;
    for (const action of actions) {
      if (!('reboot' in action)) continue;
      const index = moments.find(({ at }) => at > action.at)?.run?.at ?? -1;
      const done = moments.find(({ at, run }) => at > action.at && run?.nodes[index]?.state === 'done');
      const node =
        done && getTruth(done.at - 800 * waits.steadyTime).nodes.find(({ address }) => address === action.node);
      if (node && !isWell(node) && isCalm(record, done.at)) yield [done.at, node.name];
    }
  },

  *'an application that goes down was announced by the question before'(record) {
    for (const { id, at } of listOutages(record, 0).filter(({ at }) => isCalm(record, at))) {
      const asked = record.moments.findLast((one) => one.at < at - longOutageS * 1000 && one.act?.kind === 'confirms');
      const lines = asked?.page.lines.filter((line) => new RegExp(`\\b${toShortName(id)}\\b`).test(line)) ?? [];
      if (lines.every((line) => line.includes('keeps running'))) yield [at, id];
    }
  },

  *'the report names the applications that were down, and no others'(record) {
    const { report, story, moments, actions, getTruth } = record;
    const last = moments.at(-1) as Moment;
    // Without its only control plane, Kubernetes cannot be asked.
    if (!isCalm(record) || report === null || story.controlPlanes === 1 || moments.some(isInterrupted)) return;
    const begunAt = moments.find(({ run }) => hasSamePlan(run, last.run))?.at ?? 0;
    const downtime = report
      .split('\n')
      .filter((line) => /\b(Deployment|StatefulSet) \S+\b.* (about|at least) \d/.test(line));
    const isNamed = (id: string): boolean => downtime.some((line) => line.includes(id));
    for (const { id, at } of listOutages(record, begunAt)) if (!isNamed(id)) yield [at, `${id} is missing`];
    const truths = [...moments.map(({ truth }) => truth), ...actions.map(({ at }) => getTruth(at + 1))];
    for (const id of last.truth.readyPods.keys())
      if (isNamed(id) && truths.every(({ readyPods }) => readyPods.get(id) !== 0))
        yield [last.at, `${id} was never down`];
  },

  *'the report says what the user has accepted, overridden or skipped'(record) {
    const { report, moments } = record;
    const last = moments.at(-1) as Moment;
    const begunAt = moments.find(({ run }) => hasSamePlan(run, last.run))?.at;
    const wordsByChoice: Readonly<Record<string, RegExp>> = {
      accept: /accept/i,
      'accept all': /accept/i,
      override: /overrid/i,
      skip: /skip/i,
    };
    for (const choice of report === null ? [] : listChoices(record, begunAt))
      if (wordsByChoice[choice]?.test(String(report)) === false) yield [last.at, choice];
  },

  *'the report has the version that each node ran before'({ report, moments }) {
    const last = moments.at(-1) as Moment;
    const first = moments.find(({ run }) => hasSamePlan(run, last.run));
    for (const [line, name, version] of report?.matchAll(/^\| (\S+) \| [\d.]+ \| (v\S+) \|/gm) ?? [])
      if (first?.truth.nodes.find((one) => one.name === name)?.version !== version) yield [last.at, line];
  },

  *'an application that is forecast to go down does, for about as long as the report says'(record) {
    const { moments, actions, getTruth, report } = record;
    if (!isCalm(record) || report === null || moments.some(isInterrupted)) return;
    const last = moments.at(-1) as Moment;
    const truths = [...moments.map(({ truth }) => truth), ...actions.map(({ at }) => getTruth(at + 1))];
    for (const { key, outcome, startsFirst, isKeptByBudget } of last.run?.nodes.flatMap(
      ({ before }) => before?.forecast ?? [],
    ) ?? []) {
      const id = getAppName(key);
      const isPessimistic = truths.every(({ readyPods }) => Number(readyPods.get(id)) > 0);
      if (['restarts elsewhere', 'down'].includes(outcome) && !startsFirst && !isKeptByBudget && isPessimistic)
        yield [last.at, `${id}: ${outcome}`];
    }
    const own = moments.filter(({ run }) => hasSamePlan(run, last.run));
    for (const [line, id = '', minutes = 0, seconds = 0] of report.matchAll(
      /^- \w+ (\S+): about (?:(\d+) min ?)?(?:(\d+) s)?(?:;|$)/gm,
    )) {
      const gapsS = own.map(({ at }, index) => (Number(own[index + 1]?.at ?? at) - at) / 1000);
      const downS = own.reduce((sum, one, index) => sum + (isDown(id)(one) ? Number(gapsS[index]) : 0), 0);
      const saidS = 60 * Number(minutes) + Number(seconds);
      if (last.truth.readyPods.has(id) && Math.abs(saidS - downS) > longOutageS + downS / 3)
        yield [last.at, `${line}, not ${downS} s`];
    }
  },
};
