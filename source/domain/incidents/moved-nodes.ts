import type { Fault } from '../base/mutes.ts';
import type { ProblemSubject } from '../problems/problems.ts';
import { type IncidentRecord, listRecordedFaults, type RecordedFault } from './incidents.ts';

// A node's faults and mutes have its address in their keys. When the address changes, the stored keys are rewritten.

export interface NodeListing {
  /** The host name of each listed node, by address. It is null if it is unknown, or if two nodes share it. */
  readonly names: ReadonlyMap<string, string | null>;
  /** The new address of each machine that this view has seen move, by its old one. */
  readonly moved: Readonly<Record<string, string>>;
}

type Moves = ReadonlyMap<string, string>;

/** A key begins with its node's address, if it has a node. */
const getAddress = ({ key }: Pick<Fault, 'key'>): string => key.split(' ', 1)[0] ?? '';

const listAddressesInUse = (record: IncidentRecord): ReadonlySet<string> =>
  new Set([...listRecordedFaults(record), ...record.mutes].map(getAddress));

/** An address that is still listed is left only if another machine is known to have it. */
function findMoves(record: IncidentRecord, { names, moved }: NodeListing): Moves {
  const moves = new Map<string, string>();
  for (const address of listAddressesInUse(record)) {
    const name = record.nodeNames[address];
    const nameThere = names.get(address);
    if (nameThere === null || (nameThere !== undefined && nameThere === name)) continue;
    const namesake = [...names].find(([, other]) => other === name)?.[0];
    const target = namesake ?? (nameThere === undefined ? moved[address] : undefined);
    if (target !== undefined) moves.set(address, target);
  }
  return moves;
}

function withMovedKey<T extends Pick<Fault, 'key'>>(keyed: T, moves: Moves): T {
  const address = getAddress(keyed);
  return { ...keyed, key: (moves.get(address) ?? address) + keyed.key.slice(address.length) };
}

const withMovedAddress = (subject: ProblemSubject, moves: Moves): ProblemSubject =>
  subject.kind === 'node' ? { ...subject, address: moves.get(subject.address) ?? subject.address } : subject;

function moveFault(fault: RecordedFault, moves: Moves): RecordedFault {
  const address = getAddress(fault);
  const target = moves.get(address);
  if (target === undefined) return fault;
  const { finding } = fault;
  return {
    ...withMovedKey(fault, moves),
    subject: withMovedAddress(fault.subject, moves),
    // A finding's ID ends with the address.
    finding: finding && { ...finding, id: finding.id.slice(0, -address.length) + target },
  };
}

const applyMoves = (record: IncidentRecord, moves: Moves): IncidentRecord => ({
  ...record,
  incidents: record.incidents.map(({ subject, faults }) => ({
    subject: withMovedAddress(subject, moves),
    faults: faults.map((fault) => moveFault(fault, moves)),
  })),
  mutes: record.mutes.map((mute) => ({
    ...withMovedKey(mute, moves),
    faults: mute.faults.map((fault) => withMovedKey(fault, moves)),
  })),
});

/** Moves faults and mutes to their nodes' present addresses, and notes the nodes' names for the next move. */
export function followMovedNodes(record: IncidentRecord, listing: NodeListing): IncidentRecord {
  const moves = findMoves(record, listing);
  const current = moves.size === 0 ? record : applyMoves(record, moves);
  const nodeNames: Record<string, string> = {};
  for (const address of listAddressesInUse(current)) {
    const name = listing.names.get(address) ?? record.nodeNames[address];
    if (name !== undefined) nodeNames[address] = name;
  }
  return { ...current, nodeNames };
}
