import type { DiskView } from '../../source/domain/cluster/nodes/disks.ts';
import type { BareMachine, BootedImage } from '../../source/domain/deploy/machine.ts';
import { createBareScenario, type Scenario } from '../../source/simulator/practice/practice.ts';

/** An empty NVMe disk. */
export const diskOf = (change: Partial<DiskView> = {}): DiskView => ({
  id: 'nvme0n1',
  path: '/dev/nvme0n1',
  model: 'Samsung SSD 980',
  serial: 'S5GXNF0R',
  wwid: 'eui.0025388',
  busPath: null,
  bytes: 1e12,
  transport: 'nvme',
  rotational: false,
  readOnly: false,
  madeOf: [],
  isSystem: false,
  volumes: [],
  ...change,
});

export const partitionOf = (content: string | null, name: string | null = null) => ({
  path: '/dev/sda1',
  name,
  phase: null,
  content,
  bytes: 1e9,
  fileSystem: null,
});

/** The plain image, without a schematic. */
export const imageOf = (change: Partial<BootedImage> = {}): BootedImage => ({
  schematic: null,
  contents: null,
  factory: null,
  extensions: [],
  platform: 'metal',
  isSigned: false,
  ...change,
});

/** A machine that waits for its configuration. */
export const machineOf = ({ address = '192.168.1.101', ...change }: Partial<BareMachine> = {}): BareMachine => ({
  address,
  talos: 'v1.13.3',
  architecture: 'amd64',
  hostname: 'talos-abc-def',
  system: { manufacturer: 'ASUS', product: 'Board', version: null, serial: null },
  processors: [{ socket: 'CPU-0', product: 'AMD Ryzen 9 5900X', cores: 12, threads: 24, maxMegahertz: 4900 }],
  memoryBytes: 2 ** 36,
  disks: [diskOf()],
  links: [],
  addresses: [{ address: `${address}/24`, link: 'enp5s0', family: 'inet4', scope: 'global', flags: [] }],
  cards: [],
  image: imageOf(),
  gateway: '192.168.1.1',
  nameservers: ['192.168.1.1'],
  unread: [],
  ...change,
});

/**
 * The practice machines at 127.0.0.101 and so on: what looks at their certificates stays on this machine.
 *
 * @param pace - 1 is as in a practice cluster, less is quicker
 */
export const loopbackMachines = (pace: number): Scenario => ({
  ...(JSON.parse(JSON.stringify(createBareScenario(Date.now())).replaceAll('192.168.1.', '127.0.0.')) as Scenario),
  hasVaryingLoad: true,
  pace,
});
