import { formatClockTime } from '../../base/clock-time.ts';
import { formatNameList } from '../../base/count-text.ts';
import type { Difference, Subject } from '../../judge/findings.ts';
import { formatDifferences } from '../../judge/findings.ts';
import { describeServingPods } from '../drain/moved-pods.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { getActionNoun, getActionParticiple, infoByAction, stepDefinitionByKind } from '../kinds.ts';
import { formatOldSystem, isBeforeReboot } from '../machine/installation.ts';
import type { ReportedProgress } from '../machine/progress.ts';
import { getCurrentStep, isBackAtVerifiedNode, isStopped } from '../machine/transitions.ts';
import { describeStepCondition, isBackOnOldVersion } from '../overview/condition-text.ts';
import { type Statement, toStatements } from '../overview/statement.ts';
import type { NodeCondition, RunNodeRef, RunState } from '../types.ts';
import { assessMoveBack, assessRollback, isRestored } from '../undo/go-back-text.ts';
import {
  hasJustMovedBack,
  isAfterMoveBack,
  isBlameElsewhere,
  isUnread,
  listBlamedNodes,
  listStoppingDifferences,
} from '../undo/move-back.ts';
import { describeBlame, formatBlamedNodes } from '../undo/move-back-text.ts';
import { listFailureReasons } from '../verify/comparison.ts';
import { hasRebooted, listServiceProblems } from '../verify/health.ts';
import { adviseOnUntried, isStoppedAsUntried } from '../verify/tried.ts';
import { isRolledBackByUser } from './choice-rules.ts';

/** Why a run waits for the user. */
export interface RunStop {
  /** One sentence. It is no `problem` if the user asked for what has happened. */
  readonly headline: Statement;
  /** The names of the nodes that the headline is about. */
  readonly nodes: readonly string[];
  /** The same in a few words, for the header. */
  readonly brief: string;
  /** The first is the cause. The others are further faults, or follow from it. */
  readonly causes: readonly string[];
  /** The state of the node, and what the choices cannot do. */
  readonly notes: readonly Statement[];
  /** Going back has not helped, so a person must find the cause on this node. */
  readonly nodeToInspect?: string | undefined;
}

/** Each error includes its remedy, if one is known. */
export const listTalosctlErrors = (problems: ReportedProgress['problems'] = []): readonly string[] =>
  problems.map(({ message, hint }) => `talosctl: ${message}${hint === null ? '' : ` (${hint})`}`);

type StopText = Pick<RunStop, 'headline' | 'nodes' | 'brief'> & Partial<Pick<RunStop, 'causes' | 'notes'>>;

const stopBecause = (clause: string, nodes: readonly RunNodeRef[] = []): StopText => ({
  headline: { role: 'problem', text: `Stopped: ${clause}.` },
  nodes: nodes.map(({ name }) => name),
  brief: `stopped: ${clause}`,
});

function describeRollback({ node, nodeState }: CurrentStep): StopText {
  const workloads = nodeState.observation?.workloads?.comparison?.workloads;
  const isCordoned = nodeState.condition === 'left cordoned';
  const back = workloads ? `, and ${workloads.back} of ${workloads.total} applications are up` : '';
  const state = isCordoned ? 'healthy, but still cordoned' : `healthy${back}`;
  return {
    headline: { role: 'success', text: `Rolled back to ${formatOldSystem(node)}: ${node.name} is ${state}.` },
    nodes: [node.name],
    brief: `${node.name} is rolled back`,
  };
}

function describeMovedPods(state: RunState): StopText {
  const left = `pods have left ${formatBlamedNodes(state)}`;
  const causes = formatDifferences(listCausesFirst(state));
  if (!hasJustMovedBack(state))
    return { ...stopBecause(`the ${left}, but a problem remains`, listBlamedNodes(state)), causes };
  const result = assessMoveBack(state);
  return {
    headline: {
      role: result?.isLikelyCause === false ? 'problem' : 'success',
      text: `The ${left}${result ? `: ${result.text}` : ''}.`,
    },
    nodes: listBlamedNodes(state).map(({ name }) => name),
    brief: `the ${left}`,
    notes: result ? [] : toStatements('advice', ['Check that they start on the old nodes. The run stays stopped.']),
  };
}

/** Returns null unless the run waits because of something that the user chose, and that has worked. */
function describeChosenStop(state: RunState, turn: CurrentStep): StopText | null {
  const { node, nodeState } = turn;
  if (isAfterMoveBack(state)) return describeMovedPods(state);
  if (state.phase === 'paused') {
    const text = 'Paused. No node goes down until you continue.';
    const isByUser = state.disturbances.length === 0;
    return isByUser && listStoppingDifferences(state).length === 0
      ? { headline: { role: 'fact', text }, nodes: [], brief: 'paused' }
      : null;
  }
  // A later check has blocked, or something else has happened meanwhile.
  if (state.reasons.length > 0) return null;
  if (isRolledBackByUser(state, turn)) return describeRollback(turn);
  if (!state.step?.isRevertChosen || nodeState.condition !== 'reverted' || nodeState.needsReboot) return null;
  const text = `${node.name} has its previous configuration again`;
  return { headline: { role: 'success', text: `${text}.` }, nodes: [node.name], brief: text };
}

/** Says what fails, where, and since when. */
function describeFault(
  { brief, node, failsOn = node ? [node] : [] }: Difference,
  since: number,
  version: string | null,
): StopText {
  const clause = failsOn.length > 0 ? `${brief} on ${formatNameList(failsOn)}` : brief;
  const runs = version && failsOn.length > 0 ? ` (${version})` : '';
  const text = `Stopped: ${clause}${runs}, first seen at ${formatClockTime(since)}.`;
  return { headline: { role: 'problem', text }, nodes: failsOn, brief: `stopped: ${clause}` };
}

function describeWorseCluster(state: RunState, { task }: CurrentStep): StopText {
  const { step } = state.plan;
  const version = step && step.from !== step.to ? step.to : null;
  if (isStoppedAsUntried(state)) return stopBecause(`${version ?? 'the new image'} has not been tried`);
  const stopping = listStoppingDifferences(state);
  if (stopping.every(isUnread)) return stopBecause('the state of the cluster is unknown');
  const first = stopping.find((one) => !isUnread(one));
  if (first?.brief && first.since) return describeFault(first, first.since, version);
  const blamed = listBlamedNodes(state);
  const who =
    blamed.length === 0 ? 'the cluster has' : `${formatBlamedNodes(state)} ${blamed.length === 1 ? 'has' : 'have'}`;
  return stopBecause(
    `${who} a new problem since the ${getActionNoun(task.kind, state.plan)}${version ? ` to ${version}` : ''}`,
    blamed,
  );
}

function describeFailedNode(state: RunState, { node, nodeState, task }: CurrentStep): string {
  const { name, toVersion, fromVersion } = node;
  const step = `the ${getActionNoun(state.step?.action ?? task.kind, state.plan)} of ${name}`;
  const clauses: Partial<Record<NodeCondition, string>> = {
    untouched: `${step} did not take place`,
    'installed, not rebooted': `${name} has installed ${toVersion}, but has not rebooted`,
    'perhaps installed': `it is unknown whether ${name} has installed ${toVersion}`,
    'left cordoned': `${name} is back, but still cordoned`,
    'on its way': `${step} is not finished`,
    'does not answer': `${name} is not responding`,
    'rolled back':
      fromVersion === toVersion ? `${name} is back on its old image` : `${name} runs ${fromVersion}, not ${toVersion}`,
    'not well': isBackOnOldVersion(node, nodeState)
      ? `${name} is back on ${fromVersion}, but degraded`
      : `${name} is degraded`,
    'on trial': `${name} still has its new configuration on trial`,
    'on trial, without an end': `the trial on ${name} has lost its timeout`,
    reverted: `${name} has reverted to its previous configuration`,
    staged: `${name} needs a reboot for its new configuration`,
  };
  return clauses[nodeState.condition] ?? `${step} did not have the planned result`;
}

/** In these conditions talosctl has given up, so its error is the cause. In others it may only be a consequence. */
const abandonedConditions: readonly NodeCondition[] = ['untouched', 'installed, not rebooted', 'perhaps installed'];
/** The headline does not say all that the heading of these says. */
const detailedConditions: readonly NodeCondition[] = ['rolled back', 'on trial, without an end'];
const maxReasons = 3;
const basicKinds: readonly Subject['kind'][] = ['disk', 'volume', 'link', 'module', 'device', 'service', 'log'];

/** If the first error is the stop's cause, its remedy is advice of its own. Other remedies stay beside their errors. */
function describeTalosctlErrors(reported: ReportedProgress | null, isCause: boolean) {
  const [first, ...later] = reported?.problems ?? [];
  if (!isCause || !first?.hint) return { errors: listTalosctlErrors(reported?.problems), advice: [] };
  return {
    errors: listTalosctlErrors([{ ...first, hint: null }, ...later]),
    advice: toStatements('advice', [first.hint]),
  };
}

function describeNodeStop(state: RunState, turn: CurrentStep, reported: ReportedProgress | null): StopText {
  const { condition, reasons } = turn.nodeState;
  const { heading, explanation } = describeStepCondition(state, state.at, reported?.isPostCheckPassed);
  const halts = listFailureReasons(state);
  const own = condition === 'left cordoned' ? [] : reasons.filter((one) => !halts.includes(one));
  const joined = own.length > 0 ? [own.slice(0, maxReasons).join('; '), ...own.slice(maxReasons)] : [];
  const seen = detailedConditions.includes(condition) ? [heading, ...joined] : joined;
  const clause = describeFailedNode(state, turn);
  const isAbandoned = abandonedConditions.includes(condition);
  const notes = toStatements('fact', explanation === '' ? [] : [explanation]);
  if (state.step?.isEndChosen && (isAbandoned || condition === 'left cordoned' || condition === 'on its way')) {
    const headline = { role: 'fact', text: `You stopped talosctl: ${clause}.` } as const;
    return {
      headline,
      nodes: [turn.node.name],
      brief: `talosctl was stopped on ${turn.node.name}`,
      causes: halts,
      notes,
    };
  }
  const isCause = halts.length === 0 && (isAbandoned || seen.length === 0);
  const { errors, advice } = describeTalosctlErrors(reported, isCause);
  const causes = isAbandoned ? [...errors, ...seen] : [...seen, ...errors];
  if (halts.length === 0) {
    const open = condition === 'on its way' ? ['The wait for it has ended, but it may still finish.'] : [];
    return { ...stopBecause(clause, [turn.node]), causes, notes: [...advice, ...notes, ...toStatements('fact', open)] };
  }
  // Something outside the node has interrupted its step, or blocks its repair.
  const step = `the ${getActionNoun(state.action, state.plan)} of ${turn.node.name} cannot go on`;
  return {
    ...stopBecause(step, [turn.node]),
    causes: [...halts, ...causes],
    notes: [...toStatements('fact', [`${clause}.`]), ...notes],
  };
}

/** What a node's pods need comes before the pods, even if the run would still have waited for it. */
function listCausesFirst(state: RunState): readonly Difference[] {
  const stopping = listStoppingDifferences(state);
  const isBasic = ({ subject, node, verdict }: Difference): boolean =>
    verdict !== 'fine' && stopping.some((one) => one.node === node) && basicKinds.includes(subject.kind);
  return [...new Set([...(state.comparison?.differences.filter(isBasic) ?? []), ...stopping])];
}

const isUntouchedStop = ({ phase }: RunState, { nodeState }: CurrentStep): boolean =>
  nodeState.starts === 0 || phase === 'paused';

const isAmong = (differences: readonly string[], { name }: RunNodeRef, reason: string): boolean =>
  differences.some((one) => one === reason || one === `${name}: ${reason}`);

/** Whether something is known to be wrong with the current node. That counts for more than what could not be compared. */
export function hasOwnFault(state: RunState): boolean {
  const turn = getCurrentStep(state);
  if (!turn || isUntouchedStop(state, turn) || isBlameElsewhere(state)) return false;
  const differences = formatDifferences(listCausesFirst(state));
  return (
    listStoppingDifferences(state).every(isUnread) &&
    !turn.nodeState.reasons.every((reason) => isAmong(differences, turn.node, reason))
  );
}

function describeUnwantedStop(state: RunState, turn: CurrentStep, reported: ReportedProgress | null): StopText {
  const { node, nodeState, task } = turn;
  const differences = formatDifferences(listCausesFirst(state));
  const halts = listFailureReasons(state);
  const isUntouched = isUntouchedStop(state, turn);
  const isCovered = (text: string): boolean => isAmong(differences, node, text);
  if (differences.length > 0 && !hasOwnFault(state) && (isUntouched || nodeState.condition === 'not well')) {
    const others = isBlameElsewhere(state) || isUntouched ? halts : [...halts, ...nodeState.reasons];
    const { before, observation } = nodeState;
    const services = (!isUntouched && before && observation && listServiceProblems(before, observation)) || [];
    const causes = [...new Set([...services, ...differences, ...others.filter((one) => !isCovered(one))])];
    return { ...describeWorseCluster(state, turn), causes };
  }
  if (isUntouched) {
    const before = `before ${node.name} ${infoByAction[state.action].takesDown ? 'goes down' : 'is changed'}`;
    const headline = { role: 'problem', text: `Stopped ${before}.` } as const;
    return { headline, nodes: [node.name], brief: `stopped ${before}`, causes: halts };
  }
  if (isBackAtVerifiedNode(state))
    return { ...stopBecause(`the rollback of ${node.name} cannot start`, [node]), causes: halts };
  if (nodeState.condition !== stepDefinitionByKind[task.kind].wanted) return describeNodeStop(state, turn, reported);
  const late = `${node.name} is ${getActionParticiple(task.kind, state.plan)} now`;
  const headline = { role: 'success', text: `${late}.` } as const;
  return { headline, nodes: [node.name], brief: late, causes: halts };
}

function describeRunningTalosctl(
  { step }: RunState,
  { node, nodeState: { before, observation } }: CurrentStep,
): readonly Statement[] {
  if (step?.end !== null || isBeforeReboot(step) || !infoByAction[step.action].takesDown) return [];
  return before && observation && hasRebooted(before, observation)
    ? toStatements('fact', [`talosctl still waits for ${node.name}. That is harmless: it reboots nothing more.`])
    : toStatements('warning', [`talosctl is still running, and may still take ${node.name} down.`]);
}

/** Says whether a rollback has cured what stopped the run. Null if it was not meant to, or has no verdict. */
function describeGoBackResult(state: RunState, { node }: CurrentStep, endedAt: number | null): StopText | null {
  const result = state.reasons.length === 0 && assessRollback(state, endedAt);
  if (!result) return null;
  return {
    headline: {
      role: isRestored(state) ? 'success' : 'problem',
      text: `Rolled back to ${formatOldSystem(node)}: ${result.text}.`,
    },
    nodes: [node.name],
    brief: `${node.name} is rolled back${isRestored(state) ? '' : ', but a problem remains'}`,
    causes: formatDifferences(listCausesFirst(state)),
  };
}

/**
 * Returns null unless the run has stopped or is paused.
 * @param endedAt - when the current step had its verdict, in ms since the epoch
 */
export function describeStop(
  state: RunState,
  reported: ReportedProgress | null,
  endedAt: number | null = null,
): RunStop | null {
  const turn = getCurrentStep(state);
  if (!turn || !isStopped(state)) return null;
  const {
    causes = [],
    notes = [],
    ...text
  } = describeGoBackResult(state, turn, endedAt) ??
  describeChosenStop(state, turn) ??
  describeUnwantedStop(state, turn, reported);
  return {
    ...text,
    causes,
    notes: [
      ...describeServingPods(state),
      ...notes,
      ...describeRunningTalosctl(state, turn),
      ...toStatements('advice', [...describeBlame(state), ...adviseOnUntried(state)]),
    ],
  };
}
