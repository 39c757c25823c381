import type { ReadingValues } from '../../source/domain/base/freshness.ts';
import type { InsecureProbeResult } from '../../source/domain/cluster/nodes/machine.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import { initialDoctorState } from '../../source/state/doctor/doctor.ts';
import type { DoctorState } from '../../source/state/doctor/select-diagnosis.ts';
import { getPartKey, type TabsState } from '../../source/state/tabs/tab-store.ts';
import { clusterOf, homelabNodes } from './cluster.ts';
import { readAt } from './nodes.ts';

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
function readOf(address: string, exam: Partial<ReadingValues>): TabsState {
  const entries = Object.entries({ ...healthy, ...exam }).map(([name, value]) => [
    getPartKey({ part: name.split(' ')[0] as 'links', args: name.split(' ').slice(1) }),
    { loaded: { status: 'ok', value, at: readAt }, at: readAt, previous: null },
  ]);
  return { address, readings: Object.fromEntries(entries) };
}

export interface Case {
  readonly cluster?: ClusterState;
  readonly read?: Partial<Record<Name, Partial<ReadingValues>>>;
  readonly muted?: readonly string[];
  readonly insecureResponses?: Readonly<Record<string, InsecureProbeResult>>;
  readonly warnings?: DoctorState['warnings'];
  readonly changes?: DoctorState['changes'];
  readonly kubernetesRollback?: DoctorState['kubernetesRollback'];
}

/** What the doctor has of the three control planes; all is well but for what is given. */
export function doctorInput({
  cluster,
  read = {},
  muted = [],
  insecureResponses = {},
  warnings,
  changes = [],
  kubernetesRollback = null,
}: Case) {
  const nodes = new Map(
    Object.entries(addresses).map(([name, address]) => [address, readOf(address, read[name as Name] ?? {})]),
  );
  const none = { status: 'ok', value: [], at: readAt } as const;
  const state: DoctorState = {
    ...initialDoctorState,
    nodes,
    warnings: warnings ?? none,
    insecureResponses,
    changes,
    kubernetesRollback,
    muted,
    readAt,
  };
  return { cluster: cluster ?? clusterOf(homelabNodes), viewState: state };
}
