import { talosTuiLine } from '../command-line.ts';
import { commandsFor } from '../upgrade-k8s/path.ts';
import type { KubernetesPart } from '../upgrade-k8s/pods.ts';
import { taskTitle } from './kinds.ts';
import { leftRunningOf } from './left-running.ts';
import { type CommandRecord, historyOf, type TimedEvent, type TurnRecord } from './report-history.ts';
import { isComplete, taskAt, upgradeIn } from './turn.ts';
import type { Action, Condition, Installed, NodeState, RunNode, RunSnapshot, RunState } from './types.ts';

/** The installer image in a node's configuration, and where it is set. */
export interface InstallImage {
  readonly image: string;
  readonly document: '.machine.install' | 'UnattendedInstallConfig';
  /** From an UnattendedInstallConfig; missing if it has none. */
  readonly diskSelector?: string | undefined;
}

/** A node whose configuration names a different installer image than its last upgrade. */
interface StaleImage {
  readonly name: string;
  readonly address: string;
  /** The image in its configuration. */
  readonly image: string;
  readonly planned: string;
  /** A strategic merge patch, as YAML. */
  readonly patch: string;
  /** Where to save the patch for the command. */
  readonly patchFile: string;
  /** The command that applies it, starting with the program. */
  readonly command: readonly string[];
}

/** True if the node runs the planned image, or will after its next boot. */
function hasNewImage({ condition, seen, installed }: NodeState, node: RunNode): boolean {
  if (condition === 'upgraded' || condition === 'installed, not rebooted') return true;
  return installed === 'yes' && condition !== 'rolled back' && seen?.version === node.toVersion;
}

/**
 * Patches the document that has the old image, because Talos refuses a configuration that sets it in two documents.
 * JSON strings are valid YAML, so an image name can never become a key.
 */
function patchOf(image: string, { document, diskSelector }: InstallImage): string {
  const value = JSON.stringify(image);
  if (document === '.machine.install') return `machine:\n  install:\n    image: ${value}\n`;
  const patch = `apiVersion: v1alpha1\nkind: ${document}\ninstaller:\n  image: ${value}\n`;
  if (diskSelector === undefined) return patch;
  // Without the selector the patch would clear it (Talos source: Expression.Merge) and Talos would refuse it.
  return `${patch}provisioning:\n  diskSelector:\n    match: ${JSON.stringify(diskSelector)}\n`;
}

function staleImage({ name, address, command }: RunNode, planned: string, named: InstallImage): StaleImage {
  const patchFile = `install-image-${address.replace(/[^A-Za-z0-9.]/g, '-')}.yaml`;
  return {
    name,
    address,
    image: named.image,
    planned,
    patch: patchOf(planned, named),
    patchFile,
    command: [
      command.program,
      ...['-e', command.endpoint, '-n', address],
      ...['patch', 'mc', '--patch', `@${patchFile}`],
    ],
  };
}

/** The nodes that the run has given a new image. Of several upgrades of a node, the last one counts. */
export function upgradedNodes({ plan, nodes }: RunState): readonly RunNode[] {
  const steps = plan.nodes.filter((node, index) => {
    const own = nodes[index];
    return own !== undefined && hasNewImage(own, node);
  });
  return [...new Map(steps.map((node) => [node.address, node])).values()];
}

/**
 * Nodes with an outdated installer image in their configuration. An upgrade does not change it, so reinstalling the
 * node, or generating configuration from files, would use the old image. A configuration without an image is fine.
 *
 * @param images - the current images by address; nodes that were not read are missing
 */
function staleImages(
  state: RunState,
  images: Readonly<Record<string, InstallImage | null>>,
): { readonly stale: readonly StaleImage[]; readonly notRead: readonly string[] } {
  const upgraded = upgradedNodes(state);
  return {
    stale: upgraded.flatMap((node) => {
      const named = images[node.address] ?? null;
      const isStale = named !== null && node.image !== null && named.image !== node.image;
      return isStale ? [staleImage(node, node.image, named)] : [];
    }),
    notRead: upgraded.filter(({ address }) => images[address] === undefined).map(({ name }) => name),
  };
}

interface ReportInput {
  readonly state: RunState;
  /** Path of the journal. */
  readonly journal: string;
  /** In ms since the epoch, like all times here. */
  readonly startedAt: number;
  readonly endedAt: number;
  /** All entries of the journal, oldest first. */
  readonly entries: readonly TimedEvent[];
  /**
   * The installer image in each node's current configuration, by address; null: it has none. Nodes that were not read
   * are missing.
   */
  readonly installImages: Readonly<Record<string, InstallImage | null>>;
  /** What else is left to do, e.g. cordons that the run did not leave itself, one sentence each. */
  readonly alsoLeft: readonly string[];
}

/** A confirmed command. In the whole report, times are ISO 8601 in UTC and durations in seconds. */
export interface ReportCommand {
  readonly action: Action;
  /** The command with the program, but without talosconfig and context. */
  readonly words: readonly string[];
  readonly confirmedAt: string;
  readonly confirmedBy: string;
  /** What happens, as shown before the confirmation, one sentence each; empty for an upgrade. */
  readonly does: readonly string[];
  /** Warnings shown before the confirmation, including overridden blockers. */
  readonly warnings: readonly string[];
  readonly startedAt: string | null;
  readonly endedAt: string | null;
  /** `never started`: certain. `not ended`: its end was never seen. */
  readonly end: 'exit code' | 'not known' | 'not ended' | 'never started';
  /** Only set for `exit code`. */
  readonly exitCode: number | null;
  /** Whether the new system is on the disk, according to talosctl's output; null if talosctl has not exited. */
  readonly installed: Installed | null;
}

export interface ReportNode {
  readonly name: string;
  readonly address: string;
  /** What this step did to the node. */
  readonly task: Action;
  /** The part of Kubernetes that got a new version; missing for any other step. */
  readonly part?: KubernetesPart | undefined;
  readonly role: RunNode['role'];
  readonly versionBefore: string;
  readonly versionPlanned: string;
  /** The last version seen; for a node that was not touched, the old one. null: unknown. */
  readonly versionAfter: string | null;
  /** null if it is not an upgrade. */
  readonly image: string | null;
  readonly schematic: string | null;
  readonly state: NodeState['state'];
  readonly condition: Condition;
  readonly reasons: readonly string[];
  /** Time of the first confirmation; `endedAt`: when it was done, failed or skipped. */
  readonly startedAt: string | null;
  readonly endedAt: string | null;
  readonly seconds: number | null;
  readonly commands: readonly ReportCommand[];
}

/** A finished run. Also defines its JSON. */
export interface RunReport {
  readonly version: 1;
  readonly outcome: 'complete' | 'ended with problems' | 'aborted' | 'not ended';
  readonly cluster: { readonly id: string; readonly name: string };
  /** The task: "upgrade", "reboot", "shutdown", "rollback" or "reset". */
  readonly task: Action;
  /** E.g. "Upgrade of homelab: v1.13.1 → v1.13.3". */
  readonly title: string;
  /** null if it is not an upgrade. */
  readonly from: string | null;
  readonly to: string | null;
  readonly startedAt: string;
  readonly endedAt: string;
  readonly seconds: number;
  readonly journal: string;
  readonly snapshot: RunSnapshot | null;
  /** Why it ended early, and what state that left. */
  readonly reasons: readonly string[];
  /** What the final check found wrong with the cluster. */
  readonly problems: readonly string[];
  readonly nodes: readonly ReportNode[];
  /** Overridden blockers of the plan, and overridden waits for the storage. */
  readonly overrides: readonly string[];
  /** Decisions and disturbances, oldest first. */
  readonly incidents: readonly { readonly at: string; readonly words: string }[];
  /** What is still running, or was left in a bad state. */
  readonly left: readonly string[];
  readonly installImages: {
    readonly stale: readonly StaleImage[];
    /** Names of upgraded nodes whose configuration was not read. */
    readonly notRead: readonly string[];
  };
  /** The next step of the upgrade path; null if this was the last. */
  readonly next: string | null;
}

const iso = (at: number): string => new Date(at).toISOString();
const isoOrNull = (at: number | null): string | null => (at === null ? null : iso(at));
const seconds = (from: number, to: number): number => Math.max(0, Math.round((to - from) / 1000));

function endOf({ end, neverStarted }: CommandRecord): Pick<ReportCommand, 'end' | 'exitCode'> {
  if (neverStarted !== null) return { end: 'never started', exitCode: null };
  if (end === null) return { end: 'not ended', exitCode: null };
  return end.kind === 'code' ? { end: 'exit code', exitCode: end.code } : { end: 'not known', exitCode: null };
}

function reportCommand(record: CommandRecord): ReportCommand {
  const { action, command, typed, does, warnings, installed } = record;
  return {
    action,
    words: [command.program, '-e', command.endpoint, '-n', command.node, ...command.command],
    confirmedAt: iso(record.confirmedAt),
    confirmedBy: typed,
    does,
    warnings,
    startedAt: isoOrNull(record.startedAt),
    endedAt: isoOrNull(record.endedAt),
    ...endOf(record),
    installed,
  };
}

/** If something was started on it and it was not seen since, its version is unknown. */
function versionAfter(node: RunNode, own: NodeState): string | null {
  return own.starts === 0 ? node.fromVersion : (own.seen?.version ?? null);
}

function reportNode(
  node: RunNode,
  own: NodeState,
  task: Action,
  turn: TurnRecord | undefined,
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
    versionAfter: versionAfter(node, own),
    image: node.image,
    schematic: node.schematic,
    state: own.state,
    condition: own.condition,
    reasons: own.reasons,
    startedAt: isoOrNull(startedAt),
    endedAt: isoOrNull(endedAt),
    seconds: startedAt === null || endedAt === null ? null : seconds(startedAt, endedAt),
    commands: commands.map(reportCommand),
  };
}

/** What to run after this run, if it was only one step on a longer path. */
export function nextOf(state: RunState): string | null {
  const { plan } = state;
  const way = upgradeIn(plan.task)?.way;
  if (way) {
    // Talos may come next, but not before all nodes have this Kubernetes.
    const next = isComplete(state) ? way.next : commandsFor([{ kind: 'kubernetes', to: way.to }], way.to);
    return `This was one step on the path to Kubernetes ${way.to}. For the next one, run: ${next.join(', then ')}`;
  }
  const { version } = plan.choices.target;
  return version === null || plan.step === null || version === plan.step.to
    ? null
    : `This was one step on the path to ${version}. For the next one, run: ${talosTuiLine('upgrade', '--to', version)}`;
}

/** How to leave a new patch of Kubernetes that turns out bad after its trial; empty if there is no older one to go back to. */
export function wayBackOf({ plan, nodes }: Pick<RunState, 'plan' | 'nodes'>): readonly string[] {
  const { from, to } = upgradeIn(plan.task) ?? {};
  const isUsed = nodes.some(({ state }) => state === 'done');
  return from && isUsed
    ? [`To downgrade from Kubernetes ${to}, run: ${talosTuiLine('upgrade-k8s', '--to', from)}`]
    : [];
}

/**
 * Manual steps for nodes that were touched. For others they would be wrong, e.g. removing the etcd member of a live
 * node.
 */
function afterwardsOf(state: RunState): readonly string[] {
  const { plan, nodes } = state;
  // The manifests are only due once all nodes have the new Kubernetes.
  if (upgradeIn(plan.task) && !isComplete(state)) return [];
  const touched = plan.nodes.flatMap(({ address }, index) => {
    const own = nodes[index];
    return own && own.starts > 0 && own.condition !== 'untouched' ? [address] : [];
  });
  const isLeft = (address: string | null) => (address === null ? touched.length > 0 : touched.includes(address));
  return plan.afterwards.flatMap(({ address, words }) => (isLeft(address) ? [words] : []));
}

/** The full report of a run, from its journal and last state. */
export function reportOf(input: ReportInput): RunReport {
  const { state, journal, startedAt, endedAt, entries, installImages, alsoLeft } = input;
  const { plan, finalProblems: problems = [] } = state;
  const { commands, turns, incidents, overrides } = historyOf(plan, entries);
  return {
    version: 1,
    outcome:
      state.outcome === 'complete' && problems.length > 0 ? 'ended with problems' : (state.outcome ?? 'not ended'),
    cluster: { id: plan.clusterId, name: plan.clusterName },
    task: plan.task.kind,
    title: taskTitle(plan),
    from: plan.step?.from ?? null,
    to: plan.step?.to ?? null,
    startedAt: iso(startedAt),
    endedAt: iso(endedAt),
    seconds: seconds(startedAt, endedAt),
    journal,
    snapshot: state.snapshot,
    reasons: state.reasons,
    problems,
    nodes: plan.nodes.flatMap((node, index) => {
      const own = state.nodes[index];
      const ofStep = commands.filter(({ at }) => at === index);
      const task = taskAt(plan, index);
      const part = upgradeIn(task)?.part;
      return own ? [{ ...reportNode(node, own, task.kind, turns[index], ofStep), ...(part && { part }) }] : [];
    }),
    overrides: [...plan.overridden, ...overrides],
    incidents: incidents.map(({ at, words }) => ({ at: iso(at), words })),
    left: [...leftRunningOf(state), ...alsoLeft, ...afterwardsOf(state), ...wayBackOf(state)],
    installImages: staleImages(state, installImages),
    next: nextOf(state),
  };
}
