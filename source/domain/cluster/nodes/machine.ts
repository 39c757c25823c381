import { getLastValue } from '../../base/loaded.ts';
import { type NodeRecord, nodeName } from './node.ts';

/** The machine a command is meant for, even if its address now leads elsewhere. */
export interface TargetMachine {
  readonly name: string;
  /** The node ID from `get identity`, or null if it is unknown. */
  readonly identity: string | null;
}

/** Returns the node ID that the machine reports itself, or else the one from discovery. */
export function getNodeIdentity(node: NodeRecord): string | null {
  return getLastValue(node.facts.identity) ?? node.announced.nodeId ?? null;
}

/** Returns a message if a different machine now responds at the address, or null if it is the expected one. */
export function explainMachineMismatch(
  address: string,
  expected: TargetMachine,
  actualId: string,
  nodes: readonly NodeRecord[],
): string | null {
  if (expected.identity === null || expected.identity === actualId) return null;
  // This address's row may still have the previous machine's name.
  const owner = nodes.find((node) => node.address !== address && getNodeIdentity(node) === actualId);
  const now = owner ? nodeName(owner) : 'another machine';
  return `${address} now points to ${now}, not to ${expected.name}; use an address that only ${expected.name} has`;
}

/**
 * Describes how a machine responds without credentials (`--insecure`). `configured` means that it requires a
 * certificate, and `occupied` that something other than Talos uses the port.
 */
export type InsecureProbeResult = 'answers' | 'configured' | 'too old' | 'occupied' | 'refused' | 'silent';
