import { formatNameList } from '../../base/count-text.ts';
import { getLastValue } from '../../base/loaded.ts';
import { makeWarning } from '../../preflight/finding.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import { type Finding, getNodeSurvey } from '../../preflight/survey.ts';
import { compareMinors, getMinorVersion } from '../../talos/minor-versions.ts';

/** By the release notes of Talos 1.14, port 2379 then serves only gRPC. */
const hasHttpPort = (version: string): boolean => compareMinors(getMinorVersion(version) ?? '0.0', '1.14') >= 0;

/** Warns only if a Service leads to the old port, which is how Prometheus finds etcd. */
export function warnOfMovedEtcdMetrics(
  { survey }: PlanInput,
  members: readonly NodePlan[],
  target: string,
): readonly Finding[] {
  if (!hasHttpPort(target)) return [];
  const kubernetes = getLastValue(survey.cluster.kubernetes);
  const addresses = members.flatMap(({ address, name, from }) => {
    const flags = getLastValue(getNodeSurvey(survey, address).configuration)?.etcdFlags;
    if (from === null || hasHttpPort(from) || flags?.includes('listen-metrics-urls')) return [];
    return [address, ...(kubernetes?.nodes.find((node) => node.name === name)?.addresses ?? [])];
  });
  const services = (kubernetes?.placement?.slices ?? [])
    .filter(({ etcdAddresses }) => etcdAddresses?.some((address) => addresses.includes(address)))
    .map(({ service, id }) => service ?? id);
  if (services.length === 0) return [];
  const reason = `etcd's metrics move to port 2383, but 2379 is used by ${formatNameList([...new Set(services)])}`;
  return [
    makeWarning('etcd-metrics-port', reason, 'after the upgrade, scrape port 2383, and add it to your firewall rules'),
  ];
}
