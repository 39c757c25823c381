import type { Member } from '../domain/kubernetes-nodes.ts';
import type { FactName, FactValues } from '../domain/node.ts';
import type { Client } from '../talosctl/client.ts';
import type { Channel } from './channel.ts';
import { awakePause } from './pause.ts';

/** Up to this many nodes are asked before the others, so that none of them waits long for another. */
export const mostAtFirst = 8;

/** What was read while the nodes were asked for the first time. */
export interface Opened {
  /** The nodes whose services are known. */
  readonly services: ReadonlySet<string>;
  readonly members: boolean;
}

/**
 * Reads names and services at the start, while it is still being found out which nodes respond: with the machine
 * status these are what the screen shows first. What fails is read again with the rest.
 */
export interface Opening {
  begin(nodes: readonly string[]): void;
  /** Resolves when that has come, or takes long; the second time with nothing. */
  take(): Promise<Opened>;
}

export interface FactReader {
  /**
   * Reads one fact of those of the given nodes that answer (all, when none are given), and puts it into the
   * store. Workers are never asked about etcd.
   *
   * @param isPatient - nobody waits for it, as for a poll of all nodes: larger batches are cheaper
   * @returns false when nodes were asked and not one gave its value.
   */
  read(fact: FactName, addresses?: readonly string[], isPatient?: boolean): Promise<boolean>;
  /** Stores values that were just read elsewhere. */
  note<K extends FactName>(fact: K, values: ReadonlyMap<string, FactValues[K]>): void;
}

export interface OpeningOptions {
  readonly client: Client;
  readonly channel: Channel;
  readonly note: FactReader['note'];
  readonly noteMembers: (members: readonly Member[]) => void;
}

/**
 * Whom to ask first for what. Each call begins with another node, and so goes through another endpoint: one that is dead
 * takes only one of them along.
 *
 * @param nodes - those of which nothing is known; at least one
 */
export function askedFirst(nodes: readonly string[]) {
  const machineStatus = nodes.slice(0, mostAtFirst);
  const [first = '', ...others] = machineStatus;
  return { machineStatus, services: [...others, first], members: others.at(-1) ?? first };
}

const nothing: Opened = { services: new Set(), members: false };
/** How long the rest waits for these. In ms. */
const patienceMs = 500;

export function createOpening({ client, channel, note, noteMembers }: OpeningOptions): Opening {
  let opened = nothing;
  let reading: Promise<unknown> = Promise.resolve();

  async function readServices(addresses: readonly string[]): Promise<void> {
    const { values } = await channel.readFact('services', addresses);
    note('services', values);
    opened = { ...opened, services: new Set(values.keys()) };
  }

  async function readMembers(address: string): Promise<void> {
    const members = (await channel.ask(address, client.readMembers)).values.get(address);
    if (members === undefined) return;
    noteMembers(members);
    opened = { ...opened, members: true };
  }

  return {
    begin(nodes) {
      if (nodes.length === 0) return;
      const { services, members } = askedFirst(nodes);
      reading = Promise.all([readServices(services), readMembers(members)]);
    },
    async take() {
      await Promise.race([reading, awakePause(patienceMs)]);
      const taken = opened;
      opened = nothing;
      reading = Promise.resolve();
      return taken;
    },
  };
}
