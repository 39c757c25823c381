import { describePendingRead } from '../../preflight/answers.ts';
import { checkValidations, findAcceptingVersion, isValidating } from '../../preflight/validation.ts';
import { getUpgradeTargets, listVersionChanges, type UpgradeRule } from './check.ts';
import { checkNewBehaviours } from './new-behaviour.ts';

/** Checks that the target accepts each node's configuration, and names what it does differently with it. */
export const configurationCheck: UpgradeRule = (input, draft) => {
  const changes = listVersionChanges(draft);
  const accepted = changes.flatMap((change) => findAcceptingVersion(input, change) ?? []);
  const count = accepted.length === changes.length ? 'every node' : `${accepted.length} of ${changes.length} nodes`;
  const validating = changes.filter((change) => isValidating(input, change));
  return {
    passed: `talosctl ${accepted[0]} accepts the configuration of ${count}`,
    isNeeded: accepted.length > 0,
    findings: [
      ...checkValidations(input, changes),
      ...getUpgradeTargets(draft).flatMap((node) => checkNewBehaviours(node, input)),
    ],
    reading: describePendingRead('the configuration', validating),
  };
};
