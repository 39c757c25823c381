import { formatNameList } from '../../base/count-text.ts';
import { secondMs } from '../../base/duration.ts';
import { getPatternKey } from '../../logs/pattern-key.ts';
import type { RunEvent, RunEventOfType, RunState, RunTransition, StopCause, StopDiagnosis } from '../types.ts';
import { withLastingFault } from '../undo/lasting-fault.ts';
import { hasJustMovedBack, listStoppingDifferences } from '../undo/move-back.ts';

/** A fault that comes and goes stays away for less than this. */
export const calmTimeMs = 45 * secondMs;

/** Nothing is wrong in a pause that only the user wants. */
export const needsDiagnosis = (state: RunState): boolean =>
  state.phase === 'failed' ||
  (state.phase === 'paused' &&
    (state.disturbances.length > 0 || listStoppingDifferences(state).length > 0 || hasJustMovedBack(state)));

export const isAwaitingDiagnosis = (state: RunState): boolean => needsDiagnosis(state) && !state.diagnosis;

export const isSameStop = (before: RunState, now: RunState): boolean =>
  needsDiagnosis(before) && needsDiagnosis(now) && before.at === now.at && before.ticket === now.ticket;

export const pendingDiagnosis: StopDiagnosis = { cause: null, remedy: null, status: 'checking', blockers: [] };

export function withDiagnosed(state: RunState, { ticket, diagnosis }: RunEventOfType<'diagnosed'>): RunState {
  if (!needsDiagnosis(state) || ticket !== state.ticket) return state;
  // Only a finished check ends a cause. The user may choose a rollback before that.
  const cause = diagnosis.cause ?? ((diagnosis.status === 'checking' && state.diagnosis?.cause) || null);
  return withLastingFault({ ...state, diagnosis: { ...diagnosis, cause } });
}

/** A diagnosis ends with its stop. After a choice, the remedy is checked again; after a resume, the cause too. */
export function withCurrentDiagnosis(before: RunState, event: RunEvent, next: RunTransition): RunTransition {
  const { diagnosis } = next.state;
  if (!diagnosis || (isSameStop(before, next.state) && event.type !== 'resumed' && event.type !== 'chosen'))
    return next;
  const cause = event.type === 'chosen' ? diagnosis.cause : null;
  const kept = isSameStop(before, next.state) ? { ...diagnosis, ...pendingDiagnosis, cause } : undefined;
  return { ...next, state: { ...next.state, diagnosis: kept } };
}

/**
 * The nodes that may have stopped the run and are still starting. The checks alone would let it go on.
 * A disturbance that names no node may be about any but the current one.
 */
export function listAwaitedStarts(
  { disturbances, plan, at }: RunState,
  { starting = [] }: Pick<StopDiagnosis, 'starting'> = {},
): readonly string[] {
  const mayHaveDisturbed = (name: string): boolean =>
    disturbances.some(({ node }) => (node === null ? name !== plan.nodes[at]?.name : node === name));
  return starting.filter(mayHaveDisturbed);
}

/** Ages and counts change with every reading, and are no news. */
export const getDiagnosisKey = ({ cause, crash, blockers, ...rest }: StopDiagnosis): string =>
  JSON.stringify([
    [
      rest.remedy,
      rest.status,
      rest.hadUnrelatedCause,
      rest.starting,
      rest.leaseHolder && [rest.leaseHolder.identity, rest.leaseHolder.node],
      cause?.key,
      cause?.nodes,
      cause?.error !== undefined,
    ],
    [cause?.cure ?? '', crash?.error ?? '', ...blockers].map((text) => getPatternKey(text)),
  ]);

export const formatCause = ({ nodes, text }: StopCause): string =>
  nodes.length === 0 ? text : `${formatNameList(nodes)}: ${text}`;

export const formatCrash = ({ pod, error }: NonNullable<StopDiagnosis['crash']>): string =>
  `the log of ${pod} ends with: ${error}`;
