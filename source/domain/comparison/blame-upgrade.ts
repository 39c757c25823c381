import { type AppCheck, estimateFailingSince, hasFailedBefore } from '../apps/app-checks.ts';
import type { Application, AppPod, UpgradeBlame } from '../apps/types.ts';
import { dayMs, hourMs, minuteMs } from '../base/duration.ts';
import { getKubernetesName } from '../cluster/inventory/kubernetes-nodes.ts';
import { isUnresponsive, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { getLastUpgrade, getTalosVersion } from '../cluster/nodes/node-facts.ts';
import type { VersionChange } from '../cluster/nodes/version-change.ts';
import { isNodeCordoned } from '../upgraders/outside-upgrade.ts';
import { compareReplicas } from './compare-workloads.ts';
import type { Workload } from './types.ts';

// Outside a run, the baseline is the timeline's last check of the applications, and the "new" nodes are those whose last
// change of version was an upgrade. docs/dev/comparison.md has the reasons.

export interface BlameInput {
  readonly nodes: readonly NodeRecord[];
  /** Oldest first. */
  readonly checks: readonly AppCheck[];
  readonly now: number;
}

interface UpgradedNode {
  readonly name: string;
  readonly kubernetesName: string;
  readonly change: VersionChange;
}

/** A node's pods are evicted at most this long before its boot. */
const maxDrainMs = 30 * minuteMs;
const maxReplacementMs = minuteMs / 2;
/** What has worked on a version for this long does not fail because of it. */
const maxOnsetMs = 15 * minuteMs;
/** An edit this close to an upgrade explains a failure just as well. */
const sameTimeMs = hourMs;
const bootTimeErrorMs = 10_000;
const maxBaselineAgeMs = 7 * dayMs;

const toWorkload = ({ pods, wanted }: Application): Workload => ({
  wanted,
  pods: pods.map(({ id, node, problem, phase, started }) => ({
    name: id,
    node: node || null,
    problem,
    stage: phase,
    hasStarted: started > 0,
  })),
});

/** Returns the upgraded node that the comparison holds against the application, with the pod that fails. */
function findSuspect(app: Application, upgraded: readonly UpgradedNode[], { nodes }: BlameInput) {
  const away = nodes
    .filter((node) => isUnresponsive(node) || isNodeCordoned(node))
    .map((node) => getKubernetesName(node) ?? '');
  const back = upgraded.filter(({ kubernetesName }) => !away.includes(kubernetesName));
  const [finding] = compareReplicas(
    { baseline: { [app.key]: app.wanted }, away, isDrained: false },
    new Map(back.map(({ kubernetesName, name }) => [kubernetesName, name])),
    { workloads: new Map([[app.key, toWorkload(app)]]), budgets: new Map(), nodes: new Map() },
  );
  if (finding?.verdict !== 'stop') return null;
  const failing = app.pods.filter(({ problem, node }) => problem !== null && !away.includes(node));
  // It fails on the old version too.
  if (failing.some(({ node }) => node !== '' && !back.some(({ kubernetesName }) => kubernetesName === node)))
    return null;
  // A pod that finds no node was evicted for the next boot. That node may have come back without what the pod needs.
  const hasEvicted = ({ node, createdAt }: AppPod, { change }: UpgradedNode): boolean =>
    node === '' && createdAt !== null && createdAt - bootTimeErrorMs < change.at && change.at - createdAt < maxDrainMs;
  // It may also be waiting for a node that is still away.
  for (const node of finding.failsOn || away.length === 0 ? back : []) {
    const pod = failing.find((appPod) =>
      finding.failsOn ? appPod.node === node.kubernetesName : hasEvicted(appPod, node),
    );
    if (pod) return { node, pod };
  }
  return null;
}

/** A drain replaces a pod at once, so a Deployment that was unavailable well before that had failed already. */
const wasDownBeforeDrain = ({ unavailableSince }: Application, { createdAt }: AppPod, change: VersionChange): boolean =>
  createdAt !== null && createdAt < change.at && (unavailableSince ?? createdAt) < createdAt - maxReplacementMs;

/** A Deployment that has been unavailable without a break dates its own failure. */
function isDatedByCluster({ unavailableSince: since, pods }: Application, from: number, to: number, now: number) {
  if (since === undefined || since < from || since > to) return false;
  return now - since > maxOnsetMs || pods.every(({ restarts }) => restarts === 0);
}

function blameApp(app: Application, upgraded: readonly UpgradedNode[], input: BlameInput): UpgradeBlame | null {
  const { nodes, checks, now } = input;
  const suspect = findSuspect(app, upgraded, input);
  if (!suspect) return null;
  const { node, pod } = suspect;
  const { change } = node;
  const times = upgraded.flatMap((upgradedNode) =>
    upgradedNode.change.to === change.to ? upgradedNode.change.at : [],
  );
  const beganAt = Math.min(...times) - maxDrainMs;
  // While there are old nodes, a pod may meet the new version long after its node has.
  const isMixed = nodes.some((record) => getTalosVersion(record) !== change.to);
  const metAt = Math.max(change.at, Math.min(pod.createdAt ?? 0, isMixed ? now : Math.max(...times)));

  const noted = checks.at(-1)?.failing.find(({ key, isBrief }) => key === app.key && !isBrief);
  const since = Math.min(noted?.since ?? now, estimateFailingSince(app, now));
  const before = checks.findLast(({ at, until }) => at < change.at && change.at - until < maxBaselineAgeMs);
  const hasFailedEarlier =
    Math.min(app.unavailableSince ?? now, pod.changedAt ?? now) < beganAt || wasDownBeforeDrain(app, pod, change);
  if (since > metAt + maxOnsetMs || hasFailedEarlier || (before && hasFailedBefore(before, app.key, change.to)))
    return null;

  // An edit after the failure was noted is an attempt to repair it.
  const changedAt = noted?.changedAt ?? app.changedAt ?? 0;
  const wasSeenUp = before !== undefined && changedAt <= before.until;
  if (!wasSeenUp && changedAt > change.at - sameTimeMs) return null;
  const isProven = wasSeenUp || isDatedByCluster(app, beganAt, metAt + maxOnsetMs, now);
  return { node: node.name, change, isProven };
}

/** Finds the applications in trouble that have been failing since a node's upgrade, by key. */
export function blameUpgrades(troubled: readonly Application[], input: BlameInput): ReadonlyMap<string, UpgradeBlame> {
  const upgraded = input.nodes
    .flatMap((node) => {
      const change = getLastUpgrade(node);
      return change ? { name: nodeName(node), kubernetesName: getKubernetesName(node) ?? '', change } : [];
    })
    .sort((a, b) => a.change.at - b.change.at);
  if (upgraded.length === 0) return new Map();
  return new Map(
    troubled.flatMap((app) => {
      const blame = blameApp(app, upgraded, input);
      return blame ? [[app.key, blame] as const] : [];
    }),
  );
}
