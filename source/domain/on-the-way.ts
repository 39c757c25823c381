import { bootTime, timeSince } from './age.ts';
import { isDown, serviceReason } from './health.ts';
import { lastValue } from './loaded.ts';
import type { NodeRecord, Service } from './node.ts';

/** In these stages a machine is changing its state, regardless of who started the change. */
const stages = ['upgrading', 'rebooting', 'installing', 'booting', 'shutting down', 'resetting'];

export function isTransitionalStage(stage: string): boolean {
  return stages.includes(stage);
}

/** A boot takes at most this long, unless something is wrong. */
export const freshBoot = 5 * 60_000;

export const notByWaiting = 'waiting does not help; fix the cause, or continue if this is the fix';

/** A service that only waits for another one is not the cause of a stuck boot. */
const waitsForOthers = ({ message }: Service): boolean => message.includes('for service "');

/**
 * Returns the boot time by this computer's clock, falling back to the oldest service event. It is null until the
 * machine's status has been read, because a service's health check could be mistaken for a boot.
 */
export function bootedAt({ facts, clockDifferenceMs }: NodeRecord): number | null {
  const status = lastValue(facts.machineStatus);
  if (status === null) return null;
  const at = bootTime(status.bootMarker);
  if (at !== null) return at - clockDifferenceMs;
  const changes = (lastValue(facts.services) ?? []).flatMap(({ changedAt }) => changedAt ?? []);
  return changes.length === 0 ? null : Math.min(...changes);
}

/**
 * Returns e.g. "booting for 1 h: ext-iscsid waiting: …", or null if the boot may still finish. A stuck machine still
 * accepts a reboot, an upgrade or a new configuration, which may fix it (`sequenceTakeOver` in Talos).
 */
export function explainStuckBoot(node: NodeRecord, now: number): string | null {
  const status = lastValue(node.facts.machineStatus);
  const since = bootedAt(node);
  if (status?.stage !== 'booting' || since === null || now - since < freshBoot) return null;
  const down = (lastValue(node.facts.services) ?? []).filter(isDown);
  const cause = down.find((service) => !waitsForOthers(service)) ?? down[0];
  const conditions = status.unmetConditions.map(({ reason }) => reason).join(', ');
  const detail = cause ? serviceReason(cause) : conditions;
  return `booting for ${timeSince(since, now)}${detail === '' ? '' : `: ${detail}`}`;
}
