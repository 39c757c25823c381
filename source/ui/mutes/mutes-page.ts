import { formatTimeSince } from '../../domain/base/age.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import type { Mute } from '../../domain/base/mutes.ts';
import { toListedFault } from '../../domain/incidents/problem-parts.ts';
import { listHeadlineProblems } from '../../domain/problems/explain/answer.ts';
import type { ClusterProblem } from '../../domain/problems/problems.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { explainNothingToDo } from '../../state/cluster-answer.ts';
import { selectProblems } from '../../state/problems.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { displayWidth } from '../../text/width.ts';
import { getOpenNodeAddress } from '../actions/marks.ts';
import { tabPages } from '../core/page-names.ts';
import { defineKeyAction, type Screen } from '../core/screen.ts';
import { getFocus, type KeyboardFocus } from '../core/view-state.ts';
import { getPageViewState, openPage } from '../pages/commands.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { getTableWidth } from '../tabs/sheet-lines.ts';
import { type Line, span, toLine, wrapHanging } from '../text/lines.ts';
import { planMute, planUnmute } from './commands.ts';

/** The newest comes first. A problem that was muted again after it got worse has two mutes, but one row. */
function listMutes({ incidents }: ClusterState): readonly Mute[] {
  const byKey = Map.groupBy((incidents?.mutes ?? []).toReversed(), ({ key }) => key);
  return [...byKey.values()].flatMap((mutes) => mutes.slice(0, 1));
}

function getSelectedMute(screen: Screen): Mute | undefined {
  const mutes = listMutes(screen.cluster());
  return mutes.find(({ key }) => key === getPageViewState(screen, 'mutes').cursor) ?? mutes[0];
}

function explainMute({ key, isAlways }: Mute, state: ClusterState): string {
  if (selectProblems(state).some((problem) => problem.key === key && problem.excuse === null))
    return 'The problem has got worse or has returned, so this mute does not hide it.';
  return isAlways
    ? 'The problem is muted each time it occurs, unless it is worse.'
    : 'The problem shows again if it gets worse.';
}

const formatColumns = (duration: string, age: string): string => duration.padEnd(15) + age.padEnd(12);

function buildMutesContent(screen: Screen, columns: number): PageContent {
  const state = screen.cluster();
  const mutes = listMutes(state);
  const selected = getSelectedMute(screen);
  const head: Line[] = [];
  if (state.mutedKinds?.length)
    head.push(...wrapHanging(' ', `config.json mutes: ${state.mutedKinds.join(', ')}`, columns, 'dim'));
  if (selected) head.push(toLine(`   ${formatColumns('HOW LONG', 'MUTED')}PROBLEM`, 'dim'));
  const details = selected ? [explainMute(selected, state)] : [];
  if (selected && displayWidth(formatColumns('', '') + selected.text) > getTableWidth(columns))
    details.unshift(selected.text);
  return {
    answer: {
      mood: 'plain',
      text: `You have muted ${selected ? pluralize(mutes.length, 'problem') : 'no problem'} on the screen.`,
    },
    head,
    rows: mutes.map(({ text, at, isAlways }) => [
      span(
        formatColumns(isAlways ? 'always' : 'until it ends', at > 0 ? `${formatTimeSince(at, state.clock)} ago` : '–'),
      ),
      span(sanitizeLine(text)),
    ]),
    keys: mutes.map(({ key }) => key),
    title: selected ? 'details' : '',
    details: details.flatMap((text) => wrapHanging(' ', sanitizeLine(text), columns, 'plain')),
  };
}

/** That is the problem which the live view explains, that of the open node, or else that of row 2. */
function findShownProblem(screen: Screen): ClusterProblem | undefined {
  const view = screen.view.getState();
  const place = getFocus({ ...view, dialog: 'none', pages: view.pages.filter((page) => page !== 'palette') });
  if (place === 'table') return screen.explanation()?.problem;
  const problems = selectProblems(screen.cluster());
  const address = getOpenNodeAddress(screen);
  const ofNode = problems.filter(({ subject }) => subject.kind === 'node' && subject.address === address);
  return (
    listHeadlineProblems(ofNode)[0] ??
    ofNode.find(({ isOld }) => isOld) ??
    ofNode[0] ??
    listHeadlineProblems(problems)[0]
  );
}

const muteShownAction = defineKeyAction((screen) => {
  const problem = findShownProblem(screen);
  if (!problem) return explainNothingToDo(screen.cluster(), 'mute');
  if (problem.excuse === 'muted') return 'this problem is muted already';
  return planMute(screen, [{ ...toListedFault(problem), text: problem.short }]);
});

const muteAlwaysAction = defineKeyAction((screen) => {
  const mute = getSelectedMute(screen);
  if (!mute) return 'nothing is muted';
  if (mute.isAlways) return 'it is always muted already';
  const cause = mute.faults.find(({ key }) => key === mute.key);
  return cause ? planMute(screen, [{ ...cause, text: mute.text }], true) : 'this problem has ended';
});

const pagesWithProblem: readonly KeyboardFocus[] = ['table', 'timeline', ...tabPages];

export const mutesPage: PageDefinition = {
  content: buildMutesContent,
  bindings: [
    {
      name: 'mute-problem',
      keys: ['m'],
      // On the etcd tab, `m` disarms an alarm.
      focus: pagesWithProblem.filter((page) => page !== 'node-etcd'),
      footer: null,
      description: 'mute the problem, until it ends or gets worse',
      searchNames: ['mute', 'silence', 'acknowledge'],
      keepsPage: true,
      ...muteShownAction,
    },
    {
      name: 'mutes',
      keys: ['M'],
      focus: [...pagesWithProblem, 'apps'],
      footer: null,
      description: 'list the muted problems, to unmute one or mute it always',
      searchNames: ['mutes', 'muted', 'unmute'],
      keepsPage: true,
      run: (screen) => openPage(screen, 'mutes'),
    },
    {
      name: 'unmute-one',
      keys: ['u'],
      focus: ['mutes'],
      footer: 'unmute',
      description: 'unmute the selected problem',
      ...defineKeyAction((screen) => {
        const mute = getSelectedMute(screen);
        return planUnmute(screen, mute ? [mute] : []);
      }),
    },
    {
      name: 'mute-always',
      keys: ['a'],
      focus: ['mutes'],
      footer: 'mute always',
      description: 'mute the selected problem each time it occurs',
      ...muteAlwaysAction,
    },
    {
      name: 'unmute-all',
      keys: ['U'],
      focus: ['mutes'],
      footer: 'unmute all',
      description: 'unmute all but the names in config.json',
      ...defineKeyAction((screen) => planUnmute(screen, listMutes(screen.cluster()))),
    },
  ],
};
