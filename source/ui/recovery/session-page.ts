import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { RecoveryPhase } from '../../domain/recovery/guide.ts';
import type { RecoveryRequest, RecoverySession } from '../../domain/recovery/session.ts';
import type { PageField } from '../core/page-states.ts';
import { clusterTitle, type Screen } from '../core/screen.ts';
import { layoutListPage } from '../format/layout.ts';
import { getPageViewState, updatePageView } from '../pages/commands.ts';
import { defineConfirmField } from '../pages/confirm-field.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { blankLine, toLine, wrapHanging } from '../text/lines.ts';
import { getSpinnerFrame, progressLines } from '../text/progress.ts';
import { getActiveRecovery, getRecoverySession, handleRecoveryPageClose } from './commands.ts';
import { recoveryHistoryLines, recoverySessionLines } from './session-lines.ts';

const phaseLabels: Readonly<Record<RecoveryPhase, string>> = {
  check: 'check',
  snapshot: 'save a snapshot',
  save: 'save current data',
  wipe: 'wipe etcd',
  restore: 'restore',
  join: 'nodes rejoin',
  'remove member': 'remove etcd member',
  'delete node': 'delete Node object',
};

function getSessionTitle(request: RecoveryRequest): string {
  if (request.task === 'replace') return `Replace ${request.name}`;
  return request.task === 'backup' ? 'Back up etcd' : 'Restore etcd';
}

function describeSessionState({ question, result }: RecoverySession): string {
  if (result) return 'result';
  return question ? 'waiting for your confirmation' : 'in progress';
}

function hasTextBelowScreen(screen: Screen, shown: PageContent): boolean {
  const { details } = layoutListPage({ ...shown, cursor: 0 }, screen.layout().page);
  return getPageViewState(screen, 'recovery').top + details < shown.details.length;
}

function buildSessionContent(screen: Screen, columns: number): PageContent {
  const session = getRecoverySession(screen);
  const empty = { head: [], rows: [], keys: [], title: '', details: [] };
  if (!session) return empty;
  const { request, question, result, text } = session;
  const title = toLine(` ${getSessionTitle(request)} · ${clusterTitle(screen)}`, 'bold');
  if (getPageViewState(screen, 'recovery').isWhole) {
    return {
      ...empty,
      title: `history · ${keyLabel('details', 'd')}: back`,
      details: recoveryHistoryLines(session, columns),
    };
  }
  const now = screen.now();
  const isSingleNode = screen.cluster().nodes.ids.length === 1;
  const phases = session.phases
    .filter(({ phase, state }) => !(isSingleNode && phase === 'join' && state === 'waiting'))
    .map((one) => ({
      ...one,
      name: phaseLabels[one.phase],
      // A spinner beside "wipe etcd" would suggest that the wipe has started before it is confirmed.
      state: question && one.state === 'running' ? 'waiting' : one.state,
      usualMs: null,
    }));
  // A small screen gets no progress bars, because it needs its rows for the warnings and the command.
  const hasBars = phases.length < Math.floor(screen.layout().page / 5);
  const activityLines =
    question || result ? [] : [...wrapHanging(` ${getSpinnerFrame(now)} `, text, columns, 'accent'), blankLine];
  const shown = {
    ...empty,
    head: [title, ...progressLines(phases, now, columns, hasBars ? phases.length : 0)],
    title: describeSessionState(session),
    details: [...activityLines, ...recoverySessionLines(session, columns)],
  };
  return question && hasTextBelowScreen(screen, shown) ? { ...shown, title: '↓ read to the end, then confirm' } : shown;
}

/** The user cannot confirm while warnings or the command are still below the edge of the screen. */
function submitConfirmation(screen: Screen, { ticket, state }: PageField): string | undefined {
  if (getPageViewState(screen, 'recovery').isWhole) {
    updatePageView(screen, 'recovery', { isWhole: false, top: 0 });
    return 'read the question first';
  }
  if (hasTextBelowScreen(screen, buildSessionContent(screen, screen.layout().needs.columns))) {
    return 'press ↓ and read to the end first';
  }
  screen.sources.recovery.answer(ticket, state.text);
  return undefined;
}

/** This page shows the progress, prompts and result of a backup, a restore or a replacement. */
export const recoveryPage: PageDefinition = {
  content: buildSessionContent,
  isTicking: (screen) => getActiveRecovery(screen) !== null,
  onClose: handleRecoveryPageClose,
  field: defineConfirmField('recovery', {
    ask(screen, { ticket }) {
      const question = getRecoverySession(screen)?.question;
      return question?.ticket === ticket ? question : null;
    },
    confirmed: submitConfirmation,
  }),
};
