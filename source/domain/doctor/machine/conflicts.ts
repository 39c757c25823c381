import { toCanonicalHost } from '../../base/address.ts';
import { formatNameList } from '../../base/count-text.ts';
import { minuteMs } from '../../base/duration.ts';
import { getLastList, getLastValue } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import { isUnresponsive, nodeName } from '../../cluster/nodes/node.ts';
import { parseLogLine } from '../../logs/line.ts';
import { nameSetting } from '../../talos/setting-advice.ts';
import type { CheckDeclaration } from '../declaration.ts';
import { type DiagnosedNode, findMainLink, listKnownHosts } from '../diagnosed-node.ts';
import { buildCheckIfFound, type DoctorCheck, type Findings, toLocalClock } from '../finding.ts';
import { cleanLogLine } from '../logs/evidence-line.ts';
import { getTalosLogTime } from '../logs/talos-log.ts';
import { onlyFrom, shouldCompareNode } from '../node-filters.ts';
import type { ClusterAccessState } from './access.ts';

/** Lists the machines whose cluster endpoint differs from the majority. If only two exist and differ, both are listed. */
function listDifferingEndpoints(diagnosedNodes: readonly DiagnosedNode[]) {
  const entries = diagnosedNodes.flatMap((diagnosed) => {
    const own = isUnresponsive(diagnosed.node) ? null : getLastValue(diagnosed.getReading('clusterEndpoint'));
    return own ? [{ diagnosedNode: diagnosed, own }] : [];
  });
  const groups = [...Map.groupBy(entries, ({ own }) => own)].sort((a, b) => b[1].length - a[1].length);
  return entries.flatMap(({ diagnosedNode, own }) => {
    const [usual, same = []] = groups.find(([other]) => other !== own) ?? [];
    const isOutlier = usual !== undefined && (same.length > entries.length / 2 || entries.length === 2);
    return isOutlier ? [{ diagnosedNode, own, usual }] : [];
  });
}

const getSettingFields = ({ node }: DiagnosedNode, key: string, command: string) =>
  ({ name: 'setting', key: `setting:${key}`, node: node.address, command, severity: 'bad' }) as const;

/** A failure that is older than this is over, because Talos retries at least once a minute. */
const maxFailureAgeMs = 3 * minuteMs;

/** Returns the node's latest log line about a recent failed request to this endpoint. */
function findFailedRequestLine(diagnosed: DiagnosedNode, endpoint: string): string | undefined {
  const { node, now, getReading } = diagnosed;
  const readAt = getTalosLogTime(diagnosed);
  const lines = [
    ...getLastList(getReading('kernelLog')),
    ...getLastList(getReading('serviceLog', 'controller-runtime')),
  ];
  const urls = [`//${endpoint}/`, `//${endpoint.replace(/:443$/, '')}/`];
  return lines.findLast((line) => {
    if (!line.includes('error') || !urls.some((url) => line.includes(url))) return false;
    return readAt - (toLocalClock(node, parseLogLine(line, now).time) ?? 0) < maxFailureAgeMs;
  });
}

/** Returns the addresses of nodes whose logs must be read to see whether their endpoint works. */
export const findEndpointOutliers = (diagnosedNodes: readonly DiagnosedNode[]): readonly string[] =>
  listDifferingEndpoints(diagnosedNodes).map(({ diagnosedNode }) => diagnosedNode.node.address);

/** A different endpoint may be intended, e.g. at another site, so it is only reported if it fails. */
const findWrongEndpoints = (diagnosedNodes: readonly DiagnosedNode[]): Findings =>
  listDifferingEndpoints(diagnosedNodes).flatMap(({ diagnosedNode, own, usual }) => {
    const line = findFailedRequestLine(diagnosedNode, own);
    if (line === undefined) return [];
    return {
      ...getSettingFields(diagnosedNode, 'endpoint', 'get kubeprismendpoints'),
      text: `its cluster endpoint ${own} does not work, and other nodes use ${usual}`,
      next: `Correct ${nameSetting('endpoint')} in the node’s machine config.`,
      evidence: [{ label: 'Talos log', text: cleanLogLine(line) }],
    };
  });

/** Finds values that several machines share. A machine listed twice has one identity, so it does not count. */
function findDuplicateValues(
  diagnosedNodes: readonly DiagnosedNode[],
  valuesOf: (diagnosed: DiagnosedNode) => readonly string[],
) {
  const identityOf = ({ node }: DiagnosedNode) => (isUnresponsive(node) ? null : getLastValue(node.facts.identity));
  const pairs = diagnosedNodes
    .filter((diagnosed) => identityOf(diagnosed) !== null)
    .flatMap((diagnosed) => valuesOf(diagnosed).map((value) => ({ diagnosedNode: diagnosed, value })));
  return [...Map.groupBy(pairs, ({ value }) => value)]
    .map(([value, same]) => ({ value, same: same.map(({ diagnosedNode }) => diagnosedNode) }))
    .filter(({ same }) => new Set(same.map(identityOf)).size > 1);
}

const findDuplicateNodeNames = (diagnosedNodes: readonly DiagnosedNode[]): Findings =>
  findDuplicateValues(diagnosedNodes, ({ node }) => [getLastValue(node.facts.kubernetes)?.name ?? []].flat()).flatMap(
    ({ value, same }) =>
      same.map((diagnosed) => ({
        ...getSettingFields(diagnosed, 'name', 'get nodestatus'),
        text: `several machines register in Kubernetes as ${value}, and overwrite each other’s Node object`,
        next: 'Give each machine its own host name.',
      })),
  );

/** Only addresses used to contact nodes are compared. Pod networks, virtual IPs and load balancers share theirs. */
function findDuplicateAddresses(diagnosedNodes: readonly DiagnosedNode[]): Findings {
  const virtual = diagnosedNodes
    .flatMap(({ getReading }) => getLastList(getReading('sharedAddresses')))
    .map(({ address }) => toCanonicalHost(address));
  const contactHosts = new Set(diagnosedNodes.map(({ node }) => toCanonicalHost(node.address)));
  const listOwnHosts = (diagnosed: DiagnosedNode): readonly string[] =>
    getLastList(diagnosed.getReading('addresses'))
      .filter(({ link, address }) => link === findMainLink(diagnosed) && !/\/(32|128)$/.test(address))
      .map(({ address }) => toCanonicalHost(address))
      .filter((host) => contactHosts.has(host) && !virtual.includes(host));
  return findDuplicateValues(diagnosedNodes, listOwnHosts).flatMap(({ value, same }) =>
    same.map((diagnosed) => ({
      ...getSettingFields(diagnosed, `address:${value}`, 'get addresses'),
      text: `${formatNameList(same.map(({ node }) => nodeName(node)))} have the same address, ${value}`,
      next: 'Give each machine its own address, in its machine config or on the DHCP server.',
      opens: { tab: 'network' },
    })),
  );
}

type NamedHosts = Pick<ClusterAccessState, 'endpoints' | 'talosconfigNodes'>;

/** talos-tui follows a node to its new address, but talosctl fails at the old one. */
function findLeftAddresses(
  diagnosedNodes: readonly DiagnosedNode[],
  { endpoints = [], talosconfigNodes = [] }: NamedHosts,
): Findings {
  const responding = diagnosedNodes.filter(({ node }) => !isUnresponsive(node));
  const moves = responding.flatMap((diagnosed) => {
    const change = diagnosed.node.factChanges?.find(({ kind }) => kind === 'address');
    const old = toCanonicalHost(change?.from?.value ?? '');
    const isLeft = change && [...endpoints, ...talosconfigNodes].map(toCanonicalHost).includes(old);
    return isLeft && !responding.flatMap(listKnownHosts).includes(old) ? [{ diagnosed, old, since: change.at }] : [];
  });
  const renewed = endpoints.map(
    (endpoint) => moves.find(({ old }) => old === toCanonicalHost(endpoint))?.diagnosed.node.address ?? endpoint,
  );
  return moves.map(({ diagnosed, old, since }) => ({
    ...getSettingFields(diagnosed, 'old-address', 'config info'),
    severity: 'warning',
    text: withDetails(`has a new address, ${diagnosed.node.address}`, `the talosconfig still has ${old}`),
    beginsWithVerb: true,
    since,
    isAlone: true,
    next: `Give the node ${old} again, as a static address or a DHCP reservation. To keep the new address, put it into the talosconfig.`,
    steps: renewed.join() === endpoints.join() ? [] : [{ action: 'set endpoints', endpoints: [...new Set(renewed)] }],
  }));
}

/** Reports the names, addresses and endpoints that cannot work together. */
export const checkConflicts = (nodes: readonly DiagnosedNode[], named: NamedHosts): readonly DoctorCheck[] =>
  buildCheckIfFound('settings', '', [
    findWrongEndpoints(nodes),
    findDuplicateNodeNames(nodes),
    findDuplicateAddresses(nodes),
    findLeftAddresses(nodes, named),
  ]);

export const conflictsCheck: CheckDeclaration<[NamedHosts & { readonly diagnosedNodes: readonly DiagnosedNode[] }]> = {
  reads: [{ reading: 'clusterEndpoint', from: shouldCompareNode, changesWith: () => 'configuration' }],
  // The log of a node whose cluster endpoint differs from the others' shows whether that endpoint works.
  planSecondPass: ({ diagnosedNodes }) => [
    { reading: 'serviceLog', argument: 'controller-runtime', from: onlyFrom(findEndpointOutliers(diagnosedNodes)) },
  ],
  run: (cluster) => checkConflicts(cluster.diagnosedNodes, cluster),
};
