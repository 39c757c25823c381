import { findSimilarName } from '../config/names.ts';
import { toCanonicalHost } from '../domain/base/address.ts';
import { joinFirst } from '../domain/base/count-text.ts';
import { type NodeRecord, nameWithAddress, nodeName } from '../domain/cluster/nodes/node.ts';
import { hasNameOrAddress, listNamesAndAddresses } from '../domain/cluster/nodes/node-facts.ts';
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
  const isExactly = (host: string): boolean => toCanonicalHost(host) === toCanonicalHost(name);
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

function createUnknownNodeError(name: string, nodes: readonly NodeRecord[]): AppError {
  const suggestion = findClosestName(name, nodes.map(nodeName));
  const message = `no node ${JSON.stringify(sanitizeLine(name))}; nodes: ${formatNodeList(nodes)}`;
  if (suggestion !== null) return new AppError('configuration', message, `did you mean ${suggestion}?`);
  const isFixed = nodes.length > 0 && nodes.every(({ sources }) => sources.includes('configuration'));
  return new AppError('configuration', message, isFixed ? 'only the "nodes" of config.json are read' : null);
}

/** Accepts a host name or an address. @throws AppError `configuration` if no node or several nodes match */
export function resolveNodeAddress(name: string, nodes: readonly NodeRecord[]): string {
  const matches = nodes.filter((node) => hasNameOrAddress(node, name));
  const node = pickNodeByName(name, matches);
  if (!node) throw createUnknownNodeError(name, nodes);
  return node.address;
}
