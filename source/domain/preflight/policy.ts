import type { NodeLabel } from './answers.ts';
import type { EtcdNodeOutage } from './etcd.ts';
import type { Finding } from './survey.ts';

/** `override` blocks each node that the problem puts at risk, until the user types its name. */
type EtcdEffect = 'block' | 'block control planes' | 'override' | 'warn';

/** All plans that take a node down share the rules for nodes, endpoints, etcd and quorum. This sets how strict they are. */
export interface NodeDownPolicy {
  /** The node must be running, with a known role and etcd member, and etcd must have quorum now. */
  readonly needsWorkingNode: boolean;
  /** If true, an endpoint that goes down with the node blocks the plan, unless there is no other control plane. */
  readonly needsOtherEndpoint: boolean;
  readonly canOverrideQuorum: boolean;
  readonly etcd: Readonly<Record<'unknown' | 'etcd-member' | 'etcd-join' | 'etcd-alarm', EtcdEffect>>;
}

/** An upgrade can wait until the cluster works, and talosctl must stay connected to finish it. */
export const upgradePolicy: NodeDownPolicy = {
  needsWorkingNode: true,
  needsOtherEndpoint: true,
  canOverrideQuorum: false,
  etcd: {
    unknown: 'block',
    'etcd-member': 'block control planes',
    'etcd-join': 'block control planes',
    'etcd-alarm': 'block',
  },
};

/** A reboot, shutdown, rollback, reset or new configuration may be the cure, so it must be possible in a broken cluster. */
export const repairPolicy: NodeDownPolicy = {
  needsWorkingNode: false,
  needsOtherEndpoint: false,
  canOverrideQuorum: true,
  etcd: { unknown: 'override', 'etcd-member': 'override', 'etcd-join': 'warn', 'etcd-alarm': 'warn' },
};

export interface DownNode extends NodeLabel {
  readonly loss: EtcdNodeOutage;
  /** True if all other control planes are shut down or wiped before this node. */
  readonly isLast?: boolean;
  /** True if the node's etcd member stays down or is wiped. */
  readonly losesMember?: boolean;
  /** It only reboots, and its etcd has failed. It then has no vote to lose, whatever the other members do. */
  readonly rebootsFailedEtcd?: boolean;
  /** Its etcd cannot run, and another Talos may be the cure. */
  readonly isCriDown?: boolean;
}

/** The findings of a rule, and a description of the data that it is still waiting for. */
export interface RuleResult {
  readonly findings: readonly Finding[];
  readonly reading: string | null;
}
