import { pluralize } from '../../domain/base/count-text.ts';
import { type ReportDraft, toggleDraftPart } from '../../domain/share/draft.ts';
import type { ExtraPart } from '../../domain/share/markdown.ts';
import type { Screen } from '../core/screen.ts';
import { closePage, getPageViewState } from '../pages/commands.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { span, wrapHanging } from '../text/lines.ts';
import { defineDraftAction, getDraft, showChangedDraft, wrapReportLine } from './draft-view.ts';

function getSelectedPart(screen: Screen): ExtraPart | undefined {
  const extras = getDraft(screen)?.report.extras ?? [];
  return extras.find(({ name }) => name === getPageViewState(screen, 'share-parts').cursor) ?? extras[0];
}

const isAdded = (screen: Screen, part: ExtraPart | undefined): boolean =>
  getDraft(screen)?.added.includes(part?.name ?? '') === true;

function buildPartsContent(screen: Screen, columns: number): PageContent {
  const extras = getDraft(screen)?.report.extras ?? [];
  const selected = getSelectedPart(screen);
  return {
    answer: { mood: 'plain', text: 'Which parts do you want to add to the report?' },
    head: [...wrapHanging(' ', 'Add only what you need, and read it: a log may hold a secret.', columns, 'warning')],
    rows: extras.map((part) => [
      span(isAdded(screen, part) ? '[x] ' : '[ ] '),
      span(`${pluralize(part.lines.length, 'line').padEnd(9)}  `, 'dim'),
      span(part.title),
    ]),
    keys: extras.map(({ name }) => name),
    title: selected?.name ?? '',
    details: selected?.lines.flatMap((line) => wrapReportLine(` ${line}`, columns)) ?? [],
  };
}

function toggleSelectedPart(screen: Screen, draft: ReportDraft): void {
  const part = getSelectedPart(screen);
  if (!part) return;
  showChangedDraft(screen, draft, toggleDraftPart(draft, part.name));
  if (isAdded(screen, part)) closePage(screen);
}

export const sharePartsPage: PageDefinition = {
  content: buildPartsContent,
  bindings: [
    {
      keys: ['enter', ' '],
      focus: ['share-parts'],
      footer: 'add',
      footerNow: (screen) => (isAdded(screen, getSelectedPart(screen)) ? 'remove' : 'add'),
      description: 'add or remove the selected part',
      isRowAction: true,
      ...defineDraftAction((screen, draft) => () => toggleSelectedPart(screen, draft)),
    },
  ],
};
