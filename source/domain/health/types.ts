import { andMore } from '../base/count-text.ts';

/** The page to open if a check has not passed. Addresses are as passed to `-n`. */
export type InspectTarget =
  | { readonly kind: 'log'; readonly address: string; readonly service: string }
  | { readonly kind: 'service'; readonly address: string; readonly service: string }
  | { readonly kind: 'node'; readonly address: string }
  | { readonly kind: 'etcd' };

/** `not allowed` means that the talosconfig's role may not read the data. Unread data never passes. */
export type HealthCheckState = 'passed' | 'warning' | 'not allowed' | 'reading' | 'failed';

export interface HealthFinding {
  readonly state: 'failed' | 'warning' | 'not allowed';
  /** The reason is one line, and includes the node's name if it is about a node. */
  readonly reason: string;
  /** Null if no page shows more. */
  readonly lookAt: InspectTarget | null;
  /** Null if the problem must be investigated first. */
  readonly remedy: string | null;
}

export interface HealthCheck {
  /** The ID is unique within a list of checks. */
  readonly id: string;
  readonly title: string;
  readonly state: HealthCheckState;
  /** One line with the result, the pending read or the first finding. */
  readonly summary: string;
  readonly findings: readonly HealthFinding[];
}

const stateSeverityOrder: readonly HealthCheckState[] = ['passed', 'warning', 'not allowed', 'reading', 'failed'];

/** Returns `passed` for an empty list. */
export function getWorstState(states: readonly HealthCheckState[]): HealthCheckState {
  return states.reduce<HealthCheckState>(
    (worst, state) => (stateSeverityOrder.indexOf(state) > stateSeverityOrder.indexOf(worst) ? state : worst),
    'passed',
  );
}

export function healthFinding(
  state: HealthFinding['state'],
  reason: string,
  lookAt: InspectTarget | null = null,
  remedy: string | null = null,
): HealthFinding {
  return { state, reason, lookAt, remedy };
}

interface HealthCheckInput {
  readonly id: string;
  readonly title: string;
  /** The summary to show if there are no findings. */
  readonly passed: string;
  readonly findings: readonly HealthFinding[];
  /** Describes the pending read, or is null if there is none. */
  readonly reading: string | null;
}

/** A failure is reported at once, even if other data is still being read. */
export function createHealthCheck({ id, title, passed, findings, reading }: HealthCheckInput): HealthCheck {
  const states = [...findings.map(({ state }) => state), ...(reading === null ? [] : ['reading' as const])];
  const state = getWorstState(states);
  const first = findings.find((finding) => finding.state === state);
  const summary = first && first.reason + andMore(findings.length - 1, ', ');
  return { id, title, state, summary: summary ?? (state === 'reading' ? (reading ?? '') : passed), findings };
}

/**
 * The last step of `talosctl health`. If any node is cordoned, it waits until the timeout (docs/dev/talos.md, "Health").
 */
export const schedulableStepName = 'all k8s nodes to report schedulable';

/** One line of `talosctl health`. */
export interface HealthStep {
  /** An example is "etcd to be healthy". */
  readonly name: string;
  readonly state: 'waiting' | 'passed' | 'failed';
  /** talosctl's last message for a waiting or failed step, or null if there is none. */
  readonly message: string | null;
}

export interface HealthReport {
  readonly steps: readonly HealthStep[];
  /** False while talosctl is running. */
  readonly isOver: boolean;
  /** The reason why talosctl ended without a failed step, e.g. "no response within 75 s", or else null. */
  readonly problem: string | null;
}
