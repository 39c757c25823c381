import type { Advise } from '../advice/steps.ts';
import { getLastValue } from '../base/loaded.ts';
import { compareVersions } from '../talos/versions.ts';
import type { UpgradeControllerObject } from '../upgraders/controller.ts';
import { adviseRevertInGit, listRevertSteps, namesVersion, toSuspendStep } from '../upgraders/controller.ts';
import { makeWarning } from './finding.ts';
import type { PlanInput } from './plan.ts';
import type { Finding } from './survey.ts';

function getUpgraderRemedy(upgrader: UpgradeControllerObject, target: string | null, advise: Advise): string {
  const { program, version } = upgrader;
  if (version !== null && target !== null && compareVersions(target, version) < 0)
    return [
      `${adviseRevertInGit(upgrader, target)}; if you go back from here instead, revert it right afterwards`,
      ...listRevertSteps(upgrader).map((step) => `to suspend it: ${advise(step)}`),
    ].join('; ');
  const hold = program === 'tuppr' ? `suspend it: ${advise(toSuspendStep(upgrader))}` : 'remove that plan first';
  return `to wait for it between nodes, set upgrade.gateCommand; better, ${hold}`;
}

function checkUpgrader(upgrader: UpgradeControllerObject, target: string | null, advise: Advise): readonly Finding[] {
  const { program, kind, name, product, version, isSuspended } = upgrader;
  const label = `${program} (${kind} ${name})`;
  const isSame = namesVersion(upgrader, target);
  if (isSuspended) {
    const reason = `${label} is suspended, but will install ${product} ${version ?? 'again'} when it is resumed`;
    return isSame
      ? []
      : [
          makeWarning(
            `suspended-upgrader/${kind}/${name}/${version}`,
            reason,
            'change its version in Git before you resume it',
          ),
        ];
  }
  const reason = isSame
    ? `${label} also upgrades ${product}, and may work on another node at the same time`
    : `${label} keeps ${product} at ${version ?? 'its own version'}, and may undo this change`;
  return [makeWarning(`upgrader/${kind}/${name}/${version}`, reason, getUpgraderRemedy(upgrader, target, advise))];
}

/**
 * Warns about in-cluster controllers that also upgrade the product, as talos-tui cannot coordinate with them.
 * @param target - the version that the nodes will run, or null if it is unknown
 */
export function checkUpgradeControllers(
  { advise, survey }: PlanInput,
  product: UpgradeControllerObject['product'],
  target: string | null,
): readonly Finding[] {
  const { upgraders = [], unread } = getLastValue(survey.cluster.kubernetes) ?? {};
  const unknown = `unknown whether a controller in the cluster also upgrades ${product}: ${unread?.upgraders}`;
  return [
    ...upgraders
      .filter((upgrader) => upgrader.product === product)
      .flatMap((upgrader) => checkUpgrader(upgrader, target, advise)),
    ...(unread?.upgraders === undefined ? [] : [makeWarning('upgraders-unknown', unknown, null)]),
  ];
}
