import { formatClockTime } from '../../base/clock-time.ts';
import { joinFirst } from '../../base/count-text.ts';
import type { Answer, Mood } from '../../base/frame.ts';
import type { Difference } from '../../comparison/findings.ts';
import { createAppNamer } from '../../kubernetes/workload.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { getActionNoun, getActionParticiple, infoByAction } from '../kinds.ts';
import { formatOldSystem } from '../machine/installation.ts';
import { hasInstallerFailed, isBackOnOldVersion } from '../overview/condition-text.ts';
import type { RunPageInput } from '../page/types.ts';
import type { NodeCondition, RunState, StopCause } from '../types.ts';
import { assessMoveBack, assessRollback, describeVerdict, type UndoResult } from '../undo/go-back-text.ts';
import { hasSameCauseAfterRollback } from '../undo/lasting-fault.ts';
import { hasJustMovedBack, isUnread, listBlamedNodes, listStoppingDifferences } from '../undo/move-back.ts';
import { formatBlamedNodes } from '../undo/move-back-text.ts';
import { mayBeUp } from '../verify/health.ts';
import { isStoppedAsUntried } from '../verify/tried.ts';
import { summarizeCause } from './cause-briefs.ts';
import type { Stop } from './classify.ts';
import { getDifferenceKey } from './reasons.ts';
import { hasRecovered, listApps } from './recorded.ts';

/** A stop in one sentence, for the page, the header, `--plain` and the shared report. */
export interface StopHeadline {
  /** It is no `failure` if the user asked for what has happened. */
  readonly answer: Answer;
  /** The names of the nodes that it is about. */
  readonly nodes: readonly string[];
  /** What it has no room for. This is the first cause on the page. */
  readonly detail?: string;
  /** The key of the reason that it states, together with that detail. */
  readonly statedKey?: string;
}

const createHeadline = (mood: Mood, clause: string, nodes: readonly string[] = []): StopHeadline => ({
  answer: { mood, text: `${clause}.` },
  nodes,
});

const stopBecause = (clause: string, nodes: readonly string[] = []): StopHeadline =>
  createHeadline('failure', `Stopped: ${clause}`, nodes);

const withAside = (headline: StopHeadline, aside: string): StopHeadline => ({
  ...headline,
  answer: { ...headline.answer, aside },
});

const listBlamedNames = (state: RunState): readonly string[] => listBlamedNodes(state).map(({ name }) => name);

function describeRollback({ node, nodeState }: CurrentStep): StopHeadline {
  const cordon = nodeState.condition === 'left cordoned' ? ', but still cordoned' : '';
  return createHeadline('done', `Rolled back to ${formatOldSystem(node)}: ${node.name} is healthy${cordon}`, [
    node.name,
  ]);
}

function describeUndoing({ isProblem }: Stop, act: string, nodes: readonly string[], result: UndoResult): StopHeadline {
  const headline = isProblem
    ? createHeadline('failure', `${act}, but a problem remains`, nodes)
    : createHeadline('done', `${act}, and the apps work again`, nodes);
  const isUnproven = !isProblem && !result.isLikelyCause;
  const doubt = `perhaps not ${result.version}, because the rollback alone did not help`;
  return { ...headline, detail: isUnproven ? doubt : describeVerdict(result) };
}

function describeMovedPods(stop: Stop, state: RunState): StopHeadline {
  const nodes = listBlamedNames(state);
  const left = `pods have left ${formatBlamedNodes(state)}`;
  if (!hasJustMovedBack(state)) return stopBecause(`the ${left}, but a problem remains`, nodes);
  const result = assessMoveBack(state);
  return result ? describeUndoing(stop, `The ${left}`, nodes, result) : createHeadline('done', `The ${left}`, nodes);
}

/** The version that the headline names. Null if the run changes none, or if something else may be to blame. */
function getSuspectVersion({ blame }: Stop, state: RunState): string | null {
  const { step } = state.plan;
  if (!step || step.from === step.to || state.step?.action === 'rollback') return null;
  return blame === 'version' || blame === 'step' ? step.to : null;
}

const listNodesOf = (differences: readonly Difference[]): readonly string[] => [
  ...new Set(differences.flatMap(({ failsOn, node }) => failsOn ?? node ?? [])),
];

/** One fault has one sentence, however many applications it harms. Returns null if the comparison has no words for it. */
function describeFault(stop: Stop, input: RunPageInput): StopHeadline | null {
  const recorded = listStoppingDifferences(input.state).filter((difference) => !isUnread(difference));
  const lasting = recorded.filter((difference) => !hasRecovered(difference, input));
  const isOver = lasting.length === 0;
  const differences = isOver ? recorded : lasting;
  const [first] = differences;
  if (!first?.brief) return null;
  const { app } = first.subject;
  const { length: appCount } = listApps(differences);
  const isMany = app !== undefined && appCount > 1;
  const brief = isOver ? `${app} failed` : first.brief;
  const ofFirst = app ? brief.replace(app, createAppNamer(input.live?.apps?.all)) : brief;
  const ofMany = `${appCount} apps ${isOver ? 'failed' : 'fail'}`;
  const nodes = listNodesOf(isMany ? differences : [first]);
  const version = getSuspectVersion(stop, input.state);
  const since = version ? ` since ${version}` : '';
  const where = nodes.length > 0 ? ` on ${joinFirst(nodes, 2)}${since}` : '';
  const stated = first.detail && !isMany && !isOver && { detail: first.detail, statedKey: getDifferenceKey(first) };
  const headline = { ...stopBecause((isMany ? ofMany : ofFirst) + where, nodes), ...stated };
  return first.since ? withAside(headline, formatClockTime(first.since)) : headline;
}

function describeWorseCluster(stop: Stop, input: RunPageInput, { task }: CurrentStep): StopHeadline {
  const { state } = input;
  const { step } = state.plan;
  if (isStoppedAsUntried(state))
    return stopBecause(`no app has run on ${step && step.from !== step.to ? step.to : 'the new image'} yet`);
  if (listStoppingDifferences(state).every(isUnread)) return stopBecause('the state of the cluster is unknown');
  const fault = describeFault(stop, input);
  if (fault) return fault;
  const blamed = listBlamedNames(state);
  const who = blamed.length === 0 ? 'the cluster' : formatBlamedNodes(state);
  const version = getSuspectVersion(stop, state);
  const change = getActionNoun(task.kind, state.plan) + (version ? ` to ${version}` : '');
  return stopBecause(`${who} ${blamed.length > 1 ? 'have' : 'has'} a new problem since the ${change}`, blamed);
}

function describeFailedNode(state: RunState, { node, nodeState, task }: CurrentStep): string {
  const { name, toVersion, fromVersion } = node;
  if (hasInstallerFailed(state)) return `the installation on ${name} failed`;
  const step = `the ${getActionNoun(state.step?.action ?? task.kind, state.plan)} of ${name}`;
  const clauses: Partial<Record<NodeCondition, string>> = {
    untouched: `${step} did not take place`,
    'installed, not rebooted': `${name} has installed ${toVersion}, but has not rebooted`,
    'perhaps installed': `it is unknown whether ${name} has installed ${toVersion}`,
    'left cordoned': `${name} is back, but still cordoned`,
    'on its way': `${step} is not finished`,
    'does not answer': `${name} ${mayBeUp(nodeState.observation) ? 'cannot be read' : 'is not responding'}`,
    'rolled back':
      fromVersion === toVersion ? `${name} is back on its old image` : `${name} runs ${fromVersion}, not ${toVersion}`,
    'not well': isBackOnOldVersion(node, nodeState)
      ? `${name} is back on ${fromVersion}, but degraded`
      : `${name} is degraded`,
    'on trial': `${name} is still in try mode`,
    'on trial, without an end':
      state.step?.action === 'keep'
        ? `the new configuration of ${name} was not kept`
        : `try mode on ${name} has lost its timeout`,
    reverted: `${name} has reverted to its previous configuration`,
    staged: `${name} needs a reboot for its new configuration`,
  };
  return clauses[nodeState.condition] ?? `${step} did not have the planned result`;
}

function describeKind(stop: Stop, input: RunPageInput, turn: CurrentStep): StopHeadline {
  const { state } = input;
  const { node, task } = turn;
  const { name } = node;
  switch (stop.kind) {
    case 'paused':
      return createHeadline('plain', 'Paused. No node goes down until you continue');
    case 'pods moved back':
      return describeMovedPods(stop, state);
    case 'rolled back':
    case 'went back': {
      const result = assessRollback(state, null);
      if (!result) return describeRollback(turn);
      return describeUndoing(stop, `${name} is back on ${formatOldSystem(node)}`, [name], result);
    }
    case 'reverted':
      return createHeadline('done', `${name} has its previous configuration again`, [name]);
    case 'talosctl ended':
      return createHeadline('plain', `You stopped talosctl: ${describeFailedNode(state, turn)}`, [name]);
    case 'worse':
      return describeWorseCluster(stop, input, turn);
    case 'held': {
      const change = infoByAction[state.action].takesDown ? 'goes down' : 'is changed';
      return createHeadline('failure', `Stopped before ${name} ${change}`, [name]);
    }
    case 'rollback held':
      return stopBecause(`the rollback of ${name} cannot start`, [name]);
    case 'interrupted':
      return stopBecause(`the ${getActionNoun(state.action, state.plan)} of ${name} cannot go on`, [name]);
    case 'node failed':
      return stopBecause(describeFailedNode(state, turn), [name]);
    case 'done late':
      return createHeadline('done', `${name} is ${getActionParticiple(task.kind, state.plan)} now`, [name]);
  }
}

function describeCause(state: RunState, cause: StopCause): StopHeadline {
  const { brief, detail, isRepeat } = summarizeCause(cause);
  const opening = hasSameCauseAfterRollback(state) ? 'The rollback did not help' : 'Stopped';
  const headline = createHeadline('failure', `${opening}: ${brief}`, cause.nodes);
  return detail === null || isRepeat ? headline : { ...headline, detail };
}

function describeMissingNode({ milestones }: RunPageInput, name: string): StopHeadline {
  const headline = stopBecause(`${name} has not come back from its reboot`, [name]);
  return milestones?.downAt ? withAside(headline, `since ${formatClockTime(milestones.downAt)}`) : headline;
}

export function describeHeadline(stop: Stop, input: RunPageInput): StopHeadline {
  const { state } = input;
  const { turn, cause } = stop;
  const { name } = turn.node;
  if (stop.absence === 'missing') return describeMissingNode(input, name);
  if (stop.absence === 'starting') return createHeadline('warning', `${name} is back, but not verified yet`, [name]);
  if (cause) return describeCause(state, cause);
  if (stop.lead === 'run') return describeKind(stop, input, turn);
  if (state.diagnosis?.status === 'ready') return createHeadline('done', 'The run can go on: its checks pass again');
  return createHeadline('plain', 'Stopped, but the checks pass again');
}
