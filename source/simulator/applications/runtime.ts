import type { NodeState, World } from '../cluster/world-state.ts';
import type { LogGenerator } from '../logs/log-texts.ts';
import { getBusySeconds } from '../meters/load.ts';
import { tupprId } from '../other-upgrader/state.ts';
import { pickBySeed, seededHex, seededRandom } from '../seeded-random.ts';
import { minuteMs, secondMs } from '../units.ts';
import { isTiedToNode } from './schedule.ts';
import type { ApplicationPod, SimulatedApplication } from './types.ts';

export const getApplicationPid = ({ serial }: ApplicationPod): number => 7000 + 61 * serial;

const loadCurve = { load: 0.1, bootedAt: 0, average: 0.186 } as const;

/** Returns the processor time that the pod has used since its node booted. */
export function getPodCpuSeconds(
  { application, from, to }: ApplicationPod,
  { bootedAt }: NodeState,
  now: number,
): number {
  const start = Math.max(from, bootedAt);
  const end = Math.min(to, now);
  if (end <= start) return 0;
  const busy = getBusySeconds({ ...loadCurve, address: application.id }, start, end);
  return (busy / loadCurve.average) * (application.millicores / 1000);
}

export const getPodMemoryBytes = ({ application, serial }: ApplicationPod, now: number): number =>
  Math.round(application.megabytes * 2 ** 20 * (1 + 0.1 * Math.sin(now / (11 * minuteMs) + serial)));

const hasNewTalosVersion = ({ scenario }: World, { node }: NodeState): boolean =>
  node.talosVersion !== scenario.nodes.find(({ address }) => address === node.address)?.talosVersion;

const doApplicationsCrash = (world: World, state: NodeState): boolean =>
  state.has('upgrade-crashes-apps') && hasNewTalosVersion(world, state);

/** `container` belongs to a pod that every practice cluster has. */
export function isSystemPodCrashing(world: World, state: NodeState, container: string): boolean {
  // In a cluster without applications, web stands in for them.
  if (container === 'web') return doApplicationsCrash(world, state);
  return container === 'flannel' && state.has('upgrade-breaks-network') && hasNewTalosVersion(world, state);
}

/** These faults each crash one application of the homelab. */
const faultsByApplication: Readonly<Record<string, 'app-volume-full' | 'app-out-of-memory'>> = {
  'data/postgres': 'app-volume-full',
  'media/immich': 'app-out-of-memory',
};

export function findOwnFault({ id }: SimulatedApplication, has: NodeState['has']) {
  const fault = faultsByApplication[id];
  return fault && has(fault) ? fault : null;
}

/** `upgrade-crashes-apps` spares pods that cannot move, so the node looks healthy until the next drain sends others. */
export function doesApplicationCrash(
  application: SimulatedApplication,
  has: NodeState['has'],
  isUpgraded: () => boolean,
): boolean {
  if (application.id === tupprId || application.defect) return false;
  if (findOwnFault(application, has)) return true;
  if (!isTiedToNode(application)) return !application.needs && has('upgrade-crashes-apps') && isUpgraded();
  if (application.updatedAt !== undefined || has('tied-app-crashes')) return true;
  return has('upgrade-crashes-tied-app') && isUpgraded();
}

export const isPodCrashing = (world: World, state: NodeState, { application }: ApplicationPod): boolean =>
  doesApplicationCrash(application, state.has, () => hasNewTalosVersion(world, state));

/** The kubelet's back-off doubles from 10 s up to five minutes. */
const backOffsMs = [10, 20, 40, 80, 160].map((seconds) => seconds * secondMs);
const maxBackOffMs = 5 * minuteMs;

/** For a container that has crashed at every start since that time. */
export function getCrashLoop(since: number, now: number) {
  let crashedAt = since;
  for (const [index, backOffMs] of backOffsMs.entries()) {
    if (crashedAt + backOffMs > now) return { restarts: index + 1, crashedAt, backOffMs };
    crashedAt += backOffMs;
  }
  const more = Math.floor((now - crashedAt) / maxBackOffMs);
  return {
    restarts: backOffsMs.length + 1 + more,
    crashedAt: crashedAt + more * maxBackOffMs,
    backOffMs: maxBackOffMs,
  };
}

export function getPodCrashLoop({ now }: World, state: NodeState, { from }: Pick<ApplicationPod, 'from'>) {
  const since = Math.max(from, state.bootFinishedAt ?? state.bootedAt);
  return { since, ...getCrashLoop(since, now) };
}

const crashLog = ['@ FATAL cannot open a socket: operation not permitted'];

const fullVolumeLog = ['@ FATAL:  could not write to file "pg_wal/xlogtemp.31": No space left on device'];

export function createApplicationLog(
  { application, from }: ApplicationPod,
  state: NodeState,
  hasExited: boolean,
): LogGenerator {
  const fault = findOwnFault(application, state.has);
  // The kernel gives no warning before it kills.
  const isCrashing = hasExited && fault !== 'app-out-of-memory';
  const lastWords = fault === 'app-volume-full' ? fullVolumeLog : crashLog;
  const every = (isCrashing ? 3 : 20) * secondMs;
  return {
    every,
    spread: every,
    since: from,
    text: (_, at, chance) =>
      pickBySeed(isCrashing ? lastWords : application.log, chance)
        .replaceAll('#', (_mark, offset: number) => String(2 + (seededRandom(chance, offset) % 98)))
        .replace('@', new Date(at).toISOString()),
  };
}

export function getContainerHash({ node }: NodeState, pod: string): string {
  const parts = [1, 2].map((part) => seededHex(node.nodeId, pod, part));
  return parts.join('').slice(0, 12);
}

export const getPodUid = ({ serial }: ApplicationPod): string => `practice-${serial}`;
