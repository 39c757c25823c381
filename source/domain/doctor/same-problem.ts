import { type DoctorFinding, getEarliestTime } from './finding.ts';

type MatchingFindings = readonly [DoctorFinding, ...DoctorFinding[]];
type NodeNameLookup = (address: string) => string;

function maskNodeName(text: string, node: string | null, getNodeName: NodeNameLookup): string {
  const own = node === null ? null : getNodeName(node);
  return text.replace(/\w(?:[\w.-]*\w)?/g, (word) => (word === own ? '<node>' : word));
}

export const toGroupKey = ({ name, key, node, isPerNode }: DoctorFinding, text: string): string =>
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
    all.slice(0, 1).map(({ node, label, text }) => {
      const isOnAllNodes = all.filter((one) => one.text === text).length >= same.length;
      return { label, text: isOnAllNodes || node === null ? text : `${getNodeName(node)}: ${text}` };
    }),
  );
}

/** Returns one finding for all the nodes, with the earliest start time. */
export function mergeFindings(same: MatchingFindings, getNodeName: NodeNameLookup): DoctorFinding {
  const [first] = same;
  if (same.length === 1) return first;
  const runs = new Set(same.flatMap(({ run }) => run ?? []));
  const isOneText = same.every(({ text }) => text === first.text);
  return {
    ...first,
    text: isOneText ? first.text : maskNodeName(first.text, first.node, getNodeName),
    since: getEarliestTime(same.map(({ since }) => since)),
    ...(runs.size > 0 && { run: [...runs].join('\n') }),
    evidence: mergeEvidence(same, getNodeName),
  };
}
