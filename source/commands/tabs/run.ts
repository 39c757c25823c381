import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { clusterStateFromSettings } from '../../program/cluster-store.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import type { ClusterReading, ReadingOptions } from '../../program/reading.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { everything, type Needs, needFacts } from '../../state/needs.ts';
import { abortableDelay } from '../../state/pause.ts';
import { getRateSampleGapMs } from '../../state/tabs/rate-samples.ts';
import { readTabs } from '../../state/tabs/read-tabs.ts';
import type { StoredReading, TabsState } from '../../state/tabs/tab-store.ts';
import { getReadingKey, getReadingTerms, hasCounters } from '../../talosctl/readings/table.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { reportMissingNodes, withMissingNodes } from '../shared/missing-nodes.ts';
import { type CommandOutput, printWarning, runWithCluster } from '../shared/print.ts';
import { openReading, readNodesByName } from '../shared/read-nodes.ts';
import {
  buildTabJsonOutput,
  buildTabTextOutput,
  getSectionReadingKeys,
  type LoadedTabRequest,
  type NodeTabReadings,
} from './output.ts';

/** What a tab is read through. */
export interface TabSource extends Omit<ClusterReading, 'kubernetes' | 'kubernetesCalls'> {
  /** Reads what the tab shows beyond its parts and the nodes' facts into the store. */
  readOthers?(nodes: readonly NodeRecord[]): Promise<unknown>;
}

export type TabSourceOpener = (setup: ReadingOptions, shutdown: Shutdown) => Promise<TabSource>;

export const maxFewNodes = 12;

const leftOutReading: StoredReading<never> = {
  at: null,
  previous: null,
  loaded: { status: 'failed', at: 0, error: { kind: 'unimplemented', message: 'not read', hint: null } },
};

const leftOutNotice = `traffic and load take a call for each node; to see them, name at most ${maxFewNodes} nodes`;

interface TabCommand extends LoadedTabRequest {
  readonly isJson: boolean;
}

/** JSON has every part, but counters instead of rates. @param nodeCount - how many nodes the table has in all */
function planTabReadings(nodes: readonly NodeRecord[], nodeCount: number, command: TabCommand, cluster: ClusterState) {
  const { definition, choices, isJson } = command;
  const [first = null] = nodes;
  // The parts needed depend on a node's version and role, so all are merged. Each node skips those it lacks.
  const required = nodes.flatMap((node) => definition.readings(choices, node));
  const keys = first && getSectionReadingKeys(command, first, cluster);
  const all = [...new Map(required.map((part) => [getReadingKey(part), part])).values()].filter(
    (part) => keys === null || keys.has(getReadingKey(part)),
  );
  const isFleetTable = !isJson && nodeCount > maxFewNodes;
  const leftOut = all.filter(({ reading }) => isFleetTable && getReadingTerms(reading).isForFewNodes);
  const wanted = all.filter((part) => !leftOut.includes(part));
  const samples = wanted.filter((part) => !isJson && hasCounters(part));
  return { all, leftOut, samples, parts: wanted.filter((part) => !samples.includes(part)) };
}

/** Reads the counters twice. The first round may have taken the first sample, some time after `roundStartedAt`. */
async function readRates(
  read: (before?: ReadonlyMap<string, TabsState>) => Promise<ReadonlyMap<string, TabsState>>,
  roundStartedAt: number,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, TabsState>> {
  const askedAt = Date.now();
  const first = await read();
  const times = [...first.values()].flatMap(({ readings }) => Object.values(readings).flatMap(({ at }) => at ?? []));
  if (times.length === 0) return first;
  const sampledAt = Math.max(...times);
  const readMs = sampledAt - (sampledAt < askedAt ? roundStartedAt : askedAt);
  await abortableDelay(Math.max(0, sampledAt + getRateSampleGapMs(readMs) - Date.now()), signal);
  return read(first);
}

async function readTabOnNodes(
  nodes: readonly NodeRecord[],
  plan: ReturnType<typeof planTabReadings>,
  source: TabSource & { readonly signal: AbortSignal; readonly startedAt: number },
): Promise<readonly NodeTabReadings[]> {
  const options = { ...source, now: () => Date.now() };
  const unread = Object.fromEntries(plan.leftOut.map((part) => [getReadingKey(part), leftOutReading]));
  const [counted, read] = await Promise.all([
    readRates((before) => readTabs(nodes, plan.samples, options, before), source.startedAt, source.signal),
    readTabs(nodes, plan.parts, options),
  ]);
  return nodes.map((node) => {
    const { address } = node;
    const all = { ...unread, ...read.get(address)?.readings, ...counted.get(address)?.readings };
    // The order of the responses must not show in the output.
    const ordered = plan.all.map(getReadingKey).flatMap((key) => (all[key] ? [[key, all[key]] as const] : []));
    return { node, state: { address, readings: Object.fromEntries(ordered) } };
  });
}

/** A single section shows only its own parts. */
function getNeeds({ definition, section }: LoadedTabRequest): Needs {
  const facts = section === null ? definition.facts : [];
  return facts ? needFacts(...facts) : everything;
}

async function readTab(
  setup: ClusterSetup,
  command: TabCommand,
  open: TabSourceOpener,
  shutdown: Shutdown,
): Promise<CommandOutput> {
  // Diagnostics need all nodes, because a node's etcd member is assessed against the other members.
  const isWhole = command.tab === 'diagnostics';
  const stopped = new AbortController();
  shutdown.onCleanUp('screen', () => stopped.abort());
  const reads: Promise<readonly NodeTabReadings[]>[] = [];
  const asked = new Set<string>();
  let startedAt = 0;

  function planRequests(nodes: readonly NodeRecord[]) {
    startedAt = Date.now();
    return planTabReadings(nodes, nodes.length, command, clusterStateFromSettings(setup.settings));
  }

  function readUnasked({ opened, nodes }: { readonly opened: TabSource; readonly nodes: readonly NodeRecord[] }): void {
    const others = nodes.filter(({ address }) => !asked.has(address));
    for (const { address } of others) asked.add(address);
    const plan = planTabReadings(others, nodes.length, command, opened.store.getState());
    reads.push(readTabOnNodes(others, plan, { ...opened, signal: stopped.signal, startedAt }));
  }

  const { opened, nodes } = await readNodesByName(
    { ...setup, needs: getNeeds(command), planRequests },
    command.nodes,
    (some) => open(some, shutdown),
    { isWhole, onResponding: readUnasked },
  );
  readUnasked({ opened, nodes });
  const [groups] = await Promise.all([Promise.all(reads), opened.readOthers?.(nodes)]);
  const cluster = opened.store.getState();
  const states = new Map(groups.flat().map(({ state }) => [state.address, state]));
  const isLeftOut = ({ readings }: TabsState): boolean => Object.values(readings).includes(leftOutReading);
  if ([...states.values()].some(isLeftOut)) printWarning(leftOutNotice);
  const readings = nodes.flatMap((node) => {
    const state = states.get(node.address);
    return state ? { node: (isWhole && cluster.nodes.byId[node.address]) || node, state } : [];
  });
  const missing = await reportMissingNodes(setup, cluster, command.nodes);
  const { text, exitCode } = command.isJson
    ? buildTabJsonOutput(readings, command, cluster, Date.now(), missing)
    : buildTabTextOutput(readings, command, cluster, Date.now());
  return { text, exitCode: withMissingNodes(exitCode, missing) };
}

/**
 * Prints a tab of the node screen for the requested nodes, or for all of them.
 * @throws AppError `configuration` if there is no talosconfig
 */
export const runTabCommand = (
  program: ProgramOptions,
  request: LoadedTabRequest,
  shutdown: Shutdown,
  open: TabSourceOpener = openReading,
): Promise<void> =>
  runWithCluster(program, shutdown, (setup) => readTab(setup, { ...request, isJson: program.json }, open, shutdown));
