import { keyLabel } from '../../domain/base/custom-keys.ts';
import { type ReportDraft, toggleDraftLine, undoDraftChange, withEditedText } from '../../domain/share/draft.ts';
import { bindKeys, type Screen } from '../core/screen.ts';
import { getPageViewState, openPage } from '../pages/commands.ts';
import {
  defineDraftAction,
  getDraft,
  getDraftLines,
  getSelectedLineIndex,
  setDraft,
  showChangedDraft,
} from './draft-view.ts';

async function editDraft(screen: Screen, draft: ReportDraft): Promise<void> {
  const lines = getDraftLines(draft).map(({ text }) => text);
  const { saved, problem } = await screen.exporter.revise(lines, 'talos-report.md', getSelectedLineIndex(screen) + 1);
  if (getDraft(screen) !== draft) return;
  if (saved !== null) showChangedDraft(screen, draft, withEditedText(draft, saved));
  const result = saved === null ? 'the report is unchanged' : 'the report is now what you saved';
  screen.showNote(problem ? `${result}; ${problem}` : result);
}

function undoLastChange(screen: Screen, draft: ReportDraft): void {
  const earlier = undoDraftChange(draft);
  if (!earlier) {
    screen.showNote('nothing to undo');
    return;
  }
  showChangedDraft(screen, draft, earlier);
  screen.showNote(earlier.edit === draft.edit ? 'restored the line' : 'undid your edit; read the report again');
}

/** These keys change the report. */
export const draftBindings = bindKeys('share', [
  {
    name: 'add-part',
    keys: ['a'],
    footer: 'add',
    description: 'add or remove logs and tables',
    ...defineDraftAction((screen, { report, edit }) => {
      if (report.extras.length === 0) return 'this report has no other parts';
      if (edit) return `choose parts before you edit; ${keyLabel('undo-report', 'u')} undoes your edit`;
      return () => openPage(screen, 'share-parts');
    }),
  },
  {
    name: 'drop-line',
    keys: ['x'],
    footer: 'drop line',
    description: 'drop or restore the selected line',
    isRowAction: true,
    ...defineDraftAction((screen, draft) => () => {
      const line = getDraftLines(draft)[getSelectedLineIndex(screen)];
      if (!line || getPageViewState(screen, 'share').isWhole) screen.showNote('no line is selected');
      else if (line.kind === 'content' || line.kind === 'dropped') setDraft(screen, toggleDraftLine(draft, line.id));
      else screen.showNote(`only the editor can remove this line: press ${keyLabel('edit-report', 'E')}`);
    }),
  },
  {
    name: 'edit-report',
    keys: ['E'],
    footer: 'edit',
    description: 'edit the report in $EDITOR',
    ...defineDraftAction((screen, draft) => () => editDraft(screen, draft)),
  },
  {
    name: 'undo-report',
    keys: ['u'],
    footerNow: (screen) => (getDraft(screen)?.edit || getDraft(screen)?.dropped.length ? 'undo' : null),
    description: 'undo the last drop or edit',
    ...defineDraftAction((screen, draft) => () => undoLastChange(screen, draft)),
  },
]);
