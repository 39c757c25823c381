import { formatKey, keyLabel } from '../../domain/base/custom-keys.ts';
import type { KeyChoice } from '../../domain/base/frame.ts';
import { recoveryPhasesByTask } from '../../domain/recovery/guide.ts';
import { hasSecretKey } from '../../domain/recovery/secret-key.ts';
import { formatRecoveryCommand } from '../../domain/recovery/session.ts';
import { selectAdvise } from '../../state/advice.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { truncateMiddle } from '../../text/width.ts';
import type { Screen } from '../core/screen.ts';
import { type ChoiceRow, choiceDetailLines, choiceLines, defineChoiceField } from '../pages/choice-rows.ts';
import { getPageViewState } from '../pages/commands.ts';
import type { PageDefinition } from '../pages/page.ts';
import { continueRowKey, defineTaskPage, type TaskPage } from '../pages/task-page.ts';
import { fullCommandLines } from '../text/command-lines.ts';
import { factLines, toKeyChoice } from '../text/frame-lines.ts';
import type { RecoveryDraft } from './commands.ts';
import { stepNameByPhase } from './session-lines.ts';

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
  const settings = draft.task === 'backup' ? backupSettingRows(draft) : restoreSettingRows(draft);
  return [...settings, { key: continueRowKey, label: 'start', value: '', help: '', isHeading: true }];
}

export function getSelectedDraftRow(screen: Screen): DraftRow | undefined {
  const rows = listDraftRows(screen);
  return rows.find(({ key }) => key === getPageViewState(screen, 'recovery-plan').cursor) ?? rows[0];
}

const planTextsByTask = {
  backup: { question: 'Back up etcd with these settings?', cost: 'does not change the cluster' },
  restore: { question: 'Restore etcd from this snapshot?', cost: 'checks first, and asks before each change' },
} as const;

/** The width of the cursor plus the longest label, in columns. */
const valueColumnOffset = 18;

function buildPlanPage(screen: Screen, columns: number): TaskPage {
  const draft = getRecoveryDraft(screen);
  const rows = listDraftRows(screen);
  const row = getSelectedDraftRow(screen);
  if (!draft || !row) return { answer: { mood: 'plain', text: '' }, title: '', details: [] };
  const { question, cost } = planTextsByTask[draft.task];
  const isOnStart = row.key === continueRowKey;
  const steps = recoveryPhasesByTask[draft.task].map((phase) => stepNameByPhase[phase]);
  const choices: KeyChoice[] = [];
  if (draft.path) choices.push(toKeyChoice(isOnStart ? formatKey('enter') : keyLabel('continue', 'c'), 'start', cost));
  if (!isOnStart) choices.push(toKeyChoice(formatKey('enter'), 'change this row'));
  // Paths are clipped in the middle so that the file name stays visible.
  const clipped = rows.map((setting) => ({
    ...setting,
    value: truncateMiddle(setting.value, columns - valueColumnOffset),
  }));
  return {
    answer: { mood: 'plain', text: draft.path ? question : 'Restore etcd from which snapshot?' },
    facts: factLines([{ label: 'order', mood: 'plain', items: steps, isList: true }], columns),
    list: { rows: choiceLines(clipped), keys: rows.map(({ key }) => key) },
    title: isOnStart ? 'the same as a command' : '',
    details: isOnStart
      ? fullCommandLines(sanitizeLine(formatRecoveryCommand(draft, selectAdvise(screen.cluster()))), columns)
      : choiceDetailLines(row, columns),
    choices,
  };
}

export const recoveryPlanPage: PageDefinition = {
  ...defineTaskPage('recovery-plan', buildPlanPage),
  field: {
    ...defineChoiceField('recovery-plan', listDraftRows, ({ sources }, draft) => sources.recovery.setDraft(draft)),
    label: (screen) => ` ${getSelectedDraftRow(screen)?.label}:`,
  },
};
