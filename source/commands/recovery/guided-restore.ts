import { planesOf } from '../../domain/etcd-members.ts';
import { nodeNames } from '../../domain/node.ts';
import { isEtcdUsable, nextRestore, withSight } from '../../domain/recovery/next-restore.ts';
import {
  isRestoreEnd,
  type RestoreEnd,
  type RestoreMemory,
  type RestoreSight,
  type RestoreStep,
  startMemory,
} from '../../domain/recovery/restore-state.ts';
import { endLines } from '../../domain/recovery/restore-words.ts';
import { counted } from '../../domain/words.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { openRestoreReader } from '../../program/recovery/restore-reader.ts';
import { type OpenedSnapshot, openSnapshot, removeEarlierSaves } from '../../program/recovery/snapshots.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { type RecoveryJob, withJob } from './job.ts';
import { keepTalking } from './keep-talking.ts';
import { doRestoreStep } from './restore-steps.ts';

function exitCodeOf(end: RestoreEnd): number {
  if (end.kind === 'unreachable') return exitCodes.nothingRead;
  const isWhole =
    end.kind === 'quorum returned' ? end.missing.length === 0 : ['has quorum', 'finished'].includes(end.kind);
  return isWhole ? exitCodes.healthy : exitCodes.notHealthy;
}

function introduction({ nodes }: RestoreSight, { lost }: RestoreMemory): readonly string[] {
  const given = planesOf(nodes).silent.filter(({ address }) => lost.includes(address));
  return [
    'etcd is not working: running pods continue, but Kubernetes can change nothing.',
    'The plan: save what each control plane still has, wipe them all, then restore etcd on one of them. The others join it. Nothing is changed before you type a name.',
    ...(given.length === 0 ? [] : [`Continuing without ${nodeNames(given)}, as you confirmed before.`]),
  ];
}

const isQuestion = ({ kind }: RestoreStep): boolean => ['give up', 'accept', 'choose'].includes(kind);

async function tidy({ engine, found, voice }: RecoveryJob, { file }: OpenedSnapshot): Promise<void> {
  const removed = await removeEarlierSaves(engine, found, file);
  if (removed > 0) await voice.say([`Deleted ${counted(removed, 'snapshot')} of earlier restores.`]);
}

/** Does one confirmed step after the other, until etcd is restored. @returns the exit code */
export async function restoreEtcd(
  given: RecoveryJob,
  snapshot: OpenedSnapshot,
  signal: AbortSignal,
): Promise<number> {
  const voice = keepTalking(given.voice);
  signal.addEventListener('abort', voice.stop);
  const job = { ...given, voice };
  const reader = openRestoreReader(job.engine, job.found, snapshot, signal);

  async function look(): Promise<RestoreSight> {
    const seen = await reader.look();
    // The program is ending: nothing more may be done or said.
    return signal.aborted ? new Promise<never>(() => {}) : seen;
  }

  let sight = await look();
  let memory = withSight(startMemory(reader.answers.read(sight.orders, sight.now)), sight);
  let step = nextRestore(sight, memory);
  if (!isRestoreEnd(step) && !isEtcdUsable(sight, memory)) await voice.say(introduction(sight, memory));
  while (!isRestoreEnd(step)) {
    const next = await doRestoreStep({ job, reader, sight, memory, snapshot, signal }, step);
    if (next === null) break;
    memory = next;
    // One question follows the other at once, because what is typed between them is dropped.
    if (!isQuestion(step) || !isQuestion(nextRestore(sight, memory))) {
      if (step.kind !== 'wait') voice.doing('checking the control planes');
      sight = await look();
      memory = withSight(memory, sight);
    }
    step = nextRestore(sight, memory);
  }
  voice.stop();
  if (!isRestoreEnd(step)) {
    await voice.say([job.left]);
    return exitCodes.notHealthy;
  }
  if (isEtcdUsable(sight, memory) && step.kind !== 'leaderless') reader.answers.forget();
  if (step.kind === 'finished') await tidy(job, snapshot);
  await voice.say(endLines(sight, step));
  return exitCodeOf(step);
}

/**
 * `talos-tui etcd restore FILE` on a terminal.
 *
 * @throws AppError `configuration` for wrong usage, and without a talosconfig
 */
export async function runRestore(
  program: ProgramOptions,
  typed: string,
  ageIdentity: string | null,
  shutdown: Shutdown,
): Promise<void> {
  await withJob(program, 'bootstrap', shutdown, async (job) => {
    const { engine, found, voice } = job;
    if (found.settings.jumpHost?.mode === 'remote') {
      const why =
        'the snapshot is on this machine, but talosctl runs on the jump host; use --jump-mode forward';
      await voice.say([`nothing was changed: ${why}`]);
      return exitCodes.notHealthy;
    }
    const ending = new AbortController();
    engine.beforeStop(async () => ending.abort());
    await voice.say(['checking the snapshot']);
    const opened = await openSnapshot(engine, found, { typed, ageIdentity }, ending.signal);
    if ('problem' in opened) {
      await voice.say([`nothing was changed: ${opened.problem}`]);
      return exitCodes.notHealthy;
    }
    if (opened.why !== null) await voice.say([opened.why]);
    return restoreEtcd(job, opened, ending.signal);
  });
}
