import { formatNameList, joinFirst } from '../../base/count-text.ts';
import { compareNames } from '../../base/order.ts';
import { type LabelSelector, type Labels, matchesLabelSelector } from '../../kubernetes/label-selector.ts';
import { parseLabelSelector } from '../../kubernetes/parse-selector.ts';
import { type NodeRecord, nodeName } from '../nodes/node.ts';
import { hasNameOrAddress } from '../nodes/node-facts.ts';

/* A selection is a list of words. Each is a name, an address or a label selector, and adds its nodes. */

/** Marks a selector that would pass for a name, such as `-l gpu`. No name starts with a minus. */
const selectorMark = '-l ';

/** An operator, or the prefix of a label's name. A URL is an address. */
const selectorPattern = /[=!(]|^[^/:]+\/[^/]/;

export const isNodeSelector = (word: string): boolean => word.startsWith(selectorMark) || selectorPattern.test(word);

/** @param text - what follows `-l` */
export const toSelectorWord = (text: string): string => (isNodeSelector(text) ? text : `${selectorMark}${text}`);

/** As with talosctl, `a,b` names two nodes. As with kubectl, the commas of a selector join its conditions. */
export const splitSelection = (values: readonly string[]): readonly string[] =>
  values.flatMap((value) => (isNodeSelector(value) ? value : value.split(','))).map((word) => word.trim());

/** It would choose nearly every node. */
const emptyExclusionPattern = /!=\s*(?:,|$)|\bnotin\s*\((?:[^()]*,)?\s*[,)]/;

/** Finds a gap, as in `a,,b` or `pool!=`. A selector may ask for an empty value, as in `role=` or `pool in (gpu,)`. */
export const hasEmptyEntry = (list: string): boolean =>
  emptyExclusionPattern.test(list) ||
  list
    .replaceAll(/\([^()]*\)/g, '()')
    .split(',')
    .some((entry) => entry.trim() === '');

export const parseNodeSelector = (word: string): LabelSelector | { readonly problem: string } =>
  parseLabelSelector(word.startsWith(selectorMark) ? word.slice(selectorMark.length) : word);

interface Labelled {
  readonly labels?: Labels | undefined;
}

/** Unknown labels match nothing, not even `pool!=gpu`. */
export const hasMatchingLabels = ({ labels }: Labelled, selector: LabelSelector): boolean =>
  labels !== undefined && matchesLabelSelector(selector, labels);

const maxListedLabels = 12;

const listSorted = (texts: readonly string[]): string =>
  joinFirst([...new Set(texts)].sort(compareNames), maxListedLabels);

/** Says what the selector could have asked for. */
function describeExistingLabels({ matchExpressions }: LabelSelector, nodes: readonly Labelled[]): string {
  const all = nodes.flatMap(({ labels = {} }) => Object.entries(labels));
  const sentences = [...new Set(matchExpressions.map(({ key }) => key))].map((key) => {
    const values = all.filter(([name]) => name === key).map(([, value]) => value || '""');
    return values.length > 0 ? `${key} has the values ${listSorted(values)}` : null;
  });
  if (!sentences.includes(null)) return sentences.join('; ');
  const names = all.map(([name]) => name);
  const own = names.filter((name) => !name.includes('kubernetes.io/'));
  return `the nodes have the labels ${listSorted(own.length > 0 ? own : names)}`;
}

/** A selector that matches nothing is a problem. That quotes the word, so it must be sanitised before it is shown. */
export function selectByLabels<Node extends Labelled>(
  word: string,
  nodes: readonly Node[],
): readonly Node[] | { readonly problem: string } {
  const selector = parseNodeSelector(word);
  if ('problem' in selector) return { problem: `${word} is not a label selector: ${selector.problem}` };
  const matches = nodes.filter((node) => hasMatchingLabels(node, selector));
  if (matches.length > 0) return matches;
  if (!nodes.some(({ labels }) => labels)) return { problem: `${word} needs the nodes’ labels, which are unknown` };
  return { problem: `no node matches ${word}; ${describeExistingLabels(selector, nodes)}` };
}

/**
 * Returns the machines that no selector can judge, because they have no Node object.
 * @param named - names and addresses, which need no labels. An endpoint that no list has is no machine.
 */
export const listUnlabelled = (nodes: readonly NodeRecord[], named: readonly string[]): readonly NodeRecord[] =>
  nodes.filter(
    (node) =>
      node.labels === undefined &&
      node.sources.some((source) => source !== 'endpoint') &&
      !named.some((name) => hasNameOrAddress(node, name)),
  );

/** Quotes the selectors, so it must be sanitised before it is shown. */
export const describeUnlabelled = (nodes: readonly NodeRecord[], selectors: readonly string[]): string =>
  `the labels of ${formatNameList(nodes.map(nodeName))} are unknown, so ${selectors.join(' or ')} may or may not match`;
