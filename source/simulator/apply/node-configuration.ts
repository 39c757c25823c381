import { isDeepStrictEqual } from 'node:util';
import { toSimulatedConfiguration } from '../bare/read-configuration.ts';
import {
  connectToEachNode,
  createRpcError,
  dialEndpoint,
  failCall,
  findClientError,
  getClientRole,
  notAuthorizedError,
  type RpcFailure,
  requestAllNodes,
  type TalosctlCall,
} from '../call.ts';
import type { ApplyAction, RecordedAction } from '../cluster/actions.ts';
import type { FaultName } from '../cluster/fault-catalogue.ts';
import { isFaultActive } from '../cluster/faults.ts';
import { isTalosctlAtLeast, parseMinorVersion } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import {
  applyStrategicMerge,
  getDocumentKind,
  getNestedValue,
  isYamlMapping,
  parseTalosDocuments,
  stringifyTalosDocuments,
  validateTalosDocuments,
  type YamlMapping,
} from '../generate/documents.ts';
import { buildRootFolder } from '../machine/file-tree.ts';
import { getNodeConfigurationText } from '../machine/machine-configuration.ts';
import { formatGoDuration, formatMultiError } from '../output/go-format.ts';
import { buildRebootAction } from '../power/await-reboot.ts';
import { canBootWith } from './next-boot.ts';
import { formatDryRun, formatUnifiedDiff } from './text-diff.ts';

/** This is measured from when the node accepted a configuration, and is scaled by the scenario's `pace`. */
const otherUserTrialDelayMs = 1000;

/** Simulates another user who applies one extra setting in `try` mode, on top of the active configuration. */
function buildOtherUserTrialActions(
  { at, node, isFirm }: ApplyAction,
  inUse: readonly YamlMapping[],
  pace: number,
): readonly RecordedAction[] {
  const documents = applyStrategicMerge(inUse, [{ machine: { sysctls: { 'vm.swappiness': '10' } } }]);
  const applied = toSimulatedConfiguration(documents, stringifyTalosDocuments(documents));
  const then = at + Math.round(otherUserTrialDelayMs * pace);
  return [
    { at: then, node, applied, mode: 'try', trialMs: 60_000, ...(isFirm && { isFirm }) },
    { at: then, clear: 'trial-elsewhere', node },
  ];
}

/** Talos 1.13 applies these fields of `machine` immediately. All other fields need a reboot. */
const noRebootFields =
  'ca acceptedCAs time certSANs install network sysfs sysctls logging controlPlane kubelet kernel registries pods seccompProfiles nodeAnnotations nodeLabels nodeTaints'.split(
    ' ',
  );

const noRebootFeatures = 'kubernetesTalosAPIAccess kubePrism hostDNS imageCache nodeAddressSortAlgorithm'.split(' ');

/** Returns a text diff of the changes that need a reboot, or null if there are none. */
function diffRebootOnlyChanges(active: readonly YamlMapping[], next: readonly YamlMapping[]): string | null {
  const [before = {}, after = {}] = [active, next].map((all) =>
    all.find((document) => getDocumentKind(document) === ''),
  );
  const machine = revertImmediateFields(before.machine, after.machine, noRebootFields);
  const old = getNestedValue(before, 'machine', 'features');
  // If there were no features before, every new feature needs a reboot.
  const features =
    isYamlMapping(old) &&
    isYamlMapping(machine.features) &&
    revertImmediateFields(old, machine.features, noRebootFeatures);
  const rest = {
    ...before,
    ...after,
    debug: before.debug,
    cluster: before.cluster,
    machine: { ...machine, ...(features && { features }) },
  };
  if (isDeepStrictEqual(dropUndefinedFields(before), dropUndefinedFields(rest))) return null;
  return formatUnifiedDiff(stringifyTalosDocuments([before]), stringifyTalosDocuments([rest]));
}

/** Returns the new fields, but with the old values for those that apply immediately. */
function revertImmediateFields(before: unknown, after: unknown, immediateFields: readonly string[]): YamlMapping {
  const [old, next] = [before, after].map((fields) => (isYamlMapping(fields) ? fields : {})) as [
    YamlMapping,
    YamlMapping,
  ];
  const names = [...new Set([...Object.keys(old), ...Object.keys(next)])];
  return Object.fromEntries(
    names.flatMap((name) => {
      const value = immediateFields.includes(name) ? old[name] : next[name];
      return value === undefined ? [] : [[name, value]];
    }),
  );
}

const dropUndefinedFields = (fields: YamlMapping): unknown => JSON.parse(JSON.stringify(fields));

type ApplyResponse = { readonly details: string } | RpcFailure;

/** Simulates `apply-config` on nodes that are already configured. `text` is the content of the file. */
export async function applyToNodes(call: TalosctlCall, text: string): Promise<number> {
  if (isTalosctlAtLeast(14, call.world.scenario)) return applyToEachNode(call, text);
  const responses = await requestAllNodes(call, 'error applying new configuration', (state) =>
    validateAndApply(call, state, text),
  );
  for (const { value } of responses ?? []) if ('details' in value) call.stderr(`${value.details}\n`);
  return responses === null ? 1 : 0;
}

async function applyToEachNode(call: TalosctlCall, text: string): Promise<number> {
  const problem = findClientError(call);
  if (problem !== null) return failCall(call, problem);
  const errors: string[] = [];
  for (const { target, state } of await connectToEachNode(call, await dialEndpoint(call))) {
    const response = 'problem' in state ? state : validateAndApply(call, state, text);
    if ('details' in response) call.stderr(`${response.details}\n`);
    else errors.push(`${target}: error applying configuration: ${response.problem}`);
  }
  return errors.length === 0 ? 0 : failCall(call, errors.join('\n'));
}

const createInvalidArgumentError = (message: string) => createRpcError('InvalidArgument', message);

const missingV1alpha1Message =
  "the applied machine configuration doesn't contain v1alpha1 config, did you mean to patch the machine config instead?";

function isAtLeast114({ node: { talosVersion } }: NodeState, patch: number): boolean {
  const minor = parseMinorVersion(talosVersion);
  return minor > 14 || (minor === 14 && Number.parseInt(talosVersion.split('.')[2] ?? '', 10) >= patch);
}

function validateAndApply(call: TalosctlCall, state: NodeState, text: string): ApplyResponse {
  const { world, line } = call;
  const { address } = state.node;
  if (getClientRole(world) !== 'os:admin') return notAuthorizedError;
  if (isFaultActive(world.faults, 'apply-refused', address)) {
    return createRpcError('FailedPrecondition', 'another apply configuration is already in progress');
  }
  if (isFaultActive(world.faults, 'apply-forbidden', address)) {
    return createRpcError('Unimplemented', 'API is not implemented in agent mode');
  }
  // Up to 1.14.0, Talos keeps a running trial from reverting even before the file is parsed, and also in a dry run.
  if (line.apply.mode !== 'try' && !isAtLeast114(state, 1))
    call.record({ at: call.readActionLog().now, node: address, keepsTrial: true });
  const documents = parseTalosDocuments(text, parseMinorVersion(state.node.talosVersion));
  if ('problem' in documents) return createInvalidArgumentError(documents.problem);
  if (!documents.some((document) => getDocumentKind(document) === ''))
    return createInvalidArgumentError(missingV1alpha1Message);
  // The node is already installed, so its install disk is not checked.
  const problems = [...validateTalosDocuments(documents, 'installed'), ...findKubernetesAgeErrors(world, state)];
  return problems.length > 0
    ? createInvalidArgumentError(formatMultiError(problems))
    : applyValidConfig(call, state, { documents, text });
}

/** Only a fault triggers this, because a practice cluster's Kubernetes is never really too old for Talos. */
function findKubernetesAgeErrors({ faults }: World, { node }: NodeState): readonly string[] {
  if (!isFaultActive(faults, 'kubernetes-too-old', node.address)) return [];
  const talos = node.talosVersion.replace('v', '');
  const minor = parseMinorVersion(node.talosVersion) + 17;
  const reason = `version of Kubernetes 1.${minor}.4 is too old to be used with Talos ${talos}`;
  return [`kube-scheduler image is not valid: ${reason}`];
}

interface ParsedConfiguration {
  readonly documents: readonly YamlMapping[];
  readonly text: string;
}

function applyValidConfig(call: TalosctlCall, state: NodeState, configuration: ParsedConfiguration): ApplyResponse {
  const { mode, dryRun } = call.line.apply;
  const active = parseDocumentsOrEmpty(getNodeConfigurationText(call.world, state, 'active'));
  // From 1.14 on, Talos does not check whether a change can take effect immediately.
  const isNew = parseMinorVersion(state.node.talosVersion) >= 14;
  const rebootDiff = isNew ? null : diffRebootOnlyChanges(active, configuration.documents);
  if (isNew && mode === 'reboot') {
    const reason = 'the REBOOT mode is not supported, please use AUTO or NO_REBOOT modes instead';
    return createRpcError('Unimplemented', reason);
  }
  if (rebootDiff !== null && (mode === 'try' || mode === 'no-reboot')) {
    return createInvalidArgumentError(`this config change can't be applied in immediate mode\ndiff:\n${rebootDiff}`);
  }
  const reboots = mode === 'reboot' || (mode === 'auto' && rebootDiff !== null);
  const details = describeApplyMode(mode, reboots);
  if (dryRun) return { details: formatDryRun(details, active, configuration.documents) };
  recordApply(call, state, configuration, reboots);
  if (mode !== 'try') return { details };
  const lasts = formatGoDuration(getTrialTimeoutMs(call));
  return {
    details: `${details}\nThe config is applied in 'try' mode and will be automatically reverted back in ${lasts}`,
  };
}

const parseDocumentsOrEmpty = (text: string): readonly YamlMapping[] => {
  const documents = parseTalosDocuments(text);
  return 'problem' in documents ? [] : documents;
};

function describeApplyMode(mode: string, reboots: boolean): string {
  if (mode === 'staged') return 'Staged configuration to be applied after the next reboot';
  return `Applied configuration ${reboots ? 'with' : 'without'} a reboot`;
}

const getTrialTimeoutMs = ({ line }: TalosctlCall): number => line.timeout ?? 60_000;

/** Without a reboot, `auto` is the same as `no-reboot`. */
const toRecordedMode = (mode: string): ApplyAction['mode'] =>
  mode === 'try' || mode === 'staged' ? mode : 'no-reboot';

function recordApply(
  call: TalosctlCall,
  state: NodeState,
  { documents, text }: ParsedConfiguration,
  reboots: boolean,
): void {
  const { world, line } = call;
  const { address: node } = state.node;
  const hasFault = (name: FaultName) => isFaultActive(world.faults, name, node);
  const isNew = text !== getNodeConfigurationText(world, state, 'disk');
  const mode = reboots ? 'staged' : toRecordedMode(line.apply.mode);
  const action: ApplyAction = {
    at: call.readActionLog().now,
    node,
    applied: toSimulatedConfiguration(documents, text),
    mode,
    ...(mode === 'try' && { trialMs: getTrialTimeoutMs(call) }),
    ...(isAtLeast114(state, 3) && { isFirm: true }),
    ...(isNew && hasFault('trial-breaks-service') && { breaksKubelet: true }),
    ...(!canBootWith(getActiveDocuments(call, state), documents, buildRootFolder(world, state)) && { failsBoot: true }),
  };
  call.record(action);
  if (hasFault('kubelet-hangs') && action.applied.kubernetesVersion !== state.node.kubernetesVersion) {
    // Going back to the previous image does not fix the kubelet either.
    for (const fault of ['service-failed', 'not-ready'] as const) call.record({ at: action.at, fault, node });
    call.record({ at: action.at, clear: 'kubelet-hangs', node });
  }
  if (reboots) call.record(buildRebootAction(call, state, null));
  if (!hasFault('trial-elsewhere')) return;
  const inUse = mode === 'staged' ? parseDocumentsOrEmpty(getNodeConfigurationText(world, state, 'active')) : documents;
  for (const recorded of buildOtherUserTrialActions(action, inUse, world.scenario.pace)) call.record(recorded);
}

const getActiveDocuments = ({ world }: TalosctlCall, state: NodeState): readonly YamlMapping[] =>
  parseDocumentsOrEmpty(getNodeConfigurationText(world, state, 'active'));

export const listActiveDocumentKinds = (call: TalosctlCall, state: NodeState): readonly string[] =>
  getActiveDocuments(call, state).map(getDocumentKind);

/** talosctl sends the node its active configuration plus any patch, so a `try`-mode change becomes permanent. */
export function patchNodeConfiguration(call: TalosctlCall, state: NodeState, patch: YamlMapping | null): void {
  const { address: node } = state.node;
  call.record({ at: call.readActionLog().now, node, keepsTrial: true });
  const documents = applyStrategicMerge(getActiveDocuments(call, state), patch === null ? [] : [patch]);
  recordApply(call, state, { documents, text: stringifyTalosDocuments(documents) }, false);
}
