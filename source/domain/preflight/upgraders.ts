import { kubectlLine } from '../base/command-line.ts';
import { getLastValue } from '../base/loaded.ts';
import { makeWarning } from './finding.ts';
import type { PlanInput } from './plan.ts';
import type { Finding, UpgradeControllerObject } from './survey.ts';

/** tuppr ignores an object with this annotation, whatever its value. */
export const tupprSuspendAnnotation = 'tuppr.home-operations.com/suspend';

function getUpgraderRemedy({ program, kind, name }: UpgradeControllerObject): string {
  const gate = 'to wait for it between nodes, set upgrade.gateCommand';
  if (program !== 'tuppr') return `${gate}; better, remove that plan first`;
  return `${gate}; better, suspend it: ${kubectlLine('annotate', kind.toLowerCase(), name, `${tupprSuspendAnnotation}=true`)}`;
}

function checkUpgrader(upgrader: UpgradeControllerObject, target: string | null): readonly Finding[] {
  const { program, kind, name, product, version, isSuspended } = upgrader;
  const label = `${program} (${kind} ${name})`;
  const isSame = version !== null && version.replace(/^v/, '') === target?.replace(/^v/, '');
  if (isSuspended) {
    const reason = `${label} is suspended, but will install ${product} ${version ?? 'again'} when it is resumed`;
    return isSame
      ? []
      : [
          makeWarning(
            `suspended-upgrader/${kind}/${name}/${version}`,
            reason,
            'change its version before you resume it',
          ),
        ];
  }
  const reason = isSame
    ? `${label} also upgrades ${product}, and may work on another node at the same time`
    : `${label} keeps ${product} at ${version ?? 'its own version'}, and may undo this change`;
  return [makeWarning(`upgrader/${kind}/${name}/${version}`, reason, getUpgraderRemedy(upgrader))];
}

/**
 * Warns about in-cluster controllers that also upgrade the product, as talos-tui cannot coordinate with them.
 * @param target - the version that the nodes will run, or null if it is unknown
 */
export function checkUpgradeControllers(
  { survey }: PlanInput,
  product: UpgradeControllerObject['product'],
  target: string | null,
): readonly Finding[] {
  const { upgraders = [], unread } = getLastValue(survey.cluster.kubernetes) ?? {};
  const unknown = `unknown whether a controller in the cluster also upgrades ${product}: ${unread?.upgraders}`;
  return [
    ...upgraders.filter((one) => one.product === product).flatMap((one) => checkUpgrader(one, target)),
    ...(unread?.upgraders === undefined ? [] : [makeWarning('upgraders-unknown', unknown, null)]),
  ];
}
