import type { Advise } from '../../domain/advice/steps.ts';
import type { MessageLine } from '../../domain/base/lines.ts';
import { getFreshEtcdStatus } from '../../domain/cluster/etcd/etcd.ts';
import { joinNodeNames, nodeName } from '../../domain/cluster/nodes/node.ts';
import { canContinueAfterFailedWipe } from '../../domain/recovery/next-restore.ts';
import {
  type RestoreObservation,
  type RestoreOutcome,
  type RestoreProgress,
  type RestoreQuestion,
  type RestoreStep,
  type WipeStep,
  withAnswer,
  withSaveResult,
} from '../../domain/recovery/restore-state.ts';
import {
  confirmationByRisk,
  describeFailedRestores,
  describeFailedSave,
  describeKubeletRestarts,
  describeRestoreWait,
  explainRestoreQuestion,
  findRestoreRetryReason,
  formatJoinAdvice,
  type RestoreStepOfKind,
  toDirectLookLine,
} from '../../domain/recovery/restore-text.ts';
import { abortableDelay } from '../../state/pause.ts';
import { confirmAndApplyChange } from './apply-change.ts';
import { takeBackupFromAny } from './back-up.ts';
import type { RecoveryContext } from './recovery-context.ts';
import type { RestoreReader } from './restore-reader.ts';
import { getSafetyBackupArgs, type OpenedSnapshot, openSnapshot, openSnapshotService } from './snapshots.ts';
import { wipeControlPlanes } from './wipe-control-planes.ts';

/* Is passed to each step that `nextRestoreStep` chooses. A step returns the updated `memory`, or null to stop. */

export interface RestoreStepContext {
  readonly observation: RestoreObservation;
  readonly work: RecoveryContext;
  readonly reader: RestoreReader;
  readonly memory: RestoreProgress;
  /** The snapshot that the user named. */
  readonly snapshot: OpenedSnapshot;
  readonly signal: AbortSignal;
}

type StepResult = Promise<RestoreProgress | null>;

const pollIntervalMs = 3000;

async function askWhichSnapshot(context: RestoreStepContext, question: RestoreStepOfKind<'choose'>): StepResult {
  const { work, memory } = context;
  if ((await work.guide.chooseData()) === 'mine') return withAnswer(memory, question);
  return (await openSavedSnapshot(context, question.saved.file)) && withAnswer(memory, question, true);
}

/** An automatically saved snapshot gets the same checks as the one that the user named. */
async function openSavedSnapshot({ work, signal }: RestoreStepContext, file: string): Promise<OpenedSnapshot | null> {
  const opened = await openSnapshot(work.engine, work.setup, { typed: file, ageIdentity: null }, signal);
  if (!('problem' in opened)) return opened;
  await work.guide.notify('failed', opened.problem);
  return null;
}

async function askRestoreQuestion(context: RestoreStepContext, question: RestoreQuestion, advise: Advise): StepResult {
  const { guide } = context.work;
  await guide.notify('info', ...explainRestoreQuestion(context.observation, question, advise));
  if (question.kind === 'choose') return askWhichSnapshot(context, question);
  if (question.kind === 'accept') await guide.confirm(...confirmationByRisk[question.risk]);
  else await guide.confirm(nodeName(question.controlPlane), 'continue without it');
  return withAnswer(context.memory, question);
}

async function saveEtcdData(
  context: RestoreStepContext,
  { controlPlane, canAsk }: RestoreStepOfKind<'save'>,
  advise: Advise,
): StepResult {
  const { work, memory } = context;
  const name = nodeName(controlPlane);
  const recordResult = async (isSaved: boolean, lines: readonly MessageLine[]): StepResult => {
    await work.guide.notify(isSaved ? 'done' : 'failed', ...lines);
    return withSaveResult(memory, controlPlane, isSaved);
  };
  if (!canAsk) return recordResult(false, describeFailedSave(controlPlane, advise));
  await work.guide.announce(`saving what etcd has on ${name}`);
  const taken = await takeBackupFromAny(
    [controlPlane.address],
    openSnapshotService(work.engine, work.setup),
    (message) => void work.guide.notify('warning', message),
    ...getSafetyBackupArgs('wipe', work.setup),
  );
  if ('problem' in taken && !taken.isRefused) return recordResult(false, describeFailedSave(controlPlane, advise));
  if ('snapshot' in taken) {
    const revision = taken.info?.revision ?? 'unknown';
    return recordResult(true, [`Saved what etcd has on ${name}, revision ${revision}: ${taken.snapshot.path}`]);
  }
  await work.guide.notify(
    'failed',
    `${name} was not wiped: what etcd has there must be saved on this machine first, and that failed.`,
  );
  return null;
}

async function explainFailedWipe(
  context: RestoreStepContext,
  { controlPlane }: WipeStep,
  { nodes, orders }: RestoreObservation,
  advise: Advise,
): Promise<void> {
  if ((orders.wipes.get(controlPlane.address) ?? 0) < context.observation.now) return;
  const name = nodeName(controlPlane);
  const isBack = nodes.some((node) => node.address === controlPlane.address && getFreshEtcdStatus(node) !== null);
  await context.work.guide.notify(
    'info',
    ...(isBack
      ? [
          `The kernel log of ${name} shows why, but ends with the restart. Follow it in another terminal during the next try:`,
          toDirectLookLine(advise, controlPlane, 'dmesg', '--follow'),
        ]
      : [`If ${name} did not restart, it could not wipe its disk: switch it off and on.`]),
  );
}

async function wipeEtcd(context: RestoreStepContext, step: WipeStep, advise: Advise): StepResult {
  const progress = await wipeControlPlanes(context, step);
  if (progress) return progress;
  const latest = await context.reader.observe();
  if (canContinueAfterFailedWipe(latest, context.memory)) return { ...context.memory, confirmedWipes: null };
  await explainFailedWipe(context, step, latest, advise);
  return null;
}

async function recoverEtcd(
  context: RestoreStepContext,
  { controlPlane, saved }: RestoreStepOfKind<'recover'>,
): StepResult {
  const { work, observation, memory, reader } = context;
  const snapshot = saved ? await openSavedSnapshot(context, saved.file) : context.snapshot;
  if (!snapshot) return null;
  const { file, isCopy } = snapshot;
  const failures = describeFailedRestores(observation);
  if (failures.length > 0) await work.guide.notify('info', ...failures);
  const request = { kind: 'restore etcd', address: controlPlane.address, file, isCopy } as const;
  if (await confirmAndApplyChange(work, request, `the restore on ${nodeName(controlPlane)}`)) {
    return { ...memory, confirmedWipes: null, isRestored: true };
  }
  const retry = findRestoreRetryReason(await reader.observe(), controlPlane, observation.now);
  if (retry !== null) await work.guide.notify('info', retry);
  return retry === null ? null : memory;
}

export async function runRestoreStep(
  context: RestoreStepContext,
  step: Exclude<RestoreStep, RestoreOutcome>,
  advise: Advise,
): StepResult {
  const { work, observation, memory, reader, signal } = context;
  switch (step.kind) {
    case 'give up':
    case 'accept':
    case 'choose': {
      const answered = await askRestoreQuestion(context, step, advise);
      if (answered) reader.answers.write(answered, Date.now());
      // A new question means that the cluster is no longer as the user saw it.
      return answered && { ...answered, confirmedWipes: null };
    }
    case 'wait':
      await work.guide.announce(describeRestoreWait(step));
      await abortableDelay(pollIntervalMs, signal);
      return memory;
    case 'save':
      return saveEtcdData(context, step, advise);
    case 'measure':
      await work.guide.announce(`checking what else a wipe deletes on ${joinNodeNames(step.controlPlanes)}`);
      return reader.measure(observation, memory, step.controlPlanes);
    case 'wipe':
      return wipeEtcd(context, step, advise);
    case 'recover':
      return recoverEtcd(context, step);
    case 'advise':
      await work.guide.notify('info', ...formatJoinAdvice(advise, observation, step, work.guide.place));
      return {
        ...memory,
        reportedProblems: [...memory.reportedProblems, { address: step.controlPlane.address, problem: step.problem }],
      };
    case 'restart kubelet': {
      await work.guide.notify('info', ...describeKubeletRestarts(step));
      const subject = `the kubelet of ${nodeName(step.controlPlane)}`;
      const targets = [{ address: step.controlPlane.address, service: 'kubelet' }];
      if (await confirmAndApplyChange(work, { kind: 'service', verb: 'restart', targets }, subject)) return memory;
      await work.guide.notify('failed', 'etcd is restored, but some kubelets still need a restart.');
      return null;
    }
  }
}
