import type { PowerPlan, PowerRequest } from '../../domain/power/types.ts';
import type { Survey } from '../../domain/preflight/survey.ts';
import type { Engine } from '../../program/engine.ts';
import type { PowerSource } from '../../ui/core/data-sources.ts';

/** A folder of configurations may be rendered by programs of its own. */
const planMs = 120_000;

/**
 * The plan, once everything that it follows from was read, or after a time limit.
 *
 * @param isRead - whether the survey has what the checks do not wait for
 */
export function whenPlanned(
  engine: Pick<Engine, 'store' | 'surveyStore'>,
  power: Pick<PowerSource, 'plan'>,
  request: PowerRequest,
  isRead: (survey: Survey) => boolean,
): Promise<PowerPlan> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => end(), planMs);
    const stops = [engine.surveyStore.subscribe(look), engine.store.subscribe(look)];
    function end(): void {
      clearTimeout(timer);
      for (const stop of stops) stop();
      resolve(power.plan(request));
    }
    function look(): void {
      if (!isRead(engine.surveyStore.getState())) return;
      if (power.plan(request).checks.every(({ status }) => status !== 'reading')) end();
    }
    look();
  });
}
