import { type Advise, lookWithTalosTui } from '../../domain/advice/steps.ts';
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

/** talosctl names a step for what it waits for. JSON keeps those names. */
const titlesByStep: ReadonlyMap<string, string> = new Map([
  ['etcd to be healthy', 'etcd is healthy'],
  ['etcd members to be consistent across nodes', 'all nodes list the same etcd members'],
  ['etcd members to be control plane nodes', 'etcd members are control planes'],
  ['apid to be ready', 'apid is ready'],
  ['all nodes memory sizes', 'nodes have enough memory'],
  ['all nodes disk sizes', 'disks are large enough'],
  ['kubelet to be healthy', 'kubelets are healthy'],
  ['all nodes to finish boot sequence', 'nodes have booted'],
  ['all k8s nodes to report', 'nodes are registered in Kubernetes'],
  ['all control plane static pods to be running', 'control plane static pods are running'],
  ['all control plane components to be ready', 'control plane components are ready'],
  ['all k8s nodes to report ready', 'nodes are Ready'],
  ['kube-proxy to report ready', 'kube-proxy is ready'],
  ['coredns to report ready', 'coredns is ready'],
  ['all k8s nodes to report schedulable', 'nodes are schedulable'],
]);

const stateColumnWidth = 'not allowed'.length;

/** Returns the talos-tui command that shows more about a finding. */
function getDetailsCommand(lookAt: InspectTarget, nodeName: (address: string) => string, advise: Advise): string {
  if (lookAt.kind === 'etcd') return advise(lookWithTalosTui('etcd'));
  const name = nodeName(lookAt.address);
  if (lookAt.kind === 'log') return advise(lookWithTalosTui('logs', name, '-s', lookAt.service));
  return lookAt.kind === 'service' ? advise(lookWithTalosTui('services', name)) : advise(lookWithTalosTui('nodes'));
}

/** Each finding appears below its check, with its remedy and the command that shows more. */
export function formatHealthCheck(
  check: HealthCheck,
  nodeName: (address: string) => string,
  advise: Advise,
): readonly string[] {
  const { state, summary, findings } = check;
  const title = titlesByStep.get(check.id) ?? check.title;
  const before = `${glyphByHealthState[state]} ${state.padEnd(stateColumnWidth)}  `;
  const indent = ' '.repeat(before.length);
  const own = findings.length > 0 || summary === '' ? title : `${title}: ${summary}`;
  const findingLines = findings.flatMap(({ reason, remedy, lookAt }) => [
    `${indent}${reason}`,
    ...(remedy === null ? [] : [`${indent}→ ${remedy}`]),
    ...(lookAt === null ? [] : [`${indent}→ ${getDetailsCommand(lookAt, nodeName, advise)}`]),
  ]);
  return [`${before}${own}`, ...findingLines];
}

export interface HealthOutcome {
  readonly cluster: string;
  readonly context: string;
  /** True if at least one node has responded. */
  readonly isAnswered: boolean;
  /** What was left out on purpose. */
  readonly notChecked: readonly string[];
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

/** The fields are listed in docs/json-fields.md. */
export function formatHealthJson(outcome: HealthOutcome): string {
  const { cluster, context, notChecked, talos, talosctl } = outcome;
  return formatJson({
    cluster: { name: cluster, context },
    verdict: getOverallState(outcome),
    notChecked,
    talos,
    talosctl,
  });
}
