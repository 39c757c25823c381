import type { RunPageInput } from '../page/types.ts';
import type { NodeCondition, RunState, StopCause } from '../types.ts';
import { listStoppingDifferences } from '../undo/move-back.ts';
import type { Stop } from './classify.ts';
import { conditionKey, type StopReason } from './reasons.ts';
import { describeSharedCause, formatPastReason, formatReason, listApps, listFailingApps } from './recorded.ts';

// One fault is often seen several times: by the doctor, by a check, by talosctl and on the node. Keys decide which to show.

const getSilenceKey = (node: string | null): string => `silent ${node}`;

/** Whether the reason is only the run's own view of what the doctor has found. */
function isSymptomOfCause(
  { key, origin, node }: StopReason,
  cause: StopCause,
  { kind }: Stop,
  { failedDrain }: RunState,
): boolean {
  // The page offers to override a failed drain, so it must say what that has left.
  if (origin === 'check') return kind === 'held' && !failedDrain;
  if (key === 'quorum') return cause.kind === 'etcd-quorum';
  if (node === null || !cause.nodes.includes(node)) return false;
  if (origin === 'node' || origin === 'talosctl') return true;
  return cause.kind === 'not-responding' && origin === 'cluster';
}

/** A node that does not respond has lost its etcd member and its readiness too. */
function isSymptomOfSilence({ key, origin, node }: StopReason, { reasons }: Stop): boolean {
  const silenceKey = getSilenceKey(node);
  return origin === 'cluster' && key !== silenceKey && reasons.some((reason) => reason.key === silenceKey);
}

/** In these conditions, the headline or the node's row says all that was seen of the node. */
const evidentConditions: readonly NodeCondition[] = ['rolled back', 'installed, not rebooted'];

function isEvident({ origin, key }: StopReason, { kind, turn }: Stop): boolean {
  const isAboutStep = kind === 'node failed' || kind === 'interrupted';
  const isSighting = origin === 'node' && key !== conditionKey;
  return isAboutStep && isSighting && evidentConditions.includes(turn.nodeState.condition);
}

function isSymptom(reason: StopReason, stop: Stop, state: RunState): boolean {
  if (stop.cause && isSymptomOfCause(reason, stop.cause, stop, state)) return true;
  return isSymptomOfSilence(reason, stop) || isEvident(reason, stop);
}

const maxCauses = 3;

interface StopCauses {
  /** For the page. */
  readonly causes: readonly string[];
  /** What follows from those, and what has no room. */
  readonly symptoms: readonly string[];
}

function countShownCauses({ absence }: Stop, { state }: RunPageInput): number {
  // The causes of further applications would say the same again.
  return absence || listApps(listStoppingDifferences(state)).length > 1 ? 1 : maxCauses;
}

/** @param statedKey - that of the reason which the headline has */
export function describeCauses(stop: Stop, input: RunPageInput, statedKey?: string): StopCauses {
  const telling = stop.reasons.filter((reason) => reason.key !== statedKey && !isSymptom(reason, stop, input.state));
  const shown = telling.slice(0, countShownCauses(stop, input));
  const others = [...stop.reasons.filter((reason) => !shown.includes(reason)), ...stop.earlierReasons];
  const symptoms = others.map((reason) => formatReason(reason, input));
  if (stop.lead === 'recovery') return { causes: shown.map((reason) => formatPastReason(reason, input)), symptoms };
  const listedApps = listFailingApps(input);
  return {
    causes: shown.map((reason) => describeSharedCause(reason, input, listedApps) ?? formatReason(reason, input)),
    symptoms,
  };
}
