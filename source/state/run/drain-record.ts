import { hasTemporaryChanges, noTemporaryChanges } from '../../domain/drain/temporary-changes.ts';
import { listChangesToUndo } from '../../domain/run/drain/moved-pods.ts';
import { isRunDrainingNode } from '../../domain/run/preflight/leftovers.ts';
import { AppError } from '../../text/errors.ts';
import type { ChangeRecord } from '../drain/change-keeper.ts';
import type { EffectContext } from './effect-context.ts';

type RecordContext = Pick<EffectContext, 'state' | 'dispatch'>;

/** Keeps a drain's temporary changes in the journal. */
export const createJournalRecord = ({ state, dispatch }: RecordContext): ChangeRecord => ({
  get: () => state().temporary ?? noTemporaryChanges,
  set(changes) {
    dispatch({ type: 'temporary changes', changes });
    if (state().temporary !== changes) throw new AppError('other', 'the journal cannot be written');
  },
});

/** Undoes what a drain that has ended no longer needs. Returns null, or says what is left. */
export async function undoTemporaryChanges(
  context: RecordContext & Pick<EffectContext, 'tools'>,
  signal: AbortSignal,
): Promise<string | null> {
  const changes = listChangesToUndo(context.state());
  if (!hasTemporaryChanges(changes)) return null;
  return context.tools.handlers.undoChanges(createJournalRecord(context), changes, signal);
}

/** A resumed drain and a report undo them by themselves. */
export function undoAfterResume(context: RecordContext & Pick<EffectContext, 'tools' | 'tasks' | 'showMessage'>): void {
  const run = context.state();
  if (run.phase === 'ended' || isRunDrainingNode(run) || !hasTemporaryChanges(run.temporary)) return;
  context.tasks.begin(
    'undo',
    ({ step }) => step?.ticket === run.step?.ticket,
    async (signal) => {
      const left = await undoTemporaryChanges(context, signal);
      if (left !== null && !signal.aborted) context.showMessage(left);
    },
  );
}
