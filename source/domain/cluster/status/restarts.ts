import { minuteMs, secondMs } from '../../base/duration.ts';
import type { TalosService } from '../nodes/node.ts';
import { hasServiceFailed } from '../nodes/service-state.ts';

/** A service that has run this long is unhealthy for another reason than its last crash. */
const maxRestartMs = minuteMs;
/** The time of an event is off by a few seconds, so two crashes must be this far apart. */
const minLoopMs = 10 * secondMs;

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
    if (hasCrashed(service)) {
      const since = crash?.since ?? changedAt;
      const isLoop = changedAt !== null && since !== null && changedAt - since >= minLoopMs;
      return { ...service, crash: { message, since, ...(isLoop && { isLoop }) } };
    }
    const isRestarting = state === 'Running' && health !== 'OK' && now - (changedAt ?? 0) < maxRestartMs;
    return crash && isRestarting ? { ...service, crash } : service;
  });
}
