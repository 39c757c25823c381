import { mapLoaded } from '../../base/loaded.ts';
import type { MachineStatus, NodeRecord } from '../../cluster/nodes/node.ts';
import { getBootTime, maxBootDurationMs } from '../../cluster/status/transitions.ts';
import type { CheckId } from '../../preflight/check-list.ts';
import type { PlanInput, UpgradeOverride } from '../../preflight/plan.ts';
import { stopPodKeyPrefix } from '../../preflight/stop-pods.ts';
import type { PlanSurvey } from '../../preflight/survey.ts';
import { isDowngrade } from '../../upgrade/path.ts';
import { isRollbackDrained } from '../drain/drain-first.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import type { RunOverride, RunPlanNode, RunState } from '../types.ts';
import { uncordonInReport, withoutCordon } from './cordons.ts';
import { getLeftoverCordons } from './leftovers.ts';

/** When a failed node is retried, these checks do not block the new attempt. */
const checksWaivedOnRetry: readonly CheckId[] = ['stages', 'cordons', 'health', 'kubernetes', 'drain'];

/** An operator may move a budgeted pod, so its override holds on any node. The question shows it there as a warning. */
export const isMovingOverride = ({ check, key }: RunOverride): boolean =>
  key !== undefined && (key.startsWith(stopPodKeyPrefix) || (check === 'drain' && key.startsWith('budget/')));

export const moveOverridesTo = <T extends RunOverride>(overrides: readonly T[], address: string): readonly T[] =>
  overrides.map((override) => (isMovingOverride(override) ? { ...override, address } : override));

/** These overrides are implied by a retry. They do not come from the user. */
export function buildRetryOverrides({ address }: RunPlanNode): readonly UpgradeOverride[] {
  return checksWaivedOnRetry.map((check) => ({ check, address }));
}

/** Whether an earlier attempt or step cordoned the node, rather than an administrator. */
export function isOwnCordon(run: RunState, { node, nodeState }: CurrentStep): boolean {
  if (nodeState.starts > 0 && run.step?.isCordonLifted) return false;
  return (
    (nodeState.starts > 0 && nodeState.before?.cordoned === false) || getLeftoverCordons(run).get(node.address) === true
  );
}

/**
 * Limits the plan input to the current node and this run's target version, even if other nodes already run it. Also
 * hides what the run itself changed: recent boots, pulled images and a cordon from an earlier attempt.
 */
export function narrowInputToNode(run: RunState, turn: CurrentStep, input: PlanInput): PlanInput {
  const { node, nodeState } = turn;
  const { choices, step } = run.plan;
  const others = input.nodes.filter(({ address }) => address !== node.address);
  const repairs = nodeState.starts > 0 ? buildRetryOverrides(node) : [];
  const drain = run.failedDrain?.isOverridden ? [{ check: 'drain' as const, address: node.address }] : [];
  const isCordonLeft = isOwnCordon(run, turn);
  return {
    ...input,
    nodes: input.nodes.map((record) => {
      const isOwn = record.address === node.address;
      const known = isFreshBootByRun(run, record, input.now) ? withoutBootTime(record) : record;
      return isOwn && isCordonLeft ? withoutCordon(known) : known;
    }),
    isRollbackDrained: isRollbackDrained(run.plan, turn.task),
    survey: buildRecheckSurvey(run, node, input, isCordonLeft),
    choices: {
      ...choices,
      target: { ...choices.target, version: step?.to ?? null },
      sequence: [node.address],
      leftOut: others.map(({ address }) => address),
      canary: null,
      ...(isDowngrade(step) && turn.task.kind === 'upgrade' && { isInstalling: true }),
      overrides: [...moveOverridesTo(choices.overrides, node.address), ...repairs, ...drain],
    },
  };
}

/** Whether the run recently rebooted the node. A boot past the time limit is excluded, as the machine may be stuck. */
function isFreshBootByRun({ plan, nodes }: RunState, record: NodeRecord, now: number): boolean {
  const at = getBootTime(record);
  if (at !== null && now - at >= maxBootDurationMs) return false;
  return plan.nodes.some((node, index) => node.address === record.address && (nodes[index]?.starts ?? 0) > 0);
}

function buildRecheckSurvey(run: RunState, node: RunPlanNode, input: PlanInput, isCordonLeft: boolean): PlanSurvey {
  const { survey } = input;
  const others = run.plan.nodes.filter(({ address }) => address !== node.address);
  const pulled = { state: 'pulled' } as const;
  const ours = Object.fromEntries(
    others.flatMap(({ address, image }) => (image === null ? [] : [[address, { image, pull: pulled }]])),
  );
  const record = input.nodes.find(({ address }) => address === node.address);
  const cluster =
    record && isCordonLeft
      ? { ...survey.cluster, kubernetes: uncordonInReport(survey.cluster.kubernetes, record) }
      : survey.cluster;
  return { ...survey, cluster, pulls: { ...survey.pulls, ...ours } };
}

function withoutBootTime(record: NodeRecord): NodeRecord {
  const strip = (status: MachineStatus) => ({ ...status, bootMarker: null });
  const machineStatus = mapLoaded(record.facts.machineStatus, strip);
  // The services' timestamps are cleared too, because they would reveal the boot time.
  const services = mapLoaded(record.facts.services, (all) => all.map((service) => ({ ...service, changedAt: null })));
  return { ...record, facts: { ...record.facts, machineStatus, services } };
}
