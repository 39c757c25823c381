import type { PowerPlan, PowerRequest } from '../../domain/power/types.ts';
import type { PlanSurvey } from '../../domain/preflight/survey.ts';
import type { Engine } from '../../program/engine.ts';
import { stretchDeadline } from '../../state/fully-read.ts';
import type { PowerSource } from '../../ui/core/data-sources.ts';

/** The timeout is long because a configuration folder may be rendered by external programs. */
const planTimeoutMs = 120_000;

/**
 * Resolves with the plan once all of its inputs have been read, or after a timeout.
 * @param isRead - returns true once the survey has the data that the checks themselves do not wait for
 */
export function waitForPlan(
  engine: Pick<Engine, 'store' | 'surveyStore'>,
  power: Pick<PowerSource, 'plan'>,
  request: PowerRequest,
  isRead: (survey: PlanSurvey) => boolean,
): Promise<PowerPlan> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => end(), stretchDeadline(engine.store, planTimeoutMs)());
    const stops = [engine.surveyStore.subscribe(check), engine.store.subscribe(check)];
    function end(): void {
      clearTimeout(timer);
      for (const stop of stops) stop();
      resolve(power.plan(request));
    }
    function check(): void {
      if (!isRead(engine.surveyStore.getState())) return;
      if (power.plan(request).checks.every(({ status }) => status !== 'reading')) end();
    }
    check();
  });
}
