import { withDetails } from '../../base/sentence.ts';
import type { DataCopy, DataDamage, StorageState } from '../types.ts';
import { type DrainRules, findLonghornHazards } from './longhorn-hazards.ts';
import { buildLonghornVolumes, type LonghornObjects, type LonghornVolume, longhornLists } from './longhorn-objects.ts';
import type { CoreObjects, StorageSystem } from './system.ts';

/** Names the node of the last good replica, because that node must stay up. */
function describeGoodReplicas({ goodReplicaNodes: nodes, wanted, isSharded }: LonghornVolume): string | null {
  if (isSharded || nodes.length >= wanted) return null;
  const count = `${nodes.length} of ${wanted} replicas`;
  return nodes.length === 1 ? `${count} is good, on ${nodes[0]}` : `${count} are good`;
}

function describeDegradedVolume(
  volume: LonghornVolume,
): Pick<DataDamage, 'message' | 'short' | 'details' | 'remedy' | 'isRebuilding'> {
  const { subject, rebuilds, isUnschedulable } = volume;
  if (rebuilds.length > 0) {
    return {
      message: `Longhorn is rebuilding ${subject}, ${Math.min(...rebuilds)} %`,
      remedy: null,
      isRebuilding: true,
    };
  }
  const { short, text, details } = withDetails(
    `the Longhorn volume ${subject} is degraded`,
    describeGoodReplicas(volume),
  );
  return {
    message: text,
    short,
    details,
    remedy: isUnschedulable
      ? 'give Longhorn a node or disk for the missing replica, or lower the replica count of the volume'
      : null,
  };
}

function assessDetachedVolume({ name, subject, wanted, goodReplicaNodes, replicas }: LonghornVolume): DataDamage {
  const about = (kind: string) => ({ key: `longhorn/${kind}/${name}`, subject });
  const intact = replicas.filter(({ isIntact }) => isIntact);
  if (intact.length > 0 && intact.every((replica) => replica.missing === 'disk')) {
    const message = `the Longhorn volume ${subject} has no replica on a disk that is ready`;
    const remedy = 'bring back the disks of its replicas, or restore a backup';
    return { ...about('no-disk'), severity: 'unavailable', message, remedy };
  }
  // Longhorn rebuilds only attached volumes, so waiting for a detached one would never end.
  const message = `the detached Longhorn volume ${subject} has ${goodReplicaNodes.length} of ${wanted} good replicas`;
  if (intact.some((replica) => replica.missing === 'disk')) {
    const remedy = 'check the disks of its replicas in Longhorn, then attach the volume to rebuild them';
    return { ...about('detached'), severity: 'notice', isUrgent: true, message, remedy };
  }
  const remedy = 'attach the volume, or turn on offline replica rebuilding in Longhorn';
  return { ...about('detached'), severity: 'notice', message, remedy };
}

function findLostReplicaNodes({ replicas }: LonghornVolume): Pick<DataDamage, 'lostCopyNodes'> {
  const lost = replicas.filter(({ isUsed, isIntact, missing }) => isUsed && (!isIntact || missing !== null));
  return lost.length === 0 ? {} : { lostCopyNodes: lost.map(({ node }) => node) };
}

function findVolumeDamage(volume: LonghornVolume): DataDamage | null {
  const { name, subject, state, robustness, wanted, goodReplicaNodes, replicas, isSharded } = volume;
  const about = (kind: string) => ({ key: `longhorn/${kind}/${name}`, subject });
  if (robustness === 'faulted') {
    const { text, ...parts } = withDetails(`the Longhorn volume ${subject} is faulted`, 'none of its replicas is good');
    const remedy =
      'if a replica’s node or disk is down, bring it back; otherwise salvage the volume in Longhorn, or restore a backup';
    return { ...about('faulted'), severity: 'unavailable', message: text, ...parts, remedy };
  }
  const isNew = robustness === 'unknown' && !replicas.some(({ isUsed }) => isUsed);
  const missing = isSharded || isNew ? 0 : wanted - goodReplicaNodes.length;
  if (state === 'detached')
    return missing > 0 ? { ...assessDetachedVolume(volume), dormantKey: about('degraded').key } : null;
  if (robustness === 'degraded' || missing > 0) {
    const extent = Math.max(missing, 1);
    return {
      ...about('degraded'),
      severity: 'degraded',
      extent,
      ...findLostReplicaNodes(volume),
      ...describeDegradedVolume(volume),
    };
  }
  if (state !== 'attached' || robustness === 'healthy') return null;
  const message = `Longhorn does not know the state of ${subject}`;
  return { ...about('unknown'), severity: 'degraded', message, remedy: null };
}

/** Replicas on a node that is down are included, because that is the node that users replace. */
function listDataCopies({ subject, replicas, goodReplicaNodes }: LonghornVolume): readonly DataCopy[] {
  const nodes = new Set(replicas.filter(({ isUsed }) => isUsed).map(({ node }) => node));
  return [...nodes].map((node) => ({
    node,
    subject,
    elsewhere: new Set(goodReplicaNodes.filter((candidate) => candidate !== node)).size,
  }));
}

/** These jobs have no `node`, because each involves the nodes of several replicas. */
function listRunningJobs(volumes: readonly LonghornVolume[], { backups }: LonghornObjects): StorageState['busy'] {
  const subjects = new Map(volumes.map(({ name, subject }) => [name, subject]));
  const job = (key: string, subject: string, activity: string) => ({
    key: `longhorn/${key}`,
    subject,
    message: `Longhorn is ${activity}`,
    remedy: null,
    node: null,
  });
  return [
    ...backups
      .filter(({ isRunning }) => isRunning)
      .map(({ name, volume, progress }) => {
        const subject = subjects.get(volume) ?? (volume || name);
        return job(`backup/${name}`, subject, `backing up ${subject}, ${progress} %`);
      }),
    ...volumes
      .filter(({ isRestoring, isCloning, state }) => (isRestoring || isCloning) && state !== 'detached')
      .map(({ name, subject, isCloning }) =>
        job(`fill/${name}`, subject, `${isCloning ? 'cloning' : 'restoring'} ${subject}`),
      ),
  ];
}

const nodeLabelKey = 'longhorn.io/node';

/** Longhorn lifts the disruption budgets of these sidecars once no volume is attached anywhere. */
const csiSidecarNames = ['csi-attacher', 'csi-provisioner'];

function assessLonghorn(objects: LonghornObjects, core: CoreObjects): Partial<StorageState> {
  const volumes = buildLonghornVolumes(objects, core);
  const getBudgetId = ({ namespace, name }: CoreObjects['budgets'][number]) => `${namespace}/${name}`;
  const managers = core.budgets.filter(
    ({ selector }) => selector?.matchLabels['longhorn.io/component'] === 'instance-manager',
  );
  // The sidecars' budgets are lifted only in a single-node cluster, where a drain detaches every volume.
  const sidecars = core.budgets.filter(
    ({ namespace, name }) =>
      core.nodes.length === 1 && csiSidecarNames.includes(name) && namespace === managers[0]?.namespace,
  );
  const schedulable = core.nodes.filter(({ ready, cordoned }) => ready && !cordoned).map(({ name }) => name);
  const storing = new Set(objects.nodes.filter((node) => node.takesReplicas).map(({ name }) => name));
  const rules: DrainRules = {
    policy: objects.settings.find(({ policy }) => policy)?.policy ?? 'block-if-contains-last-replica',
    sharesNodes: objects.settings.some(({ sharesNodes }) => sharesNodes),
    cordoned: new Set(core.nodes.filter(({ cordoned }) => cordoned).map(({ name }) => name)),
    targets: schedulable.filter((name) => objects.nodes.length === 0 || storing.has(name)),
    budgets: new Map(managers.map((budget) => [budget.selector?.matchLabels[nodeLabelKey] ?? '', getBudgetId(budget)])),
  };
  return {
    damages: volumes.flatMap((volume) => findVolumeDamage(volume) ?? []),
    hazards: findLonghornHazards(volumes, rules),
    copies: volumes.flatMap(listDataCopies),
    liftedBudgets: [...managers, ...sidecars].map(getBudgetId),
    busy: listRunningJobs(volumes, objects),
    absentNodes: objects.nodes.filter(({ isReady }) => !isReady).map(({ name }) => name),
  };
}

export const longhornSystem: StorageSystem<typeof longhornLists> = {
  id: 'longhorn',
  title: 'Longhorn',
  group: 'longhorn.io',
  version: 'v1beta2',
  lists: longhornLists,
  // Settings also show that Longhorn is in use, because it has disruption budgets before the first volume exists.
  detectedBy: ['volumes', 'settings'],
  pods: null,
  judge: assessLonghorn,
};
