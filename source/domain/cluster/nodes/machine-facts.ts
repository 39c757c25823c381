/** What is known of one thing, such as a link: its `name`, and the value of each field. */
export type Fields = Readonly<Record<string, string>>;

/** The key is what lasts, such as a MAC address or a serial number. */
export type Things = Readonly<Record<string, Fields>>;

/** By the kind of thing (`domain/doctor/differences/facts.ts`). A kind that was not read is missing. */
export type MachineFacts = Readonly<Record<string, Things>>;

/** One thing in two states. Null means that it was not there. */
export interface FactDifference {
  readonly kind: string;
  readonly id: string;
  readonly from: Fields | null;
  readonly to: Fields | null;
}

/** It happened between `after`, when the old state was last seen, and `at`. Both are the same if a boot dates it. */
export interface FactChange extends FactDifference {
  readonly after: number;
  readonly at: number;
}

/** A field that is unknown on one side does not differ. A link's role only follows its addresses. */
export const listDifferingFields = ({ from, to }: Pick<FactDifference, 'from' | 'to'>): readonly string[] =>
  from && to ? Object.keys(from).filter((key) => key !== 'role' && key in to && from[key] !== to[key]) : [];

export const differs = (states: Pick<FactDifference, 'from' | 'to'>): boolean =>
  (states.from === null) !== (states.to === null) || listDifferingFields(states).length > 0;

/** Keys come from outside, so one may be called "constructor". */
export const getThing = (things: Things | undefined, id: string): Fields | null =>
  (things && Object.hasOwn(things, id) && things[id]) || null;

/** Compares the kinds that were read on both sides. */
export function compareFacts(before: MachineFacts, now: MachineFacts): readonly FactDifference[] {
  return Object.entries(now).flatMap(([kind, things]) => {
    const old = before[kind];
    if (!old) return [];
    const ids = new Set([...Object.keys(old), ...Object.keys(things)]);
    return [...ids].map((id) => ({ kind, id, from: getThing(old, id), to: getThing(things, id) })).filter(differs);
  });
}
