import { identityOf } from '../machine.ts';
import { type NodeRecord, nodeName } from '../node.ts';
import type { MemoryKill, PastBoot } from './types.ts';

/** A machine as it was known when a note was made. */
export interface NotedMachine {
  /** Its node id; null if that was unknown. */
  readonly id: string | null;
  readonly name: string;
  readonly address: string;
}

export const notedMachine = (node: NodeRecord): NotedMachine => ({
  id: identityOf(node),
  name: nodeName(node),
  address: node.address,
});

export const machineKey = (machine: NotedMachine | null): string => machine?.id ?? machine?.address ?? '';

/**
 * What can last for a while. `leaving`: the machine says that it is going down. `member`: its etcd member is not healthy.
 * `quorum` and `unreachable` are about the whole cluster. `problem`: any other problem of a machine or the cluster.
 */
export const spellKinds = ['silent', 'leaving', 'service', 'member', 'quorum', 'unreachable', 'problem'] as const;

/** What is stored: only what was seen or read, never a conclusion. Times are by our clock, in ms since the epoch. */
export type TimelineNote =
  /** A live view was open from `at` to `until`. `only`: the addresses that it was limited to. */
  | {
      readonly kind: 'watch';
      readonly at: number;
      readonly until: number;
      readonly only?: readonly string[] | undefined;
    }
  /** Something lasted from `at` to `until`. */
  | {
      readonly kind: 'spell';
      readonly machine: NotedMachine | null;
      readonly what: (typeof spellKinds)[number];
      /** The id of the service, the stage of a machine that is leaving, or the key of a problem; otherwise empty. */
      readonly subject: string;
      /** For people: the error. */
      readonly reason: string;
      readonly at: number;
      readonly until: number;
      /** Whether its start and its end were seen. If not, it may have lasted longer. */
      readonly sawStart: boolean;
      readonly sawEnd: boolean;
    }
  /** A machine ran this Talos in the boot that began at `at`. `marker` is unique among its boots. */
  | {
      readonly kind: 'boot';
      readonly machine: NotedMachine;
      readonly at: number;
      readonly marker: string;
      readonly version: string;
    }
  /** What its kernel log file said when it was read at `at`, in the boot with this marker. */
  | {
      readonly kind: 'log';
      readonly machine: NotedMachine;
      readonly at: number;
      readonly marker: string;
      readonly boots: readonly Omit<PastBoot, 'memoryKills'>[];
    }
  /** The reset reason in `dmesg` of the boot that began at `at`. */
  | { readonly kind: 'reset'; readonly machine: NotedMachine; readonly at: number; readonly hardware: string }
  /** Its kubelet was first seen with this version at `at`. */
  | {
      readonly kind: 'kubelet';
      readonly machine: NotedMachine;
      readonly at: number;
      readonly version: string;
    }
  /** It got a new machine config. */
  | { readonly kind: 'configured'; readonly machine: NotedMachine; readonly at: number }
  /** It was first seen as the etcd leader at `at`. */
  | { readonly kind: 'leader'; readonly machine: NotedMachine; readonly at: number }
  /** The members of etcd, as first seen at `at`. */
  | {
      readonly kind: 'members';
      readonly at: number;
      readonly members: readonly { readonly id: string; readonly name: string }[];
    }
  /** `pod`: NAMESPACE/NAME; null if unknown. */
  | ({ readonly kind: 'kill'; readonly machine: NotedMachine; readonly pod: string | null } & MemoryKill);

export type NoteOf<K extends TimelineNote['kind']> = Extract<TimelineNote, { readonly kind: K }>;

export const notesOf = <K extends TimelineNote['kind']>(notes: readonly TimelineNote[], kind: K) =>
  notes.filter((note): note is NoteOf<K> => note.kind === kind).sort((a, b) => a.at - b.at);

/**
 * Leaves out the times in which a live view watched only some of the wanted nodes.
 *
 * @param wanted - addresses; missing: the whole cluster
 */
export const withoutPartialWatches = (
  notes: readonly TimelineNote[],
  wanted?: readonly string[],
): readonly TimelineNote[] =>
  notes.filter((note) => note.kind !== 'watch' || !note.only || wanted?.every((one) => note.only?.includes(one)));

/** How far back the timeline goes, in ms. */
export const timelineMs = 30 * 24 * 60 * 60_000;

/** The last moment that a note is about. */
export const lastMomentOf = (note: TimelineNote): number => ('until' in note ? note.until : note.at);

/** Notes with the same key are about the same thing, and the newer one replaces the older one. */
export function noteKey(note: TimelineNote): string {
  const machine = 'machine' in note ? machineKey(note.machine) : '';
  const subject = note.kind === 'spell' ? `${note.what} ${note.subject}` : '';
  return [note.kind, machine, subject, 'marker' in note ? note.marker : note.at].join(' ');
}

/** The notes of one machine. */
export interface MachineNotes {
  /** As it is known now, or was known last. */
  readonly machine: NotedMachine;
  readonly notes: readonly TimelineNote[];
}

/**
 * Sorts notes by `machineKey`. A machine that did not respond may have been noted without its id; it is then taken for
 * the last one with that address.
 */
export function notesByMachine(
  notes: readonly TimelineNote[],
  nodes: readonly NodeRecord[],
): { readonly all: readonly MachineNotes[]; readonly of: (node: NodeRecord) => readonly TimelineNote[] } {
  const own = notes
    .flatMap((note) => ('machine' in note && note.machine ? [{ note, machine: note.machine }] : []))
    .sort((a, b) => a.note.at - b.note.at);
  const machines = [...own.map(({ machine }) => machine), ...nodes.map(notedMachine)];
  const ids = new Map(machines.flatMap(({ id, address }) => (id === null ? [] : [[address, id] as const])));
  const keyOf = ({ id, address }: NotedMachine): string => id ?? ids.get(address) ?? address;
  const latest = new Map<string, NotedMachine>();
  for (const machine of machines) {
    const key = keyOf(machine);
    const name = machine.name === machine.address ? (latest.get(key)?.name ?? machine.name) : machine.name;
    latest.set(key, { id: key, name, address: machine.address });
  }
  const groups = Map.groupBy(own, ({ machine }) => keyOf(machine));
  const notesAt = (key: string) => (groups.get(key) ?? []).map(({ note }) => note);
  return {
    all: [...latest].map(([key, machine]) => ({ machine, notes: notesAt(key) })),
    of: (node) => notesAt(keyOf(notedMachine(node))),
  };
}
