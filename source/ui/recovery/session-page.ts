import { actionKeyLabel } from '../../domain/own-keys.ts';
import type { RecoveryPhase } from '../../domain/recovery/guide.ts';
import type { RecoveryRequest, RecoverySession } from '../../domain/recovery/session.ts';
import type { PageField } from '../core/page-states.ts';
import { clusterTitle, type Screen } from '../core/screen.ts';
import { layoutListPage } from '../format/layout.ts';
import { changePage, pageView } from '../pages/commands.ts';
import { confirmField } from '../pages/confirm-field.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { blank, hanging, toLine } from '../text/lines.ts';
import { progressLines, wheelAt } from '../text/progress.ts';
import { getRecoverySession, leaveRecovery, openSession } from './commands.ts';
import { historyLines, sessionLines } from './session-lines.ts';

const phaseNames: Readonly<Record<RecoveryPhase, string>> = {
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

function hasMore(screen: Screen, shown: PageContent): boolean {
  const { details } = layoutListPage({ ...shown, cursor: 0 }, screen.layout().page);
  return pageView(screen, 'recovery').top + details < shown.details.length;
}

function content(screen: Screen, columns: number): PageContent {
  const session = getRecoverySession(screen);
  const empty = { head: [], rows: [], keys: [], title: '', details: [] };
  if (!session) return empty;
  const { request, question, result, words } = session;
  const title = toLine(` ${getSessionTitle(request)} · ${clusterTitle(screen)}`, 'bold');
  if (pageView(screen, 'recovery').isWhole) {
    return {
      ...empty,
      title: `history · ${actionKeyLabel('details', 'd')}: back`,
      details: historyLines(session, columns),
    };
  }
  const now = screen.now();
  const isAlone = screen.cluster().nodes.ids.length === 1;
  const phases = session.phases
    .filter(({ phase, state }) => !(isAlone && phase === 'join' && state === 'waiting'))
    .map((one) => ({
      ...one,
      name: phaseNames[one.phase],
      // A spinner beside "wipe etcd" would suggest that the wipe has started before it is confirmed.
      state: question && one.state === 'running' ? 'waiting' : one.state,
      usualMs: null,
    }));
  // A small screen needs its rows for the warnings and the command.
  const hasBars = phases.length < Math.floor(screen.layout().page / 5);
  const doing = question || result ? [] : [...hanging(` ${wheelAt(now)} `, words, columns, 'accent'), blank];
  const shown = {
    ...empty,
    head: [title, ...progressLines(phases, now, columns, hasBars ? phases.length : 0)],
    title: describeSessionState(session),
    details: [...doing, ...sessionLines(session, columns)],
  };
  return question && hasMore(screen, shown) ? { ...shown, title: '↓ read to the end, then confirm' } : shown;
}

/** The user cannot confirm while warnings or the command are still below the edge of the screen. */
function confirmed(screen: Screen, { ticket, state }: PageField): string | undefined {
  if (pageView(screen, 'recovery').isWhole) {
    changePage(screen, 'recovery', { isWhole: false, top: 0 });
    return 'read the question first';
  }
  if (hasMore(screen, content(screen, screen.layout().needs.columns))) {
    return 'press ↓ and read to the end first';
  }
  screen.sources.recovery.answer(ticket, state.text);
  return undefined;
}

/** This page shows the progress, prompts and result of a backup, a restore or a replacement. */
export const recoveryPage: PageDefinition = {
  content,
  isTicking: (screen) => openSession(screen) !== null,
  onClose: leaveRecovery,
  field: confirmField('recovery', {
    ask(screen, { ticket }) {
      const question = getRecoverySession(screen)?.question;
      return question?.ticket === ticket ? question : null;
    },
    confirmed,
  }),
};
