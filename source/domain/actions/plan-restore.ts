import { restoreEtcdCommand, wipeEtcdCommand } from '../etcd.ts';
import {
  getCorruptionScope,
  groupControlPlanes,
  hasOnePlane,
  isEtcdAlive,
  isEtcdEmpty,
  isWellWithoutStatus,
} from '../etcd-members.ts';
import { isContainer, nodeName, nodeNames } from '../node.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { actionStep, commandFor, forbidden, nodeAt, notReachable, unknownNode } from './part.ts';
import type { ActionRequest, ActionStep } from './types.ts';

/* Plans the steps that restore etcd after it has permanently lost its quorum. */

type ActionRequestOfKind<Kind extends ActionRequest['kind']> = Extract<ActionRequest, { readonly kind: Kind }>;

const findLiveEtcdBlockers = ({ nodes, etcd }: PlanInput): readonly string[] =>
  isEtcdAlive(nodes, etcd) ? ['etcd has a leader again, so nothing is lost'] : [];

/** Plans wiping one control plane's etcd data, with which it would refuse the restore or form a second cluster. */
export function planWipeEtcd(
  input: PlanInput,
  { address, isApart, isCorrupt }: ActionRequestOfKind<'wipe etcd'>,
): ActionStep {
  const key = `wipe etcd ${address}`;
  const node = nodeAt(input, address);
  if (node === null) return unknownNode(key, 'etcd on', address);
  const name = nodeName(node);
  const isEmpty = isEtcdEmpty(node) ? [`etcd has no data on ${name}`] : [];
  const well = isWellWithoutStatus(node) ? [`etcd on ${name} is healthy, although its status cannot be read`] : [];
  const inContainer = isContainer(node)
    ? [`${name} runs in a container, which a reset only stops; delete the etcd data from its volume`]
    : [];
  return actionStep({
    key,
    address,
    name: `etcd on ${name}`,
    command: commandFor(input, node, [...wipeEtcdCommand(isApart), '--wait=false']),
    does: [
      `${name} wipes its ${isApart ? 'ETCD' : 'EPHEMERAL'} partition and restarts. Its machine configuration stays.`,
    ],
    blocked: [
      ...forbidden(input, 'reset'),
      ...notReachable(input, node),
      ...inContainer,
      ...isEmpty,
      ...well,
      ...(isCorrupt && getCorruptionScope(input.nodes) !== 'none' ? [] : findLiveEtcdBlockers(input)),
    ],
    word: name,
  });
}

/** Plans starting etcd from a snapshot on exactly one control plane. */
export function planRestoreEtcd(
  input: PlanInput,
  { address, ...snapshot }: ActionRequestOfKind<'restore etcd'>,
): ActionStep {
  const key = `restore etcd ${address}`;
  const node = nodeAt(input, address);
  if (node === null) return unknownNode(key, 'etcd on', address);
  const name = nodeName(node);
  const { responding, silent } = groupControlPlanes(input.nodes);
  const others = responding.filter((one) => !isEtcdEmpty(one));
  return actionStep({
    key,
    address,
    name: `etcd on ${name}`,
    command: commandFor(input, node, restoreEtcdCommand(snapshot)),
    does: [
      `etcd starts on ${name} with the data of this snapshot.${hasOnePlane(input.nodes) ? '' : ' The other control planes join it.'}`,
      'All Kubernetes changes since the snapshot are lost.',
    ],
    blocked: [
      ...forbidden(input, 'bootstrap'),
      ...notReachable(input, node),
      ...findLiveEtcdBlockers(input),
      ...(others.length === 0 ? [] : [`etcd still has data on ${nodeNames(others)}; wipe it first`]),
    ],
    warnings: [
      ...(snapshot.isCopy ? ['the file was copied from a disk, and has no checksum: it may be damaged'] : []),
      ...(silent.length === 0
        ? []
        : [
            `not responding: ${nodeNames(silent)}. If etcd still runs there, this creates a second cluster: switch them off`,
          ]),
    ],
    word: name,
  });
}
