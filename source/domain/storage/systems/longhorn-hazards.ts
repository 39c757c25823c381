import { formatNameList, pluralize } from '../../base/count-text.ts';
import type { NodeHazard } from '../types.ts';
import type { DrainPolicy, LonghornVolume } from './longhorn-objects.ts';

/** These settings and facts decide whether Longhorn allows a node to be drained. */
export interface DrainRules {
  readonly policy: DrainPolicy;
  /** If true, two replicas of a volume may share a node, unless the volume overrides the setting. */
  readonly sharesNodes: boolean;
  readonly cordoned: ReadonlySet<string>;
  /** These nodes can take a new replica. */
  readonly targets: readonly string[];
  /** Maps each node to the NAMESPACE/NAME of its instance manager's disruption budget. */
  readonly budgets: ReadonlyMap<string, string>;
}

type HazardDetails = Pick<NodeHazard, 'status' | 'when' | 'message' | 'remedy'> & { readonly kind: string };

const createDrainBlocker = (kind: string, message: string, remedy: string): HazardDetails => ({
  kind,
  status: 'blocked',
  when: 'drain',
  message,
  remedy,
});

const formatPolicyRemedy = (policy: DrainPolicy): string => `set Longhorn's node-drain-policy to ${policy}`;

/** Free space, zones and tags are not checked, so Longhorn may still find no node for the replica. */
function canMoveReplica(volume: LonghornVolume, node: string, { targets, sharesNodes }: DrainRules): boolean {
  const { isStrictLocal, softAntiAffinity, replicas } = volume;
  const mayShare = softAntiAffinity === 'enabled' || (softAntiAffinity !== 'disabled' && sharesNodes);
  const isFree = (target: string) =>
    mayShare || !replicas.some((replica) => replica.node === target && replica.isIntact);
  return !isStrictLocal && targets.some((target) => target !== node && isFree(target));
}

/** Assesses a node that holds all the good replicas of the volume. */
function assessLastReplica({ subject, wanted, state, goodReplicaNodes }: LonghornVolume, node: string): HazardDetails {
  if (goodReplicaNodes.length >= wanted) {
    const message = `${subject} is unavailable while ${node} is down: it has no replica on another node`;
    return { kind: 'single', status: 'warning', when: 'down', message, remedy: null };
  }
  return {
    kind: 'last-replica',
    status: 'blocked',
    when: 'down',
    message: `${node} has the only good replica of ${subject}`,
    remedy:
      state === 'detached'
        ? 'attach the volume until Longhorn has rebuilt a replica on another node'
        : 'wait until Longhorn has rebuilt a replica on another node',
  };
}

/**
 * Explains why Longhorn keeps its disruption budget if a volume has no good replica on a schedulable node. This follows
 * `canDeleteInstanceManagerPDB` in longhorn-manager, and applies to both data engines.
 */
function findReplicaBlocker(volume: LonghornVolume, node: string, rules: DrainRules): HazardDetails | null {
  const { subject, goodReplicaNodes, attachedTo, isStrictLocal } = volume;
  const { policy } = rules;
  // The drain detaches the volume, which stops its replicas, unless it is used on another node.
  const stops = attachedTo === '' || attachedTo === node;
  if (policy === 'always-allow' || (policy === 'allow-if-replica-is-stopped' && stops)) return null;
  const refusal = `Longhorn will block the drain of ${node}`;
  if (goodReplicaNodes.length === 0) {
    const remedy = 'salvage the volume in Longhorn, or restore it from a backup and delete it';
    return createDrainBlocker('no-replica', `${refusal}: ${subject} has no good replica`, remedy);
  }
  const other = goodReplicaNodes.find((candidate) => candidate !== node);
  if (other !== undefined) {
    const message = `${refusal}: the other good replicas of ${subject} are on cordoned nodes`;
    return createDrainBlocker('cordoned', message, `uncordon ${other}`);
  }
  const allow = formatPolicyRemedy(stops ? 'allow-if-replica-is-stopped' : 'always-allow');
  return createDrainBlocker(
    'only-replica',
    `${refusal}: ${subject} has no replica on another node`,
    isStrictLocal || !canMoveReplica(volume, node, rules)
      ? allow
      : `add a replica to the volume in Longhorn, or ${allow}`,
  );
}

/** Whatever the drain policy, Longhorn keeps its disruption budget while any volume is attached to the node. */
function findAttachmentBlocker(volume: LonghornVolume): HazardDetails | null {
  const { subject, attachedTo, isAttachedManually, isHeldByDaemonSet, isStandby } = volume;
  const refusal = `Longhorn will block the drain of ${attachedTo}: ${subject}`;
  if (isAttachedManually) {
    return createDrainBlocker('attached', `${refusal} was attached manually`, 'detach the volume in the Longhorn UI');
  }
  // The restore controller keeps a standby volume attached to its owner node, even after a cordon.
  if (isStandby) {
    const remedy = 'activate or delete the standby volume, or take the node down without a drain';
    return createDrainBlocker('attached', `${refusal} is a standby volume, which stays attached`, remedy);
  }
  if (!isHeldByDaemonSet) return null;
  return createDrainBlocker(
    'attached',
    `${refusal} is used by a DaemonSet`,
    'stop the pod of the DaemonSet on this node first',
  );
}

/** In the result, `moves` is true if the policy makes Longhorn copy the replica to another node first. */
function assessReplica(volume: LonghornVolume, node: string, rules: DrainRules) {
  const { goodReplicaNodes, replicas } = volume;
  const isLast = goodReplicaNodes.length > 0 && goodReplicaNodes.every((nodeName) => nodeName === node);
  const last = isLast ? assessLastReplica(volume, node) : null;
  if (last?.status === 'blocked') return { findings: [last], moves: false };
  const isExposed =
    replicas.some((replica) => replica.node === node && replica.isUsed) &&
    !goodReplicaNodes.some((candidate) => candidate !== node && !rules.cordoned.has(candidate));
  const moves =
    goodReplicaNodes.length > 0 &&
    (rules.policy === 'block-for-eviction' ||
      (rules.policy === 'block-for-eviction-if-contains-last-replica' && isExposed));
  const isStuck = isExposed && !(moves && canMoveReplica(volume, node, rules));
  const blocker = isStuck ? findReplicaBlocker(volume, node, rules) : null;
  return { findings: [blocker, last].filter((hazard) => hazard !== null), moves: moves && blocker === null };
}

function assessReplicaEviction(volumes: readonly LonghornVolume[], node: string, rules: DrainRules): HazardDetails {
  const stuck = volumes.filter((volume) => !canMoveReplica(volume, node, rules)).map(({ subject }) => subject);
  if (stuck.length > 0) {
    const message = `Longhorn will block the drain of ${node}: it must move every replica first, and no node can take ${formatNameList(stuck)}`;
    return createDrainBlocker('no-target', message, formatPolicyRemedy('block-if-contains-last-replica'));
  }
  return {
    kind: 'eviction',
    status: 'warning',
    when: 'drain',
    message: `Longhorn first copies ${pluralize(volumes.length, 'replica')} from ${node} to other nodes, which can take longer than the drain waits`,
    remedy: 'cordon the node now, and start when Longhorn has moved them',
  };
}

export function findLonghornHazards(volumes: readonly LonghornVolume[], rules: DrainRules): readonly NodeHazard[] {
  const hazards: NodeHazard[] = [];
  const add = ({ kind, ...finding }: HazardDetails, node: string, volume?: LonghornVolume) =>
    hazards.push({
      ...finding,
      key: ['longhorn', kind, ...(volume ? [volume.name] : []), node].join('/'),
      subject: volume?.subject ?? 'Longhorn',
      node,
      budget: finding.status === 'blocked' ? (rules.budgets.get(node) ?? null) : null,
    });
  const moving: { readonly node: string; readonly volume: LonghornVolume }[] = [];
  for (const volume of volumes) {
    const attached = volume.attachedTo === '' ? null : findAttachmentBlocker(volume);
    if (attached) add(attached, volume.attachedTo, volume);
    for (const node of new Set(volume.replicas.map((replica) => replica.node))) {
      const { findings, moves } = assessReplica(volume, node, rules);
      for (const finding of findings) add(finding, node, volume);
      if (moves) moving.push({ node, volume });
    }
  }
  for (const [node, own] of Map.groupBy(moving, (replica) => replica.node)) {
    add(
      assessReplicaEviction(
        own.map(({ volume }) => volume),
        node,
        rules,
      ),
      node,
    );
  }
  return hazards;
}
