import { permanentApplyArgs } from '../../../domain/apply/change.ts';
import {
  type DerivedValuesByPath,
  describeDerivedChanges,
  listAffectedResourceTypes,
  listAffectedStaticPods,
  type StaticPodGroups,
} from '../../../domain/apply/derived.ts';
import { formatNameList } from '../../../domain/base/count-text.ts';
import { getLastValue } from '../../../domain/base/loaded.ts';
import { type ConfigDifference, formatConfigLocation } from '../../../domain/drift/difference.ts';
import { planCommandOnNode } from '../../../domain/preflight/planned-commands.ts';
import type { KeyedWarning } from '../../../domain/preflight/warning-keys.ts';
import { getKubeUpgrade, getTaskAt } from '../../../domain/run/machine/transitions.ts';
import { withWarnings } from '../../../domain/run/preflight/question-warnings.ts';
import type {
  ConfigReplacement,
  NodeObservation,
  PendingConfirmation,
  RunPlanNode,
  RunState,
} from '../../../domain/run/types.ts';
import { type HealthFault, listHealthFaults } from '../../../domain/run/verify/health.ts';
import { type KubernetesUpgrade, shouldDrainForStep, withUpgradeRemedy } from '../../../domain/upgrade-k8s/images.ts';
import { type ControlPlaneStatus, listOtherDownApiServers } from '../../../domain/upgrade-k8s/step-blockers.ts';
import type { RequestOptions } from '../../../talosctl/reading.ts';
import type { UnreadyStatus } from '../../apply/from-folder.ts';
import type { ControlPlaneReader } from '../../upgrade-k8s/control-plane-reader.ts';
import type { HandlerOptions, StatusReporter, StepCheckResult } from '../effect-handlers.ts';
import { runStepCheck, toBlockedResult } from './check.ts';
import { findImageUpgradeBlockers } from './kubernetes-step-blockers.ts';
import { observeRunNode } from './observe.ts';
import type { PodWatch } from './pod-watch.ts';
import { getCurrentPlanInput } from './read.ts';

/** This applies to reading the derived resources, and to the node's own validation. */
const readTimeoutMs = 30_000;

/** A node is read twice before its trial, to find out which values change by themselves. */
interface TrialBaseline {
  readonly types: readonly string[];
  readonly derived: readonly [DerivedValuesByPath, DerivedValuesByPath] | null;
  readonly problems: readonly HealthFault[];
}

export interface ConfigurationChecks {
  /** Runs before a new configuration is applied. The node itself validates the configuration too. */
  readonly beforeApply: ConfigurationCheck;
  /** Runs during the trial, to find out what has changed and whether the node is healthy. */
  readonly beforeKeep: ConfigurationCheck;
  /** Returns the paths that `beforeApply` found to be changed. */
  readonly changedPaths: (node: RunPlanNode) => readonly string[];
}

export type ConfigurationCheck = (
  state: RunState,
  node: RunPlanNode,
  report: StatusReporter,
  signal: AbortSignal,
) => Promise<StepCheckResult>;

const keepWarningText = 'If the change has caused this, type nothing: it reverts by itself.';

/** This does not block, because the API servers that are down may need this same change to recover. */
function warnOfDownApiServers(all: readonly ControlPlaneStatus[], node: RunPlanNode): readonly KeyedWarning[] {
  const down = listOtherDownApiServers(all, node);
  const text = `this may restart the API server of ${node.name} while the one on ${formatNameList(down)} is not serving`;
  const keys = down.map((name) => ({ id: `api-server-restart/${name}`, node: node.address, extent: 0 }));
  return down.length > 0 ? [{ text, keys }] : [];
}

export function createConfigurationChecks(
  options: HandlerOptions,
  planes: ControlPlaneReader,
  watch: PodWatch,
): ConfigurationChecks {
  const { client, configurations } = options;
  /** Baselines are stored by address, and are lost when talos-tui restarts. */
  const baselines = new Map<string, TrialBaseline>();
  const changedPathsByAddress = new Map<string, readonly string[]>();

  /** Runs the extra checks that are needed before an image or a static pod changes. */
  async function checkPods(
    upgrade: KubernetesUpgrade | undefined,
    pods: StaticPodGroups,
    step: { readonly state: RunState; readonly node: RunPlanNode },
    report: StatusReporter,
    signal: AbortSignal,
  ): Promise<{ readonly blocked: readonly string[]; readonly warnings: readonly KeyedWarning[] }> {
    if (!upgrade && pods.length === 0) return { blocked: [], warnings: [] };
    const { node } = step;
    report('checking the static pods and API servers');
    const all = upgrade || pods.includes('control plane') ? await planes.readAll(signal) : [];
    await watch.noteBefore(node, all.find(({ address }) => address === node.address)?.server, signal);
    if (upgrade)
      return {
        blocked: await findImageUpgradeBlockers(options, upgrade, { ...step, all }, report, signal),
        warnings: [],
      };
    return { blocked: [], warnings: warnOfDownApiServers(all, node) };
  }

  /** The node validates the configuration in one apply mode only, because any other would end somebody else's trial. */
  function validateOnNode({ address }: RunPlanNode, via: RequestOptions): Promise<string | null> {
    return client.checkConfiguration(address, configurations.textFor(address) ?? '', via);
  }

  return {
    changedPaths: ({ address }) => changedPathsByAddress.get(address) ?? [],
    async beforeApply(state, node, report, signal) {
      const task = getTaskAt(state.plan, state.at);
      if (task.kind !== 'apply') throw new RangeError('no configuration is applied');
      report('generating the new configuration');
      const prepared = await configurations.prepare(task, node.address, signal);
      if (!('status' in prepared)) return toBlockedResult(explainNotReady(node, prepared));
      const result = await runStepCheck(options, state, node, 'apply', report, signal);
      if (result.blocked.length > 0 || !result.found) return result;
      const { change } = prepared.status;
      changedPathsByAddress.set(node.address, change.differences.map(formatConfigLocation));
      const pods = task.upgrade ? [] : listAffectedStaticPods(change, node.role);
      const { blocked, warnings } = await checkPods(task.upgrade, pods, { state, node }, report, signal);
      if (blocked.length > 0) return { ...result, blocked };
      report(`${node.name} is validating its new configuration`);
      const { found } = result;
      const via = { endpoint: found.command.endpoint, timeoutMs: readTimeoutMs, signal };
      const types = getAffectedResourceTypes(options, node, change.withMoves ?? change.differences);
      const first = await readDerivedResources(options, types, node, via);
      const refusal = await validateOnNode(node, via);
      if (refusal !== null) return { ...result, blocked: [withUpgradeRemedy(`${node.name} refuses it: ${refusal}`)] };
      const problems = findNodeProblems(state, node, await observeRunNode(options, state, node, {}, signal));
      const last = await readDerivedResources(options, types, node, via);
      baselines.set(node.address, { types, derived: first && last && [first, last], problems });
      const warned = withWarnings(found, warnings);
      return {
        ...result,
        found: withConfigToConfirm(warned, withChangedPods(prepared.replacement, pods), task.upgrade),
      };
    },
    async beforeKeep(state, node, report, signal) {
      const { before } = state.nodes[state.at] ?? {};
      if (!before?.configuration) return toBlockedResult('it is unknown what is on trial');
      report('comparing the node with its previous state');
      const problem = await configurations.takeActive(node.address, before.configuration, signal);
      if (problem !== null) return toBlockedResult(problem);
      const seen = await observeRunNode(options, state, node, {}, signal);
      const observation = await watch.complete(state, node, seen, signal);
      const input = getCurrentPlanInput(options, state.plan.choices);
      const record = input.nodes.find(({ address }) => address === node.address);
      const command = record ? planCommandOnNode(input, record, permanentApplyArgs) : null;
      if (!command) return toBlockedResult(`no endpoint reaches ${node.name}`);
      const via = { endpoint: command.endpoint, timeoutMs: readTimeoutMs, signal };
      const baseline = baselines.get(node.address);
      const changes = await findChangesSince(options, baseline, node, via);
      const problems = listNewFaults(findNodeProblems(state, node, observation), baseline?.problems);
      const newProblems = [...new Set([...problems, ...(observation.lacks ?? [])])];
      // A Kubernetes upgrade does not ask the user: the check repeats until the node is healthy or the trial reverts.
      const isUserAsked = getKubeUpgrade(getTaskAt(state.plan, state.at)) === null;
      if (!isUserAsked && newProblems.length > 0) return toBlockedResult(newProblems.join('; '));
      return {
        blocked: [],
        checks: [],
        found: {
          before,
          command,
          does: [...(newProblems.length > 0 ? [keepWarningText] : []), ...describeEffects(changes)],
          meanwhile: [],
          warnings: newProblems.map((newProblem) => `since the trial began: ${newProblem}`),
        },
      };
    },
  };
}

function findNodeProblems(
  { nodes, at }: RunState,
  { role }: RunPlanNode,
  observation: NodeObservation,
): readonly HealthFault[] {
  return listHealthFaults(
    nodes[at]?.before ?? { cordoned: observation.cordoned },
    { isMember: role === 'controlplane' },
    observation,
  );
}

const listNewFaults = (now: readonly HealthFault[], before: readonly HealthFault[] = []): readonly string[] =>
  now.flatMap(({ key, text }) => (before.some((old) => old.key === key) ? [] : text));

/** Explains why there is no configuration to apply, and adds the remedy if there is one. */
export function explainNotReady({ name }: RunPlanNode, prepared: UnreadyStatus): string {
  if (!('reason' in prepared)) return `${name}: still reading`;
  const remedy = 'remedy' in prepared ? prepared.remedy : null;
  return `${name}: ${prepared.reason}${remedy === null ? '' : `: ${remedy}`}`;
}

const withChangedPods = (replacement: ConfigReplacement, pods: StaticPodGroups): ConfigReplacement =>
  pods.length > 0 ? { ...replacement, pods } : replacement;

/** Adds the new configuration to the details that the user confirms. */
function withConfigToConfirm(
  found: PendingConfirmation,
  configuration: ConfigReplacement,
  upgrade?: KubernetesUpgrade,
): PendingConfirmation {
  const cordon = found.before.cordoned ? 'It stays cordoned.' : 'It is uncordoned afterwards.';
  const evicted = shouldDrainForStep(upgrade) ? [`Its pods are evicted first. ${cordon}`] : [];
  return { ...found, does: [...evicted, ...found.does], before: { ...found.before, configuration } };
}

function getAffectedResourceTypes(
  { cluster }: HandlerOptions,
  { address }: RunPlanNode,
  differences: readonly ConfigDifference[],
): readonly string[] {
  const node = cluster.getState().nodes.byId[address];
  const version = node ? getLastValue(node.facts.version) : null;
  return listAffectedResourceTypes(differences, version?.talosVersion ?? null);
}

/** `changes` is null if the states could not be compared. */
function describeEffects(changes: readonly string[] | null): readonly string[] {
  if (changes === null) return ['Its effects could not be compared with the previous state.'];
  return changes.length === 0
    ? ['Talos reports no resulting change.']
    : changes.map((change) => `in effect: ${change}`);
}

/** Returns null if the resources cannot be read. */
async function readDerivedResources(
  { client }: HandlerOptions,
  types: readonly string[],
  { address }: RunPlanNode,
  via: RequestOptions,
): Promise<DerivedValuesByPath | null> {
  const found = await client.readDerived(types, address, via);
  return 'problem' in found ? null : found;
}

/** Returns null if the current state cannot be compared with the baseline. */
async function findChangesSince(
  options: HandlerOptions,
  baseline: TrialBaseline | undefined,
  node: RunPlanNode,
  via: RequestOptions,
): Promise<readonly string[] | null> {
  if (!baseline?.derived) return null;
  const now = await readDerivedResources(options, baseline.types, node, via);
  return now && describeDerivedChanges(baseline.derived, now);
}
