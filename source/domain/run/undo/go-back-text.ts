import { formatAllCount, formatNameList } from '../../base/count-text.ts';
import { formatCoarseDuration } from '../../base/duration.ts';
import type { Comparison } from '../../comparison/findings.ts';
import type { UpgradeChoices } from '../../preflight/plan.ts';
import { isDowngrade } from '../../upgrade/path.ts';
import { formatNewSystem, formatOldSystem } from '../machine/installation.ts';
import { getCurrentStep, isRunComplete } from '../machine/transitions.ts';
import type { RunState } from '../types.ts';
import { hasSameCauseAfterRollback } from './lasting-fault.ts';
import { hasJustMovedBack, listBlamedNodes } from './move-back.ts';
import { getGoBackPlan } from './undo-state.ts';

/** What going back has shown about the version that the nodes have left. */
export interface UndoResult {
  /** The version that the nodes have left. */
  readonly version: string;
  readonly isLikelyCause: boolean;
  /** One sentence, without a capital letter or a full stop. */
  readonly text: string;
}

export const describeVerdict = ({ isLikelyCause, version, text }: UndoResult): string =>
  isLikelyCause ? `probably ${version}, because undoing it has helped` : text;

/** The nodes that run the target of the run, whichever run has upgraded them. */
const listNodesOnTarget = ({ plan, nodes }: Pick<RunState, 'plan' | 'nodes'>): readonly string[] => [
  ...(plan.upgradedBefore ?? []).map(({ name }) => name),
  ...plan.nodes.flatMap(({ name, fromVersion, toVersion }, at) =>
    fromVersion !== toVersion && nodes[at]?.observation?.version === toVersion ? name : [],
  ),
];

/** The version to which the upgraded nodes can go back after the run. Null if there are none. */
export function getGoBackVersion(state: Pick<RunState, 'plan' | 'nodes'>): string | null {
  const { step } = state.plan;
  if (!step || step.from === step.to || isDowngrade(step) || listNodesOnTarget(state).length === 0) return null;
  return step.from;
}

/** The same as choices for the wizard. Which nodes go back, and in which order, is decided afresh. */
export function getGoBackChoices(state: RunState): UpgradeChoices | null {
  const version = getGoBackVersion(state);
  const afresh = { sequence: [], leftOut: [], canary: null, overrides: [] };
  return version ? { ...state.plan.choices, ...afresh, target: { version, image: null } } : null;
}

const describeFailingApps = (apps: readonly string[]): string | null =>
  apps.length === 0 ? null : `${formatNameList(apps)} still ${apps.length === 1 ? 'fails' : 'fail'}`;

interface Outcome {
  readonly total: number;
  /** Null if all is well. */
  readonly failing: string | null;
}

/** What could not be read proves nothing either way. */
function toOutcome(comparison: Comparison | undefined): Outcome | null {
  if (!comparison?.workloads || comparison.differences.some(({ subject }) => subject.kind === 'unread')) return null;
  const open = comparison.differences.filter(
    ({ verdict, subject, extent }) => verdict !== 'fine' || (subject.kind === 'workload' && extent > 0),
  );
  const apps = describeFailingApps([...new Set(open.flatMap(({ subject }) => subject.app ?? []))]);
  return { total: comparison.workloads.total, failing: apps ?? (open.length > 0 ? 'a problem remains' : null) };
}

interface Evidence {
  readonly outcome: Outcome | null;
  readonly version: string;
  /** The nodes that still run that version. */
  readonly left: readonly string[];
  readonly tookMs: number | null;
  /** Going back has not ended the fault. */
  readonly hasFaultStayed?: boolean | undefined;
}

function conclude({ outcome, version, left, tookMs, hasFaultStayed }: Evidence): UndoResult | null {
  if (!outcome) return null;
  const { total, failing } = outcome;
  if (failing !== null) {
    const why =
      left.length > 0
        ? `and ${formatNameList(left)} still ${left.length === 1 ? 'runs' : 'run'} ${version}`
        : `so ${version} may not be the cause`;
    return { version, isLikelyCause: false, text: `${failing}, ${why}` };
  }
  const works = total === 1 ? 'the only application works' : `${formatAllCount(total, 'application')} work`;
  if (hasFaultStayed) {
    const text = `${works} again, but the rollback alone did not help, so ${version} may not be the cause`;
    return { version, isLikelyCause: false, text };
  }
  const after = tookMs === null ? '' : ` after ${formatCoarseDuration(tookMs)}`;
  return { version, isLikelyCause: true, text: `${works} again${after}, so ${version} is the likely cause` };
}

/**
 * Compares the cluster with its baseline after a rollback in the run. Null unless that was meant to cure a fault.
 * @param endedAt - when the rollback had its verdict, in ms since the epoch
 */
export function assessRollback(state: RunState, endedAt: number | null): UndoResult | null {
  const plan = getGoBackPlan(state);
  const turn = getCurrentStep(state);
  if (!plan?.hasFault || state.step?.action !== 'rollback' || turn?.nodeState.state !== 'failed') return null;
  const { condition, observation, direction } = turn.nodeState;
  const isStillBroken = observation?.version === direction.to && observation.workloads?.state === 'broken';
  if (condition !== 'rolled back' && !isStillBroken) return null;
  return conclude({
    outcome: toOutcome(observation?.workloads?.comparison),
    version: formatNewSystem(turn.node),
    left: listNodesOnTarget(state),
    tookMs: endedAt === null || plan.since === undefined ? null : endedAt - plan.since,
    hasFaultStayed: state.undo?.nodes?.hasFaultStayed,
  });
}

/** Whether all that worked before the run does so again, for whatever reason. */
export const isRestored = (state: RunState): boolean =>
  toOutcome(getCurrentStep(state)?.nodeState.observation?.workloads?.comparison)?.failing === null;

/** Says what it means that a rollback has not changed the doctor's cause. Null if it has. */
export function describeUselessRollback(state: RunState): string | null {
  const node = getCurrentStep(state)?.node;
  if (!node || !hasSameCauseAfterRollback(state)) return null;
  const same = `It fails on ${formatOldSystem(node)} too`;
  const version = formatNewSystem(node);
  const left = listNodesOnTarget(state);
  return left.length > 0
    ? `${same}, but ${formatNameList(left)} still ${left.length === 1 ? 'runs' : 'run'} ${version}.`
    : `${same}, so ${version} is probably not the cause.`;
}

/** The same after the pods have moved back. */
export function assessMoveBack(state: RunState): UndoResult | null {
  const pods = state.undo?.pods;
  const apps = pods?.status === 'moved' && pods.apps;
  const turn = getCurrentStep(state);
  if (!apps || !turn || !hasJustMovedBack(state)) return null;
  return conclude({
    outcome: { total: apps.total, failing: describeFailingApps(apps.failing) },
    version: formatNewSystem(turn.node),
    left: [...new Set([...listNodesOnTarget(state), ...listBlamedNodes(state).map(({ name }) => name)])],
    tookMs: apps.tookMs ?? null,
  });
}

/** The same for a downgrade that has ended. Null unless something had failed since the upgrade. */
export function assessDowngrade(state: RunState, tookMs: number): UndoResult | null {
  const { plan, comparison, nodes } = state;
  if (!plan.step || !plan.failing?.length || state.outcome !== 'complete') return null;
  const left = isRunComplete(state)
    ? []
    : plan.nodes.flatMap(({ name }, at) => (nodes[at]?.state === 'done' ? [] : name));
  return conclude({ outcome: toOutcome(comparison), version: plan.step.from, left, tookMs });
}
