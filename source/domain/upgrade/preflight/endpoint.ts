import { isIpAddress } from '../../base/address.ts';
import {
  createUnreadWarnings,
  describePendingRead,
  formatNodePlanNames,
  groupSurvey,
} from '../../preflight/answers.ts';
import { checkClusterEndpoint, checkEndpoints, listClusterEndpoints } from '../../preflight/check-endpoints.ts';
import { chooseEndpointForNode } from '../../preflight/endpoint.ts';
import { makeWarning } from '../../preflight/finding.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import { upgradePolicy } from '../../preflight/policy.ts';
import type { Finding } from '../../preflight/survey.ts';
import { getUpgradeTargets, type UpgradeRule } from './check.ts';

/** Warns about an endpoint behind a tunnel, because only the user knows whether it leads to the node being upgraded. */
function listTunnelWarnings(input: PlanInput, targets: readonly NodePlan[]): readonly Finding[] {
  const tunnelled = targets.filter(({ address }) => chooseEndpointForNode(address, input).kind === 'tunnel');
  if (tunnelled.length === 0) return [];
  const reason = `${formatNodePlanNames(tunnelled)}: the endpoint is a tunnel, which may lead to the node that reboots`;
  return [
    makeWarning(
      { id: 'tunnel', nodes: tunnelled.map(({ address }) => address) },
      reason,
      'make sure that the tunnel leads to another control plane',
    ),
  ];
}

/** Checks that each node has an endpoint that stays up while the node is down. */
export const endpointCheck: UpgradeRule = (input, draft) => {
  const targets = getUpgradeTargets(draft);
  const shared = checkEndpoints(input, targets, upgradePolicy);
  return {
    passed: 'every node can be reached through another one',
    isNeeded: targets.length > 0,
    ...shared,
    findings: [...shared.findings, ...listTunnelWarnings(input, targets)],
  };
};

const clusterEndpointSubjectText = 'the cluster endpoint in the machine configuration';

const noClusterEndpointWarning = makeWarning(
  'endpoint-unknown',
  'could not check the cluster endpoint: no machine configuration contains it',
  null,
);

function checkEndpointHost(host: string, targets: readonly NodePlan[], input: PlanInput): readonly Finding[] {
  const owned = checkClusterEndpoint(input, host, targets);
  if (owned) return [owned];
  if (isIpAddress(host)) return [];
  return [
    makeWarning(
      `host-name/${host}`,
      `could not check the cluster endpoint ${host}, a host name: if it points to only one node, kubectl fails while that node is down`,
      null,
    ),
  ];
}

/** Checks that kubectl keeps working during the upgrade. */
export const clusterEndpointCheck: UpgradeRule = (input, draft) => {
  const { reading, unread } = groupSurvey(draft.nodes, input, 'configuration');
  const known = listClusterEndpoints(input, draft.nodes);
  const targets = getUpgradeTargets(draft);
  const isUnread = known.length === 0 && reading.length === 0 && targets.length > 0;
  // The whole cluster has one endpoint, so one node that reports it is enough.
  const missing =
    unread.length > 0 ? createUnreadWarnings(clusterEndpointSubjectText, unread) : [noClusterEndpointWarning];
  return {
    passed: `${known.join(', ')} is not one of the nodes being upgraded`,
    isNeeded: targets.length > 0,
    findings: [...known.flatMap((host) => checkEndpointHost(host, targets, input)), ...(isUnread ? missing : [])],
    reading: known.length === 0 && targets.length > 0 ? describePendingRead(clusterEndpointSubjectText, reading) : null,
  };
};
