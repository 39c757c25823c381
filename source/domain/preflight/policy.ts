import type { NodeLabel } from './answers.ts';
import type { EtcdNodeOutage } from './etcd.ts';
import type { Finding } from './survey.ts';

/** `override` blocks each node that the problem puts at risk, until the user types its name. */
type EtcdEffect = 'block' | 'block control planes' | 'override' | 'warn';

/** All plans that take a node down have the same rules for nodes, endpoints, etcd and quorum. They differ only in this. */
export interface NodeDownPolicy {
  /** The node must be running, with a known role and etcd member, and etcd must have quorum now. */
  readonly needsWorkingNode: boolean;
  /** An endpoint that goes down with the node blocks, unless there is no other control plane. */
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
  /** All other control planes are shut down or wiped before it. */
  readonly isLast?: boolean;
  /** Its etcd member stays down, or is wiped. */
  readonly losesMember?: boolean;
}

/** What a rule has found, and what it still reads. */
export interface RuleResult {
  readonly findings: readonly Finding[];
  readonly reading: string | null;
}
