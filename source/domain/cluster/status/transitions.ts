import { formatTimeSince, parseBootTime } from '../../base/age.ts';
import { minuteMs } from '../../base/duration.ts';
import { getLastList, getLastValue } from '../../base/loaded.ts';
import type { NodeRecord, TalosService } from '../nodes/node.ts';
import { describeServiceProblem, isServiceDown } from './health.ts';

/** In these stages a machine is changing its state, regardless of who started the change. */
const transitionalStages = ['upgrading', 'rebooting', 'installing', 'booting', 'shutting down', 'resetting'];

export function isTransitionalStage(stage: string): boolean {
  return transitionalStages.includes(stage);
}

/** A boot takes at most this long, unless something is wrong. */
export const maxBootDurationMs = 5 * minuteMs;

export const stuckBootRemedy = 'waiting does not help; fix the cause, or continue if this is the fix';

/** A service that only waits for another one is not the cause of a stuck boot. */
const isWaitingForService = ({ message }: TalosService): boolean => message.includes('for service "');

/**
 * Returns the boot time by this computer's clock, falling back to the oldest service event. It is null until the
 * machine's status has been read, because a service's health check could be mistaken for a boot.
 */
export function getBootTime({ facts, clockDifferenceMs }: NodeRecord): number | null {
  const status = getLastValue(facts.machineStatus);
  if (status === null) return null;
  const at = parseBootTime(status.bootMarker);
  if (at !== null) return at - clockDifferenceMs;
  const changes = getLastList(facts.services).flatMap(({ changedAt }) => changedAt ?? []);
  return changes.length === 0 ? null : Math.min(...changes);
}

/**
 * Returns e.g. "booting for 1 h: ext-iscsid waiting: …", or null if the boot may still finish. A stuck machine still
 * accepts a reboot, an upgrade or a new configuration, which may fix it (`sequenceTakeOver` in Talos).
 */
export function explainStuckBoot(node: NodeRecord, now: number): string | null {
  const status = getLastValue(node.facts.machineStatus);
  const since = getBootTime(node);
  if (status?.stage !== 'booting' || since === null || now - since < maxBootDurationMs) return null;
  const down = getLastList(node.facts.services).filter(isServiceDown);
  const cause = down.find((service) => !isWaitingForService(service)) ?? down[0];
  const conditions = status.unmetConditions.map(({ reason }) => reason).join(', ');
  const detail = cause ? describeServiceProblem(cause) : conditions;
  return `booting for ${formatTimeSince(since, now)}${detail === '' ? '' : `: ${detail}`}`;
}

/** Whether Talos says that the node has finished starting. An older problem may still make it unhealthy. */
export const hasFinishedStarting = ({ contact, facts: { machineStatus } }: NodeRecord): boolean =>
  contact.failures === 0 &&
  machineStatus.status === 'ok' &&
  machineStatus.value.stage === 'running' &&
  machineStatus.value.ready;

/** Pods may have a long grace period, but an unmount takes seconds. Talos gives up on its volumes after 5 minutes. */
export const unmountTimeoutMs = 3 * minuteMs;
