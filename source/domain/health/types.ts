import { andMore } from '../words.ts';

/** Where to look if a check has not passed. Addresses are as passed to `-n`. */
export type LookAt =
  | { readonly kind: 'log'; readonly address: string; readonly service: string }
  | { readonly kind: 'service'; readonly address: string; readonly service: string }
  | { readonly kind: 'node'; readonly address: string }
  | { readonly kind: 'etcd' };

/** `not allowed`: the talosconfig's role may not read it. Anything that could not be read never passes. */
export type HealthState = 'passed' | 'warning' | 'not allowed' | 'reading' | 'failed';

export interface HealthFinding {
  readonly state: 'failed' | 'warning' | 'not allowed';
  /** One line, with the node's name if it is about a node. */
  readonly reason: string;
  /** null if no page shows more. */
  readonly lookAt: LookAt | null;
  /** How to fix it; null if investigating comes first. */
  readonly remedy: string | null;
}

export interface HealthCheck {
  /** Unique within a list of checks. */
  readonly id: string;
  readonly title: string;
  readonly state: HealthState;
  /** One line: the result, what is being read, or the first finding. */
  readonly summary: string;
  readonly findings: readonly HealthFinding[];
}

const byGravity: readonly HealthState[] = ['passed', 'warning', 'not allowed', 'reading', 'failed'];

/** The most severe state; `passed` if the list is empty. */
export function gravest(states: readonly HealthState[]): HealthState {
  return states.reduce<HealthState>(
    (worst, state) => (byGravity.indexOf(state) > byGravity.indexOf(worst) ? state : worst),
    'passed',
  );
}

export function healthFinding(
  state: HealthFinding['state'],
  reason: string,
  lookAt: LookAt | null = null,
  remedy: string | null = null,
): HealthFinding {
  return { state, reason, lookAt, remedy };
}

interface Outcome {
  readonly id: string;
  readonly title: string;
  /** The summary if nothing was found. */
  readonly passed: string;
  readonly findings: readonly HealthFinding[];
  /** What is being read; null if nothing is. */
  readonly reading: string | null;
}

/** Report a failure at once, even if other data is still being read. */
export function concludeCheck({ id, title, passed, findings, reading }: Outcome): HealthCheck {
  const states = [...findings.map(({ state }) => state), ...(reading === null ? [] : ['reading' as const])];
  const state = gravest(states);
  const first = findings.find((one) => one.state === state);
  const found = first && first.reason + andMore(findings.length - 1, ', ');
  return { id, title, state, summary: found ?? (state === 'reading' ? (reading ?? '') : passed), findings };
}

/**
 * The last step of `talosctl health`. If any node is cordoned, it waits until the timeout (docs/dev/talos.md, "Health").
 */
export const schedulableStep = 'all k8s nodes to report schedulable';

/** One line of `talosctl health`. */
export interface HealthStep {
  /** E.g. "etcd to be healthy". */
  readonly name: string;
  readonly state: 'waiting' | 'passed' | 'failed';
  /** talosctl's last message if it is waiting or failed; null if there is none. */
  readonly message: string | null;
}

export interface HealthReport {
  readonly steps: readonly HealthStep[];
  /** False while it is running. */
  readonly isOver: boolean;
  /** Why it ended, if no step failed, e.g. "no response within 75 s"; otherwise null. */
  readonly problem: string | null;
}
