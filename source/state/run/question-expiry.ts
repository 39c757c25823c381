import { getCurrentStep } from '../../domain/run/machine/transitions.ts';
import type { RunState } from '../../domain/run/types.ts';
import { abortableDelay } from '../pause.ts';
import type { EffectContext } from './effect-context.ts';

/** Timers may stand still while the computer sleeps, so the clock is read this often. */
const checkIntervalMs = 1000;

/** Expires a question after a while, so that the user cannot confirm a step on the basis of old checks. */
export function createQuestionExpiry({ tools, tasks, state, dispatch }: EffectContext) {
  const { now, limits } = tools;
  const limit = limits.question;
  let asked: { readonly ticket: number; readonly endAt: number } | null = null;
  const isConfirming = ({ phase, ticket }: RunState): boolean => phase === 'confirming' && asked?.ticket === ticket;

  function end(): void {
    const name = getCurrentStep(state())?.node.name ?? '';
    const text = `${name} was checked more than ${Math.round(limit / 60_000)} min ago and must be checked again`;
    dispatch({ type: 'disturbed', reasons: [{ key: 'question expired', node: null, text }] });
  }

  return {
    begin(ticket: number): void {
      const endAt = now() + limit;
      asked = { ticket, endAt };
      tasks.begin(
        'question age',
        (run) => run.phase === 'confirming' && run.ticket === ticket,
        async (signal) => {
          while (now() < endAt && !signal.aborted)
            await abortableDelay(Math.min(checkIntervalMs, endAt - now()), signal);
          if (!signal.aborted && isConfirming(state())) end();
        },
      );
    },
    /** Withdraws the open question if it is too old. Returns true if it did. */
    endIfExpired(): boolean {
      if (asked === null || !isConfirming(state()) || now() < asked.endAt) return false;
      end();
      return true;
    },
  };
}
