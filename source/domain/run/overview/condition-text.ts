import { canInstallWithoutReboot } from '../../cluster/history/installations.ts';
import { isDowngrade } from '../../upgrade/path.ts';
import type { ConditionHistory, HeadingWithDetails } from '../kinds/kind.ts';
import { infoByAction, stepDefinitionByKind } from '../kinds.ts';
import { getPlannedDirection } from '../machine/direction.ts';
import { formatNewSystem, formatOldSystem } from '../machine/installation.ts';
import { getCurrentStep, getTaskAt } from '../machine/transitions.ts';
import type { NodeCondition, RunNodeState, RunPlanNode, RunState, RunTask } from '../types.ts';
import { isOtherNodeAtFault } from '../undo/move-back.ts';
import { formatBlamedNodes } from '../undo/move-back-text.ts';
import { getOtherBootVersion, hasRebooted, mayBeUp } from '../verify/health.ts';

export interface ConditionText {
  readonly heading: string;
  /** This explains the condition in a sentence or two. It is empty if the heading says everything. */
  readonly explanation: string;
}

/** This records how the node got into its condition. */
interface ConditionContext extends Partial<ConditionHistory> {
  /** The kind of the node's step. The default is an upgrade. */
  readonly task?: RunTask['kind'];
}

const conditionLabels: Partial<Readonly<Record<NodeCondition, string>>> = {
  'on its way': 'in progress',
  'does not answer': 'not responding',
  'not well': 'degraded',
  'on trial': 'in try mode',
  'on trial, without an end': 'try mode, no timeout',
};

/** Run journals store the condition values, so they cannot be renamed. Some get a different display label. */
export const getConditionLabel = (condition: NodeCondition): string => conditionLabels[condition] ?? condition;

/** `noun` names the task, e.g. "reboot". */
type ConditionDescriber = (node: RunPlanNode, history: ConditionHistory, noun: string) => HeadingWithDetails;

interface Fallback {
  /** Where the node is now. */
  readonly result: string;
  readonly cause: string;
  readonly advice?: string;
}

/** Only the boot loader's default shows whether Talos rolled back or somebody chose the old entry for one boot. */
function assessFallback(node: RunPlanNode, { action, installed, observation }: ConditionHistory): Fallback {
  const { fromVersion } = node;
  if (getOtherBootVersion(observation) !== null) {
    const old = formatOldSystem(node);
    const failed = formatNewSystem(node);
    return {
      result: `Back on ${old} for this boot only`,
      cause: `${failed} did not boot, but is still the default`,
      advice: `The next reboot or power cut starts ${failed} again. Roll back to make ${old} the default.`,
    };
  }
  if (installed === 'no')
    return { result: 'Installer failed', cause: `nothing new was installed, and Talos booted ${fromVersion} again` };
  if (action === 'reboot' && installed === 'not known') {
    return {
      result: `Back on ${fromVersion}`,
      cause: 'the new system was not installed, or did not boot',
      advice:
        'Try again, unless somebody chose the old one in the boot menu. In that case, end the run and go back first.',
    };
  }
  const result = `Rolled back to ${fromVersion}`;
  if (observation?.defaultVersion === fromVersion) {
    const cause = 'the new system did not boot, so Talos returned to the old one';
    return { result, cause, advice: 'No log has the reason. To see it, watch the console during another try.' };
  }
  return {
    result,
    cause: 'the new system did not boot',
    advice:
      'It is unknown which version the next boot starts. If somebody chose the old one in the boot menu, a rollback makes it the default.',
  };
}

function describeRolledBack(node: RunPlanNode, history: ConditionHistory): HeadingWithDetails {
  if (history.action === 'rollback') return [`Rolled back to ${history.direction.to}, as chosen.`];
  const { result, cause, advice } = assessFallback(node, history);
  const heading = `${result}: ${cause}.`;
  return advice === undefined ? [heading] : [heading, advice];
}

/** The default texts. A kind of step can override them. */
const describerByCondition: Readonly<Record<NodeCondition, ConditionDescriber>> = {
  untouched: ({ fromVersion }) => [`Untouched: runs ${fromVersion} as before.`, 'It has not rebooted.'],
  'installed, not rebooted': ({ fromVersion, toVersion }) => [
    `Installed, not rebooted: ${toVersion} is on the disk, ${fromVersion} still runs.`,
    `Any reboot will start ${toVersion}.`,
  ],
  'perhaps installed': ({ fromVersion, toVersion }) => [
    `Perhaps installed: still ran ${fromVersion} when last seen.`,
    `talosctl stopped without reporting how far it got. The next boot may start ${toVersion}.`,
    ...(canInstallWithoutReboot(fromVersion)
      ? ['Reboot to find out: a second installation could delete the running image.']
      : []),
  ],
  'left cordoned': () => ['Left cordoned.', 'No new pod starts on it.'],
  'on its way': (_node, { action }) => [`In progress: the ${infoByAction[action].noun} is not finished yet.`],
  'does not answer': (_node, { observation }) =>
    mayBeUp(observation)
      ? ['Unknown: it cannot be read.', 'It may be up.']
      : ['Not responding.', 'It may still be booting. If it stays away, check its console.'],
  'rolled back': describeRolledBack,
  'not as planned': (_node, _course, noun) => [`Not as planned: the ${noun} did not have the planned result.`],
  'not well': () => ['Degraded: it responds, but something on it is wrong.'],
  upgraded: (_node, { direction }) => [
    `${isDowngrade(direction) ? 'Downgraded' : 'Upgraded'} to ${direction.to}, and verified.`,
  ],
  rebooted: () => ['Rebooted, and verified.'],
  'shut down': () => ['Shut down: it no longer responds, as talosctl announced.'],
  reset: () => ['Reset.'],
  'on trial': () => [
    'In try mode: it has the new configuration.',
    'Unless you keep it, it reverts to its previous configuration.',
  ],
  'on trial, without an end': (_node, { action }) => [
    'In try mode, no timeout: something else was applied, and that stopped the timer.',
    'The new configuration stays active until the next reboot, which brings back the previous one. Keep it, or reboot.',
    // Talos stops the timer only after its lock and the role are checked (ApplyConfiguration, v1.13.3).
    ...(action === 'keep' ? ['If the node never took up the request to keep it, it still reverts in time.'] : []),
  ],
  reverted: () => ['Reverted: it has its previous configuration again.', 'Try mode ended before it was kept.'],
  staged: () => ['Staged: the new configuration takes effect at the next reboot.'],
  configured: () => ['It has the new configuration, verified.'],
};

export function describeCondition(
  condition: NodeCondition,
  node: RunPlanNode,
  {
    action = 'upgrade',
    task = 'upgrade',
    installed = 'not known',
    observation = null,
    isDrainedFirst = false,
    direction = getPlannedDirection(node),
  }: ConditionContext = {},
): ConditionText {
  const describe: ConditionDescriber =
    stepDefinitionByKind[task].wording?.[condition] ?? describerByCondition[condition];
  const [heading, ...sentences] = describe(
    node,
    { action, direction, installed, observation, isDrainedFirst },
    infoByAction[task].noun,
  );
  return { heading, explanation: sentences.join(' ') };
}

function getConditionHistory({ plan, step }: RunState, at: number, nodeState: RunNodeState): ConditionHistory {
  const { kind: task } = getTaskAt(plan, at);
  const { action = task, installed = 'not known' } = step ?? {};
  return {
    action,
    installed: task === 'upgrade' && action === 'reboot' ? nodeState.installed : installed,
    observation: nodeState.observation,
    isDrainedFirst: nodeState.before?.isDrainedFirst === true,
    direction: nodeState.direction,
  };
}

/** Describes the condition of the step at index `at`. */
export function describeStepCondition(state: RunState, at: number): ConditionText {
  const node = state.plan.nodes[at];
  const nodeState = state.nodes[at];
  if (!node || !nodeState) return { heading: '', explanation: '' };
  if (at === state.at && isOtherNodeAtFault(state)) {
    const unverified = `back, but not verified until ${formatBlamedNodes(state)} is well`;
    return { heading: nodeState.starts === 0 ? 'not started' : unverified, explanation: '' };
  }
  return describeCondition(nodeState.condition, node, {
    ...getConditionHistory(state, at, nodeState),
    task: getTaskAt(state.plan, at).kind,
  });
}

/** Why the current node runs its old system again. Returns null if the user has rolled it back. */
export function explainFallback(state: RunState): string | null {
  const turn = getCurrentStep(state);
  if (!turn) return null;
  const history = getConditionHistory(state, state.at, turn.nodeState);
  return history.action === 'rollback' ? null : assessFallback(turn.node, history).cause;
}

/** Whether the current node has booted its old system again only because its installer failed. */
export function hasInstallerFailed({ nodes, at, step }: RunState): boolean {
  const own = nodes[at];
  if (own?.condition !== 'rolled back' || getOtherBootVersion(own.observation) !== null) return false;
  return step?.action === 'upgrade' && step.installed === 'no';
}

/** Whether a node has rebooted into the version from before its upgrade, however well it is. */
export const isBackOnOldVersion = (
  { fromVersion, toVersion }: RunPlanNode,
  { before, observation }: RunNodeState,
): boolean =>
  fromVersion !== toVersion &&
  observation?.version === fromVersion &&
  before !== null &&
  hasRebooted(before, observation) === true;

/** Labels a node's condition. "degraded" alone would hide that a rollback has worked. */
export function getNodeConditionLabel(node: RunPlanNode, own: RunNodeState): string {
  if (own.condition === 'does not answer' && mayBeUp(own.observation)) return 'cannot be read';
  const label = getConditionLabel(own.condition);
  if (own.condition === 'rolled back' && getOtherBootVersion(own.observation) !== null)
    return 'old version, for this boot only';
  return own.condition === 'not well' && isBackOnOldVersion(node, own) ? `rolled back, ${label}` : label;
}
