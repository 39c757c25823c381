import { keyLabel } from '../../domain/base/custom-keys.ts';
import { formatMarkdownReport } from '../../domain/share/markdown.ts';
import type { ShareSubject } from '../../state/doctor/share-reads.ts';
import { getRunOverview } from '../../state/run/run-summary.ts';
import { explainError } from '../../text/file-text.ts';
import { displayWidth } from '../../text/width.ts';
import { statusGlyphs } from '../../views/check-text.ts';
import type { DoctorRow } from '../../views/doctor.ts';
import type { KeyBinding, Screen } from '../core/screen.ts';
import { buildTimestampedFileName } from '../format/file-name.ts';
import { getTopPage, openPage, openPageField } from '../pages/commands.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { getActiveRunNode, getRunProgress } from '../pages/run-view.ts';
import { defineSaveField } from '../pages/save-field.ts';
import { getViewRowAtCursor } from '../pages/view-table.ts';
import { type Line, toLine, wrapHanging } from '../text/lines.ts';

/** Each opening of the page has its own object, so that a slow reading cannot replace a later report. */
const setShare = ({ view }: Screen, share: ReturnType<typeof view.getState>['share']): void => view.setState({ share });

async function openSharePage(screen: Screen, subject: ShareSubject, stop: readonly string[] = []): Promise<void> {
  const pending = { text: null };
  setShare(screen, pending);
  openPage(screen, 'share');
  try {
    const [{ buildSharedReport }, collected] = await Promise.all([
      import('../../views/share/report.ts'),
      screen.sources.doctor.collect(subject),
    ]);
    const timeline = screen.sources.timeline.getState().entries;
    const text = formatMarkdownReport(
      buildSharedReport({ ...collected, cluster: screen.cluster(), timeline, stop, now: screen.now() }),
    );
    if (screen.view.getState().share === pending) setShare(screen, { text });
  } catch (error) {
    if (screen.view.getState().share === pending) setShare(screen, { text: null, problem: explainError(error) });
  }
}

function listStopLines(screen: Screen): readonly string[] {
  const run = getRunProgress(screen.upgrade.run.getState());
  const stop = run && getRunOverview(run).stop;
  if (!run || !stop) return [];
  const { plan, diagnosis } = run.state;
  return [
    `task: ${plan.task.kind}${plan.step ? ` from ${plan.step.from} to ${plan.step.to}` : ''}`,
    stop.headline.text,
    ...stop.causes,
    ...stop.notes.map(({ text }) => text),
    ...(diagnosis?.crash ? [`${diagnosis.crash.pod}: ${diagnosis.crash.error}`] : []),
  ];
}

function shareSelection(screen: Screen): Promise<void> {
  if (getTopPage(screen) === 'doctor')
    return openSharePage(screen, { group: (getViewRowAtCursor(screen, 'doctor') as DoctorRow | undefined)?.group.key });
  const isRun = getTopPage(screen) === 'run';
  const address = isRun ? getActiveRunNode(screen.upgrade.run.getState())?.address : screen.selectedId();
  return openSharePage(screen, { addresses: address ? [address] : [] }, isRun ? listStopLines(screen) : []);
}

const getReport = ({ view }: Screen): string => view.getState().share?.text ?? '';
const findUnreadyBlocker = (screen: Screen): string | null =>
  getReport(screen) === '' ? 'the report is not ready' : null;

let wrapped = { text: '', columns: 0, details: [] as readonly Line[], lineNumbers: [] as readonly number[] };

/** Every key press redraws the page, and a report has a thousand lines. */
function wrapReport(text: string, columns: number): Pick<PageContent, 'details' | 'lineNumbers'> {
  if (wrapped.text !== text || wrapped.columns !== columns) {
    const wrapLine = (line: string): readonly Line[] => {
      if (displayWidth(line) <= columns - 2) return [toLine(` ${line}`)];
      const indent = Math.min(line.length - line.trimStart().length, 20);
      return wrapHanging(' '.repeat(indent + 1), line.trimStart(), columns, 'plain', indent + 3);
    };
    const lines = text.trimEnd().split('\n').map(wrapLine);
    const lineNumbers = lines.flatMap((rows, index) => rows.map(() => index + 1));
    wrapped = { text, columns, details: lines.flat(), lineNumbers };
  }
  return { details: wrapped.details, lineNumbers: wrapped.lineNumbers };
}

function buildShareContent(screen: Screen, columns: number): PageContent {
  const { text = null, problem } = screen.view.getState().share ?? {};
  const advice = `Read it before you post it: names of nodes and pods remain, and a log may hold a secret of an unknown form. ${keyLabel('copy', 'y')} copies it. Nothing is sent.`;
  const status = problem
    ? toLine(` ${statusGlyphs.blocked} ${problem}`, 'blocked')
    : toLine(` ${statusGlyphs.reading} reading logs and settings`, 'reading');
  return {
    head: [
      toLine(' Report for an issue', 'bold'),
      ...(text === null ? [status] : wrapHanging(' ', advice, columns, 'warning')),
    ],
    rows: [],
    keys: [],
    title: 'Markdown',
    ...(text === null ? { details: [] } : wrapReport(text, columns)),
  };
}

const shareBindings: readonly KeyBinding[] = [
  {
    name: 'share',
    keys: ['H'],
    yields: true,
    focus: ['table', 'doctor', 'run'],
    footer: null,
    description: 'write an issue report; sends nothing',
    searchNames: ['share', 'issue', 'bug report', 'export', 'redact', 'screenshot'],
    run: (screen) => void shareSelection(screen),
  },
  {
    name: 'copy',
    keys: ['y'],
    focus: ['share'],
    footer: 'copy',
    description: 'copy the report',
    unavailable: findUnreadyBlocker,
    run: async (screen) => screen.showNote(await screen.exporter.copy(getReport(screen))),
  },
  {
    name: 'write',
    keys: ['w'],
    focus: ['share'],
    footer: 'save',
    description: 'save the report to a file',
    unavailable: findUnreadyBlocker,
    run: (screen) =>
      openPageField(screen, 'share', 'save', buildTimestampedFileName('talos-report', 'md', new Date(screen.now()))),
  },
];

/** This page shows a report exactly as it would be copied or saved. */
export const sharePage: PageDefinition = {
  bindings: shareBindings,
  content: buildShareContent,
  field: defineSaveField('share', 'the report', (screen) => getReport(screen).trimEnd().split('\n')),
  onClose: (screen) => setShare(screen, null),
};
