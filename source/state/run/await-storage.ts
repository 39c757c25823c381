import { awaitedFor, reducedObstacles, type StorageAnswer } from '../../domain/run/storage-wait.ts';
import { turnOf } from '../../domain/run/turn.ts';
import type { RunEvent, RunState } from '../../domain/run/types.ts';
import { type Obstacle, obstacleSummary, type StatusMarks } from '../../domain/storage/obstacles.ts';
import { whyFailed } from '../../text/file-words.ts';
import { pause } from '../pause.ts';
import { type EffectContext, nodeOf, type Of } from './effect-context.ts';

export const betweenReadsMs = 5000;
/** Longhorn starts to rebuild a lost replica after 10 minutes, and Ceph after 30 at most. */
const stallMinutes = 30;

/** Every reading also ends the overrides whose obstacle has gone. */
export async function readRunStorage(
  { tools, state, answer }: EffectContext,
  signal: AbortSignal,
): Promise<StorageAnswer> {
  const node = turnOf(state())?.node ?? nodeOf(state(), '');
  const read = await tools.hands.readStorage(node, signal).catch((error: unknown) => ({ problem: whyFailed(error) }));
  const reduced = signal.aborted ? [] : reducedObstacles(state(), read);
  if (reduced.length > 0) answer({ type: 'storage improved', reduced });
  return read;
}

/** Progress changes only the messages, and is not worth a line in the journal. */
const keysOf = (obstacles: readonly Obstacle[]): string =>
  JSON.stringify(obstacles.map(({ key, extent }) => [key, extent]).toSorted());

/** @returns the event that ends the wait; it means nothing once the signal is aborted */
async function waitUntilWhole(context: EffectContext, ticket: number, signal: AbortSignal): Promise<RunEvent> {
  const { tell } = context.teller(signal);
  let marks: StatusMarks = new Map();
  let last: readonly Obstacle[] = [];
  // Counted in pauses, so that a computer that was suspended does not give up at once.
  let stalledMs = 0;
  tell('checking the storage');
  while (stalledMs < stallMinutes * 60_000 && !signal.aborted) {
    const told = await readRunStorage(context, signal);
    if (signal.aborted) break;
    const { awaited, marks: next } = awaitedFor(context.state(), told, marks);
    if (awaited.length === 0) return { type: 'storage whole', ticket };
    tell(obstacleSummary(awaited));
    if (keysOf(awaited) !== keysOf(last)) context.answer({ type: 'storage awaited', ticket, awaited });
    stalledMs = JSON.stringify(awaited) === JSON.stringify(last) ? stalledMs + betweenReadsMs : 0;
    [marks, last] = [next, awaited];
    await pause(betweenReadsMs, signal);
  }
  return {
    type: 'gate failed',
    ticket,
    reason: `no progress for ${stallMinutes} min: ${obstacleSummary(last)}`,
  };
}

/** Reads the storage systems until nothing speaks against the current node. Pauses the run if nothing changes for long. */
export function awaitStorage(context: EffectContext, { ticket }: Of<'await storage'>): void {
  const isWanted = (now: RunState): boolean => now.phase === 'between' && now.ticket === ticket;
  context.tasks.begin('question', isWanted, async (signal) => {
    const event = await waitUntilWhole(context, ticket, signal);
    if (!signal.aborted) context.answer(event);
  });
}
