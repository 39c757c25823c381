import pLimit from 'p-limit';
import type { Failure } from '../../domain/failure.ts';
import { getLastValue } from '../../domain/loaded.ts';
import { getMinorVersion } from '../../domain/minors.ts';
import type { NodeRecord } from '../../domain/node.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { isSingleNodeCommand } from '../../talosctl/commands.ts';
import { getPart, getPartCommand, getPartTimeout, type PartRequest } from '../../talosctl/tabs/parts.ts';
import { inGroups, maxNodesPerCall } from '../batches.ts';
import type { Channel } from '../channel.ts';
import { findUnsupportedError, noReadings, type PartResult, partKey, type TabsState, withPart } from './tab-store.ts';

/**
 * A `get` reads nodes one after another, but starting talosctl costs more than reading a node. With many nodes, each
 * part is therefore split into this many calls, within the limits below.
 */
const callsPerPart = 3;
const nodesPerGet = { min: 25, max: 250 };
/** Concurrency is limited because each call costs a process. */
const callsAtOnce = 8;

export interface ReadTabsOptions {
  readonly client: Pick<TalosClient, 'readPart'>;
  readonly readFromNodes: Channel['readFromNodes'];
  readonly signal: AbortSignal;
  readonly now: () => number;
}

const unanswered: Failure = { kind: 'timeout', message: 'timed out', hint: null };

/** YAML output is read as a single text, so each call can cover only one node. */
const isOneText = (command: readonly string[]): boolean => command.join(' ').endsWith('-o yaml');

/** A `get` reads no node if its first node lacks the resource, so each Talos minor gets its own call. */
function groupByTalosMinor(nodes: readonly NodeRecord[], size: number): readonly (readonly string[])[] {
  const minors = Map.groupBy(nodes, ({ facts }) =>
    getMinorVersion(getLastValue(facts.version)?.talosVersion ?? ''),
  ).values();
  return [...minors].flatMap((group) =>
    inGroups(
      group.map(({ address }) => address),
      size,
    ),
  );
}

function getBatchSize(part: PartRequest, nodes: number): number {
  const command = getPartCommand(part);
  if (isSingleNodeCommand(command) || isOneText(command)) return 1;
  if (command[0] !== 'get') return maxNodesPerCall;
  return Math.min(nodesPerGet.max, Math.max(nodesPerGet.min, Math.ceil(nodes / callsPerPart)));
}

interface Late {
  readonly nodes: readonly string[];
  /** This is true if other nodes in the same call did respond. */
  readonly hasResponse: boolean;
}

/**
 * If some nodes responded, a slow link ran out of time midway, so the rest are retried together. If none did, one node
 * hangs and blocks the others, so they are retried in smaller groups.
 */
function planRetryGroups({ nodes, hasResponse: isHeard }: Late): readonly (readonly string[])[] {
  if (isHeard) return nodes.length === 0 ? [] : [nodes];
  return nodes.length < 2 ? [] : inGroups(nodes, Math.ceil(nodes.length / callsAtOnce));
}

/**
 * Reads tab parts once from all these nodes, for a command without the UI, and returns them by address. `before` holds
 * earlier readings, because a rate needs two.
 */
export async function readTabs(
  nodes: readonly NodeRecord[],
  wanted: readonly PartRequest[],
  { client, readFromNodes, signal, now }: ReadTabsOptions,
  before: ReadonlyMap<string, TabsState> = new Map(),
): Promise<ReadonlyMap<string, TabsState>> {
  const limit = pLimit(callsAtOnce);
  const states = new Map(nodes.map(({ address }) => [address, before.get(address) ?? { ...noReadings, address }]));
  const take = (address: string, part: PartRequest, result: PartResult): void => {
    const state = states.get(address) ?? noReadings;
    states.set(address, withPart(state, address, partKey(part), result, now()));
  };

  async function readGroup(group: readonly string[], part: PartRequest): Promise<Late> {
    const reading = await readFromNodes(group, (targets, via) => client.readPart(part, targets, via), {
      signal,
      ...getPartTimeout(part.part),
    });
    for (const address of group) {
      const value = reading.values.get(address);
      const error = reading.errors.get(address) ?? unanswered;
      take(address, part, reading.values.has(address) ? { value } : { problem: error });
    }
    const isLate = (address: string): boolean =>
      !reading.values.has(address) && (reading.errors.get(address) ?? unanswered).kind === 'timeout';
    return { nodes: group.filter(isLate), hasResponse: reading.values.size > 0 };
  }

  async function readPart(part: PartRequest): Promise<void> {
    const targets = nodes.filter((node) => {
      const { contact } = node;
      const silent = contact.state === 'answering' ? null : (contact.error ?? unanswered);
      const error = silent ?? findUnsupportedError(node, getPart(part.part));
      if (error !== null) take(node.address, part, { problem: error });
      return error === null;
    });
    let groups = groupByTalosMinor(targets, getBatchSize(part, targets.length));
    while (groups.length > 0) {
      const late = await Promise.all(groups.map((group) => limit(() => readGroup(group, part))));
      // If several groups get no response at all, the cause is not a single hanging node.
      const isHopeless = groups.length > 1 && !late.some(({ hasResponse: isHeard }) => isHeard);
      groups = isHopeless || signal.aborted ? [] : late.flatMap(planRetryGroups);
    }
  }

  await Promise.all(wanted.map(readPart));
  return states;
}
