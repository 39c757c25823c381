import { isDeepStrictEqual } from 'node:util';
import type { Action, ApplyAction } from '../actions.ts';
import { rebootAction } from '../await-reboot.ts';
import { toSimulatedConfiguration } from '../bare/read-configuration.ts';
import {
  type Call,
  clientProblem,
  dialEndpoint,
  fail,
  getClientRole,
  notAuthorized,
  reachEach,
  requestAllNodes,
  rpcError,
} from '../call.ts';
import type { FaultName } from '../fault-catalogue.ts';
import { holds } from '../faults.ts';
import {
  type Fields,
  getDocumentKind,
  isFields,
  parseDocuments,
  patched,
  validateTalosDocuments,
  valueAt,
  writeDocuments,
} from '../generate/documents.ts';
import { duration, multiError } from '../go-format.ts';
import { machineConfiguration } from '../machine-configuration.ts';
import { isTalosctlFrom, parseMinorVersion } from '../scenario.ts';
import type { NodeState, World } from '../world-state.ts';
import { dryRunSummary, textDiff } from './text-diff.ts';

/** This is measured from when the node accepted a configuration, and is scaled by the scenario's `pace`. */
const follows = 1000;

/** Simulates another user who tries a setting of their own, once, on top of the active configuration. */
function trialElsewhere({ at, node }: ApplyAction, inUse: readonly Fields[], pace: number): readonly Action[] {
  const documents = patched(inUse, [{ machine: { sysctls: { 'vm.swappiness': '10' } } }]);
  const applied = toSimulatedConfiguration(documents, writeDocuments(documents));
  const then = at + Math.round(follows * pace);
  return [
    { at: then, node, applied, mode: 'try', lasts: 60_000 },
    { at: then, clear: 'trial-elsewhere', node },
  ];
}

/** Talos 1.13 applies these fields of `machine` immediately. All other fields need a reboot. */
const immediate =
  'ca acceptedCAs time certSANs install network sysfs sysctls logging controlPlane kubelet kernel registries pods seccompProfiles nodeAnnotations nodeLabels nodeTaints'.split(
    ' ',
  );

const immediateFeatures = 'kubernetesTalosAPIAccess kubePrism hostDNS imageCache nodeAddressSortAlgorithm'.split(' ');

/** Returns a text diff of the changes that need a reboot, or null if there are none. */
function needsReboot(active: readonly Fields[], next: readonly Fields[]): string | null {
  const [before = {}, after = {}] = [active, next].map((all) => all.find((one) => getDocumentKind(one) === ''));
  const machine = mixed(before.machine, after.machine, immediate);
  const old = valueAt(before, 'machine', 'features');
  // If there were no features before, every new feature needs a reboot.
  const features = isFields(old) && isFields(machine.features) && mixed(old, machine.features, immediateFeatures);
  const rest = {
    ...before,
    ...after,
    debug: before.debug,
    cluster: before.cluster,
    machine: { ...machine, ...(features && { features }) },
  };
  if (isDeepStrictEqual(plain(before), plain(rest))) return null;
  return textDiff(writeDocuments([before]), writeDocuments([rest]));
}

/** Returns the new fields, but with the old values for those that apply immediately. */
function mixed(before: unknown, after: unknown, atOnce: readonly string[]): Fields {
  const [old, next] = [before, after].map((fields) => (isFields(fields) ? fields : {})) as [Fields, Fields];
  const names = [...new Set([...Object.keys(old), ...Object.keys(next)])];
  return Object.fromEntries(
    names.flatMap((name) => {
      const value = atOnce.includes(name) ? old[name] : next[name];
      return value === undefined ? [] : [[name, value]];
    }),
  );
}

const plain = (fields: Fields): unknown => JSON.parse(JSON.stringify(fields));

type ApplyResponse = { readonly told: string } | { readonly error: string };

/** Simulates `apply-config` on nodes that are already configured. `text` is the content of the file. */
export async function applyToNodes(call: Call, text: string): Promise<number> {
  if (isTalosctlFrom(14, call.world.scenario)) return applyToEach(call, text);
  const answers = await requestAllNodes(call, 'error applying new configuration', (state) => apply(call, state, text));
  for (const { value } of answers ?? []) if ('told' in value) call.stderr(`${value.told}\n`);
  return answers === null ? 1 : 0;
}

async function applyToEach(call: Call, text: string): Promise<number> {
  const problem = clientProblem(call);
  if (problem !== null) return fail(call, problem);
  const errors: string[] = [];
  for (const { target, state } of await reachEach(call, await dialEndpoint(call))) {
    const response = 'error' in state ? state : apply(call, state, text);
    if ('told' in response) call.stderr(`${response.told}\n`);
    else errors.push(`${target}: error applying configuration: ${response.error}`);
  }
  return errors.length === 0 ? 0 : fail(call, errors.join('\n'));
}

const invalid = (message: string) => rpcError('InvalidArgument', message);

const noMainDocument =
  "the applied machine configuration doesn't contain v1alpha1 config, did you mean to patch the machine config instead?";

function apply(call: Call, state: NodeState, text: string): ApplyResponse {
  const { world, line } = call;
  const { address } = state.node;
  if (getClientRole(world) !== 'os:admin') return notAuthorized;
  if (holds(world.faults, 'apply-refused', address)) {
    return rpcError('FailedPrecondition', 'another apply configuration is already in progress');
  }
  if (holds(world.faults, 'apply-forbidden', address)) {
    return rpcError('Unimplemented', 'API is not implemented in agent mode');
  }
  // As in Talos, this happens before the file is parsed, and also in a dry run.
  if (line.apply.mode !== 'try') call.record({ at: call.look().now, node: address, keepsTrial: true });
  const documents = parseDocuments(text, parseMinorVersion(state.node.talosVersion));
  if ('problem' in documents) return invalid(documents.problem);
  if (!documents.some((one) => getDocumentKind(one) === '')) return invalid(noMainDocument);
  // The node is already installed, so its install disk is not checked.
  const problems = [...validateTalosDocuments(documents, 'installed'), ...tooOld(world, state)];
  return problems.length > 0 ? invalid(multiError(problems)) : take(call, state, { documents, text });
}

/** Only a fault triggers this, because a practice cluster's Kubernetes is never really too old for Talos. */
function tooOld({ faults }: World, { node }: NodeState): readonly string[] {
  if (!holds(faults, 'kubernetes-too-old', node.address)) return [];
  const [talos, minor] = [node.talosVersion.replace('v', ''), parseMinorVersion(node.talosVersion) + 17];
  const reason = `version of Kubernetes 1.${minor}.4 is too old to be used with Talos ${talos}`;
  return [`kube-scheduler image is not valid: ${reason}`];
}

interface Given {
  readonly documents: readonly Fields[];
  readonly text: string;
}

function take(call: Call, state: NodeState, given: Given): ApplyResponse {
  const { mode, dryRun } = call.line.apply;
  const active = parseDocumentsOrEmpty(machineConfiguration(call.world, state, 'active'));
  // From 1.14 on, Talos does not check whether a change can take effect immediately.
  const isNew = parseMinorVersion(state.node.talosVersion) >= 14;
  const rebootDiff = isNew ? null : needsReboot(active, given.documents);
  if (isNew && mode === 'reboot') {
    const reason = 'the REBOOT mode is not supported, please use AUTO or NO_REBOOT modes instead';
    return rpcError('Unimplemented', reason);
  }
  if (rebootDiff !== null && (mode === 'try' || mode === 'no-reboot')) {
    return invalid(`this config change can't be applied in immediate mode\ndiff:\n${rebootDiff}`);
  }
  const reboots = mode === 'reboot' || (mode === 'auto' && rebootDiff !== null);
  const details = describeApplyMode(mode, reboots);
  if (dryRun) return { told: dryRunSummary(details, active, given.documents) };
  record(call, state, given, reboots);
  if (mode !== 'try') return { told: details };
  const lasts = duration(getTrialTimeoutMs(call));
  return {
    told: `${details}\nThe config is applied in 'try' mode and will be automatically reverted back in ${lasts}`,
  };
}

const parseDocumentsOrEmpty = (text: string): readonly Fields[] => {
  const documents = parseDocuments(text);
  return 'problem' in documents ? [] : documents;
};

function describeApplyMode(mode: string, reboots: boolean): string {
  if (mode === 'staged') return 'Staged configuration to be applied after the next reboot';
  return `Applied configuration ${reboots ? 'with' : 'without'} a reboot`;
}

const getTrialTimeoutMs = ({ line }: Call): number => line.timeout ?? 60_000;

/** Without a reboot, `auto` is the same as `no-reboot`. */
const toRecordedMode = (mode: string): ApplyAction['mode'] =>
  mode === 'try' || mode === 'staged' ? mode : 'no-reboot';

function record(call: Call, state: NodeState, { documents, text }: Given, reboots: boolean): void {
  const { world, line } = call;
  const { address: node } = state.node;
  const has = (name: FaultName) => holds(world.faults, name, node);
  const isNew = text !== machineConfiguration(world, state, 'disk');
  const mode = reboots ? 'staged' : toRecordedMode(line.apply.mode);
  const action: ApplyAction = {
    at: call.look().now,
    node,
    applied: toSimulatedConfiguration(documents, text),
    mode,
    ...(mode === 'try' && { lasts: getTrialTimeoutMs(call) }),
    ...(isNew && has('trial-breaks-service') && { breaksKubelet: true }),
  };
  call.record(action);
  if (has('kubelet-hangs') && action.applied.kubernetesVersion !== state.node.kubernetesVersion) {
    // Going back to the previous image does not fix the kubelet either.
    for (const fault of ['service-failed', 'not-ready'] as const) call.record({ at: action.at, fault, node });
    call.record({ at: action.at, clear: 'kubelet-hangs', node });
  }
  if (reboots) call.record(rebootAction(call, state, null));
  if (!has('trial-elsewhere')) return;
  const inUse = mode === 'staged' ? parseDocumentsOrEmpty(machineConfiguration(world, state, 'active')) : documents;
  for (const one of trialElsewhere(action, inUse, world.scenario.pace)) call.record(one);
}

const activeOn = ({ world }: Call, state: NodeState): readonly Fields[] =>
  parseDocumentsOrEmpty(machineConfiguration(world, state, 'active'));

export const listActiveDocumentKinds = (call: Call, state: NodeState): readonly string[] =>
  activeOn(call, state).map(getDocumentKind);

/** talosctl sends the node its active configuration plus any patch, which makes a running trial permanent. */
export function patchNode(call: Call, state: NodeState, patch: Fields | null): void {
  const { address: node } = state.node;
  call.record({ at: call.look().now, node, keepsTrial: true });
  const documents = patched(activeOn(call, state), patch === null ? [] : [patch]);
  record(call, state, { documents, text: writeDocuments(documents) }, false);
}
