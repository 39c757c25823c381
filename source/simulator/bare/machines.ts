import {
  type AttachedDisk,
  type AttachedPartition,
  type BareMachine,
  createHomelabScenario,
  type PciDevice,
  type Scenario,
  type SimulatedExtension,
  type SimulatedHardware,
  type SimulatedNode,
  type SmbiosBoardInfo,
} from '../cluster/scenario.ts';
import { minuteMs } from '../units.ts';
import { createInstallation, emptySchematicId } from '../upgrade/installation.ts';

/** The cluster has this name until a configuration gives it one. */
export const placeholderClusterName = 'practice-machines';

const gigabyte = 1_000_000_000;

/**
 * Creates the homelab's machines before there is a cluster, each booted from the Talos v1.13.3 ISO. The network also
 * has a machine with Talos on its disk, a member of another cluster, and a non-Talos device.
 * @param now - in ms since the epoch
 */
export function createBareScenario(now: number): Scenario {
  const [ryzen, intel, m1mac] = createHomelabScenario(now).nodes as [SimulatedNode, SimulatedNode, SimulatedNode];
  const booted = (node: SimulatedNode, hardware: SimulatedHardware, minutesAgo: number): SimulatedNode => ({
    address: node.address,
    hostname: `talos-${node.nodeId.slice(0, 3).toLowerCase()}-${node.nodeId.slice(3, 6).toLowerCase()}`,
    role: 'controlplane',
    architecture: node.architecture,
    talosVersion: 'v1.13.3',
    kubernetesVersion: 'v1.36.1',
    schematic: emptySchematicId,
    extensions: [],
    installation: createInstallation(null, { systemDisk: '', bootedWithUki: false }),
    cores: node.cores,
    memoryMegabytes: node.memoryMegabytes,
    load: node.load,
    bootedAt: now - minutesAgo * minuteMs,
    nodeId: node.nodeId,
    etcdMemberId: node.etcdMemberId,
    hardware,
  });
  const old = { ...intel, address: '192.168.1.104', nodeId: 'Hq7TjUe2cJtnZxY5mWb9RkSdVfGaLp3oQ8rNyE6uKiA4' };
  const member = {
    ...intel,
    address: '192.168.1.105',
    nodeId: 'Lw4PzXc8vBnM2kJhG6fDsAqWeRtYuI9oZ3xCvB7nM5Qs',
  };
  const printer = { ...intel, address: '192.168.1.106', nodeId: 'none' };
  return {
    ...createHomelabScenario(now),
    clusterName: placeholderClusterName,
    clusterId: '',
    clusterEndpoint: '',
    nodes: [],
    endpoints: [],
    bare: [
      { name: 'ryzen', kind: 'waiting', node: booted(ryzen, ryzenHardware, 4) },
      { name: 'intel', kind: 'waiting', node: booted(intel, intelHardware, 3) },
      { name: 'm1mac', kind: 'waiting', node: booted(m1mac, m1macHardware, 2) },
      { name: 'old', kind: 'halted', node: booted(old, usedMachineHardware, 5) },
      { name: 'neighbour', kind: 'member', node: booted(member, intelHardware, 90_000) },
      { name: 'printer', kind: 'other', node: booted(printer, intelHardware, 90_000) },
    ],
  };
}

const usbBusPath = '/pci0000:00/0000:00:14.0/usb2/2-3/2-3:1.0/host6/target6:0:0/6:0:0:0';
const sataBusPath = '/pci0000:00/0000:00:17.0/ata3/host2/target2:0:0/2:0:0:0';

/** The USB stick with the ISO appears as a disk. */
const installerUsbStick: AttachedDisk = {
  id: 'sdb',
  bytes: 31_042_043_904,
  busPath: usbBusPath,
  model: 'Ultra Fit',
  serial: '4C530001240828108391',
  wwid: '',
  transport: 'usb',
  content: 'iso9660',
  partitions: [],
};

const ryzenBoard: SmbiosBoardInfo = {
  manufacturer: 'ASUS',
  productName: 'System Product Name',
  processor: 'AMD Ryzen 9 5900X 12-Core Processor',
  processorMaker: 'Advanced Micro Devices, Inc.',
  cores: 12,
  threads: 24,
  serialnumber: '82D295EF12',
  uuid: '8cbd25c8-7643-47ab-99e3-8f281cdb9d9c',
};

/** Each line is one device. The last column is its kernel module, and is omitted if the kernel has none. */
const parsePciDeviceTable = (table: string): readonly PciDevice[] =>
  table
    .trim()
    .split('\n')
    .map((line) => {
      const [id = '', kind = '', subclass = '', vendor = '', product = '', driver] = line.split(' | ');
      return { id, class: kind, subclass, vendor, product, ...(driver && { driver }) };
    });

/** The graphics card has no driver without the amdgpu extension. */
const ryzenPciDevices: readonly PciDevice[] = parsePciDeviceTable(`
0000:00:00.0 | 0x06 Bridge | 0x00 Host bridge | 0x1022 Advanced Micro Devices, Inc. [AMD] | 0x1480 Starship/Matisse Root Complex
0000:02:00.0 | 0x01 Mass storage controller | 0x08 Non-Volatile memory controller | 0x144d Samsung Electronics Co Ltd | 0xa80a NVMe SSD Controller PM9A1/PM9A3/980PRO | nvme
0000:05:00.0 | 0x02 Network controller | 0x00 Ethernet controller | 0x8086 Intel Corporation | 0x15f3 Ethernet Controller I225-V | igc
0000:0a:00.0 | 0x03 Display controller | 0x00 VGA compatible controller | 0x1002 Advanced Micro Devices, Inc. [AMD/ATI] | 0x73df Navi 22 [Radeon RX 6700/6700 XT/6750 XT / 6800M/6850M XT]
`);

const ryzenHardware: SimulatedHardware = {
  board: ryzenBoard,
  devices: ryzenPciDevices,
  port: {
    name: 'enp5s0',
    hardware: { driver: 'igc', product: 'Ethernet Controller I225-V', speed: 2500 },
  },
  disks: [
    {
      id: 'nvme0n1',
      bytes: 1_000_204_886_016,
      busPath: '/pci0000:00/0000:00:01.2/0000:02:00.0',
      model: 'Samsung SSD 980 PRO 1TB',
      serial: '82D295EF12',
      wwid: 'eui.002535a7ced4e030',
      transport: 'nvme',
      content: '',
      partitions: [],
    },
    {
      id: 'sda',
      bytes: 2_000_398_934_016,
      busPath: sataBusPath,
      model: 'WDC WD20EFZX-68A',
      serial: 'WD-WX52D40R7H1K',
      wwid: 'naa.50014ee2b9c7a1f4',
      transport: 'sata',
      isRotational: true,
      content: 'gpt',
      partitions: [{ content: 'ext4', bytes: 2_000_396_836_864, label: 'photos' }],
    },
    installerUsbStick,
  ],
};

const intelHardware: SimulatedHardware = {
  board: {
    manufacturer: 'Intel(R) Client Systems',
    productName: 'NUC13ANHi7',
    processor: '13th Gen Intel(R) Core(TM) i7-1360P',
    processorMaker: 'Intel(R) Corporation',
    cores: 12,
    threads: 16,
    serialnumber: 'G6AN24800BXK',
    uuid: '5b3f6c0e-9a41-4d7e-8f0c-1c697a02d5be',
  },
  devices: parsePciDeviceTable(`
0000:00:00.0 | 0x06 Bridge | 0x00 Host bridge | 0x8086 Intel Corporation | 0xa706 Raptor Lake-P/U 6p+8e cores Host Bridge/DRAM Controller
0000:00:02.0 | 0x03 Display controller | 0x00 VGA compatible controller | 0x8086 Intel Corporation | 0xa7a0 Raptor Lake-P [Iris Xe Graphics]
0000:00:17.0 | 0x01 Mass storage controller | 0x06 SATA controller | 0x8086 Intel Corporation | 0x51d3 Alder Lake-P SATA AHCI Controller | ahci
0000:56:00.0 | 0x02 Network controller | 0x00 Ethernet controller | 0x8086 Intel Corporation | 0x125c Ethernet Controller I226-V | igc
`),
  port: {
    name: 'enp86s0',
    hardware: { driver: 'igc', product: 'Ethernet Controller I226-V', speed: 2500 },
  },
  disks: [
    {
      id: 'sda',
      bytes: 500_107_862_016,
      busPath: '/pci0000:00/0000:00:17.0/ata1/host0/target0:0:0/0:0:0:0',
      model: 'CT500MX500SSD1',
      serial: '49A502415D',
      wwid: 'naa.500a0751e6a5c2d8',
      transport: 'sata',
      content: '',
      partitions: [],
    },
  ],
};

const m1macHardware: SimulatedHardware = {
  board: {
    manufacturer: 'QEMU',
    productName: 'QEMU Virtual Machine',
    processor: 'virt-9.1',
    processorMaker: 'QEMU',
    cores: 8,
    threads: 8,
    serialnumber: '',
    uuid: 'c0a7d41b-6f0e-4c9a-a3e2-5d18b7f9e604',
  },
  devices: parsePciDeviceTable(`
0000:00:00.0 | 0x06 Bridge | 0x00 Host bridge | 0x1b36 Red Hat, Inc. | 0x0008 QEMU PCIe Host bridge
0000:00:01.0 | 0x02 Network controller | 0x00 Ethernet controller | 0x1af4 Red Hat, Inc. | 0x1000 Virtio network device | virtio-pci
0000:00:02.0 | 0x03 Display controller | 0x80 Display controller | 0x1af4 Red Hat, Inc. | 0x1050 Virtio 1.0 GPU | virtio-pci
0000:00:04.0 | 0x01 Mass storage controller | 0x00 SCSI storage controller | 0x1af4 Red Hat, Inc. | 0x1001 Virtio block device | virtio-pci
`),
  port: { name: 'enp0s1', hardware: { driver: 'virtio_net', product: 'Virtio network device' } },
  disks: [
    {
      id: 'vda',
      bytes: 274_877_906_944,
      busPath: '/pci0000:00/0000:00:04.0/virtio3',
      model: '',
      serial: '',
      wwid: '',
      transport: 'virtio',
      content: '',
      partitions: [],
    },
  ],
};

const installedTalosPartitions: readonly AttachedPartition[] = [
  { name: 'EFI', content: 'vfat', bytes: 2_202_009_600, label: 'EFI' },
  { name: 'META', content: 'talosmeta', bytes: 1_048_576 },
  { name: 'STATE', content: '', bytes: 104_857_600 },
  { name: 'EPHEMERAL', content: 'xfs', bytes: 237 * gigabyte, label: 'EPHEMERAL' },
];

/** A small, old machine whose disk was never wiped. */
const usedMachineHardware: SimulatedHardware = {
  board: {
    manufacturer: 'Dell Inc.',
    productName: 'OptiPlex 7060',
    processor: 'Intel(R) Core(TM) i5-8500T CPU @ 2.10GHz',
    processorMaker: 'Intel(R) Corporation',
    cores: 6,
    threads: 6,
    serialnumber: '7XK2WT2',
    uuid: '4c4c4544-0058-4b10-8032-b7c04f575432',
  },
  devices: parsePciDeviceTable(`
0000:00:02.0 | 0x03 Display controller | 0x00 VGA compatible controller | 0x8086 Intel Corporation | 0x3e92 CoffeeLake-S GT2 [UHD Graphics 630]
0000:00:1f.6 | 0x02 Network controller | 0x00 Ethernet controller | 0x8086 Intel Corporation | 0x15bb Ethernet Connection (7) I219-LM | e1000e
`),
  port: {
    name: 'eno1',
    hardware: { driver: 'e1000e', product: 'Ethernet Connection (7) I219-LM', speed: 1000 },
  },
  disks: [
    {
      id: 'sda',
      bytes: 240_057_409_536,
      busPath: sataBusPath,
      model: 'KINGSTON SA400S37240G',
      serial: '50026B7784A1C39E',
      wwid: 'naa.50026b7784a1c39e',
      transport: 'sata',
      content: 'gpt',
      partitions: installedTalosPartitions,
    },
    installerUsbStick,
  ],
};

/** For a schematic that the simulator does not know, this returns the extensions that the hardware needs. */
export function getSchematicExtensions(schematic: string | null, { node }: BareMachine): readonly SimulatedExtension[] {
  if (schematic === null || schematic === emptySchematicId) return [];
  const known = createHomelabScenario(0).nodes.find((simulatedNode) => simulatedNode.schematic === schematic);
  if (known) return known.extensions;
  const vendorExtensions = extensionsByCpuVendor[node.hardware?.board.processorMaker ?? ''] ?? [];
  return vendorExtensions.map(([name, version, description]) => ({ name, version, description }));
}

type ExtensionTuples = readonly (readonly [name: string, version: string, description: string])[];

const extensionsByCpuVendor: Readonly<Record<string, ExtensionTuples>> = {
  'Advanced Micro Devices, Inc.': [
    ['amd-ucode', '20251125', 'AMD microcode'],
    ['amdgpu', '20251125-v1.13.3', 'AMD GPU drivers and firmware'],
  ],
  'Intel(R) Corporation': [
    ['i915', '20251125-v1.13.3', 'Intel GPU drivers and firmware'],
    ['intel-ucode', '20251111', 'Intel microcode'],
  ],
  QEMU: [['qemu-guest-agent', '10.0.2', 'QEMU guest agent']],
};
