import type { AppCheck } from '../apps/app-checks.ts';
import { dayMs } from '../base/duration.ts';
import { getNodeIdentity } from '../cluster/nodes/machine.ts';
import type { FactChange, MachineFacts } from '../cluster/nodes/machine-facts.ts';
import { type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import type { MemoryKill, PastBoot } from './types.ts';

// The timeline stores observations, never conclusions (`domain/timeline/notes.ts`). Each program atomically replaces
// its own file and reads the others', so there is no lock. `buildTimelineEntries` merges these notes and the audit
// log into entries. Nothing is polled for it. The files are kept by cluster CA, for 30 days and up to about 4 MB.
// Its page and command are one view (`views/timeline`); the pane is `ui/timeline/pane-lines.ts`.

/** Identifies a machine as it was known when a note was made. */
export interface MachineSnapshot {
  /** The node ID, or null if it was unknown. */
  readonly id: string | null;
  readonly name: string;
  readonly address: string;
}

export const toMachineSnapshot = (node: NodeRecord): MachineSnapshot => ({
  id: getNodeIdentity(node),
  name: nodeName(node),
  address: node.address,
});

export const getMachineKey = (machine: MachineSnapshot | null): string => machine?.id ?? machine?.address ?? '';

/**
 * These conditions can last for a period. `leaving` means that the machine reports going down, and `member` that its
 * etcd member is unhealthy. `quorum` and `unreachable` concern the whole cluster. `app` is an application's
 * outage, on the machine where it began. `problem` covers anything else.
 */
export const periodKinds = [
  'silent',
  'leaving',
  'service',
  'member',
  'quorum',
  'unreachable',
  'app',
  'problem',
] as const;

/** A note stores only what was observed or read, never a conclusion. Times are by our clock, in ms since the epoch. */
export type TimelineNote =
  /** A live view was open from `at` to `until`. `only` lists the addresses that it was limited to. */
  | {
      readonly kind: 'watch';
      readonly at: number;
      readonly until: number;
      readonly only?: readonly string[] | undefined;
    }
  /** A condition lasted from `at` to `until`. */
  | {
      readonly kind: 'spell';
      readonly machine: MachineSnapshot | null;
      readonly what: (typeof periodKinds)[number];
      /** The service ID, the stage of a machine that is going down, or the problem key. Otherwise it is empty. */
      readonly subject: string;
      /** The error text that users see. */
      readonly reason: string;
      readonly at: number;
      readonly until: number;
      /** If the start or the end was not observed, the condition may have lasted longer. */
      readonly sawStart: boolean;
      readonly sawEnd: boolean;
    }
  /** The machine ran this Talos version in the boot that started at `at`. `marker` is unique among its boots. */
  | {
      readonly kind: 'boot';
      readonly machine: MachineSnapshot;
      readonly at: number;
      readonly marker: string;
      readonly version: string;
    }
  /** The machine's kernel log showed these boots when it was read at `at`, during the boot with this marker. */
  | {
      readonly kind: 'log';
      readonly machine: MachineSnapshot;
      readonly at: number;
      readonly marker: string;
      readonly boots: readonly Omit<PastBoot, 'memoryKills'>[];
    }
  /** `dmesg` gave this reset reason for the boot that started at `at`. */
  | { readonly kind: 'reset'; readonly machine: MachineSnapshot; readonly at: number; readonly hardware: string }
  /** The machine's kubelet was first observed with this version at `at`. */
  | {
      readonly kind: 'kubelet';
      readonly machine: MachineSnapshot;
      readonly at: number;
      readonly version: string;
    }
  /** The machine has had these facts since `at`. Each machine has one such note. */
  | {
      readonly kind: 'facts';
      readonly machine: MachineSnapshot;
      readonly at: number;
      readonly facts: MachineFacts;
      readonly changes: readonly FactChange[];
    }
  /** Earlier versions wrote these instead: its extensions, and the address in `machine`. */
  | {
      readonly kind: 'setup';
      readonly machine: MachineSnapshot;
      readonly at: number;
      readonly extensions: readonly string[];
    }
  /** A controller reported that it upgraded the machine to this version, which it booted at `at`. */
  | {
      readonly kind: 'upgraded';
      readonly machine: MachineSnapshot;
      readonly at: number;
      readonly version: string;
      readonly program: string;
    }
  | ({ readonly kind: 'apps' } & AppCheck)
  | { readonly kind: 'configured'; readonly machine: MachineSnapshot; readonly at: number }
  /** The machine was first observed as the etcd leader at `at`. */
  | { readonly kind: 'leader'; readonly machine: MachineSnapshot; readonly at: number }
  /** This set of etcd members was first observed at `at`. */
  | {
      readonly kind: 'members';
      readonly at: number;
      readonly members: readonly { readonly id: string; readonly name: string }[];
    }
  /** `pod` is NAMESPACE/NAME, or null if it is unknown. */
  | ({ readonly kind: 'kill'; readonly machine: MachineSnapshot; readonly pod: string | null } & MemoryKill);

export type NoteOfKind<K extends TimelineNote['kind']> = Extract<TimelineNote, { readonly kind: K }>;

export const filterByKind = <K extends TimelineNote['kind']>(notes: readonly TimelineNote[], kind: K) =>
  notes.filter((note): note is NoteOfKind<K> => note.kind === kind).sort((a, b) => a.at - b.at);

/** Pairs each note with the previous one if their values differ. Two talos-tui instances may note the same value. */
export const findChangedPairs = <T>(
  notes: readonly T[],
  getValue: (note: T) => unknown,
): readonly (readonly [T, T])[] =>
  notes.flatMap((note, index) => {
    const before = notes[index - 1];
    return before === undefined || getValue(before) === getValue(note) ? [] : [[before, note] as const];
  });

/**
 * Drops the watch notes of live views that covered only some of the requested nodes.
 * @param addresses - the requested nodes; if omitted, the whole cluster
 */
export const withoutPartialWatchNotes = (
  notes: readonly TimelineNote[],
  addresses?: readonly string[],
): readonly TimelineNote[] =>
  notes.filter(
    (note) => note.kind !== 'watch' || !note.only || addresses?.every((address) => note.only?.includes(address)),
  );

export const maxTimelineAgeMs = 30 * dayMs;

export const getNoteEndTime = (note: TimelineNote): number => ('until' in note ? note.until : note.at);

/** Notes with the same key are about the same thing, and the newer one replaces the older one. */
export function getNoteKey(note: TimelineNote): string {
  const machine = 'machine' in note ? getMachineKey(note.machine) : '';
  if (note.kind === 'facts') return `facts ${machine}`;
  const subject = note.kind === 'spell' ? `${note.what} ${note.subject}` : '';
  return [note.kind, machine, subject, 'marker' in note ? note.marker : note.at].join(' ');
}

export interface MachineNotes {
  readonly machine: MachineSnapshot;
  readonly notes: readonly TimelineNote[];
}

/**
 * Groups notes by `getMachineKey`. A machine that did not respond may have been noted without its ID, and is then
 * assumed to be the last machine with that address.
 */
export function groupByMachine(
  notes: readonly TimelineNote[],
  nodes: readonly NodeRecord[],
): { readonly all: readonly MachineNotes[]; readonly of: (node: NodeRecord) => readonly TimelineNote[] } {
  const own = notes
    .flatMap((note) => ('machine' in note && note.machine ? [{ note, machine: note.machine }] : []))
    .sort((a, b) => a.note.at - b.note.at);
  const machines = [...own.map(({ machine }) => machine), ...nodes.map(toMachineSnapshot)];
  const ids = new Map(machines.flatMap(({ id, address }) => (id === null ? [] : [[address, id] as const])));
  const getKey = ({ id, address }: MachineSnapshot): string => id ?? ids.get(address) ?? address;
  const latest = new Map<string, MachineSnapshot>();
  for (const machine of machines) {
    const key = getKey(machine);
    const name = machine.name === machine.address ? (latest.get(key)?.name ?? machine.name) : machine.name;
    latest.set(key, { id: key, name, address: machine.address });
  }
  const groups = Map.groupBy(own, ({ machine }) => getKey(machine));
  const notesAt = (key: string) => (groups.get(key) ?? []).map(({ note }) => note);
  return {
    all: [...latest].map(([key, machine]) => ({ machine, notes: notesAt(key) })),
    of: (node) => notesAt(getKey(toMachineSnapshot(node))),
  };
}
