import { findSimilarName } from '../config/names.ts';
import { isSameHostName, toCanonicalHost } from '../domain/address.ts';
import { getHostname, type NodeRecord, nameWithAddress } from '../domain/node.ts';
import { formatShortList } from '../domain/words.ts';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';

const maxNodesInError = 20;

/** Returns text such as "ryzen (10.0.0.1), intel (10.0.0.2)". */
export function nodeNamesText(nodes: readonly NodeRecord[]): string {
  return formatShortList(nodes.map(nameWithAddress), maxNodesInError);
}

/** The address in use comes first. */
function listNamesAndAddresses(node: NodeRecord): readonly string[] {
  const { address, announced } = node;
  return [address, getHostname(node) ?? address, ...announced.addresses];
}

/** A short host name also matches. */
export function isCalled(node: NodeRecord, name: string): boolean {
  return listNamesAndAddresses(node).some((one) => isSameHostName(one, name));
}

/**
 * Picks the intended node among those that match a name. A full name wins over a short one.
 * @throws AppError `configuration` if the name is ambiguous
 */
export function onlyNode(name: string, called: readonly NodeRecord[]): NodeRecord | undefined {
  const isExactly = (one: string): boolean => toCanonicalHost(one) === toCanonicalHost(name);
  const exact = called.find(({ address }) => isExactly(address));
  if (exact || called.length < 2) return exact ?? called[0];
  const whole = called.filter((node) => listNamesAndAddresses(node).some(isExactly));
  if (whole.length === 1) return whole[0];
  const message = `several nodes are called ${JSON.stringify(sanitizeLine(name))}: ${nodeNamesText(called)}`;
  throw new AppError('configuration', message, 'use its IP address');
}

const sorted = (text: string): string => [...text.toLowerCase()].toSorted().join('');

/** Also matches a name whose letters are in the wrong order (`etdc`). Returns null if no name is close. */
export function nearestName(wanted: string, names: readonly string[]): string | null {
  return findSimilarName(wanted, names) ?? names.find((name) => sorted(name) === sorted(wanted)) ?? null;
}
