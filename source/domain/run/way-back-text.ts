import { talosTuiLine } from '../command-line.ts';
import { formatAllCount, formatNameList } from '../count-text.ts';
import { formatCoarseDuration } from '../duration.ts';
import type { Comparison } from '../judge/findings.ts';
import { isDowngrade } from '../upgrade/path.ts';
import { describeRepair, formatRollbackLabel } from './choice-text.ts';
import type { CurrentStep } from './kinds/kind.ts';
import { listBlamedUpgradedBefore } from './move-back.ts';
import { getCurrentStep, isRunComplete } from './transitions.ts';
import type { RunState } from './types.ts';
import { listFaults, planWayBack } from './way-back.ts';

/** What going back has shown about the version that the nodes have left. */
export interface WayBackResult {
  /** The version that the nodes have left. */
  readonly version: string;
  readonly isLikelyCause: boolean;
  /** One sentence, without a capital letter or a full stop. */
  readonly text: string;
}

const formatSteps = ({ plan }: RunState, steps: readonly number[]): string =>
  formatNameList(steps.flatMap((at) => plan.nodes[at]?.name ?? []));

function getFirstStep(state: RunState, turn: CurrentStep): CurrentStep {
  const [at = state.at] = planWayBack(state)?.steps ?? [];
  return getCurrentStep({ plan: state.plan, nodes: state.nodes, at }) ?? turn;
}

export function formatWayBackLabel(state: RunState, turn: CurrentStep): string {
  const { steps = [] } = planWayBack(state) ?? {};
  const first = getFirstStep(state, turn);
  return formatRollbackLabel(
    steps.length > 1 ? { ...first, node: { ...first.node, name: formatSteps(state, steps) } } : first,
  );
}

export function describeWayBack(state: RunState, turn: CurrentStep): string {
  const { steps = [], reserve = [] } = planWayBack(state) ?? {};
  const first = getFirstStep(state, turn);
  const { fromVersion, toVersion } = first.node;
  const old = fromVersion === toVersion ? 'the old image' : fromVersion;
  const isCurrentOnly = steps.length < 2 && first.node === turn.node;
  const does = isCurrentOnly
    ? describeRepair('rollback', first)
    : `Asks first, then reboots ${formatSteps(state, steps)} into ${old}${steps.length > 1 ? ', one at a time' : ''}.`;
  return reserve.length === 0
    ? does
    : `${does} If something still fails then, it asks about ${formatSteps(state, reserve)}.`;
}

/** The nodes that run the target of the run, whichever run has upgraded them. */
const listNodesOnTarget = ({ plan, nodes }: Pick<RunState, 'plan' | 'nodes'>): readonly string[] => [
  ...(plan.upgradedBefore ?? []).map(({ name }) => name),
  ...plan.nodes.flatMap(({ name, fromVersion, toVersion }, at) =>
    fromVersion !== toVersion && nodes[at]?.observation?.version === toVersion ? name : [],
  ),
];

/** The command that takes the upgraded nodes back after the run. Null if there are none. */
export function getGoBackCommand(state: Pick<RunState, 'plan' | 'nodes'>): { version: string; line: string } | null {
  const { step } = state.plan;
  if (!step || step.from === step.to || isDowngrade(step) || listNodesOnTarget(state).length === 0) return null;
  return { version: step.from, line: talosTuiLine('upgrade', '--to', step.from) };
}

/** Says how to go back if the run's own choice cannot do it. */
export function adviseOnGoingBack(state: RunState): readonly string[] {
  const command = getGoBackCommand(state);
  const isOutOfReach =
    listBlamedUpgradedBefore(state).length > 0 || (listFaults(state).length > 0 && !planWayBack(state));
  return command && isOutOfReach ? [`To go back to ${command.version}, end this run. Then run: ${command.line}`] : [];
}

function describeWhatFails({ differences }: Comparison): string | null {
  const open = differences.filter(
    ({ verdict, subject, extent }) => verdict !== 'fine' || (subject.kind === 'workload' && extent > 0),
  );
  const apps = [...new Set(open.flatMap(({ subject }) => subject.app ?? []))];
  if (apps.length > 0) return `${formatNameList(apps)} still ${apps.length === 1 ? 'fails' : 'fail'}`;
  return open.length > 0 ? 'a problem remains' : null;
}

interface Evidence {
  readonly comparison: Comparison | undefined;
  readonly version: string;
  /** The nodes that still run that version. */
  readonly left: readonly string[];
  readonly tookMs: number | null;
}

function conclude({ comparison, version, left, tookMs }: Evidence): WayBackResult | null {
  // What could not be read proves nothing either way.
  if (!comparison?.workloads || comparison.differences.some(({ subject }) => subject.kind === 'unread')) return null;
  const failing = describeWhatFails(comparison);
  if (failing !== null) {
    const why =
      left.length > 0
        ? `and ${formatNameList(left)} still ${left.length === 1 ? 'runs' : 'run'} ${version}`
        : `so ${version} may not be the cause`;
    return { version, isLikelyCause: false, text: `${failing}, ${why}` };
  }
  const { total } = comparison.workloads;
  const works = total === 1 ? 'the only application works' : `${formatAllCount(total, 'application')} work`;
  const after = tookMs === null ? '' : ` after ${formatCoarseDuration(tookMs)}`;
  return { version, isLikelyCause: true, text: `${works} again${after}, so ${version} is the likely cause` };
}

/**
 * Compares the cluster with its baseline after a rollback in the run. Null unless that was meant to cure a fault.
 * @param endedAt - when the rollback had its verdict, in ms since the epoch
 */
export function assessRollback(state: RunState, endedAt: number | null): WayBackResult | null {
  const { wayBack, step } = state;
  const turn = getCurrentStep(state);
  if (!wayBack?.hasFault || step?.action !== 'rollback' || turn?.nodeState.state !== 'failed') return null;
  const { fromVersion, toVersion } = turn.node;
  const { condition, observation } = turn.nodeState;
  const isStillBroken = observation?.version === fromVersion && observation.workloads?.state === 'broken';
  if (condition !== 'rolled back' && !isStillBroken) return null;
  return conclude({
    comparison: observation?.workloads?.comparison,
    version: fromVersion === toVersion ? 'the new image' : toVersion,
    left: listNodesOnTarget(state),
    tookMs: endedAt === null || wayBack.since === undefined ? null : endedAt - wayBack.since,
  });
}

/** The same for a downgrade that has ended. Null unless something had failed since the upgrade. */
export function assessDowngrade(state: RunState, tookMs: number): WayBackResult | null {
  const { plan, comparison, nodes } = state;
  if (!plan.step || !plan.failing?.length || state.outcome !== 'complete') return null;
  const left = isRunComplete(state)
    ? []
    : plan.nodes.flatMap(({ name }, at) => (nodes[at]?.state === 'done' ? [] : name));
  return conclude({ comparison, version: plan.step.from, left, tookMs });
}
