import { lastValue } from './loaded.ts';
import { type NodeRecord, nodeName } from './node.ts';

/** The machine a command is meant for, even if its address now leads elsewhere. */
export interface Machine {
  readonly name: string;
  /** Its node id (`get identity`); null if unknown. */
  readonly identity: string | null;
}

/** The node id of the machine behind a node: its own answer, otherwise the one from discovery. */
export function identityOf(node: NodeRecord): string | null {
  return lastValue(node.facts.identity) ?? node.announced.nodeId ?? null;
}

/**
 * Why a command must not go to an address: a different machine responds there. null if it is the right one.
 *
 * @param answering - the node id the address returns now
 */
export function whyAnotherMachine(
  address: string,
  meant: Machine,
  answering: string,
  nodes: readonly NodeRecord[],
): string | null {
  if (meant.identity === null || meant.identity === answering) return null;
  // This address's row may still have the previous machine's name.
  const owner = nodes.find((node) => node.address !== address && identityOf(node) === answering);
  const now = owner ? nodeName(owner) : 'another machine';
  return `${address} now points to ${now}, not to ${meant.name}; use an address that only ${meant.name} has`;
}

/**
 * How it responds without credentials (`--insecure`). `configured`: it asks for a certificate; `occupied`: something else
 * than Talos uses the port.
 */
export type WithoutCredentials = 'answers' | 'configured' | 'too old' | 'occupied' | 'refused' | 'silent';
