import type { AppRecord } from '../../apps/types.ts';
import { minuteMs } from '../../base/duration.ts';
import { getLastList } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import { toStepNode } from '../../cluster/nodes/node.ts';
import { getAppName } from '../../kubernetes/workload.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { getReadTime } from '../diagnosed-node.ts';
import type { Findings } from '../finding.ts';
import { toLocalClock } from '../finding.ts';
import { parseEvidenceLine } from './evidence-line.ts';
import type { LogToRead } from './evidence-logs.ts';
import { describeComponentLog, listRunningComponents } from './log-storm.ts';
import { formatTalosMessage, type TalosMessage } from './talos-log.ts';

/** Captures the address in "listen udp6 [fd54::531]:53: bind: cannot assign requested address". */
const bindErrorPattern = /\blisten udp\d? (\S+:53): bind: /;

/** Each lookup of an outside name fails, so even a quiet cluster logs one in this time. */
const maxRefusalAgeMs = 6 * minuteMs;

/**
 * Talos calls its DNS running although it could not listen, and does not try again (siderolabs/talos#15246). Every
 * node without IPv6 logs that error too, so it counts only if this node's CoreDNS is refused at the same address.
 */
export function findDeafHostDns(messages: readonly TalosMessage[], diagnosed: DiagnosedNode): Findings {
  const { node, getReading } = diagnosed;
  const failure = messages.findLast(({ error }) => error !== '' && bindErrorPattern.test(error));
  const address = failure && bindErrorPattern.exec(failure.error)?.[1];
  if (!failure || !address) return null;
  const component = listRunningComponents(diagnosed).find(({ id, reading, name }) => {
    const log = getReading(reading, name);
    const refusal =
      id === 'coredns' && getLastList(log).findLast((line) => line.includes(`->${address}: read: connection refused`));
    const refusedAt = refusal ? toLocalClock(node, parseEvidenceLine(refusal, 0).time) : null;
    return (
      refusedAt !== null && refusedAt > failure.at && getReadTime(log, diagnosed.now) - refusedAt < maxRefusalAgeMs
    );
  });
  if (!component) return null;
  return {
    name: 'dns',
    key: 'host-dns',
    severity: 'bad',
    text: withDetails('Talos’ DNS does not listen for pods', 'they resolve no outside name'),
    next: 'Reboot the node. Talos tries to listen only at a boot, or when its configuration changes.',
    steps: [{ action: 'reboot', node: toStepNode(node) }],
    hasFailed: true,
    since: failure.at,
    ...describeComponentLog(component),
    evidence: [{ label: 'Talos log', text: formatTalosMessage(failure) }],
    evidenceLogs: [],
  };
}

/** Go's resolver says this if its name server fails. "No such host" is a proper response. */
export const failedLookupPattern = /\blookup \S+(?: on \S+)?: .*(?:i\/o timeout|server misbehaving|connection refused)/;

/** Each replica's log takes a call. */
const maxDnsReplicas = 3;

/** Returns the Kubernetes names of the nodes that run CoreDNS. */
export const listDnsHosts = (apps: AppRecord | null): readonly string[] =>
  [...(apps?.values() ?? [])]
    .filter(({ key }) => getAppName(key) === 'kube-system/coredns')
    .flatMap(({ pods }) => pods.map(({ node }) => node))
    .slice(0, maxDnsReplicas);

export const listDnsLogs = (diagnosedNodes: readonly DiagnosedNode[]): readonly LogToRead[] =>
  diagnosedNodes.flatMap((diagnosed) =>
    listRunningComponents(diagnosed)
      .filter(({ id }) => id === 'coredns')
      .map(({ reading, name }) => ({ reading, name, addresses: [diagnosed.node.address] })),
  );
