import { isEtcdOff } from '../domain/bootstrap.ts';
import { freshStatus } from '../domain/etcd.ts';
import { planesOf } from '../domain/etcd-members.ts';
import type { Failure } from '../domain/failure.ts';
import { type FactName, isSilent, type NodeRecord, roleOfNode } from '../domain/node.ts';
import type { ContactKeeper } from './contact-keeper.ts';
import type { ListReader } from './lists.ts';
import type { FactReader } from './opening.ts';
import { pause } from './pause.ts';
import { selectNodes } from './selectors.ts';
import { type ClusterStore, update } from './store.ts';
import { applyList, applyReading } from './updates.ts';

export interface ReadNowOptions {
  readonly store: ClusterStore;
  readonly contacts: ContactKeeper;
  readonly facts: FactReader;
  readonly lists: ListReader;
  /** Asks the nodes that a list has made known. */
  readonly askNew: () => void;
}

/** What a preflight looks at, besides the services and the etcd status. */
const looked: readonly FactName[] = [
  'machineStatus',
  'version',
  'kubernetes',
  'kubernetesVersion',
  'extensions',
  'etcdMemberId',
];

/** Between two tries of a node that does not answer: one alone may be a lost packet. In ms. */
const betweenTriesMs = 1000;

const isAnswering = ({ contact }: NodeRecord): boolean => contact.state === 'answering';

const notRunning: Failure = { kind: 'unavailable', message: 'the etcd service is not running', hint: null };
const noLeader: Failure = { kind: 'unavailable', message: 'etcd has no leader', hint: null };

/** `etcd status` and `etcd members` block until their time limit on a machine where etcd is not running. */
const mayBlock = (node: NodeRecord): boolean =>
  isAnswering(node) && roleOfNode(node) !== 'worker' && (isEtcdOff(node) || node.facts.services.status === 'loading');

/** Settles with the work, or as soon as the signal is aborted; the work then continues in the background. */
function unlessAborted(work: Promise<unknown>, signal: AbortSignal): Promise<unknown> {
  const aborted = Promise.withResolvers<void>();
  const end = (): void => aborted.resolve();
  signal.addEventListener('abort', end, { once: true });
  if (signal.aborted) end();
  return Promise.race([work, aborted.promise]).finally(() => signal.removeEventListener('abort', end));
}

/**
 * Everything that a preflight looks at, of all nodes, read once from now on and put into the store. A node that has
 * failed twice is told to be silent, which is all there is to read of it.
 */
export function createReadNow(options: ReadNowOptions): (signal: AbortSignal) => Promise<void> {
  const { store, contacts, facts, lists, askNew } = options;

  const nodeAt = (address: string): NodeRecord | undefined => store.getState().nodes.byId[address];

  /** @param statuses - settles once the etcd statuses are read */
  async function readEtcdList(statuses: Promise<unknown>): Promise<void> {
    const all = (): readonly NodeRecord[] => selectNodes(store.getState().nodes);
    if (all().some(mayBlock)) await statuses;
    const { responding } = planesOf(all());
    // Without a leader, no member lists the others.
    const isLeaderless = responding.every((node) => isEtcdOff(node) || freshStatus(node)?.leaderId === null);
    if (isLeaderless && responding.some(isEtcdOff)) {
      update(store, (state) => applyList(state, 'etcdMembers', { problem: noLeader }, Date.now(), true));
    } else await lists.read('etcdMembers');
  }

  async function readLists(statuses: Promise<unknown>): Promise<void> {
    await Promise.all([lists.read('members'), readEtcdList(statuses)]);
    askNew();
  }

  async function readServicesAndEtcd(nodes: readonly NodeRecord[]): Promise<void> {
    const addresses = nodes.map(({ address }) => address);
    const services = facts.read('services', addresses);
    if (nodes.some(mayBlock)) await services;
    const off = addresses.filter((address) => {
      const node = nodeAt(address);
      return node?.facts.services.status === 'ok' && isEtcdOff(node);
    });
    const errors = new Map(off.map((address) => [address, notRunning]));
    if (off.length > 0) update(store, (state) => applyReading(state, 'etcdStatus', new Map(), errors, Date.now()));
    const running = addresses.filter((address) => !errors.has(address));
    await Promise.all([services, facts.read('etcdStatus', running)]);
  }

  /** @returns those of which all was read. */
  async function readAnswering(nodes: readonly NodeRecord[]): Promise<readonly string[]> {
    const addresses = nodes.map(({ address }) => address);
    const roleless = nodes.filter(({ facts: { machineType } }) => machineType.status === 'loading');
    // Whether etcd is asked for goes by the role.
    if (roleless.length > 0) {
      await facts.read(
        'machineType',
        roleless.map(({ address }) => address),
      );
    }
    await Promise.all([...looked.map((fact) => facts.read(fact, addresses)), readServicesAndEtcd(nodes)]);
    return addresses.filter((address) => {
      const node = nodeAt(address);
      return node !== undefined && isAnswering(node);
    });
  }

  async function readRounds(signal: AbortSignal): Promise<void> {
    const read = new Set<string>();
    for (let round = 0; !signal.aborted; round += 1) {
      const open = selectNodes(store.getState().nodes).filter(
        (node) => !read.has(node.address) && (round === 0 || !isSilent(node)),
      );
      if (open.length === 0) return;
      const answering = open.filter(isAnswering);
      const others = open.filter((node) => !isAnswering(node));
      if (round > 0 && answering.length === 0) await pause(betweenTriesMs, signal);
      const reading = readAnswering(answering);
      const [done] = await Promise.all([
        reading,
        // Whom they make known is read in the next round.
        round === 0 ? readLists(reading) : null,
        ...others.map(({ address }) => contacts.ask(address)),
      ]);
      for (const address of done) read.add(address);
    }
  }

  return async (signal) => {
    await unlessAborted(readRounds(signal), signal);
  };
}
