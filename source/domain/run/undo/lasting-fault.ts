import { listDecisiveDifferences } from '../../comparison/findings.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import type { RunState } from '../types.ts';
import { hasRebooted } from '../verify/health.ts';
import { isUnread } from './move-back.ts';
import { withGoBack } from './undo-state.ts';

// A fault that outlasts a rollback shows that the version is not its cause. The run remembers that, because the fault may end later.

/** Call it when the user chooses a rollback. */
export function withCauseToUndo(state: RunState): RunState {
  const causeKey = state.diagnosis?.cause?.key;
  return causeKey === undefined ? state : { ...state, undo: { ...state.undo, causeKey } };
}

function isBackFromRollback(state: RunState): boolean {
  const { before, observation, direction } = getCurrentStep(state)?.nodeState ?? {};
  if (state.step?.action !== 'rollback' || !before || !observation) return false;
  return observation.version === direction?.to && hasRebooted(before, observation) === true;
}

/** Whether the doctor finds on the old version what it found before the rollback. */
export function hasSameCauseAfterRollback(state: RunState): boolean {
  const { key, nodes = [] } = state.diagnosis?.cause ?? {};
  const isHere = nodes.length === 0 || nodes.includes(getCurrentStep(state)?.node.name ?? '');
  return key !== undefined && key === state.undo?.causeKey && isHere && isBackFromRollback(state);
}

function isBrokenAfterRollback(state: RunState): boolean {
  const { state: how, comparison } = getCurrentStep(state)?.nodeState.observation?.workloads ?? {};
  return how === 'broken' && !listDecisiveDifferences(comparison).every(isUnread) && isBackFromRollback(state);
}

/** Call it after each observation and diagnosis. */
export function withLastingFault(state: RunState): RunState {
  const nodes = state.undo?.nodes;
  const hasStayed = nodes?.plan && (isBrokenAfterRollback(state) || hasSameCauseAfterRollback(state));
  return hasStayed ? withGoBack(state, { ...nodes, hasFaultStayed: true }) : state;
}
