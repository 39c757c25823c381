import type { FaultName } from '../../source/simulator/cluster/fault-catalogue.ts';
import { isWell, type NodeTruth } from './cluster.ts';
import { getFaultKind } from './faults.ts';
import { toSeconds } from './node-time.ts';
import {
  getStopText,
  hasCrashes,
  hasHeld,
  hasSamePlan,
  isAsleep,
  isCalm,
  isInterrupted,
  isWilful,
  listChoices,
  listRecent,
  listStops,
  type Moment,
  type Rules,
  type StoryRecord,
} from './record.ts';
import { failIf } from './verdicts.ts';

/** How old a reading may be when it is shown, in seconds: one of the run, and one of the live view. */
const lagsS = { run: 40, view: 100 };

/** Every line that matches, with its moment and groups. A line that is a statement about its time counts only when it is new. */
function* match({ moments, story }: StoryRecord, pattern: RegExp, which: 'lines' | 'news') {
  // A line from before a sleep stands until the next reading.
  const hasJustWoken = ({ at }: Moment): boolean => listRecent({ moments }, at, lagsS.run).some(isAsleep);
  for (const moment of moments.filter((one) => which === 'news' || !hasJustWoken(one)))
    for (const line of moment.run ? moment.page[story.output === 'plain' ? 'news' : which] : []) {
      const found = pattern.exec(line);
      if (found) yield { moment, at: moment.at, line: line.trim(), groups: found.groups ?? {} };
    }
}

const findNode = ({ truth }: Moment, name = ''): NodeTruth | undefined => truth.nodes.find((one) => one.name === name);

const hasNodeBeen = (
  record: StoryRecord,
  at: number,
  seconds: number,
  name: string | undefined,
  isSo: (node: NodeTruth) => boolean,
) =>
  hasHeld(record, at, seconds, (moment) => [findNode(moment, name)].some((node) => node !== undefined && isSo(node)));

/** For how long the page has shown this run. After a resume, it shows what the journal knows until it has read again. */
const isFresh = (record: StoryRecord, at: number): boolean =>
  !listRecent(record, at, lagsS.run + 40).some(isInterrupted);

const hasAppDown = ({ truth }: Moment): boolean => [...truth.readyPods.values()].includes(0);

/** On a node with the new version, nobody can tell these from a fault of that version. */
const suspectFaults: readonly FaultName[] = [
  ...(['service-failed', 'rebooting', 'node-down', 'node-blackholed', 'node-refused', 'upgrade-other-dies'] as const),
  ...(['cni-missing', 'image-missing', 'static-pods-missing', 'api-server-crashes', 'extension-waits'] as const),
  ...([
    'link-renamed',
    'volume-failed',
    'tied-app-crashes',
    'etcd-not-joining',
    'etcd-behind',
    'reboot-hangs',
    'powered-off',
  ] as const),
];

/** The run has reset it or shut it down, so it need not be well. */
function isPutAway({ run }: Moment, { name }: NodeTruth): boolean {
  const { condition } = run?.nodes[run.plan.nodes.findIndex((node) => node.name === name)] ?? {};
  return condition === 'reset' || condition === 'shut down';
}

const undoChoices = ['rollback', 'go back', 'move back'];

export const truthRules: Rules = {
  *'a question names the version that the node then runs'(record) {
    for (const [index, moment] of record.moments.entries()) {
      const version = /(?:back to|downgrade it to|into) (v[\d.]*\d)/.exec(moment.page.question?.purpose ?? '')?.[1];
      const name = moment.run?.plan.nodes[moment.run.at]?.name;
      const reboot = record.actions.find((one) => 'reboot' in one && one.at > moment.at);
      const next = record.moments.slice(index + 1).find(({ act }) => act?.kind === 'confirms');
      if (!version || moment.act?.kind !== 'confirms' || !reboot || !('reboot' in reboot) || reboot.reboot !== 'well')
        continue;
      if (next && next.at < reboot.at) continue;
      const runs = record.getTruth(reboot.at + reboot.running).nodes.find((one) => one.name === name)?.version;
      yield failIf(runs !== version, moment.at, `${name} runs ${runs}, not ${version}`);
    }
  },

  *'a node is called verified only if it is well'(record) {
    const pattern = /^(?<name>\S+): verified: /;
    const seen = new Set<string | undefined>();
    for (const { moment, at, line, groups } of match(record, pattern, 'news')) {
      const { name } = groups;
      const isNew =
        !seen.has(name) && isFresh(record, at) && !listChoices(record).some((one) => one.startsWith('accept'));
      const target = moment.run?.plan.step?.to;
      seen.add(name);
      if (isNew)
        yield failIf(
          hasNodeBeen(
            record,
            at,
            25,
            name,
            (node) => !isWell(node) || node.hasCrashingPods || node.version !== (target ?? node.version),
          ),
          at,
          line,
        );
    }
  },

  *'the count of finished nodes is the real one'(record) {
    for (const { moment, at, line, groups } of match(
      record,
      /(?<count>\d+) of \d+ (?:nodes? )?(?:up|down)graded/,
      'news',
    )) {
      const counts = listRecent(record, at, lagsS.run).map(
        ({ truth }) => truth.nodes.filter(({ version }) => version === moment.run?.plan.step?.to).length,
      );
      const isExact = isCalm(record, at) && (moment.run?.phase === 'confirming' || moment.run?.phase === 'ended');
      const count = Number(groups.count);
      const [earliest] = listRecent(record, at, lagsS.run).filter(({ run }) => hasSamePlan(run, moment.run));
      const isStillDone = ({ state }: { readonly state: string }, index: number): boolean =>
        state === 'done' && moment.run?.nodes[index]?.state === 'done';
      const isLow =
        isFresh(record, at) &&
        moment.act?.kind !== 'plans' &&
        count < (earliest?.run?.nodes.filter(isStillDone).length ?? 0);
      yield failIf(isLow || count > Math.max(...counts) || (isExact && !counts.includes(count)), at, line);
    }
  },

  *'no count says that all applications are up while one is down'(record) {
    const pattern =
      /\b(?<count>\d+) of \k<count> applications (?:are )?up|all \d+ applications work|the only application works|the apps work again|no app is down/;
    for (const { at, line, moment } of match(record, pattern, 'news')) {
      const isPast = moment.run?.phase === 'ended' || !isFresh(record, at);
      if (!isPast) yield failIf(hasHeld(record, at, lagsS.run, hasAppDown), at, line);
    }
  },

  *'the header counts no broken node or etcd member as ready'(record) {
    for (const { at, line, groups, moment } of match(
      record,
      /nodes (?<nodes>\d+)\/\d.* etcd (?<etcd>\d+)\/\d/,
      'lines',
    )) {
      // Each node has a reading of its own, so one may come back just as another goes.
      const countPossible = (isSo: (node: NodeTruth) => boolean): number =>
        moment.truth.nodes.filter(({ name }) => !hasNodeBeen(record, at, lagsS.view, name, (node) => !isSo(node)))
          .length;
      const isTooHigh =
        Number(groups.nodes) > countPossible((node) => node.isUp && node.hasKubelet) ||
        Number(groups.etcd) > countPossible((node) => node.isControlPlane && node.responds && node.hasEtcd);
      yield failIf(isTooHigh, at, line);
    }
  },

  *'no count of crashes is green while pods crash'(record) {
    for (const { at, line } of match(record, /^crashes: 0 on/, 'lines'))
      yield failIf(hasHeld(record, at, lagsS.run, hasCrashes), at, line);
  },

  *'no age shrinks without a response, or exceeds its limit'(record) {
    let last = { at: 0, ageS: 0, node: -1 };
    for (const { at, line, groups, moment } of match(record, /last seen (?<age>[^·]+) ago/, 'lines')) {
      const now = { at, ageS: toSeconds(groups.age), node: moment.run?.at ?? -1 };
      const name = moment.run?.plan.nodes[now.node]?.name;
      const wasAway =
        now.node === last.node && hasNodeBeen(record, at, (at - last.at) / 1000 + 10, name, (node) => !node.responds);
      const limitS = toSeconds(/gives up after (.*) without/.exec(moment.page.lines.join('\n'))?.[1]);
      // A silence that nobody has watched does not count.
      const isWatched = !listRecent(record, at, limitS + 90).some(isInterrupted);
      const isFlapping = record.story.faults.some(({ course }) => course === 'comes and goes');
      yield failIf(
        (wasAway && !isFlapping && now.ageS < last.ageS) || (isWatched && limitS > 0 && now.ageS > limitS + 90),
        at,
        line,
      );
      last = now;
    }
  },

  *'a stop names a fault that is there, with its node'(record) {
    for (const stop of listStops(record)) {
      const last = stop.at(-1) as Moment;
      const isJudged =
        ['follows', 'gives up'].includes(last.act?.kind ?? '') &&
        !record.moments.some((one) => one.at < last.at && isWilful(one));
      const isOwnChoice = /^(You stopped|Paused|\S+ is back on|Rolled back to|The pods have left)/.test(
        getStopText(last),
      );
      const isCured =
        last.truth.nodes.every((node) => isPutAway(last, node) || (isWell(node) && !node.hasCrashingPods)) &&
        last.act?.kind === 'follows';
      const old = last.faults.filter((fault) =>
        hasHeld(record, last.at, lagsS.run, ({ faults }) => faults.includes(fault)),
      );
      if (!isJudged || isOwnChoice || isCured || old.length < record.story.faults.length) continue;
      const [text = ''] = getStopText(last).split('What you can do');
      const first = text
        .split('\n')
        .filter((line, index) =>
          last.page.built ? index === 0 || /^(cause|error|log|blocked|also): /.test(line) : index < 2,
        )
        .join('\n');
      // Without a cause from the doctor, what blocks the best choice stands in for it.
      const said = `${first} ${last.run?.diagnosis?.cause ? '' : /Fix what blocks.*/.exec(text)}`;
      if (old.length > 0)
        yield failIf(
          !old.some((fault) => getFaultKind(fault).subject.test(said) && said.includes(fault.node ?? '')),
          last.at,
          first.replace(/\s+/g, ' ').slice(0, 200),
        );
    }
  },

  *'the version is blamed only if the fault comes with it'(record) {
    const isSuspect = ({ at }: Moment): boolean =>
      record.moments.some(
        (one) =>
          one.at <= at &&
          one.faults.some((fault) => {
            const node = findNode(one, fault.node ?? '');
            const canComeWithIt = getFaultKind(fault).sets.some((name) => suspectFaults.includes(name));
            const target = one.run?.plan.step?.to;
            // No old API server is left to compare with.
            const isLastApi =
              fault.kind === 'loses the Kubernetes API' &&
              one.truth.nodes.every((node) => !node.isControlPlane || node.version === target);
            return getFaultKind(fault).isOfVersion || (canComeWithIt && node?.version === target) || isLastApi;
          }),
      );
    for (const [index, moment] of record.moments.entries()) {
      if (isWilful(moment)) return;
      const next = record.moments.slice(index + 1).find(({ act }) => act?.kind !== 'confirms' && act);
      const chosen = moment.act?.kind === 'follows' ? listChoices(record, moment.at, next?.at) : [];
      const choice = chosen.find((one) => one !== 'end talosctl') ?? '';
      const isBlamed =
        undoChoices.includes(choice) ||
        moment.page.news.some((line) => /is the likely cause|cause:? +probably v/.test(line));
      if (isBlamed) yield failIf(!isSuspect(moment), moment.at, choice || 'the likely cause');
    }
  },

  *'a run that is called complete has done its task, and only such a run exits with 0'(record) {
    const last = record.moments.at(-1) as Moment;
    const { report, exitCode, story } = record;
    const isComplete = /^# .*, complete$/m.test(report ?? '');
    const target = last.run?.plan.step?.to;
    const behind = last.truth.nodes.find(({ name, version }) => version !== target && !story.leftOut.includes(name));
    if (isComplete && target) yield failIf(behind, last.at, `${behind?.name} runs ${behind?.version}`);
    const end = record.moments.find(({ run }) => run?.phase === 'ended' && hasSamePlan(run, last.run)) ?? last;
    const isBroken = ({ name }: NodeTruth): boolean =>
      hasNodeBeen(record, end.at, lagsS.run, name, (node) => !isWell(node) || node.hasCrashingPods);
    const broken = last.truth.nodes.find(isBroken);
    if (isComplete && !record.moments.some(isWilful)) yield failIf(broken, end.at, `${broken?.name} is broken`);
    if (isComplete)
      yield failIf(
        last.run?.nodes.some(({ state }) => state !== 'done'),
        last.at,
        'a step is not done',
      );
    const hasGoneBack = listChoices(record).includes('go back');
    if (story.output === 'plain' && exitCode !== null && !hasGoneBack)
      yield failIf((exitCode === 0) !== isComplete, last.at, `exit code ${exitCode}`);
  },

  *'the report has the versions that the nodes run'(record) {
    const end = record.moments.find(
      ({ run }) => run?.phase === 'ended' && hasSamePlan(run, record.moments.at(-1)?.run),
    );
    for (const [line, name, version] of record.report?.matchAll(/^\| (\S+) \| [\d.]+ \| v\S+ \| (v\S+) \|/gm) ?? [])
      if (end && isFresh(record, end.at) && end.truth.canReachTalos)
        yield failIf(
          hasNodeBeen(
            record,
            end.at,
            record.story.faults.length > 0 ? lagsS.view : 10,
            name,
            (node) => node.isUp && node.version !== version,
          ),
          end.at,
          line,
        );
  },
};
