import { keepLastByKey } from '../../base/order.ts';
import { toWorkloadSubject } from '../../comparison/findings.ts';
import { findUsedPlace } from '../../talos/setting-places.ts';
import { listStageCommands } from '../../upgrade-k8s/path.ts';
import type { KubernetesPart } from '../../upgrade-k8s/pods.ts';
import { formatRunTitle } from '../kinds.ts';
import { getKubeUpgrade, getTaskAt, isRunComplete } from '../machine/transitions.ts';
import { describeRunLeftovers } from '../preflight/leftovers.ts';
import { listReasonTexts } from '../stop/reasons.ts';
import type {
  Direction,
  InstallStatus,
  NodeCondition,
  RunAction,
  RunNodeState,
  RunPlanNode,
  RunSnapshot,
  RunState,
} from '../types.ts';
import {
  assessDowngrade,
  assessMoveBack,
  assessRollback,
  getGoBackVersion,
  type UndoResult,
} from '../undo/go-back-text.ts';
import { type Breakage, listBreakages } from '../verify/breakage.ts';
import { describeAccepted, type ReportComparison, toReportComparison } from '../verify/comparison.ts';
import { listFollowUpSteps } from './follow-ups.ts';
import { type Downtime, measureDowntime } from './report-downtime.ts';
import { buildRunHistory, type CommandRecord, type StepTimes, type TimedEvent } from './report-history.ts';

/** The installer image in a node's configuration, with the document that sets it. */
export interface InstallImage {
  readonly image: string;
  readonly document: 'v1alpha1' | 'UnattendedInstallConfig';
  /** This comes from the UnattendedInstallConfig, if it has a selector. */
  readonly diskSelector?: string | undefined;
}

/** This node's configuration names a different installer image than its last upgrade used. */
interface StaleInstallImage {
  readonly name: string;
  readonly address: string;
  /** The image that the configuration names. */
  readonly image: string;
  readonly planned: string;
  /** A strategic merge patch in YAML. */
  readonly patch: string;
  /** The command expects the patch in this file. */
  readonly patchFile: string;
  /** This command applies the patch. Its first word is the program. */
  readonly command: readonly string[];
}

/** Whether the node runs the planned image, or will after its next boot. */
function hasNewImage({ condition, observation, installed }: RunNodeState, node: RunPlanNode): boolean {
  if (condition === 'upgraded' || condition === 'installed, not rebooted') return true;
  return installed === 'yes' && condition !== 'rolled back' && observation?.version === node.toVersion;
}

/**
 * Patches the document that has the old image, because Talos refuses a configuration that sets it in two documents. The
 * image name is quoted as JSON, which is valid YAML, so that it cannot inject YAML keys.
 */
function buildInstallImagePatch(image: string, { document, diskSelector }: InstallImage): string {
  const value = JSON.stringify(image);
  const { path } = findUsedPlace([{ kind: document }], 'installImage');
  const field = `${path.map((key, depth) => `${'  '.repeat(depth)}${key}:`).join('\n')} ${value}\n`;
  if (document === 'v1alpha1') return field;
  const patch = `apiVersion: v1alpha1\nkind: ${document}\n${field}`;
  if (diskSelector === undefined) return patch;
  // The patch repeats the disk selector, as omitting it clears it (Expression.Merge in Talos), which Talos refuses.
  return `${patch}provisioning:\n  diskSelector:\n    match: ${JSON.stringify(diskSelector)}\n`;
}

function toStaleInstallImage(
  { name, address, command }: RunPlanNode,
  planned: string,
  configured: InstallImage,
): StaleInstallImage {
  const patchFile = `install-image-${address.replace(/[^A-Za-z0-9.]/g, '-')}.yaml`;
  return {
    name,
    address,
    image: configured.image,
    planned,
    patch: buildInstallImagePatch(planned, configured),
    patchFile,
    command: [
      command.program,
      ...['-e', command.endpoint, '-n', address],
      ...['patch', 'mc', '--patch', `@${patchFile}`],
    ],
  };
}

/** If the run upgraded a node several times, only the last upgrade counts. */
export function listUpgradedNodes({ plan, nodes }: RunState): readonly RunPlanNode[] {
  const steps = plan.nodes.filter((node, index) => {
    const own = nodes[index];
    return own !== undefined && hasNewImage(own, node);
  });
  return keepLastByKey(steps, (node) => node.address);
}

/**
 * An upgrade does not update the installer image in a node's configuration, so a reinstall would use the old one. A
 * configuration without an image is fine. `images` is keyed by address and omits unread nodes.
 */
function findStaleInstallImages(
  state: RunState,
  images: Readonly<Record<string, InstallImage | null>>,
): { readonly stale: readonly StaleInstallImage[]; readonly notRead: readonly string[] } {
  const upgraded = listUpgradedNodes(state);
  return {
    stale: upgraded.flatMap((node) => {
      const configured = images[node.address] ?? null;
      const isStale = configured !== null && node.image !== null && configured.image !== node.image;
      return isStale ? [toStaleInstallImage(node, node.image, configured)] : [];
    }),
    notRead: upgraded.filter(({ address }) => images[address] === undefined).map(({ name }) => name),
  };
}

interface ReportInput {
  readonly state: RunState;
  readonly journal: string;
  /** All times in this input are in ms since the epoch. */
  readonly startedAt: number;
  readonly endedAt: number;
  /** All entries of the journal, oldest first. */
  readonly entries: readonly TimedEvent[];
  /** The keys are addresses. An entry is null if no image is configured, and missing if the node was not read. */
  readonly installImages: Readonly<Record<string, InstallImage | null>>;
  /** Each sentence names something else that is left to do, e.g. a cordon that the run did not set. */
  readonly alsoLeft: readonly string[];
}

/** Throughout the report, times are ISO 8601 in UTC and durations are in seconds. */
export interface ReportCommand extends Direction {
  readonly action: RunAction;
  /** The command includes the program but not the talosconfig or context. */
  readonly words: readonly string[];
  readonly confirmedAt: string;
  readonly confirmedBy: string;
  /** These effects were shown before the confirmation. The list is empty for an upgrade. */
  readonly does: readonly string[];
  /** These warnings, including overridden blockers, were shown before the confirmation. */
  readonly warnings: readonly string[];
  readonly startedAt: string | null;
  readonly endedAt: string | null;
  /** `never started` means that it certainly did not run. `not ended` means that its end was never observed. */
  readonly end: 'exit code' | 'not known' | 'not ended' | 'never started';
  /** Set only if `end` is `exit code`. */
  readonly exitCode: number | null;
  /** This says whether talosctl's output shows the new system on disk. It is null until talosctl has exited. */
  readonly installed: InstallStatus | null;
}

export interface ReportNode {
  readonly name: string;
  readonly address: string;
  readonly task: RunAction;
  readonly part?: KubernetesPart | undefined;
  readonly role: RunPlanNode['role'];
  readonly versionBefore: string;
  readonly versionPlanned: string;
  /** The last observed version, or the old one if the node was not touched. It is null if unknown. */
  readonly versionAfter: string | null;
  /** Null unless the step is an upgrade. */
  readonly image: string | null;
  readonly schematic: string | null;
  /** What going back needs to know of a node that was upgraded. */
  readonly before?: { readonly schematic: string | null; readonly configDigest?: string | undefined };
  readonly state: RunNodeState['state'];
  readonly condition: NodeCondition;
  readonly reasons: readonly string[];
  /** A step starts at its first confirmation and ends when it is done, failed or skipped. */
  readonly startedAt: string | null;
  readonly endedAt: string | null;
  readonly seconds: number | null;
  readonly commands: readonly ReportCommand[];
  /** The last comparison after the node's reboot, if there was one. */
  readonly comparison?: ReportComparison;
}

/** This type also defines the JSON format of the report. */
export interface RunReport {
  readonly version: 1;
  readonly outcome: 'complete' | 'ended with problems' | 'aborted' | 'not ended';
  readonly cluster: { readonly id: string; readonly name: string };
  readonly task: RunAction;
  /** The title reads like "Upgrade of homelab: v1.13.1 → v1.13.3". */
  readonly title: string;
  /** The versions are null unless the run is an upgrade. */
  readonly from: string | null;
  readonly to: string | null;
  readonly startedAt: string;
  readonly endedAt: string;
  readonly seconds: number;
  readonly journal: string;
  readonly snapshot: RunSnapshot | null;
  /** These explain why the run ended early and what state it left. */
  readonly reasons: readonly string[];
  readonly problems: readonly string[];
  readonly nodes: readonly ReportNode[];
  /** The overridden blockers of the plan and the overridden storage waits. */
  readonly overrides: readonly string[];
  /** The last comparison of the run, if there was one. */
  readonly comparison?: ReportComparison;
  /** The differences that the user accepted. */
  readonly accepted: readonly string[];
  /** What stopped a run that ended early, even if it has healed since. */
  readonly broke?: readonly string[];
  /** What going back has shown, if something had broken. */
  readonly wayBack?: UndoResult;
  /** The workloads that were ready before a Talos upgrade. */
  readonly working?: readonly string[];
  /** The workloads that went down, or had a pod on a node that did. Missing if none was watched. */
  readonly downtime?: readonly Downtime[];
  /** The oldest comes first. */
  readonly interruptions: readonly { readonly at: string; readonly words: string }[];
  /** These describe what is still running or was left in a bad state. */
  readonly left: readonly string[];
  readonly installImages: {
    readonly stale: readonly StaleInstallImage[];
    /** The names of upgraded nodes whose configuration was not read. */
    readonly notRead: readonly string[];
  };
  /** This describes the next step of the upgrade path, or is null if this was the last. */
  readonly next: string | null;
}

const toIso = (at: number): string => new Date(at).toISOString();
const toIsoOrNull = (at: number | null): string | null => (at === null ? null : toIso(at));
const secondsBetween = (from: number, to: number): number => Math.max(0, Math.round((to - from) / 1000));

function getCommandEnd({ end, neverStarted }: CommandRecord): Pick<ReportCommand, 'end' | 'exitCode'> {
  if (neverStarted !== null) return { end: 'never started', exitCode: null };
  if (end === null) return { end: 'not ended', exitCode: null };
  return end.kind === 'code' ? { end: 'exit code', exitCode: end.code } : { end: 'not known', exitCode: null };
}

function toReportCommand(record: CommandRecord): ReportCommand {
  const { action, command, typed, does, warnings, installed } = record;
  return {
    action,
    ...record.direction,
    words: [command.program, '-e', command.endpoint, '-n', command.node, ...command.command],
    confirmedAt: toIso(record.confirmedAt),
    confirmedBy: typed,
    does,
    warnings,
    startedAt: toIsoOrNull(record.startedAt),
    endedAt: toIsoOrNull(record.endedAt),
    ...getCommandEnd(record),
    installed,
  };
}

/** The version is unknown if a command was started on the node and it has not been observed since. */
function getVersionAfterStep(node: RunPlanNode, own: RunNodeState): string | null {
  return own.starts === 0 ? node.fromVersion : (own.observation?.version ?? null);
}

function toReportNode(
  node: RunPlanNode,
  own: RunNodeState,
  task: RunAction,
  turn: StepTimes | undefined,
  commands: readonly CommandRecord[],
): ReportNode {
  const { startedAt = null, endedAt = null } = turn ?? {};
  return {
    name: node.name,
    address: node.address,
    task,
    role: node.role,
    versionBefore: node.fromVersion,
    versionPlanned: node.toVersion,
    versionAfter: getVersionAfterStep(node, own),
    image: node.image,
    schematic: node.schematic,
    ...(node.image !== null &&
      own.before?.version === node.fromVersion && {
        before: { schematic: own.before.schematic, configDigest: own.before.configDigest },
      }),
    state: own.state,
    condition: own.condition,
    reasons: own.reasons,
    startedAt: toIsoOrNull(startedAt),
    endedAt: toIsoOrNull(endedAt),
    seconds: startedAt === null || endedAt === null ? null : secondsBetween(startedAt, endedAt),
    commands: commands.map(toReportCommand),
    ...toReportComparison(own.observation?.workloads?.comparison),
  };
}

/** Says what to run next if this run was only one step of a longer upgrade path. */
export function describeNextUpgradeStep(state: RunState): string | null {
  const { plan } = state;
  const path = getKubeUpgrade(plan.task)?.way;
  if (path) {
    // The path may continue with a Talos upgrade, but only after all nodes have this Kubernetes version.
    const next = isRunComplete(state)
      ? path.next
      : listStageCommands([{ kind: 'kubernetes', to: path.to }], path.to, state.advise);
    return `This was one step on the path to Kubernetes ${path.to}. For the next one, run: ${next.join(', then ')}`;
  }
  const { version, kubernetes } = plan.choices.target;
  if (kubernetes !== undefined && version === plan.step?.to)
    return `This was one step on the path to Kubernetes ${kubernetes}. For the next one, run: ${state.advise({ action: 'upgrade Kubernetes', to: kubernetes })}`;
  return version === null || plan.step === null || version === plan.step.to
    ? null
    : `This was one step on the path to ${version}. For the next one, run: ${state.advise({ action: 'upgrade', to: version })}`;
}

/** Says how to return to the previous Talos version or Kubernetes patch, if known, in case the new one turns out bad later. */
export function describeDowngradeOption({
  plan,
  nodes,
  advise,
}: Pick<RunState, 'plan' | 'nodes' | 'advise'>): readonly string[] {
  const talos = getGoBackVersion({ plan, nodes });
  const hasNewEtcd =
    plan.step?.etcd &&
    plan.controlPlanesStaying === 0 &&
    plan.nodes.every(({ role }, at) => role === 'worker' || nodes[at]?.state === 'done');
  const etcd = hasNewEtcd ? ['etcd has a new version too, and must be downgraded first. That plan says how.'] : [];
  if (talos) return [`To go back to ${talos}, run: ${advise({ action: 'upgrade', to: talos })}`, ...etcd];
  const { from, to } = getKubeUpgrade(plan.task) ?? {};
  const isUsed = nodes.some(({ state }) => state === 'done');
  return from && isUsed
    ? [`To downgrade from Kubernetes ${to}, run: ${advise({ action: 'upgrade Kubernetes', to: from })}`]
    : [];
}

const listWorkingWorkloads = (baseline: RunState['workloadBaseline'] = {}): readonly string[] =>
  Object.entries(baseline).flatMap(([key, ready]) =>
    ready > 0 && toWorkloadSubject(key).kind === 'workload' ? key : [],
  );

export function listRunBreakages({ state, entries }: Pick<ReportInput, 'state' | 'entries'>): readonly Breakage[] {
  if (state.outcome !== 'aborted') return [];
  const { turns } = buildRunHistory(state.plan, entries);
  const verified = state.nodes.map(
    (nodeState, index) =>
      (nodeState.state === 'done' && nodeState.condition !== 'rolled back' && turns[index]?.endedAt) || 0,
  );
  return listBreakages(state, entries, Math.max(0, ...verified));
}

export function buildRunReport(input: ReportInput): RunReport {
  const { state, journal, startedAt, endedAt, entries, installImages, alsoLeft } = input;
  const { plan, finalProblems: problems = [] } = state;
  const { commands, turns, interruptions, overrides } = buildRunHistory(plan, entries);
  const downtime = measureDowntime(entries, endedAt);
  const broke = listRunBreakages(input).map(({ text }) => text);
  const wayBack =
    assessRollback(state, turns[state.at]?.endedAt ?? null) ??
    assessMoveBack(state) ??
    assessDowngrade(state, endedAt - startedAt);
  const working = plan.step ? listWorkingWorkloads(state.workloadBaseline) : [];
  return {
    version: 1,
    outcome:
      state.outcome === 'complete' && problems.length > 0 ? 'ended with problems' : (state.outcome ?? 'not ended'),
    cluster: { id: plan.clusterId, name: plan.clusterName },
    task: plan.task.kind,
    title: formatRunTitle(plan),
    from: plan.step?.from ?? null,
    to: plan.step?.to ?? null,
    startedAt: toIso(startedAt),
    endedAt: toIso(endedAt),
    seconds: secondsBetween(startedAt, endedAt),
    journal,
    snapshot: state.snapshot,
    reasons: listReasonTexts(state.reasons),
    problems,
    nodes: plan.nodes.flatMap((node, index) => {
      const own = state.nodes[index];
      const stepCommands = commands.filter(({ at }) => at === index);
      const task = getTaskAt(plan, index);
      const part = getKubeUpgrade(task)?.part;
      return own ? [{ ...toReportNode(node, own, task.kind, turns[index], stepCommands), ...(part && { part }) }] : [];
    }),
    overrides: [...plan.overridden, ...overrides],
    ...toReportComparison(state.comparison),
    accepted: describeAccepted(state),
    ...(broke.length > 0 && { broke }),
    ...(wayBack && { wayBack }),
    ...(working.length > 0 && { working }),
    ...(downtime.length > 0 && { downtime }),
    interruptions: interruptions.map(({ at, words }) => ({ at: toIso(at), words })),
    left: [...describeRunLeftovers(state), ...alsoLeft, ...listFollowUpSteps(state)],
    installImages: findStaleInstallImages(state, installImages),
    next: describeNextUpgradeStep(state),
  };
}
