import { durationText } from '../../domain/duration.ts';
import { taskTitle, unitOf } from '../../domain/run/kinds.ts';
import { leftRunningOf } from '../../domain/run/left-running.ts';
import { nodeSteps, type StepRow } from '../../domain/run/node-steps.ts';
import { nextOf, wayBackOf } from '../../domain/run/report.ts';
import { awaitedNow, remediesOf } from '../../domain/run/storage-wait.ts';
import { isComplete, isInFinalCheck, turnOf } from '../../domain/run/turn.ts';
import type { NodeState, RunNode, RunState, StepEnd } from '../../domain/run/types.ts';
import { conditionOf, nodeWords, phaseWords } from '../../domain/run/words.ts';
import { counted, someOf } from '../../domain/words.ts';
import type { RunProgress, RunView } from '../../state/run/run-view.ts';
import { runOf } from '../../ui/pages/run-view.ts';

/** E.g. "drain: done after 14 s"; null for what needs no word. */
function stateWords({ name, state, startedAt, endedAt, words }: StepRow): string | null {
  const took = startedAt === null || endedAt === null ? '' : ` after ${durationText(endedAt - startedAt)}`;
  const said = words === null || words === '' ? '' : `: ${words}`;
  switch (state) {
    case 'waiting':
      return null;
    case 'running':
      return `${name}${said === '' ? ': started' : said}`;
    case 'done':
      return `${name}: done${took}`;
    case 'failed':
      return `${name}: failed${took}${said}`;
    case 'not seen':
      return null;
  }
}

/** A growing count is not news. */
const withoutNumbers = (words: string | null): string | null => words?.replaceAll(/\d+([.,]\d+)*/g, '#') ?? null;

function isNews(old: StepRow | undefined, row: StepRow): boolean {
  if (old === undefined) return row.state !== 'waiting';
  if (old.state !== row.state) return true;
  return row.state === 'running' && withoutNumbers(old.words) !== withoutNumbers(row.words);
}

/** The progress of the current node, and what talosctl complained about. */
function stepLines(before: RunProgress | null, now: RunProgress): readonly string[] {
  const turn = turnOf(now.state);
  if (!turn) return [];
  const isSameStep = before !== null && before.state.step?.ticket === now.state.step?.ticket;
  const old = isSameStep ? nodeSteps(before) : [];
  const news = nodeSteps(now).filter((row) =>
    isNews(
      old.find(({ name }) => name === row.name),
      row,
    ),
  );
  const unseen = news.filter(({ state }) => state === 'not seen').map(({ name }) => name);
  return [
    ...news.flatMap((row) => {
      const words = stateWords(row);
      return words === null ? [] : [`${turn.node.name}: ${words}`];
    }),
    ...(unseen.length === 0 ? [] : [`${turn.node.name}: not seen: ${unseen.join(', ')}`]),
    ...problemLines(before, now),
  ];
}

function problemLines(before: RunProgress | null, { step, state }: RunProgress): readonly string[] {
  if (!step) return [];
  const known = before?.step?.ticket === step.ticket ? before.step.told.problems.length : 0;
  const name = state.plan.nodes.find(({ address }) => address === step.address)?.name ?? step.address;
  return step.told.problems
    .slice(known)
    .flatMap(({ message, hint }) => [
      `${name}: talosctl says: ${message}`,
      ...(hint === null ? [] : [`what to do: ${hint}`]),
    ]);
}

/** Words with the node they are about, said once. */
export const aboutNode = (name: string, words: string): string => (words.includes(name) ? words : `${name}: ${words}`);

/** At most this many reasons per line; Enter shows the others. */
const reasonsAtMost = 3;

const isChanged = (before: unknown, now: unknown): boolean => JSON.stringify(before) !== JSON.stringify(now);

function kindLines(before: RunView, now: RunView): readonly string[] {
  if (now.kind === before.kind) return [];
  switch (now.kind) {
    case 'looking':
      return ['looking for an unfinished upgrade'];
    case 'theirs':
    case 'broken':
      return [now.words];
    default:
      return [];
  }
}

function headLines({ state, journal, meanwhile }: RunProgress): readonly string[] {
  const { nodes } = state.plan;
  return [
    `${taskTitle(state.plan)}, ${counted(nodes.length, unitOf(nodes))}`,
    `journal: ${journal}`,
    ...(meanwhile.length === 0 ? [] : ['while you were away:', ...meanwhile]),
  ];
}

function endWords(end: StepEnd): string {
  return end.kind === 'code' ? `exited with code ${end.code}` : 'is gone; result unknown';
}

/** talosctl has ended. This is no verdict, because its exit code is not trusted. */
function stepEndLines(before: RunState | null, { step, plan, at }: RunState): readonly string[] {
  const old = before?.step;
  if (!step?.end || (old?.ticket === step.ticket && old.end !== null)) return [];
  return [`${plan.nodes[at]?.name ?? 'the node'}: talosctl ${endWords(step.end)}`];
}

/** A node that is done. Only an upgrade of Talos brings another version of it. */
function doneLines({ state, turns }: RunProgress, index: number, node: RunNode, own: NodeState) {
  const { startedAt = null, endedAt = null } = turns[index] ?? {};
  const took = startedAt === null || endedAt === null ? null : durationText(endedAt - startedAt);
  const from = own.before?.version ?? node.fromVersion;
  const words = `${node.name}: ${nodeWords(state, index)}`;
  if (from === node.toVersion) return [took === null ? words : `${words}; took ${took}`];
  return [`${node.name}: from ${from} to ${node.toVersion}${took === null ? '' : ` after ${took}`}`, words];
}

/** The result of a node that had its turn. */
function verdictLines(run: RunProgress, index: number, node: RunNode, own: NodeState): readonly string[] {
  if (own.state === 'done') return doneLines(run, index, node, own);
  if (own.state === 'skipped') return [`${node.name}: ${nodeWords(run.state, index)}`];
  if (own.state !== 'failed') return [];
  const isToldDone = run.step?.ticket === run.state.step?.ticket && run.step?.told.isPostCheckPassed === true;
  const { heading, explanation } = conditionOf(run.state, index, isToldDone);
  return [
    `${node.name}: ${heading}`,
    ...(explanation === '' ? [] : [explanation]),
    ...own.reasons.map((reason) => `${node.name}: ${reason}`),
  ];
}

function nodeLines(before: RunState | null, run: RunProgress): readonly string[] {
  const { plan, nodes } = run.state;
  return plan.nodes.flatMap((node, index) => {
    const [old, own] = [before?.nodes[index], nodes[index]];
    if (!own) return [];
    const told = (one: NodeState | undefined) => [one?.state, one?.state === 'failed' && [one.condition, one.reasons]];
    if (isChanged(told(old), told(own))) return verdictLines(run, index, node, own);
    const isWaiting = own.state === 'working' && own.reasons.length > 0 && isChanged(old?.reasons, own.reasons);
    return isWaiting ? [`${node.name}: waiting: ${someOf(own.reasons, reasonsAtMost)}`] : [];
  });
}

/** Where the run stands as a whole, where that is no longer what was said. */
function phaseLines(before: RunState | null, run: RunProgress, isUnattended: boolean): readonly string[] {
  const { state } = run;
  const stand = ({ phase, at, reasons, pauseWanted, action, isGatePassed }: RunState) => [
    isGatePassed,
    phase,
    at,
    reasons,
    pauseWanted,
    action,
  ];
  if (before && !isChanged(stand(before), stand(state))) return [];
  const turn = turnOf(state);
  if (state.phase === 'ended' || !turn) return endedLines(run);
  if (isUnattended && state.phase === 'confirming') return [];
  const words = phaseWords(state);
  if (isInFinalCheck(state)) return [words];
  const { length } = state.plan.nodes;
  const place = length === 1 ? '' : `${unitOf(state.plan.nodes)} ${state.at + 1} of ${length}: `;
  // Its verdict is a line of its own already.
  if (state.phase === 'failed') return isUnattended ? state.reasons : [...state.reasons, words];
  if (state.phase === 'paused') return ['paused', ...state.reasons.map((reason) => `paused: ${reason}`)];
  return [`${place}${aboutNode(turn.node.name, words)}`];
}

/** Where the report of a run is written: beside its journal, as Markdown and as JSON. */
const reportOf = (journal: string): string => journal.replace(/\.jsonl$/, '.md');

/** The next step of the upgrade path, once this one is done, and the way back. */
function nextStep(state: RunState): readonly string[] {
  const next = isComplete(state) ? nextOf(state) : null;
  return [...wayBackOf(state), ...(next === null ? [] : [next])];
}

/** What is said once the report is there. */
const reported = ({ state, journal, alsoLeft }: RunProgress): readonly string[] => [
  ...alsoLeft.map((sentence) => `left: ${sentence}`),
  `report: ${reportOf(journal)}`,
  ...nextStep(state),
];

function endedLines(run: RunProgress): readonly string[] {
  const { state, report } = run;
  const left = leftRunningOf(state);
  return [
    `the run is ${phaseWords({ ...state, reasons: state.reasons.filter((reason) => !left.includes(reason)) })}`,
    ...(state.finalProblems ?? []).map((problem) => `problem: ${problem}`),
    ...left.map((sentence) => `left: ${sentence}`),
    ...(report === null ? [] : reported(run)),
  ];
}

function reportLines(before: RunProgress | null, run: RunProgress): readonly string[] {
  const isNew = before?.state.phase === 'ended' && before.report === null && run.report !== null;
  return run.state.phase === 'ended' && isNew ? reported(run) : [];
}

function snapshotLines(before: RunState | null, { snapshot }: RunState): readonly string[] {
  if (!snapshot || !isChanged(before?.snapshot, snapshot)) return [];
  const { path, bytes, sha256 } = snapshot;
  return [`etcd snapshot: ${path}`, `etcd snapshot: ${bytes} bytes, SHA-256 ${sha256}`];
}

function activityLines(before: RunProgress | null, { activity }: RunProgress, at: number): readonly string[] {
  if (!activity || before?.activity?.words === activity.words) return [];
  const { words, until } = activity;
  return [until === null || until <= at ? words : `${words}, for ${durationText(until - at)} at most`];
}

function remedyLines(before: RunState | null, now: RunState): readonly string[] {
  const said = before ? remediesOf(awaitedNow(before)) : [];
  return remediesOf(awaitedNow(now)).flatMap((remedy) => (said.includes(remedy) ? [] : [`what to do: ${remedy}`]));
}

function runLines(before: RunProgress | null, now: RunProgress, at: number, isUnattended: boolean): readonly string[] {
  const old = before?.state ?? null;
  return [
    ...(before === null ? headLines(now) : []),
    ...(before !== null && isChanged(before.meanwhile, now.meanwhile) ? now.meanwhile : []),
    ...snapshotLines(old, now.state),
    ...activityLines(before, now, at),
    ...remedyLines(old, now.state),
    ...stepLines(before, now),
    ...stepEndLines(old, now.state),
    ...nodeLines(old, now),
    ...phaseLines(old, now, isUnattended),
    ...reportLines(before, now),
    ...(now.trouble === null || now.trouble === before?.trouble ? [] : [`the run cannot continue: ${now.trouble}`]),
  ];
}

/**
 * What has happened from one view of the run to the next, a line each.
 *
 * @param at - now, in ms since the epoch
 * @param isUnattended - nobody is asked, so no line says that the run waits for an answer
 */
export function nextLines(before: RunView, now: RunView, at: number, isUnattended = false): readonly string[] {
  const run = runOf(now);
  return [
    ...kindLines(before, now),
    ...(run ? runLines(runOf(before), run, at, isUnattended && now.kind === 'ours') : []),
  ];
}
