import { minuteMs } from '../../../domain/base/duration.ts';
import { listUnwipedParts } from '../../../domain/power/node-wipe.ts';
import { isDownAfterTask } from '../../../domain/run/kinds.ts';
import { getCurrentStep } from '../../../domain/run/machine/transitions.ts';
import type { NodeObservation, RunState } from '../../../domain/run/types.ts';
import { hasRebooted, isSuccessfulExit, mayBeUp } from '../../../domain/run/verify/health.ts';
import type { HandlerOptions } from '../effect-handlers.ts';

/** Talos tries for a minute to lock a disk. If that fails, it reboots through the firmware. */
const failedWipeReturnMs = 3 * minuteMs;

type WipeEvidence = Pick<NodeObservation, 'unwiped' | 'hasStayedAway'>;

/** Talos wipes after its API has stopped, and reports no failure. The function reads what shows one afterwards. */
export function createWipeObserver({ client, feed, now, patienceMs }: HandlerOptions) {
  let silence: { readonly ticket: number; readonly since: number } | null = null;

  function watchSilence({ step }: RunState, seen: NodeObservation): WipeEvidence {
    if (!step || seen.answers || mayBeUp(seen) || !(step.isSequenceDone || isSuccessfulExit(step.end))) {
      silence = null;
      return {};
    }
    if (silence?.ticket !== step.ticket) silence = { ticket: step.ticket, since: now() };
    return now() - silence.since >= Math.min(failedWipeReturnMs, patienceMs) ? { hasStayedAway: true } : {};
  }

  return async (run: RunState, address: string, seen: NodeObservation, signal: AbortSignal): Promise<WipeEvidence> => {
    const turn = getCurrentStep(run);
    const before = turn?.nodeState.before;
    if (!turn || !before?.wipeMarks) return {};
    const absence = isDownAfterTask(turn.task) ? watchSilence(run, seen) : {};
    if (before.wipeMarks.length === 0 || !seen.answers || !hasRebooted(before, seen)) return absence;
    const reading = await feed.readFromNodes([address], (nodes, via) => client.read('diskLayout', nodes, via), {
      signal,
    });
    const layout = reading.values.get(address);
    const unwiped = layout && listUnwipedParts(before.wipeMarks, layout);
    return unwiped ? { unwiped } : {};
  };
}
