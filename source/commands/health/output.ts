import { talosTuiLine } from '../../domain/base/command-line.ts';
import type { Failure } from '../../domain/base/failure.ts';
import {
  getWorstState,
  type HealthCheck,
  type HealthCheckState,
  type InspectTarget,
} from '../../domain/health/types.ts';
import { exitCodes } from '../../text/errors.ts';
import { statusGlyphs } from '../../views/check-text.ts';
import { formatJson } from '../shared/print.ts';

const glyphByHealthState: Readonly<Record<HealthCheckState, string>> = {
  ...statusGlyphs,
  'not allowed': statusGlyphs.skipped,
  failed: statusGlyphs.blocked,
};

const stateColumnWidth = 'not allowed'.length;

/** Returns the talos-tui command that shows more about a finding. */
function getDetailsCommand(lookAt: InspectTarget, nodeName: (address: string) => string): string {
  if (lookAt.kind === 'etcd') return talosTuiLine('etcd');
  const name = nodeName(lookAt.address);
  if (lookAt.kind === 'log') return talosTuiLine('logs', name, '-s', lookAt.service);
  return lookAt.kind === 'service' ? talosTuiLine('services', name) : talosTuiLine('nodes');
}

/** Each finding appears below its check, with its remedy and the command that shows more. */
export function formatHealthCheck(check: HealthCheck, nodeName: (address: string) => string): readonly string[] {
  const { state, title, summary, findings } = check;
  const before = `${glyphByHealthState[state]} ${state.padEnd(stateColumnWidth)}  `;
  const indent = ' '.repeat(before.length);
  const own = findings.length > 0 || summary === '' ? title : `${title}: ${summary}`;
  const findingLines = findings.flatMap(({ reason, remedy, lookAt }) => [
    `${indent}${reason}`,
    ...(remedy === null ? [] : [`${indent}→ ${remedy}`]),
    ...(lookAt === null ? [] : [`${indent}→ ${getDetailsCommand(lookAt, nodeName)}`]),
  ]);
  return [`${before}${own}`, ...findingLines];
}

export interface HealthOutcome {
  readonly cluster: string;
  readonly context: string;
  /** True if at least one node has responded. */
  readonly isAnswered: boolean;
  readonly talos: readonly HealthCheck[];
  /** Null if `talosctl health` was skipped. */
  readonly talosctl: {
    /** The control plane that `talosctl health` ran on, or null if it did not run. */
    readonly node: string | null;
    readonly steps: readonly HealthCheck[];
    readonly error: Failure | null;
  } | null;
}

function getOverallState({ talos, talosctl }: HealthOutcome): HealthCheckState {
  const state = getWorstState([...talos, ...(talosctl?.steps ?? [])].map((check) => check.state));
  // A check that is still `reading` has timed out, so it counts as failed.
  return state === 'reading' || talosctl?.error ? 'failed' : state;
}

export function healthExitCode(outcome: HealthOutcome): number {
  if (!outcome.isAnswered) return exitCodes.nothingRead;
  return getOverallState(outcome) === 'failed' ? exitCodes.notHealthy : exitCodes.healthy;
}

/** Returns a summary such as "1 failed, 2 to check, 22 passed". */
export function healthSummary({ talos, talosctl }: HealthOutcome): string {
  const checks = [...talos, ...(talosctl?.steps ?? [])];
  const count = (state: HealthCheckState, label: string): string[] => {
    const number = checks.filter((check) => check.state === state).length;
    return number === 0 ? [] : [`${number} ${label}`];
  };
  return [
    ...count('failed', 'failed'),
    ...count('reading', 'timed out'),
    ...count('warning', 'to check'),
    ...count('not allowed', 'not allowed'),
    ...count('passed', 'passed'),
  ].join(', ');
}

/** The fields are listed in docs/dev/json.md. */
export function formatHealthJson(outcome: HealthOutcome): string {
  const { cluster, context, talos, talosctl } = outcome;
  return formatJson({ cluster: { name: cluster, context }, verdict: getOverallState(outcome), talos, talosctl });
}
