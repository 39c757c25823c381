import type { Failure } from '../../domain/base/failure.ts';
import { isEtcdNotRunning } from '../../domain/cluster/etcd/activity.ts';
import { getFreshEtcdStatus } from '../../domain/cluster/etcd/etcd.ts';
import { groupControlPlanes } from '../../domain/cluster/etcd/etcd-members.ts';
import {
  type FactName,
  getNodeRole,
  hasNewBootMarker,
  isUnresponsive,
  type NodeRecord,
} from '../../domain/cluster/nodes/node.ts';
import { abortableDelay, raceWithAbort } from '../pause.ts';
import type { FactReader } from '../reader/arrivals.ts';
import type { ContactTracker } from '../reader/contacts.ts';
import { maxNodesInFirstRead } from '../reader/endpoints.ts';
import type { ClusterListReader } from '../reader/lists.ts';
import type { RollCall } from '../reader/roll-call.ts';
import type { StoppedEtcdReader } from '../reader/stopped-etcd.ts';
import { selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { applyClusterList } from '../updates.ts';

export interface ReadNowOptions {
  readonly store: ClusterStore;
  readonly contacts: ContactTracker;
  readonly facts: FactReader;
  readonly lists: ClusterListReader;
  readonly rollCall: RollCall;
  readonly stoppedEtcd: StoppedEtcdReader;
  readonly probeNewNodes: () => void;
}

/** A preflight needs these facts, in addition to the services and the etcd status. */
const preflightFacts: readonly FactName[] = ['machineStatus', 'kubernetes', 'kubernetesVersion'];

/** An unresponsive node is tried again after this delay, because one failure may be just a lost packet. */
const retryDelayMs = 1000;

type NodePredicate = (node: NodeRecord) => boolean;

const isResponding = ({ contact }: NodeRecord): boolean => contact.state === 'answering';

function isMemberIdConfirmed(node: NodeRecord | undefined): boolean {
  if (node?.facts.etcdMemberId.status !== 'ok') return false;
  return getNodeRole(node) === 'worker' || getFreshEtcdStatus(node)?.memberId === node.facts.etcdMemberId.value;
}

const noLeaderFailure: Failure = { kind: 'unavailable', message: 'etcd has no leader', hint: null };

/** `etcd status` and `etcd members` block until their timeout on a machine where etcd is not running. */
const canEtcdReadBlock = (node: NodeRecord): boolean =>
  isResponding(node) &&
  getNodeRole(node) !== 'worker' &&
  (isEtcdNotRunning(node) || node.facts.services.status === 'loading');

/**
 * The returned function freshly reads and stores everything that a preflight needs from all nodes. A node that fails
 * twice is marked as unresponsive and not read further.
 */
export function createPreflightRefresher(options: ReadNowOptions) {
  const { store, contacts, facts, lists, rollCall, stoppedEtcd, probeNewNodes } = options;

  const nodeAt = (address: string): NodeRecord | undefined => store.getState().nodes.byId[address];

  /** `statuses` settles once the etcd statuses have been read. */
  async function readEtcdList(statuses: Promise<unknown>): Promise<void> {
    const all = (): readonly NodeRecord[] => selectNodes(store.getState().nodes);
    if (all().some(canEtcdReadBlock)) await statuses;
    const { responding } = groupControlPlanes(all());
    // Without a leader, no member lists the others.
    const isLeaderless = responding.every(
      (node) => isEtcdNotRunning(node) || getFreshEtcdStatus(node)?.leaderId === null,
    );
    if (isLeaderless && responding.some(isEtcdNotRunning)) {
      updateStore(store, (state) =>
        applyClusterList(state, 'etcdMembers', { problem: noLeaderFailure }, Date.now(), true),
      );
    } else await lists.read('etcdMembers');
  }

  async function readLists(statuses: Promise<unknown>): Promise<void> {
    const { members, allowance } = store.getState();
    // Discovery guards nothing: etcd and Kubernetes list every node that counts.
    await Promise.all([(!allowance.early && members.status === 'ok') || lists.read('members'), readEtcdList(statuses)]);
    probeNewNodes();
  }

  async function readServicesAndEtcd(nodes: readonly NodeRecord[]): Promise<void> {
    const addresses = nodes.map(({ address }) => address);
    const services = facts.read('services', addresses, 'guard');
    if (nodes.some(canEtcdReadBlock)) await services;
    await Promise.all([services, facts.read('etcdStatus', addresses, 'guard')]);
  }

  /** Returns the addresses of the nodes that were read completely. */
  async function readResponding(nodes: readonly NodeRecord[]): Promise<readonly string[]> {
    const addresses = nodes.map(({ address }) => address);
    const roleless = nodes.filter(({ facts: { machineType } }) => machineType.status === 'loading');
    // The role is read first, because it decides whether etcd is read.
    if (roleless.length > 0) {
      await facts.read(
        'machineType',
        roleless.map(({ address }) => address),
      );
    }
    await Promise.all([
      ...preflightFacts.map((fact) => facts.read(fact, addresses, 'guard')),
      readServicesAndEtcd(nodes),
    ]);
    // These are kept for a boot, which the status has just confirmed.
    const isVersionInDoubt = (address: string, index: number): boolean =>
      nodeAt(address)?.facts.version.status !== 'ok' || hasNewBootMarker(nodes[index], nodeAt(address));
    const unconfirmed = addresses.filter((address) => !isMemberIdConfirmed(nodeAt(address)));
    await Promise.all([
      facts.read('version', store.getState().allowance.early ? addresses : addresses.filter(isVersionInDoubt), 'guard'),
      facts.read('extensions', addresses),
      facts.read('etcdMemberId', unconfirmed, 'guard'),
    ]);
    await stoppedEtcd.readMemberships();
    return addresses.filter((address) => {
      const node = nodeAt(address);
      return node !== undefined && isResponding(node);
    });
  }

  /** A process for each node would flood a large cluster that is still being called for the first time. */
  async function probeOthers(nodes: readonly NodeRecord[]): Promise<void> {
    const unasked = nodes.filter(({ contact }) => contact.state === 'unasked').map(({ address }) => address);
    const together = unasked.length > maxNodesInFirstRead ? unasked : [];
    const alone = nodes.filter(({ address }) => !together.includes(address));
    await Promise.all([
      together.length > 0 && rollCall.call(together),
      ...alone.map(({ address }) => contacts.probe(address)),
    ]);
  }

  async function readRounds(signal: AbortSignal, isAwaited: NodePredicate): Promise<void> {
    const read = new Set<string>();
    for (let round = 0; !signal.aborted; round += 1) {
      const remaining = selectNodes(store.getState().nodes).filter(
        (node) =>
          !read.has(node.address) && (isResponding(node) || isAwaited(node)) && (round === 0 || !isUnresponsive(node)),
      );
      if (remaining.length === 0) return;
      const answering = remaining.filter(isResponding);
      const others = remaining.filter((node) => !isResponding(node));
      if (round > 0 && answering.length === 0) await abortableDelay(retryDelayMs, signal);
      const reading = readResponding(answering);
      const [done] = await Promise.all([
        reading,
        // Nodes that the lists reveal are read in the next round.
        round === 0 ? readLists(reading) : null,
        probeOthers(others),
      ]);
      for (const address of done) read.add(address);
    }
  }

  return async (signal: AbortSignal, isAwaited: NodePredicate = () => true): Promise<void> => {
    await raceWithAbort(readRounds(signal, isAwaited), signal);
  };
}
