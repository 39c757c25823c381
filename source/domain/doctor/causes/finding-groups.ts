import { formatClockTime } from '../../base/clock-time.ts';
import { nodeName } from '../../cluster/nodes/node.ts';
import { isProblemFinding } from '../../cluster/status/finding-kinds.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { type DoctorFinding, getEarliestTime, getShortText, withRemedy } from '../finding.ts';
import { formatWithQuote } from '../finding-facts.ts';
import {
  followErrorToSettings,
  quotesSettingValue,
  type SettingSources,
  withMissingSettingRemedy,
} from '../leads/error-settings.ts';
import { type EventSources, withWhatCameBefore } from '../leads/just-before.ts';
import { findPeerLeads, type Suspect } from '../leads/peer-leads.ts';
import { type CauseWithEffects, mayExplain, withoutRefutedStart } from './causes.ts';
import { listChangesBeforeProblem, type RecentChange } from './changes-before.ts';
import { type CheckResults, listRuledOut, type RuledOut } from './ruled-out.ts';
import type { UpgradeSources } from './upgrades.ts';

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
  const equal = Map.groupBy(findings, (one) => toGroupKey(one, one.text));
  const groups = Map.groupBy(findings, (one) => {
    // If several nodes have the identical text, it may list all their names, so it is left unmasked.
    const isShared = (equal.get(toGroupKey(one, one.text))?.length ?? 0) > 1;
    return toGroupKey(one, isShared ? one.text : maskNodeName(one.text, one.node, getNodeName));
  });
  return [...groups.values()].flatMap(([first, ...others]): MatchingFindings[] => (first ? [[first, ...others]] : []));
}

const maxEvidenceItems = 5;
/** This matches the hashes in the names of pods and containers. */
const nameHashPattern = /\b(?=[a-z]*\d)(?=\d*[a-z])[a-z\d]{5,}\b/g;

/** Lists each item once, prefixed with its node's name unless all nodes have exactly the same item. */
function mergeEvidence(same: MatchingFindings, getNodeName: NodeNameLookup): NonNullable<DoctorFinding['evidence']> {
  const items = same.flatMap(({ node, evidence = [] }) => evidence.map((one) => ({ ...one, node })));
  const alike = Map.groupBy(items, ({ node, text }) =>
    maskNodeName(text, node, getNodeName).replace(nameHashPattern, ''),
  );
  return [...alike.values()].slice(0, maxEvidenceItems).flatMap((all) =>
    all.slice(0, 1).map(({ node, label, text, key, isLonger = false }) => {
      const isOnAllNodes = all.filter((one) => one.text === text).length >= same.length;
      if (!isOnAllNodes && node !== null) return { label, text: `${getNodeName(node)}: ${text}` };
      return { label, text, ...(key && { key, isLonger }) };
    }),
  );
}

/** Returns one finding for all the nodes, with the earliest start time. */
export function mergeFindings(same: MatchingFindings, getNodeName: NodeNameLookup): DoctorFinding {
  const [first] = same;
  if (same.length === 1) return first;
  const steps = new Map(same.flatMap((one) => one.steps ?? []).map((step) => [JSON.stringify(step), step]));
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
  /** These changes happened on the nodes just before the problem, newest first. */
  readonly before: readonly RecentChange[];
  /** Set if the doctor has found no cause. */
  readonly ruledOut: RuledOut | null;
}

/** Falls back to the Kubernetes name, which is still known for an unresponsive machine. */
function getDisplayName({ node, object }: DiagnosedNode): string {
  const own = nodeName(node);
  return own === node.address ? (object?.name ?? own) : own;
}

interface GroupingContext extends CheckResults, SettingSources, EventSources, UpgradeSources {
  readonly suspects: readonly Suspect[];
}

/** The nodes of a problem, or of its pods. None means that it may concern any. */
const listHosts = ({ pods, concerns = [] }: DoctorFinding, addresses: readonly string[]): readonly string[] =>
  addresses.length === 0 && pods ? concerns : addresses;

const maxNoticesQuoted = 2;

/** @param notices - the notices to quote under the problems that they may explain */
export function buildFindingGroups(
  problemChains: readonly CauseWithEffects[],
  notices: readonly DoctorFinding[],
  cluster: GroupingContext,
): readonly FindingGroup[] {
  const names = new Map(cluster.diagnosedNodes.map((diagnosed) => [diagnosed.node.address, getDisplayName(diagnosed)]));
  const nameOf = (address: string): string => names.get(address) ?? address;
  const listNodeNames = (findings: readonly DoctorFinding[]): readonly string[] => [
    ...new Set(findings.flatMap(({ node }) => (node === null ? [] : nameOf(node)))),
  ];
  const selectNames = (hosts: readonly string[]) =>
    hosts.length > 0 ? new Map(hosts.map((one) => [one, nameOf(one)])) : names;
  const effectsByCause = new Map(problemChains.map(({ cause, follows }) => [cause, follows]));
  const about = (same: readonly DoctorFinding[]) => ({
    nodes: listNodeNames(same),
    addresses: same.flatMap(({ node }) => node ?? []),
  });
  return groupMatchingFindings([...effectsByCause.keys()], nameOf).map((same): FindingGroup => {
    const { nodes, addresses } = about(same);
    const follows = same.flatMap((one) => effectsByCause.get(one) ?? []);
    const cause = withoutRefutedStart(mergeFindings(same, nameOf), follows);
    const quotes = notices.filter((notice) => same.some((one) => mayExplain(notice, one))).map(formatWithQuote);
    const quoted = [
      ...(same.some(isProblemFinding) || follows.length > 0 ? followErrorToSettings(same[0], cluster) : []),
      ...[...new Set(quotes)].slice(0, maxNoticesQuoted).map((text) => ({ label: 'notice', text })),
      ...cluster.suspects
        .filter(({ finding }) => finding === same[0] && !finding.isSinceUpgrade)
        .flatMap((one) => findPeerLeads(one, cluster.changes)),
    ];
    const hosts = listHosts(cause, addresses);
    const explains = !isProblemFinding(cause) && follows.some(isProblemFinding);
    const shown: DoctorFinding = explains ? { ...cause, severity: 'warning' } : cause;
    const explained = withMissingSettingRemedy(
      quoted.length === 0 ? shown : { ...shown, evidence: [...(shown.evidence ?? []), ...quoted] },
    );
    return {
      key: toGroupKey(same[0], same[0].text),
      cause: withWhatCameBefore(explained, hosts, cluster),
      each: same,
      nodes,
      addresses,
      before: listChangesBeforeProblem(
        {
          cause: { ...cause, since: cause.since ?? getEarliestTime(follows.map(({ since }) => since)) },
          addresses: hosts,
        },
        cluster.changes,
        cluster.diagnosedNodes,
        cluster.now,
        cluster.upgraders,
      ),
      ruledOut: explained.isCauseUnknown ? listRuledOut(cause, selectNames(hosts), cluster) : null,
      follows: groupMatchingFindings(follows, nameOf).map((all) => ({
        finding: mergeFindings(all, nameOf),
        ...about(all),
      })),
    };
  });
}

/** Adds what has changed on its nodes just before, if that can explain it. Undoing it comes first if nothing else does. */
function withSuspectChanges(finding: DoctorFinding, { before }: FindingGroup): DoctorFinding {
  const suspects = before.filter(({ undo }) => undo !== undefined);
  const [first] = suspects;
  const isSaid = finding.isSinceUpgrade || finding.evidence?.some(({ kind }) => kind === 'change');
  if (!first?.undo || isSaid) return finding;
  const changed = suspects.map(
    ({ at, what }) => ({ kind: 'change', label: 'changed', text: `${what} (${formatClockTime(at)})` }) as const,
  );
  const evidence = [...changed, ...(finding.evidence ?? [])];
  const { undo, undoStep } = first;
  if (!finding.isCauseUnknown) return { ...finding, evidence };
  if (undoStep) return { ...finding, evidence, next: `${undo}.`, steps: [undoStep] };
  return { ...finding, evidence, next: undo };
}

function withOwnLeads(finding: DoctorFinding, group: FindingGroup): DoctorFinding {
  const { evidence = [], next, isCauseUnknown } = group.cause;
  if (group.each.length > 1)
    return { ...finding, evidence: [...(finding.evidence ?? []), ...evidence.filter(quotesSettingValue)] };
  return { ...(finding.isCauseUnknown && !isCauseUnknown ? withRemedy(finding, { next }) : finding), evidence };
}

/** Gives a cause the settings and other leads that were found for it. A group of several nodes has them for its first. */
export function withLeads(finding: DoctorFinding, groups: readonly FindingGroup[]): DoctorFinding {
  const group = groups.find(({ each }) => each[0] === finding);
  return group ? withSuspectChanges(withOwnLeads(finding, group), group) : finding;
}
