import type { World } from '../cluster/world-state.ts';

// The fault `pod-security`: two Deployments in one namespace get no pods.

const namespace = 'media';

const listRefusedNames = ({ faults }: World): readonly string[] =>
  faults.some(({ name }) => name === 'pod-security') ? ['plex', 'tdarr'] : [];

const formatRefusal = (name: string): string =>
  `pods "${name}-7c9d8b6f5-x2k4q" is forbidden: violates PodSecurity "baseline:latest": ` +
  `hostPath volumes (volume "media"), privileged (container "${name}" must not set securityContext.privileged=true)`;

/** @param resource - e.g. "deployments" */
export const listRefusedOwners = (world: World, resource: string): readonly object[] =>
  (resource === 'deployments' ? listRefusedNames(world) : []).map((name) => ({
    metadata: { namespace, name, uid: `${namespace}/${name}` },
    spec: { replicas: 1 },
    status: {
      conditions: [{ type: 'ReplicaFailure', status: 'True', reason: 'FailedCreate', message: formatRefusal(name) }],
    },
  }));

/** Only warning events are simulated, because talos-tui requests no others. */
export const listWarningEvents = (world: World): readonly object[] =>
  listRefusedNames(world).map((name) => ({
    metadata: { namespace, name: `${name}-7c9d8b6f5.18a1f2c3d4e5f607` },
    involvedObject: { kind: 'ReplicaSet', namespace, name: `${name}-7c9d8b6f5` },
    reason: 'FailedCreate',
    type: 'Warning',
    message: `Error creating: ${formatRefusal(name)}`,
    lastTimestamp: new Date(world.now - 90_000).toISOString(),
  }));
