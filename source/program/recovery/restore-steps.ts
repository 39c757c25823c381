import { getFreshEtcdStatus } from '../../domain/etcd.ts';
import type { MessageLine } from '../../domain/lines.ts';
import { joinNodeNames, nodeName } from '../../domain/node.ts';
import { hasDedicatedEtcdVolume } from '../../domain/recovery/planes.ts';
import {
  type RestoreObservation,
  type RestoreOutcome,
  type RestoreProgress,
  type RestoreQuestion,
  type RestoreStep,
  type WipeStep,
  withAnswer,
} from '../../domain/recovery/restore-state.ts';
import {
  confirmationByRisk,
  describeRestoreWait,
  directTalosctlLine,
  explainWipe,
  findRestoreRetryReason,
  joinAdviceLines,
  kubeletRestartLines,
  restoreQuestionLines,
  saveFailedLines,
} from '../../domain/recovery/restore-words.ts';
import { describeWipeLosses } from '../../domain/recovery/wipe-loss.ts';
import { abortableDelay } from '../../state/pause.ts';
import { takeFrom } from './back-up.ts';
import { change } from './change.ts';
import type { RestoreReader } from './restore-reader.ts';
import { type OpenedSnapshot, openSnapshot, openSnapshots, savingBefore } from './snapshots.ts';
import type { RecoveryWork } from './work.ts';

/* Runs the steps that `nextRestoreStep` chooses. Each returns the updated memory, or null to stop the restore. */

export interface RestoreTools {
  readonly observation: RestoreObservation;
  readonly work: RecoveryWork;
  readonly reader: RestoreReader;
  readonly memory: RestoreProgress;
  /** This is the snapshot that the user named. */
  readonly snapshot: OpenedSnapshot;
  readonly signal: AbortSignal;
}

type StepOfKind<Kind extends RestoreStep['kind']> = Extract<RestoreStep, { readonly kind: Kind }>;
type Outcome = Promise<RestoreProgress | null>;

const pollIntervalMs = 3000;

async function choose(tools: RestoreTools, question: StepOfKind<'choose'>): Outcome {
  const { work, memory } = tools;
  if ((await work.guide.chooseData()) === 'mine') return withAnswer(memory, question);
  return (await openSaved(tools, question.saved.file)) && withAnswer(memory, question, true);
}

/** An automatically saved snapshot gets the same checks as the one that the user named. */
async function openSaved({ work, signal }: RestoreTools, file: string): Promise<OpenedSnapshot | null> {
  const opened = await openSnapshot(work.engine, work.setup, { typed: file, ageIdentity: null }, signal);
  if (!('problem' in opened)) return opened;
  await work.guide.notify('failed', opened.problem);
  return null;
}

async function askRestoreQuestion(tools: RestoreTools, question: RestoreQuestion): Outcome {
  const { guide } = tools.work;
  await guide.notify('info', ...restoreQuestionLines(tools.observation, question));
  if (question.kind === 'choose') return choose(tools, question);
  if (question.kind === 'accept') await guide.confirm(...confirmationByRisk[question.risk]);
  else await guide.confirm(nodeName(question.plane), 'continue without it');
  return withAnswer(tools.memory, question);
}

async function save(tools: RestoreTools, { plane, canAsk }: StepOfKind<'save'>): Outcome {
  const { work, memory } = tools;
  const name = nodeName(plane);
  const noted = async (isSaved: boolean, lines: readonly MessageLine[]): Outcome => {
    await work.guide.notify(isSaved ? 'done' : 'failed', ...lines);
    return { ...memory, saved: new Map(memory.saved).set(plane.address, isSaved) };
  };
  if (!canAsk) return noted(false, saveFailedLines(plane));
  await work.guide.announce(`saving what etcd has on ${name}`);
  const taken = await takeFrom(
    [plane.address],
    openSnapshots(work.engine, work.setup),
    (message) => void work.guide.notify('warning', message),
    ...savingBefore('wipe', work.setup),
  );
  if ('problem' in taken) return noted(false, saveFailedLines(plane));
  if ('snapshot' in taken) {
    const revision = taken.info?.revision ?? 'unknown';
    return noted(true, [`Saved what etcd has on ${name}, revision ${revision}: ${taken.snapshot.path}`]);
  }
  await work.guide.notify(
    'failed',
    `${name} was not wiped: what etcd has there must be saved on this machine first, and that failed.`,
  );
  return null;
}

async function explainFailedWipe(
  tools: RestoreTools,
  { plane }: WipeStep,
  { nodes, orders }: RestoreObservation,
): Promise<void> {
  if ((orders.wipes.get(plane.address) ?? 0) < tools.observation.now) return;
  const name = nodeName(plane);
  const isBack = nodes.some((one) => one.address === plane.address && getFreshEtcdStatus(one) !== null);
  await tools.work.guide.notify(
    'info',
    ...(isBack
      ? [
          `The kernel log of ${name} shows why, but ends with the restart. Follow it in another terminal during the next try:`,
          directTalosctlLine(plane, 'dmesg', '--follow'),
        ]
      : [`If ${name} did not restart, it could not wipe its disk: switch it off and on.`]),
  );
}

async function wipe(tools: RestoreTools, step: WipeStep): Outcome {
  const { work, observation, memory, reader } = tools;
  const { plane, planes, hasLeader } = step;
  const { address } = plane;
  await work.guide.notify(
    'loss',
    ...explainWipe(observation, step),
    ...describeWipeLosses(observation, memory, planes),
  );
  work.guide.doing(`working on the wipe of ${nodeName(plane)}`);
  const unsaved = memory.saved.get(address) === false ? ['nothing of its data was saved'] : [];
  const isApart = hasDedicatedEtcdVolume(observation, plane) === true;
  const request = { kind: 'wipe etcd', address, isApart, isCorrupt: hasLeader } as const;
  if (await change({ ...work, warnings: [...unsaved, ...work.warnings] }, request)) return memory;
  await explainFailedWipe(tools, step, await reader.look());
  return null;
}

async function recover(tools: RestoreTools, { plane, saved }: StepOfKind<'recover'>): Outcome {
  const { work, observation, memory, reader } = tools;
  const snapshot = saved ? await openSaved(tools, saved.file) : tools.snapshot;
  if (!snapshot) return null;
  const { file, isCopy } = snapshot;
  work.guide.doing(`working on the restore on ${nodeName(plane)}`);
  if (await change(work, { kind: 'restore etcd', address: plane.address, file, isCopy })) {
    return { ...memory, isRestored: true };
  }
  const retry = findRestoreRetryReason(await reader.look(), plane, observation.now);
  if (retry !== null) await work.guide.notify('info', retry);
  return retry === null ? null : memory;
}

export async function doRestoreStep(tools: RestoreTools, step: Exclude<RestoreStep, RestoreOutcome>): Outcome {
  const { work, observation, memory, reader, signal } = tools;
  switch (step.kind) {
    case 'give up':
    case 'accept':
    case 'choose': {
      const answered = await askRestoreQuestion(tools, step);
      if (answered) reader.answers.write(answered, Date.now());
      return answered;
    }
    case 'wait':
      await work.guide.announce(describeRestoreWait(step));
      await abortableDelay(pollIntervalMs, signal);
      return memory;
    case 'save':
      return save(tools, step);
    case 'measure':
      await work.guide.announce(`checking what else a wipe deletes on ${joinNodeNames(step.planes)}`);
      return reader.measure(observation, memory, step.planes);
    case 'wipe':
      return wipe(tools, step);
    case 'recover':
      return recover(tools, step);
    case 'advise':
      await work.guide.notify('info', ...joinAdviceLines(observation, step, work.guide.place));
      return {
        ...memory,
        advised: [...memory.advised, { address: step.plane.address, problem: step.problem }],
      };
    case 'restart kubelet': {
      await work.guide.notify('info', ...kubeletRestartLines(step));
      work.guide.doing(`working on the kubelet of ${nodeName(step.plane)}`);
      const targets = [{ address: step.plane.address, service: 'kubelet' }];
      if (await change(work, { kind: 'service', verb: 'restart', targets })) return memory;
      await work.guide.notify('failed', 'etcd is restored, but some kubelets still need a restart.');
      return null;
    }
  }
}
