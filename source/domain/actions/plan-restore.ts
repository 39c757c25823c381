import { buildEtcdRestoreArgs, buildEtcdWipeArgs, getFreshEtcdStatus } from '../cluster/etcd/etcd.ts';
import {
  getCorruptionScope,
  groupControlPlanes,
  hasSingleControlPlane,
  isEtcdAlive,
  isEtcdEmpty,
  isHealthyWithoutStatus,
} from '../cluster/etcd/etcd-members.ts';
import { isContainerNode, joinNodeNames, type NodeRecord } from '../cluster/nodes/node.ts';
import type { PlanInput } from '../preflight/plan.ts';
import {
  buildNodeCommand,
  findPermissionBlockers,
  findReachabilityBlockers,
  planTalosctlStep,
} from './plan-helpers.ts';
import type { ActionRequest, ActionStep } from './types.ts';

/* Plans the steps that restore etcd after it has permanently lost its quorum. */

type ActionRequestOfKind<Kind extends ActionRequest['kind']> = Extract<ActionRequest, { readonly kind: Kind }>;

const findLiveEtcdBlockers = ({ nodes, etcd }: PlanInput): readonly string[] =>
  isEtcdAlive(nodes, etcd) ? ['etcd has a leader again, so nothing is lost'] : [];

/** A quorum that returns only for a moment can still write. Without a `savedIndex`, nothing is compared. */
export const hasUnsavedData = (node: NodeRecord, savedIndex: number | undefined): boolean =>
  savedIndex !== undefined && (getFreshEtcdStatus(node)?.raftAppliedIndex ?? 0) > savedIndex;

/** Plans wiping one control plane's etcd data. With its old data, it would refuse the restore or form a second cluster. */
export function planWipeEtcd(
  input: PlanInput,
  { address, isApart: hasEtcdPartition, isCorrupt, savedIndex }: ActionRequestOfKind<'wipe etcd'>,
): ActionStep {
  return planTalosctlStep(input, 'wipe etcd', 'etcd on', address, (node, name) => {
    const emptyBlockers = isEtcdEmpty(node) ? [`etcd has no data on ${name}`] : [];
    const healthyBlockers = isHealthyWithoutStatus(node)
      ? [`etcd on ${name} is healthy, although its status cannot be read`]
      : [];
    const unsavedBlockers = hasUnsavedData(node, savedIndex) ? [`etcd on ${name} has new data since it was saved`] : [];
    const containerBlockers = isContainerNode(node)
      ? [`${name} runs in a container, which a reset only stops; delete the etcd data from its volume`]
      : [];
    return {
      command: buildNodeCommand(input, node, [...buildEtcdWipeArgs(hasEtcdPartition), '--wait=false']),
      does: [
        `${name} wipes its ${hasEtcdPartition ? 'ETCD' : 'EPHEMERAL'} partition and restarts. Its machine configuration stays.`,
      ],
      blocked: [
        ...findPermissionBlockers(input, 'reset'),
        ...findReachabilityBlockers(input, node),
        ...containerBlockers,
        ...emptyBlockers,
        ...healthyBlockers,
        ...unsavedBlockers,
        ...(isCorrupt && getCorruptionScope(input.nodes) !== 'none' ? [] : findLiveEtcdBlockers(input)),
      ],
    };
  });
}

/** Plans starting etcd from a snapshot on exactly one control plane. */
export function planRestoreEtcd(
  input: PlanInput,
  { address, ...snapshot }: ActionRequestOfKind<'restore etcd'>,
): ActionStep {
  return planTalosctlStep(input, 'restore etcd', 'etcd on', address, (node, name) => {
    const { responding, silent } = groupControlPlanes(input.nodes);
    const others = responding.filter((record) => !isEtcdEmpty(record));
    return {
      command: buildNodeCommand(input, node, buildEtcdRestoreArgs(snapshot)),
      does: [
        `etcd starts on ${name} with the data of this snapshot.${hasSingleControlPlane(input.nodes) ? '' : ' The other control planes join it.'}`,
        'All Kubernetes changes since the snapshot are lost.',
      ],
      blocked: [
        ...findPermissionBlockers(input, 'bootstrap'),
        ...findReachabilityBlockers(input, node),
        ...findLiveEtcdBlockers(input),
        ...(others.length === 0 ? [] : [`etcd still has data on ${joinNodeNames(others)}; wipe it first`]),
      ],
      warnings: [
        ...(snapshot.isCopy ? ['the file was copied from a disk, and has no checksum: it may be damaged'] : []),
        ...(silent.length === 0
          ? []
          : [
              `not responding: ${joinNodeNames(silent)}. If etcd still runs there, this creates a second cluster: switch them off`,
            ]),
      ],
    };
  });
}
