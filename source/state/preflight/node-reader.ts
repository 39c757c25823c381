import { getLastValue, getLoadError } from '../../domain/loaded.ts';
import { getBootMarker, type NodeRecord, nodeName } from '../../domain/node.ts';
import { hasContactTimedOut } from '../../domain/node-facts.ts';
import type { PlanSurvey } from '../../domain/preflight/survey.ts';
import {
  emptyNodeSurvey,
  getNodeSurvey,
  type NodeSurveyKey,
  type RecordedHistory,
} from '../../domain/preflight/survey.ts';
import { deviceFacts, listNeededDeviceFacts } from '../../domain/upgrade/extension-devices.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { isConnectionTimeout, type Reading, type RequestOptions } from '../../talosctl/reading.ts';
import type { SurveyValues } from '../../talosctl/survey-client.ts';
import { groupByTalosMinor, splitHungBatch, splitIntoChunks } from '../batches.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';
import { type ReadResult, retainSurveyNodes, type SurveyStore, updateSurvey, withNodeFact } from './survey-store.ts';

/** During a read, its nodes are checked this often to see whether any has stopped responding. */
const lostNodeCheckIntervalMs = 500;
/** A call that failed to connect to an otherwise responding node is retried after this delay. */
const retryDelayMs = 15_000;

/** Reading the default boot entry takes one call per node, so larger clusters read it only once per boot. */
const maxNodesToReread = 30;

const commonSurveyFacts = (Object.keys(emptyNodeSurvey) as readonly NodeSurveyKey[]).filter(
  (fact) => !deviceFacts.some((one) => one === fact),
);
const cheapSurveyFacts = commonSurveyFacts.filter((fact) => fact !== 'defaultVersion');

/** These can change within a boot, and every Talos minor has them. */
const changingSurveyFacts: readonly NodeSurveyKey[] = ['configuration', 'systemImages', 'ephemeral'];

/** Machine configurations get small batches, because they are long and parsing them delays key presses. */
const batchSizeByFact: Readonly<Record<NodeSurveyKey, number>> = {
  security: 25,
  configuration: 10,
  kernelArguments: 25,
  systemImages: 50,
  bootVolumes: 25,
  ephemeral: 50,
  factory: 25,
  defaultVersion: 10,
  links: 10,
  cards: 10,
};

/** Reads the survey facts of the responding nodes, once per boot. */
export interface NodeSurveyReader {
  /** Reads the nodes that are new, back online or rebooted, and have not been read since. */
  scan(): void;
  /** Reads again, after the current read. `isBrief` leaves out what lasts for a boot, and the default boot entry. */
  again(isBrief?: boolean): void;
  /** Returns whether every responding node has been read. */
  isComplete(): boolean;
  /** Returns the names of the nodes whose reads have not finished. */
  listPending(): readonly string[];
}

export interface NodeReaderOptions {
  readonly survey: SurveyStore;
  readonly cluster: ClusterStore;
  readonly client: TalosClient;
  readonly channel: Pick<FailoverChannel, 'readFromNodes'>;
  readonly signal: AbortSignal;
  readonly readPast?: () => RecordedHistory;
  /** This is called when all reads have finished. */
  readonly onIdle: () => void;
}

/** A node is only read once its Talos version and boot time are known. */
function isReadyForSurvey({ contact, facts: { version, machineStatus } }: NodeRecord): boolean {
  return contact.state === 'answering' && version.status !== 'loading' && machineStatus.status !== 'loading';
}

function toResultsByAddress<T>(
  { values, errors }: Reading<T>,
  hung: readonly string[],
): ReadonlyMap<string, ReadResult<T>> {
  const failed = [...errors].filter(([address, error]) => error.kind !== 'cancelled' && !hung.includes(address));
  return new Map<string, ReadResult<T>>([
    ...[...values].map(([address, value]) => [address, { value }] as const),
    ...failed.map(([address, error]) => [address, { problem: error }] as const),
  ]);
}

/** One hanging machine delays the whole call, so the call is aborted as soon as any node counts as unresponsive. */
async function readUnlessNodeLost<K extends NodeSurveyKey>(
  { client, channel, signal }: NodeReaderOptions,
  fact: K,
  batch: readonly string[],
  isGone: (address: string) => boolean,
): Promise<Reading<SurveyValues[K]> | 'ended'> {
  const nodeLost = new AbortController();
  const checkTimer = setInterval(() => batch.some(isGone) && nodeLost.abort(), lostNodeCheckIntervalMs);
  const ends = AbortSignal.any([signal, nodeLost.signal]);
  const read = (nodes: readonly string[], via: RequestOptions) => client.readSurvey(fact, nodes, via);
  const reading = await channel.readFromNodes(batch, read, { signal: ends }).finally(() => clearInterval(checkTimer));
  const isCancelled = [...reading.errors.values()].some(({ kind }) => kind === 'cancelled');
  return nodeLost.signal.aborted && isCancelled ? 'ended' : reading;
}

/** Returns true if the node is ready and has not been read since it booted, and marks it as being read. */
function claimIfDue(node: NodeRecord, bootByAddress: Map<string, string>): boolean {
  if (node.contact.state === 'failing') bootByAddress.delete(node.address);
  if (!isReadyForSurvey(node)) return false;
  // What a booting node reports may be incomplete.
  const boot = `${getBootMarker(node)} ${getLastValue(node.facts.machineStatus)?.stage === 'booting'}`;
  if (bootByAddress.get(node.address) === boot) return false;
  bootByAddress.set(node.address, boot);
  return true;
}

/** On a struggling cluster, a node that was read before is left alone until it has booted. */
const isLeftToBoot = ({ cluster, survey }: NodeReaderOptions, { address, contact, facts }: NodeRecord): boolean =>
  cluster.getState().isStruggling === true &&
  contact.state === 'answering' &&
  getLastValue(facts.machineStatus)?.stage === 'booting' &&
  address in survey.getState().nodes;

/** The nodes of a small cluster wait for those that have just responded, so that one call reads them all. */
function listNodesToScan(options: NodeReaderOptions): readonly NodeRecord[] {
  const nodes = selectNodes(options.cluster.getState().nodes);
  const isArriving = (node: NodeRecord): boolean => node.contact.state === 'answering' && !isReadyForSurvey(node);
  if (nodes.length <= maxNodesToReread && nodes.some(isArriving)) return [];
  return nodes.filter((node) => !isLeftToBoot(options, node));
}

const groupByDeviceFact = (nodes: readonly NodeRecord[]) =>
  deviceFacts
    .map((fact) => ({ fact, needing: nodes.filter((node) => listNeededDeviceFacts(node).includes(fact)) }))
    .filter(({ needing }) => needing.length > 0);

const planSurveyBatches = (nodes: readonly NodeRecord[], facts: readonly NodeSurveyKey[]) =>
  facts.flatMap((fact) =>
    (changingSurveyFacts.includes(fact) ? [nodes.map(({ address }) => address)] : groupByTalosMinor(nodes))
      .flatMap((group) => splitIntoChunks(group, batchSizeByFact[fact]))
      .map((batch) => ({ fact, batch })),
  );

/** Pairs each fact with the nodes on which it may have changed, or could not be read. */
const listOutdatedFacts = (survey: PlanSurvey, nodes: readonly NodeRecord[]) =>
  [...cheapSurveyFacts, ...deviceFacts]
    .map((fact) => ({
      fact,
      needing: nodes.filter(
        ({ address }) => changingSurveyFacts.includes(fact) || getLoadError(getNodeSurvey(survey, address)[fact]),
      ),
    }))
    .filter(({ needing }) => needing.length > 0);

const isAnswering = (cluster: ClusterStore, address: string): boolean =>
  cluster.getState().nodes.byId[address]?.contact.state === 'answering';

function isNodeGone(cluster: ClusterStore, address: string): boolean {
  const { nodes, patienceMs } = cluster.getState();
  const node = nodes.byId[address];
  return !node || hasContactTimedOut(node, Date.now(), patienceMs);
}

export function createNodeSurveyReader(options: NodeReaderOptions): NodeSurveyReader {
  const { survey, cluster, signal, onIdle } = options;
  /** This holds the boot marker of each node that has been read or is being read. */
  const bootByAddress = new Map<string, string>();
  /** The nodes whose devices were read in this round. That has to wait until their extensions are known. */
  const withDevices = new Set<string>();
  const lost = new Set<string>();
  const pendingBatches = new Set<readonly string[]>();
  let timer: NodeJS.Timeout | null = null;
  let activeReads = 0;
  let isRereadRequested = false;
  signal.addEventListener('abort', () => clearTimeout(timer ?? undefined));

  function scheduleRetry(addresses: readonly string[]): void {
    for (const address of addresses) lost.add(address);
    if (lost.size === 0 || timer !== null) return;
    timer = setTimeout(() => {
      timer = null;
      for (const address of lost) bootByAddress.delete(address);
      lost.clear();
      scan();
    }, retryDelayMs);
  }

  const isGone = (address: string): boolean => isNodeGone(cluster, address);

  async function readBatch<K extends NodeSurveyKey>(fact: K, addressesToRead: readonly string[]): Promise<void> {
    const batch = addressesToRead.filter((address) => !isGone(address));
    // The skipped nodes are read once they are back.
    for (const address of addressesToRead) if (!batch.includes(address)) bootByAddress.delete(address);
    if (batch.length === 0) return;
    pendingBatches.add(batch);
    const reading = await readUnlessNodeLost(options, fact, batch, isGone);
    pendingBatches.delete(batch);
    if (signal.aborted) return;
    if (reading === 'ended') return readBatch(fact, batch);
    const late = [...reading.errors].filter(([, error]) => isConnectionTimeout(error)).map(([address]) => address);
    const hung = batch.length > 1 ? late.filter((address) => isAnswering(cluster, address)) : [];
    updateSurvey(survey, (state) => withNodeFact(state, fact, toResultsByAddress(reading, hung), Date.now()));
    const failed = [...reading.errors].filter(([, error]) => error.connection);
    scheduleRetry(failed.flatMap(([address]) => (hung.includes(address) ? [] : [address])));
    const parts = splitHungBatch(hung);
    await Promise.all(parts.map((part) => readBatch(fact, part)));
  }

  async function read(nodes: readonly NodeRecord[], factsToRead: readonly NodeSurveyKey[]): Promise<void> {
    activeReads++;
    const past = options.readPast?.();
    if (past) updateSurvey(survey, (state) => ({ ...state, past }));
    const batches = planSurveyBatches(nodes, factsToRead);
    await Promise.all(batches.map(({ fact, batch }) => readBatch(fact, batch)));
    activeReads--;
    if (activeReads > 0 || signal.aborted) return;
    if (isRereadRequested) again();
    else onIdle();
  }

  const hasUnreadDevices = (node: NodeRecord): boolean =>
    bootByAddress.has(node.address) && !withDevices.has(node.address) && listNeededDeviceFacts(node).length > 0;

  function scan(isAgain = false): void {
    const { nodes } = cluster.getState();
    updateSurvey(survey, (state) => retainSurveyNodes(state, nodes.ids));
    const due = listNodesToScan(options).filter((node) => claimIfDue(node, bootByAddress));
    const isCheap = isAgain && due.length > maxNodesToReread;
    if (due.length > 0) void read(due, isCheap ? cheapSurveyFacts : commonSurveyFacts);
    if (!isCheap) for (const { address } of due) withDevices.delete(address);
    const unread = selectNodes(nodes).filter(hasUnreadDevices);
    for (const { address } of unread) withDevices.add(address);
    for (const { fact, needing } of groupByDeviceFact(unread)) void read(needing, [fact]);
  }

  function again(isBrief = false): void {
    if (isBrief && activeReads === 0) {
      const nodes = selectNodes(cluster.getState().nodes).filter(isReadyForSurvey);
      for (const { fact, needing } of listOutdatedFacts(survey.getState(), nodes)) void read(needing, [fact]);
      scan();
      return;
    }
    isRereadRequested = activeReads > 0;
    if (isRereadRequested) return;
    const isAgain = bootByAddress.size > 0;
    bootByAddress.clear();
    scan(isAgain);
  }

  const isUnread = (node: NodeRecord): boolean =>
    node.contact.state === 'answering' &&
    !isLeftToBoot(options, node) &&
    (!bootByAddress.has(node.address) || hasUnreadDevices(node));

  return {
    scan: () => scan(),
    again,
    isComplete: () => activeReads === 0 && !selectNodes(cluster.getState().nodes).some(isUnread),
    listPending() {
      const pending = new Set([...pendingBatches].flat());
      return selectNodes(cluster.getState().nodes)
        .filter((node) => pending.has(node.address) || isUnread(node))
        .map(nodeName);
    },
  };
}
