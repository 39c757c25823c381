import { capitalize } from '../../../domain/base/count-text.ts';
import { formatKey, keyLabel } from '../../../domain/base/custom-keys.ts';
import { formatDuration } from '../../../domain/base/duration.ts';
import type { Answer, KeyChoice } from '../../../domain/base/frame.ts';
import { recoveryNounByTask } from '../../../domain/recovery/session.ts';
import type { ManifestsOutcome, ManifestsQuestion } from '../../../domain/upgrade-k8s/manifests-prompter.ts';
import { stillLookingText } from '../../../state/run/run-view.ts';
import { sanitizeLine } from '../../../text/sanitize.ts';
import { bindKeys, defineKeyAction, type Screen } from '../../core/screen.ts';
import { openPage, openPageField, updatePageView } from '../../pages/commands.ts';
import { defineConfirmField } from '../../pages/confirm-field.ts';
import type { PageDefinition } from '../../pages/page.ts';
import { defineTaskPage, type TaskPage } from '../../pages/task-page.ts';
import { getActiveRecovery } from '../../recovery/commands.ts';
import { fullCommandLines } from '../../text/command-lines.ts';
import { toKeyChoice } from '../../text/frame-lines.ts';
import { blankLine, type Line, wrapHanging } from '../../text/lines.ts';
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
    ...text.flatMap((text) => wrapHanging(' ', sanitizeLine(text), columns)),
    ...(command === null ? [] : [blankLine, ...fullCommandLines(command, columns)]),
    blankLine,
  ];
}

function listChoices(screen: Screen): readonly KeyChoice[] {
  const { question, work, end } = getProgress(screen);
  if (question) {
    const decline = question.key === 'delete objects' ? 'delete nothing' : 'leave them as they are';
    return [
      toKeyChoice(formatKey('enter'), 'continue', question.word === null ? '' : `asks you to type ${question.word}`),
      toKeyChoice(keyLabel('decline', 'n'), decline),
    ];
  }
  return work || isComplete(end) ? [] : [toKeyChoice(keyLabel('refresh', 'r'), 'check the manifests')];
}

const isComplete = (end: ManifestsOutcome | null): boolean => end === 'updated' || end === 'current';

function getAnswer(screen: Screen): Answer {
  const { question, work, end } = getProgress(screen);
  if (question) return { mood: 'plain', text: `${capitalize(question.purpose)}?` };
  if (work)
    return {
      mood: 'planned',
      text: `${capitalize(work.text)}.`,
      aside: formatDuration(Math.max(0, screen.now() - work.since)),
    };
  if (end === null)
    return { mood: 'unknown', text: 'The manifests of kube-proxy, CoreDNS and the network are not checked.' };
  return { mood: isComplete(end) ? 'done' : 'warning', text: headlineByOutcome[end] };
}

function buildPage(screen: Screen, columns: number): TaskPage {
  const { lines, question, end } = getProgress(screen);
  const outputLines = lines
    .filter((line) => end === null || line !== headlineByOutcome[end])
    .flatMap((line) => wrapHanging(line.startsWith(' ') ? '   ' : ' ', sanitizeLine(line.trim()), columns));
  const details = [...(question ? questionLines(question, columns) : []), ...outputLines];
  return {
    answer: getAnswer(screen),
    title: details.length === 0 ? '' : 'details',
    details,
    choices: listChoices(screen),
  };
}

function answerQuestion(screen: Screen, isAgreed: boolean): void {
  updatePageView(screen, 'manifests', { top: 0 });
  screen.sources.manifests.answer(isAgreed);
}

/** This last page of a Kubernetes upgrade previews the manifests and deletions, then applies them. */
export const manifestsPage: PageDefinition = {
  ...defineTaskPage('manifests', buildPage),
  fieldFooter: () => blankLine,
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

export const manifestsBindings = bindKeys('manifests', [
  {
    name: 'manifests',
    keys: ['m'],
    focus: ['target', 'report'],
    description: 'update the manifests of kube-proxy, CoreDNS and the network; shows the changes first',
    unavailable: findManifestsBlocker,
    run: openManifests,
  },
  {
    keys: ['enter'],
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
    description: 'keep the objects, or leave the manifests as they are',
    ...defineKeyAction((screen) =>
      getProgress(screen).question ? () => answerQuestion(screen, false) : 'nothing to decline',
    ),
  },
  {
    name: 'refresh',
    keys: ['r'],
    description: 'check the manifests again',
    ...defineKeyAction((screen) =>
      getProgress(screen).work || getProgress(screen).question
        ? 'the update has not ended'
        : (findManifestsBlocker(screen) ?? (() => openManifests(screen))),
    ),
  },
]);
