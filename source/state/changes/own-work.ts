import { isActionInProgress } from '../../domain/actions/machine.ts';
import type { ActionState } from '../../domain/actions/types.ts';
import { isDownAfterTask } from '../../domain/run/kinds.ts';
import { getCurrentStep } from '../../domain/run/turn.ts';
import type { RunView } from '../run/run-view.ts';
import type { WhatToDo } from './tell-changes.ts';

interface Source<S> {
  getState(): S;
  subscribe(listener: () => void): () => void;
}

export interface OwnWorkOptions {
  /** This is null if runs are not available. */
  readonly run: Source<RunView> | null;
  /** This is null if actions are not available. */
  readonly actions: Source<ActionState | null> | null;
  /** Returns the time in ms since the epoch. */
  readonly now: () => number;
}

type Work = readonly [address: string, staysDown: boolean];

interface Touched {
  readonly staysDown: boolean;
  /** This is null while the operation is in progress. */
  readonly endedAt: number | null;
}

/** A node should be healthy again this long after an operation ends. */
const graceMs = 60_000;

function ofRun(view: RunView | undefined): readonly Work[] {
  const state = view && 'run' in view ? view.run?.state : undefined;
  const turn = state?.phase === 'ended' ? null : state && getCurrentStep(state);
  return state && turn && turn.own.starts > 0 ? [[turn.node.address, isDownAfterTask(turn.task)]] : [];
}

function ofActions(state: ActionState | null): readonly Work[] {
  const step = state?.plan.steps[state.at];
  if (!state || !step || !isActionInProgress(state)) return [];
  return [step.address, step.about].flatMap((address) => (address === null ? [] : [[address, false]]));
}

/**
 * Tracks the changes that the user caused here, such as reboots, upgrades and service restarts. The returned function
 * takes a node's address or "etcd", and returns null if the user did not cause the change.
 */
export function followOwnWork({ run, actions, now }: OwnWorkOptions) {
  const touched = new Map<string, Touched>();
  const update = (): void => {
    const current = new Map([...ofRun(run?.getState()), ...ofActions(actions?.getState() ?? null)]);
    for (const [address, staysDown] of current) touched.set(address, { staysDown, endedAt: null });
    for (const [address, one] of touched) {
      if (!current.has(address) && one.endedAt === null) touched.set(address, { ...one, endedAt: now() });
    }
  };
  update();
  const unsubscribe = [run?.subscribe(update), actions?.subscribe(update)];

  const isRecent = ({ endedAt }: Touched): boolean => endedAt === null || now() - endedAt < graceMs;
  return {
    decideReport(key: string): Exclude<WhatToDo, 'tell'> | null {
      const own = key === 'etcd' ? [...touched.values()] : [touched.get(key)].filter((one) => one !== undefined);
      const recent = own.filter(isRecent);
      if (recent.length === 0) return null;
      return recent.some(({ staysDown }) => staysDown) ? 'drop' : 'wait';
    },
    stop(): void {
      for (const end of unsubscribe) end?.();
    },
  };
}
