import { formatNameList, pluralize } from '../base/count-text.ts';
import { minuteMs } from '../base/duration.ts';
import { type Failure, isClientSideFailure, isComputerBusy } from '../base/failure.ts';
import { type DoctorCheck, toReadStep } from '../doctor/finding.ts';
import type { ClusterProblem } from './problems.ts';

// A check that cannot read its data may hide any fault. So if that lasts, it is a problem of its own.

/** A check of one node that has failed in every round since it began to. */
export interface FailedCheck extends Pick<DoctorCheck, 'name' | 'command'> {
  readonly node: string;
  readonly error: Failure;
  readonly rounds: number;
  /** When the first and the last of those rounds ended, in ms since the epoch. */
  readonly since: number;
  readonly lastAt: number;
}

export interface RoundOfChecks {
  readonly checks: readonly DoctorCheck[];
  /** When it ended, in ms since the epoch. */
  readonly at: number;
  /** The addresses of the nodes that it has read, and that report no trouble which could explain a failure. */
  readonly fitNodes: ReadonlySet<string>;
}

export const failingChecksKey = 'failing checks';

const minFailedRounds = 3;
/** The doctor's page makes a round every minute. */
const minFailingMs = 5 * minuteMs;

const keepsFailing = ({ rounds, since, lastAt }: FailedCheck): boolean =>
  rounds >= minFailedRounds && lastAt - since >= minFailingMs;

const getCheckId = ({ node, name }: Pick<DoctorCheck, 'node' | 'name'>): string => `${node} ${name}`;

/** A role and a Talos version lack things on purpose, and trouble on this side has its own alarm. */
const shouldHaveWorked = (error: Failure): boolean =>
  !['permission', 'unimplemented', 'cancelled'].includes(error.kind) &&
  !isClientSideFailure(error) &&
  !isComputerBusy(error);

/** Counts a round that has ended. If a node was not fit, its count starts over, but an alarm stays. */
export function countFailedChecks(before: readonly FailedCheck[], round: RoundOfChecks): readonly FailedCheck[] {
  const { checks, at, fitNodes } = round;
  const known = new Map(before.map((check) => [getCheckId(check), check]));
  const failed = checks.flatMap(({ name, command, node, error }) => {
    if (node === undefined || !fitNodes.has(node) || error === null || !shouldHaveWorked(error)) return [];
    const { rounds = 0, since = at } = known.get(getCheckId({ node, name })) ?? {};
    return { name, command, node, error, rounds: rounds + 1, since, lastAt: at };
  });
  return [...failed, ...before.filter((check) => keepsFailing(check) && !fitNodes.has(check.node))];
}

/** A read that works ends its failure at once, without waiting for the end of the round. */
export function withoutWorkingChecks(
  failed: readonly FailedCheck[],
  checks: readonly DoctorCheck[],
): readonly FailedCheck[] {
  if (failed.length === 0) return failed;
  const working = new Set(checks.filter(({ state, error }) => state === 'read' && error === null).map(getCheckId));
  return failed.filter((check) => !working.has(getCheckId(check)));
}

function adviseOn({ kind }: Failure): string {
  if (kind === 'output-limit') return 'Run the command to see what floods its output, and stop that.';
  if (kind === 'parse') return 'Use a talosctl that matches the Talos version, and update talos-tui.';
  if (kind === 'timeout') return 'Check the load of the node and the link to it, and time the command.';
  return 'Run the command to see why it fails.';
}

/** All lasting failures make one problem, because they mostly have one cause. Returns null if there are none. */
export function toFailingChecksProblem(
  failed: readonly FailedCheck[],
  getNodeName: (address: string) => string,
): ClusterProblem | null {
  const lasting = failed.filter(keepsFailing);
  const [first] = lasting;
  if (!first) return null;
  const names = [...new Set(lasting.map(({ name }) => name))];
  const nodes = [...new Set(lasting.map(({ node }) => node))].map(getNodeName);
  const what = names.length === 1 ? `The "${first.name}" check keeps` : `${names.length} checks keep`;
  const short = `${what} failing on ${nodes.length === 1 ? nodes[0] : pluralize(nodes.length, 'node')}`;
  const steps = first.command === '' ? [] : [toReadStep(first)];
  return {
    key: failingChecksKey,
    subject: { kind: 'cluster' },
    severity: 'unknown',
    short,
    text: short,
    since: Math.min(...lasting.map(({ since }) => since)),
    evidence: [
      { label: 'error', text: first.error.message },
      ...(names.length > 1 ? [{ label: 'checks', text: formatNameList(names) }] : []),
      ...(nodes.length > 1 ? [{ label: 'nodes', text: formatNameList(nodes) }] : []),
    ],
    remedy: { next: `${adviseOn(first.error)} Until the read works, a fault may go unseen.`, steps },
    effects: [],
    reasons: [],
    takesDown: { apps: [], data: [] },
    excuse: null,
  };
}
