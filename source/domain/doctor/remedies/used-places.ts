import { getLastValue } from '../../base/loaded.ts';
import { getTalosVersion, isControlPlane } from '../../cluster/nodes/node-facts.ts';
import { fitAdvice, listAdvisedSettings } from '../../talos/setting-advice.ts';
import { getOldPlace } from '../../talos/setting-places.ts';
import type { MachineSetting } from '../../talos/setting-table.ts';
import type { NodeContext } from '../diagnosed-node.ts';
import { type DoctorFinding, getMainNode } from '../finding.ts';

/** Of the cluster's settings, a worker has only these. */
const workerSettings: readonly MachineSetting[] = ['endpoint', 'kubernetesCa'];

const isAnswering = ({ node }: NodeContext): boolean => node.contact.state === 'answering';

/** Returns the finding's node, or a control plane if that node cannot show where the setting is. */
function findOwner(finding: DoctorFinding, setting: MachineSetting, nodes: readonly NodeContext[]) {
  const own = nodes.find(({ node }) => node.address === getMainNode(finding));
  const isOnEveryNode = getOldPlace(setting).path[0] === 'machine' || workerSettings.includes(setting);
  if (own && getTalosVersion(own.node) && (isOnEveryNode || isControlPlane(own.node))) return own;
  return nodes.find((diagnosed) => isAnswering(diagnosed) && isControlPlane(diagnosed.node)) ?? own;
}

/** Lets the remedy name each setting as the node's configuration has it. */
export function withUsedPlaces(finding: DoctorFinding, nodes: readonly NodeContext[]): DoctorFinding {
  const next = fitAdvice(finding.next, (setting) => {
    const owner = findOwner(finding, setting, nodes);
    return owner
      ? { version: getTalosVersion(owner.node), documents: getLastValue(owner.getReading('settings')) }
      : { version: null, documents: null };
  });
  return next === finding.next ? finding : { ...finding, next };
}

/** The addresses of the nodes whose configurations that needs. One node stands for all that have the same finding. */
export const listAdvisedNodes = (
  findings: readonly DoctorFinding[],
  nodes: readonly NodeContext[],
): readonly string[] =>
  [...new Map(findings.toReversed().map((finding) => [finding.key, finding])).values()]
    .flatMap((finding) =>
      listAdvisedSettings(finding.next).flatMap((setting) => findOwner(finding, setting, nodes) ?? []),
    )
    .filter(isAnswering)
    .map(({ node }) => node.address);
