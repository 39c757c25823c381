import type { DiscoveryMember } from '../domain/kubernetes-nodes.ts';
import type { FactName, FactValues } from '../domain/node.ts';
import type { TalosClient } from '../talosctl/client.ts';
import type { FailoverChannel } from './channel.ts';
import { delayExcludingStalls } from './pause.ts';

/** The first read covers few nodes, so that none of them waits long for the others. */
export const maxNodesInFirstRead = 8;

/** Records what was read during the first contact with the nodes. */
export interface StartupReadResult {
  /** The nodes whose services are known. */
  readonly services: ReadonlySet<string>;
  readonly members: boolean;
}

/**
 * Reads names and services at start-up, before it is known which nodes respond, because the screen shows them first
 * (along with the machine status). Failed reads are repeated later with the other facts.
 */
export interface StartupReader {
  begin(nodes: readonly string[]): void;
  /** Resolves when the reads finish or take too long. Later calls get an empty result. */
  take(): Promise<StartupReadResult>;
}

export interface FactReader {
  /**
   * Reads one fact from the given nodes (all by default) that respond, and stores it. Workers are skipped for etcd.
   * Returns false if nodes were read and none returned a value.
   * @param canWait - nobody is waiting for the result, as in a poll, so larger and cheaper batches are used.
   */
  read(fact: FactName, addresses?: readonly string[], canWait?: boolean): Promise<boolean>;
  /** Stores values that were just read elsewhere. */
  note<K extends FactName>(fact: K, values: ReadonlyMap<string, FactValues[K]>): void;
}

export interface StartupReaderOptions {
  readonly client: TalosClient;
  readonly channel: FailoverChannel;
  readonly note: FactReader['note'];
  readonly noteMembers: (members: readonly DiscoveryMember[]) => void;
}

/**
 * Each start-up read begins with a different node, and so uses a different endpoint. A dead endpoint then affects
 * only one read. `nodes` are the nodes not yet contacted, and must not be empty.
 */
export function planFirstReads(nodes: readonly string[]) {
  const machineStatus = nodes.slice(0, maxNodesInFirstRead);
  const [first = '', ...others] = machineStatus;
  return { machineStatus, services: [...others, first], members: others.at(-1) ?? first };
}

const emptyStartupResult: StartupReadResult = { services: new Set(), members: false };
/** The other reads wait at most this long for the start-up reads. */
const startupReadTimeoutMs = 500;

export function createStartupReader({ client, channel, note, noteMembers }: StartupReaderOptions): StartupReader {
  let result = emptyStartupResult;
  let reading: Promise<unknown> = Promise.resolve();

  async function readServices(addresses: readonly string[]): Promise<void> {
    const { values } = await channel.readFact('services', addresses);
    note('services', values);
    result = { ...result, services: new Set(values.keys()) };
  }

  async function readMembers(address: string): Promise<void> {
    const members = (await channel.request(address, client.readMembers)).values.get(address);
    if (members === undefined) return;
    noteMembers(members);
    result = { ...result, members: true };
  }

  return {
    begin(nodes) {
      if (nodes.length === 0) return;
      const { services, members } = planFirstReads(nodes);
      reading = Promise.all([readServices(services), readMembers(members)]);
    },
    async take() {
      await Promise.race([reading, delayExcludingStalls(startupReadTimeoutMs)]);
      const taken = result;
      result = emptyStartupResult;
      reading = Promise.resolve();
      return taken;
    },
  };
}
