import { getLastList, type Loaded } from '../../base/loaded.ts';
import { isSameKubernetesNode, type KubernetesMachine } from '../inventory/kubernetes-nodes.ts';
import type { NodeRecord } from '../nodes/node.ts';
import { getBootTime } from '../status/transitions.ts';
import type { AuditedOperation, PastChange } from './history.ts';
import { maxClockLeadMs, type WorkNote } from './work-note.ts';

/*
 * The audit log stays on one computer. So that colleagues see planned work, a change is also noted on its Node. Anybody
 * who may edit a Node can write such a note, so it only explains an absence or a new configuration. No plan relies on it.
 */

export const workNotesAnnotation = 'talos-tui/work';

/** A trial and the command that keeps it are two changes, and a reboot may follow. */
export const maxWorkNotes = 4;

/** Returns null for a change that disturbs nothing. To a colleague, an upgrade and a rollback are reboots. */
export function toWorkNote(change: PastChange, by: string): Omit<WorkNote, 'bootId'> | null {
  const { at, endedAt, end, restarts, waits } = change;
  const common = { by, at, endedAt, end, restarts, waits };
  if (change.kind === 'shutdown') return { ...common, kind: 'shutdown' };
  if (change.kind === 'reset') return { ...common, kind: 'reset', keepsConfiguration: change.keepsConfiguration };
  if (change.kind === 'configure')
    return { ...common, kind: 'configure', isStaged: change.mode === 'staged', trialMs: change.trialMs };
  return restarts && change.kind !== 'install' ? { ...common, kind: 'reboot' } : null;
}

/** The end of a change updates the note of its start. */
export function withWorkNote(
  notes: readonly WorkNote[],
  note: Omit<WorkNote, 'bootId'>,
  bootId: string,
): readonly WorkNote[] {
  const started = notes.find(({ by, at }) => by === note.by && at === note.at);
  const others = notes.filter((workNote) => workNote !== started);
  return [...others, { ...note, bootId: started?.bootId ?? bootId }].slice(-maxWorkNotes);
}

function toOperation({ kind, keepsConfiguration = false, isStaged, trialMs }: WorkNote): AuditedOperation {
  if (kind === 'reset') return { kind, keepsConfiguration, wipesEtcd: false };
  if (kind === 'configure') return { kind, mode: isStaged ? 'staged' : 'auto', ...(trialMs && { trialMs }) };
  return { kind };
}

/** Work neither begins nor ends in the future, and it ends after it has begun. */
function hasPlausibleDates({ at, endedAt }: WorkNote, now: number): boolean {
  const last = endedAt ?? at;
  return at > 0 && at <= last && last <= now + maxClockLeadMs;
}

/** Adds what was done from other computers to this one's changes, oldest first. */
export function withColleaguesWork(
  own: readonly PastChange[],
  machines: Loaded<readonly KubernetesMachine[]>,
  nodes: readonly NodeRecord[],
  now: number,
): readonly PastChange[] {
  const ownTimes = new Set(own.map(({ at }) => at));
  const others = getLastList(machines).flatMap((machine) => {
    const { notes = [], bootId } = machine;
    const node = notes.length > 0 ? nodes.find((record) => isSameKubernetesNode(record, machine)) : undefined;
    if (!node) return [];
    return notes
      .filter((note) => !ownTimes.has(note.at) && hasPlausibleDates(note, now))
      .map((note): PastChange => {
        const { by, at, endedAt, end, restarts, waits } = note;
        const about = { node: node.address, machine: null, clusterKey: null, what: `${note.kind}, by ${by}` };
        // The Node gets its new boot ID late, and a note may have been copied, so the date counts too.
        const isOver = (bootId !== undefined && note.bootId !== bootId) || at < (getBootTime(node) ?? 0);
        return { ...toOperation(note), ...about, by, at, endedAt, end, restarts, waits, ...(isOver && { isOver }) };
      });
  });
  return others.length === 0 ? own : [...own, ...others].sort((a, b) => a.at - b.at);
}

/** E.g. ", by you". */
export const formatAuthor = ({ by = 'you' }: Pick<PastChange, 'by'>): string => `, by ${by}`;
