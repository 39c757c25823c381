import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { Engine } from '../../program/engine.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { openPodReports } from '../../program/tabs/pod-reports.ts';
import { everything, type Needs, needFacts } from '../../state/needs.ts';
import { abortableDelay } from '../../state/pause.ts';
import { readTabs } from '../../state/tabs/read-tabs.ts';
import { getRateSampleGapMs } from '../../state/tabs/tab-reader.ts';
import { getPartKey, type PartReading, type TabsState } from '../../state/tabs/tab-store.ts';
import { getReadingTerms, hasCounters, type PartRequest } from '../../talosctl/readings/table.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { tabsByName } from '../../views/tabs/tabs.ts';
import { reportMissingNodes, withMissingNodes } from '../shared/missing-nodes.ts';
import { printWarning, runWithCluster } from '../shared/print.ts';
import { readNamedNodes } from '../shared/read-cluster.ts';
import type { TabRequest } from './command.ts';
import { buildTabJsonOutput, buildTabTextOutput, getSectionPartKeys, type NodeTabReadings } from './output.ts';

function listRequiredParts(nodes: readonly NodeRecord[], command: TabRequest, engine: Engine): readonly PartRequest[] {
  const tab = tabsByName[command.tab];
  const [first = null] = nodes;
  // The parts needed depend on a node's version and role, so all are merged. Each node skips those it lacks.
  const required = nodes.flatMap((node) => tab.parts(command.choices, node));
  const parts = [...new Map(required.map((part) => [getPartKey(part), part])).values()];
  const keys = first && getSectionPartKeys(tab, command, first, engine.store.getState());
  return keys === null ? parts : parts.filter((part) => keys.has(getPartKey(part)));
}

export const maxFewNodes = 12;

const leftOutReading: PartReading<never> = {
  at: null,
  previous: null,
  loaded: { status: 'failed', at: 0, error: { kind: 'unimplemented', message: 'not read', hint: null } },
};

const leftOutNotice = `traffic and load take a call for each node; to see them, name at most ${maxFewNodes} nodes`;

/** JSON has every part, but counters instead of rates. */
async function readTabOnNodes(
  nodes: readonly NodeRecord[],
  command: TabRequest & { readonly isJson: boolean; readonly isFleetTable: boolean },
  engine: Engine,
  signal: AbortSignal,
): Promise<readonly NodeTabReadings[]> {
  const options = { client: engine.client, readFromNodes: engine.feed.readFromNodes, signal, now: () => Date.now() };
  const parts = listRequiredParts(nodes, command, engine);
  const leftOut = parts.filter(({ part }) => command.isFleetTable && getReadingTerms(part).isForFewNodes);
  const unread = Object.fromEntries(leftOut.map((part) => [getPartKey(part), leftOutReading]));
  const wanted = parts.filter((part) => !leftOut.includes(part));
  const counters = wanted.filter((part) => !command.isJson && hasCounters(part));
  const others = wanted.filter((part) => !counters.includes(part));

  async function readCountersTwice(): Promise<ReadonlyMap<string, TabsState>> {
    const startedAt = performance.now();
    const first = await readTabs(nodes, counters, options);
    if (counters.length === 0) return first;
    await abortableDelay(getRateSampleGapMs(performance.now() - startedAt), signal);
    return readTabs(nodes, counters, options, first);
  }

  const [counted, read] = await Promise.all([readCountersTwice(), readTabs(nodes, others, options)]);
  return nodes.map((node) => {
    const { address } = node;
    const all = { ...unread, ...read.get(address)?.readings, ...counted.get(address)?.readings };
    // The order of the responses must not show in the output.
    const ordered = parts.map(getPartKey).flatMap((key) => (all[key] ? [[key, all[key]] as const] : []));
    return { node, state: { address, readings: Object.fromEntries(ordered) } };
  });
}

/** A single section shows only its own parts. */
function getNeeds({ tab, section }: TabRequest): Needs {
  const facts = section === null ? tabsByName[tab].facts : [];
  return facts ? needFacts(...facts) : everything;
}

/**
 * Prints a tab of the node screen for the requested nodes, or for all of them.
 * @throws AppError `configuration` if there is no talosconfig
 */
export async function runTabCommand(program: ProgramOptions, command: TabRequest, shutdown: Shutdown): Promise<void> {
  await runWithCluster(program, shutdown, async (setup) => {
    // Diagnostics need all nodes, because a node's etcd member is assessed against the other members.
    const isWhole = command.tab === 'diagnostics';
    const abortController = new AbortController();
    shutdown.onCleanUp('screen', () => abortController.abort());
    const reads: Promise<readonly NodeTabReadings[]>[] = [];
    const asked = new Set<string>();

    function readOthers({ engine, nodes }: { readonly engine: Engine; readonly nodes: readonly NodeRecord[] }): void {
      const others = nodes.filter(({ address }) => !asked.has(address));
      for (const { address } of others) asked.add(address);
      const request = { ...command, isJson: program.json, isFleetTable: !program.json && nodes.length > maxFewNodes };
      reads.push(readTabOnNodes(others, request, engine, abortController.signal));
    }

    const { engine, nodes } = await readNamedNodes({ ...setup, needs: getNeeds(command) }, command.nodes, shutdown, {
      isWhole,
      onResponding: readOthers,
    });
    readOthers({ engine, nodes });
    const only = nodes.length === 1 ? (nodes[0]?.address ?? null) : null;
    const hasPods = command.tab === 'containers' && !program.json;
    const [groups] = await Promise.all([
      Promise.all(reads),
      hasPods && openPodReports(engine).read(only),
      isWhole && engine.apiServers.read(),
    ]);
    const cluster = engine.store.getState();
    const states = new Map(groups.flat().map(({ state }) => [state.address, state]));
    const isLeftOut = ({ readings }: TabsState): boolean => Object.values(readings).includes(leftOutReading);
    if ([...states.values()].some(isLeftOut)) printWarning(leftOutNotice);
    const readings = nodes.flatMap((node) => {
      const state = states.get(node.address);
      return state ? { node: (isWhole && cluster.nodes.byId[node.address]) || node, state } : [];
    });
    const missing = await reportMissingNodes(setup, cluster, command.nodes);
    const { text, exitCode } = program.json
      ? buildTabJsonOutput(readings, command, cluster, Date.now(), missing)
      : buildTabTextOutput(readings, command, cluster, Date.now());
    return { text, exitCode: withMissingNodes(exitCode, missing) };
  });
}
