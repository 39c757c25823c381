import type { Application, AppPod } from '../../source/domain/apps/types.ts';
import type { NodeRecord } from '../../source/domain/cluster/nodes/node.ts';
import type { NodeObstacles, Upgrader, UpgraderProgress } from '../../source/domain/upgraders/controller.ts';
import { appKey, appPod, crashLoop } from './apps.ts';
import { failingContact, homelabNode, ok, readAt } from './nodes.ts';

export const oldTalos = 'v1.13.3';
export const newTalos = 'v1.13.9';

/** The time so many minutes after the first node has booted the new version. */
export const minute = (count: number): number => readAt + count * 60_000;

type Name = Parameters<typeof homelabNode>[0];

export interface NodeParts {
  /** The minute in which it booted the new version. Without it, it runs the old one. */
  readonly upgraded?: number;
  readonly by?: string | null;
  readonly stage?: string;
  readonly isCordoned?: boolean;
  /** The minute since which it does not respond. */
  readonly silent?: number;
}

export function upgradeNode(name: Name, parts: NodeParts = {}): NodeRecord {
  const { upgraded, by = 'tuppr', stage = 'running', isCordoned = false, silent } = parts;
  const bootedAt = minute(upgraded ?? -10_000);
  return homelabNode(
    name,
    {
      version: { talosVersion: upgraded === undefined ? oldTalos : newTalos, architecture: 'amd64', platform: 'metal' },
      machineStatus: {
        stage,
        ready: true,
        unmetConditions: [],
        changedAt: minute(0),
        bootMarker: new Date(bootedAt).toISOString(),
      },
      kubernetes: { name, ready: true, cordoned: isCordoned },
    },
    {
      ...(upgraded !== undefined && { versionChange: { from: oldTalos, to: newTalos, at: bootedAt, by } }),
      ...(silent !== undefined && { contact: { ...failingContact(3), since: minute(silent) } }),
    },
  );
}

export const upgradeNodes = (intel: NodeParts = {}, m1mac: NodeParts = {}, ryzen: NodeParts = {}) => [
  upgradeNode('intel', intel),
  upgradeNode('m1mac', m1mac),
  upgradeNode('ryzen', ryzen),
];

/** tuppr's object, which names the new version. */
export const tupprAt = (
  progress: Partial<UpgraderProgress>,
  ...obstacles: readonly Partial<NodeObstacles>[]
): Upgrader => ({
  ...{
    program: 'tuppr',
    kind: 'TalosUpgrade',
    name: 'cluster',
    product: 'Talos',
    version: newTalos,
    isSuspended: false,
  },
  progress: {
    ...{ phase: 'working', message: '', current: [], completed: [], failed: [] },
    ...{ since: minute(0), healthChecks: [], isPartial: false, ...progress },
  },
  obstacles: obstacles.map((one) => ({ node: 'intel', cordonedAt: null, blocked: [], ...one })),
});

/** A pod that has been crashing since it was created in this minute. */
export const crashingPod = (node: string, created: number, more: Partial<AppPod> = {}): AppPod =>
  appPod('zigbee-1', node, {
    ...crashLoop,
    restarts: 100,
    createdAt: minute(created),
    changedAt: minute(created),
    ...more,
  });

/** An application in trouble since this minute, whose spec is a month old. */
export const troubledApp = (since: number, pods: readonly AppPod[], more: Partial<Application> = {}): Application => ({
  ...{
    key: appKey('zigbee'),
    state: 'down',
    since: minute(since),
    ready: 0,
    wanted: pods.length,
    reason: 'CrashLoopBackOff',
  },
  ...{
    node: pods[0]?.node ?? '',
    hasProblem: true,
    isRollingOut: false,
    isFiller: false,
    services: [],
    emptyServices: [],
  },
  ...{
    refusal: null,
    pods,
    periods: [{ state: 'down', since: minute(since) }],
    failures: [],
    changedAt: minute(-43_200),
  },
  ...more,
});

export const withExtensions = (node: NodeRecord, ...names: string[]): NodeRecord => ({
  ...node,
  facts: { ...node.facts, extensions: ok({ schematic: null, list: names.map((name) => ({ name, version: 'v1' })) }) },
});
