import type { MachineStatus, NodeRecord } from '../node.ts';
import { buildPowerPlan } from '../power/make-power-plan.ts';
import type { CheckId } from '../preflight/check-list.ts';
import { foldWarnings } from '../preflight/fold-warnings.ts';
import type { Check, NodePlan, PlanInput, UpgradeOverride } from '../preflight/plan.ts';
import type { Finding, PlanSurvey } from '../preflight/survey.ts';
import { getBootTime, maxBootDurationMs } from '../transitions.ts';
import { buildUpgradePlan } from '../upgrade/make-plan.ts';
import { compareVersions } from '../versions.ts';
import { captureStateBefore, getCordonState, mapLoaded, uncordonInReport, withoutCordon } from './cordons.ts';
import { listNodesTakenDown } from './etcd.ts';
import { listServiceBlockers } from './final-check.ts';
import type { CurrentStep } from './kinds/kind.ts';
import { isPowerTask } from './kinds.ts';
import { getLeftoverCordons } from './leftovers.ts';
import { getActiveOverrides } from './overrides.ts';
import {
  formatFindingWithRemedy,
  isWarning,
  type RecheckContext,
  type RecheckResult,
  type RunCheck,
  recheckPowerStep,
  recheckRestart,
} from './recheck-power.ts';
import { withoutStorageBlockers } from './storage-wait.ts';
import { getCurrentStep } from './transitions.ts';
import type { PendingConfirmation, RunAction, RunOverride, RunPlanNode, RunState } from './types.ts';
import { listRowWorkers } from './worker-row.ts';

/** When a failed node is retried, these checks do not block the new attempt. */
const checksWaivedOnRetry: readonly CheckId[] = ['stages', 'cordons', 'health', 'kubernetes', 'drain'];

/** An operator may move a budgeted pod, so its override holds on any node. The question shows it there as a warning. */
const isMovingOverride = ({ check, key }: RunOverride): boolean =>
  check === 'drain' && key?.startsWith('budget/') === true;

/** These overrides are implied by a retry. They do not come from the user. */
function buildRetryOverrides({ address }: RunPlanNode): readonly UpgradeOverride[] {
  return checksWaivedOnRetry.map((check) => ({ check, address }));
}

/** Whether an earlier attempt or step cordoned the node, rather than an administrator. */
function isOwnCordon(run: RunState, { node, nodeState }: CurrentStep): boolean {
  return (
    (nodeState.starts > 0 && nodeState.before?.cordoned === false) || getLeftoverCordons(run).get(node.address) === true
  );
}

/**
 * Limits the plan input to the current node and this run's target version, even if other nodes already run it. Also
 * hides what the run itself changed: recent boots, pulled images and a cordon from an earlier attempt.
 */
function narrowInputToNode(run: RunState, turn: CurrentStep, input: PlanInput): PlanInput {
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
    survey: buildRecheckSurvey(run, node, input, isCordonLeft),
    choices: {
      ...choices,
      target: { ...choices.target, version: step?.to ?? null },
      sequence: [node.address],
      leftOut: others.map(({ address }) => address),
      canary: null,
      overrides: [
        ...choices.overrides.map((one) => (isMovingOverride(one) ? { ...one, address: node.address } : one)),
        ...repairs,
        ...drain,
      ],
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
  const services = mapLoaded(record.facts.services, (all) => all.map((one) => ({ ...one, changedAt: null })));
  return { ...record, facts: { ...record.facts, machineStatus, services } };
}

/**
 * Repeats the preflight for the current step. The run's choices replace those in `cluster`.
 * @param bootId - the node's boot id as just read, or null if reading failed
 * @throws RangeError if every step is over
 */
export function recheckStep(
  run: RunState,
  action: RunAction,
  cluster: PlanInput,
  bootId: string | null,
): RecheckResult {
  const input = withoutStorageBlockers(run, cluster);
  const turn = getCurrentStep(run);
  if (!turn) throw new RangeError('every step is over');
  if (isPowerTask(turn.task)) return recheckPowerStep(run, turn.node, turn.task, action, input, bootId);
  const plan = buildUpgradePlan(narrowInputToNode(run, turn, input));
  const context: RecheckContext = { ...turn, run, input, plan, bootId };
  if (action === 'upgrade') return recheckUpgrade(context);
  // An upgrade can only be repaired by a reboot or a rollback.
  if (action === 'reboot' || action === 'rollback') return recheckRestart(context, action);
  throw new RangeError(`${action} is not part of an upgrade`);
}

/** Returns the checks of a new plan for all nodes that the run has not finished yet. */
function checkRemainingNodes(run: RunState, input: PlanInput): readonly RunCheck[] {
  const { nodes, choices, step, task } = run.plan;
  const rest = [...new Set(nodes.slice(run.at).map(({ address }) => address))];
  if (isPowerTask(task)) {
    return buildPowerPlan(input, { task, addresses: rest, overrides: [] }, listNodesTakenDown(run, input.etcd)).checks;
  }
  const leftOut = input.nodes.map(({ address }) => address).filter((address) => !rest.includes(address));
  const target = { ...choices.target, version: step?.to ?? null };
  return buildUpgradePlan({ ...input, choices: { ...choices, target, sequence: rest, leftOut } }).checks;
}

/** Returns, for each override, whether its blocker is gone. Storage overrides are tracked by the storage wait. */
export function getOverrideObsoleteFlags(run: RunState, input: PlanInput): readonly boolean[] {
  const overrides = getActiveOverrides(run.plan);
  const checks = overrides.length === 0 ? [] : checkRemainingNodes(run, input);
  const isRead = checks.every(({ status }) => status !== 'reading');
  // A quorum override for a node that stays down remains in force for the later nodes.
  const gone = listNodesTakenDown(run, input.etcd).map(({ address }) => address);
  return overrides.map((override) => {
    const { check, address, key } = override;
    const findings = checks.find(({ id }) => id === check)?.findings ?? [];
    const isStillBlocking = findings.some(
      (one) => (one.address === address || isMovingOverride(override)) && (key === undefined || key === one.key),
    );
    return isRead && !isStillBlocking && check !== 'storage' && !gone.includes(address ?? '');
  });
}

/** What the user must see before confirming the remaining workers together. */
function findLaterWarnings(run: RunState, input: PlanInput): Pick<PendingConfirmation, 'laterWarnings'> {
  const rest = listRowWorkers(run).map(({ address }) => address);
  if (run.row || rest.length < 2) return {};
  // What concerns the other nodes is in the question itself.
  const findings = checkRemainingNodes(run, input)
    .flatMap((check) => check.findings)
    .filter((one) => isWarning(one) && (one.address === null || rest.includes(one.address)));
  return {
    laterWarnings: foldWarnings(findings, input.nodes, rest).filter(({ addresses }) =>
      addresses.some((one) => rest.includes(one)),
    ),
  };
}

function recheckUpgrade(context: RecheckContext): RecheckResult {
  const { run, node, nodeState, input, plan, bootId } = context;
  const record = input.nodes.find(({ address }) => address === node.address);
  const planned = plan.nodes.find(({ address }) => address === node.address);
  const checks = nodeState.starts > 0 ? withRetryWaivers(context) : plan.checks;
  const findings = checks.flatMap((check) => check.findings);
  const isCordonLeft = isOwnCordon(run, context) && record !== undefined && getCordonState(input, record) === true;
  const isCordonKnown = nodeState.starts > 0 || (record && getCordonState(input, record) !== undefined);
  const reading = checks.filter(({ status }) => status === 'reading');
  const before = record ? captureStateBefore(input, record, bootId) : null;
  const folded = foldWarnings(findings.filter(isWarning), input.nodes, [node.address]);
  const warnings = [
    ...folded.map(({ text }) => text),
    ...(isCordonLeft ? [`${node.name} is still cordoned from the last try`] : []),
  ];
  const { command = null, meanwhile = [] } = planned ?? {};
  return {
    blocked: [
      ...(input.readOnly ? ['this session is read-only'] : []),
      ...(planned ? findPlanMismatches(context, planned) : [`${node.name} is no longer a node of this cluster`]),
      ...(isCordonKnown ? [] : [`unknown whether ${node.name} is cordoned`]),
      ...listServiceBlockers(run, node, input),
      ...describeBlockers(findings),
      ...reading.map(({ summary }) => `still ${summary}`),
    ],
    // Warnings are deduplicated, because two checks may report the same unresponsive node.
    found:
      before && command
        ? {
            before,
            command,
            does: [],
            meanwhile,
            warnings: [...new Set(warnings)],
            ...(folded.length > 0 && { folded }),
            ...findLaterWarnings(run, input),
          }
        : null,
    checks,
  };
}

/** Nothing can be overridden during a run, so the remedies do not offer an override. */
function describeBlockers(findings: readonly Finding[]): readonly string[] {
  const blocked = findings.filter((one) => !isWarning(one));
  const sentences = blocked.map((one) => formatFindingWithRemedy({ ...one, remedy: one.fix ?? one.remedy }));
  const isOverridable = blocked.length > 0 && blocked.every(({ canOverride }) => canOverride);
  return isOverridable ? [...sentences, 'continue once this has cleared; only a new plan can override it'] : sentences;
}

/** Shows blockers that are waived for the retry as plain warnings, since the user did not override them. */
function withRetryWaivers({ run, node, plan }: RecheckContext): readonly Check[] {
  const repairs = buildRetryOverrides(node);
  const { overrides } = run.plan.choices;
  const has = (among: typeof overrides, check: Check, { address }: Finding): boolean =>
    among.some((one) => one.check === check.id && one.address === address);
  return plan.checks.map((check) => ({
    ...check,
    findings: check.findings.map((one) =>
      one.isOverridden && has(repairs, check, one) && !has(overrides, check, one)
        ? { ...one, status: 'warning', isOverridden: false }
        : one,
    ),
  }));
}

const replanRemedy = 'abort the run and make a new plan';

/** Lists what differs from the plan that the run started with. */
function findPlanMismatches({ node, nodeState }: RecheckContext, planned: NodePlan): readonly string[] {
  const { name, fromVersion, toVersion } = node;
  const { part, from, to, image } = planned;
  if (part === 'at target') return [`${name} is already at the target`];
  // A node that has become newer than the target is blocked here, because its own plan would look like a downgrade.
  const wasNewer = compareVersions(fromVersion, toVersion) > 0;
  const isNewer = !wasNewer && from !== null && compareVersions(from, toVersion) > 0;
  if (isNewer) return [`${name} runs ${from}, newer than ${toVersion}`];
  if (part !== 'upgrade') return [`unknown what ${name} runs`];
  const isChanged = nodeState.starts === 0 && from !== fromVersion;
  const isOtherPath = to !== null && to !== toVersion;
  const isOtherImage = !isOtherPath && image?.image && image.image !== node.image;
  return [
    ...(isChanged ? [`${name} runs ${from}, not ${fromVersion} as at the start of the run; ${replanRemedy}`] : []),
    ...(isOtherPath ? [`the path to ${toVersion} now goes through ${to}; ${replanRemedy}`] : []),
    ...(isOtherImage ? [`${name} would now get a different image, ${image.image}; ${replanRemedy}`] : []),
  ];
}
