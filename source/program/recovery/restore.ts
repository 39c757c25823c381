import { pluralize } from '../../domain/base/count-text.ts';
import { groupControlPlanes, hasSingleControlPlane } from '../../domain/cluster/etcd/etcd-members.ts';
import { joinNodeNames } from '../../domain/cluster/nodes/node.ts';
import { describeFinishByHand, type ManualRestoreSnapshot } from '../../domain/recovery/finish-by-hand.ts';
import type { RecoveryPhase, RecoveryResult, RecoveryUi } from '../../domain/recovery/guide.ts';
import { isEtcdUsable, nextRestoreStep, updateRestoreProgress } from '../../domain/recovery/next-restore.ts';
import { describeRestoreOutcome } from '../../domain/recovery/restore-end.ts';
import {
  createRestoreProgress,
  isRestoreOutcome,
  type RestoreObservation,
  type RestoreOutcome,
  type RestoreProgress,
  type RestoreStep,
} from '../../domain/recovery/restore-state.ts';
import {
  acceptsUntestedTalos,
  askToAcceptUntestedTalos,
  createStoppedResult,
  type RecoveryContext,
} from './recovery-context.ts';
import { openRestoreReader } from './restore-reader.ts';
import { runRestoreStep } from './restore-steps.ts';
import {
  type OpenedSnapshot,
  openSnapshot,
  removeSupersededBackups,
  type SnapshotInput,
  toManualRestoreSnapshot,
} from './snapshots.ts';

function toResultKind(end: RestoreOutcome): RecoveryResult['kind'] {
  if (end.kind === 'unreachable') return 'unreachable';
  const isComplete =
    end.kind === 'quorum returned' ? end.missing.length === 0 : ['has quorum', 'finished'].includes(end.kind);
  return isComplete ? 'complete' : 'incomplete';
}

/** Returns null for a step that can occur in any phase. */
function getStepPhase(step: RestoreStep): RecoveryPhase | null {
  switch (step.kind) {
    case 'save':
    case 'wipe':
      return step.kind;
    case 'recover':
      return 'restore';
    case 'advise':
    case 'restart kubelet':
      return 'join';
    case 'wait':
      if (step.what === 'join') return 'join';
      return step.what === 'order' || step.what === 'leader' ? 'restore' : null;
    default:
      return null;
  }
}

function enterPhase(guide: RecoveryUi, step: RestoreStep): void {
  const phase = getStepPhase(step);
  if (phase !== null) guide.phase(phase);
}

function buildRestoreIntroduction(
  { nodes }: RestoreObservation,
  { lost }: RestoreProgress,
  { place }: RecoveryUi,
): readonly string[] {
  const abandoned = groupControlPlanes(nodes).silent.filter(({ address }) => lost.includes(address));
  const plan = hasSingleControlPlane(nodes)
    ? 'save what the control plane still has, wipe it, then restore etcd there.'
    : 'save what each control plane still has, wipe them all, then restore etcd on one of them. The others join it.';
  return [
    'etcd is not working: running pods continue, but Kubernetes can change nothing.',
    // The screen has already shown the plan on the previous page.
    ...(place === 'screen' ? [] : [`The plan: ${plan} Nothing is changed before you type a name.`]),
    ...(abandoned.length === 0 ? [] : [`Continuing without ${joinNodeNames(abandoned)}, as you confirmed before.`]),
  ];
}

const isQuestionStep = ({ kind }: RestoreStep): boolean => ['give up', 'accept', 'choose'].includes(kind);

async function deleteOldBackups({ engine, setup, guide }: RecoveryContext, { file }: OpenedSnapshot): Promise<void> {
  const removed = await removeSupersededBackups(engine, setup, file);
  if (removed > 0) await guide.notify('info', `Deleted ${pluralize(removed, 'snapshot')} of earlier restores.`);
}

/** Decrypts and verifies the snapshot. Returns null if etcd cannot be restored from it. */
export async function prepareRestoreSnapshot(
  { engine, setup, guide }: RecoveryContext,
  named: SnapshotInput,
  signal: AbortSignal,
): Promise<OpenedSnapshot | null> {
  if (setup.settings.jumpHost?.mode === 'remote') {
    const reason = 'the snapshot is on this machine, but talosctl runs on the jump host; use --jump-mode forward';
    await guide.notify('refused', reason);
    return null;
  }
  await guide.announce('checking the snapshot');
  const opened = await openSnapshot(engine, setup, named, signal);
  if ('problem' in opened) {
    await guide.notify('refused', opened.problem);
    return null;
  }
  if (opened.why !== null) await guide.notify('info', opened.why);
  return { ...opened, ageIdentity: named.ageIdentity };
}

function getChosenSnapshot(
  { newestSaved }: RestoreObservation,
  { choice }: RestoreProgress,
  named: OpenedSnapshot,
): ManualRestoreSnapshot {
  if (choice?.takesSaved && newestSaved) return { file: newestSaved.file, isCopy: false, before: [] };
  return toManualRestoreSnapshot(named, named.ageIdentity ?? null);
}

/** Runs one confirmed step at a time until etcd is restored. */
export async function restoreFromSnapshot(
  work: RecoveryContext,
  snapshot: OpenedSnapshot,
  signal: AbortSignal,
): Promise<RecoveryResult> {
  const { guide } = work;
  const reader = openRestoreReader(work.engine, work.setup, snapshot, signal);

  async function observe(): Promise<RestoreObservation> {
    const latest = await reader.observe();
    // Once the user has left, this never resolves, so nothing more is done or printed.
    return signal.aborted ? new Promise<never>(() => {}) : latest;
  }

  let observation = await observe();
  let memory = updateRestoreProgress(
    createRestoreProgress(reader.answers.read(observation.orders, observation.now), acceptsUntestedTalos(work)),
    observation,
  );

  async function chooseStep(): Promise<RestoreStep> {
    const next = nextRestoreStep(observation, memory);
    const isUntested = next.kind === 'blocked' && next.blocker === 'untested';
    if (!isUntested || !(await askToAcceptUntestedTalos(guide, next.controlPlanes))) return next;
    guide.setActivity('checking the control planes');
    observation = await observe();
    memory = updateRestoreProgress({ ...memory, acceptsUntestedTalos: true }, observation);
    return nextRestoreStep(observation, memory);
  }

  let step = await chooseStep();
  if (!isRestoreOutcome(step) && !isEtcdUsable(observation, memory))
    await guide.notify('info', ...buildRestoreIntroduction(observation, memory, guide));
  while (!isRestoreOutcome(step)) {
    enterPhase(guide, step);
    const next = await runRestoreStep(
      { work, reader, observation, memory, snapshot, signal },
      step,
      work.setup.commandLines.formatStep,
    );
    if (next === null) return createStoppedResult(work.left);
    memory = next;
    // The cluster is not read between two questions, because anything typed during that wait would be lost.
    if (!isQuestionStep(step) || !isQuestionStep(nextRestoreStep(observation, memory))) {
      if (step.kind !== 'wait') guide.setActivity('checking the control planes');
      observation = await observe();
      memory = updateRestoreProgress(memory, observation);
    }
    step = await chooseStep();
  }
  if (isEtcdUsable(observation, memory) && step.kind !== 'leaderless') reader.answers.forget();
  if (step.kind === 'finished') await deleteOldBackups(work, snapshot);
  const advise = work.setup.commandLines.formatStep;
  return {
    kind: toResultKind(step),
    lines: [
      ...describeRestoreOutcome(advise, observation, step, guide.place),
      ...describeFinishByHand(advise, observation, step, getChosenSnapshot(observation, memory, snapshot)),
    ],
  };
}
