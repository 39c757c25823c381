import { isKubeconfigUpToDate } from '../../domain/kubeconfig/plan-kubeconfig.ts';
import type { KubeconfigPlan } from '../../domain/kubeconfig/types.ts';
import {
  describeCertExpiry,
  describeKubeconfigPlan,
  getServerWarning,
  listSideEffects,
} from '../../domain/kubeconfig/words.ts';
import { actionKeyLabel } from '../../domain/own-keys.ts';
import type { KubeconfigState } from '../../state/kubeconfig/kubeconfig.ts';
import { selectNodes } from '../../state/selectors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { type Binding, clusterTitle, type Screen } from '../core/screen.ts';
import { changeChoice, choiceLines, findChoiceBlocker } from '../pages/choice-rows.ts';
import { fieldByKind, pageView } from '../pages/commands.ts';
import { confirmField } from '../pages/confirm-field.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { hanging, type Line, labelled, paragraphs, span, statusGlyphs, type Tone, toLine } from '../text/lines.ts';
import {
  changeKubeconfigView,
  findKubeconfigBlocker,
  findKubeconfigWriteBlocker,
  kubeconfigSettingRows,
  openKubeconfigPage,
  settingAtCursor,
  submitField,
  writeKubeconfig,
  writeKubeconfigNow,
} from './commands.ts';

export const valueAtCursor = (screen: Screen): string => settingAtCursor(screen)?.value ?? '';

function describeStatus(
  { isReading, failure, look }: KubeconfigState,
  isWritten: boolean,
  isTyping: boolean,
): readonly [string, Tone] {
  if (isReading) return [`${statusGlyphs.reading} getting it from a control plane`, 'reading'];
  if (failure) return [`${statusGlyphs.blocked} cannot get it`, 'blocked'];
  if (isWritten) return [`${statusGlyphs.passed} written`, 'passed'];
  if (!look) return [`${statusGlyphs.reading} checking the file`, 'reading'];
  if (look.plan?.blocked && isKubeconfigUpToDate(look.plan))
    return [`${statusGlyphs.passed} the file has it`, 'passed'];
  if (look.problem !== null || look.plan?.blocked) return [`${statusGlyphs.blocked} not written`, 'blocked'];
  if (isTyping) return ['answer below, or press Esc', 'plain'];
  return look.plan?.replaces
    ? [
        `${statusGlyphs.warning} press ${actionKeyLabel('write', 'w')} to write it; it replaces an entry, so it asks for y`,
        'warning',
      ]
    : [`${statusGlyphs.passed} ready; press ${actionKeyLabel('write', 'w')} to write it`, 'passed'];
}

const blockedLines = (text: string, columns: number): readonly Line[] =>
  hanging(` ${statusGlyphs.blocked} `, sanitizeLine(text), columns, 'blocked');

function planLines(plan: KubeconfigPlan, columns: number): readonly Line[] {
  const { blocked } = plan;
  if (blocked !== null)
    return isKubeconfigUpToDate(plan) ? hanging(' ', sanitizeLine(blocked), columns) : blockedLines(blocked, columns);
  return [
    ...describeKubeconfigPlan(plan).flatMap((message) => hanging(' • ', sanitizeLine(message), columns)),
    ...listSideEffects(plan).flatMap(({ text, isRisky }) =>
      isRisky
        ? hanging(` ${statusGlyphs.warning} `, sanitizeLine(text), columns, 'warning')
        : hanging(' • ', sanitizeLine(text), columns),
    ),
  ];
}

function offeredLines(screen: Screen, { offered }: KubeconfigState, columns: number): readonly Line[] {
  if (!offered) return [];
  const nodes = selectNodes(screen.cluster().nodes);
  const warning = getServerWarning(offered.server, nodes);
  const certificate = describeCertExpiry(offered, screen.cluster().clock);
  return [
    ...labelled('server', sanitizeLine(offered.server), columns),
    ...labelled('certificate', certificate, columns),
    ...(warning === null ? [] : hanging(` ${statusGlyphs.warning} `, sanitizeLine(warning), columns, 'warning')),
  ];
}

function resultLines(screen: Screen, columns: number): readonly Line[] {
  const { written, problem } = screen.view.getState().kubeconfig;
  const { failure, look } = screen.sources.files.kubeconfig.getState();
  return [
    ...(problem === null ? [] : blockedLines(problem, columns)),
    ...(failure === null ? [] : blockedLines(failure.message, columns)),
    ...(failure ? hanging('   → ', sanitizeLine(failure.hint ?? tryAgain), columns) : []),
    ...(look?.problem && failure === null ? blockedLines(look.problem, columns) : []),
    ...(written ?? []).flatMap((message) =>
      hanging(` ${statusGlyphs.passed} `, sanitizeLine(message), columns, 'passed'),
    ),
  ];
}

const tryAgain = 'leave this page and try again';

function kubeconfigDetailLines(screen: Screen, columns: number): readonly Line[] {
  const state = screen.sources.files.kubeconfig.getState();
  const inspection = state.look;
  const isWritten = screen.view.getState().kubeconfig.written !== null;
  const real = inspection && inspection.path !== inspection.request.path ? inspection.path : null;
  return paragraphs([
    [...resultLines(screen, columns), ...(inspection?.plan && !isWritten ? planLines(inspection.plan, columns) : [])],
    [
      ...(real === null ? [] : labelled('resolves to', sanitizeLine(real), columns)),
      ...offeredLines(screen, state, columns),
    ],
    hanging(' ', settingAtCursor(screen)?.help ?? '', columns, 'dim'),
  ]);
}

function content(screen: Screen, columns: number): PageContent {
  const settings = kubeconfigSettingRows(screen);
  const files = screen.sources.files.kubeconfig.getState();
  const { written, problem } = screen.view.getState().kubeconfig;
  const [message, tone] =
    problem === null
      ? describeStatus(files, written !== null, pageView(screen, 'kubeconfig').field !== null)
      : ([`${statusGlyphs.blocked} not written`, 'blocked'] as const);
  return {
    head: [toLine(` Kubeconfig · ${clusterTitle(screen)}`, 'bold'), [span(` ${sanitizeLine(message)}`, tone)]],
    gapAfter: 2,
    rows: choiceLines(settings),
    keys: settings.map(({ key }) => key),
    title: tone === 'blocked' ? 'why' : written === null ? 'what writing changes' : 'what was written',
    details: kubeconfigDetailLines(screen, columns),
  };
}

const replaceField = confirmField('kubeconfig', {
  ask(screen) {
    const path = screen.sources.files.kubeconfig.getState().look?.path ?? '';
    return { word: 'y', purpose: `replace the entries in ${sanitizeLine(path)}` };
  },
  confirmed: (screen) => void writeKubeconfigNow(screen),
});

/** This page chooses where to write the cluster's kubeconfig, and shows what that changes. */
export const kubeconfigPage: PageDefinition = {
  content,
  field: fieldByKind(
    { confirm: replaceField },
    {
      label: (_, { kind }) => (kind === 'path' ? ' File:' : ' Context name:'),
      hint: () => 'Esc cancels',
      submit: submitField,
      confirms: () => false,
    },
  ),
  onClose: (screen) => screen.sources.files.kubeconfig.close(),
};

export const kubeconfigBindings: readonly Binding[] = [
  {
    name: 'kubeconfig',
    keys: ['K'],
    focus: ['table'],
    footer: null,
    description: 'get a kubeconfig: merge it into yours, or write a separate file',
    unavailable: findKubeconfigBlocker,
    run: openKubeconfigPage,
  },
  {
    keys: ['enter', ' '],
    focus: ['kubeconfig'],
    footer: 'change',
    description: 'edit this row, or switch its value',
    unavailable: (screen) => findChoiceBlocker(settingAtCursor(screen)),
    run(screen) {
      const setting = settingAtCursor(screen);
      if (setting) changeChoice(screen, 'kubeconfig', setting, (change) => changeKubeconfigView(screen, change));
    },
  },
  {
    name: 'write',
    keys: ['w'],
    focus: ['kubeconfig'],
    footer: 'write',
    description: 'write the file; asks before replacing anything',
    unavailable: findKubeconfigWriteBlocker,
    run: writeKubeconfig,
  },
];
