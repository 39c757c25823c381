import { keyLabel } from '../../../domain/base/custom-keys.ts';
import { formatDuration } from '../../../domain/base/duration.ts';
import { recoveryNounByTask } from '../../../domain/recovery/session.ts';
import type { ManifestsOutcome, ManifestsQuestion } from '../../../domain/upgrade-k8s/manifests-prompter.ts';
import { stillLookingText } from '../../../state/run/run-view.ts';
import { sanitizeLine } from '../../../text/sanitize.ts';
import { wizardPages } from '../../core/page-names.ts';
import { defineKeyAction, type KeyBinding, type Screen } from '../../core/screen.ts';
import { getPageViewState, openPage, openPageField, updatePageView } from '../../pages/commands.ts';
import { defineConfirmField } from '../../pages/confirm-field.ts';
import type { PageContent, PageDefinition } from '../../pages/page.ts';
import { getActiveRecovery } from '../../recovery/commands.ts';
import { fullCommandLines } from '../../text/command-lines.ts';
import { blankLine, type Line, span, statusGlyphs, toLine, wrapHanging } from '../../text/lines.ts';
import { resultSummaryLines } from '../../text/summary.ts';
import { findKubernetesBlocker } from './commands.ts';

const getProgress = (screen: Screen) => screen.sources.manifests.getState();

const headlineByOutcome: Readonly<Record<ManifestsOutcome, string>> = {
  updated: 'The manifests are updated.',
  current: 'The manifests are up to date.',
  'not due': 'The control planes differ in their Kubernetes version, or could not be read. Finish the upgrade first.',
  left: 'The manifests may still need an update.',
};

/** The question is shown at the top of the details, because the page header has little space. */
function questionLines({ text, command }: ManifestsQuestion, columns: number): readonly Line[] {
  return [
    ...text.flatMap((one) => wrapHanging(' ', sanitizeLine(one), columns)),
    ...(command === null ? [] : [blankLine, ...fullCommandLines(command, columns)]),
    blankLine,
  ];
}

/** @param isTyping - whether the confirmation field is open, in which case `n` is typed as a letter */
function answerHintLines(
  { key, word, purpose }: ManifestsQuestion,
  isTyping: boolean,
  columns: number,
): readonly Line[] {
  if (isTyping) return wrapHanging(' ', `Type ${word} below to ${purpose}. Esc cancels.`, columns, 'accent');
  const decline = key === 'delete objects' ? 'delete nothing' : 'leave the manifests as they are';
  const agree = word === null ? `Press Enter to ${purpose}` : `Press Enter, then type ${word} to ${purpose}`;
  return wrapHanging(' ', `${agree}. Press ${keyLabel('decline', 'n')} to ${decline}.`, columns, 'accent');
}

/** Shows the open question, the work in progress or the result. */
function statusLines(screen: Screen, columns: number): readonly Line[] {
  const { question, work, end } = getProgress(screen);
  if (question) return answerHintLines(question, getPageViewState(screen, 'manifests').field !== null, columns);
  if (work) {
    const elapsed = formatDuration(Math.max(0, screen.now() - work.since));
    return wrapHanging(` ${statusGlyphs.reading} `, `${work.text} · ${elapsed}`, columns, 'reading');
  }
  if (end === null) return wrapHanging(' ', `Press ${keyLabel('refresh', 'r')} to check the manifests.`, columns);
  const isComplete = end === 'updated' || end === 'current';
  const next = isComplete ? [] : [{ key: keyLabel('refresh', 'r'), does: 'check again' }];
  return resultSummaryLines({ isComplete, headline: headlineByOutcome[end], left: [], facts: [], next }, columns);
}

function manifestsContent(screen: Screen, columns: number): PageContent {
  const { lines, question, end } = getProgress(screen);
  const outputLines = lines
    .filter((line) => end === null || line !== headlineByOutcome[end])
    .flatMap((line) => wrapHanging(line.startsWith(' ') ? '   ' : ' ', sanitizeLine(line.trim()), columns));
  const details = [...(question ? questionLines(question, columns) : []), ...outputLines];
  const head = [
    toLine(' Manifests of kube-proxy, CoreDNS and the network', 'bold'),
    blankLine,
    ...statusLines(screen, columns),
  ];
  return {
    head,
    gapAfter: head.length,
    rows: [],
    keys: [],
    title: details.length === 0 ? '' : 'details',
    details,
  };
}

function answerQuestion(screen: Screen, isAgreed: boolean): void {
  updatePageView(screen, 'manifests', { top: 0 });
  screen.sources.manifests.answer(isAgreed);
}

/** This last page of a Kubernetes upgrade previews the manifests and deletions, then applies them. */
export const manifestsPage: PageDefinition = {
  first: () => [
    ...wizardPages.map((name, index) => span(`  ${index + 1} ${name} `, 'dim')),
    span(` ▸${wizardPages.length + 1} manifests`, 'accent'),
  ],
  content: manifestsContent,
  isTicking: (screen) => getProgress(screen).work !== null,
  field: defineConfirmField('manifests', {
    ask(screen) {
      const { word = null, purpose = '' } = getProgress(screen).question ?? {};
      return word === null ? null : { word, purpose };
    },
    confirmed: (screen) => answerQuestion(screen, true),
  }),
};

function openManifests(screen: Screen): void {
  const { manifests } = screen.sources;
  const { work, question } = manifests.getState();
  if (work === null && question === null) {
    // Touching the view state redraws the page and its footer.
    const stop = manifests.subscribe(() => {
      screen.view.setState({});
      if (manifests.getState().end !== null) stop();
    });
    manifests.start();
  }
  openPage(screen, 'manifests');
}

/** An update that is in progress can always be viewed. */
function findManifestsBlocker(screen: Screen): string | null {
  if (getProgress(screen).work !== null) return null;
  const task = getActiveRecovery(screen)?.request.task;
  if (task) return `the ${recoveryNounByTask[task]} is in progress`;
  const isLooking = screen.upgrade.run.getState().kind === 'looking';
  return isLooking ? stillLookingText : findKubernetesBlocker(screen);
}

export const manifestsBindings: readonly KeyBinding[] = [
  {
    name: 'manifests',
    keys: ['m'],
    focus: ['target', 'report'],
    footer: null,
    description: 'update the manifests of kube-proxy, CoreDNS and the network; shows the changes first',
    yields: true,
    unavailable: findManifestsBlocker,
    run: openManifests,
  },
  {
    keys: ['enter'],
    focus: ['manifests'],
    footer: 'continue',
    description: 'show the changes, or open the confirmation field',
    ...defineKeyAction((screen) => {
      const { question } = getProgress(screen);
      if (question === null) return 'nothing to confirm';
      const open = () =>
        question.word === null ? answerQuestion(screen, true) : openPageField(screen, 'manifests', 'confirm');
      return findManifestsBlocker(screen) ?? open;
    }),
  },
  {
    name: 'decline',
    keys: ['n'],
    focus: ['manifests'],
    footer: 'no',
    description: 'keep the objects, or leave the manifests as they are',
    yields: true,
    ...defineKeyAction((screen) =>
      getProgress(screen).question ? () => answerQuestion(screen, false) : 'nothing to decline',
    ),
  },
  {
    name: 'refresh',
    keys: ['r'],
    focus: ['manifests'],
    footer: 'refresh',
    description: 'check the manifests again',
    yields: true,
    ...defineKeyAction((screen) =>
      getProgress(screen).work || getProgress(screen).question
        ? 'the update has not ended'
        : (findManifestsBlocker(screen) ?? (() => openManifests(screen))),
    ),
  },
];
