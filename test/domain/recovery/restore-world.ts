import { loadingState } from '../../../source/domain/base/loaded.ts';
import type { VolumeStatus } from '../../../source/domain/cluster/nodes/disks.ts';
import type { EtcdMembership, NodeRecord, TalosService } from '../../../source/domain/cluster/nodes/node.ts';
import type { ControlPlaneDetails, RestoreObservation } from '../../../source/domain/recovery/restore-state.ts';
import { etcdStatusOf, failingContact, makeNode, ok, readAt } from '../../helpers/nodes.ts';

/** What `talosctl service` shows. The messages are those of Talos 1.13 (system/service_runner.go, system/services/etcd.go). */
const services = {
  runs: ['Running', 'Health check failed: context deadline exceeded'],
  hangs: ['Running', 'Health check failed: context deadline exceeded'],
  removed: ['Waiting', 'Runner Containerd(etcd) exited without error, going to restart it'],
  crashes: ['Waiting', 'Error running Containerd(etcd), going to restart forever: task "etcd" failed: exit code 2'],
  starts: ['Waiting', 'Waiting for service "cri" to be "up"'],
  pulls: ['Preparing', 'Running pre state'],
  waits: ['Preparing', 'Running pre state'],
  'gave up': [
    'Failed',
    'Failed to run pre stage: failed to build initial etcd cluster: failed to build cluster arguments: timeout',
  ],
  'no image': ['Failed', 'Failed to run pre stage: failed to pull image "registry.k8s.io/etcd:v3.6.5": no such host'],
  'bad restore': ['Failed', 'Failed to run pre stage: error recovering from the snapshot: no space left on device'],
} as const;

/** A control plane as it really is. */
export interface Plane {
  readonly etcd: keyof typeof services;
  /** The default is v1.14.0. */
  readonly talos?: string;
  /** What a Talos of 1.15 or newer reports instead of listing a service. */
  readonly membership?: Partial<EtcdMembership>;
  readonly isOff?: boolean;
  /** It is in no list. */
  readonly isForgotten?: boolean;
  /** The number of the control plane that it follows, from 1. */
  readonly leader?: number | null;
  readonly isLearner?: boolean;
  readonly isCorrupt?: boolean;
  /** It reports the alarm CORRUPT without a member. */
  readonly seesCorruption?: boolean;
  readonly configuration?: ControlPlaneDetails['configuration'];
  readonly isInit?: boolean;
  readonly isContainer?: boolean;
  readonly isClockOff?: boolean;
  /** Its details cannot be read. */
  readonly isUnread?: boolean;
  readonly partitions?: readonly string[];
}

export const addressOf = (index: number): string => `10.0.0.${index + 1}`;
const idOf = (number: number): string => String(number).padStart(16, '0');

function nodeOf(plane: Plane, index: number, all: readonly Plane[]): NodeRecord {
  const [state, message] = services[plane.etcd];
  const service: TalosService = { id: 'etcd', state, message, health: 'Fail', changedAt: readAt - 3_600_000 };
  const status = {
    ...etcdStatusOf('ryzen'),
    memberId: idOf(index + 1),
    leaderId: plane.leader ? idOf(plane.leader) : null,
    learner: plane.isLearner ?? false,
    alarms: all
      .flatMap(({ isCorrupt }, at) => (isCorrupt ? [{ memberId: idOf(at + 1), alarm: 'CORRUPT' }] : []))
      .concat(plane.seesCorruption ? [{ memberId: idOf(0), alarm: 'CORRUPT' }] : []),
  };
  const unmetConditions = plane.isClockOff ? [{ name: 'time', reason: 'time is not synced' }] : [];
  const name = `cp${index + 1}`;
  const facts = {
    hostname: name,
    kubernetes: { name, ready: false, cordoned: false },
    services: plane.membership ? [] : [service],
    etcdStatus: plane.etcd === 'runs' ? status : loadingState,
    machineStatus: { stage: 'running', ready: false, unmetConditions, bootMarker: null },
    version: {
      talosVersion: plane.talos ?? 'v1.14.0',
      architecture: null,
      platform: plane.isContainer ? 'container' : 'metal',
    },
  };
  const membership = { phase: 'joining', memberId: null, error: null, since: readAt, ...plane.membership };
  return makeNode(addressOf(index), facts, {
    ...(plane.isOff && { contact: failingContact(2) }),
    ...(plane.membership && { etcdMembership: ok(membership) }),
  });
}

function detailsOf({
  etcd,
  isInit = false,
  isUnread,
  partitions = [],
  configuration = loadingState,
}: Plane): ControlPlaneDetails {
  if (isUnread)
    return {
      isInit: null,
      volumes: null,
      etcdImage: null,
      hasImage: null,
      crashLine: null,
      configuration: loadingState,
    };
  return {
    isInit,
    configuration,
    volumes: ['EPHEMERAL', ...partitions].map((name) => ({ name, path: '/dev/sda6' }) as VolumeStatus),
    etcdImage: 'registry.k8s.io/etcd:v3.6.5',
    hasImage: etcd !== 'pulls',
    crashLine: etcd === 'crashes' ? 'panic: freepages: failed to get all reachable pages' : null,
  };
}

/** What a restore sees of these control planes, which are called cp1, cp2, … */
export function sightOf(planes: readonly Plane[], rest: Partial<RestoreObservation> = {}): RestoreObservation {
  return {
    now: readAt,
    nodes: planes.flatMap((plane, index) => (plane.isForgotten ? [] : [nodeOf(plane, index, planes)])),
    etcd: { quorum: null },
    isListIncomplete: false,
    details: new Map(planes.map((plane, index) => [addressOf(index), detailsOf(plane)])),
    orders: { restore: null, wipes: new Map(), removed: [] },
    snapshot: { isCopy: false, revision: 100, nodes: [] },
    newestSaved: null,
    ...rest,
  };
}
