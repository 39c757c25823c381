import { minuteMs } from '../../domain/base/duration.ts';
import { isClusterFullyRead, stretchInterval } from '../fully-read.ts';
import { abortableDelay, runWithTimeout, waitForState } from '../pause.ts';
import type { ClusterStore } from '../store.ts';
import { createBackgroundPace } from './background-pace.ts';
import type { DoctorController } from './doctor.ts';
import { FindingWatch } from './finding-watch.ts';

/** The feed's polls take the other half of the 16 calls a minute. */
const routineSpacingMs = 7800;
/** After the start and after a refresh, somebody waits for the result. A round that takes longer than this slows down. */
const quickSpacingMs = 500;
const quickDurationMs = 90_000;
/** From the start of one routine round to the next, so that a cluster with little to read is not read more often. */
const minRoundIntervalMs = 4 * minuteMs;
/** The second round takes minutes to reach its last reading, so it must follow the quick one soon. */
const firstRoundIntervalMs = 30_000;
const hurriedPauseMs = minuteMs;
/** The first round leaves the start to the first verdict, but does not wait for a node that hangs. */
const startDelayMs = 1000;
const maxFirstReadMs = 10_000;

export interface DoctorRounds {
  /** Reads everything at once and runs the tests, now and then every minute, while the doctor's page is open. */
  hurry(): void;
  relax(): void;
  stop(): void;
}

/** Reads all that the doctor needs from every node, round after round, and keeps the result in the cluster's state. */
export function startRounds(cluster: ClusterStore, doctor: DoctorController): DoctorRounds {
  let running = new AbortController();
  let isHurried = false;
  let quickUntil = 0;
  const pace = createBackgroundPace(cluster, () =>
    performance.now() < quickUntil ? quickSpacingMs : routineSpacingMs,
  );
  const stopFollowing = doctor.followChanges();
  const watch = new FindingWatch(cluster, doctor, pace);

  async function runHurriedRound(signal: AbortSignal): Promise<void> {
    quickUntil = 0;
    await watch.confirmBy(() => doctor.read(signal, { scansWorkers: true }), signal);
    await abortableDelay(stretchInterval(cluster, hurriedPauseMs), signal);
  }

  async function runRoutineRound(signal: AbortSignal): Promise<void> {
    await pace.awaitCalm(signal);
    const startedAt = performance.now();
    const isQuick = startedAt < quickUntil;
    const nextAt = startedAt + (isQuick ? firstRoundIntervalMs : minRoundIntervalMs);
    if (!signal.aborted) await doctor.read(signal, { pace, scansWorkers: true, skipsUnchanged: !isQuick });
    if (!signal.aborted) quickUntil = 0;
    await abortableDelay(Math.max(routineSpacingMs, nextAt - performance.now()), signal);
  }

  async function keepReading(signal: AbortSignal): Promise<void> {
    if (!isHurried) {
      await runWithTimeout(maxFirstReadMs, signal, (until) => waitForState(cluster, isClusterFullyRead, until));
      await abortableDelay(startDelayMs, signal);
      await pace.awaitCalm(signal);
      quickUntil = performance.now() + quickDurationMs;
    }
    while (!signal.aborted) await (isHurried ? runHurriedRound(signal) : runRoutineRound(signal));
  }

  function restart(): void {
    running.abort();
    running = new AbortController();
    void keepReading(running.signal);
  }

  const unsubscribe = cluster.subscribe(({ refreshed }, before) => {
    if (refreshed !== before.refreshed && !isHurried && performance.now() >= quickUntil) restart();
  });
  restart();
  return {
    hurry() {
      isHurried = true;
      restart();
    },
    relax() {
      isHurried = false;
    },
    stop() {
      running.abort();
      unsubscribe();
      stopFollowing();
      watch.stop();
    },
  };
}
