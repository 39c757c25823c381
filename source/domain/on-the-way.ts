import { bootTime, timeSince } from './age.ts';
import { isDown, serviceReason } from './health.ts';
import { lastValue } from './loaded.ts';
import type { NodeRecord, Service } from './node.ts';

/** Stages of a machine that is changing its state, by whoever started that. */
const stages = ['upgrading', 'rebooting', 'installing', 'booting', 'shutting down', 'resetting'];

export function isOnTheWay(stage: string): boolean {
  return stages.includes(stage);
}

/** A boot takes at most this long, unless something is wrong. In ms. */
export const freshBoot = 5 * 60_000;

/** The remedy for a stuck machine. */
export const notByWaiting = 'waiting does not help; fix the cause, or continue if this is the fix';

/** Others may only wait for this one. */
const waitsForOthers = ({ message }: Service): boolean => message.includes('for service "');

/**
 * When the machine booted, by our clock; its oldest service tells it if the machine's status does not. If that was not read, it is
 * unknown: a health check of a service is no boot.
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
 * Why a machine never gets beyond `booting`, e.g. "booting for 1 h: ext-iscsid waiting: …"; null if it still may. Talos
 * accepts a reboot, an upgrade and a new configuration then: they are the cure (`sequenceTakeOver` in its source).
 */
export function stuckOf(node: NodeRecord, now: number): string | null {
  const status = lastValue(node.facts.machineStatus);
  const since = bootedAt(node);
  if (status?.stage !== 'booting' || since === null || now - since < freshBoot) return null;
  const down = (lastValue(node.facts.services) ?? []).filter(isDown);
  const cause = down.find((service) => !waitsForOthers(service)) ?? down[0];
  const conditions = status.unmetConditions.map(({ reason }) => reason).join(', ');
  const why = cause ? serviceReason(cause) : conditions;
  return `booting for ${timeSince(since, now)}${why === '' ? '' : `: ${why}`}`;
}
