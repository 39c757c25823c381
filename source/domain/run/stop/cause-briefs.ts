import { joinFirst } from '../../base/count-text.ts';
import { findingRulesByName } from '../../cluster/status/finding-kinds.ts';
import { removedMemberKey } from '../../doctor/etcd/etcd-member.ts';
import { getConditionLabel } from '../overview/condition-text.ts';
import type { StopCause } from '../types.ts';

// Any text of the doctor may quote another program's error, so a headline is made only of each kind's `brief`.

interface CauseSummary {
  /** For the headline. */
  readonly brief: string;
  /** What the doctor's text adds to that. */
  readonly detail: string | null;
  /** The doctor has only the headline's words for it. */
  readonly isRepeat?: boolean;
}

const silenceLabel = getConditionLabel('does not answer');

export function summarizeCause({ kind, key, service, nodes, text, error, kindDetails }: StopCause): CauseSummary {
  const names = joinFirst(nodes, 2);
  const where = nodes.length > 0 ? ` on ${names}` : '';
  if (kind === 'not-responding' && nodes.length > 0) {
    const brief = `${names} ${nodes.length > 1 ? 'are' : 'is'} ${silenceLabel}`;
    return { brief, detail: kindDetails ?? text, isRepeat: text === silenceLabel };
  }
  if (key === removedMemberKey && nodes.length === 1)
    return { brief: `${names} is no longer an etcd member`, detail: null };
  if (service !== undefined && (kind === 'service' || kind === 'extension'))
    return { brief: `${service} is not healthy${where}`, detail: error ? null : text };
  // Older journals do not record the kind.
  const brief = Object.entries(findingRulesByName).find(([name]) => name === kind)?.[1].brief ?? 'a health check fails';
  return { brief: brief + where, detail: kindDetails ?? text, isRepeat: text === brief };
}
