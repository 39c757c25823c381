import { nodeName } from '../../cluster/nodes/node.ts';
import { isProblemFinding } from '../../cluster/status/finding-kinds.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import {
  type ComparisonSources,
  canPeersExplain,
  choosePeers,
  findDifferences,
  listTelling,
  withDifferences,
} from '../differences/compare.ts';
import type { RankedDifference } from '../differences/difference.ts';
import { type DoctorFinding, getEarliestTime, getShortText } from '../finding.ts';
import { formatWithQuote } from '../finding-facts.ts';
import {
  followErrorToSettings,
  quotesSettingValue,
  type SettingSources,
  withSettingRemedy,
} from '../leads/error-settings.ts';
import { withOpenRestart } from '../machine/open-restart.ts';
import { type CauseWithEffects, mayExplain, withoutRefutedStart } from './causes.ts';
import { type CheckResults, listRuledOut, type RuledOut } from './ruled-out.ts';

type MatchingFindings = readonly [DoctorFinding, ...DoctorFinding[]];
type NodeNameLookup = (address: string) => string;

function maskNodeName(text: string, node: string | null, getNodeName: NodeNameLookup): string {
  const own = node === null ? null : getNodeName(node);
  return text.replace(/\w(?:[\w.-]*\w)?/g, (word) => (word === own ? '<node>' : word));
}

const toGroupKey = ({ name, key, node, isPerNode }: DoctorFinding, text: string): string =>
  JSON.stringify([name, key, text, ...(isPerNode ? [node] : [])]);

/** Groups findings that are one problem on several nodes, even if each text names its own node. Order is kept. */
export function groupMatchingFindings(
  findings: readonly DoctorFinding[],
  getNodeName: NodeNameLookup,
): readonly MatchingFindings[] {
  const equal = Map.groupBy(findings, (finding) => toGroupKey(finding, finding.text));
  const groups = Map.groupBy(findings, (finding) => {
    // If several nodes have the identical text, it may list all their names, so it is left unmasked.
    const isShared = (equal.get(toGroupKey(finding, finding.text))?.length ?? 0) > 1;
    return toGroupKey(finding, isShared ? finding.text : maskNodeName(finding.text, finding.node, getNodeName));
  });
  return [...groups.values()].flatMap(([first, ...others]): MatchingFindings[] => (first ? [[first, ...others]] : []));
}

const maxEvidenceItems = 5;
/** This matches the hashes in the names of pods and containers. */
const nameHashPattern = /\b(?=[a-z]*\d)(?=\d*[a-z])[a-z\d]{5,}\b/g;

/** Lists each item once, prefixed with its node's name unless all nodes have exactly the same item. */
function mergeEvidence(same: MatchingFindings, getNodeName: NodeNameLookup): NonNullable<DoctorFinding['evidence']> {
  const items = same.flatMap(({ node, evidence = [] }) => evidence.map((item) => ({ ...item, node })));
  const alike = Map.groupBy(items, ({ node, text }) =>
    maskNodeName(text, node, getNodeName).replace(nameHashPattern, ''),
  );
  return [...alike.values()].slice(0, maxEvidenceItems).flatMap((all) =>
    all.slice(0, 1).map(({ node, label, text, key, isLonger = false }) => {
      const isOnAllNodes = all.filter((quote) => quote.text === text).length >= same.length;
      if (!isOnAllNodes && node !== null) return { label, text: `${getNodeName(node)}: ${text}` };
      return { label, text, ...(key && { key, isLonger }) };
    }),
  );
}

/** Returns one finding for all the nodes, with the earliest start time. */
export function mergeFindings(same: MatchingFindings, getNodeName: NodeNameLookup): DoctorFinding {
  const [first] = same;
  if (same.length === 1) return first;
  const steps = new Map(same.flatMap((finding) => finding.steps ?? []).map((step) => [JSON.stringify(step), step]));
  const isOneText = same.every(({ text }) => text === first.text);
  const mask = (text: string): string => (isOneText ? text : maskNodeName(text, first.node, getNodeName));
  return {
    ...first,
    text: mask(first.text),
    short: mask(getShortText(first)),
    details: first.details && mask(first.details),
    since: getEarliestTime(same.map(({ since }) => since)),
    ...(steps.size > 0 && { steps: [...steps.values()] }),
    evidence: mergeEvidence(same, getNodeName),
  };
}

/** One problem that occurs on one or more nodes, with its effects on all of them. */
export interface FindingGroup {
  /** The key is unique, and stable from one reading to the next. */
  readonly key: string;
  readonly cause: DoctorFinding;
  readonly each: readonly DoctorFinding[];
  /** The node names. The list is empty for a cluster-wide problem. */
  readonly nodes: readonly string[];
  readonly addresses: readonly string[];
  readonly follows: readonly {
    readonly finding: DoctorFinding;
    readonly nodes: readonly string[];
    readonly addresses: readonly string[];
  }[];
  /** What sets its nodes or applications apart from how they were, or from their peers. The most likely cause is first. */
  readonly differences: readonly RankedDifference[];
  /** Those that the cause shows as its evidence. */
  readonly shown: readonly RankedDifference[];
  /** The addresses of its nodes and their peers, if those were compared. */
  readonly compared: readonly string[];
  /** Set if the doctor has found no cause. */
  readonly ruledOut: RuledOut | null;
}

/** Falls back to the Kubernetes name, which is still known for an unresponsive machine. */
function getDisplayName({ node, object }: DiagnosedNode): string {
  const own = nodeName(node);
  return own === node.address ? (object?.name ?? own) : own;
}

interface GroupingContext extends CheckResults, SettingSources, ComparisonSources {
  /** All that were found, because a node that has the same finding is no healthy peer. */
  readonly findings: readonly DoctorFinding[];
}

/** Each takes the configurations of several nodes. */
const maxComparedGroups = 5;

/** A peer has no problem, and not this notice. If pods cannot be reached, its own are known to respond. */
function findPeers(
  cause: DoctorFinding,
  hosts: readonly DiagnosedNode[],
  cluster: GroupingContext,
): readonly DiagnosedNode[] {
  if (!canPeersExplain(cause, hosts)) return [];
  const isBlemish = (finding: DoctorFinding): boolean => finding.key === cause.key || finding.severity === 'bad';
  const unwell = new Set(cluster.findings.filter(isBlemish).map(({ node }) => node));
  const isProven = (address: string): boolean =>
    cause.name !== 'pods-unreachable' || cluster.podReach.get(address) === 'reachable';
  return choosePeers(
    hosts,
    cluster.diagnosedNodes.filter(({ node }) => !unwell.has(node.address) && isProven(node.address)),
  );
}

/** The nodes of a problem, or of its pods. None means that it may concern any. */
const listHosts = ({ pods, concerns = [] }: DoctorFinding, addresses: readonly string[]): readonly string[] =>
  addresses.length === 0 && pods ? concerns : addresses;

const maxNoticesQuoted = 2;

/** Adds the settings that its errors name, and the notices that may explain it. */
function withQuotes(
  cause: DoctorFinding,
  same: MatchingFindings,
  hasEffects: boolean,
  notices: readonly DoctorFinding[],
  cluster: SettingSources,
): DoctorFinding {
  const quotes = notices.filter((notice) => same.some((finding) => mayExplain(notice, finding))).map(formatWithQuote);
  const quoted = [
    ...(same.some(isProblemFinding) || hasEffects ? followErrorToSettings(same[0], cluster) : []),
    ...[...new Set(quotes)].slice(0, maxNoticesQuoted).map((text) => ({ label: 'notice', text })),
  ];
  return withSettingRemedy(
    quoted.length === 0 ? cause : { ...cause, evidence: [...(cause.evidence ?? []), ...quoted] },
  );
}

/** @param notices - the notices to quote under the problems that they may explain */
export function buildFindingGroups(
  problemChains: readonly CauseWithEffects[],
  notices: readonly DoctorFinding[],
  cluster: GroupingContext,
): readonly FindingGroup[] {
  const names = new Map(cluster.diagnosedNodes.map((diagnosed) => [diagnosed.node.address, getDisplayName(diagnosed)]));
  const byAddress = new Map(cluster.diagnosedNodes.map((diagnosed) => [diagnosed.node.address, diagnosed]));
  const nameOf = (address: string): string => names.get(address) ?? address;
  const listNodeNames = (findings: readonly DoctorFinding[]): readonly string[] => [
    ...new Set(findings.flatMap(({ node }) => (node === null ? [] : nameOf(node)))),
  ];
  const selectNames = (hosts: readonly string[]) =>
    hosts.length > 0 ? new Map(hosts.map((host) => [host, nameOf(host)])) : names;
  const effectsByCause = new Map(problemChains.map(({ cause, follows }) => [cause, follows]));
  const about = (same: readonly DoctorFinding[]) => ({
    nodes: listNodeNames(same),
    addresses: same.flatMap(({ node }) => node ?? []),
  });
  return groupMatchingFindings([...effectsByCause.keys()], nameOf).map((same, index): FindingGroup => {
    const { nodes, addresses } = about(same);
    const follows = same.flatMap((finding) => effectsByCause.get(finding) ?? []);
    const cause = withoutRefutedStart(mergeFindings(same, nameOf), follows);
    const hosts = listHosts(cause, addresses);
    const explains = !isProblemFinding(cause) && follows.some(isProblemFinding);
    const shown: DoctorFinding = explains ? { ...cause, severity: 'warning' } : cause;
    const explained = withQuotes(shown, same, follows.length > 0, notices, cluster);
    const failing = hosts.flatMap((address) => byAddress.get(address) ?? []);
    const peers = index < maxComparedGroups ? findPeers(cause, failing, cluster) : [];
    const since = cause.since ?? getEarliestTime(follows.map((effect) => effect.since));
    const differences = findDifferences(
      { cause: { ...shown, since }, effects: follows, hosts: failing, peers },
      cluster,
    );
    return {
      key: toGroupKey(same[0], same[0].text),
      cause: withDifferences(withOpenRestart(explained, hosts, cluster), differences),
      each: same,
      nodes,
      addresses,
      differences,
      shown: listTelling(explained, differences),
      compared:
        peers.length === 0 ? [] : [...failing.slice(0, peers.length + 1), ...peers].map(({ node }) => node.address),
      ruledOut: explained.isCauseUnknown ? listRuledOut(cause, selectNames(hosts), cluster) : null,
      follows: groupMatchingFindings(follows, nameOf).map((all) => ({
        finding: mergeFindings(all, nameOf),
        ...about(all),
      })),
    };
  });
}

/** Gives a cause the settings and differences that were found for it. A group of several nodes has them for its first. */
export function withLeads(finding: DoctorFinding, groups: readonly FindingGroup[]): DoctorFinding {
  const group = groups.find(({ each }) => each[0] === finding);
  if (!group) return finding;
  const { cause, each, differences } = group;
  if (each.length === 1) return { ...cause, severity: finding.severity, since: finding.since ?? null };
  const settings = cause.evidence?.filter((item) => !item.hasSettings && quotesSettingValue(item)) ?? [];
  return withDifferences({ ...finding, evidence: [...(finding.evidence ?? []), ...settings] }, differences);
}
