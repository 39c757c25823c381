import { toCanonicalHost } from '../address.ts';
import { lastValue } from '../loaded.ts';
import { readLine } from '../logs/line.ts';
import { isSilent, nodeName } from '../node.ts';
import { listed } from '../words.ts';
import { buildCheckIfFound, type DoctorCheck, type DoctorFinding, toOurClock } from './finding.ts';
import type { DiagnosedNode } from './patient.ts';
import { cleanLine } from './witness-line.ts';

export const listKnownHosts = ({ node, getDetail }: DiagnosedNode): readonly string[] =>
  [
    node.address,
    ...node.announced.addresses,
    ...(lastValue(getDetail('addresses')) ?? []).map(({ address }) => address),
  ].map(toCanonicalHost);

/** Returns the link that has the address at which we contact the node. */
const mainLink = ({ node, getDetail }: DiagnosedNode): string | undefined =>
  lastValue(getDetail('addresses'))?.find(({ address }) => toCanonicalHost(address) === toCanonicalHost(node.address))
    ?.link;

/** The machines whose cluster endpoint differs from the majority. Of two machines, each differs from the other. */
function otherEndpoints(diagnosedNodes: readonly DiagnosedNode[]) {
  const entries = diagnosedNodes.flatMap((diagnosed) => {
    const own = isSilent(diagnosed.node) ? null : lastValue(diagnosed.getDetail('clusterEndpoint'));
    return own ? [{ diagnosedNode: diagnosed, own }] : [];
  });
  const groups = [...Map.groupBy(entries, ({ own }) => own)].sort((a, b) => b[1].length - a[1].length);
  return entries.flatMap(({ diagnosedNode, own }) => {
    const [usual, same = []] = groups.find(([other]) => other !== own) ?? [];
    const isOdd = usual !== undefined && (same.length > entries.length / 2 || entries.length === 2);
    return isOdd ? [{ diagnosedNode, own, usual }] : [];
  });
}

const wrongSetting = (
  { node }: DiagnosedNode,
  key: string,
  rest: Pick<DoctorFinding, 'text' | 'next'> & Partial<DoctorFinding>,
): DoctorFinding => ({
  name: 'setting',
  key: `setting:${key}`,
  node: node.address,
  gravity: 'bad',
  opens: { tab: 'overview' },
  ...rest,
});

/** Talos retries at least once a minute. */
const failsWithinMs = 3 * 60_000;

/** Returns the node's latest log line about a recent failed request to this endpoint. */
function failedCall({ node, now, getDetail }: DiagnosedNode, endpoint: string): string | undefined {
  const lines = [
    ...(lastValue(getDetail('kernelLog')) ?? []),
    ...(lastValue(getDetail('serviceLog', 'controller-runtime')) ?? []),
  ];
  const urls = [`//${endpoint}/`, `//${endpoint.replace(/:443$/, '')}/`];
  return lines.findLast((line) => {
    if (!line.includes('error') || !urls.some((url) => line.includes(url))) return false;
    return now - (toOurClock(node, readLine(line, now).time) ?? 0) < failsWithinMs;
  });
}

/** Returns the addresses of nodes whose logs must be read to see whether their endpoint works. */
export const withOtherEndpoint = (diagnosedNodes: readonly DiagnosedNode[]): ReadonlySet<string> =>
  new Set(otherEndpoints(diagnosedNodes).map(({ diagnosedNode }) => diagnosedNode.node.address));

/** A different endpoint may be intended, e.g. at another site, so it is only reported if it fails. */
const wrongEndpoints = (diagnosedNodes: readonly DiagnosedNode[]): readonly DoctorFinding[] =>
  otherEndpoints(diagnosedNodes).flatMap(({ diagnosedNode, own, usual }) => {
    const line = failedCall(diagnosedNode, own);
    if (line === undefined) return [];
    return wrongSetting(diagnosedNode, 'endpoint', {
      text: `its cluster endpoint ${own} does not work, and other nodes use ${usual}`,
      next: 'Correct cluster.controlPlane.endpoint in its machine config.',
      evidence: [{ label: 'Talos log', text: cleanLine(line) }],
    });
  });

/** Finds values that several machines share. A machine listed twice has one identity, so it does not count. */
function sharing(diagnosedNodes: readonly DiagnosedNode[], valuesOf: (diagnosed: DiagnosedNode) => readonly string[]) {
  const identityOf = ({ node }: DiagnosedNode) => (isSilent(node) ? null : lastValue(node.facts.identity));
  const pairs = diagnosedNodes
    .filter((diagnosed) => identityOf(diagnosed) !== null)
    .flatMap((diagnosed) => valuesOf(diagnosed).map((value) => ({ diagnosedNode: diagnosed, value })));
  return [...Map.groupBy(pairs, ({ value }) => value)]
    .map(([value, same]) => ({ value, same: same.map(({ diagnosedNode }) => diagnosedNode) }))
    .filter(({ same }) => new Set(same.map(identityOf)).size > 1);
}

const sameNodeNames = (diagnosedNodes: readonly DiagnosedNode[]): readonly DoctorFinding[] =>
  sharing(diagnosedNodes, ({ node }) => [lastValue(node.facts.kubernetes)?.name ?? []].flat()).flatMap(
    ({ value, same }) =>
      same.map((diagnosed) =>
        wrongSetting(diagnosed, 'name', {
          text: `several machines register in Kubernetes as ${value}, and overwrite each other’s Node object`,
          next: 'Give each machine its own host name.',
        }),
      ),
  );

/** Only contact addresses count, because pod networks, virtual IPs and load balancers repeat on purpose. */
function sameAddresses(diagnosedNodes: readonly DiagnosedNode[]): readonly DoctorFinding[] {
  const virtual = diagnosedNodes
    .flatMap(({ getDetail }) => lastValue(getDetail('sharedAddresses')) ?? [])
    .map(({ address }) => toCanonicalHost(address));
  const contactHosts = new Set(diagnosedNodes.map(({ node }) => toCanonicalHost(node.address)));
  const listOwnHosts = (diagnosed: DiagnosedNode): readonly string[] =>
    (lastValue(diagnosed.getDetail('addresses')) ?? [])
      .filter(({ link, address }) => link === mainLink(diagnosed) && !/\/(32|128)$/.test(address))
      .map(({ address }) => toCanonicalHost(address))
      .filter((host) => contactHosts.has(host) && !virtual.includes(host));
  return sharing(diagnosedNodes, listOwnHosts).flatMap(({ value, same }) =>
    same.map((diagnosed) =>
      wrongSetting(diagnosed, `address:${value}`, {
        text: `${listed(same.map(({ node }) => nodeName(node)))} have the same address, ${value}`,
        next: 'Give each machine its own address, in its machine config or on the DHCP server.',
        opens: { tab: 'network' },
      }),
    ),
  );
}

/** Reports settings that are definitely wrong when compared with the other machines. */
export function settingsChecks(diagnosedNodes: readonly DiagnosedNode[]): readonly DoctorCheck[] {
  const findings = [wrongEndpoints, sameNodeNames, sameAddresses].flatMap((find) => find(diagnosedNodes));
  return buildCheckIfFound('settings', '', findings);
}
