import { generateName } from '../applications/schedule.ts';
import type { World } from '../cluster/world-state.ts';
import { toKubernetesTimestamp } from '../storage/workloads.ts';
import { dayMs } from '../units.ts';
import { findOtherUpgrade, getCurrentNode, hasEnded, hasTuppr, listUnreachableNodes } from './state.ts';
import type { OtherUpgrade } from './types.ts';

// The fields and messages are those of tuppr 0.5.0.

const group = 'tuppr.home-operations.com';

export const tupprApi = `${group}/v1alpha1`;

export const tupprNodeKeys = { upgrading: `${group}/upgrading`, outdated: `${group}/outdated` } as const;

/** Before its first upgrade here, tuppr still shows the one that installed the present version. */
function getTupprState(world: World): { readonly at: number; readonly upgrade: OtherUpgrade } {
  const last = findOtherUpgrade(world);
  if (last?.otherUpgrade.by === 'tuppr') return { at: last.at, upgrade: last.otherUpgrade };
  const { nodes } = world.scenario;
  const completed = nodes.map(({ hostname }) => hostname);
  const version = nodes[0]?.talosVersion ?? '';
  return {
    at: Math.max(...nodes.map(({ crash, bootedAt }) => crash?.bootedAt ?? bootedAt)),
    upgrade: { by: 'tuppr', version, step: 'completed', remaining: [], completed, attempts: [] },
  };
}

/** While its health checks run or fail, tuppr's status says nothing of them for ten minutes. */
function describeStep(world: World, upgrade: OtherUpgrade): readonly [phase: string, message: string, reason?: string] {
  const { step, completed } = upgrade;
  switch (step) {
    case 'checks':
      return completed.length === 0
        ? ['Pending', 'Spec updated, restarting upgrade process']
        : ['Pending', `Batch completed successfully (${completed.length} total completed)`];
    case 'checks timed out':
      return ['HealthChecking', 'Waiting for health checks: health checks failed: exceeded maximum timeout of 10m0s'];
    case 'unreachable': {
      const names = listUnreachableNodes(world, upgrade).join(', ');
      return ['Pending', `Waiting for unreachable node(s): ${names}`, 'NodeUnreachable'];
    }
    case 'reboot':
      return ['Rebooting', 'Nodes rebooting (1 running, 0 succeeded, 0 failed)'];
    case 'completed':
      return ['Completed', `Successfully upgraded ${completed.length} nodes`];
    case 'failed':
      return ['Failed', 'Batch upgrade stopped: 1 nodes failed - stopping'];
    default:
      return ['Upgrading', 'Upgrading 1 nodes (1 running, 0 succeeded, 0 failed)'];
  }
}

function buildStatus(world: World, upgrade: OtherUpgrade, at: number): object {
  const { step, version, completed, remaining, attempts } = upgrade;
  const [phase, message, reason = phase] = describeStep(world, upgrade);
  const current = getCurrentNode(upgrade);
  // The status is written only when it changes, and it is the same from the start of a Job up to the reboot.
  const isInJob = phase === 'Upgrading' && step !== 'verify';
  const lastUpdated = toKubernetesTimestamp(isInJob ? (attempts[0]?.at ?? at) : at);
  const toCondition = (type: string, isTrue: boolean, since: number) => ({
    ...{ type, status: isTrue ? 'True' : 'False', reason, message },
    lastTransitionTime: toKubernetesTimestamp(since),
  });
  const [nodeName = ''] = remaining;
  const running = world.byName.get(nodeName)?.node.talosVersion;
  const lastError = `Upgrade Job failed while node remained at ${running}; expected ${version}`;
  return {
    ...{ phase, message, lastUpdated, completedNodes: completed },
    ...(current && { currentNode: current, currentNodes: [current] }),
    ...(attempts[0] && { startedAt: toKubernetesTimestamp(attempts[0].at) }),
    ...(hasEnded(upgrade) && { completedAt: lastUpdated }),
    ...(step === 'failed' && { failedNodes: [{ nodeName, lastError }] }),
    conditions: [
      toCondition('Progressing', current !== undefined, current ? (attempts[0]?.at ?? at) : at),
      toCondition('Ready', step !== 'failed', step === 'failed' ? at : world.scenario.startedAt - 40 * dayMs),
    ],
  };
}

const nodeCheck = {
  ...{ apiVersion: 'v1', kind: 'Node', description: 'All nodes are ready' },
  expr: 'status.conditions.exists(c, c.type == "Ready" && c.status == "True")',
};

const backupCheck = {
  ...{ apiVersion: 'volsync.backube/v1alpha1', kind: 'ReplicationSource', description: 'No backup is running' },
  expr: 'status.conditions.filter(c, c.type == "Synchronizing").all(c, c.status == "False")',
};

export function listTalosUpgrades(world: World): readonly object[] {
  if (!hasTuppr(world.scenario)) return [];
  const { at, upgrade } = getTupprState(world);
  const hasBackupCheck = world.faults.some(({ name }) => name === 'tuppr-check-fails');
  const labels = {
    'kustomize.toolkit.fluxcd.io/name': 'tuppr-upgrades',
    'kustomize.toolkit.fluxcd.io/namespace': 'system-upgrade',
  };
  return [
    {
      ...{ apiVersion: tupprApi, kind: 'TalosUpgrade', metadata: { name: 'cluster', labels } },
      spec: {
        talos: { version: upgrade.version },
        healthChecks: [nodeCheck, ...(hasBackupCheck ? [backupCheck] : [])],
      },
      status: buildStatus(world, upgrade, at),
    },
  ];
}

/** The label of the node on which tuppr is working. */
export function getTupprLabels(world: World, hostname: string): Readonly<Record<string, string>> {
  const upgrade = findOtherUpgrade(world)?.otherUpgrade;
  return upgrade?.by === 'tuppr' && getCurrentNode(upgrade) === hostname ? { [tupprNodeKeys.upgrading]: 'true' } : {};
}

/** tuppr deletes a Job and its pods once it has judged the node, also after a failure. */
function listJobAttempts(world: World) {
  const upgrade = findOtherUpgrade(world)?.otherUpgrade;
  const target = upgrade?.by === 'tuppr' ? getCurrentNode(upgrade) : undefined;
  if (!upgrade || target === undefined) return [];
  const job = `cluster-${target}-${generateName(8, target)}`;
  return upgrade.attempts.map((attempt, index) => ({
    ...{ ...attempt, target, job, name: `${job}-${generateName(5, `${job}${index}`)}` },
    phase: attempt.failure ? 'Failed' : upgrade.step === 'verify' ? 'Succeeded' : 'Running',
  }));
}

export const listUpgradeJobPods = (world: World): readonly object[] =>
  listJobAttempts(world).map(({ at, failure, target, job, name, phase }) => {
    const startedAt = toKubernetesTimestamp(at);
    const terminated = failure
      ? { exitCode: 1, reason: 'Error', startedAt, finishedAt: toKubernetesTimestamp(failure.at) }
      : { exitCode: 0, reason: 'Completed', startedAt };
    const state = phase === 'Running' ? { running: { startedAt } } : { terminated };
    return {
      metadata: {
        ...{ namespace: 'system-upgrade', name, uid: `practice-${name}`, creationTimestamp: startedAt },
        labels: { 'app.kubernetes.io/name': 'talos-upgrade', [`${group}/target-node`]: target },
        ownerReferences: [{ kind: 'Job', name: job, controller: true }],
      },
      spec: {
        nodeName: world.nodes.find(({ hostname }) => hostname !== target)?.hostname ?? target,
        containers: [{ name: 'upgrade', resources: {} }],
      },
      status: {
        phase,
        conditions: [{ type: 'Ready', status: phase === 'Running' ? 'True' : 'False' }],
        containerStatuses: [{ name: 'upgrade', ready: phase === 'Running', restartCount: 0, state }],
      },
    };
  });

/** Returns undefined unless the path is that of the log of a Job's pod. */
export function readUpgradeJobLog(world: World, { pathname, searchParams }: URL): string | undefined {
  const attempt = listJobAttempts(world).find(
    ({ name }) => pathname === `/api/v1/namespaces/system-upgrade/pods/${name}/log`,
  );
  if (!attempt) return undefined;
  const lines = attempt.failure?.error.split('\n') ?? [];
  return lines
    .slice(-Number(searchParams.get('tailLines') ?? lines.length))
    .map((line) => `${line}\n`)
    .join('');
}
