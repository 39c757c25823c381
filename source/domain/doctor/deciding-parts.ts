import type { ReadingName } from '../base/freshness.ts';
import type { FindingName } from '../cluster/status/finding-kinds.ts';
import type { DoctorFinding } from './finding.ts';

type PartsByKind = Partial<Record<FindingName, readonly ReadingName[]>>;

/** No reboot causes these, neither the machine's own nor that of another. */
const machineFaults: readonly FindingName[] = [
  'disk-full',
  'etcd-space',
  'dns',
  'volume',
  'link',
  'bond',
  'disk',
  'file-system',
  'hardware',
  'network-card',
  'kernel',
  'driver',
  'out-of-memory',
];

/** For findings that do not name their readings, and do not come from the kernel's log. */
const partsByKind: PartsByKind = {
  'disk-full': ['mounts'],
  'etcd-space': ['processes'],
  dns: ['nameServers'],
  volume: ['volumes'],
  link: ['links', 'wantedLinks'],
  bond: ['links'],
  disk: ['diskHealth'],
  'out-of-memory': ['memoryActions'],
  'etcd-slow': ['etcdLog'],
  'virtual-ip': ['addresses'],
  kubespan: ['kubeSpanPeers'],
  clock: ['timeStatus'],
  route: ['routes'],
  diagnostic: ['diagnostics'],
  'kubelet-certificate': ['diagnostics'],
  'static-pods': ['staticPods', 'pods'],
  'no-component': ['staticPods'],
  'network-pod': ['pods'],
  'system-pod': ['pods'],
  'boot-default': ['defaultEntry'],
  cpu: ['processes'],
};

export const isMachineFault = ({ name }: DoctorFinding): boolean => machineFaults.includes(name);

/** The readings that show whether a finding still holds. Without any, it needs a whole examination. */
export function listDecidingParts(finding: DoctorFinding): readonly ReadingName[] {
  if (finding.restsOn) return finding.restsOn;
  if (finding.command === 'dmesg' && isMachineFault(finding)) return ['kernelLog'];
  return partsByKind[finding.name] ?? [];
}
