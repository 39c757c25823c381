import { maxUncordonWaitMs, shouldUncordonOnAbort } from '../../domain/run/drain/own-cordon.ts';
import { hasRunSucceeded } from '../../domain/run/machine/transitions.ts';
import type { RunPageData } from '../../domain/run/page/types.ts';
import type { RunState } from '../../domain/run/types.ts';
import { waitForState } from '../../state/pause.ts';
import { toLivePageInput } from '../../state/run/live-facts.ts';
import { describeMissingReport } from '../../state/run/run-summary.ts';
import type { RunView } from '../../state/run/run-view.ts';
import { submitChoice } from '../../state/run/submit-choice.ts';
import type { ClusterStore } from '../../state/store.ts';
import { exitCodes } from '../../text/errors.ts';
import type { RunSource, UpgradeSource } from '../../ui/core/screen.ts';
import type { Dialogue } from '../shared/dialogue.ts';
import type { Question, TypedAnswer } from '../shared/question.ts';
import { createPageReader, describeNewOutages, describePageNews, type PageReader } from './page-lines.ts';
import { describeRunChanges } from './progress-lines.ts';
import {
  type AnswerIntent,
  getRunQuestion,
  getRunStateKey,
  type PendingRunChoice,
  type RunQuestion,
} from './run-question.ts';
import { createTrialReminder, fullRunStatusLines, heartbeatLinesForRun, readBusyPage } from './status-lines.ts';

/** Prints a run's progress and provides the answers to its questions. */
export interface RunDialogue extends Pick<Dialogue, 'print' | 'printedAt' | 'setStatusLines' | 'openKey' | 'close'> {
  /** `meaning` says what each answer does, so that a dialogue can answer without the user. */
  open(question: Question, onAnswer: (answer: TypedAnswer) => void, meaning: RunQuestion): void;
  /** If true, questions are answered immediately, so no line says that the run is waiting for an answer. */
  readonly isUnattended?: boolean;
}

export interface FollowRunOptions {
  readonly dialogue: RunDialogue;
  readonly run: RunSource;
  readonly shown: UpgradeSource['shown'];
  readonly readPage: PageReader;
  readonly now: () => number;
}

export async function waitForRunLookup(run: RunSource): Promise<void> {
  await waitForState(run, ({ kind }) => kind !== 'looking');
}

/** `quit` means that the user left while the run continues. */
export type FollowRunResult = 'complete' | 'incomplete' | 'quit';

/** A progress line is printed after this much silence. */
const heartbeatIntervalMs = 60_000;
const statusCheckIntervalMs = 5000;
/** The report waits for a few reads of the cluster, which can be slow after a reboot. */
const reportTimeoutMs = 120_000;

const getReportWaitMs = (state: RunState): number =>
  reportTimeoutMs + (shouldUncordonOnAbort(state) ? maxUncordonWaitMs : 0);

const staleConfirmationMessage = 'Nothing was started, because something has changed in the meantime.';

/** Returns how the run ended, or null while it continues or its report is still expected. */
function getFollowResult(view: RunView, isReportAwaited: boolean): FollowRunResult | null {
  if (view.kind === 'broken' || view.kind === 'none') return 'incomplete';
  if (view.kind === 'looking') return null;
  const { run } = view;
  if (!run) return view.kind === 'theirs' ? null : 'incomplete';
  if (run.state.phase !== 'ended') return null;
  const isReportComing = run.report === null && run.problem === null && isReportAwaited && view.kind === 'ours';
  if (isReportComing) return null;
  return hasRunSucceeded(run.state) ? 'complete' : 'incomplete';
}

const isAsking = (view: RunView): boolean => view.kind === 'ours' && view.run.state.phase === 'confirming';

/** Returns a function to call often. It prints what changes while the run itself does not. */
function createStatusPrinter({ dialogue, run, readPage, now }: FollowRunOptions): () => void {
  const reportTrial = createTrialReminder((line) => void dialogue.print([line]));
  let lastPage: RunPageData | null = null;
  let lastQuestion: RunPageData | null = null;
  return () => {
    const view = run.getState();
    const page = readBusyPage(view, readPage);
    const news = page ? describePageNews(lastPage, page) : [];
    lastPage = page;
    const question = view.kind === 'ours' && isAsking(view) ? readPage(view.run) : null;
    if (lastQuestion && question) void dialogue.print(describeNewOutages(lastQuestion, question));
    lastQuestion = question;
    reportTrial(view, now());
    if (news.length > 0) void dialogue.print(news);
    else if (now() - dialogue.printedAt() >= heartbeatIntervalMs)
      void dialogue.print(heartbeatLinesForRun(view, now(), page));
  };
}

/** Shows a run and asks its questions, until it ends or the user leaves. */
export function followRun(options: FollowRunOptions): Promise<FollowRunResult> {
  const { dialogue, run, shown: formatCommand, readPage, now } = options;
  return new Promise((resolve) => {
    let printedView: RunView = { kind: 'none' };
    let pendingChoice: PendingRunChoice | null = null;
    let isReportAwaited = true;
    let reportTimer: NodeJS.Timeout | null = null;

    const printStatus = createStatusPrinter(options);

    const finish = (end: FollowRunResult): void => {
      clearInterval(heartbeatTimer);
      clearTimeout(reportTimer ?? undefined);
      unsubscribe();
      dialogue.close();
      dialogue.setStatusLines(() => []);
      resolve(end);
    };

    const setPendingChoice = (next: PendingRunChoice | null): void => {
      pendingChoice = next;
      show();
    };

    const collectSupport = async (): Promise<void> => {
      await dialogue.print(['collecting a support bundle; this may take minutes']);
      await dialogue.print([await run.collectSupport()]);
    };

    const handleIntent = (intent: AnswerIntent): void => {
      const view = run.getState();
      switch (intent.kind) {
        case 'confirm':
          if (!run.confirm(intent.ticket, intent.word)) void dialogue.print([staleConfirmationMessage]);
          break;
        case 'want':
          if (view.kind === 'ours')
            setPendingChoice({ choice: intent.choice, stateKey: getRunStateKey(view.run.state, intent.choice) });
          break;
        case 'choose':
          pendingChoice = null;
          void submitChoice(run, intent.choice);
          show();
          break;
        case 'back':
          setPendingChoice(null);
          break;
        case 'support':
          void collectSupport();
          break;
        case 'pause':
        case 'resume':
          run[intent.kind]();
          break;
        case 'quit':
          finish('quit');
          break;
      }
    };

    const answer = (asked: RunQuestion, given: TypedAnswer): void => {
      const listed = given.kind === 'option' ? asked.options[given.index] : asked.typed;
      const intent = given.kind === 'other' ? asked.synonyms?.get(given.text) : listed;
      if (intent) handleIntent(intent);
    };

    const show = (): void => {
      const view = run.getState();
      const lines = describeRunChanges(printedView, view, now(), dialogue.isUnattended === true, readPage);
      printedView = view;
      void dialogue.print(lines);
      const end = getFollowResult(view, isReportAwaited);
      if (end !== null) {
        finish(end);
        return;
      }
      const next = getRunQuestion(view, pendingChoice, formatCommand, readPage);
      if (next === null) dialogue.close();
      else if (next.question.key !== dialogue.openKey())
        dialogue.open(next.question, (given) => answer(next, given), next);
      if (view.kind === 'ours' && view.run.state.phase === 'ended') {
        const endedState = view.run.state;
        reportTimer ??= setTimeout(() => {
          isReportAwaited = false;
          void dialogue.print([describeMissingReport(endedState, '--plain')]);
          show();
        }, getReportWaitMs(view.run.state));
      }
    };

    const unsubscribe = run.subscribe(() => {
      const wasAsking = isAsking(printedView);
      show();
      if (isAsking(printedView) !== wasAsking) printStatus();
    });
    const heartbeatTimer = setInterval(printStatus, statusCheckIntervalMs);
    dialogue.setStatusLines(() => fullRunStatusLines(run.getState(), now(), readPage));
    show();
  });
}

/** The exit code is 0 only if the run is complete. */
export async function followRunToExitCode(
  { run, survey, shown: formatCommand }: UpgradeSource,
  dialogue: RunDialogue,
  cluster: Pick<ClusterStore, 'getState'>,
  now: () => number,
): Promise<number> {
  const readPage = createPageReader(now, (progress) =>
    toLivePageInput(progress, cluster.getState(), survey.getState()),
  );
  const end = await followRun({ dialogue, run, shown: formatCommand, readPage, now });
  return end === 'complete' ? exitCodes.healthy : exitCodes.notHealthy;
}
