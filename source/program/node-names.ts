import { findSimilarName } from '../config/names.ts';
import { toCanonicalHost } from '../domain/base/address.ts';
import { joinFirst } from '../domain/base/count-text.ts';
import { type NodeRecord, nameWithAddress } from '../domain/cluster/nodes/node.ts';
import { listNamesAndAddresses } from '../domain/cluster/nodes/node-facts.ts';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';

const maxNodesInError = 20;

/** Returns text such as "ryzen (10.0.0.1), intel (10.0.0.2)". */
export function formatNodeList(nodes: readonly NodeRecord[]): string {
  return joinFirst(nodes.map(nameWithAddress), maxNodesInError);
}

/**
 * Picks the intended node among those that match a name. A full name wins over a short one.
 * @throws AppError `configuration` if the name is ambiguous
 */
export function pickNodeByName(name: string, matches: readonly NodeRecord[]): NodeRecord | undefined {
  const isExactly = (one: string): boolean => toCanonicalHost(one) === toCanonicalHost(name);
  const exact = matches.find(({ address }) => isExactly(address));
  if (exact || matches.length < 2) return exact ?? matches[0];
  const fullMatches = matches.filter((node) => listNamesAndAddresses(node).some(isExactly));
  if (fullMatches.length === 1) return fullMatches[0];
  const message = `several nodes are called ${JSON.stringify(sanitizeLine(name))}: ${formatNodeList(matches)}`;
  throw new AppError('configuration', message, 'use its IP address');
}

const sortLetters = (text: string): string => [...text.toLowerCase()].toSorted().join('');

/** Also matches a name whose letters are in the wrong order (`etdc`). Returns null if no name is close. */
export function findClosestName(typed: string, names: readonly string[]): string | null {
  return findSimilarName(typed, names) ?? names.find((name) => sortLetters(name) === sortLetters(typed)) ?? null;
}
