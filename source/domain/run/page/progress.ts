import { pluralize } from '../../base/count-text.ts';
import { getActionParticiple, getRunUnit } from '../kinds.ts';
import { countUnaskedSteps } from '../machine/confirmation.ts';
import { estimateTimeLeft, formatEstimate } from '../overview/estimate.ts';
import { countDoneSteps } from '../overview/run-text.ts';
import type { PageNode, RunPageInput } from './types.ts';

/** Returns e.g. "7 of 30 upgraded" and "about 35 min left". No time is promised while a node is at fault. */
export function describeProgress(input: RunPageInput, nodes: readonly PageNode[], now: number): readonly string[] {
  const { phase, plan } = input.state;
  if (phase === 'ended' || plan.nodes.length === 1) return [];
  const { done, note } = countDoneSteps(input.state);
  const participle = getRunUnit(plan.nodes) === 'step' ? 'steps done' : getActionParticiple(plan.task.kind, plan);
  const count = `${done} of ${plan.nodes.length} ${participle}${note}`;
  const hasFault = nodes.some(({ mark }) => mark === 'faulty' || mark === 'doubtful');
  const leftMs = hasFault ? null : estimateTimeLeft(input, now);
  return leftMs === null ? [count] : [count, `about ${formatEstimate(leftMs)} left`];
}

/** Returns null unless nodes follow without a question. */
export function describeRow({ state, isUserPresent }: RunPageInput): string | null {
  const count = countUnaskedSteps(state, isUserPresent !== false);
  if (count === 0) return null;
  const followers = pluralize(count, state.row ? 'more worker' : 'more node');
  return `${followers} ${count === 1 ? 'follows' : 'follow'} without a question`;
}
