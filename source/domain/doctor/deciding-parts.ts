import type { ReadingName } from '../base/freshness.ts';
import type { FindingName } from '../cluster/status/finding-kinds.ts';
import type { DoctorFinding } from './finding.ts';

type PartsByKind = Partial<Record<FindingName, readonly ReadingName[]>>;

/** No reboot causes these, neither the machine's own nor that of another. */
const partsByMachineFault: PartsByKind = {
  'disk-full': ['mounts'],
  'etcd-space': ['processes'],
  dns: ['nameServers'],
  volume: ['volumes'],
  link: ['links', 'wantedLinks'],
  bond: ['links'],
  disk: ['diskHealth'],
  'file-system': ['kernelLog'],
  hardware: ['kernelLog'],
  'network-card': ['kernelLog'],
  kernel: ['kernelLog'],
  driver: ['kernelLog'],
  'out-of-memory': ['memoryActions'],
};

const partsByKind: PartsByKind = {
  ...partsByMachineFault,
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

/** The readings that usually show whether a finding still holds. Other kinds need a whole examination. */
export const listDecidingParts = ({ name, command }: DoctorFinding): readonly ReadingName[] =>
  command === 'dmesg' && name in partsByMachineFault ? ['kernelLog'] : (partsByKind[name] ?? []);

export const isMachineFault = ({ name }: DoctorFinding): boolean => name in partsByMachineFault;
