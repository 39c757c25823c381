import { isActionInProgress } from '../../domain/actions/state-machine.ts';
import type { ActionState } from '../../domain/actions/types.ts';
import type { OwnWork } from '../../domain/incidents/decide-message.ts';
import { isDownAfterTask } from '../../domain/run/kinds.ts';
import { getCurrentStep } from '../../domain/run/machine/transitions.ts';
import type { DataSource } from '../data-source.ts';
import type { RunView } from '../run/run-view.ts';

export interface OwnWorkOptions {
  /** Null if runs are not available. */
  readonly run: DataSource<RunView> | null;
  /** Null if actions are not available. */
  readonly actions: DataSource<ActionState | null> | null;
  /** Returns the time on the monotonic clock. */
  readonly now: () => number;
}

type NodeOperation = readonly [address: string, staysDown: boolean];

interface AffectedNode {
  readonly staysDown: boolean;
  /** Null while the operation is in progress. */
  readonly endedAt: number | null;
}

/** A node should be healthy again this long after an operation ends. */
const recoveryGraceMs = 60_000;

function listRunOperations(view: RunView | undefined): readonly NodeOperation[] {
  const state = view && 'run' in view ? view.run?.state : undefined;
  const turn = state?.phase === 'ended' ? null : state && getCurrentStep(state);
  return state && turn && turn.nodeState.starts > 0 ? [[turn.node.address, isDownAfterTask(turn.task)]] : [];
}

function listActionOperations(state: ActionState | null): readonly NodeOperation[] {
  const step = state?.plan.steps[state.at];
  if (!state || !step || !isActionInProgress(state)) return [];
  return [step.address, step.about].flatMap((address) => (address === null ? [] : [[address, false]]));
}

/** Tracks the user's work here, such as reboots, upgrades and service restarts. */
export function trackOwnWork({ run, actions, now }: OwnWorkOptions) {
  const affected = new Map<string, AffectedNode>();
  const update = (): void => {
    const current = new Map([
      ...listRunOperations(run?.getState()),
      ...listActionOperations(actions?.getState() ?? null),
    ]);
    for (const [address, staysDown] of current) affected.set(address, { staysDown, endedAt: null });
    for (const [address, node] of affected) {
      if (!current.has(address) && node.endedAt === null) affected.set(address, { ...node, endedAt: now() });
    }
  };
  update();
  const unsubscribe = [run?.subscribe(update), actions?.subscribe(update)];

  const isRecent = ({ endedAt }: AffectedNode): boolean => endedAt === null || now() - endedAt < recoveryGraceMs;
  return {
    /** Takes a node's address, or null for any node. */
    find(address: string | null): OwnWork | null {
      const own =
        address === null ? [...affected.values()] : [affected.get(address)].filter((node) => node !== undefined);
      const recent = own.filter(isRecent);
      if (recent.length === 0) return null;
      return recent.some(({ staysDown }) => staysDown) ? 'lasting' : 'passing';
    },
    stop(): void {
      for (const end of unsubscribe) end?.();
    },
  };
}
