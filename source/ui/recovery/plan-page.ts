import { keyLabel } from '../../domain/base/custom-keys.ts';
import { hasSecretKey } from '../../domain/recovery/secret-key.ts';
import { formatRecoveryCommand } from '../../domain/recovery/session.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { truncateMiddle } from '../../text/width.ts';
import { clusterTitle, type Screen } from '../core/screen.ts';
import { type ChoiceRow, choiceDetailLines, choiceLines, submitChoiceField } from '../pages/choice-rows.ts';
import { getPageViewState } from '../pages/commands.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { plannedStepLines } from '../text/command-lines.ts';
import { blankLine, toLine, wrapHanging } from '../text/lines.ts';
import type { RecoveryDraft } from './commands.ts';

type DraftRow = ChoiceRow<RecoveryDraft>;
type DraftForTask<Task> = Extract<RecoveryDraft, { readonly task: Task }>;

/** A secret key is rejected here because later messages would print it as a path. */
const getPathError = (text: string): string | null => (hasSecretKey(text) ? 'this is a secret key, not a path' : null);

const parseAgeKeys = (text: string): readonly string[] => text.split(/[\s,]+/).filter(Boolean);

const backupSettingRows = (draft: DraftForTask<'backup'>): readonly DraftRow[] => [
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
      refuses: (text) =>
        parseAgeKeys(text).every((key) => /^age1\w+$/.test(key)) ? null : 'a public key starts with age1',
      take: (text) => ({ ...draft, recipients: parseAgeKeys(text) }),
    },
  },
];

const restoreSettingRows = (draft: DraftForTask<'restore'>): readonly DraftRow[] => [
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

function listDraftRows(screen: Screen): readonly DraftRow[] {
  const draft = getRecoveryDraft(screen);
  if (draft === null) return [];
  return draft.task === 'backup' ? backupSettingRows(draft) : restoreSettingRows(draft);
}

export function getSelectedDraftRow(screen: Screen): DraftRow | undefined {
  const rows = listDraftRows(screen);
  return rows.find(({ key }) => key === getPageViewState(screen, 'recovery-plan').cursor) ?? rows[0];
}

const planTextsByTask = {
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

/** The width of the cursor plus the longest label, in columns. */
const valueColumnOffset = 18;

function buildPlanContent(screen: Screen, columns: number): PageContent {
  const draft = getRecoveryDraft(screen);
  const rows = listDraftRows(screen);
  const row = getSelectedDraftRow(screen);
  if (!draft || !row) return { head: [], rows: [], keys: [], title: '', details: [] };
  const { title, start, notes } = planTextsByTask[draft.task];
  const idle = draft.path ? `${keyLabel('continue', 'c')} to start` : '↵ to choose a snapshot';
  const next = getPageViewState(screen, 'recovery-plan').field ? '↵ to accept, or Esc to cancel' : idle;
  const steps = [
    { title: 'The plan', notes, commands: [] },
    { title: 'Equivalent command', commands: [sanitizeLine(formatRecoveryCommand(draft))] },
  ];
  return {
    head: [
      toLine(` ${title} · ${clusterTitle(screen)}`, 'bold'),
      ...wrapHanging(' ', `Press ${next}. ${start}`, columns),
    ],
    // Paths are clipped in the middle so that the file name stays visible.
    rows: choiceLines(rows.map((one) => ({ ...one, value: truncateMiddle(one.value, columns - valueColumnOffset) }))),
    keys: rows.map(({ key }) => key),
    title: row.label,
    details: [...choiceDetailLines(row, columns), blankLine, ...plannedStepLines(steps, columns).slice(0, -1)],
  };
}

export const recoveryPlanPage: PageDefinition = {
  content: buildPlanContent,
  field: {
    label: (screen) => ` ${getSelectedDraftRow(screen)?.label}:`,
    hint: () => 'Esc cancels',
    submit: (screen, field) =>
      submitChoiceField(screen, 'recovery-plan', listDraftRows(screen), field, screen.sources.recovery.setDraft),
    confirms: () => false,
  },
};
