import { parseSnapshotName } from '../../domain/cluster/etcd/snapshot-names.ts';
import { guardedCommandByTask, type RecoveryTask } from '../../domain/recovery/guide.ts';
import {
  getRecoveryKeyLabel,
  type RecoveryRequest,
  type RecoverySession,
  recoveryNounByTask,
} from '../../domain/recovery/session.ts';
import { findPermissionBlocker } from '../../domain/talos/roles.ts';
import type { RecoveryManagerState } from '../../state/recovery/recoveries.ts';
import { noPromptState } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { getFocus } from '../core/view-state.ts';
import {
  closePage,
  closePageField,
  getPageViewState,
  getTopPage,
  openPage,
  openPageField,
  updatePageView,
} from '../pages/commands.ts';
import { createTypeAheadGuard } from '../pages/key-hold.ts';

export type RecoveryDraft = NonNullable<RecoveryManagerState['draft']>;

export const getRecoverySession = ({ sources }: Screen): RecoverySession | null => sources.recovery.getState().session;

export function getActiveRecovery(screen: Screen): RecoverySession | null {
  const session = getRecoverySession(screen);
  return session?.result === null ? session : null;
}

/** Returns a notice while etcd is down for a restore by this program, when read errors are expected, or else null. */
export function getRestoreNotice(session: RecoverySession | null): string | null {
  const phase = session?.phases.find(({ state }) => state === 'running')?.phase;
  const isRestoring = session?.isHalfDone && (phase === 'wipe' || phase === 'restore');
  return isRestoring ? 'etcd is being restored: Kubernetes is down until etcd runs again' : null;
}

export function startRecovery(screen: Screen, request: RecoveryRequest): void {
  const problem = screen.sources.recovery.begin(request);
  if (problem !== null) {
    screen.showNote(problem);
    return;
  }
  if (getTopPage(screen) === 'recovery-plan') closePage(screen);
  openPage(screen, 'recovery');
}

/**
 * Returns what a task's key does, or why it is blocked. The key reopens the task's session, if any, or else uses
 * `start`.
 */
export function resolveRecoveryKeyAction(
  screen: Screen,
  task: RecoveryTask,
  start: () => string | (() => void),
): string | (() => void) {
  if (getRecoverySession(screen)?.request.task === task) return () => openPage(screen, 'recovery');
  const other = getActiveRecovery(screen)?.request.task;
  if (other) return `the ${recoveryNounByTask[other]} is in progress; press ${getRecoveryKeyLabel(other)} to see it`;
  return findPermissionBlocker(screen.cluster(), guardedCommandByTask[task]) ?? start();
}

function createDefaultDraft({ sources: { files } }: Screen, task: RecoveryDraft['task']): RecoveryDraft {
  if (task === 'backup') return { task, path: files.snapshotPath().replace(/[^/]*$/, ''), keep: null, recipients: [] };
  const newest = files.newestSnapshot()?.path ?? '';
  // A snapshot saved just before a wipe is not offered: it is not the one that the interrupted restore was restoring.
  const isPreWipeSnapshot = parseSnapshotName(newest.replace(/.*\//, ''))?.before === 'wipe';
  return { task, path: isPreWipeSnapshot ? '' : newest, ageIdentity: null };
}

export function openRecoveryPlan(screen: Screen, task: RecoveryDraft['task']): void {
  const { recovery } = screen.sources;
  if (recovery.getState().draft?.task !== task) recovery.setDraft(createDefaultDraft(screen, task));
  openPage(screen, 'recovery-plan');
}

export function stopRecovery(screen: Screen): void {
  const isHalfDone = getRecoverySession(screen)?.isHalfDone;
  screen.sources.recovery.stop(isHalfDone ? 'Completed steps are not undone.' : 'This attempt changed nothing.');
}

/** Cancels a session that has changed nothing. Any other session continues up to its next prompt. */
export function handleRecoveryPageClose(screen: Screen): void {
  const session = getActiveRecovery(screen);
  if (session) {
    const { task } = session.request;
    if (session.isHalfDone || (task === 'backup' && session.question === null)) {
      screen.showNote(
        `the ${recoveryNounByTask[task]} is not finished; press ${getRecoveryKeyLabel(task)} to return to it`,
      );
      return;
    }
    stopRecovery(screen);
    screen.showNote(`${recoveryNounByTask[task]} canceled; this attempt changed nothing`);
  }
  screen.sources.recovery.dismiss();
}

export function openRecoveryConfirmField(screen: Screen): void {
  const question = getRecoverySession(screen)?.question;
  if (question) openPageField(screen, 'recovery', 'confirm', '', question.ticket);
}

/** Redraws the session after each change, and protects its prompts from keys typed before they appeared. */
export function subscribeToRecovery(screen: Screen): ReturnType<typeof createTypeAheadGuard> {
  const { view, sources } = screen;
  const isHere = (): boolean => getFocus(view.getState()) === 'recovery';
  let asked = noPromptState;
  const silence = createTypeAheadGuard(
    {
      question: () => (isHere() ? (getRecoverySession(screen)?.question?.ticket ?? null) : null),
      promptHold: () => asked,
      isFieldObsolete: (question) => (getPageViewState(screen, 'recovery').field?.ticket ?? question) !== question,
      isHere,
      change(next) {
        const isNew = next.question !== asked.question;
        asked = next;
        if (isNew) updatePageView(screen, 'recovery', { top: 0, isWhole: false });
      },
      dropField: () => closePageField(screen, 'recovery'),
      openField: () => openRecoveryConfirmField(screen),
    },
    screen.later,
  );
  view.subscribe(silence.settle);
  sources.recovery.subscribe(() => view.setState({}));
  return silence;
}
