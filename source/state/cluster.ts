import type { DoctorFinding } from '../domain/doctor/finding.ts';
import type { EtcdMember } from '../domain/etcd.ts';
import type { Failure } from '../domain/failure.ts';
import type { Nodes } from '../domain/inventory.ts';
import type { KubernetesMachine, Member } from '../domain/kubernetes-nodes.ts';
import { type Loaded, loading } from '../domain/loaded.ts';
import type { Meters } from '../domain/meters/meters.ts';
import { type NodeRecord, type NodeSource, newNode, type Remembered } from '../domain/node.ts';
import type { ReleaseTable } from '../domain/releases.ts';
import type { StorageReading } from '../domain/storage/types.ts';
import type { PodReport } from '../domain/tabs/pods.ts';

/** The connection through a jump host. */
export interface Jump {
  /** As configured, "user@host". */
  readonly destination: string;
  readonly state:
    | { readonly kind: 'connecting' }
    /** `roundTripMs`: there and back; null until it was measured. */
    | { readonly kind: 'up'; readonly roundTripMs: number | null }
    /** `retryInSeconds`: countdown to the next try; null if the user must act first. */
    | { readonly kind: 'lost'; readonly failure: Failure; readonly retryInSeconds: number | null };
}

/** The current data about the cluster. Derived values are in selectors.ts. */
export interface ClusterState {
  /** The talosconfig's context in use. */
  readonly context: string;
  /** From the CA of the talosconfig: it tells clusters of the same name apart. Null without a CA. */
  readonly clusterKey: string | null;
  /** Everything that changes a node is disabled. */
  readonly readOnly: boolean;
  /** Marked as production: a single key never confirms a change. */
  readonly production: boolean;
  /** The configured endpoints, and the one that is used now (null until one has answered). */
  readonly endpoints: readonly string[];
  readonly endpoint: string | null;
  readonly nodes: Nodes;
  readonly clusterName: Loaded<string>;
  readonly members: Loaded<readonly Member[]>;
  readonly etcdMembers: Loaded<readonly EtcdMember[]>;
  /** The Node objects; read seldom, and only with os:admin. */
  readonly kubernetesNodes: Loaded<readonly KubernetesMachine[]>;
  /** The storage systems; missing until they are read. */
  readonly storage?: Loaded<readonly StorageReading[]>;
  /** The pods of the node whose containers were shown last; missing until then. */
  readonly podReports?: Loaded<readonly PodReport[]>;
  /** The graphs and gauges; only in the live view. */
  readonly meters?: Meters;
  /** The known releases; missing in commands that show no notice about them. */
  readonly releases?: ReleaseTable;
  /** `doctor.muted`, and the IDs of single muted findings. */
  readonly muted?: readonly string[];
  /** The problems that only the doctor has read; missing until it has run. */
  readonly diagnosed?: readonly DoctorFinding[];
  /** True in the live view until the API servers have been read once. */
  readonly isCheckingApi?: boolean;
  /** When each node last answered anything, in ms since the epoch, by address. */
  readonly answeredAt: Readonly<Record<string, number>>;
  /** The new addresses of machines that have moved, by their old ones. */
  readonly moved: Readonly<Record<string, string>>;
  /** Why nothing can be read (talosctl missing, certificate expired, no endpoint responds). */
  readonly trouble: Failure | null;
  /** Why a replaced talosconfig cannot be used; null if it can. */
  readonly reloadFailure: Failure | null;
  /** The state of the connection to the jump host; null without one. */
  readonly jump: Jump | null;
  /** The roles of the client certificate, as in `os:admin`; null if unknown. */
  readonly roles: readonly string[] | null;
  /** When the client certificate ends, in ms since the epoch; null if unknown. */
  readonly certificateNotAfter: number | null;
  /**
   * The one coarse clock, in ms since the epoch: it moves once a minute, so that what depends on the time
   * (uptime, ages, lateness) changes seldom and all at once.
   */
  readonly clock: number;
  /** Counts full refreshes (by the user, or after a suspend); streams restart, too. */
  readonly refreshed: number;
}

export interface Start {
  readonly context: string;
  readonly clusterKey?: string | null;
  readonly readOnly: boolean;
  /** Default: false. */
  readonly production?: boolean;
  readonly endpoints: readonly string[];
  readonly nodes: readonly string[];
  /** Where the addresses in `nodes` come from. */
  readonly source: NodeSource;
  readonly roles: readonly string[] | null;
  readonly certificateNotAfter: number | null;
  /** In ms since the epoch. */
  readonly now: number;
  /** From the last time, by address. */
  readonly remembered?: Readonly<Record<string, Remembered>>;
}

export function initialCluster(start: Start): ClusterState {
  const { context, readOnly, production = false, endpoints, nodes, source, roles, certificateNotAfter, now } = start;
  const nodeAt = (address: string): NodeRecord => {
    const remembered = start.remembered?.[address];
    return { ...newNode(address, [source]), ...(remembered && { remembered }) };
  };
  return {
    context,
    clusterKey: start.clusterKey ?? null,
    readOnly,
    production,
    endpoints,
    endpoint: null,
    nodes: { ids: nodes, byId: Object.fromEntries(nodes.map((node) => [node, nodeAt(node)])) },
    clusterName: loading,
    members: loading,
    etcdMembers: loading,
    kubernetesNodes: loading,
    answeredAt: {},
    moved: {},
    trouble: null,
    reloadFailure: null,
    jump: null,
    roles,
    certificateNotAfter,
    clock: now,
    refreshed: 0,
  };
}
