import { minuteMs } from '../base/duration.ts';
import { formatAuthor } from '../cluster/history/colleagues.ts';
import { isCauseOfConfigUpdate, mergeUpgradeReboots, type PastChange } from '../cluster/history/history.ts';
import { tupprImageUpdateMs } from '../upgraders/controller.ts';
import { describeCompletedOperation } from './absence-entries.ts';
import { isDisruptiveChange } from './absences.ts';
import { createInstantEntry, type EntryDraft, type TimelineContext, toEntryNodes } from './drafts.ts';
import {
  filterByKind,
  findChangedPairs,
  getMachineKey,
  getNoteKey,
  type MachineNotes,
  type MachineSnapshot,
  type NoteOfKind,
  type TimelineNote,
} from './notes.ts';
import { findEarliestPossibleStart } from './periods.ts';

const draftChangeEntry = (kind: EntryDraft['kind'], at: number, text: string) =>
  ({
    ...createInstantEntry(at),
    kind,
    severity: 'calm',
    text,
    series: { name: text, withinMs: 30 * minuteMs },
  }) as const;

/** Returns e.g. ", by you" if one of the commands ran shortly before `at`, or since `notBefore`. */
function formatRecentAuthor(changes: readonly PastChange[], at: number, notBefore = at): string {
  const change = changes.findLast(
    (pastChange) => pastChange.end !== 'failed' && pastChange.at <= at && pastChange.at > notBefore - 10 * minuteMs,
  );
  return change ? formatAuthor(change) : '';
}

/** Kills within this time count as one, because the kernel and Talos, or two log readings, may report the same kill. */
export const duplicateKillWindowMs = 3000;

function draftMemoryKillEntries({ machine, notes }: MachineNotes): readonly EntryDraft[] {
  const all = filterByKind(notes, 'kill');
  const names = new Map(
    all.flatMap(({ podUid, pod }) => (podUid !== null && pod !== null ? [[podUid, pod] as const] : [])),
  );
  const getVictim = ({ pod, podUid, process }: NoteOfKind<'kill'>): string =>
    pod ?? names.get(podUid ?? '') ?? process ?? (podUid === null ? 'a process' : 'a pod');
  return [...Map.groupBy(all, getVictim)].flatMap(([victim, kills]) =>
    kills
      .filter(({ at }, index) => at - (kills[index - 1]?.at ?? 0) > duplicateKillWindowMs)
      .map((kill): EntryDraft => {
        const { at, pod, podUid, process } = kill;
        const text = `out of memory: ${victim} killed`;
        const isUnnamed = podUid !== null && pod === null && !names.has(podUid);
        return {
          ...createInstantEntry(at),
          key: `${getNoteKey(kill)} ${podUid ?? process}`,
          kind: 'memory',
          severity: 'warning',
          nodes: toEntryNodes(machine),
          text,
          details: [
            ...(process !== null && process !== victim ? [`The killed process was ${process}.`] : []),
            ...(isUnnamed ? [`The pod's name is unknown; its UID is ${podUid}.`] : []),
          ],
          log: { id: 'kernel', at, isBeforeBoot: false },
          series: {
            name: `${getMachineKey(machine)} ${text}`,
            withinMs: 60 * minuteMs,
            text: (count) => `${text} ${count} times`,
          },
        };
      }),
  );
}

/** Covers memory kills, new kubelet versions and configuration changes made outside talos-tui. */
export function draftMachineEntries(own: MachineNotes, { changes, spans }: TimelineContext): readonly EntryDraft[] {
  const { machine, notes } = own;
  const nodes = toEntryNodes(machine);
  const configures = changes.filter(({ kind, node }) => kind === 'configure' && node === machine.address);
  const kubelets = findChangedPairs(filterByKind(notes, 'kubelet'), ({ version }) => version).map(
    ([before, note]): EntryDraft => {
      const unseen = findEarliestPossibleStart(spans, note.at);
      const by = formatRecentAuthor(configures, note.at, unseen.notBefore);
      const text = `kubelet ${before.version} → ${note.version}${by}`;
      return { ...draftChangeEntry('upgrade', note.at, text), ...unseen, key: getNoteKey(note), nodes };
    },
  );
  const configured = filterByKind(notes, 'configured')
    .filter(({ at }) => !changes.some((change) => isCauseOfConfigUpdate(change, machine.address, at)))
    .filter(
      ({ at }) => !filterByKind(notes, 'upgraded').some((note) => at > note.at && at - note.at < tupprImageUpdateMs),
    )
    .map(
      (note): EntryDraft => ({
        ...draftChangeEntry('configuration', note.at, 'configuration changed outside talos-tui'),
        key: getNoteKey(note),
        nodes,
        details: ['Talos keeps only the time of the last change, not who made it or what it was.'],
        log: { id: 'kernel', at: note.at, isBeforeBoot: false },
      }),
    );
  return [...draftMemoryKillEntries(own), ...kubelets, ...configured];
}

export function draftMemberEntries(
  notes: readonly TimelineNote[],
  { changes, spans }: TimelineContext,
): readonly EntryDraft[] {
  return findChangedPairs(filterByKind(notes, 'members'), ({ members }) => members).flatMap(
    ([before, { at, members }]) => {
      const unseen = findEarliestPossibleStart(spans, at);
      const removals = changes.filter(({ kind }) => kind === 'remove member' || kind === 'reset' || kind === 'restore');
      const by = formatRecentAuthor(removals, at, unseen.notBefore);
      const difference = (some: typeof members, others: typeof members) =>
        some.filter(({ id }) => !others.some((otherEntry) => otherEntry.id === id));
      const entry = (id: string, text: string) => ({
        ...draftChangeEntry('etcd', at, text),
        ...unseen,
        key: `member ${id} ${at}`,
        nodes: [],
      });
      return [
        ...difference(before.members, members).map(
          ({ id, name }): EntryDraft => ({
            ...entry(id, `etcd member ${name} removed${by}`),
            severity: by === '' ? 'warning' : 'calm',
          }),
        ),
        ...difference(members, before.members).map(({ id, name }) => entry(id, `etcd member ${name} joined`)),
      ];
    },
  );
}

export const findLeaderChanges = (notes: readonly TimelineNote[]): readonly NoteOfKind<'leader'>[] =>
  findChangedPairs(filterByKind(notes, 'leader'), ({ machine }) => machine.address).map(([, note]) => note);

type CommandDescription = readonly [EntryDraft['kind'], string] | null;

const formatVersionSuffix = (version: string | null): string => (version === null ? '' : ` to ${version}`);

function describeFailedCommand(change: PastChange): CommandDescription {
  if (change.kind === 'read' && change.isSnapshot) return ['snapshot', 'etcd snapshot failed'];
  if (change.kind === 'service') return ['service', `${change.service} ${change.verb} failed`];
  return change.kind === 'upgrade' ? ['upgrade', `Talos upgrade${formatVersionSuffix(change.version)} failed`] : null;
}

function describeCommand(change: PastChange): CommandDescription {
  if (change.end !== 'succeeded') return change.end === 'failed' ? describeFailedCommand(change) : null;
  switch (change.kind) {
    case 'read':
      return change.isSnapshot ? ['snapshot', 'etcd snapshot saved'] : null;
    case 'configure':
      return [
        'configuration',
        `configuration ${change.mode === 'staged' ? 'staged' : 'changed'}${formatAuthor(change)}`,
      ];
    case 'service':
      return ['service', `${change.service} ${change.verb}, by you`];
    case 'restore':
      return ['etcd', 'etcd restored from a snapshot, by you'];
    case 'upgrade':
      if (!change.restarts)
        return ['upgrade', `Talos ${change.version ?? 'image'} installed for the next boot, by you`];
      return ['upgrade', `Talos upgraded${formatVersionSuffix(change.version)}, by you`];
    case 'install':
      // No boot of the installed system is known, so the installation may have failed.
      return ['boot', 'installation started, by you'];
    default:
      return isDisruptiveChange(change)
        ? ['boot', `${describeCompletedOperation(change.kind)}${formatAuthor(change)}`]
        : null;
  }
}

/** Covers commands run through talos-tui. `changes` must omit those that another entry already reports. */
export function draftCommandEntries(
  changes: readonly PastChange[],
  machines: readonly MachineSnapshot[],
): readonly EntryDraft[] {
  const names = new Map(machines.map(({ address, name }) => [address, name]));
  return mergeUpgradeReboots(changes).flatMap((change): EntryDraft[] => {
    const [kind, text] = describeCommand(change) ?? [];
    if (kind === undefined || text === undefined) return [];
    const { node, at } = change;
    const { series, ...entry } = draftChangeEntry(kind, at, text);
    return [
      {
        ...entry,
        ...(kind !== 'snapshot' && { series }),
        key: `command ${node} ${at} ${change.kind}`,
        severity: change.end === 'failed' ? 'warning' : 'calm',
        nodes: node === null || kind === 'snapshot' ? [] : [{ name: names.get(node) ?? node, address: node }],
        details: change.kind === 'configure' && change.summary !== undefined ? [change.summary] : [],
      },
    ];
  });
}
