import pLimit from 'p-limit';
import { formatNameList } from '../../domain/base/count-text.ts';
import type { ReadingName } from '../../domain/base/freshness.ts';
import { getLastValue, getLoadError } from '../../domain/base/loaded.ts';
import { isContainerNode, type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import { findPermissionBlocker, type SessionPermissions } from '../../domain/talos/roles.ts';
import { parseDmesg } from '../../domain/timeline/boots.ts';
import {
  createLogNote,
  findNewConfigChange,
  findNewMemoryKills,
  findPastServiceFailures,
  findPodNameByUid,
  listChangedServices,
  type MachineHistoryContext,
} from '../../domain/timeline/machine-history.ts';
import { filterByKind, groupByMachine, type TimelineNote } from '../../domain/timeline/notes.ts';
import { getCurrentBootNote } from '../../domain/timeline/observe.ts';
import type { MemoryKill } from '../../domain/timeline/types.ts';
import { noSavedLogProblem, savedKernelLogFile } from '../logs/saved-kernel-log.ts';
import { type ReadTabsOptions, readTabs } from '../tabs/read-tabs.ts';
import { emptyTabsState, getStoredReading } from '../tabs/tab-store.ts';
import type { NoteStore } from './note-store.ts';
import { canRetainBootLogs, type readBootHistory } from './read-boots.ts';

export interface HistoryReaderOptions extends Omit<ReadTabsOptions, 'signal'> {
  readonly readBoots: (
    address: string,
    options: Parameters<typeof readBootHistory>[2],
  ) => ReturnType<typeof readBootHistory>;
}

/** Reads the history that machines keep of themselves, and records it as timeline notes. */
export interface HistoryReader {
  /** Returns true if the log file of any of these nodes should be read now. */
  isLogDue(nodes: readonly NodeRecord[]): boolean;
  /** Reads the log files that are due. Machines that booted before `bootedSince` are skipped. */
  readLogs(nodes: readonly NodeRecord[], signal: AbortSignal, bootedSince?: number): Promise<void>;
  /** Reads what happened in the current boot, on the addresses in `only`, or on all nodes if it is null. */
  readRecent(
    nodes: readonly NodeRecord[],
    only: ReadonlySet<string> | null,
    allowed: SessionPermissions,
    signal: AbortSignal,
  ): Promise<void>;
  /** Describes what could not be read, and why. */
  missing(nodes: readonly NodeRecord[]): readonly string[];
}

/** Above this many nodes, logs are read only from machines that have rebooted or changed. */
const maxSmallClusterNodes = 30;
/** Talos buffers its log for 15 s, so a boot more recent than this is not in the file yet. */
const logFlushDelayMs = 20_000;
const retryDelayMs = 60_000;
const maxLogReadAttempts = 3;
/** This is limited because each service costs a process. */
const maxServiceHistories = 6;

interface ReadRoundContext extends ReadTabsOptions {
  readonly noteStore: NoteStore;
  readonly since: number;
  /** These maps hold the reason that a read failed, by address. */
  readonly problems: Readonly<Record<'log' | 'dmesg' | 'config', Map<string, string>>>;
}

async function readFromMachines<K extends ReadingName>(
  targets: readonly MachineHistoryContext[],
  reading: K,
  args: readonly string[],
  round: ReadRoundContext,
) {
  const nodes = targets.map(({ node }) => node);
  const states = await readTabs(nodes, [{ reading, args }], round);
  return (round.signal.aborted ? [] : targets).map((target) => {
    const { loaded } = getStoredReading(states.get(target.node.address) ?? emptyTabsState, reading, args);
    return { target, value: getLastValue(loaded), error: getLoadError(loaded) };
  });
}

/** The kubelet has a log directory for each pod, so the pod's name can be found without a kubeconfig. */
async function recordMemoryKills(
  machine: MachineHistoryContext,
  kills: readonly MemoryKill[],
  round: ReadRoundContext,
): Promise<void> {
  const fresh = findNewMemoryKills(machine, kills);
  const [pods] = fresh.some(({ podUid }) => podUid !== null)
    ? await readFromMachines([machine], 'list', ['/var/log/pods'], round)
    : [];
  const directories = pods?.value?.entries.map(({ name }) => name) ?? [];
  round.noteStore.add(fresh.map((kill) => ({ ...kill, pod: findPodNameByUid(directories, kill.podUid) })));
}

/** One directory listing covers all machines, whereas reading the log takes two calls for each. */
async function findMachinesWithoutLog(
  targets: readonly MachineHistoryContext[],
  round: ReadRoundContext,
): Promise<readonly MachineHistoryContext[]> {
  const candidates = targets.filter(({ boot }) => canRetainBootLogs(boot.version));
  if (candidates.length < 2) return [];
  return (await readFromMachines(candidates, 'list', [savedKernelLogFile.directory], round)).flatMap(
    ({ target, value }) =>
      value && !value.mayBeIncomplete && !value.entries.some(({ name }) => name.startsWith(savedKernelLogFile.name))
        ? target
        : [],
  );
}

async function readDmesg(targets: readonly MachineHistoryContext[], round: ReadRoundContext): Promise<void> {
  for (const { target, value, error } of await readFromMachines(targets, 'kernelLog', [], round)) {
    if (error) round.problems.dmesg.set(target.node.address, `recent memory kills are unknown: ${error.message}`);
    else round.problems.dmesg.delete(target.node.address);
    const current = parseDmesg(value ?? []);
    const { machine, at } = target.boot;
    const reset: readonly TimelineNote[] = current.hardware
      ? [{ kind: 'reset', machine, at, hardware: current.hardware }]
      : [];
    round.noteStore.add(reset);
    await recordMemoryKills(target, current.memoryKills, round);
  }
}

async function readConfigChanges(
  targets: readonly MachineHistoryContext[],
  allowed: SessionPermissions,
  round: ReadRoundContext,
): Promise<void> {
  const unknown = 'configuration changes made elsewhere are unknown';
  const refusal = findPermissionBlocker(allowed, 'read secrets');
  for (const { node } of targets) round.problems.config.delete(node.address);
  if (refusal !== null) {
    for (const { node } of targets) round.problems.config.set(node.address, `${unknown}: ${refusal}`);
    return;
  }
  for (const { target, value, error } of await readFromMachines(targets, 'configurationAt', [], round)) {
    if (error) round.problems.config.set(target.node.address, `${unknown}: ${error.message}`);
    round.noteStore.add(findNewConfigChange(target, value));
  }
}

async function readServiceFailures(targets: readonly MachineHistoryContext[], round: ReadRoundContext): Promise<void> {
  const changed = targets.flatMap((target) => listChangedServices(target, round.since).map((id) => ({ target, id })));
  for (const [id, some] of [...Map.groupBy(changed, ({ id }) => id)].slice(0, maxServiceHistories)) {
    const histories = await readFromMachines(
      some.map(({ target }) => target),
      'serviceHistory',
      [id],
      round,
    );
    for (const { target, value } of histories)
      round.noteStore.add(findPastServiceFailures(target, id, value?.events ?? []));
  }
}

function describeReadProblems(problems: ReadRoundContext['problems'], nodes: readonly NodeRecord[]): readonly string[] {
  const all = Object.values(problems).flatMap((some) =>
    nodes.flatMap((node) => (some.has(node.address) ? [{ node, problem: some.get(node.address) }] : [])),
  );
  const lines = [...Map.groupBy(all, ({ problem }) => problem)].map(([problem, some]) =>
    some.length === nodes.length
      ? `${problem}`
      : `${formatNameList(some.map(({ node }) => nodeName(node)))}: ${problem}`,
  );
  const large = `with more than ${maxSmallClusterNodes} nodes, kernel logs are only read from machines that rebooted or changed`;
  return nodes.length > maxSmallClusterNodes ? [...lines, large] : lines;
}

/** `since` is when a live view last watched the cluster. Earlier service failures are already recorded. */
export function createHistoryReader(noteStore: NoteStore, options: HistoryReaderOptions, since: number): HistoryReader {
  const { now } = options;
  /** This counts the failed reads of log files, by address and boot. */
  const tries = new Map<string, { readonly count: number; readonly at: number }>();
  const problems = {
    log: new Map<string, string>(),
    dmesg: new Map<string, string>(),
    config: new Map<string, string>(),
  };
  const createRound = (signal: AbortSignal): ReadRoundContext => ({ ...options, noteStore, since, problems, signal });
  const tryKey = ({ node, boot }: MachineHistoryContext): string => `${node.address} ${boot.marker}`;

  function listReadable(nodes: readonly NodeRecord[]): readonly MachineHistoryContext[] {
    const { of } = groupByMachine(noteStore.all(), nodes);
    return nodes.flatMap((node) => {
      const notes = of(node);
      const boot = getCurrentBootNote(node, notes, now());
      return boot === null ? [] : [{ node, boot, notes, now: now() }];
    });
  }

  const hasRebooted = ({ boot, notes }: MachineHistoryContext): boolean =>
    filterByKind(notes, 'boot').some(({ marker }) => marker !== boot.marker);

  const dueLogs = (nodes: readonly NodeRecord[]): readonly MachineHistoryContext[] =>
    listReadable(nodes).filter((machine) => {
      const { count = 0, at = 0 } = tries.get(tryKey(machine)) ?? {};
      const isRead = filterByKind(machine.notes, 'log').some(({ marker }) => marker === machine.boot.marker);
      const shouldRead =
        !isContainerNode(machine.node) && (nodes.length <= maxSmallClusterNodes || hasRebooted(machine));
      return (
        shouldRead &&
        !isRead &&
        count < maxLogReadAttempts &&
        now() - at >= retryDelayMs &&
        Math.abs(now() - machine.boot.at) >= logFlushDelayMs
      );
    });

  async function readLog(machine: MachineHistoryContext, isMissing: boolean, signal: AbortSignal): Promise<void> {
    const { address } = machine.node;
    if (signal.aborted) return;
    const before = filterByKind(machine.notes, 'log').at(-1)?.at;
    const request = { talosVersion: machine.boot.version, signal, ...(before && { since: before }) };
    const result = isMissing ? noSavedLogProblem : await options.readBoots(address, request);
    if (signal.aborted) return;
    if ('problem' in result) {
      const count = result.kind === 'failed' ? (tries.get(tryKey(machine))?.count ?? 0) + 1 : maxLogReadAttempts;
      tries.set(tryKey(machine), { count, at: now() });
      problems.log.set(address, result.problem);
      return;
    }
    problems.log.delete(address);
    noteStore.add([createLogNote(machine, result.boots)]);
    await recordMemoryKills(
      machine,
      result.boots.flatMap(({ memoryKills }) => memoryKills),
      createRound(signal),
    );
  }

  return {
    isLogDue: (nodes) => dueLogs(nodes).length > 0,
    async readLogs(nodes, signal, bootedSince = -Infinity) {
      const due = dueLogs(nodes).filter(({ boot }) => boot.at >= bootedSince);
      const missing = await findMachinesWithoutLog(due, createRound(signal));
      await pLimit(2).map(due, (machine) => readLog(machine, missing.includes(machine), signal));
    },
    async readRecent(nodes, only, allowed, signal) {
      const targets = listReadable(nodes).filter(({ node }) => only?.has(node.address) ?? true);
      const isFew = targets.length <= maxSmallClusterNodes;
      // Nodes that run in a container are skipped, because their kernel log is that of the host.
      const logged = targets.filter(
        (machine) => !isContainerNode(machine.node) && (isFew || (hasRebooted(machine) && machine.boot.at > since)),
      );
      await readDmesg(logged.slice(0, maxSmallClusterNodes), createRound(signal));
      await readConfigChanges(targets, allowed, createRound(signal));
      await readServiceFailures(targets, createRound(signal));
    },
    missing: (nodes) => describeReadProblems(problems, nodes),
  };
}
