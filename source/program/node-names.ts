import { didYouMean } from '../config/names.ts';
import { hostOf, isAlike } from '../domain/address.ts';
import { hostnameOf, type NodeRecord, nameWithAddress } from '../domain/node.ts';
import { someOf } from '../domain/words.ts';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';

/** At most this many nodes are listed in an error. */
const mostNamed = 20;

/** E.g. "ryzen (10.0.0.1), intel (10.0.0.2)". */
export function nodeNamesText(nodes: readonly NodeRecord[]): string {
  return someOf(nodes.map(nameWithAddress), mostNamed);
}

/** Its addresses and names, the one in use first. */
function namesOf(node: NodeRecord): readonly string[] {
  const { address, announced } = node;
  return [address, hostnameOf(node) ?? address, ...announced.addresses];
}

/** Whether a name (also a short one) or an address is one of this node's. */
export function isCalled(node: NodeRecord, name: string): boolean {
  return namesOf(node).some((one) => isAlike(one, name));
}

/**
 * The node that is meant by a name, of all that have it; undefined for none. A whole name wins over a short one.
 *
 * @throws AppError `configuration` for a name that several nodes have.
 */
export function onlyNode(name: string, called: readonly NodeRecord[]): NodeRecord | undefined {
  const isExactly = (one: string): boolean => hostOf(one) === hostOf(name);
  const exact = called.find(({ address }) => isExactly(address));
  if (exact || called.length < 2) return exact ?? called[0];
  const whole = called.filter((node) => namesOf(node).some(isExactly));
  if (whole.length === 1) return whole[0];
  const message = `several nodes are called ${JSON.stringify(sanitizeLine(name))}: ${nodeNamesText(called)}`;
  throw new AppError('configuration', message, 'use its IP address');
}

const sorted = (text: string): string => [...text.toLowerCase()].toSorted().join('');

/** The name that was probably meant, also with its letters in the wrong order (`etdc`); null if none is near. */
export function nearestName(wanted: string, names: readonly string[]): string | null {
  return didYouMean(wanted, names) ?? names.find((name) => sorted(name) === sorted(wanted)) ?? null;
}
