import { wholeBootMs } from '../../domain/base/freshness.ts';
import { getLastValue, getLoadError } from '../../domain/base/loaded.ts';
import { deviceFacts, listNeededDeviceFacts } from '../../domain/cluster/nodes/extension-devices.ts';
import { getBootMarker, type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import { hasContactTimedOut } from '../../domain/cluster/nodes/node-facts.ts';
import { configuredFacts, isFactConfigured } from '../../domain/preflight/configured-facts.ts';
import {
  getNodeSurvey,
  type NodeSurveyKey,
  type PlanSurvey,
  type RecordedHistory,
  surveyReadings,
} from '../../domain/preflight/survey.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { getReadingTerms } from '../../talosctl/readings/table.ts';
import { planReadBatches, readInBatches, toReadResults } from '../batches.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { retainSurveyNodes, type SurveyStore, withCurrentBoots, withNodeFact } from './survey-store.ts';

/** During a read, its nodes are checked this often to see whether any has stopped responding. */
const lostNodeCheckIntervalMs = 500;
/** A call that failed to connect to an otherwise responding node is retried after this delay. */
const retryDelayMs = 15_000;

/** Reading the default boot entry takes one call per node, so larger clusters read it only once per boot. */
const maxNodesToReread = 30;

const conditionalFacts: readonly NodeSurveyKey[] = [...deviceFacts, ...configuredFacts];
const commonSurveyFacts = surveyReadings.filter((fact) => !conditionalFacts.includes(fact));
const cheapSurveyFacts = commonSurveyFacts.filter((fact) => !getReadingTerms(fact).blocksIfUnread);

const changingSurveyFacts = cheapSurveyFacts.filter((fact) => getReadingTerms(fact).maxAgeMs !== wholeBootMs);

export interface NodeReaderOptions {
  readonly survey: SurveyStore;
  readonly cluster: ClusterStore;
  readonly client: TalosClient;
  readonly channel: Pick<FailoverChannel, 'readFromNodes'>;
  readonly signal: AbortSignal;
  readonly readPast?: () => RecordedHistory;
  /** Called when all reads have finished. */
  readonly onIdle: () => void;
}

/** A node is only read once its Talos version and boot time are known. */
function isReadyForSurvey({ contact, facts: { version, machineStatus } }: NodeRecord): boolean {
  return contact.state === 'answering' && version.status !== 'loading' && machineStatus.status !== 'loading';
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

/** In a run's step and on a struggling cluster, a node that was read before is left alone until it has booted. */
const isLeftToBoot = ({ cluster, survey }: NodeReaderOptions, { address, contact, facts }: NodeRecord): boolean =>
  (!cluster.getState().allowance.early || cluster.getState().runNode === address) &&
  contact.state === 'answering' &&
  getLastValue(facts.machineStatus)?.stage === 'booting' &&
  address in survey.getState().nodes;

function selectSurveyedNodes({ cluster, survey }: NodeReaderOptions): readonly NodeRecord[] {
  const { leftOut } = survey.getState();
  return selectNodes(cluster.getState().nodes).filter(({ address }) => !leftOut?.has(address));
}

/** The nodes of a small cluster wait for those that have just responded, so that one call reads them all. */
function listNodesToScan(options: NodeReaderOptions): readonly NodeRecord[] {
  const nodes = selectSurveyedNodes(options);
  const isArriving = (node: NodeRecord): boolean => node.contact.state === 'answering' && !isReadyForSurvey(node);
  if (nodes.length <= maxNodesToReread && nodes.some(isArriving)) return [];
  return nodes.filter((node) => !isLeftToBoot(options, node));
}

const groupByDeviceFact = (nodes: readonly NodeRecord[]) =>
  deviceFacts
    .map((fact) => ({ fact, needing: nodes.filter((node) => listNeededDeviceFacts(node).includes(fact)) }))
    .filter(({ needing }) => needing.length > 0);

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

function isNodeGone(cluster: ClusterStore, address: string): boolean {
  const { nodes, patienceMs } = cluster.getState();
  const node = nodes.byId[address];
  return !node || hasContactTimedOut(node, Date.now(), patienceMs);
}

interface ReadProgress {
  readonly bootByAddress: Map<string, string>;
  readonly pendingBatches: Set<readonly string[]>;
  readonly scheduleRetry: (addresses: readonly string[]) => void;
}

function readFact(
  { survey, cluster, client, channel, signal }: NodeReaderOptions,
  { bootByAddress, pendingBatches, scheduleRetry }: ReadProgress,
  fact: NodeSurveyKey,
  nodes: readonly NodeRecord[],
): Promise<void> {
  const isGone = (address: string): boolean => isNodeGone(cluster, address);
  return readInBatches(
    nodes.map(({ address }) => address),
    {
      signal,
      isPersistent: true,
      plan(addresses) {
        // The skipped nodes are read once they are back.
        for (const address of addresses.filter(isGone)) bootByAddress.delete(address);
        const present = addresses.flatMap((address) =>
          isGone(address) ? [] : (cluster.getState().nodes.byId[address] ?? []),
        );
        return planReadBatches({ reading: fact, args: [] }, present);
      },
      async read(batch, until, drop) {
        const checkTimer = setInterval(() => batch.some(isGone) && drop(), lostNodeCheckIntervalMs);
        pendingBatches.add(batch);
        const reading = await channel.readFromNodes(batch, (some, via) => client.read(fact, some, via), {
          signal: until,
        });
        pendingBatches.delete(batch);
        clearInterval(checkTimer);
        return reading;
      },
      save(reading) {
        if (signal.aborted) return;
        updateStore(survey, (state) => withNodeFact(state, fact, toReadResults(reading), Date.now()));
        scheduleRetry([...reading.errors].flatMap(([address, { connection }]) => (connection ? address : [])));
      },
    },
  );
}

/** Reads the survey facts of the responding nodes, once per boot. */
export function createNodeSurveyReader(options: NodeReaderOptions) {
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

  async function readWithDependents(fact: NodeSurveyKey, nodes: readonly NodeRecord[]): Promise<void> {
    await readFact(options, { bootByAddress, pendingBatches, scheduleRetry }, fact, nodes);
    if (fact !== 'configuration' || signal.aborted) return;
    await Promise.all(
      configuredFacts.map(async (dependent) => {
        const needing = nodes.filter((node) => isFactConfigured(dependent, survey.getState(), node));
        if (needing.length > 0) await readWithDependents(dependent, needing);
      }),
    );
  }

  async function read(nodes: readonly NodeRecord[], factsToRead: readonly NodeSurveyKey[]): Promise<void> {
    activeReads++;
    const past = options.readPast?.();
    if (past) updateStore(survey, (state) => ({ ...state, past }));
    await Promise.all(factsToRead.map((fact) => readWithDependents(fact, nodes)));
    activeReads--;
    if (activeReads > 0 || signal.aborted) return;
    if (isRereadRequested) again();
    else onIdle();
  }

  const hasUnreadDevices = (node: NodeRecord): boolean =>
    bootByAddress.has(node.address) && !withDevices.has(node.address) && listNeededDeviceFacts(node).length > 0;

  function scan(isAgain = false): void {
    const { nodes } = cluster.getState();
    updateStore(survey, (state) => retainSurveyNodes(state, nodes.ids));
    const due = listNodesToScan(options).filter((node) => claimIfDue(node, bootByAddress));
    updateStore(survey, (state) => withCurrentBoots(state, due));
    const isCheap = isAgain && due.length > maxNodesToReread;
    if (due.length > 0) void read(due, isCheap ? cheapSurveyFacts : commonSurveyFacts);
    if (!isCheap) for (const { address } of due) withDevices.delete(address);
    const unread = selectNodes(nodes).filter(hasUnreadDevices);
    for (const { address } of unread) withDevices.add(address);
    for (const { fact, needing } of groupByDeviceFact(unread)) void read(needing, [fact]);
  }

  /** Reads again, after the current read. `isBrief` leaves out what lasts for a boot, and the default boot entry. */
  function again(isBrief = false): void {
    if (isBrief && activeReads === 0) {
      const nodes = selectSurveyedNodes(options).filter(isReadyForSurvey);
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
    /** Reads the nodes that are new, back online or rebooted, and have not been read since. */
    scan: (): void => scan(),
    again,
    /** Returns whether every responding node has been read. */
    isComplete: (): boolean => activeReads === 0 && !selectSurveyedNodes(options).some(isUnread),
    /** Returns the names of the nodes whose reads have not finished. */
    listPending(): readonly string[] {
      const pending = new Set([...pendingBatches].flat());
      return selectSurveyedNodes(options)
        .filter((node) => pending.has(node.address) || isUnread(node))
        .map(nodeName);
    },
  };
}
