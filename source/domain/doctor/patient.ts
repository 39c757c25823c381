import type { LinkAddress } from '../address.ts';
import type { Disk, DiskHealth, VolumeStatus } from '../disks.ts';
import type { EtcdSummary } from '../etcd.ts';
import type { MemberView } from '../etcd-members.ts';
import type { Mount } from '../file-systems.ts';
import type { PastChange } from '../history.ts';
import type { KubernetesMachine } from '../kubernetes-nodes.ts';
import { type Loaded, lastValue, loading } from '../loaded.ts';
import type { WithoutCredentials } from '../machine.ts';
import type { NodeRecord } from '../node.ts';
import type { Container, StaticPod } from '../tabs/containers.ts';
import type { Diagnostic } from '../tabs/diagnostics.ts';
import type { Link } from '../tabs/network.ts';
import type { TimeCheck, TimeStatus } from '../tabs/overview.ts';

/** `get kubespanpeerstatuses`. */
export interface KubeSpanPeer {
  /** Its host name. */
  readonly name: string;
  /** "up", "down" or "unknown". */
  readonly state: string;
  /** In ms since the epoch; null if there never was one. */
  readonly handshakeAt: number | null;
}

/** `get oomactions`: Talos has ended processes to free memory. */
export interface MemoryAction {
  readonly at: number | null;
  readonly processes: readonly string[];
}

/** `get dnsupstreams`: a name server that the machine asks for its pods. */
export interface NameServer {
  readonly address: string;
  readonly isHealthy: boolean;
  /** When that changed last, by the machine's clock; null or missing if unknown. */
  readonly changedAt?: number | null;
}

/** `get linkspecs`: a link as it should be. */
export interface WantedLink {
  readonly name: string;
  /** It has to be there: Talos does not create it. */
  readonly isPhysical: boolean;
  /** "configuration", "platform", "operator", "default" … */
  readonly layer: string;
}

/** `get operatorspecs`: a virtual IP that this control plane may take. */
export interface SharedAddress {
  readonly address: string;
  readonly link: string;
}

/** `service ID`. */
export interface ServiceHistory {
  /** Why its health check fails; empty if it does not. */
  readonly healthError: string;
  /** Newest first, by our clock. */
  readonly events: readonly {
    readonly state: string;
    readonly message: string;
    readonly at: number | null;
  }[];
}

/** What is read of a machine beyond the live view, by the names of the readings. */
export interface Exam {
  readonly diagnostics: readonly Diagnostic[];
  readonly mounts: readonly Mount[];
  readonly volumes: readonly VolumeStatus[];
  readonly disks: readonly Disk[];
  /** The id of the disk that Talos is installed on. */
  readonly systemDisk: string | null;
  readonly diskHealth: readonly DiskHealth[];
  readonly links: readonly Link[];
  readonly addresses: readonly LinkAddress[];
  readonly timeStatus: TimeStatus;
  readonly timeCheck: TimeCheck;
  readonly staticPods: readonly StaticPod[];
  readonly kubeSpanPeers: readonly KubeSpanPeer[];
  readonly memoryActions: readonly MemoryAction[];
  readonly nameServers: readonly NameServer[];
  readonly wantedLinks: readonly WantedLink[];
  readonly sharedAddresses: readonly SharedAddress[];
  /** Host and port of the Kubernetes API in its configuration; null if it has none. */
  readonly clusterEndpoint: string | null;
  /** The entry of systemd-boot that it runs; null with another boot loader. */
  readonly bootedEntry: string | null;
  /** The Talos version of the default entry. */
  readonly defaultVersion: string;
  /** When the configuration was changed last, by its own clock. */
  readonly configurationAt: number | null;
  /** The last lines of these logs, oldest first. */
  readonly etcdLog: readonly string[];
  readonly kubeletLog: readonly string[];
  readonly kernelLog: readonly string[];
  /** Of the service or the container that the word names. */
  readonly serviceLog: readonly string[];
  readonly serviceHistory: ServiceHistory;
  readonly containerLog: readonly string[];
  /** The containers of Kubernetes. */
  readonly pods: readonly Container[];
}

export type ExamPart = keyof Exam;

/** A machine with everything known about it. */
export interface Patient {
  readonly node: NodeRecord;
  /** In ms since the epoch. */
  readonly now: number;
  /** `loading` for what nobody has asked for. */
  readonly exam: <K extends ExamPart>(part: K, word?: string) => Loaded<Exam[K]>;
  /** Its member of etcd; undefined for a worker. */
  readonly member: MemberView | undefined;
  readonly etcd: EtcdSummary;
  /** Its Node object; missing if it has none, or nobody has read it. */
  readonly object?: KubernetesMachine;
  /** What was done to it with this program, oldest first; missing if nobody has read that. */
  readonly changes?: readonly PastChange[];
  /** How a silent machine answers somebody without credentials; missing if nobody has tried. */
  readonly withoutCredentials?: WithoutCredentials;
}

/** Since when Kubernetes has it as not Ready; null if it is, or nobody has read it. */
export const notReadySince = ({ object }: Pick<Patient, 'object'>): number | null =>
  object?.ready === false ? (object.changedAt ?? null) : null;

/**
 * Since when a machine says nothing; null if unknown. Of one that has said nothing since this program has started, only
 * Kubernetes knows it.
 */
export function silentSince(patient: Pick<Patient, 'node' | 'object'>): number | null {
  const { contact, facts } = patient.node;
  return lastValue(facts.machineStatus) === null ? notReadySince(patient) : contact.since;
}

/** What the live view knows of a machine; only the doctor's page reads more. */
export const liveView = (node: NodeRecord, now: number): Pick<Patient, 'node' | 'now' | 'exam'> => ({
  node,
  now,
  exam: () => loading,
});

/**
 * Whether the machine's certificate does not list the address that was dialed, e.g. behind NAT. Go checks that before the
 * CA (crypto/x509, HostnameError), so it says nothing about the machine's secrets.
 */
export const lacksAddress = ({ contact: { error } }: NodeRecord): boolean =>
  error?.kind === 'certificate' &&
  /certificate is valid for|contain any IP SANs|not valid for any names/.test(error.message);
