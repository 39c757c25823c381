import type { FaultName } from '../cluster/fault-catalogue.ts';
import { isFaultActive } from '../cluster/faults.ts';
import type { World } from '../cluster/world-state.ts';
import { toKubernetesTimestamp } from '../storage/workloads.ts';
import { dayMs } from '../units.ts';
import { getMachineReleases } from '../upgrade/releases.ts';
import { doesApplicationCrash } from './runtime.ts';
import { lostFaults } from './schedule.ts';
import type { ApplicationPod, SimulatedApplication } from './types.ts';

/** This is scaled by `pace`. */
export const podStartMs = 2000;

export const getCreationTime = ({ scenario }: World, { createdAt }: SimulatedApplication): number =>
  createdAt ?? scenario.startedAt - 30 * dayMs;

const notReadyFaults: readonly FaultName[] = [
  ...lostFaults,
  ...(['not-ready', 'booting', 'cni-missing', 'image-missing', 'reboot-hangs', 'shutting-down', 'resetting'] as const),
];

function wasPodReady({ scenario, history, actions }: World, pod: ApplicationPod, at: number): boolean {
  const node = scenario.nodes.find(({ hostname }) => hostname === pod.hostname);
  if (!node || at < pod.from + podStartMs * scenario.pace || at >= pod.to) return false;
  const past = history.filter((period) => period.at <= at);
  const has = (name: FaultName): boolean => isFaultActive(past.at(-1)?.faults ?? [], name, node.address);
  if (notReadyFaults.some(has) || (has('rebooting') && has('node-refused'))) return false;
  const isUpgraded = () => getMachineReleases(node, actions, past, at).running.talosVersion !== node.talosVersion;
  return !doesApplicationCrash(pod.application, has, isUpgraded);
}

/** A Deployment is available while it lacks no more ready pods than its strategy allows. */
export function buildAvailableCondition(world: World, application: SimulatedApplication): object {
  const { id, homes, strategy } = application;
  const { applicationPods, history, scenario, now } = world;
  const pods = applicationPods.filter((pod) => pod.application.id === id);
  const mayLack = strategy === 'stops first' ? homes.length : strategy === 'Recreate' ? 0 : homes.length >> 2;
  const wasAvailable = (at: number): boolean =>
    pods.filter((pod) => wasPodReady(world, pod, at)).length >= homes.length - mayLack;
  const isAvailable = wasAvailable(now);
  const changedAt = [
    ...history.map(({ at }) => at),
    ...pods.flatMap(({ from, to }) => [from + podStartMs * scenario.pace, to]),
  ]
    .filter((at) => at >= scenario.startedAt && at <= now)
    .toSorted((a, b) => b - a)
    .find((at) => wasAvailable(at - 1) !== isAvailable);
  return {
    type: 'Available',
    status: isAvailable ? 'True' : 'False',
    reason: isAvailable ? 'MinimumReplicasAvailable' : 'MinimumReplicasUnavailable',
    lastTransitionTime: toKubernetesTimestamp(changedAt ?? getCreationTime(world, application)),
  };
}
