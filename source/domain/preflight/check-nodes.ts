import { type Advise, lookWithTalosctl } from '../advice/steps.ts';
import { toCanonicalHost } from '../base/address.ts';
import { formatTimeSince } from '../base/age.ts';
import { minuteMs } from '../base/duration.ts';
import { getLastValue, getLoadError } from '../base/loaded.ts';
import { getNodeRole, isUnresponsive, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { getTalosVersion } from '../cluster/nodes/node-facts.ts';
import {
  explainStuckBoot,
  isTransitionalStage,
  maxBootDurationMs,
  stuckBootRemedy,
} from '../cluster/status/transitions.ts';
import { isFullVersion } from '../talos/minor-versions.ts';
import { createGroupFinding, type NodeLabel } from './answers.ts';
import { getVirtualIps } from './endpoint.ts';
import { makeFinding, makeWarning, warnAbout } from './finding.ts';
import type { NodeParticipation, PlanInput } from './plan.ts';
import type { NodeDownPolicy, RuleResult } from './policy.ts';
import type { Finding } from './survey.ts';

/** null means no problem, `reading` that it is too early to say, and `overdue` that a response is late. */
export type NodeOutcome = Finding | 'reading' | 'overdue' | null;

interface CheckedNode {
  readonly record: NodeRecord;
  /** The node's part in an upgrade, which also checks nodes that stay up. Other plans leave this unset. */
  readonly part?: NodeParticipation;
}

const silentNodeFix = 'bring it back or remove it from the cluster';

function chooseUnresponsiveRemedy(isWorker: boolean, part: NodeParticipation | undefined): string {
  if (part === undefined) return 'power-cycle it, or check its console';
  if (!isWorker) return `${silentNodeFix} first`;
  return part === 'upgrade'
    ? 'bring it back, remove it from the cluster, or exclude it'
    : `${silentNodeFix}, or type its name to continue without it`;
}

/** A single failure may be a lost packet, and the node will be tried again. */
function checkNodeResponds({ record, part }: CheckedNode, now: number): NodeOutcome {
  const { contact, address } = record;
  if (contact.state === 'answering') return null;
  if (!isUnresponsive(record)) return 'reading';
  const since = contact.since === null ? '' : ` for ${formatTimeSince(contact.since, now)}`;
  const why = contact.error ? `: ${contact.error.message}` : '';
  // A silent worker may be overridden, as it does not affect quorum, unless it has to receive a command.
  const isWorker = getNodeRole(record) === 'worker';
  const canOverride = isWorker && part !== undefined && part !== 'upgrade';
  if (contact.isPending && !canOverride) return 'overdue';
  const brief = `${nodeName(record)} has not responded${since}`;
  const about = { address, key: canOverride ? 'not-responding' : undefined };
  return {
    ...makeFinding('blocked', `${brief}${why}`, chooseUnresponsiveRemedy(isWorker, part), about),
    brief,
    ...(canOverride && { fix: silentNodeFix }),
  };
}

function checkVersionKnown({ record, part }: CheckedNode, policy: NodeDownPolicy, advise: Advise): NodeOutcome {
  const { address, facts } = record;
  const name = nodeName(record);
  const version = getTalosVersion(record);
  const error = getLoadError(facts.version);
  if (version !== null && (isFullVersion(version) || !policy.needsWorkingNode)) {
    if (!error) return null;
    // The last known version proves nothing, because the node may have been upgraded since.
    const reason = `${name} last reported ${version}, but its version cannot be read now: ${error.message}`;
    return makeWarning('version-stale', reason, `run: ${advise(lookWithTalosctl(address, 'version'))}`, { address });
  }
  if (facts.version.status === 'loading') return 'reading';
  const reason = version === null ? (error?.message ?? 'it reports none') : `it reports ${version}`;
  const isLeftOut = part === 'left out';
  return makeFinding(
    isLeftOut ? 'warning' : 'blocked',
    `the Talos version of ${name} is unknown: ${reason}`,
    isLeftOut ? null : 'exclude the node, or find out why it does not report it',
    { address, topics: 'version-unknown' },
  );
}

/** The quorum rule depends on the role. If a plan continues without it, the node counts as a control plane. */
function checkRoleKnown(record: NodeRecord, policy: NodeDownPolicy): NodeOutcome {
  const { address, facts } = record;
  if (getNodeRole(record) !== null || !policy.needsWorkingNode) return null;
  if (facts.machineType.status === 'loading') return 'reading';
  const reason = getLoadError(facts.machineType)?.message ?? 'it does not report its type';
  return makeFinding('blocked', `unknown whether ${nodeName(record)} is a control plane: ${reason}`, null, {
    address,
  });
}

/** No command is advised for the list of nodes, because it may come from any of these. */
export const nodeListPlaces = '--nodes, config.json or the talosconfig';

/** When the holder of a virtual IP goes down, the next command to that address reaches another machine. */
function checkVirtualIpAddress(virtual: ReadonlySet<string>, { address, name }: NodeLabel): Finding | null {
  if (!virtual.has(toCanonicalHost(address))) return null;
  const reason = `${name} is listed by the virtual IP ${address}, which moves to another node when it goes down`;
  return makeFinding('blocked', reason, `list it by its own address in ${nodeListPlaces}`, {
    address,
  });
}

/** A machine listed twice would go down twice, and would count as its own replacement. */
function checkDuplicateMachines(nodes: readonly NodeRecord[]): readonly Finding[] {
  const answering = nodes.filter(({ contact }) => contact.state === 'answering');
  const machines = Map.groupBy(answering, ({ facts }) => getLastValue(facts.identity));
  return [...machines].flatMap(([identity, names]) => {
    if (identity === null || names.length < 2) return [];
    const addresses = names.map(({ address }) => address).join(' and ');
    const remedy = `list it only once in ${nodeListPlaces}`;
    return [makeFinding('blocked', `${addresses} are the same machine`, remedy)];
  });
}

/**
 * Checks that each node responds, and is the machine that it seems to be. Only its first problem is reported.
 *
 * @param checkMore - a rule of the task, for the nodes that have no other problem
 */
export function checkNodes(
  input: PlanInput,
  nodes: readonly CheckedNode[],
  policy: NodeDownPolicy,
  checkMore: (node: CheckedNode) => NodeOutcome = () => null,
): RuleResult {
  const virtual = getVirtualIps(input.survey);
  const results = nodes.map((node) => {
    const named = { address: node.record.address, name: nodeName(node.record) };
    const outcome =
      checkNodeResponds(node, input.now) ??
      checkVirtualIpAddress(virtual, named) ??
      checkVersionKnown(node, policy, input.advise) ??
      checkRoleKnown(node.record, policy) ??
      checkMore(node);
    return { ...named, outcome };
  });
  const identities = new Set(nodes.map(({ record }) => getLastValue(record.facts.identity)));
  const waiting = results.filter(({ outcome }) => outcome === 'reading').map(({ name }) => name);
  return {
    findings: [
      ...checkDuplicateMachines(input.nodes.filter(({ facts }) => identities.has(getLastValue(facts.identity)))),
      ...results.flatMap(({ outcome }) => (outcome === null || typeof outcome === 'string' ? [] : [outcome])),
      // A node with an overdue response also blocks, although nothing is known to be wrong with it.
      ...createGroupFinding(
        results.filter(({ outcome }) => outcome === 'overdue'),
        (names) =>
          makeFinding('blocked', `still reading ${names}: no response yet`, 'wait; this check updates by itself'),
      ),
    ],
    reading: waiting.length === 0 ? null : waiting.length <= 4 ? waiting.join(', ') : `${waiting.length} nodes`,
  };
}

/**
 * Blocks while a machine is between stages. A machine stuck in `booting` only gets a warning, because the task may be
 * the fix.
 */
export function checkStage(record: NodeRecord, now: number, policy: NodeDownPolicy): readonly Finding[] {
  const { address, facts } = record;
  const name = nodeName(record);
  const stage = getLastValue(facts.machineStatus)?.stage ?? 'running';
  // A silent node may stay in its last stage for long, and `checkNodes` reports the silence.
  if (stage === 'running' || isUnresponsive(record)) return [];
  const stuck = explainStuckBoot(record, now);
  if (stuck !== null) return warnAbout(address, `stuck/${stage}`, `${name} is stuck: ${stuck}`, stuckBootRemedy);
  if (!isTransitionalStage(stage) && !policy.needsWorkingNode) return [];
  const reason = `${name} is ${isTransitionalStage(stage) ? stage : `in stage ${stage}`}`;
  const about = { address, key: policy.needsWorkingNode ? undefined : `stage/${stage}` };
  // A boot that waits for a failing service never ends, but it blocks only until it counts as stuck.
  const remedy =
    stage === 'booting'
      ? `wait until it is running, or has been booting for ${maxBootDurationMs / minuteMs} minutes`
      : 'wait until it is running, or find out who is working on it';
  return [makeFinding('blocked', reason, remedy, about)];
}
