import { formatNameList } from '../../domain/base/count-text.ts';
import { minuteMs } from '../../domain/base/duration.ts';
import type { ChangePermit } from '../../domain/cluster/history/change-permit.ts';
import { hasTemporaryChanges } from '../../domain/drain/temporary-changes.ts';
import type { MovedApps, RunNodeRef, RunState } from '../../domain/run/types.ts';
import { assessMovedApps } from '../../domain/run/undo/go-back.ts';
import { listNodesToUncordonFirst, planMoveBack } from '../../domain/run/undo/move-back.ts';
import { describeUncordonFirst } from '../../domain/run/undo/move-back-text.ts';
import { isEmptied } from '../../domain/run/undo/undo-state.ts';
import { explainError } from '../../text/file-text.ts';
import { passGate } from '../change-gate.ts';
import { abortableDelay } from '../pause.ts';
import { createJournalRecord } from './drain-record.ts';
import type { EffectContext, EffectOfType } from './effect-context.ts';

/** A StatefulSet creates its new pod only when the old one is gone. */
const schedulingTimeMs = 5000;

/** Pods that have not started by then need more than a move. */
const maxAppWaitMs = 3 * minuteMs;
const appCheckIntervalMs = 5000;

/** Waits for the applications that the move can help. Returns null if that proves nothing. */
async function awaitMovedApps(
  { tools, state }: EffectContext,
  stopped: RunState,
  notify: (text: string, until: number) => void,
  signal: AbortSignal,
): Promise<MovedApps | null> {
  const until = tools.now() + Math.min(maxAppWaitMs, tools.limits.patience);
  while (!signal.aborted) {
    const found = await tools.handlers.compare(state(), 'start', false, signal).catch(() => null);
    const { apps, awaited } = assessMovedApps(stopped, found, tools.now());
    if (awaited.length === 0 || tools.now() >= until) return apps;
    notify(`waiting for ${formatNameList(awaited)} on the old nodes`, until);
    await abortableDelay(appCheckIntervalMs, signal);
  }
  return null;
}

/** @param stopped - the run as it was when the user confirmed the move */
export function movePodsBack(context: EffectContext, { ticket }: EffectOfType<'move back'>, stopped: RunState): void {
  const { tools, tasks, dispatch, reporter, showMessage } = context;
  const { handlers } = tools;
  const record = createJournalRecord(context);
  const move = planMoveBack(stopped);
  if (!move) return;
  const { from, others } = move;
  const isNeeded = (now: RunState): boolean => now.phase === 'between' && now.ticket === ticket;
  tasks.begin('question', isNeeded, async (signal) => {
    const { notify, done } = reporter(signal);
    const untouched = new Set(
      [...from, ...others].filter((node) => !isEmptied(stopped, node)).map(({ address }) => address),
    );
    // A request that fails may still have set the cordon.
    function cordon(node: RunNodeRef): Promise<string | null> {
      untouched.delete(node.address);
      return handlers.setCordon(node, true, signal);
    }
    async function forEach(nodes: readonly RunNodeRef[], change: (node: RunNodeRef) => Promise<string | null>) {
      let problem: string | null = null;
      for (const node of nodes) if (!signal.aborted) problem ??= await change(node).catch(explainError);
      return problem;
    }
    const recheck = async () =>
      (await forEach(move.uncordon, (node) => handlers.setCordon(node, false, signal))) ??
      handlers.findMoveBlocker(move, signal);
    const takeNewPodsAway = () =>
      hasTemporaryChanges(record.get()) ? handlers.undoChanges(record, record.get(), signal) : null;
    async function uncordon(node: RunNodeRef): Promise<string | null> {
      const problem = await handlers.setCordon(node, false, signal);
      if (problem === null) untouched.add(node.address);
      return problem;
    }
    // All are cordoned first, so that no pod moves from one upgraded node to the next.
    async function send(permit: ChangePermit): Promise<string | null> {
      const cordons = others.length === 0 ? [] : await handlers.readCordons(others, signal);
      const avoided = others.filter((_, index) => cordons[index] === false);
      const problem =
        (await forEach([...from, ...avoided], cordon)) ??
        (await takeNewPodsAway()) ??
        (await forEach(from, (node) => handlers.evict(stopped.plan, node, { permit, notify, record }, signal)));
      if (avoided.length > 0) await abortableDelay(schedulingTimeMs, signal);
      const left = await forEach(avoided, uncordon);
      return problem ?? left;
    }
    const subject = from.map(({ name }) => name).join(', ');
    const end = await passGate(handlers.changeGate, { subject, recheck, send, warn: showMessage }, signal);
    const problem = 'problem' in end ? end.problem : end.result;
    const apps = problem === null ? await awaitMovedApps(context, stopped, notify, signal) : null;
    done();
    if (signal.aborted) return;
    dispatch({ type: 'moved back', ticket, problem, uncordoned: [...untouched], ...(apps && { recovery: apps }) });
  });
}

/** Reads whether the nodes whose pods were moved back are still cordoned. If that is unknown, they are. */
export async function checkEmptiedNodes({ tools, state }: Pick<EffectContext, 'tools' | 'state'>, signal: AbortSignal) {
  const nodes = listNodesToUncordonFirst(state());
  const cordons = nodes.length === 0 ? [] : await tools.handlers.readCordons(nodes, signal).catch(() => []);
  return {
    blocked: nodes.filter((_, index) => cordons[index] !== false).map(describeUncordonFirst),
    uncordoned: nodes.filter((_, index) => cordons[index] === false).map(({ address }) => address),
  };
}
