import { lastValue } from '../loaded.ts';
import { getMinorVersion, isFrom } from '../minors.ts';
import { type NodeRecord, type Role, roleOfNode } from '../node.ts';
import { getTalosVersion, memberOn } from '../node-facts.ts';
import { rebootOfStaged } from '../power/apply.ts';
import { makePowerPlan } from '../power/make-power-plan.ts';
import type { PowerCheck } from '../power/types.ts';
import { meanwhile } from '../preflight/availability.ts';
import { checkEndpoints } from '../preflight/check-endpoints.ts';
import { checkStage } from '../preflight/check-nodes.ts';
import { findDowngradeConfigBlocker } from '../preflight/documents.ts';
import { type EtcdBlockers, findEtcdBlockers } from '../preflight/etcd.ts';
import { getDefaultBootVersion } from '../preflight/next-boot.ts';
import { pendingOrUnknown } from '../preflight/pending.ts';
import type { Check, Plan, PlanInput } from '../preflight/plan.ts';
import { commandOn, programFor } from '../preflight/planned-commands.ts';
import { repairPolicy } from '../preflight/policy.ts';
import { type Finding, getNodeSurvey } from '../preflight/survey.ts';
import { defaultChanges, pinImages } from '../upgrade-k8s/talos-default.ts';
import { captureStateBeforeStep, getCordonState } from './cordons.ts';
import { findApiServerBlocker, listNodesTakenDown } from './etcd.ts';
import type { Turn } from './kinds/kind.ts';
import { hasOldEtcd } from './kinds/upgrade.ts';
import { staysAway } from './kinds.ts';
import type { Action, PendingConfirmation, PowerStepTask, RunNode, RunState, RunTask } from './types.ts';

/** Overridden blockers count as warnings. */
export const isWarning = ({ status, isOverridden }: Finding): boolean => status === 'warning' || isOverridden;

export const sentence = ({ reason, remedy }: Finding): string => (remedy === null ? reason : `${reason}; ${remedy}`);

function configurationAfter({ nodes, at }: RunState, task: RunTask, action: Action): readonly string[] {
  if (task.kind !== 'apply' || action !== 'reboot') return [];
  return nodes[at]?.condition === 'staged'
    ? ['Its new configuration is staged, and takes effect with this reboot.']
    : ['This reboot brings back its previous configuration.'];
}

/** Nodes that stay down degrade the storage on purpose, and the plan has already assessed their combined loss. */
const isJudgedWhole = ({ plan }: RunState, task: RunTask, { id }: PowerCheck): boolean =>
  id === 'storage' && staysAway(task) && plan.nodes.length > 1;

const asWarning = (check: PowerCheck): PowerCheck => ({
  ...check,
  status: check.status === 'blocked' ? 'warning' : check.status,
  findings: check.findings.map((one) => ({ ...one, status: 'warning' })),
});

export interface RecheckQuestion extends Turn {
  readonly run: RunState;
  readonly input: PlanInput;
  /** This plan covers only the current node. */
  readonly plan: Plan;
  readonly bootId: string | null;
}

/** This is a preflight check of any kind of task. */
export type RunCheck = Check | PowerCheck;

/** This result is passed on in the `checked` event. */
export interface Rechecked {
  /** Each sentence is one reason why the step must not start. */
  readonly blocked: readonly string[];
  readonly found: PendingConfirmation | null;
  /** This is empty for a reboot or rollback that repairs an upgrade, because those have no plan. */
  readonly checks: readonly RunCheck[];
}

/**
 * Plans this one node again from the current cluster, in which earlier nodes may be down. Unread data blocks the step,
 * except for Kubernetes, which may never respond and only causes a warning.
 * @param bootId - the node's boot id as just read, or null if reading failed
 */
export function recheckPower(
  run: RunState,
  node: RunNode,
  task: PowerStepTask,
  action: Action,
  input: PlanInput,
  bootId: string | null,
): Rechecked {
  const { overrides, ...ofTask } = task;
  const wanted = ofTask.kind === 'apply' && action === 'reboot' ? rebootOfStaged : ofTask;
  const request = { task: wanted, addresses: [node.address], overrides };
  const plan = makePowerPlan(input, request, listNodesTakenDown(run, input.etcd));
  const [planned] = plan.nodes;
  const record = input.nodes.find(({ address }) => address === node.address);
  const checks = plan.checks.map((check) => (isJudgedWhole(run, task, check) ? asWarning(check) : check));
  const findings = checks.flatMap((check) => check.findings);
  const isCordonKnown = record !== undefined && getCordonState(input, record) !== undefined;
  const before = record ? captureStateBeforeStep(input, record, bootId) : null;
  const reading = plan.checks.filter(({ status }) => status === 'reading');
  const isUnknown = ({ id }: PowerCheck): boolean => id === 'kubernetes';
  const isLastNow = planned?.confirmation === 'cluster' && node.confirmation !== 'cluster';
  return {
    blocked: [
      ...findings.filter((one) => !isWarning(one)).map(sentence),
      ...new Set(reading.filter((one) => !isUnknown(one)).map(({ summary }) => `still ${summary}`)),
      ...(isLastNow ? [`${node.name} is now the last control plane; abort the run and make a new plan`] : []),
    ],
    found:
      before && planned?.command
        ? {
            before,
            command: planned.command,
            does: [...configurationAfter(run, task, action), ...planned.does],
            meanwhile: planned.meanwhile,
            warnings: [
              ...findings.filter(isWarning).map(({ reason }) => reason),
              ...(reading.some(isUnknown) ? ['its pods are unknown, because Kubernetes has not responded yet'] : []),
              ...(isCordonKnown ? [] : [`unknown whether ${node.name} is cordoned`]),
            ],
          }
        : null,
    checks,
  };
}

type Restart = Extract<Action, 'reboot' | 'rollback'>;

interface Restarted extends RecheckQuestion {
  readonly record: NodeRecord;
  readonly role: Role | null;
}

/** Checks a node before a reboot or rollback. It may be unhealthy itself, but the other members must keep quorum. */
export function recheckRestart(question: RecheckQuestion, action: Restart): Rechecked {
  const { node, input } = question;
  const record = input.nodes.find(({ address }) => address === node.address);
  if (!record) {
    return { blocked: [`${node.name} is no longer a node of this cluster`], found: null, checks: [] };
  }
  const restarted: Restarted = { ...question, record, role: roleOfNode(record) ?? node.role };
  const etcd = checkEtcdForRestart(restarted);
  const own = [...findSessionBlockers(input), ...findNodeBlockers(restarted, action)];
  const blocked = [
    ...own,
    ...withoutNulls(etcd.unknown, etcd.breaks),
    ...apiServerBlockers(restarted),
    ...(action === 'rollback' ? [...findRollbackBlockers(restarted), ...findKubeDowngradeBlockers(restarted)] : []),
  ];
  return {
    blocked,
    found: buildRestartConfirmation(restarted, action, [...etcd.warnings, ...etcd.ill.map((one) => one.sentence)]),
    checks: [],
  };
}

function apiServerBlockers({ run, node, input, role }: Restarted): readonly string[] {
  const servers = lastValue(input.survey.cluster.apiServers) ?? [];
  return role === 'worker' ? [] : withoutNulls(findApiServerBlocker(run, node, input.etcd, servers));
}

const withoutNulls = (...reasons: readonly (string | null)[]): readonly string[] =>
  reasons.filter((reason) => reason !== null);

function findSessionBlockers({ readOnly, trouble }: PlanInput): readonly string[] {
  return [...(readOnly ? ['this session is read-only'] : []), ...(trouble ? [trouble.message] : [])];
}

const runNodeRules = ({ record, node, input }: Restarted): readonly Finding[] => [
  ...checkStage(record, input.now, repairPolicy),
  ...checkEndpoints(input, [node], repairPolicy).findings,
];

/** A rollback is allowed in stage `booting`, because a node stuck there needs one. */
function findNodeBlockers(restarted: Restarted, action: Restart): readonly string[] {
  const { record, node, input } = restarted;
  if (record.contact.state !== 'answering') return [`${node.name} is not responding`];
  const { reading } = checkEndpoints(input, [node], repairPolicy);
  return [
    ...runNodeRules(restarted)
      .filter((one) => !isWarning(one) && !(action === 'rollback' && one.key === 'stage/booting'))
      .map(sentence),
    ...(reading === null ? [] : [`still reading ${reading}`]),
    ...(getTalosVersion(record) === null ? [`the Talos version of ${node.name} is unknown`] : []),
  ];
}

/** Only this one node goes down, so no earlier losses are counted. */
function checkEtcdForRestart({ input, record, node, role }: Restarted): EtcdBlockers {
  const memberId = role === 'worker' ? null : memberOn(record, input.etcd);
  return findEtcdBlockers(input.etcd, { name: node.name, role, memberId, leaves: false, down: [], left: [] });
}

/** On a control plane, a rollback also brings back the old etcd, which newer members may not accept. */
function findRollbackBlockers({ run, node, record, role, input }: Restarted): readonly string[] {
  const { name, address, fromVersion, toVersion } = node;
  const version = getTalosVersion(record);
  // The node boots the version that it already runs, so its configuration and etcd are unaffected.
  if (version === fromVersion && getDefaultBootVersion(input.survey, address) === toVersion) return [];
  const elsewhere =
    version === null || version === toVersion
      ? []
      : [`${name} runs ${version}, not ${toVersion}, so a rollback would not return it to ${fromVersion}`];
  const { configuration } = getNodeSurvey(input.survey, address);
  const unreadable = findDowngradeConfigBlocker(name, configuration, version, fromVersion);
  if (unreadable !== null) return [...elsewhere, unreadable];
  const { etcdMinor, step } = run.plan;
  if (role === 'worker' || etcdMinor === 'same') return elsewhere;
  if (etcdMinor === 'not known') {
    return [...elsewhere, 'unknown whether the etcd minor changed; if it did, the old etcd may not start'];
  }
  const isOldAround = input.nodes.some((other) => {
    const running = getTalosVersion(other);
    const isOther = other.address !== address && roleOfNode(other) === 'controlplane';
    return isOther && running !== null && hasOldEtcd(running, step);
  });
  return isOldAround
    ? elsewhere
    : [...elsewhere, 'no other control plane runs the old etcd version, so the old etcd would not start'];
}

const kubernetesAfterRollback = ({ input, node, record }: Restarted) =>
  getTalosVersion(record) === node.fromVersion
    ? []
    : defaultChanges(input, [{ address: record.address, to: node.fromVersion }]);

/** As with etcd, an API server may return to its old minor only while another control plane still runs that minor. */
function findKubeDowngradeBlockers(restarted: Restarted): readonly string[] {
  const { input, node, record } = restarted;
  const isOldAround = input.nodes.some(
    (other) =>
      other !== record &&
      roleOfNode(other) === 'controlplane' &&
      getMinorVersion(getTalosVersion(other) ?? '') === getMinorVersion(node.fromVersion),
  );
  return kubernetesAfterRollback(restarted)
    .filter(({ kind, parts }) => kind === 'back' && parts.includes('kube-apiserver') && !isOldAround)
    .map(({ message }) => `${node.name}: ${message}; ${pinImages()}`);
}

function buildRestartConfirmation(
  restarted: Restarted,
  action: Restart,
  ofEtcd: readonly string[],
): Rechecked['found'] {
  const { input, record, role, node, bootId } = restarted;
  const before = captureStateBeforeStep(input, record, bootId);
  const command = commandOn(input, record, commandFor(restarted, action));
  if (!before || !command) return null;
  const goingDown = { role, memberId: before.memberId, address: record.address };
  return {
    before,
    command,
    does: [],
    // Nothing is drained, so no pods move.
    meanwhile: meanwhile(input.etcd, goingDown, input.nodes, null),
    warnings: [
      ...runNodeRules(restarted)
        .filter(isWarning)
        .map(({ reason }) => reason),
      ...pendingOrUnknown(input.survey, node).map(({ reason }) => reason),
      ...ofEtcd,
      ...listVersionWarnings(restarted, action),
      'the node is not drained; its remaining pods stop with it, and disruption budgets are ignored',
    ],
  };
}

/** 30 minutes is talosctl's default; a rollback does not wait (docs/dev/talos.md, "Reboot, shutdown, reset"). */
function commandFor({ input, record }: Restarted, action: Restart): readonly string[] {
  if (action === 'rollback') return ['rollback'];
  const { version } = programFor(getTalosVersion(record), input.survey.cluster.programs);
  const isNewProgram = isFrom('1.13', lastValue(version)) === true;
  return ['reboot', '--wait', '--timeout', '30m', ...(isNewProgram ? ['--progress', 'plain'] : [])];
}

/** The reboot that finishes an upgrade also starts the new etcd, and a rollback may change the Kubernetes version. */
function listVersionWarnings(restarted: Restarted, action: Restart): readonly string[] {
  if (action === 'rollback') return kubernetesAfterRollback(restarted).map(({ message }) => message);
  const check = restarted.plan.checks.find(({ id }) => id === 'etcd-version');
  return check?.findings.map(({ reason }) => reason) ?? [];
}
