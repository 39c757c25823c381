import { type AdviceStep, lookWithKubectl, lookWithTalosTui } from '../advice/steps.ts';
import { formatNameList } from '../base/count-text.ts';
import { minuteMs, secondMs } from '../base/duration.ts';
import { getLastValue } from '../base/loaded.ts';
import { getKubernetesName } from '../cluster/inventory/kubernetes-nodes.ts';
import { isUnresponsive, type NodeRecord } from '../cluster/nodes/node.ts';
import { getTalosVersion } from '../cluster/nodes/node-facts.ts';
import { getBootTime } from '../cluster/status/transitions.ts';
import { type NodeObstacles, namesVersion, type Upgrader } from './controller.ts';

/** Why a controller's upgrade makes no progress. */
export interface UpgradeHold {
  readonly kind: 'budget' | 'job' | 'health check' | 'no progress';
  /** The node that it is stuck on, if any. */
  readonly address: string | null;
  /** It omits that node's name. */
  readonly text: string;
  readonly next: string;
  readonly steps: readonly AdviceStep[];
  readonly since: number;
  readonly evidence: readonly { readonly label: string; readonly text: string }[];
}

/** A budget that waits for a pod, or for an operator such as Longhorn, often needs minutes. talosctl gives up after five. */
const budgetLimitsMs = { permanent: 90 * secondMs, other: 4 * minuteMs };

/**
 * tuppr reports its health checks only once they have failed, by default after ten minutes, and then stays in that
 * phase. Its Job may take half an hour.
 */
const phaseLimitsMs = { checking: 2 * minuteMs, waiting: 15 * minuteMs, working: 45 * minuteMs };

type HoldDraft = Pick<UpgradeHold, 'kind' | 'text' | 'next'> & Partial<UpgradeHold>;

function findBudgetHold(
  { program, progress }: Upgrader,
  obstacles: NodeObstacles,
  address: string,
  now: number,
): HoldDraft | null {
  const since = progress.drainingSince ?? obstacles.cordonedAt;
  if (since === null) return null;
  const late = obstacles.blocked.filter(
    ({ isPermanent }) => now - since >= budgetLimitsMs[isPermanent ? 'permanent' : 'other'],
  );
  const [first] = late;
  if (!first) return null;
  const budgets = formatNameList([...new Set(late.map(({ budget }) => budget))]);
  const advice = first.isPermanent
    ? 'The budget wants all of its pods, so waiting does not help. Add a replica or relax the budget.'
    : 'The budget allows no eviction now. Find out why its other pods are not ready, or what its operator waits for.';
  return {
    kind: 'budget',
    text: `disruption budget ${budgets} blocks ${program}'s drain`,
    // Only a plan reads the pod's volumes and its storage system, so only a plan may offer to stop it.
    next: `${advice} The dry run of a drain checks the pod and its data.`,
    steps: [
      lookWithKubectl('get', 'poddisruptionbudgets', '-n', first.budget.split('/')[0] ?? ''),
      lookWithTalosTui('drain', address, '--dry-run'),
    ],
    since,
    evidence: [{ label: 'keeps', text: formatNameList(late.map(({ pod }) => pod)) }],
  };
}

/** A Job often fails only because its connection went down with the node, which then comes back upgraded. */
const isLeftOnOldVersion = (node: NodeRecord, upgrader: Upgrader): boolean =>
  !isUnresponsive(node) &&
  getLastValue(node.facts.machineStatus)?.stage === 'running' &&
  !namesVersion(upgrader, getTalosVersion(node));

function findNodeHold(upgrader: Upgrader, node: NodeRecord, now: number): HoldDraft | null {
  const { program, progress } = upgrader;
  const name = getKubernetesName(node);
  const obstacles = upgrader.obstacles.find((candidate) => candidate.node === name);
  const failure = progress.failed.find((failed) => failed.node === name);
  if (!(obstacles || failure) || !isLeftOnOldVersion(node, upgrader)) return null;
  const budget = obstacles && findBudgetHold(upgrader, obstacles, node.address, now);
  const job = obstacles?.failedJob;
  if (!failure && !job) return budget ?? null;
  const evidence = [
    ...(budget?.evidence ?? []),
    ...(failure?.error ? [{ label: program, text: failure.error }] : []),
    ...(job?.lines ?? []).map((text) => ({ label: 'Job log', text })),
  ];
  if (budget) return { ...budget, evidence };
  const error = job?.lines.at(-1) ?? failure?.error;
  return {
    kind: 'job',
    text: `${program}'s upgrade Job failed${error ? `: ${error}` : ''}`,
    next: `The node still runs its old version. ${job?.lines.length ? 'Fix what its last lines name.' : `The log of the Job cannot be read, so read that of ${program}.`}${failure ? ` ${program} has given up, and starts again when its object changes.` : ''}`,
    evidence,
  };
}

function findClusterHold({ program, progress }: Upgrader, nodes: readonly NodeRecord[], now: number): HoldDraft | null {
  const { phase, message, healthChecks, completed } = progress;
  if (phase === 'idle') return null;
  const done = nodes.filter((node) => completed.includes(getKubernetesName(node) ?? ''));
  const since = done.reduce((latest, node) => Math.max(latest, getBootTime(node) ?? 0), progress.since);
  if (phase !== 'failed' && now - since < phaseLimitsMs[phase]) return null;
  const evidence = message === '' ? [] : [{ label: program, text: message }];
  if (phase === 'checking' && healthChecks.length > 0) {
    return {
      kind: 'health check',
      text: `${program}'s upgrade waits for ${healthChecks.length > 1 ? 'one of these health checks' : 'a health check'}: ${formatNameList(healthChecks)}`,
      next: `${program} goes on as soon as all checks pass. Fix what they test, or correct them in Git.`,
      since,
      evidence,
    };
  }
  return {
    kind: 'no progress',
    text: `${program}'s upgrade ${phase === 'failed' ? 'has failed' : 'makes no progress'}${message === '' ? '' : `: ${message}`}`,
    next: `Read the log of ${program}.`,
    since,
  };
}

export function findUpgradeHold(upgrader: Upgrader, nodes: readonly NodeRecord[], now: number): UpgradeHold | null {
  const [ofNode] = nodes.flatMap((node) => {
    const hold = findNodeHold(upgrader, node, now);
    return hold ? { ...hold, address: node.address } : [];
  });
  const hold = ofNode ?? findClusterHold(upgrader, nodes, now);
  const [name = '', namespace] = upgrader.name.split('/').reverse();
  const look = lookWithKubectl('describe', upgrader.kind.toLowerCase(), name, ...(namespace ? ['-n', namespace] : []));
  return hold && { address: null, steps: [look], since: upgrader.progress.since, evidence: [], ...hold };
}
