import { getLastValue } from '../../base/loaded.ts';
import { getTalosVersion } from '../../cluster/nodes/node-facts.ts';
import { stagedRebootTask } from '../../power/apply.ts';
import { buildPowerPlan } from '../../power/make-power-plan.ts';
import { getNodeWipe } from '../../power/node-wipe.ts';
import { findRollbackChange } from '../../power/rollback.ts';
import type { PowerCheck } from '../../power/types.ts';
import { getEtcdSpare } from '../../preflight/availability.ts';
import { formatFindingWithRemedy, isWarning } from '../../preflight/finding.ts';
import { foldWarnings } from '../../preflight/fold-warnings.ts';
import { nameHostedWorkload } from '../../preflight/hosted.ts';
import type { Check, NodePlan, PlanInput } from '../../preflight/plan.ts';
import type { Finding } from '../../preflight/survey.ts';
import type { TalosSwitch } from '../../preflight/validation.ts';
import { type KeyedWarning, makeKeyedWarning } from '../../preflight/warning-keys.ts';
import { compareVersions } from '../../talos/versions.ts';
import { buildUpgradePlan } from '../../upgrade/make-plan.ts';
import { withoutStorageBlockers } from '../drain/storage-wait.ts';
import { isDownAfterTask, isPowerTask } from '../kinds.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import { listRowWorkers } from '../machine/worker-row.ts';
import type { PendingConfirmation, PowerStepTask, RunAction, RunState, RunTask } from '../types.ts';
import { isRollbackOfDowngrade } from '../undo/downgrade.ts';
import { listServiceBlockers } from '../verify/final-check.ts';
import { captureStateBefore, getCordonState } from './cordons.ts';
import { listNodesTakenDown } from './etcd.ts';
import { getActiveOverrides } from './overrides.ts';
import { toQuestionWarnings } from './question-warnings.ts';
import {
  buildRetryOverrides,
  isMovingOverride,
  isOwnCordon,
  moveOverridesTo,
  narrowInputToNode,
} from './recheck-input.ts';
import { type RecheckContext, type RecheckResult, type RunCheck, recheckRestart } from './recheck-repair.ts';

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
  // A rollback that is part of a downgrade has the checks of its plan.
  if (isPowerTask(turn.task) && !isRollbackOfDowngrade(turn.node))
    return recheckPower({ ...turn, run, input, bootId }, turn.task, action);
  const plan = buildUpgradePlan(narrowInputToNode(run, turn, input));
  const context: RecheckContext = { ...turn, run, input, plan, bootId };
  if (action === turn.task.kind) return recheckUpgrade(context);
  // An upgrade can only be repaired by a reboot or a rollback.
  if (action === 'reboot' || action === 'rollback') return recheckRestart(context, action);
  throw new RangeError(`${action} is not part of an upgrade`);
}

/** A run that leaves no node up does not drain first, and neither does one whose failed drain is overridden. */
function isDrainLeftToTalos({ plan, failedDrain }: RunState, { survey }: PlanInput): boolean {
  const { nodes = [] } = getLastValue(survey.cluster.kubernetes) ?? {};
  return failedDrain?.isOverridden === true || plan.nodes.length >= nodes.length;
}

/** Returns the checks of a new plan for all nodes that the run has not finished yet. */
function checkRemainingNodes(run: RunState, input: PlanInput): readonly RunCheck[] {
  const { nodes, choices, step, task } = run.plan;
  const rest = [...new Set(nodes.slice(run.at).map(({ address }) => address))];
  if (isPowerTask(task)) {
    const request = { task, addresses: rest, overrides: [], isDrainLeftToTalos: isDrainLeftToTalos(run, input) };
    return buildPowerPlan(input, request, listNodesTakenDown(run, input.etcd)).checks;
  }
  const leftOut = input.nodes.map(({ address }) => address).filter((address) => !rest.includes(address));
  const target = { ...choices.target, version: step?.to ?? null };
  return buildUpgradePlan({ ...input, choices: { ...choices, target, sequence: rest, leftOut } }).checks;
}

/** The changes of version that the run has yet to make, whose configurations a check needs validated. */
export function listRemainingChanges({ plan, at }: RunState, input: PlanInput): readonly TalosSwitch[] {
  return plan.nodes.slice(at).flatMap((node) => {
    const record = input.nodes.find(({ address }) => address === node.address);
    const { kind } = node.task ?? plan.task;
    const from = record && getTalosVersion(record);
    if (!record || !from) return [];
    if (kind === 'rollback' && !isRollbackOfDowngrade(node)) return findRollbackChange(input, record) ?? [];
    if (kind !== 'upgrade' && kind !== 'rollback') return [];
    return { name: node.name, address: node.address, from, to: node.toVersion, isInstalled: kind === 'upgrade' };
  });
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
      (finding) =>
        (finding.address === address || isMovingOverride(override)) && (key === undefined || key === finding.key),
    );
    return isRead && !isStillBlocking && check !== 'storage' && !gone.includes(address ?? '');
  });
}

/** What the user must see before confirming the remaining workers together. */
export function findLaterWarnings(run: RunState, cluster: PlanInput): Pick<PendingConfirmation, 'laterWarnings'> {
  const rest = listRowWorkers(run).map(({ address }) => address);
  if (rest.length < 2) return {};
  const input = withoutStorageBlockers(run, cluster);
  // What concerns the other nodes is in the question itself.
  const checks = checkRemainingNodes(run, input).map(({ id, findings }) => ({
    id,
    findings: findings.filter(({ address }) => address === null || rest.includes(address)),
  }));
  return {
    laterWarnings: foldWarnings(checks, input.nodes).filter(({ keys }) =>
      keys.some(({ node }) => node !== null && rest.includes(node)),
    ),
  };
}

type StepContext = Omit<RecheckContext, 'plan'>;

/** A new plan for one node, and what its task adds to the checks. */
interface Replanned {
  readonly checks: readonly RunCheck[];
  readonly planned: Pick<NodePlan, 'command' | 'meanwhile' | 'hosted'> | undefined;
  readonly blocked: readonly string[];
  readonly warnings: readonly KeyedWarning[];
  readonly does?: readonly string[];
  /** These checks may stay unread. Any other blocks while it is being read. */
  readonly optional?: readonly RunCheck['id'][];
}

function concludeRecheck({ node, task, input, bootId }: StepContext, own: Replanned): RecheckResult {
  const { checks, planned, does = [] } = own;
  const findings = checks.flatMap((check) => check.findings);
  const reading = checks.filter(({ id, status }) => status === 'reading' && !own.optional?.includes(id));
  const blocked = [
    ...own.blocked,
    ...describeBlockers(findings),
    ...new Set(reading.map(({ summary }) => `still ${summary}`)),
  ];
  const record = input.nodes.find(({ address }) => address === node.address);
  const state = record && captureStateBefore(input, record, bootId);
  if (!state || !planned?.command) return { blocked, found: null, checks };
  const before = task.kind === 'reset' ? { ...state, wipeMarks: getNodeWipe(input.survey, task, record).marks } : state;
  const { command, meanwhile } = planned;
  const warnings = toQuestionWarnings([...foldWarnings(checks, input.nodes), ...own.warnings]);
  const spare = meanwhile.length > 0 && getEtcdSpare(input.etcd, node.address);
  const hosted = planned.hosted && { hosted: planned.hosted.map(nameHostedWorkload) };
  return { blocked, found: { before, command, does, meanwhile, ...hosted, ...spare, ...warnings }, checks };
}

function findCordon({ node, input }: StepContext): boolean | null | undefined {
  const record = input.nodes.find(({ address }) => address === node.address);
  return record && getCordonState(input, record);
}

const listUnknownCordon = (context: StepContext): readonly string[] =>
  findCordon(context) === undefined ? [`unknown whether ${context.node.name} is cordoned`] : [];

function describeConfigAfterReboot({ nodes, at }: RunState, task: RunTask, action: RunAction): readonly string[] {
  if (task.kind !== 'apply' || action !== 'reboot') return [];
  return nodes[at]?.condition === 'staged'
    ? ['Its new configuration is staged, and takes effect with this reboot.']
    : ['This reboot brings back its previous configuration.'];
}

/** Nodes that stay down degrade the storage on purpose, and the plan has already assessed their combined loss. */
const isAssessedForWholeRun = ({ plan }: RunState, task: RunTask, { id }: PowerCheck): boolean =>
  id === 'storage' && isDownAfterTask(task) && plan.nodes.length > 1;

const downgradeToWarning = (check: PowerCheck): PowerCheck => ({
  ...check,
  status: check.status === 'blocked' ? 'warning' : check.status,
  findings: check.findings.map((finding) => ({ ...finding, status: 'warning' })),
});

/** Earlier nodes may be down. Missing Kubernetes data only causes a warning, as it may never arrive. */
function recheckPower(context: StepContext, task: PowerStepTask, action: RunAction): RecheckResult {
  const { run, node, input } = context;
  const { overrides, ...own } = task;
  const request = {
    task: own.kind === 'apply' && action === 'reboot' ? stagedRebootTask : own,
    addresses: [node.address],
    overrides: moveOverridesTo(overrides, node.address),
    isDrainLeftToTalos: isDrainLeftToTalos(run, input),
  };
  const { nodes, checks } = buildPowerPlan(input, request, listNodesTakenDown(run, input.etcd));
  const isLastNow = nodes[0]?.confirmation === 'cluster' && node.confirmation !== 'cluster';
  const isUnread = checks.some(({ id, status }) => id === 'kubernetes' && status === 'reading');
  return concludeRecheck(context, {
    checks: checks.map((check) => (isAssessedForWholeRun(run, task, check) ? downgradeToWarning(check) : check)),
    planned: nodes[0],
    blocked: isLastNow ? [`${node.name} is now the last control plane; ${replanRemedy}`] : [],
    warnings: [
      ...(isUnread
        ? [
            makeKeyedWarning(
              'pods-unknown',
              node.address,
              'its pods are unknown, because Kubernetes has not responded yet',
            ),
          ]
        : []),
      ...listUnknownCordon(context).map((text) => makeKeyedWarning('cordon-unknown', node.address, text)),
    ],
    does: [...describeConfigAfterReboot(run, task, action), ...(nodes[0]?.does ?? [])],
    // A stop does not build the new configuration. Without that there is no command, so nothing can be confirmed.
    optional: action === 'apply' ? ['kubernetes', 'configuration'] : ['kubernetes'],
  });
}

function recheckUpgrade(context: RecheckContext): RecheckResult {
  const { run, node, nodeState, input, plan } = context;
  const planned = plan.nodes.find(({ address }) => address === node.address);
  const isCordonLeft = isOwnCordon(run, context) && findCordon(context) === true;
  return concludeRecheck(context, {
    checks: nodeState.starts > 0 ? withRetryWaivers(context) : plan.checks,
    planned,
    blocked: [
      ...(input.readOnly ? ['this session is read-only'] : []),
      ...(planned ? findPlanMismatches(context, planned) : [`${node.name} is no longer a node of this cluster`]),
      ...(nodeState.starts > 0 ? [] : listUnknownCordon(context)),
      ...listServiceBlockers(run, node, input),
    ],
    warnings: isCordonLeft
      ? [makeKeyedWarning('cordon-left', node.address, `${node.name} is still cordoned from the last try`)]
      : [],
  });
}

/** Nothing can be overridden during a run, so the remedies do not offer an override. */
function describeBlockers(findings: readonly Finding[]): readonly string[] {
  const blocked = findings.filter((finding) => !isWarning(finding));
  // Two checks may share a rule.
  const sentences = [
    ...new Set(
      blocked.map((finding) => formatFindingWithRemedy({ ...finding, remedy: finding.fix ?? finding.remedy })),
    ),
  ];
  const isOverridable = blocked.length > 0 && blocked.every(({ canOverride }) => canOverride);
  return isOverridable ? [...sentences, 'continue once this has cleared, or override it in a new plan'] : sentences;
}

/** Shows blockers that are waived for the retry as plain warnings, since the user did not override them. */
function withRetryWaivers({ run, node, plan }: RecheckContext): readonly Check[] {
  const repairs = buildRetryOverrides(node);
  const { overrides } = run.plan.choices;
  const has = (among: typeof overrides, check: Check, { address }: Finding): boolean =>
    among.some((accepted) => accepted.check === check.id && accepted.address === address);
  return plan.checks.map((check) => ({
    ...check,
    findings: check.findings.map((finding) =>
      finding.isOverridden && has(repairs, check, finding) && !has(overrides, check, finding)
        ? { ...finding, status: 'warning', isOverridden: false }
        : finding,
    ),
  }));
}

const replanRemedy = 'abort the run and make a new plan';

/** Lists what differs from the plan that the run started with. */
function findPlanMismatches({ node, nodeState, task }: RecheckContext, planned: NodePlan): readonly string[] {
  const { name, fromVersion, toVersion } = node;
  const { part, from, to, image } = planned;
  if (part === 'at target') return [`${name} is already at the target, so somebody else has upgraded it; skip it`];
  // A node that has become newer than the target is blocked here, because its own plan would look like a downgrade.
  const wasNewer = compareVersions(fromVersion, toVersion) > 0;
  const isNewer = !wasNewer && from !== null && compareVersions(from, toVersion) > 0;
  if (isNewer) return [`${name} runs ${from}, newer than ${toVersion}`];
  if (part !== 'upgrade') return [`unknown what ${name} runs`];
  const isChanged = nodeState.starts === 0 && from !== fromVersion;
  const isOtherPath = to !== null && to !== toVersion;
  if (task.kind === 'rollback' && !planned.isRollback)
    return [`it is no longer certain that ${name} can boot ${toVersion} from its disk; ${replanRemedy}`];
  const isOtherImage = !isOtherPath && image?.image && image.image !== node.image;
  return [
    ...(isChanged ? [`${name} runs ${from}, not ${fromVersion} as at the start of the run; ${replanRemedy}`] : []),
    ...(isOtherPath ? [`the path to ${toVersion} now goes through ${to}; ${replanRemedy}`] : []),
    ...(isOtherImage ? [`${name} would now get a different image, ${image.image}; ${replanRemedy}`] : []),
  ];
}
