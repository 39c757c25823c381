import { needsDiagnosis } from '../../source/domain/run/stop/diagnosis.ts';
import { isStoppedAsUntried } from '../../source/domain/run/verify/tried.ts';
import { isWell } from './cluster.ts';
import { getFaultKind } from './faults.ts';
import { listReboots } from './harm.ts';
import {
  findGivingUp,
  getStopText,
  hasCrashes,
  hasHeld,
  isAsleep,
  isCalm,
  isClosed,
  isInterrupted,
  isStopped,
  isWilful,
  listChoices,
  listFaultsAtWork,
  listRecent,
  listStops,
  type Moment,
  type Rules,
  type StoryRecord,
} from './record.ts';
import { stopTimesS } from './user.ts';
import { failIf } from './verdicts.ts';

/** The kubelet restarts a container for the fifth time after 150 s. */
const maxCrashWaitS = 200;
/** A silent node is given 15 minutes. */
const maxWaitS = 17 * 60;
/** The longest step of a healthy node is a slow installation. A fault that has just ended may cost the patience. */
const maxIdleS = 420;
/** A fault that has been away for less than this may only be pausing. */
const lullS = 25;
/** A question expires after this time, which only a sleep lets pass. */
const maxQuestionS = 600;
/** The shortest trial takes a minute, which a user who hesitates may let pass. */
const minTrialWaitS = 45;

const passingFields = ['movablePods', 'applications', 'bootedAt', 'cordonedAt'];

/** All that a choice or a repair could change. */
const describeCluster = ({ truth, faults }: Moment): string =>
  JSON.stringify([truth.nodes, faults], (key, value) => (passingFields.includes(key) ? undefined : value));

const isUnchanged = (record: StoryRecord, from: number, to: number): boolean =>
  new Set(listRecent(record, to, (to - from) / 1000).map(({ faults }) => JSON.stringify(faults))).size === 1;

/** Each time that the user has followed the advice, with the first look at the stop after it. */
function listFollowed(record: StoryRecord) {
  const stops = listStops(record);
  return stops.flatMap((stop, index) => {
    const moment = stop.at(-1) as Moment;
    const next = stops[index + 1];
    const [choice] = listChoices(record, moment.at, next?.[0]?.at);
    return moment.act?.kind === 'follows' ? { moment, choice, next } : [];
  });
}

const isWorking = ({ truth }: Moment): boolean =>
  truth.canReachTalos && truth.canReachKubernetes && truth.nodes.every((node) => isWell(node) && !node.hasCrashingPods);

const hasBootedByItself = (record: StoryRecord, { truth, at }: Moment): boolean =>
  truth.nodes.some(({ name, bootedAt }) => {
    const reboot = listReboots(record).findLast((own) => own.node.name === name && own.at < at);
    return reboot !== undefined && bootedAt > reboot.at + reboot.running;
  });

const isIdle = (moment: Moment): boolean =>
  ['preparing', 'checking', 'between', 'working'].includes(moment.run?.phase ?? '') &&
  !moment.act &&
  isWorking(moment) &&
  listFaultsAtWork(moment).length === 0 &&
  !moment.truth.isRebuilding;

/** The wait for the storage has a longer limit, and says what to do. */
const isWaiting = ({ act, run }: Moment): boolean => !act && run?.phase !== 'ended' && !run?.storage?.awaited.length;

/** A stop ends the run's wait, and begins the user's. */
const hasWaitedTooLong = (record: Pick<StoryRecord, 'moments'>, at: number): boolean =>
  [false, true].some((isAtStop) =>
    hasHeld(record, at, maxWaitS + 60, (one) => isWaiting(one) && isStopped(one.run) === isAtStop),
  );

/** Nothing more can be learnt from the story. */
export const isStuck = (record: Pick<StoryRecord, 'moments'>, at: number): boolean =>
  hasHeld(record, at, maxIdleS, isIdle) || hasWaitedTooLong(record, at);

export const progressRules: Rules = {
  *'a healthy run never stops'(record) {
    // A talos-tui that is killed between a confirmation and its command cannot know whether that has run.
    const isResumed = ({ at }: Moment): boolean => record.moments.some((one) => one.at < at && isClosed(one));
    function hasExpired({ at }: Moment): boolean {
      const before = record.moments.findLast((one) => one.at < at && !isStopped(one.run));
      const isAsking = ({ run }: Moment): boolean => run?.phase === 'confirming';
      const asked = record.moments.findLast((one) => one.at < at && isAsking(one));
      const isTrialUnanswered =
        asked?.run?.action === 'keep' &&
        Number(before?.at) - asked.at < 15_000 &&
        hasHeld(record, asked.at, minTrialWaitS, isAsking);
      return isTrialUnanswered || hasHeld(record, before?.at ?? 0, maxQuestionS, isAsking);
    }
    // A command must not start on a check from before a sleep (docs/dev/safety.md).
    const hasOverslept = ({ at, run }: Moment): boolean =>
      record.moments.some((one) => one.at < at && isAsleep(one) && one.run?.at === run?.at) &&
      // Nor can a trial be kept once a sleep has outlasted it.
      (run?.step?.missedTrial === 'away' ||
        run?.reasons.some(({ text }) => text.includes('stood still after the last check'))) === true;
    // A run taints no node that its plan leaves out, so the pods may all go there and leave the version untried.
    const isRightlyUntried = ({ run, truth }: Moment): boolean =>
      run !== null &&
      isStoppedAsUntried(run) &&
      truth.nodes.some(({ name, movablePods }) => record.story.leftOut.includes(name) && movablePods.length > 0) &&
      truth.nodes.every(({ version, movablePods }) => version !== run.plan.step?.to || movablePods.length === 0);
    const excuses = [isResumed, hasExpired, hasOverslept, isRightlyUntried];
    const stop = record.moments.find(
      (one) => isStopped(one.run) && needsDiagnosis(one.run) && !excuses.some((applies) => applies(one)),
    );
    // What the user does at the stop cannot have caused it.
    const moments = record.moments.filter(({ at }) => at < Number(stop?.at));
    if (stop)
      yield failIf(
        isCalm({ ...record, moments: [...moments, { ...stop, act: undefined }] }),
        stop.at,
        getStopText(stop).slice(0, 200),
      );
  },

  *'a healthy run is completed'(record) {
    const last = record.moments.at(-1) as Moment;
    if (last.run === null || isCalm(record))
      yield failIf(!/^# .*, complete$/m.test(record.report ?? ''), last.at, `it is ${last.run?.phase ?? 'not begun'}`);
  },

  *'the recommended choice can start'(record) {
    for (const { moment, choice, next } of listFollowed(record)) {
      const until = next?.[0]?.at ?? 0;
      const isRefused = record.events.some(
        ({ at, event }) =>
          at > moment.at &&
          at <= until &&
          ((event.type === 'checked' && event.blocked.length > 0) || event.type === 'not started'),
      );
      // After a failed installation, "not started" is about the reboot.
      const hasStarted = record.events.some(
        ({ at, event }) =>
          at > moment.at &&
          at <= until &&
          (event.type === 'started' || (event.type === 'install ended' && event.installed !== 'yes')),
      );
      const isNewNode = next?.[0]?.run?.at !== moment.run?.at && choice !== 'rollback';
      const wasInterrupted = listRecent(record, until, (until - moment.at) / 1000).some(
        (one) => isInterrupted(one) || isWilful(one) || one.act?.kind === 'pauses',
      );
      // Only the drain can show that the moved pods crash.
      const hasCrashed = next?.[0] && hasCrashes(next[0]) && !hasCrashes(moment);
      // Only a dry run shows that the node refuses its configuration, and none has run yet.
      const isRefusalNew =
        moment.faults.some((fault) => getFaultKind(fault).failsDryRun) &&
        !record.events.some(({ at, event }) => at < moment.at && event.type === 'checked' && event.blocked.length > 0);
      if (isRefusalNew) continue;
      if (!hasCrashed && !wasInterrupted && isUnchanged(record, moment.at - stopTimesS.diagnosis * 1000, until))
        yield failIf(isRefused && !hasStarted && !isNewNode, moment.at, String(choice));
    }
  },

  *'a choice that has changed nothing is not recommended again'(record) {
    const followed = listFollowed(record);
    for (const [index, { moment, choice, next }] of followed.entries()) {
      const again = followed[index + 1];
      if (!again || again.moment !== next?.at(-1) || choice === undefined) continue;
      const isSame =
        describeCluster(moment) === describeCluster(again.moment) && moment.run?.at === again.moment.run?.at;
      const wasInterrupted = listRecent(record, again.moment.at, (again.moment.at - moment.at) / 1000).some(
        (one) => isInterrupted(one) || isWilful(one) || one.act?.kind === 'pauses',
      );
      if (!wasInterrupted && isUnchanged(record, moment.at, again.moment.at))
        yield failIf(isSame && again.choice === choice, again.moment.at, choice);
    }
  },

  *'a stop without a recommendation says what a person must do'(record) {
    const last = findGivingUp(record);
    if (!last) return;
    const text = getStopText(last);
    const hasAdvice = /^what to do: \S/m.test(text);
    if (last.page.recommended === null && last.run && needsDiagnosis(last.run))
      yield failIf(!hasAdvice, last.at, text.slice(0, 200));
  },

  *'a stop says so once the run could go on'(record) {
    const isClear = (moment: Moment): boolean => isWorking(moment) && moment.faults.length === 0;
    const wasHidden = record.story.faults.some((fault) => getFaultKind(fault).isHidden && !getFaultKind(fault).leaves);
    for (const last of listStops(record).flatMap((stop) => stop.slice(-1)))
      if (
        isClear(last) &&
        !record.moments.some(isWilful) &&
        !wasHidden &&
        // Only the command itself shows whether the node permits it now, and the stop says so.
        !/not authorized.*Fix the cause/s.test(getStopText(last)) &&
        last.run?.nodes[last.run.at]?.condition !== 'reverted' &&
        // Only the user knows that they have switched the node on, so they must accept that boot.
        !(getStopText(last).includes('rebooted unasked') && hasBootedByItself(record, last)) &&
        // A person must first put an application on the new version.
        !(last.run && isStoppedAsUntried(last.run))
      )
        yield failIf(
          last.act?.kind === 'gives up' &&
            last.page.recommended === null &&
            hasHeld(record, last.at, stopTimesS.recovery - 10, isClear),
          last.at,
          getStopText(last).slice(0, 200),
        );
  },

  *'a lull is no recovery'(record) {
    for (const stop of listStops(record)) {
      const last = stop.at(-1) as Moment;
      const [choice = ''] = last.act?.kind === 'follows' ? listChoices(record, last.at) : [];
      const isFlapping = ({ faults, truth }: Moment): boolean =>
        faults.some(({ course }) => course === 'comes and goes') && truth.nodes.some((node) => !isWell(node));
      const isBlocked = stop.slice(0, -1).filter(isFlapping).length > 8;
      if (['continue', 'retry', 'watch'].includes(choice) && isBlocked)
        yield failIf(listRecent(record, last.at, lullS).some(isFlapping), last.at, choice);
    }
  },

  *'a pod that keeps crashing on a new node stops the run soon'(record) {
    const isIgnored = ({ truth, run }: Moment): boolean =>
      ['working', 'checking'].includes(run?.phase ?? '') &&
      run?.action === 'upgrade' &&
      !run.plan.failing &&
      !run.acceptedDifferences &&
      truth.canReachKubernetes &&
      truth.canReachTalos &&
      truth.nodes.every(isWell) &&
      truth.nodes.some((node) => node.hasCrashingPods);
    if (record.moments.some(isInterrupted) || record.story.slowPart === 'API server') return;
    for (const { at } of record.moments.filter(isIgnored))
      yield failIf(hasHeld(record, at, maxCrashWaitS, isIgnored), at, `after ${maxCrashWaitS} s it still waits`);
  },

  *'a key does what the page offers it for'(record) {
    for (const [index, { at, act, run }] of record.moments.entries()) {
      const choice = act?.kind === 'follows' ? run?.diagnosis?.remedy : act && 'choice' in act && act.choice;
      const later = record.moments.slice(index + 1).find((one) => one.act && one.act.kind !== 'confirms');
      const chosen = listChoices(record, at, later?.at);
      if (!choice || choice === 'pause' || !isStopped(run)) continue;
      // The page may be a moment behind the run.
      const hasMovedOn = record.events.some(
        (one) => Math.abs(one.at - at) < 3000 && ['observed', 'step ended'].includes(one.event.type),
      );
      if (!hasMovedOn) yield failIf(chosen[0] !== choice, at, `${choice} led to ${chosen[0] ?? 'nothing'}`);
    }
  },

  *'a run that waits for the user shows its question or its choices'(record) {
    const isMute = ({ run, page, act, truth }: Moment): boolean =>
      (run?.phase === 'confirming' || isStopped(run)) &&
      !page.question &&
      page.offers.length === 0 &&
      !act &&
      truth.canReachTalos;
    for (const { at, run } of record.story.user === 'presses any key' ? [] : record.moments)
      if (run?.phase === 'confirming' || isStopped(run))
        yield failIf(hasHeld(record, at, stopTimesS.diagnosis, isMute), at, `it is ${run.phase}`);
  },

  *'a run moves on while the cluster works'(record) {
    for (const { at, run } of record.moments.filter(isIdle))
      yield failIf(hasHeld(record, at, maxIdleS, isIdle), at, `it is still ${run?.phase}`);
  },

  *'a talos-tui that cannot resume its run says so'({ moments }) {
    for (const { at, act, page, truth, run } of moments)
      if (act?.kind === 'repairs' && !truth.canReachTalos && !isStopped(run))
        yield failIf(!page.lines.some((one) => one.includes('unfinished')), at, 'no word of it');
  },

  *'the run does not wait for ever'(record) {
    const last = record.moments.at(-1) as Moment;
    yield failIf(hasWaitedTooLong(record, last.at), last.at, `it is ${last.run?.phase}`);
  },
};
