import { kubectlLine } from '../command-line.ts';
import { lastValue } from '../loaded.ts';
import { finding } from './finding.ts';
import type { PlanInput } from './plan.ts';
import type { Finding, Upgrader } from './survey.ts';

/** tuppr ignores an object with this annotation, whatever its value. */
export const tupprSuspension = 'tuppr.home-operations.com/suspend';

function getUpgraderRemedy({ program, kind, name }: Upgrader): string {
  const gate = 'to wait for it between nodes, set upgrade.gateCommand';
  if (program !== 'tuppr') return `${gate}; better, remove that plan first`;
  return `${gate}; better, suspend it: ${kubectlLine('annotate', kind.toLowerCase(), name, `${tupprSuspension}=true`)}`;
}

function upgraderFinding(upgrader: Upgrader, target: string | null): readonly Finding[] {
  const { program, kind, name, product, version, isSuspended } = upgrader;
  const who = `${program} (${kind} ${name})`;
  const isSame = version !== null && version.replace(/^v/, '') === target?.replace(/^v/, '');
  if (isSuspended) {
    const reason = `${who} is suspended, but will install ${product} ${version ?? 'again'} when it is resumed`;
    return isSame ? [] : [finding('warning', reason, 'change its version before you resume it')];
  }
  const reason = isSame
    ? `${who} also upgrades ${product}, and may work on another node at the same time`
    : `${who} keeps ${product} at ${version ?? 'its own version'}, and may undo this change`;
  return [finding('warning', reason, getUpgraderRemedy(upgrader))];
}

/**
 * Warns about in-cluster controllers that also upgrade the product, as talos-tui cannot coordinate with them.
 * @param target - the version that the nodes will run, or null if it is unknown
 */
export function upgraderFindings(
  { survey }: PlanInput,
  product: Upgrader['product'],
  target: string | null,
): readonly Finding[] {
  const { upgraders = [], unread } = lastValue(survey.cluster.kubernetes) ?? {};
  const unknown = `unknown whether a controller in the cluster also upgrades ${product}: ${unread?.upgraders}`;
  return [
    ...upgraders.filter((one) => one.product === product).flatMap((one) => upgraderFinding(one, target)),
    ...(unread?.upgraders === undefined ? [] : [finding('warning', unknown, null)]),
  ];
}
