import { dayMs, minuteMs } from '../base/duration.ts';
import { getLastValue } from '../base/loaded.ts';
import type { FactChange, FactDifference, MachineFacts } from '../cluster/nodes/machine-facts.ts';
import { compareFacts, differs, getThing } from '../cluster/nodes/machine-facts.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import { getBootTime } from '../cluster/status/transitions.ts';
import { toReplacementKey } from '../talos/schematic-change.ts';
import { filterByKind, type NoteOfKind, type TimelineNote, toMachineSnapshot } from './notes.ts';

// A machine does not remember how it was, so the timeline keeps one note of its facts and their last changes.

type FactsNote = NoteOfKind<'facts'>;

const maxChanges = 20;
const maxChangeAgeMs = 30 * dayMs;
/** Changes of one thing within this time are one change, or none if it ends as it began, as in a reboot. */
const sameChangeMs = 15 * minuteMs;

const kindsSetAtBoot = ['extension', 'memory', 'volume'];

const isSameThing = (a: FactDifference, b: FactDifference): boolean => a.kind === b.kind && a.id === b.id;

function withChange(changes: readonly FactChange[], next: FactChange): readonly FactChange[] {
  const last = changes.find((change) => isSameThing(change, next));
  const merged = last && next.at - last.at < sameChangeMs ? { ...last, to: next.to } : next;
  return [...changes.filter((change) => change !== last), ...(differs(merged) ? [merged] : [])];
}

/** What was not read this time stays as it was. */
function withKnownFields(facts: MachineFacts, known: MachineFacts): MachineFacts {
  const merged = Object.entries(facts).map(([kind, things]) => {
    const entries = Object.entries(things).map(([id, fields]) => [id, { ...getThing(known[kind], id), ...fields }]);
    return [kind, Object.fromEntries(entries)];
  });
  return { ...known, ...Object.fromEntries(merged) };
}

interface Sighting extends Pick<FactsNote, 'machine' | 'at' | 'facts'> {
  /** When the facts of the last note were last seen. */
  readonly after: number;
  readonly bootedAt: number;
}

function addSighting(last: FactsNote | undefined, { machine, at, facts, after, bootedAt }: Sighting): FactsNote {
  const { facts: known = {}, changes: earlier = [] } = last ?? {};
  const found = compareFacts(known, facts).map((difference): FactChange => {
    const isFromBoot = kindsSetAtBoot.includes(difference.kind) && bootedAt > after;
    return { ...difference, ...(isFromBoot ? { after: bootedAt, at: bootedAt } : { after, at }) };
  });
  const changes = found.reduce(withChange, earlier).filter((change) => at - change.at < maxChangeAgeMs);
  const changedAt = last && found.length === 0 ? last.at : at;
  return {
    kind: 'facts',
    machine,
    at: changedAt,
    facts: withKnownFields(facts, known),
    changes: changes.slice(-maxChanges),
  };
}

/** Earlier versions noted only the extensions and the address, anew for each change. */
function addSetupNote(last: FactsNote | undefined, { machine, at, extensions }: NoteOfKind<'setup'>): FactsNote {
  const facts = {
    address: { own: { name: 'its address', value: machine.address } },
    extension: Object.fromEntries(extensions.map((name) => [toReplacementKey(name), { name }])),
  };
  return addSighting(last, { machine, at, facts, after: at, bootedAt: 0 });
}

/** @param own - the notes of one machine */
export const findFactsNote = (own: readonly TimelineNote[]): FactsNote | undefined =>
  filterByKind(own, 'facts').at(-1) ?? filterByKind(own, 'setup').reduce(addSetupNote, undefined);

/** Returns null if nothing new can be known. @param seenAt - when the machine's facts were last read */
export function noteFacts(
  { node, now, facts }: { readonly node: NodeRecord; readonly now: number; readonly facts: MachineFacts },
  own: readonly TimelineNote[],
  seenAt: number,
): FactsNote | null {
  // In maintenance mode, a machine runs whatever its boot medium has.
  const isInstalled = ['booting', 'running'].includes(getLastValue(node.facts.machineStatus)?.stage ?? '');
  if (!isInstalled || node.contact.state !== 'answering' || node.facts.identity.status === 'loading') return null;
  const last = findFactsNote(own);
  const { address, ...others } = facts;
  // A machine with several addresses may be read at any of them.
  const keepsAddress = node.announced.addresses.includes(last?.facts.address?.own?.value ?? '');
  return addSighting(last, {
    machine: toMachineSnapshot(node),
    at: now,
    facts: keepsAddress || !address ? others : { ...others, address },
    after: Math.min(now, Math.max(seenAt, last?.at ?? 0)),
    bootedAt: Math.min(now, getBootTime(node) ?? 0),
  });
}
