import { getLastList, getLastValue } from '../../base/loaded.ts';
import { getNodeRole, type NodeRecord, type NodeRole } from '../../cluster/nodes/node.ts';
import { findNodeMemberId, getTalosVersion, isOutsideEtcd } from '../../cluster/nodes/node-facts.ts';
import { findDrainBlocker } from '../../power/going-down.ts';
import { checkKexec } from '../../power/kexec.ts';
import type { PowerCheck } from '../../power/types.ts';
import { describeAvailability, getEtcdSpare } from '../../preflight/availability.ts';
import { checkChangingNodes } from '../../preflight/changing-nodes.ts';
import { checkEndpoints } from '../../preflight/check-endpoints.ts';
import { checkStage } from '../../preflight/check-nodes.ts';
import { type EtcdBlockers, findEtcdBlockers } from '../../preflight/etcd.ts';
import { findPinBlocker } from '../../preflight/etcd-storage.ts';
import { formatFindingWithRemedy, isWarning } from '../../preflight/finding.ts';
import { listHostedWorkloads, nameHostedWorkload } from '../../preflight/hosted.ts';
import { getDefaultBootVersion } from '../../preflight/next-boot.ts';
import { checkConfigForOlderTalos } from '../../preflight/older-talos.ts';
import { checkSurveyPendingConfig } from '../../preflight/pending.ts';
import type { Check, PlanInput, UpgradePlan } from '../../preflight/plan.ts';
import { chooseTalosctl, planCommandOnNode, shouldPowercycle } from '../../preflight/planned-commands.ts';
import { repairPolicy } from '../../preflight/policy.ts';
import { type Finding, getNodeSurvey } from '../../preflight/survey.ts';
import { type KeyedWarning, listFindingKeys, makeKeyedWarning } from '../../preflight/warning-keys.ts';
import { getBootEntryVersion, isImageOverwritten } from '../../talos/boot-entries.ts';
import { getMinorVersion } from '../../talos/minor-versions.ts';
import { hasFeature } from '../../talos/talos-features.ts';
import { findKubeDefaultChanges, formatPinImagesRemedy } from '../../upgrade-k8s/talos-default.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { hasOldEtcd } from '../kinds/upgrade.ts';
import { shouldDrainForRepair } from '../machine/installation.ts';
import { getCurrentStep, isFinishingUpgrade } from '../machine/transitions.ts';
import type { PendingConfirmation, RunAction, RunState } from '../types.ts';
import { captureStateBefore } from './cordons.ts';
import { findApiServerBlocker } from './etcd.ts';
import { checkVolumesOfStep } from './held-boot.ts';
import { toQuestionWarnings } from './question-warnings.ts';

export interface RecheckContext extends CurrentStep {
  readonly run: RunState;
  readonly input: PlanInput;
  /** This plan covers only the current node. */
  readonly plan: UpgradePlan;
  readonly bootId: string | null;
}

export type RunCheck = Check | PowerCheck;

/** This result is passed on in the `checked` event. */
export interface RecheckResult {
  /** Each sentence is one reason why the step must not start. */
  readonly blocked: readonly string[];
  readonly found: PendingConfirmation | null;
  /** Empty for a reboot or rollback that repairs an upgrade, because those have no plan. */
  readonly checks: readonly RunCheck[];
  /** Set if a rollback is blocked for a reason that an installation of the old version avoids. */
  readonly needsInstall?: true;
  /** Set if a reason that is in none of the checks names a field of a configuration. */
  readonly quotesField?: true;
}

type RestartAction = Extract<RunAction, 'reboot' | 'rollback'>;

interface RebootOrRollbackContext extends RecheckContext {
  readonly record: NodeRecord;
  readonly role: NodeRole | null;
}

/** Checks a node before a reboot or rollback. It may be unhealthy itself, but the other members must keep quorum. */
export function recheckRestart(context: RecheckContext, action: RestartAction): RecheckResult {
  const { node, input } = context;
  const record = input.nodes.find(({ address }) => address === node.address);
  if (!record) {
    return { blocked: [`${node.name} is no longer a node of this cluster`], found: null, checks: [] };
  }
  const restart: RebootOrRollbackContext = { ...context, record, role: getNodeRole(record) ?? node.role };
  const etcd = checkEtcdForRestart(restart);

  const goingBack = action === 'rollback' ? listStepsGoingBack(restart) : [];
  const unbootable = withoutNulls(...goingBack.map((step) => findUnbootableReason(input, step)));
  const unreadable = goingBack.flatMap((step) => findConfigBlockers(input, step, step.node === node));
  const blocked = [
    ...withoutNulls(input.readOnly ? 'this session is read-only' : null, input.accessFailure?.message ?? null),
    ...findNodeBlockers(restart, action),
    ...listOtherUpgrades(restart).map(formatFindingWithRemedy),
    ...withoutNulls(etcd.unknown, etcd.breaks),
    ...findApiServerBlockers(restart),
    ...checkVolumesOfStep(context.run, action, input)
      .filter((finding) => !isWarning(finding))
      .map(formatFindingWithRemedy),
    ...unbootable,
    ...unreadable.map((finding) => formatFindingWithRemedy({ ...finding, remedy: finding.fix ?? finding.remedy })),
    ...withoutNulls(...goingBack.map((step) => findEtcdPinBlocker(input, step, step.node === node))),
    ...(action === 'rollback' ? [...findRollbackBlockers(restart), ...findKubeDowngradeBlockers(restart)] : []),
  ];
  const etcdWarnings = [
    ...etcd.warnings.map((text) => makeKeyedWarning('quorum/no-spare-member', node.address, text)),
    ...etcd.unhealthy.map(({ id, sentence }) => makeKeyedWarning(`etcd/etcd-member/${id}`, null, sentence)),
  ];
  return {
    blocked,
    found: buildRestartConfirmation(restart, action, etcdWarnings),
    checks: [],
    ...(unbootable.length > 0 && { needsInstall: true }),
    ...(unreadable.some((finding) => finding.quotesField) && { quotesField: true }),
  };
}

/** The reboot that finishes an upgrade is no repair, so it waits for other nodes as the upgrade would. */
function listOtherUpgrades({ run, node, plan }: RecheckContext): readonly Finding[] {
  const { findings = [] } = plan.checks.find(({ id }) => id === 'other-upgrade') ?? {};
  const others = findings.filter(
    (finding) => !isWarning(finding) && finding.address !== null && finding.address !== node.address,
  );
  return isFinishingUpgrade(run) ? others : [];
}

function findApiServerBlockers({ run, node, input, role }: RebootOrRollbackContext): readonly string[] {
  const servers = getLastList(input.survey.cluster.apiServers);
  return role === 'worker' ? [] : withoutNulls(findApiServerBlocker(run, node, input.etcd, servers));
}

const withoutNulls = (...reasons: readonly (string | null)[]): readonly string[] =>
  reasons.filter((reason) => reason !== null);

const checkStageAndEndpoints = ({ record, node, input }: RebootOrRollbackContext): readonly Finding[] => [
  ...checkStage(record, input.now, repairPolicy),
  ...checkEndpoints(input, [node], repairPolicy).findings,
];

/** A rollback is allowed in stage `booting`, because a node stuck there needs one. */
function findNodeBlockers(restart: RebootOrRollbackContext, action: RestartAction): readonly string[] {
  const { record, node, input } = restart;
  if (record.contact.state !== 'answering') return [`${node.name} is not responding`];
  const { reading } = checkEndpoints(input, [node], repairPolicy);
  return [
    ...checkStageAndEndpoints(restart)
      .filter((finding) => !isWarning(finding) && !(action === 'rollback' && finding.key === 'stage/booting'))
      .map(formatFindingWithRemedy),
    ...(reading === null ? [] : [`still reading ${reading}`]),
    ...(getTalosVersion(record) === null ? [`the Talos version of ${node.name} is unknown`] : []),
  ];
}

/** Only this node goes down, so no other nodes are counted as taken down or removed by the run. */
function checkEtcdForRestart({ input, record, node, role }: RebootOrRollbackContext): EtcdBlockers {
  const memberId = role === 'worker' ? null : findNodeMemberId(record, input.etcd);
  const isOutside = isOutsideEtcd(record, input.etcd);
  return findEtcdBlockers(input.etcd, {
    name: node.name,
    role,
    memberId,
    isOutside,
    leaves: false,
    down: [],
    left: [],
  });
}

/** The current node and the suspects after it, so that the way back does not stop halfway. */
function listStepsGoingBack(current: RecheckContext): readonly CurrentStep[] {
  const { plan, nodes, undo } = current.run;
  return [current, ...(undo?.nodes?.plan?.steps ?? []).flatMap((at) => getCurrentStep({ plan, nodes, at }) ?? [])];
}

function getRunningVersion({ nodes }: PlanInput, address: string): string | null {
  const record = nodes.find((node) => node.address === address);
  return record ? getTalosVersion(record) : null;
}

/** Returns null if the node has nothing to leave. A later node that cannot be read now is checked in its turn. */
function getVersionToLeave(input: PlanInput, { node }: CurrentStep, isCurrent: boolean): string | null {
  const running = getRunningVersion(input, node.address);
  const isRead = getNodeSurvey(input.survey, node.address).configuration.status === 'ok';
  return running !== node.fromVersion && (isCurrent || isRead) ? running : null;
}

function findConfigBlockers(input: PlanInput, step: CurrentStep, isCurrent: boolean): readonly Finding[] {
  const { name, address, fromVersion: to } = step.node;
  const from = getVersionToLeave(input, step, isCurrent);
  if (from === null) return [];
  const provenDigest = step.nodeState.before?.configDigest;
  return checkConfigForOlderTalos(input.survey, { name, address, from, to, provenDigest }).filter(
    (finding) => !isWarning(finding),
  );
}

const findEtcdPinBlocker = (input: PlanInput, step: CurrentStep, isCurrent: boolean): string | null =>
  step.node.role === 'worker' || getVersionToLeave(input, step, isCurrent) === null
    ? null
    : findPinBlocker(input, step.node);

/** Talos checks nothing in a rollback, and stays unreachable if it cannot read the configuration. An installer refuses. */
function findUnbootableReason(input: PlanInput, { node, nodeState }: CurrentStep): string | null {
  const { name, address, fromVersion, toVersion } = node;
  const { configuration, security } = getNodeSurvey(input.survey, address);
  if (isImageOverwritten(getLastValue(security), fromVersion, toVersion))
    return `${name} has no image to roll back to, because Talos ${toVersion} overwrote it`;
  const before = nodeState.before?.configDigest;
  const now = getLastValue(configuration)?.digest;
  return before && now && before !== now && getRunningVersion(input, address) !== fromVersion
    ? `the configuration of ${name} has changed since its upgrade, and ${fromVersion} may be unable to read it`
    : null;
}

/** On a control plane, a rollback also brings back the old etcd, which newer members may not accept. */
function findRollbackBlockers({ run, node, record, role, input }: RebootOrRollbackContext): readonly string[] {
  const { name, address, fromVersion, toVersion } = node;
  const version = getTalosVersion(record);
  const defaultEntry = getDefaultBootVersion(input.survey, address);
  // The node boots the version that it already runs, so its etcd is unaffected.
  if (version === fromVersion && defaultEntry !== null && getBootEntryVersion(defaultEntry) === toVersion) return [];
  const elsewhere =
    version === null || version === toVersion
      ? []
      : [`${name} runs ${version}, not ${toVersion}, so a rollback would not return it to ${fromVersion}`];
  const { etcdMinor, step } = run.plan;
  if (role === 'worker' || etcdMinor === 'same') return elsewhere;
  if (etcdMinor === 'not known') {
    return [...elsewhere, 'unknown whether the etcd minor changed; if it did, the old etcd may not start'];
  }
  const isOldAround = input.nodes.some((other) => {
    const running = getTalosVersion(other);
    const isOther = other.address !== address && getNodeRole(other) === 'controlplane';
    return isOther && running !== null && hasOldEtcd(running, step);
  });
  return isOldAround
    ? elsewhere
    : [...elsewhere, 'no other control plane runs the old etcd version, so the old etcd would not start'];
}

const listRollbackKubeChanges = ({ input, node, record }: RebootOrRollbackContext) =>
  getTalosVersion(record) === node.fromVersion
    ? []
    : findKubeDefaultChanges(input, [{ address: record.address, to: node.fromVersion }]);

/** As with etcd, an API server may return to its old minor only while another control plane still runs that minor. */
function findKubeDowngradeBlockers(restart: RebootOrRollbackContext): readonly string[] {
  const { input, node, record } = restart;
  const isOldAround = input.nodes.some(
    (other) =>
      other !== record &&
      getNodeRole(other) === 'controlplane' &&
      getMinorVersion(getTalosVersion(other) ?? '') === getMinorVersion(node.fromVersion),
  );
  return listRollbackKubeChanges(restart)
    .filter(({ kind, parts }) => kind === 'back' && parts.includes('kube-apiserver') && !isOldAround)
    .map(({ message }) => `${node.name}: ${message}; ${formatPinImagesRemedy()}`);
}

/** A drain that cannot work is left out, because the node would then never be rebooted. */
function planRepairDrain(restart: RebootOrRollbackContext, action: RestartAction) {
  const { input, record } = restart;
  const blocker = action === 'reboot' && shouldDrainForRepair(restart) && findDrainBlocker(input, record);
  if (blocker === null) return { isDrained: true, warnings: [] };
  const reason = blocker ? ` (${blocker})` : '';
  const warning = `the node is not drained${reason}; its remaining pods stop with it, and disruption budgets are ignored`;
  return { isDrained: false, warnings: [makeKeyedWarning('undrained', restart.node.address, warning)] };
}

const toWarnings = (check: RunCheck['id'], findings: readonly Finding[]): readonly KeyedWarning[] =>
  findings.map((finding) => ({ text: finding.reason, keys: listFindingKeys(check, finding) }));

function buildRestartConfirmation(
  restart: RebootOrRollbackContext,
  action: RestartAction,
  etcdWarnings: readonly KeyedWarning[],
): RecheckResult['found'] {
  const { input, record, role, node, bootId } = restart;
  const before = captureStateBefore(input, record, bootId);
  const drain = planRepairDrain(restart, action);
  const command = planCommandOnNode(input, record, buildRestartArgs(restart, action));
  if (!before || !command) return null;
  const hosted = listHostedWorkloads(input.survey, node.address).map(nameHostedWorkload);
  const goingDown = {
    role,
    memberId: before.memberId,
    isOutside: isOutsideEtcd(record, input.etcd),
    address: record.address,
  };
  return {
    before,
    command: drain.isDrained ? { ...command, drainByRun: 'all' } : command,
    does: [],
    ...(hosted.length > 0 && { hosted }),
    meanwhile: describeAvailability(input.etcd, goingDown, input.nodes),
    ...getEtcdSpare(input.etcd, goingDown.address),
    ...toQuestionWarnings([
      ...toWarnings('nodes', checkStageAndEndpoints(restart).filter(isWarning)),
      ...toWarnings('nodes', checkSurveyPendingConfig(input.survey, node)),
      ...toWarnings('nodes', checkChangingNodes(input, [node.address])),
      ...toWarnings('nodes', checkVolumesOfStep(restart.run, action, input).filter(isWarning)),
      ...etcdWarnings,
      ...toWarnings('nodes', action === 'rollback' ? checkKexec(input, { kind: action }, record) : []),
      ...listVersionWarnings(restart, action),
      ...drain.warnings,
    ]),
  };
}

/** 30 minutes is talosctl's default; a rollback does not wait (docs/dev/talos.md, "Reboot, shutdown, reset"). */
function buildRestartArgs({ input, record }: RebootOrRollbackContext, action: RestartAction): readonly string[] {
  if (action === 'rollback') return ['rollback'];
  const { version } = chooseTalosctl(getTalosVersion(record), input.survey.cluster.programs);
  const isNewProgram = hasFeature('rebootProgress', getLastValue(version)) === true;
  const mode = shouldPowercycle(input, record) ? ['--mode', 'powercycle'] : [];
  return ['reboot', ...mode, '--wait', '--timeout', '30m', ...(isNewProgram ? ['--progress', 'plain'] : [])];
}

/** The reboot that finishes an upgrade also starts the new etcd, and a rollback may change the Kubernetes version. */
function listVersionWarnings(restart: RebootOrRollbackContext, action: RestartAction): readonly KeyedWarning[] {
  if (action === 'rollback') {
    return listRollbackKubeChanges(restart).map(({ kind, message }) =>
      makeKeyedWarning(`kubernetes-version/${kind}`, restart.node.address, message),
    );
  }
  const check = restart.plan.checks.find(({ id }) => id === 'etcd-version');
  return toWarnings('etcd-version', check?.findings ?? []);
}
