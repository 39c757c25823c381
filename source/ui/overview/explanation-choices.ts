import type { Explanation, LeadApp } from '../../domain/answer/explanation.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { KeyChoice } from '../../domain/base/frame.ts';
import type { FindingFix } from '../../domain/doctor/finding.ts';
import { findMuteBlocker } from '../../domain/incidents/muting.ts';
import { parseWorkloadKey } from '../../domain/kubernetes/workload.ts';
import { findTextToCopy } from './explanation-keys.ts';

export interface ChoiceKeys {
  /** Null if the repair is not allowed now. Like the next, it is also null if the user has given that key away. */
  readonly fixKey: string | null;
  readonly muteKey: string | null;
  readonly getNodeName: (address: string) => string;
}

const toChoice = (key: string, goal: string, cost = '', isRecommended = false): KeyChoice => ({
  key,
  goal,
  cost,
  isRecommended,
});

function describeFix(
  fix: FindingFix,
  node: string,
  { getNodeName }: ChoiceKeys,
): readonly [goal: string, cost: string] {
  switch (fix.action) {
    case 'restart':
      return [`restart ${fix.service}`, 'asks first'];
    case 'defragment': {
      const names = fix.addresses?.map(getNodeName) ?? [node];
      if (names.length === 1) return [`defragment ${names[0]}`, 'asks first'];
      return [`defragment ${pluralize(names.length, 'member')}`, 'one at a time; asks first'];
    }
    case 'disarm':
      return ['disarm the alarm', 'asks first'];
    case 'delete node':
      return [`delete the Node ${fix.name}`, 'asks first'];
    case 'clean up':
      return [`clean up ${fix.name}`, 'asks first'];
    case 'renew':
      return ['renew the certificate', 'asks first'];
    case 'reboot':
      return [`reboot ${node}`, 'shows the checks first'];
    case 'force reboot':
      return ['force the reboot', 'skips the shutdown; shows the checks first'];
    case 'wipe':
      return ['wipe EPHEMERAL', 'deletes its local data; shows the checks first'];
    case 'upgrade':
      return [`upgrade ${node}`, 'opens the plan'];
  }
}

/** These lose data, or help only with the right image, so the user must weigh them. */
const unrecommendedActions: readonly FindingFix['action'][] = ['wipe', 'force reboot', 'upgrade'];

function listRepairChoices(explanation: Explanation, keys: ChoiceKeys): readonly KeyChoice[] {
  const { fix, isCauseUnknown } = explanation.problem.remedy ?? {};
  if (!fix || keys.fixKey === null) return [];
  const [goal, cost] = describeFix(fix, explanation.host ? keys.getNodeName(explanation.host) : '', keys);
  return [toChoice(keys.fixKey, goal, cost, !isCauseUnknown && !unrecommendedActions.includes(fix.action))];
}

function toAppChoice({ app, isCause }: LeadApp): KeyChoice {
  const goal = isCause ? `look at ${parseWorkloadKey(app.key).name}` : 'see the failing apps';
  return toChoice(keyLabel('apps', 'p'), goal, isCause ? 'its pods, events and logs' : '');
}

function toRunChoice(nodeToUncordon: string | undefined): KeyChoice {
  const key = keyLabel('upgrade', 'u');
  if (!nodeToUncordon) return toChoice(key, 'open the run', 'asks before it goes on', true);
  return toChoice(key, `uncordon ${nodeToUncordon}`, 'opens the run, which checks it first', true);
}

function listAccessChoices({ accessFailure }: Explanation): readonly KeyChoice[] {
  const retry = toChoice(keyLabel('refresh', 'r'), 'try again now');
  if (accessFailure?.kind !== 'certificate-expired') return [retry];
  return [toChoice(keyLabel('renew-certificate', 'N'), 'show the command', 'with this cluster’s paths', true), retry];
}

/** Talos' community cannot help with the user's own application. */
const needsHelp = ({ problem: { remedy }, lead }: Explanation): boolean =>
  (remedy === null || remedy.isCauseUnknown === true) && !lead?.isCause;

/** The most useful comes first. */
export function listExplanationChoices(explanation: Explanation, keys: ChoiceKeys): readonly KeyChoice[] {
  const { problem, lead, hasUnfinishedRun, nodeToUncordon, isQuorumLost } = explanation;
  if (explanation.accessFailure) return listAccessChoices(explanation);
  if (problem.subject.kind === 'run') return [toRunChoice(nodeToUncordon)];
  const repairs = listRepairChoices(explanation, keys);
  const choices = nodeToUncordon ? [toRunChoice(nodeToUncordon), ...repairs] : [...repairs];
  const toCopy = findTextToCopy(explanation);
  if (toCopy && repairs.length === 0) choices.push(toChoice(keyLabel('copy', 'y'), `copy the ${toCopy.kind}`));
  if (lead?.isCause) choices.push(toAppChoice(lead));
  if (isQuorumLost)
    choices.push(toChoice(keyLabel('restore', 'V'), 'restore a backup', 'only if those members are gone for good'));
  if (hasUnfinishedRun && !nodeToUncordon) choices.push(toRunChoice(nodeToUncordon));
  if (keys.muteKey !== null && findMuteBlocker(problem, false) === null)
    choices.push(toChoice(keys.muteKey, 'mute', 'until it ends or gets worse'));
  if (lead && !lead.isCause) choices.push(toAppChoice(lead));
  if (needsHelp(explanation))
    choices.push(toChoice(keyLabel('share', 'H'), 'ask for help', 'writes a report that you can paste'));
  return choices.map((choice, index) => (index === 0 ? choice : { ...choice, isRecommended: false }));
}
