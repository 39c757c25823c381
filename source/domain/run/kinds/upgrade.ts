import type { TalosUpgradeStep } from '../../preflight/plan.ts';
import { getBootEntryVersion } from '../../talos/boot-entries.ts';
import { compareMinors, getMinorVersion } from '../../talos/minor-versions.ts';
import { toReplacementKey } from '../../talos/schematic-change.ts';
import { mayAwaitFirstBoot, resolveInstallStatus } from '../machine/installation.ts';
import type {
  InstallStatus,
  NodeObservation,
  RunAction,
  RunNodeState,
  RunPlanNode,
  RunState,
  StateBeforeStep,
  StepVerdict,
  TalosctlExit,
} from '../types.ts';
import {
  createNoResponseVerdict,
  createPendingVerdict,
  getOtherBootVersion,
  hasRebooted,
  isLeftCordoned,
  isStayingUp,
  listCordonProblems,
  listHealthProblems,
  listStageProblems,
} from '../verify/health.ts';
import type { CurrentStep, StepKindDefinition } from './kind.ts';

// - If talosctl hangs although the node is healthy, the run continues without it after 30 seconds. If talosctl was
//   killed and the node has not rebooted, the user chooses after 30 seconds.
// - A rollback is offered only if the new version was seen running or is still the boot loader's default, and across
//   an etcd minor only while another control plane runs the old one.

export const upgradeStepDefinition: StepKindDefinition = {
  noun: 'upgrade',
  participle: 'upgraded',
  gerund: 'upgrading',
  purpose: 'upgrade it',
  takesDown: true,
  wanted: 'upgraded',
  needsPreparation: () => true,
  judge({ node, nodeState, before, step, now }) {
    const { action, end } = step;
    const installed = action === 'reboot' ? nodeState.installed : step.installed;
    const verdict = assessUpgrade(before, getExpectedSystem(node, action), now, { end, installed });
    return action === 'rollback' ? toRollbackVerdict(node, verdict, now) : verdict;
  },
  // No retry while the new version may be the boot default, because an upgrade would delete the working installation.
  canRetry: (turn) => !isRunningNewSystem(turn) && !isNewStillDefault(turn) && !mayAwaitFirstBoot(turn),
  canRollBack,
  repairPurposes: {
    reboot: (toVersion) => `reboot it into ${toVersion}`,
    rollback: (toVersion) => `roll it back to ${toVersion}`,
  },
  wording: {
    untouched: ({ fromVersion }, { isDrainedFirst }) => [
      `Untouched: runs ${fromVersion} as before.`,
      `It has not rebooted${isDrainedFirst ? ', but its drain may have moved pods to other nodes' : ''}.`,
    ],
    'not as planned': (_node, { action, direction }) => [
      'Not as planned: it does not run what was planned.',
      action === 'rollback'
        ? `Expected ${direction.to} after the rollback.`
        : `Expected ${direction.to} with the planned schematic and extensions.`,
    ],
  },
};

/** A rollback expects only a version, because nothing else is known about the previous installation. */
function getExpectedSystem(node: RunPlanNode, action: RunAction): ExpectedSystem {
  const isMember = node.role === 'controlplane';
  return action === 'rollback'
    ? { version: node.fromVersion, schematic: null, extensions: [], isMember }
    : { version: node.toVersion, schematic: node.schematic, extensions: node.extensions, isMember };
}

export interface ExpectedSystem {
  readonly version: string;
  /** Null if the image has no schematic or its schematic is unknown. */
  readonly schematic: string | null;
  readonly extensions: readonly string[];
  readonly isMember: boolean;
}

export interface UpgradeCommandStatus {
  /** Null while talosctl may still be running. */
  readonly end: TalosctlExit | null;
  readonly installed: InstallStatus;
}

/**
 * The verdict is based on the node's current state, never on talosctl's report, because talosctl prints "post check
 * passed" even if Talos went back to the old system (cozystack/talm#175).
 */
export function assessUpgrade(
  before: StateBeforeStep,
  expected: ExpectedSystem,
  now: NodeObservation,
  step: UpgradeCommandStatus,
): StepVerdict {
  if (!now.answers) return createNoResponseVerdict(now);
  const rebooted = hasRebooted(before, now);
  if (rebooted === true) return assessAfterBoot(before, expected, now, step);
  if (step.end === null || !isStayingUp(before, now)) return createPendingVerdict('on its way', listStageProblems(now));
  if (rebooted === null) return createPendingVerdict('perhaps installed', ['unknown whether it rebooted']);
  if (now.version !== null && now.version !== before.version) {
    return createPendingVerdict('on its way', [`reports ${now.version} but has not rebooted`]);
  }
  if (now.isInstalling) return createPendingVerdict('on its way', ['its installer continues without talosctl']);
  const installed = resolveInstallStatus(step.installed, expected.version, before, now);
  return assessWithoutBoot(before, expected, now, { installed, end: step.end });
}

function assessAfterBoot(
  before: StateBeforeStep,
  expected: ExpectedSystem,
  now: NodeObservation,
  { installed }: UpgradeCommandStatus,
): StepVerdict {
  const problems = [...listHealthProblems(before, expected, now), ...listCordonProblems(before, now)];
  if (now.version === null) return createPendingVerdict('not well', ['its version is unknown', ...problems]);
  const isFinal = now.stage === 'running';
  if (isOldSystem(before, expected, now)) {
    const prefix = installed === 'no' ? 'the installer failed: ' : '';
    const reasons = [`${prefix}runs ${now.version} again`, ...listBootDefaultProblems(now), ...problems];
    return { condition: 'rolled back', reasons, isFinal };
  }
  const mismatches = [...listVersionMismatches(expected, now), ...listImageMismatches(expected, now)];
  if (mismatches.length > 0) return { condition: 'not as planned', reasons: [...mismatches, ...problems], isFinal };
  const unverified = listUnverifiedFacts(expected, now);
  if (unverified.length === 0 && isNodeHealthy(before, expected, now) && isLeftCordoned(before, now)) {
    return createPendingVerdict('left cordoned', problems);
  }
  if (unverified.length + problems.length > 0) return createPendingVerdict('not well', [...unverified, ...problems]);
  return { condition: 'upgraded', reasons: [], isFinal: true };
}

function listBootDefaultProblems(now: NodeObservation): readonly string[] {
  const version = getOtherBootVersion(now);
  return version === null ? [] : [`its next boot starts ${version}`];
}

/** If the upgrade keeps the version, only the schematic tells the old installation from the new one. */
function isOldSystem(before: StateBeforeStep, expected: ExpectedSystem, now: NodeObservation): boolean {
  if (now.version !== before.version) return false;
  if (now.version !== expected.version) return true;
  // Only the factory adds a schematic, so a stock image reports its extensions without one.
  const isRead = now.schematic !== null || now.extensions !== null;
  return (
    isRead && now.schematic === before.schematic && expected.schematic !== null && now.schematic !== expected.schematic
  );
}

const isOtherSchematic = (expected: ExpectedSystem, { schematic }: NodeObservation): boolean =>
  expected.schematic !== null && schematic !== null && schematic !== expected.schematic;

function listVersionMismatches({ version }: ExpectedSystem, now: NodeObservation): readonly string[] {
  return now.version === version ? [] : [`runs ${now.version}, not ${version}`];
}

function listImageMismatches(expected: ExpectedSystem, now: NodeObservation): readonly string[] {
  const extensions = now.extensions?.map(toReplacementKey);
  const missing = extensions ? expected.extensions.filter((name) => !extensions.includes(toReplacementKey(name))) : [];
  return [
    ...(isOtherSchematic(expected, now) ? [`its schematic is ${now.schematic}, not ${expected.schematic}`] : []),
    ...missing.map((name) => `its extension ${name} is missing`),
  ];
}

/** These facts must be known before the node counts as upgraded. */
function listUnverifiedFacts(expected: ExpectedSystem, now: NodeObservation): readonly string[] {
  return [
    ...(expected.schematic !== null && now.schematic === null ? ['its schematic is unknown'] : []),
    ...(expected.extensions.length > 0 && now.extensions === null ? ['its extensions are unknown'] : []),
  ];
}

const isNodeHealthy = (before: StateBeforeStep, expected: ExpectedSystem, now: NodeObservation): boolean =>
  listHealthProblems(before, expected, now).length === 0;

/** Handles a node that still runs the old system after talosctl has exited. */
function assessWithoutBoot(
  before: StateBeforeStep,
  expected: ExpectedSystem,
  now: NodeObservation,
  step: UpgradeCommandStatus & { readonly end: TalosctlExit },
): StepVerdict {
  const problems = listHealthProblems(before, expected, now);
  const reasons = [...problems, ...listCordonProblems(before, now)];
  // If talosctl was killed, its exit code is unknown and its last request may still be in progress.
  if (step.installed === 'yes') {
    const isFinal = step.end.kind !== 'unknown';
    return {
      condition: 'installed, not rebooted',
      reasons: ['still runs the previous system', ...reasons],
      isFinal,
    };
  }
  if (step.installed === 'not known') {
    return createPendingVerdict('perhaps installed', ['unknown whether the new system was installed', ...reasons]);
  }
  if (problems.length > 0) return createPendingVerdict('not well', ['still runs the previous system', ...reasons]);
  return { condition: 'untouched', reasons, isFinal: !isLeftCordoned(before, now) };
}

/** Reinterprets an upgrade verdict for a rollback, which is meant to end on the old version. */
function toRollbackVerdict(node: RunPlanNode, verdict: StepVerdict, now: NodeObservation): StepVerdict {
  const { condition, reasons } = verdict;
  switch (condition) {
    case 'upgraded':
      if (isSameVersionNewSchematic(node, now))
        return { ...verdict, condition: 'not as planned', reasons: ['still runs the new schematic'] };
      if (getOtherBootVersion(now) !== null)
        return { ...verdict, condition: 'not as planned', reasons: listBootDefaultProblems(now) };
      return {
        condition: 'rolled back',
        reasons: [`runs ${node.fromVersion} again, as chosen`],
        isFinal: true,
      };
    case 'untouched':
      // The rollback was refused, so nothing more will happen.
      return { condition: 'not as planned', reasons: ['was not rolled back', ...reasons], isFinal: true };
    case 'rolled back':
    case 'perhaps installed':
    case 'installed, not rebooted':
      return { ...verdict, condition: 'not as planned', reasons: ['was not rolled back', ...reasons] };
    default:
      return verdict;
  }
}

function isNewStillDefault(turn: CurrentStep): boolean {
  const entry = getOtherBootVersion(turn.nodeState.observation);
  return entry !== null && getBootEntryVersion(entry) === turn.node.toVersion && !isRunningNewSchematic(turn);
}

/** After an upgrade to the same version, only the schematic shows that the new installation runs. */
const isSameVersionNewSchematic = (node: RunPlanNode, seen: NodeObservation | null): boolean =>
  node.fromVersion === node.toVersion && node.schematic !== null && seen?.schematic === node.schematic;

const isRunningNewSchematic = ({ node, nodeState }: CurrentStep): boolean =>
  isSameVersionNewSchematic(node, nodeState.observation) && nodeState.before?.schematic !== node.schematic;

/** Whether the node already runs the new system, so that another upgrade would only reinstall it. */
function isRunningNewSystem(turn: CurrentStep): boolean {
  const { node, nodeState } = turn;
  const runsTarget = nodeState.observation?.version === node.toVersion && node.fromVersion !== node.toVersion;
  return (runsTarget || isRunningNewSchematic(turn)) && nodeState.condition !== 'not as planned';
}

/**
 * A rollback boots the non-default installation, which is the old version only if the new version is running or is the
 * default. In any other case it would boot the version that failed, or an even older one.
 */
function canRollBack(state: RunState, turn: CurrentStep): boolean {
  if (isNewStillDefault(turn)) return true;
  const { node, nodeState } = turn;
  const runsNew =
    (nodeState.observation?.version === node.toVersion && node.fromVersion !== node.toVersion) ||
    isRunningNewSchematic(turn);
  return runsNew && nodeState.condition !== 'rolled back' && (node.role === 'worker' || hasOldEtcdMember(state));
}

/** If the etcd minor version changed, a rollback works only while another member still runs the old etcd. */
function hasOldEtcdMember({ plan, nodes, at }: RunState): boolean {
  if (plan.etcdMinor !== 'changes') return plan.etcdMinor === 'same';
  return (
    plan.controlPlanesStaying > 0 ||
    plan.nodes.some(
      ({ address, role, image, fromVersion }, index) =>
        address !== plan.nodes[at]?.address &&
        role === 'controlplane' &&
        image !== null &&
        hasOldEtcd(fromVersion, plan.step) &&
        isRunningOldSystem(nodes[index]),
    )
  );
}

function isRunningOldSystem(node: RunNodeState | undefined): boolean {
  if (!node) return false;
  return node.starts === 0 || node.condition === 'untouched' || node.condition === 'rolled back';
}

/**
 * Whether a control plane with this version is sure to run the old etcd, in a step that changes the etcd minor. A step
 * never skips a Talos minor, and etcd changes only with a Talos minor.
 */
export function hasOldEtcd(version: string, step: Pick<TalosUpgradeStep, 'from'> | null): boolean {
  if (step === null) return false;
  const own = getMinorVersion(version);
  const oldest = getMinorVersion(step.from);
  return own !== null && oldest !== null && compareMinors(own, oldest) <= 0;
}
