import { describeRunLeftovers } from '../../domain/run/left-running.ts';
import { getCurrentStep } from '../../domain/run/turn.ts';
import type { RunEvent, RunPlan, RunUserChoice } from '../../domain/run/types.ts';
import type { Audit } from '../audit.ts';
import { beginRun, findNewRunBlocker, type Held, type RunPlace, resumeOrWatchRun, toRunView } from './current-run.ts';
import { unfinishedRun } from './find-run.ts';
import type { EffectHandlers } from './hands.ts';
import { type RunLimits, type RunTools, realSteps, runLimits, type Steps } from './run-tools.ts';
import type { Publisher, RunView } from './run-view.ts';
import type { Session } from './session.ts';

function createPublisher(view: () => RunView, everyMs: number): Publisher {
  const listeners = new Set<() => void>();
  let state: RunView = { kind: 'looking' };
  let isStopped = false;
  let timer: NodeJS.Timeout | undefined;
  const now = (): void => {
    clearTimeout(timer);
    timer = undefined;
    state = view();
    for (const listener of listeners) listener();
  };
  return {
    getState: () => state,
    subscribe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    now,
    soon() {
      if (isStopped) return;
      timer ??= setTimeout(now, everyMs);
    },
    stop() {
      isStopped = true;
      clearTimeout(timer);
      listeners.clear();
    },
  };
}

interface RunnerOptions {
  /** This folder holds the journals, locks and reports. */
  readonly stateFolder: string;
  readonly handlers: EffectHandlers;
  readonly stepCommandOf: RunTools['stepCommandOf'];
  readonly audit: Audit;
  /** In read-only mode, nothing is started and unfinished runs are only shown. */
  readonly isReadOnly: boolean;
  /** Returns the time in ms since the epoch. */
  readonly now: () => number;
  readonly limits?: Partial<RunLimits>;
  readonly steps?: Steps;
}

/** Starts, resumes or watches the run of one cluster. */
export interface RunDriver {
  getState(): RunView;
  subscribe(listener: () => void): () => void;
  /** Resumes the unfinished run of this cluster, or only shows it if another talos-tui holds the lock. */
  open(clusterId: string): void;
  /** Returns the reason the run cannot start, or null if it started. */
  begin(plan: RunPlan): string | null;
  /** Returns true if the typed text confirms the question with this ticket. */
  confirm(ticket: number, typed: string): boolean;
  choose(choice: RunUserChoice): void;
  pause(): void;
  resume(): void;
  /** Returns a sentence that says where the support bundle is, or why there is none. */
  collectSupport(): Promise<string>;
  /** Closes an ended run. */
  dismiss(): void;
  /** Returns one sentence for each thing that would continue on its own if the program exited now. */
  leftRunning(): readonly string[];
  /** Describes this cluster's unfinished run, or returns null. It matches by name while the ID is unknown. */
  unfinished(clusterName: string, clusterId: string | null): string | null;
  /** Signals that a node has changed, so that it is observed at once if it is the current node. */
  nudge(address: string): void;
  /** Stops watching. Steps that are running on nodes continue on their own. */
  close(): Promise<void>;
}

export function createRunner(options: RunnerOptions): RunDriver {
  const { stateFolder } = options;
  const limits = { ...runLimits, ...options.limits };
  const tools: RunTools = { ...options, steps: options.steps ?? realSteps, limits };
  let held: Held = { kind: 'looking' };
  const publisher = createPublisher(() => toRunView(held), limits.publish);
  const support = new AbortController();
  const hold = (next: Held): void => {
    held = next;
    publisher.now();
  };
  const { isReadOnly } = options;
  const place: RunPlace = { tools, stateFolder, publisher, hold, isReadOnly };
  const ours = (): Session | null => (held.kind === 'ours' ? held.session : null);

  /** Dispatches an event for the current node. Returns false if there is no such node. */
  function dispatchForNode(event: (address: string) => RunEvent): boolean {
    const session = ours();
    const address = session ? getCurrentStep(session.state())?.node.address : undefined;
    return session !== null && address !== undefined && session.say(event(address));
  }

  return {
    getState: publisher.getState,
    subscribe: publisher.subscribe,
    open(clusterId) {
      if (held.kind !== 'ours' && held.kind !== 'theirs') resumeOrWatchRun(place, clusterId);
    },
    begin(plan) {
      const blocker = isReadOnly ? 'read only: nothing is changed' : findNewRunBlocker(held);
      if (blocker !== null) return blocker;
      const before = held;
      const problem = beginRun(place, plan);
      if (problem !== null) {
        // The run that is in the way is loaded, so that the user can see it.
        if (before.kind !== 'ours' && before.kind !== 'theirs') resumeOrWatchRun(place, plan.clusterId);
        return problem;
      }
      letGo(before);
      return null;
    },
    confirm(ticket, typed) {
      const state = ours()?.state();
      if (state?.phase !== 'confirming' || state.ticket !== ticket) return false;
      return dispatchForNode((address) => ({ type: 'confirmed', ticket, address, typed }));
    },
    choose: (choice) => void dispatchForNode((address) => ({ type: 'chosen', address, choice })),
    pause: () => void ours()?.say({ type: 'paused' }),
    resume: () => void ours()?.say({ type: 'continued' }),
    async collectSupport() {
      const state = ours()?.state();
      const node = state && (getCurrentStep(state)?.node ?? state.plan.nodes.at(-1));
      return node ? options.handlers.collectSupport(node, support.signal) : 'No run yet.';
    },
    dismiss() {
      if ((held.kind !== 'ours' && held.kind !== 'theirs') || findNewRunBlocker(held) !== null) return;
      letGo(held);
      hold({ kind: 'none' });
    },
    leftRunning() {
      const state = ours()?.state();
      return state ? describeRunLeftovers(state) : [];
    },
    unfinished: (clusterName, clusterId) => unfinishedRun(stateFolder, clusterName, clusterId),
    nudge: (address) => ours()?.nudge(address),
    async close() {
      publisher.stop();
      support.abort();
      if (held.kind === 'theirs') held.viewer.close();
      await ours()?.close();
    },
  };
}

function letGo(held: Held): void {
  if (held.kind === 'theirs') held.viewer.close();
  if (held.kind === 'ours') void held.session.close();
}
