import { actionKeyLabel } from '../../domain/own-keys.ts';
import { hasSecretKey } from '../../domain/recovery/secret-key.ts';
import { formatRecoveryCommand } from '../../domain/recovery/session.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { truncateMiddle } from '../../text/width.ts';
import { clusterTitle, type Screen } from '../core/screen.ts';
import { type ChoiceRow, choiceDetails, choiceLines, submitChoice } from '../pages/choice-rows.ts';
import { pageView } from '../pages/commands.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { plannedStepLines } from '../text/commands.ts';
import { blank, hanging, toLine } from '../text/lines.ts';
import type { RecoveryDraft } from './commands.ts';

type Row = ChoiceRow<RecoveryDraft>;
type DraftForTask<Task> = Extract<RecoveryDraft, { readonly task: Task }>;

/** A secret key is rejected here because later messages would print it as a path. */
const getPathError = (text: string): string | null => (hasSecretKey(text) ? 'this is a secret key, not a path' : null);

const keysIn = (text: string): readonly string[] => text.split(/[\s,]+/).filter(Boolean);

const backupRows = (draft: DraftForTask<'backup'>): readonly Row[] => [
  {
    key: 'path',
    label: 'save to',
    value: sanitizeLine(draft.path),
    help: 'A file, or a directory (end it with /). In a directory, the name has the date and the revision. No file is overwritten.',
    typed: {
      text: draft.path,
      refuses: (text) => (text === '' ? 'type a path' : getPathError(text)),
      take: (path) => ({ ...draft, path }),
    },
  },
  {
    key: 'keep',
    label: 'keep',
    value: draft.keep === null ? 'all snapshots' : `the newest ${draft.keep}`,
    isRisky: draft.keep !== null,
    help: 'How many snapshots of this cluster to keep in the directory. Older ones are deleted after the new one is verified. Leave it empty to keep all.',
    typed: {
      text: String(draft.keep ?? ''),
      refuses: (text) => (/^(?:[1-9]\d{0,3})?$/.test(text) ? null : 'type a number from 1 to 9999'),
      take: (text) => ({ ...draft, keep: text === '' ? null : Number(text) }),
    },
  },
  {
    key: 'recipients',
    label: 'encryption',
    value: draft.recipients.join(' ') || 'none',
    help: 'Public age keys, separated by spaces. Encrypt a snapshot that leaves this machine: it contains all of the cluster’s data.',
    typed: {
      text: draft.recipients.join(' '),
      refuses: (text) => (keysIn(text).every((key) => /^age1\w+$/.test(key)) ? null : 'a public key starts with age1'),
      take: (text) => ({ ...draft, recipients: keysIn(text) }),
    },
  },
];

const restoreRows = (draft: DraftForTask<'restore'>): readonly Row[] => [
  {
    key: 'path',
    label: 'snapshot',
    value: sanitizeLine(draft.path) || 'none chosen',
    help: 'A snapshot, or a directory with snapshots of this cluster. To continue a restore, choose the same one again.',
    typed: { text: draft.path, refuses: getPathError, take: (path) => ({ ...draft, path }) },
  },
  {
    key: 'identity',
    label: 'age key file',
    value: sanitizeLine(draft.ageIdentity ?? 'none'),
    help: 'The path of the key file, if the snapshot is encrypted.',
    typed: {
      text: draft.ageIdentity ?? '',
      refuses: getPathError,
      take: (text) => ({ ...draft, ageIdentity: text || null }),
    },
  },
];

export const getRecoveryDraft = ({ sources }: Screen): RecoveryDraft | null => sources.recovery.getState().draft;

function listDraftRows(screen: Screen): readonly Row[] {
  const draft = getRecoveryDraft(screen);
  if (draft === null) return [];
  return draft.task === 'backup' ? backupRows(draft) : restoreRows(draft);
}

export function draftRowAt(screen: Screen): Row | undefined {
  const rows = listDraftRows(screen);
  return rows.find(({ key }) => key === pageView(screen, 'recovery-plan').cursor) ?? rows[0];
}

const plans = {
  backup: {
    title: 'Back up etcd',
    start: 'The cluster is not changed.',
    notes: [
      '1. Save a snapshot from a healthy control plane, and verify it.',
      '2. Look for the cluster’s secrets, which a recovery also needs.',
    ],
  },
  restore: {
    title: 'Restore etcd',
    start: 'Nothing is changed before you type a name.',
    notes: [
      '1. Check the snapshot, and that etcd has lost quorum.',
      '2. Save what each control plane still has.',
      '3. Wipe etcd on each control plane.',
      '4. Restore the snapshot on one control plane.',
    ],
  },
} as const;

/** This is the width of the cursor plus the longest label, in columns. */
const beforeValue = 18;

function content(screen: Screen, columns: number): PageContent {
  const [draft, rows, row] = [getRecoveryDraft(screen), listDraftRows(screen), draftRowAt(screen)];
  if (!draft || !row) return { head: [], rows: [], keys: [], title: '', details: [] };
  const { title, start, notes } = plans[draft.task];
  const idle = draft.path ? `${actionKeyLabel('continue', 'c')} to start` : '↵ to choose a snapshot';
  const next = pageView(screen, 'recovery-plan').field ? '↵ to accept, or Esc to cancel' : idle;
  const steps = [
    { title: 'The plan', notes, commands: [] },
    { title: 'Equivalent command', commands: [sanitizeLine(formatRecoveryCommand(draft))] },
  ];
  return {
    head: [toLine(` ${title} · ${clusterTitle(screen)}`, 'bold'), ...hanging(' ', `Press ${next}. ${start}`, columns)],
    // Paths are clipped in the middle so that the file name stays visible.
    rows: choiceLines(rows.map((one) => ({ ...one, value: truncateMiddle(one.value, columns - beforeValue) }))),
    keys: rows.map(({ key }) => key),
    title: row.label,
    details: [...choiceDetails(row, columns), blank, ...plannedStepLines(steps, columns).slice(0, -1)],
  };
}

/** This page shows the settings and the plan of a backup or a restore. */
export const recoveryPlanPage: PageDefinition = {
  content,
  field: {
    label: (screen) => ` ${draftRowAt(screen)?.label}:`,
    hint: () => 'Esc cancels',
    submit: (screen, field) =>
      submitChoice(screen, 'recovery-plan', listDraftRows(screen), field, screen.sources.recovery.setDraft),
    confirms: () => false,
  },
};
