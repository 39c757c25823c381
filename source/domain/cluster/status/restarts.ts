import { minuteMs } from '../../base/duration.ts';
import type { TalosService } from '../nodes/node.ts';
import { hasServiceFailed } from './health.ts';

/** A service that has run this long is unhealthy for another reason than its last crash. */
const maxRestartMs = minuteMs;

const hasCrashed = (service: TalosService): boolean => service.state === 'Waiting' && hasServiceFailed(service);

/** Talos lists only a service's last event, so each restart hides the crash. This keeps it until the service recovers. */
export function withOngoingCrashes(
  before: readonly TalosService[],
  services: readonly TalosService[],
  now: number,
): readonly TalosService[] {
  return services.map(({ crash: _, ...service }) => {
    const crash = before.find(({ id }) => id === service.id)?.crash;
    const { state, health, message, changedAt } = service;
    if (hasCrashed(service)) return { ...service, crash: { message, since: crash?.since ?? changedAt } };
    const isRestarting = state === 'Running' && health === 'Fail' && now - (changedAt ?? 0) < maxRestartMs;
    return crash && isRestarting ? { ...service, crash } : service;
  });
}
