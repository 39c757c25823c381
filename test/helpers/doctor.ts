import type { ReadingValues } from '../../source/domain/base/freshness.ts';
import type { Loaded } from '../../source/domain/base/loaded.ts';
import type { InsecureProbeResult } from '../../source/domain/cluster/nodes/machine.ts';
import { getBootTime } from '../../source/domain/cluster/status/transitions.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import { initialDoctorState } from '../../source/state/doctor/doctor.ts';
import type { DoctorState } from '../../source/state/doctor/select-diagnosis.ts';
import type { TabsState } from '../../source/state/tabs/tab-store.ts';
import { getReadingKey } from '../../source/talosctl/readings/table.ts';
import { clusterOf, homelabNodes } from './cluster.ts';
import { readAt } from './nodes.ts';
import { withRealBoot } from './real-boot.ts';

export const addresses = { ryzen: '192.168.1.101', intel: '192.168.1.102', m1mac: '192.168.1.103' } as const;
type Name = keyof typeof addresses;

const healthy: Partial<ReadingValues> = {
  diagnostics: [],
  volumes: [],
  mounts: [],
  links: [],
  timeStatus: { synced: true, syncDisabled: false },
  staticPods: [
    {
      id: 'kube-system/kube-apiserver-x',
      phase: 'Running',
      isReady: true,
      unmet: [],
      restarts: 0,
      images: [],
    },
  ],
};

/** A part with an argument is written "containerLog ID". */
function readOf(
  address: string,
  exam: Partial<ReadingValues>,
  cluster: ClusterState,
  { unread, hasOwnBoot }: Case,
): TabsState {
  const node = cluster.nodes.byId[address];
  const own = exam.kernelLog ?? [];
  const kernelLog = hasOwnBoot ? own : withRealBoot(own, (node && getBootTime(node)) ?? readAt, readAt);
  const entries = Object.entries({ ...healthy, ...exam, kernelLog }).map(([name, value]) => [
    getReadingKey({ reading: name.split(' ')[0] as 'links', args: name.split(' ').slice(1) }),
    {
      loaded: unread?.[name as keyof ReadingValues] ?? { status: 'ok', value, at: readAt },
      at: readAt,
      previous: null,
    },
  ]);
  return { address, readings: Object.fromEntries(entries) };
}

export interface Case {
  readonly cluster?: ClusterState;
  readonly read?: Partial<Record<Name, Partial<ReadingValues>>>;
  /** What became of reads that gave no value, on every node. */
  readonly unread?: Partial<Record<keyof ReadingValues, Loaded<never>>>;
  /** The kernel logs are exactly as given, for tests that compare boots. */
  readonly hasOwnBoot?: true;
  readonly incidents?: ClusterState['incidents'];
  readonly muted?: readonly string[];
  readonly insecureResponses?: Readonly<Record<string, InsecureProbeResult>>;
  readonly warnings?: DoctorState['warnings'];
  readonly changes?: DoctorState['changes'];
  readonly kubernetesRollback?: DoctorState['kubernetesRollback'];
}

/** What the doctor has of the three control planes; all is well but for what is given. Each kernel log begins with a real boot. */
export function doctorInput({
  cluster = clusterOf(homelabNodes),
  read = {},
  incidents,
  muted = [],
  insecureResponses = {},
  warnings,
  changes = [],
  kubernetesRollback = null,
  ...options
}: Case) {
  const nodes = new Map(
    Object.entries(addresses).map(([name, address]) => [
      address,
      readOf(address, read[name as Name] ?? {}, cluster, options),
    ]),
  );
  const none = { status: 'ok', value: [], at: readAt } as const;
  const state: DoctorState = {
    ...initialDoctorState,
    nodes,
    warnings: warnings ?? none,
    insecureResponses,
    changes,
    kubernetesRollback,
    mutedKinds: muted,
    readAt,
  };
  return { cluster: incidents ? { ...cluster, incidents } : cluster, viewState: state };
}
