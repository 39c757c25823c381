import { getAction } from '../../domain/advice/actions.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { KeyChoice } from '../../domain/base/frame.ts';
import { findMuteBlocker } from '../../domain/incidents/muting.ts';
import { parseWorkloadKey } from '../../domain/kubernetes/workload.ts';
import type { Explanation, LeadApp } from '../../domain/problems/explain/explanation.ts';
import type { ShownExplanation } from '../core/shown-explanation.ts';
import { describeFix } from '../doctor/describe-fix.ts';
import { canRunStep, listStepsToRun } from '../doctor/fix.ts';
import { toKeyChoice } from '../text/frame-lines.ts';
import { findTextToCopy } from './explanation-keys.ts';

export interface ChoiceKeys {
  /** Null if the repair is not allowed now. Like the next, it is also null if the user has given that key away. */
  readonly fixKey: string | null;
  readonly muteKey: string | null;
}

function listRepairChoices({ advice, problem }: ShownExplanation, keys: ChoiceKeys): readonly KeyChoice[] {
  const [first, ...others] = listStepsToRun(advice.steps);
  if (!first || keys.fixKey === null) return [];
  const { goal, cost } = describeFix(first, others.length + 1);
  return [toKeyChoice(keys.fixKey, goal, cost, !problem.remedy?.isCauseUnknown && !getAction(first).needsDecision)];
}

/** A repair shows its own command before it runs. */
export function isLeftToRepair({ advice, isQuorumLost }: ShownExplanation, { fixKey }: ChoiceKeys): boolean {
  const [first] = advice.steps;
  if (first?.action === 'restore') return isQuorumLost === true;
  return first !== undefined && canRunStep(first) && fixKey !== null;
}

function toAppChoice({ app, isCause }: LeadApp): KeyChoice {
  const goal = isCause ? `look at ${parseWorkloadKey(app.key).name}` : 'see the failing apps';
  return toKeyChoice(keyLabel('apps', 'p'), goal, isCause ? 'its pods, events and logs' : '');
}

function toRunChoice(nodeToUncordon: string | undefined): KeyChoice {
  const cost = nodeToUncordon ? `there you can uncordon ${nodeToUncordon}` : 'asks before it goes on';
  return toKeyChoice(keyLabel('upgrade', 'u'), 'open the run', cost, true);
}

function listAccessChoices({ accessFailure }: Explanation): readonly KeyChoice[] {
  const retry = toKeyChoice(keyLabel('refresh', 'r'), 'try again now');
  if (accessFailure?.kind !== 'certificate-expired') return [retry];
  return [
    toKeyChoice(keyLabel('renew-certificate', 'N'), 'show the command', 'with this cluster’s paths', true),
    retry,
  ];
}

/** Talos' community cannot help with the user's own application. */
const needsHelp = ({ problem: { remedy }, lead }: Explanation): boolean =>
  (remedy === null || remedy.isCauseUnknown === true) && !lead?.isCause;

/** The most useful comes first. */
export function listExplanationChoices(explanation: ShownExplanation, keys: ChoiceKeys): readonly KeyChoice[] {
  const { problem, lead, hasUnfinishedRun, nodeToUncordon, isQuorumLost } = explanation;
  if (explanation.accessFailure) return listAccessChoices(explanation);
  if (problem.subject.kind === 'run') return [toRunChoice(nodeToUncordon)];
  const repairs = listRepairChoices(explanation, keys);
  const choices = nodeToUncordon ? [toRunChoice(nodeToUncordon), ...repairs] : [...repairs];
  const toCopy = findTextToCopy(explanation);
  if (toCopy && !isLeftToRepair(explanation, keys))
    choices.push(toKeyChoice(keyLabel('copy', 'y'), `copy the ${toCopy.kind}`));
  if (lead?.isCause) choices.push(toAppChoice(lead));
  if (isQuorumLost)
    choices.push(
      toKeyChoice(keyLabel('restore', 'V'), 'restore a snapshot', 'only if those members are gone for good'),
    );
  if (hasUnfinishedRun && !nodeToUncordon) choices.push(toRunChoice(nodeToUncordon));
  if (keys.muteKey !== null && findMuteBlocker(problem, false) === null)
    choices.push(toKeyChoice(keys.muteKey, 'mute', 'until it ends or gets worse'));
  if (lead && !lead.isCause) choices.push(toAppChoice(lead));
  if (needsHelp(explanation))
    choices.push(toKeyChoice(keyLabel('share', 'H'), 'ask for help', 'writes a report that you can paste'));
  return choices.map((choice, index) => (index === 0 ? choice : { ...choice, isRecommended: false }));
}
