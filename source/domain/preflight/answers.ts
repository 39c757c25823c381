import { formatNameList } from '../base/count-text.ts';
import type { ReadingValues } from '../base/freshness.ts';
import { getLastValue, getLoadError, type Loaded } from '../base/loaded.ts';
import {
  createNodeRecord,
  type FactName,
  isUnresponsive,
  type NodeFacts,
  type NodeRecord,
} from '../cluster/nodes/node.ts';
import { makeWarning } from './finding.ts';
import type { NodePlan, PlanInput } from './plan.ts';
import type { Finding } from './survey.ts';
import { getNodeSurvey, type NodeSurveyKey } from './survey.ts';

export type NodeLabel = Pick<NodePlan, 'address' | 'name'>;

const emptyNodeFacts = createNodeRecord('', []).facts;

function getCurrentFacts(node: NodeRecord): NodeFacts {
  const { machineStatus, services } = node.facts;
  return {
    ...node.facts,
    machineStatus: markStaleIfSilent(node, machineStatus),
    services: markStaleIfSilent(node, services),
  };
}

/** Looks up a node's facts in the live view. The stage and services of a silent node are marked as stale. */
export function createFactsLookup({ nodes }: PlanInput): (address: string) => NodeFacts {
  const byAddress = new Map(nodes.map((node) => [node.address, getCurrentFacts(node)]));
  return (address) => byAddress.get(address) ?? emptyNodeFacts;
}

interface UnreadNode {
  readonly node: NodeLabel;
  readonly reason: string;
}

/**
 * Holds the results of reading the same value from several nodes. If only a node's latest read failed, it is listed
 * both with its last value and in `unread`.
 */
export interface NodeReadResults<T, N = NodePlan> {
  readonly responses: readonly { readonly node: N; readonly value: T }[];
  readonly reading: readonly N[];
  readonly unread: readonly UnreadNode[];
}

/** Values from before a node went silent are not reliable. */
export function markStaleIfSilent<T>(node: NodeRecord, loaded: Loaded<T>): Loaded<T> {
  const { error } = node.contact;
  if (loaded.status !== 'ok' || !isUnresponsive(node) || !error) return loaded;
  return { ...loaded, status: 'stale', error };
}

/** Whether a node's value has yet to arrive. That of a silent node never will. */
export const isBeingRead = (node: NodeRecord, { status }: Loaded<unknown>): boolean =>
  status === 'loading' && !isUnresponsive(node);

/** Keeps the nodes that respond or have failed only once, because their last values still count. */
export function withoutSilentNodes(nodes: readonly NodePlan[], input: PlanInput): readonly NodePlan[] {
  const addresses = new Set(input.nodes.filter(isUnresponsive).map(({ address }) => address));
  return nodes.filter(({ address }) => !addresses.has(address));
}

/** Returns e.g. "intel, ryzen". */
export function formatNodePlanNames(nodes: readonly NodeLabel[]): string {
  return formatNameList(nodes.map(({ name }) => name));
}

/** Creates one finding for all the nodes, or none for an empty list. It has an address only for a single node. */
export function createGroupFinding(nodes: readonly NodeLabel[], make: (names: string) => Finding): readonly Finding[] {
  const [first, ...others] = nodes;
  if (!first) return [];
  const concerns = nodes.map(({ address }) => address);
  return [{ ...make(formatNodePlanNames(nodes)), address: others.length === 0 ? first.address : null, concerns }];
}

/** Returns why the value could not be read, or null if it was read or is still loading. */
function explainUnreadValue(
  loaded: Loaded<unknown>,
  address: string,
  { accessFailure, nodes }: PlanInput,
): string | null {
  const error = getLoadError(loaded);
  const node = nodes.find((record) => record.address === address);
  // The `nodes` check already blocks on a silent node and explains why.
  if (node && isUnresponsive(node) && accessFailure === null && (error || loaded.status === 'loading'))
    return 'not responding';
  if (error) return error.message;
  return loaded.status === 'loading' ? (accessFailure?.message ?? null) : null;
}

/** @param pick - returns the value for the node with the given address */
export function groupReadResults<T, N extends NodeLabel = NodePlan>(
  nodes: readonly N[],
  input: PlanInput,
  pick: (address: string, node: N) => Loaded<T>,
): NodeReadResults<T, N> {
  const asked = nodes.map((node) => {
    const loaded = pick(node.address, node);
    return { node, loaded, reason: explainUnreadValue(loaded, node.address, input) };
  });
  return {
    // The value itself can be null, so check the status.
    responses: asked
      .filter(({ loaded }) => loaded.status === 'ok' || loaded.status === 'stale')
      .map(({ node, loaded }) => ({ node, value: getLastValue(loaded) as T })),
    reading: asked
      .filter(({ loaded, reason }) => loaded.status === 'loading' && reason === null)
      .map(({ node }) => node),
    unread: asked.flatMap(({ node, reason }) => (reason === null ? [] : [{ node, reason }])),
  };
}

/** One of the live view's readings, from these nodes. */
export function groupFact<K extends FactName, N extends NodeLabel>(nodes: readonly N[], input: PlanInput, name: K) {
  const getFacts = createFactsLookup(input);
  return groupReadResults(nodes, input, (address) => getFacts(address)[name] as Loaded<ReadingValues[K]>);
}

/** One of the survey's readings, from these nodes. */
export const groupSurvey = <K extends NodeSurveyKey, N extends NodeLabel>(
  nodes: readonly N[],
  input: PlanInput,
  name: K,
) =>
  groupReadResults(nodes, input, (address) => getNodeSurvey(input.survey, address)[name] as Loaded<ReadingValues[K]>);

/**
 * Creates one warning for each distinct reason.
 * @param what - the value that could not be read, e.g. "the free space"
 */
export function createUnreadWarnings(what: string, unread: readonly UnreadNode[]): readonly Finding[] {
  const reasons = [...new Set(unread.map(({ reason }) => reason))];
  return reasons.flatMap((reason) => {
    // Several reads of one node can fail for the same reason.
    const nodes = new Set(unread.filter((node) => node.reason === reason).map(({ node }) => node));
    return createGroupFinding([...nodes], (names) =>
      makeWarning(`unread/${what}`, `could not check ${what} of ${names}: ${reason}`, null),
    );
  });
}

/** Returns e.g. "the free space of intel", or null if nothing is being read. */
export function describePendingRead(what: string, reading: readonly NodeLabel[]): string | null {
  return reading.length === 0 ? null : `${what} of ${formatNodePlanNames(reading)}`;
}
