import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { RecoveryTask } from '../../domain/recovery/guide.ts';
import { recoveryNounByTask } from '../../domain/recovery/session.ts';
import { getSingleTargetNode } from '../actions/marks.ts';
import { bindKeys, defineKeyAction, type KeyBinding, type Screen } from '../core/screen.ts';
import { cycleOrEditChoice } from '../pages/choice-rows.ts';
import { closePage } from '../pages/commands.ts';
import { continueRowKey } from '../pages/task-page.ts';
import { getMemberNodeOrError, planReplacement } from '../recovery/choices.ts';
import {
  getActiveRecovery,
  getRecoverySession,
  openRecoveryConfirmField,
  openRecoveryPlan,
  resolveRecoveryKeyAction,
  startRecovery,
  stopRecovery,
} from '../recovery/commands.ts';
import { getRecoveryDraft, getSelectedDraftRow } from '../recovery/plan-page.ts';

/** While a task's session is open but hidden, the task's key stays in the footer so that the user can return to it. */
function buildTaskBinding(task: RecoveryTask, start: (screen: Screen) => string | (() => void)) {
  const isOpen = (screen: Screen): boolean => getRecoverySession(screen)?.request.task === task;
  return {
    name: task,
    footer: null,
    footerNow: (screen: Screen) => (isOpen(screen) ? `show ${recoveryNounByTask[task]}` : null),
    urgent: isOpen,
    ...defineKeyAction((screen) => resolveRecoveryKeyAction(screen, task, () => start(screen))),
  };
}

const getSelectedNodeOrError = (screen: Screen): NodeRecord | string =>
  getSingleTargetNode(screen) ??
  (screen.shownIds().length === 0 ? 'no nodes to show' : 'several nodes are marked; replace one at a time');

const taskBindings: readonly KeyBinding[] = [
  {
    keys: ['b'],
    focus: ['table', 'etcd'],
    description: 'back up etcd: save a verified copy, encrypt it and delete old ones',
    searchNames: ['backup', 'back up', 'etcd snapshot'],
    ...buildTaskBinding('backup', (screen) => () => openRecoveryPlan(screen, 'backup')),
  },
  // A restore has no preconditions on the cluster, because it is needed precisely when most of the cluster is down.
  {
    keys: ['V'],
    focus: ['table', 'etcd'],
    description: 'restore etcd from a backup; for a permanent loss of quorum',
    searchNames: ['restore', 'recover', 'etcd restore'],
    ...buildTaskBinding('restore', (screen) => () => openRecoveryPlan(screen, 'restore')),
  },
  {
    keys: ['P'],
    focus: ['table'],
    description: 'replace a dead machine: remove it from etcd and Kubernetes; asks first',
    isRowAction: true,
    ...buildTaskBinding('replace', (screen) => planReplacement(screen, getSelectedNodeOrError(screen))),
  },
  {
    keys: ['P'],
    focus: ['etcd'],
    description: 'replace this member’s dead machine; asks first',
    ...buildTaskBinding('replace', (screen) => planReplacement(screen, getMemberNodeOrError(screen))),
    // This has its own name because the user's custom key for `replace` may mean something else on this page.
    name: 'replace-member',
  },
];

function resolveStart(screen: Screen): string | (() => void) {
  const draft = getRecoveryDraft(screen);
  return draft?.path ? () => startRecovery(screen, draft) : 'choose a snapshot first';
}

const planPageBindings = bindKeys('recovery-plan', [
  {
    name: 'continue',
    keys: ['c'],
    description: 'start with these settings',
    ...defineKeyAction(resolveStart),
  },
  {
    keys: ['enter'],
    description: 'edit this setting; on the last row, start',
    ...defineKeyAction((screen) => {
      const row = getSelectedDraftRow(screen);
      if (!row || row.key === continueRowKey) return resolveStart(screen);
      return () => cycleOrEditChoice(screen, 'recovery-plan', row, screen.sources.recovery.setDraft);
    }),
  },
]);

const sessionPageBindings = bindKeys('recovery', [
  {
    keys: ['enter'],
    description: 'answer the question; once all is done, close the page',
    ...defineKeyAction((screen) => {
      const session = getRecoverySession(screen);
      if (session?.result?.kind === 'complete') return () => closePage(screen);
      return session?.question ? () => openRecoveryConfirmField(screen) : 'nothing to confirm now';
    }),
  },
  {
    name: 'abort',
    keys: ['x'],
    // A question lists this key among its choices.
    footerNow: (screen) => (getRecoverySession(screen)?.question ? null : 'stop'),
    description: 'stop before the next step; what is done stays',
    unavailable(screen) {
      const session = getActiveRecovery(screen);
      if (!session) return 'it has ended';
      return session.running && `"${session.running.title}" is in progress; wait for its result`;
    },
    run: stopRecovery,
  },
  {
    name: 'retry',
    keys: ['r'],
    description: 'start again after a stop, with new checks and confirmations',
    ...defineKeyAction((screen) => {
      const { request, result } = getRecoverySession(screen) ?? {};
      if (!request || !result || result.kind === 'complete') return 'it has not stopped';
      if (request.task === 'replace') return () => startRecovery(screen, request);
      return () => {
        closePage(screen);
        screen.sources.recovery.setDraft(request);
        openRecoveryPlan(screen, request.task);
      };
    }),
  },
]);

export const recoveryBindings: readonly KeyBinding[] = [...taskBindings, ...planPageBindings, ...sessionPageBindings];
