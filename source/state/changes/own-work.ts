import { isUnderWay } from '../../domain/actions/machine.ts';
import type { ActionState } from '../../domain/actions/types.ts';
import { staysAway } from '../../domain/run/kinds.ts';
import { turnOf } from '../../domain/run/turn.ts';
import type { RunView } from '../run/run-view.ts';
import type { WhatToDo } from './tell-changes.ts';

interface Source<S> {
  getState(): S;
  subscribe(listener: () => void): () => void;
}

export interface OwnWorkOptions {
  /** null: there is none. */
  readonly run: Source<RunView> | null;
  /** null: there are none. */
  readonly actions: Source<ActionState | null> | null;
  /** In ms since the epoch. */
  readonly now: () => number;
}

/** What is done to a node: whether it then stays down. */
type Work = readonly [address: string, staysDown: boolean];

interface Touched {
  readonly staysDown: boolean;
  /** null: not yet. */
  readonly endedAt: number | null;
}

/** After that a node should be well again, in ms. */
const graceMs = 60_000;

function ofRun(view: RunView | undefined): readonly Work[] {
  const state = view && 'run' in view ? view.run?.state : undefined;
  const turn = state?.phase === 'ended' ? null : state && turnOf(state);
  return state && turn && turn.own.starts > 0 ? [[turn.node.address, staysAway(turn.task)]] : [];
}

function ofActions(state: ActionState | null): readonly Work[] {
  const step = state?.plan.steps[state.at];
  if (!state || !step || !isUnderWay(state)) return [];
  return [step.address, step.about].flatMap((address) => (address === null ? [] : [[address, false]]));
}

/**
 * Knows which changes the user has caused here: reboots, upgrades, restarted services.
 *
 * @returns asked with the address of a node, or "etcd"; null: it is not the user's work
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
    whatToDo(key: string): Exclude<WhatToDo, 'tell'> | null {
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
