import type { HealthReport, HealthStep } from '../../source/domain/health/types.ts';
import { createHealthProgressParser } from '../../source/talosctl/parse/health.ts';
import { readRecordings } from './recordings.ts';

/** What talosctl has printed in this scenario, as steps; the one it waited for has failed. */
export function recordedSteps(version: string, scenario: string): readonly HealthStep[] {
  const recording = readRecordings(version, scenario).find(({ argv }) => argv[0] === 'health');
  if (!recording) throw new Error(`no health in ${version}/${scenario}`);
  const progress = createHealthProgressParser();
  progress.push(recording.stderr);
  return progress.steps();
}

/** The same as it is told while it runs, and at its end. */
export function recordedReport(version: string, scenario: string, isOver = true): HealthReport {
  const steps = recordedSteps(version, scenario).map((step) =>
    isOver && step.state === 'waiting' ? { ...step, state: 'failed' as const } : step,
  );
  return { steps, isOver, problem: null };
}
