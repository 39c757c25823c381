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
  clock: ['timeStatus', 'timeCheck'],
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

/** A reading, and its argument if it takes one. */
export type FindingPart = readonly [part: ReadingName, argument?: string];

/** What to read at the first sign: the finding's own readings, and those of the causes that it names. */
export const listFirstParts = (finding: DoctorFinding): readonly FindingPart[] =>
  [...listDecidingParts(finding), ...(finding.causedBy ?? []).flatMap((name) => partsByKind[name] ?? [])].map(
    (part) => [part],
  );

/** What shows the end of an open problem. One log cannot confirm a finding, but it does show that its errors have stopped. */
export function listEvidenceParts(finding: DoctorFinding): readonly FindingPart[] {
  const deciding = listDecidingParts(finding);
  if (deciding.length > 0) return deciding.map((part) => [part]);
  if (finding.container) return [['containerLog', finding.container]];
  const [command, service] = finding.command?.split(' ') ?? [];
  if (command === 'dmesg') return [['kernelLog']];
  if (command !== 'logs' || service === undefined) return [];
  return [service === 'etcd' ? ['etcdLog'] : ['serviceLog', service]];
}
