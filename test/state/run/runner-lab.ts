import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { vi } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import { listAvailableChoices } from '../../../source/domain/run/choices/choices.ts';
import { getConfirmationWord } from '../../../source/domain/run/machine/confirmation.ts';
import { getCurrentStep } from '../../../source/domain/run/machine/transitions.ts';
import type { TimedEvent } from '../../../source/domain/run/report/report-history.ts';
import type { RunPlanNode, RunState } from '../../../source/domain/run/types.ts';
import { openAuditLog } from '../../../source/state/audit.ts';
import type { EffectHandlers } from '../../../source/state/run/effect-handlers.ts';
import { listJournalFiles, readJournal } from '../../../source/state/run/journal.ts';
import { createRunDriver, type RunDriver } from '../../../source/state/run/run-driver.ts';
import type { RunProgress } from '../../../source/state/run/run-view.ts';
import { foundAt, runPlan } from '../../domain/run/run-lab.ts';
import { openGate } from '../../helpers/gate.ts';
import { createWorld, type World } from './step-world.ts';

export const plan = runPlan();
export const clusterId = plan.clusterId;
/** The journal's times are those of the fake clock. */
export const beginning = Date.UTC(2026, 10, 23, 4, 20);

/** Handlers that do nothing unexpected: each call is counted, and a test may put another in its place. */
export interface LabHandlers extends EffectHandlers {
  readonly calls: string[];
}

export interface Lab {
  readonly folder: string;
  readonly world: World;
  readonly handlers: LabHandlers;
  /** What the run's watch of the cluster is told. */
  readonly disturb: (reasons: readonly string[], node?: string) => void;
  /** A talos-tui, as yet without a run. */
  readonly open: (isReadOnly?: boolean) => RunDriver;
  readonly entries: () => readonly TimedEvent[];
  readonly journal: () => string;
  readonly audit: () => readonly { readonly node: string; readonly outcome: string }[];
  readonly remove: () => Promise<void>;
}

type Watcher = Parameters<EffectHandlers['watchCluster']>[1];

/** Takes `ms`, or less when it is aborted. */
function take(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, ms);
    signal.addEventListener('abort', () => {
      clearTimeout(timer);
      resolve();
    });
  });
}

export function createHandlers(world: World, watches: Set<Watcher>): LabHandlers {
  const calls: string[] = [];
  const snapshot = { path: '/snapshots/etcd.db', bytes: 1234, sha256: 'ab' };
  return {
    calls,
    stretchInterval: (ms) => ms,
    getLastObservationTime: () => null,
    async prepare(_state, tell, signal) {
      calls.push('prepare');
      tell('taking an etcd snapshot');
      await take(500, signal);
      return { problems: [], snapshot };
    },
    async check(_state, { address }, action, tell, signal) {
      calls.push(`check ${address} ${action}`);
      tell(`reading ${address}`);
      await take(300, signal);
      const now = world.nodes.get(address);
      const { version, bootId, bootMarker } = { ...foundAt(address).before, ...now };
      const found = foundAt(address, { bootId, bootMarker, ...(version ? { version } : {}) });
      return { blocked: [], found, checks: [] };
    },
    configurationFor: () => null,
    changedPaths: () => [],
    async checkQuorum(_state, { address }) {
      calls.push(`askMembers ${address}`);
      return { blocker: null, hasResponse: true };
    },
    assessPeers: () => ({ isOnlyBusy: false, blocker: null }),
    findNewFault: async () => null,
    findMachineMismatch: async () => null,
    findConfigMismatch: async () => null,
    findRestartBlocker: async () => null,
    changeGate: openGate(),
    watchPeers: () => async () => null,
    compare: async () => ({ workloads: null, findings: [] }),
    isTrialChanged: async () => false,
    async observe(_state, node, signal) {
      calls.push(`observe ${node.address}`);
      await take(200, signal);
      return world.observe(node);
    },
    drain: async () => null,
    undoChanges: async () => null,
    undoLeftovers: async () => null,
    findMoveBlocker: async () => null,
    evict: async () => null,
    readCordons: async () => [],
    isCordonedByOther: async () => false,
    async setCordon({ address }, cordoned) {
      calls.push(`${cordoned ? 'cordon' : 'uncordon'} ${address}`);
      return null;
    },
    async gate(_plan, next, tell, signal) {
      calls.push(`gate ${next?.address ?? 'at the end'}`);
      tell('soaking', beginning);
      await take(400, signal);
      return null;
    },
    hasStorage: () => false,
    readStorage: async ({ name }) => ({ readings: [], node: name }),
    async collectSupport({ name }: RunPlanNode) {
      return `support of ${name}`;
    },
    async installImages() {
      calls.push('installImages');
      return Object.fromEntries(plan.nodes.map(({ address }) => [address, null]));
    },
    async listCordons() {
      calls.push('listCordons');
      return [];
    },
    assessEarlierCordons: async () => [],
    listJobs: async () => [],
    listDeletedWorkloads: async () => [],
    expireApps: () => {},
    listMissedOutages: () => [],
    sampleAvailability: () => new Map(),
    manifestsLeft: async () => [],
    diagnose: async () => ({ cause: null }),
    findStepBlockers: async () => [],
    watchProblems: () => () => {},
    openImagePulls: () => () => {},
    watchSignals: () => ({ noteRun() {}, stop() {} }),
    watchCluster(_current, onDisturbed) {
      watches.add(onDisturbed);
      return () => watches.delete(onDisturbed);
    },
  };
}

export function openLab(): Lab {
  vi.useFakeTimers({ now: beginning });
  const folder = mkdtempSync(path.join(tmpdir(), 'talos-tui-run-'));
  const world = createWorld(plan.nodes.map(({ address }) => address));
  const watches = new Set<Watcher>();
  const handlers = createHandlers(world, watches);
  const runners: RunDriver[] = [];
  return {
    folder,
    world,
    handlers,
    disturb: (texts, node) => {
      for (const watch of watches) watch(texts.map((text) => ({ key: text, node: node ?? null, text })));
    },
    open(isReadOnly = false) {
      const runner = createRunDriver({
        advise: formatUnboundStep,
        stateFolder: folder,
        handlers,
        stepCommandOf: ({ program, command, node }) => ({
          file: program,
          arguments: [...command, node],
          environment: {},
          isElsewhere: world.isElsewhere,
        }),
        audit: openAuditLog(folder),
        isReadOnly,
        now: Date.now,
        steps: world.steps,
      });
      runners.push(runner);
      return runner;
    },
    journal: () => listJournalFiles(folder)[0] ?? '',
    entries: () => readJournal(listJournalFiles(folder)[0] ?? '')?.entries ?? [],
    audit: () =>
      readFileSync(path.join(folder, 'audit.jsonl'), 'utf8')
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line)),
    async remove() {
      const closed = Promise.all(runners.map((runner) => runner.close()));
      await vi.advanceTimersByTimeAsync(10_000);
      await closed;
      vi.useRealTimers();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

export function runOf(runner: RunDriver): RunProgress {
  const view = runner.getState();
  if (view.kind !== 'ours' && view.kind !== 'theirs') throw new Error(`no run: ${JSON.stringify(view)}`);
  if (view.run === null) throw new Error('no run of theirs');
  return view.run;
}

export const stateOf = (runner: RunDriver): RunState => runOf(runner).state;

/** A user who confirms whatever is asked, and has tried again what has failed. */
export function attend(runner: RunDriver): void {
  const view = runner.getState();
  if (view.kind !== 'ours') return;
  const { state } = view.run;
  const turn = getCurrentStep(state);
  if (state.phase === 'confirming' && turn) runner.confirm(state.ticket, getConfirmationWord(turn.node, state.plan));
  if (state.phase === 'paused') runner.resume();
  if (state.phase !== 'failed') return;
  const [first] = listAvailableChoices(state);
  if (first) runner.choose(first);
}

/** Lets the time go by, with the user at hand, until the run has ended or nobody waits any longer. */
export async function attendToEnd(runner: RunDriver, maxMs = 600_000): Promise<void> {
  for (let past = 0; past < maxMs; past += 100) {
    attend(runner);
    await vi.advanceTimersByTimeAsync(100);
    const view = runner.getState();
    if (view.kind === 'ours' && view.run.state.phase === 'ended' && view.run.report !== null) return;
  }
}

/** Until the run is in this phase. */
export async function until(runner: RunDriver, phase: RunState['phase'], maxMs = 60_000): Promise<RunState> {
  for (let past = 0; past < maxMs; past += 100) {
    const view = runner.getState();
    if (view.kind === 'ours' && view.run.state.phase === phase) return view.run.state;
    await vi.advanceTimersByTimeAsync(100);
  }
  throw new Error(`never ${phase}: ${JSON.stringify(runner.getState()).slice(0, 300)}`);
}
