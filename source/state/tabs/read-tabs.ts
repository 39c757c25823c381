import type { Failure } from '../../domain/failure.ts';
import type { NodeRecord } from '../../domain/node.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { isSingleNodeCommand } from '../../talosctl/commands.ts';
import type { QueueOptions } from '../../talosctl/runner.ts';
import { getPart, getPartCommand, getPartTimeout, type PartRequest } from '../../talosctl/tabs/parts.ts';
import { groupByTalosMinor, maxNodesPerCall, splitHungBatch, splitIntoChunks } from '../batches.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import {
  emptyTabsState,
  findUnsupportedError,
  getPartKey,
  type PartResult,
  type TabsState,
  withPartResult,
} from './tab-store.ts';

/**
 * A `get` reads nodes one after another, but starting talosctl costs more than reading a node. With many nodes, each
 * part is therefore split into this many calls, within the limits below.
 */
const callsPerPart = 3;
const nodesPerGetLimits = { min: 25, max: 250 };

export interface ReadTabsOptions {
  readonly queue?: QueueOptions;
  readonly client: Pick<TalosClient, 'readPart'>;
  readonly readFromNodes: FailoverChannel['readFromNodes'];
  readonly signal: AbortSignal;
  readonly now: () => number;
}

const timeoutFailure: Failure = { kind: 'timeout', message: 'timed out', hint: null };

/** YAML output is read as a single text, so each call can cover only one node. */
const hasYamlOutput = (command: readonly string[]): boolean => command.join(' ').endsWith('-o yaml');

function getBatchSize(part: PartRequest, nodes: number): number {
  const command = getPartCommand(part);
  if (isSingleNodeCommand(command) || hasYamlOutput(command)) return 1;
  if (command[0] !== 'get') return maxNodesPerCall;
  return Math.min(nodesPerGetLimits.max, Math.max(nodesPerGetLimits.min, Math.ceil(nodes / callsPerPart)));
}

interface TimedOutNodes {
  readonly nodes: readonly string[];
  /** This is true if other nodes in the same call did respond. */
  readonly hasResponse: boolean;
}

/**
 * If some nodes responded, a slow link ran out of time midway, so the rest are retried together. If none did, one node
 * hangs and blocks the others, so they are retried in smaller groups.
 */
function planRetryGroups({ nodes, hasResponse }: TimedOutNodes): readonly (readonly string[])[] {
  if (hasResponse) return nodes.length === 0 ? [] : [nodes];
  return nodes.length < 2 ? [] : splitHungBatch(nodes, 8);
}

/**
 * Reads tab parts once from all these nodes, for a command without the UI, and returns them by address. `before` holds
 * earlier readings, because a rate needs two.
 */
export async function readTabs(
  nodes: readonly NodeRecord[],
  parts: readonly PartRequest[],
  { client, readFromNodes, signal, now, queue }: ReadTabsOptions,
  before: ReadonlyMap<string, TabsState> = new Map(),
): Promise<ReadonlyMap<string, TabsState>> {
  const states = new Map(nodes.map(({ address }) => [address, before.get(address) ?? { ...emptyTabsState, address }]));
  const saveResult = (address: string, part: PartRequest, result: PartResult): void => {
    const state = states.get(address) ?? emptyTabsState;
    states.set(address, withPartResult(state, address, getPartKey(part), result, now()));
  };

  async function readGroup(group: readonly string[], part: PartRequest): Promise<TimedOutNodes> {
    const reading = await readFromNodes(group, (targets, via) => client.readPart(part, targets, via), {
      signal,
      ...queue,
      ...getPartTimeout(part.part),
    });
    for (const address of group) {
      const value = reading.values.get(address);
      const error = reading.errors.get(address) ?? timeoutFailure;
      saveResult(address, part, reading.values.has(address) ? { value } : { problem: error });
    }
    const isLate = (address: string): boolean =>
      !reading.values.has(address) && (reading.errors.get(address) ?? timeoutFailure).kind === 'timeout';
    return { nodes: group.filter(isLate), hasResponse: reading.values.size > 0 };
  }

  async function readPart(part: PartRequest): Promise<void> {
    const targets = nodes.filter((node) => {
      const { contact } = node;
      const silent = contact.state === 'answering' ? null : (contact.error ?? timeoutFailure);
      const error = silent ?? findUnsupportedError(node, getPart(part.part));
      if (error !== null) saveResult(node.address, part, { problem: error });
      return error === null;
    });
    let groups = (
      getPartCommand(part)[0] === 'get' ? groupByTalosMinor(targets) : [targets.map(({ address }) => address)]
    ).flatMap((group) => splitIntoChunks(group, getBatchSize(part, targets.length)));
    while (groups.length > 0) {
      const late = await Promise.all(groups.map((group) => readGroup(group, part)));
      // If several groups get no response at all, the cause is not a single hanging node.
      const isHopeless = groups.length > 1 && !late.some(({ hasResponse }) => hasResponse);
      groups = isHopeless || signal.aborted ? [] : late.flatMap(planRetryGroups);
    }
  }

  await Promise.all(parts.map(readPart));
  return states;
}
