import type { Fact, FactLabel, Mood } from '../../base/frame.ts';
import { describeLeaseHolder } from '../../cluster/history/lease-holder.ts';
import { createAppNamer } from '../../kubernetes/workload.ts';
import { describeKeptCordon } from '../drain/cordon-text.ts';
import { hasServingOldPods } from '../drain/moved-pods.ts';
import { getActionNoun, infoByAction } from '../kinds.ts';
import { isBeforeReboot } from '../machine/installation.ts';
import { describeStepCondition } from '../overview/condition-text.ts';
import { getDownFact, getLiveRiskFact, listDownApps, toWholeFact } from '../page/facts.ts';
import type { PageTopic, RunPageInput } from '../page/types.ts';
import type { NodeCondition } from '../types.ts';
import { describeUselessRollback } from '../undo/go-back-text.ts';
import { listStoppingDifferences } from '../undo/move-back.ts';
import { isEmptied } from '../undo/undo-state.ts';
import { isSilentSinceReboot, isTalosctlOnlyWaiting } from './absence.ts';
import { adviseOnStop } from './advice.ts';
import { summarizeCause } from './cause-briefs.ts';
import { describeCauses } from './causes.ts';
import { isPassingAgain, type Stop } from './classify.ts';
import { formatCause, pendingDiagnosis } from './diagnosis.ts';
import { describeHeadline, type StopHeadline } from './headline.ts';
import { hasRecovered, listApps, listFailingApps } from './recorded.ts';

// The facts of a stop. Each has one label, and one function that words it.

const toEvidence = (label: FactLabel, texts: readonly string[]): Fact => toWholeFact(label, 'failure', texts);

function describeCrash({ state }: RunPageInput): readonly string[] {
  const { diagnosis = pendingDiagnosis } = state;
  const { crash, cause } = diagnosis;
  return crash && !cause?.error && !isPassingAgain(diagnosis) ? [`${crash.pod}: ${crash.error}`] : [];
}

const describeRefusals = ({ refusals }: Stop, { state }: RunPageInput): readonly string[] =>
  refusals.map(({ text }) => `The ${getActionNoun(state.action, state.plan)} cannot start: ${text}`);

/** The doctor's cause, if the run knows better why it has stopped. */
function describeOtherFault({ lead }: Stop, { state }: RunPageInput): readonly string[] {
  const cause = state.diagnosis?.cause;
  if (!cause || lead !== 'run') return [];
  return [cause.error ? `${formatCause(cause)}: ${cause.error}` : formatCause(cause)];
}

/** The headline names a single application itself, and one that is down has its own label. */
function getFailingFact(input: RunPageInput, mood: Mood): Fact {
  const apps = mood === 'failure' ? listApps(listStoppingDifferences(input.state)) : [];
  const nameApp = createAppNamer(input.live?.apps?.all ?? apps);
  const downNames = (listDownApps(input) ?? []).map(nameApp);
  const failingNames = apps.length > 1 ? listFailingApps(input).map(nameApp) : [];
  return { label: 'failing', mood, items: failingNames.filter((name) => !downNames.includes(name)), isList: true };
}

function getOutageFact({ lead }: Stop, input: RunPageInput): Fact {
  const down = getDownFact(input);
  const differences = listStoppingDifferences(input.state);
  const isOver = differences.length > 0 && differences.every((difference) => hasRecovered(difference, input));
  const hasOldPods = lead !== 'recovery' && !isOver && hasServingOldPods(input.state);
  if (!hasOldPods || listDownApps(input)?.length !== 0) return down;
  return { ...down, items: ['none: only the new pods fail, and the old pods still serve'] };
}

/** A talosctl that still runs is mentioned only while it can do harm. */
function describeRunningTalosctl({ turn }: Stop, { state, reported }: RunPageInput): readonly string[] {
  const { step } = state;
  if (step?.end !== null || isBeforeReboot(step) || !infoByAction[step.action].takesDown) return [];
  if (isTalosctlOnlyWaiting(state) || isSilentSinceReboot(state, reported)) return [];
  return [`talosctl is still running, and may still take ${turn.node.name} down.`];
}

/** A cordon of the run's own step shows in the node's condition. An older one shows only in the live view. */
function describeCordon({ turn: { node, nodeState } }: Stop, { state, live }: RunPageInput): readonly string[] {
  // The live view may not have seen yet that the run has lifted its own.
  const isUntouched = nodeState.starts === 0 && !nodeState.wasDrained && !nodeState.mayBeCordoned;
  const isOlder = isUntouched && !isEmptied(state, node);
  return isOlder && live?.isCordoned ? [`${node.name} is cordoned.`] : describeKeptCordon(state);
}

/** What follows from the condition, which the node's row names. */
function explainCondition({ kind, lead, turn }: Stop, { state }: RunPageInput): readonly string[] {
  const isAboutStep = kind === 'interrupted' || kind === 'node failed' || kind === 'talosctl ended';
  if (!isAboutStep || lead === 'recovery') return [];
  if (kind === 'node failed' && turn.nodeState.condition === 'on its way')
    return ['The wait for it has ended, but it may still finish.'];
  const { explanation } = describeStepCondition(state, state.at);
  return explanation === '' ? [] : [explanation];
}

const conditionsMissedByTalosctl: readonly NodeCondition[] = [
  'rolled back',
  'not as planned',
  'left cordoned',
  'not well',
];

/** Whoever reads talosctl's output finds "post check passed" there. */
function describeFalseSuccess({ turn }: Stop, { state, reported }: RunPageInput): readonly string[] {
  const isSuccessReported = reported?.isPostCheckPassed && state.step?.action === 'upgrade';
  const isMissed = isSuccessReported && conditionsMissedByTalosctl.includes(turn.nodeState.condition);
  return isMissed ? ['talosctl missed this, and reported success'] : [];
}

function listPresentState(stop: Stop, input: RunPageInput): readonly string[] {
  const { state } = input;
  const texts: string[] = [];
  const uselessRollback = stop.cause && describeUselessRollback(state);
  if (uselessRollback) texts.push(uselessRollback);
  const leaseHolder = state.diagnosis?.leaseHolder;
  if (leaseHolder) texts.push(`${describeLeaseHolder(leaseHolder)}.`);
  return [...texts, ...explainCondition(stop, input)];
}

function listFaultFacts(stop: Stop, input: RunPageInput, headline: StopHeadline, causes: readonly string[]): Fact[] {
  const mood = headline.answer.mood === 'failure' ? 'failure' : 'plain';
  const details = headline.detail === undefined ? [] : [headline.detail];
  return [
    { label: 'cause', mood, items: [...details, ...causes], keep: details.length + 1 },
    toEvidence('log', describeCrash(input)),
    toEvidence('blocked', describeRefusals(stop, input)),
    toEvidence('also', describeOtherFault(stop, input)),
    getFailingFact(input, mood),
    getOutageFact(stop, input),
    toWholeFact('risk', 'warning', describeRunningTalosctl(stop, input)),
    { label: 'now', mood: 'plain', items: listPresentState(stop, input) },
  ];
}

/** No choice helps a node that is missing or still starting, so its page says little. */
function listAbsenceFacts({ absence }: Stop, input: RunPageInput, causes: readonly string[]): Fact[] {
  if (absence === 'starting') return [toWholeFact('waiting', 'plain', causes), getDownFact(input)];
  const cause = input.state.diagnosis?.cause;
  return [toEvidence('error', cause ? [summarizeCause(cause).detail ?? cause.text] : causes), getDownFact(input)];
}

/** What broke, and what should I do? */
export function buildStopTopic(stop: Stop, input: RunPageInput): PageTopic {
  const headline = describeHeadline(stop, input);
  const { causes, symptoms } = describeCauses(stop, input, headline.statedKey);
  const advice = adviseOnStop(stop, input, headline.nodes);
  const facts = stop.absence ? listAbsenceFacts(stop, input, causes) : listFaultFacts(stop, input, headline, causes);
  // The headline has only a few fixed words for the doctor's finding.
  const finding = stop.cause && summarizeCause(stop.cause).detail === null ? [formatCause(stop.cause)] : [];
  return {
    answer: headline.answer,
    title: stop.absence === 'starting' ? 'meanwhile' : 'what happened',
    facts: [
      ...facts,
      getLiveRiskFact(input),
      { label: 'what to do', mood: 'plain', items: advice.steps, keep: 1 },
      { label: 'now', mood: 'plain', items: advice.isChecking ? ['Checking what can help…'] : [] },
      toWholeFact('now', 'plain', describeCordon(stop, input)),
    ],
    symptoms: [...finding, ...symptoms, ...describeFalseSuccess(stop, input)],
    outlook: advice.outlook,
  };
}
