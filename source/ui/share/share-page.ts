import { pluralize } from '../../domain/base/count-text.ts';
import type { Answer, Fact } from '../../domain/base/frame.ts';
import { isStopped } from '../../domain/run/machine/transitions.ts';
import { buildRunPage, formatStopPage } from '../../domain/run/page/page.ts';
import { createReportDraft, type ReportDraft } from '../../domain/share/draft.ts';
import type { ShareSubject } from '../../state/doctor/share-reads.ts';
import { toLivePageInput } from '../../state/run/live-facts.ts';
import { explainError } from '../../text/file-text.ts';
import type { DoctorRow } from '../../views/doctor-rows.ts';
import { bindKeys, type Screen } from '../core/screen.ts';
import { buildTimestampedFileName } from '../format/file-name.ts';
import { getPageViewState, getTopPage, openPage, openPageField } from '../pages/commands.ts';
import { emptyContent, type PageContent, type PageDefinition } from '../pages/page.ts';
import { getActiveRunNode, getRunProgress } from '../pages/run-view.ts';
import { defineSaveField } from '../pages/save-field.ts';
import { getViewRowAtCursor } from '../pages/view-table.ts';
import { wrapHanging } from '../text/lines.ts';
import { draftBindings } from './draft-bindings.ts';
import { getDraft, getDraftLines, getSelectedLineIndex, layoutDraft } from './draft-view.ts';

/** Each opening of the page has its own object, so that a slow reading cannot replace a later report. */
const setShare = ({ view }: Screen, share: ReturnType<typeof view.getState>['share']): void => view.setState({ share });

async function openSharePage(screen: Screen, subject: ShareSubject, stop: readonly string[] = []): Promise<void> {
  const pending = { draft: null };
  setShare(screen, pending);
  openPage(screen, 'share');
  try {
    const [{ buildSharedReport }, collected] = await Promise.all([
      import('../../views/share/report.ts'),
      screen.sources.doctor.collect(subject),
    ]);
    const timeline = screen.sources.timeline.getState().entries;
    const report = buildSharedReport({ ...collected, cluster: screen.cluster(), timeline, stop, now: screen.now() });
    if (screen.view.getState().share === pending) setShare(screen, { draft: createReportDraft(report) });
  } catch (error) {
    if (screen.view.getState().share === pending) setShare(screen, { draft: null, problem: explainError(error) });
  }
}

function listStopLines(screen: Screen): readonly string[] {
  const run = getRunProgress(screen.upgrade.run.getState());
  if (!run || !isStopped(run.state)) return [];
  const { task, step } = run.state.plan;
  const page = buildRunPage(toLivePageInput(run, screen.cluster(), screen.upgrade.survey.getState()), screen.now());
  // The advice has commands with the user's paths.
  const withoutAdvice = (facts: readonly Fact[]) => facts.filter(({ label }) => label !== 'what to do');
  return [
    `task: ${task.kind}${step ? ` from ${step.from} to ${step.to}` : ''}`,
    ...formatStopPage({ ...page, facts: withoutAdvice(page.facts), moreFacts: withoutAdvice(page.moreFacts) }),
    ...(page.symptoms ?? []).map((text) => `also seen: ${text}`),
  ];
}

function shareSelection(screen: Screen): Promise<void> {
  if (getTopPage(screen) === 'doctor')
    return openSharePage(screen, { group: (getViewRowAtCursor(screen, 'doctor') as DoctorRow | undefined)?.group.key });
  const isRun = getTopPage(screen) === 'run';
  const address = isRun ? getActiveRunNode(screen.upgrade.run.getState())?.address : screen.selectedId();
  return openSharePage(screen, { addresses: address ? [address] : [] }, isRun ? listStopLines(screen) : []);
}

function listReportLines(screen: Screen): readonly string[] {
  const draft = getDraft(screen);
  return draft ? getDraftLines(draft).map(({ text }) => text) : [];
}

const findUnreadyBlocker = (screen: Screen): string | null => (getDraft(screen) ? null : 'the report is not ready');

const advice = 'Read it before you post it: names remain, and a quoted line may hold a secret.';

function getDraftAnswer(draft: ReportDraft, selected: number): Answer {
  const left = draft.report.extras.length - draft.added.length;
  const facts = [
    `line ${selected + 1} of ${getDraftLines(draft).length}`,
    draft.edit ? 'edited' : left > 0 && `${pluralize(left, 'part')} left out`,
  ];
  return { mood: 'plain', text: 'This report for an issue is not sent.', aside: facts.filter(Boolean).join(' · ') };
}

function buildShareContent(screen: Screen, columns: number): PageContent {
  const { draft, problem } = screen.view.getState().share ?? {};
  if (!draft) {
    const answer: Answer = problem
      ? { mood: 'failure', text: problem }
      : { mood: 'plain', text: 'Reading logs and settings for a report …' };
    return { ...emptyContent, answer };
  }
  const { cursor, isWhole } = getPageViewState(screen, 'share');
  const { rows, keys } = layoutDraft(draft, columns);
  const selected = getSelectedLineIndex(screen);
  return {
    answer: getDraftAnswer(draft, selected),
    head: wrapHanging(' ', advice, columns, 'warning'),
    rows,
    keys,
    initial: `${selected}:0`,
    isCursorOnTop: cursor === null,
    ...(isWhole
      ? { title: 'Markdown', details: rows, lineNumbers: keys.map((key) => Number.parseInt(key, 10) + 1) }
      : { title: 'end of the report', details: [] }),
  };
}

const shareBindings = bindKeys('share', [
  {
    name: 'share',
    keys: ['H'],
    focus: ['table', 'doctor', 'run'],
    description: 'write an issue report; sends nothing',
    searchNames: ['share', 'issue', 'bug report', 'export', 'redact', 'screenshot'],
    run: (screen) => void shareSelection(screen),
  },
  ...draftBindings,
  {
    name: 'copy',
    keys: ['y'],
    footer: 'copy',
    description: 'copy the report',
    unavailable: findUnreadyBlocker,
    run: async (screen) => screen.showNote(await screen.exporter.copy(`${listReportLines(screen).join('\n')}\n`)),
  },
  {
    name: 'write',
    keys: ['w'],
    footer: 'save',
    description: 'save the report to a file',
    unavailable: findUnreadyBlocker,
    run: (screen) =>
      openPageField(screen, 'share', 'save', buildTimestampedFileName('talos-report', 'md', new Date(screen.now()))),
  },
]);

/** This page shows a report exactly as it would be copied or saved. */
export const sharePage: PageDefinition = {
  bindings: shareBindings,
  content: buildShareContent,
  field: defineSaveField('share', 'the report', listReportLines),
  onClose: (screen) => setShare(screen, null),
};
