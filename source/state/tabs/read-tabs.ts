import pLimit from 'p-limit';
import type { Failure } from '../../domain/failure.ts';
import { lastValue } from '../../domain/loaded.ts';
import { minorOf } from '../../domain/minors.ts';
import type { NodeRecord } from '../../domain/node.ts';
import type { Client } from '../../talosctl/client.ts';
import { needsOneNode } from '../../talosctl/commands.ts';
import { commandOf, limitsOf, partOf, type WantedPart } from '../../talosctl/tabs/parts.ts';
import { inGroups, mostNodesPerCall } from '../batches.ts';
import type { Channel } from '../channel.ts';
import { noReadings, type PartResult, partKey, type TabsState, whyUnknown, withPart } from './tab-store.ts';

/**
 * A `get` asks one node after another, but a start of talosctl costs more than a node: of many nodes, each part is read
 * with this many calls, within these limits.
 */
const callsPerPart = 3;
const nodesPerGet = { least: 25, most: 250 };
/** The most calls at once; each costs a process. */
const callsAtOnce = 8;

export interface ReadTabsOptions {
  readonly client: Pick<Client, 'readPart'>;
  readonly askAll: Channel['askAll'];
  readonly signal: AbortSignal;
  readonly now: () => number;
}

const unanswered: Failure = { kind: 'timeout', message: 'timed out', hint: null };

/** YAML is read as one text, so only one node per call is possible. */
const isOneText = (command: readonly string[]): boolean => command.join(' ').endsWith('-o yaml');

/**
 * If the first node of a `get` does not know a resource, no node is read, so each Talos minor gets its own
 * call.
 */
function groupsOf(nodes: readonly NodeRecord[], size: number): readonly (readonly string[])[] {
  const minors = Map.groupBy(nodes, ({ facts }) => minorOf(lastValue(facts.version)?.talosVersion ?? '')).values();
  return [...minors].flatMap((group) =>
    inGroups(
      group.map(({ address }) => address),
      size,
    ),
  );
}

/** How many nodes one call reads. */
function sizeOf(part: WantedPart, nodes: number): number {
  const command = commandOf(part);
  if (needsOneNode(command) || isOneText(command)) return 1;
  if (command[0] !== 'get') return mostNodesPerCall;
  return Math.min(nodesPerGet.most, Math.max(nodesPerGet.least, Math.ceil(nodes / callsPerPart)));
}

/** Those of a call for which there was no time. */
interface Late {
  readonly nodes: readonly string[];
  /** Others of this call had time. */
  readonly isHeard: boolean;
}

/**
 * Far away, the time was over in the middle of the group: then the others come next. If nobody said anything, one node hangs
 * and the others wait for it: then they are asked in smaller groups.
 */
function askAgain({ nodes, isHeard }: Late): readonly (readonly string[])[] {
  if (isHeard) return nodes.length === 0 ? [] : [nodes];
  return nodes.length < 2 ? [] : inGroups(nodes, Math.ceil(nodes.length / callsAtOnce));
}

/**
 * Reads parts of tabs once, of all these nodes, for a command without the screen.
 *
 * @param before - what was read of them before: rates are made of two readings.
 * @returns by address, what each has told.
 */
export async function readTabs(
  nodes: readonly NodeRecord[],
  wanted: readonly WantedPart[],
  { client, askAll, signal, now }: ReadTabsOptions,
  before: ReadonlyMap<string, TabsState> = new Map(),
): Promise<ReadonlyMap<string, TabsState>> {
  const limit = pLimit(callsAtOnce);
  const told = new Map(nodes.map(({ address }) => [address, before.get(address) ?? { ...noReadings, address }]));
  const take = (address: string, part: WantedPart, result: PartResult): void => {
    const state = told.get(address) ?? noReadings;
    told.set(address, withPart(state, address, partKey(part), result, now()));
  };

  /** @returns who had no time to say anything, and whether others had */
  async function readGroup(group: readonly string[], part: WantedPart): Promise<Late> {
    const reading = await askAll(group, (asked, via) => client.readPart(part, asked, via), {
      signal,
      ...limitsOf(part.part),
    });
    for (const address of group) {
      const value = reading.values.get(address);
      const error = reading.errors.get(address) ?? unanswered;
      take(address, part, reading.values.has(address) ? { value } : { problem: error });
    }
    const isLate = (address: string): boolean =>
      !reading.values.has(address) && (reading.errors.get(address) ?? unanswered).kind === 'timeout';
    return { nodes: group.filter(isLate), isHeard: reading.values.size > 0 };
  }

  async function readPart(part: WantedPart): Promise<void> {
    const asked = nodes.filter((node) => {
      const { contact } = node;
      const silent = contact.state === 'answering' ? null : (contact.error ?? unanswered);
      const error = silent ?? whyUnknown(node, partOf(part.part));
      if (error !== null) take(node.address, part, { problem: error });
      return error === null;
    });
    let groups = groupsOf(asked, sizeOf(part, asked.length));
    while (groups.length > 0) {
      const late = await Promise.all(groups.map((group) => limit(() => readGroup(group, part))));
      // If several groups say nothing, it is not one node that keeps the others from being read.
      const isHopeless = groups.length > 1 && !late.some(({ isHeard }) => isHeard);
      groups = isHopeless || signal.aborted ? [] : late.flatMap(askAgain);
    }
  }

  await Promise.all(wanted.map(readPart));
  return told;
}
