import { seededRandom } from '../seeded-random.ts';
import type { HealthTimeoutAction, RecordedAction } from './actions.ts';

/** Talos checks a service this often and waits 0.5 s (system/health/settings.go). etcd gets 15 s, so it passes. */
export const healthCheckPeriodMs = 5000;

/** Each machine runs its checks at its own moment. */
export const getHealthRound = (node: string, at: number): number =>
  Math.floor((at + seededRandom(node)) / healthCheckPeriodMs);

const rpcTimeoutError = 'rpc error: code = DeadlineExceeded desc = context deadline exceeded';

/** These were recorded on overloaded machines. */
export const healthTimeoutErrors: Readonly<Record<HealthTimeoutAction['timedOut'], string>> = {
  apid: 'dial tcp 127.0.0.1:50000: i/o timeout',
  containerd: rpcTimeoutError,
  cri: rpcTimeoutError,
  kubelet: 'Get "http://127.0.0.1:10248/healthz": context deadline exceeded',
};

const checkedServices = Object.keys(healthTimeoutErrors) as HealthTimeoutAction['timedOut'][];

/** This is fitted to the recordings: about five failures a minute on a busy endpoint, and one on a node behind it. */
const getStallChance = (load: number): number => Math.min(0.6, 0.22 * load ** 1.5);

/**
 * Returns the checks that time out in one round. A stall hits about two services, for one or two rounds.
 * @param load - the demand for the machine's processor; 1 is all that it has to spare
 */
export function drawHealthTimeouts(node: string, at: number, load: number): readonly HealthTimeoutAction[] {
  const draw = (what: string): number => seededRandom(node, getHealthRound(node, at), what) / 2 ** 32;
  if (draw('stall') >= getStallChance(load)) return [];
  const lasts = healthCheckPeriodMs * (draw('again') < getStallChance(load) ? 2 : 1);
  return checkedServices.filter((id) => draw(id) < 0.5).map((timedOut) => ({ at, node, timedOut, lasts }));
}

export const listHealthTimeouts = (actions: readonly RecordedAction[]): readonly HealthTimeoutAction[] =>
  actions.filter((action) => 'timedOut' in action);

export const listHealthChangeTimes = (timeouts: readonly HealthTimeoutAction[]): readonly number[] =>
  timeouts.flatMap(({ at, lasts }) => [at, at + lasts]);

export const listTimedOutServices = (timeouts: readonly HealthTimeoutAction[], now: number): readonly string[] =>
  timeouts.filter(({ at, lasts }) => at <= now && now < at + lasts).map(({ timedOut }) => timedOut);
