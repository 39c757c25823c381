import type { Answer } from '../../domain/base/frame.ts';
import {
  describeCertExpiry,
  describeKubeconfigPlan,
  getServerWarning,
  listSideEffects,
} from '../../domain/kubeconfig/messages.ts';
import { isKubeconfigUpToDate } from '../../domain/kubeconfig/plan-kubeconfig.ts';
import type { KubeconfigPlan } from '../../domain/kubeconfig/types.ts';
import type { KubeconfigState } from '../../state/kubeconfig/kubeconfig.ts';
import { selectMemberLists, selectNodes } from '../../state/selectors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { bindKeys, type Screen } from '../core/screen.ts';
import { choiceLines, createChoiceBinding, defineChoiceField } from '../pages/choice-rows.ts';
import { combineFieldsByKind } from '../pages/commands.ts';
import { defineConfirmField } from '../pages/confirm-field.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { joinParagraphs, type Line, labelledLines, statusGlyphs, wrapHanging } from '../text/lines.ts';
import {
  confirmAndWriteKubeconfig,
  findKubeconfigBlocker,
  findKubeconfigWriteBlocker,
  getSelectedSetting,
  kubeconfigSettingRows,
  openKubeconfigPage,
  updateKubeconfigView,
  writeKubeconfigNow,
} from './commands.ts';

export const getSelectedSettingValue = (screen: Screen): string => getSelectedSetting(screen)?.value ?? '';

const notWrittenAnswer: Answer = { mood: 'failure', text: 'The kubeconfig is not written.' };

function describeStatus({ isReading, failure, preview }: KubeconfigState, isWritten: boolean): Answer {
  if (isReading) return { mood: 'plain', text: 'Getting the kubeconfig from a control plane …' };
  if (failure) return { mood: 'failure', text: 'The kubeconfig cannot be read.' };
  if (isWritten) return { mood: 'done', text: 'The kubeconfig is written.' };
  if (!preview) return { mood: 'plain', text: 'Checking the file …' };
  if (preview.plan?.blocked && isKubeconfigUpToDate(preview.plan))
    return { mood: 'done', text: 'The file has this kubeconfig already.' };
  if (preview.problem !== null || preview.plan?.blocked) return notWrittenAnswer;
  return preview.plan?.replaces
    ? { mood: 'warning', text: 'Write the kubeconfig? It replaces an entry.' }
    : { mood: 'plain', text: 'Write the kubeconfig?' };
}

const errorLines = (text: string, columns: number): readonly Line[] =>
  wrapHanging(` ${statusGlyphs.blocked} `, sanitizeLine(text), columns, 'blocked');

function plannedChangeLines(plan: KubeconfigPlan, columns: number): readonly Line[] {
  const { blocked } = plan;
  if (blocked !== null)
    return isKubeconfigUpToDate(plan) ? wrapHanging(' ', sanitizeLine(blocked), columns) : errorLines(blocked, columns);
  return [
    ...describeKubeconfigPlan(plan).flatMap((message) => wrapHanging(' • ', sanitizeLine(message), columns)),
    ...listSideEffects(plan).flatMap(({ text, isRisky }) =>
      isRisky
        ? wrapHanging(` ${statusGlyphs.warning} `, sanitizeLine(text), columns, 'warning')
        : wrapHanging(' • ', sanitizeLine(text), columns),
    ),
  ];
}

function serverAndCertificateLines(screen: Screen, { offered }: KubeconfigState, columns: number): readonly Line[] {
  if (!offered) return [];
  const nodes = selectNodes(screen.cluster().nodes);
  const warning = getServerWarning(offered.server, nodes, selectMemberLists(screen.cluster()));
  const certificate = describeCertExpiry(offered, screen.cluster().clock);
  return [
    ...labelledLines('server', sanitizeLine(offered.server), columns),
    ...labelledLines('certificate', certificate, columns),
    ...(warning === null ? [] : wrapHanging(` ${statusGlyphs.warning} `, sanitizeLine(warning), columns, 'warning')),
  ];
}

function writeResultLines(screen: Screen, columns: number): readonly Line[] {
  const { written, problem } = screen.view.getState().kubeconfig;
  const { failure, preview } = screen.sources.files.kubeconfig.getState();
  return [
    ...(problem === null ? [] : errorLines(problem, columns)),
    ...(failure === null ? [] : errorLines(failure.message, columns)),
    ...(failure ? wrapHanging('   → ', sanitizeLine(failure.hint ?? tryAgainHint), columns) : []),
    ...(preview?.problem && failure === null ? errorLines(preview.problem, columns) : []),
    ...(written ?? []).flatMap((message) =>
      wrapHanging(` ${statusGlyphs.passed} `, sanitizeLine(message), columns, 'passed'),
    ),
  ];
}

const tryAgainHint = 'leave this page and try again';

function kubeconfigDetailLines(screen: Screen, columns: number): readonly Line[] {
  const state = screen.sources.files.kubeconfig.getState();
  const inspection = state.preview;
  const isWritten = screen.view.getState().kubeconfig.written !== null;
  const resolvedPath = inspection && inspection.path !== inspection.request.path ? inspection.path : null;
  return joinParagraphs([
    [
      ...writeResultLines(screen, columns),
      ...(inspection?.plan && !isWritten ? plannedChangeLines(inspection.plan, columns) : []),
    ],
    [
      ...(resolvedPath === null ? [] : labelledLines('resolves to', sanitizeLine(resolvedPath), columns)),
      ...serverAndCertificateLines(screen, state, columns),
    ],
    wrapHanging(' ', getSelectedSetting(screen)?.help ?? '', columns, 'dim'),
  ]);
}

function buildPageContent(screen: Screen, columns: number): PageContent {
  const settings = kubeconfigSettingRows(screen);
  const files = screen.sources.files.kubeconfig.getState();
  const { written, problem } = screen.view.getState().kubeconfig;
  const answer = problem === null ? describeStatus(files, written !== null) : notWrittenAnswer;
  return {
    answer,
    head: [],
    rows: choiceLines(settings),
    keys: settings.map(({ key }) => key),
    title: answer.mood === 'failure' ? 'why' : written === null ? 'what writing changes' : 'what was written',
    details: kubeconfigDetailLines(screen, columns),
  };
}

const replaceConfirmField = defineConfirmField('kubeconfig', {
  ask(screen) {
    const path = screen.sources.files.kubeconfig.getState().preview?.path ?? '';
    return { word: 'y', purpose: `replace the entries in ${sanitizeLine(path)}` };
  },
  confirmed: (screen) => void writeKubeconfigNow(screen),
});

const kubeconfigBindings = bindKeys('kubeconfig', [
  {
    name: 'kubeconfig',
    keys: ['K'],
    focus: ['table'],
    description: 'get a kubeconfig: merge it into yours, or write a separate file',
    unavailable: findKubeconfigBlocker,
    run: openKubeconfigPage,
  },
  createChoiceBinding('kubeconfig', getSelectedSetting, updateKubeconfigView),
  {
    name: 'write',
    keys: ['w'],
    footer: 'write',
    description: 'write the file; asks before replacing anything',
    unavailable: findKubeconfigWriteBlocker,
    run: confirmAndWriteKubeconfig,
  },
]);

/** This page chooses where to write the cluster's kubeconfig, and shows what that changes. */
export const kubeconfigPage: PageDefinition = {
  source: ({ sources }) => ({ store: sources.files.kubeconfig }),
  bindings: kubeconfigBindings,
  content: buildPageContent,
  field: combineFieldsByKind(
    { confirm: replaceConfirmField },
    {
      ...defineChoiceField('kubeconfig', kubeconfigSettingRows, updateKubeconfigView),
      label: (_, { kind }) => (kind === 'path' ? ' File:' : ' Context name:'),
    },
  ),
  onClose: (screen) => screen.sources.files.kubeconfig.close(),
};
