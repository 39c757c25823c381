import type { PciDevice, SmbiosBoardInfo } from '../cluster/scenario.ts';
import type { NodeState } from '../cluster/world-state.ts';
import {
  buildUnchangedResource,
  type ResourceBuildersByType,
  type SimulatedResource,
} from '../resources/resource-specs.ts';
import { pickBySeed, seededHex, seededRandom } from '../seeded-random.ts';

/** Splits text such as "0x1002 AMD" at the first space. */
function splitIdAndName(text: string): readonly [id: string, name: string] {
  const at = text.indexOf(' ');
  return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + 1)];
}

type SystemInformation = Pick<SmbiosBoardInfo, 'manufacturer' | 'productName' | 'processor' | 'serialnumber' | 'uuid'>;

/** These values come from the recordings. */
const ryzenSystemInformation: SystemInformation = {
  manufacturer: 'ASUS',
  productName: 'System Product Name',
  processor: 'AMD Ryzen 9 5950X 16-Core Processor',
  serialnumber: '9A8F74CECC',
  uuid: 'aee8ee48-1e46-49d7-ab7f-c57d09a3d5a6',
};

const otherMachineModels: readonly (readonly [manufacturer: string, productName: string, processor: string])[] = [
  ['Intel(R) Client Systems', 'NUC13ANHi7', '13th Gen Intel(R) Core(TM) i7-1360P'],
  ['Dell Inc.', 'PowerEdge R650', 'Intel(R) Xeon(R) Gold 6330 CPU @ 2.00GHz'],
  ['Supermicro', 'AS -1114S-WN10RT', 'AMD EPYC 7232P 8-Core Processor'],
];

export function getSystemInformation({ node }: NodeState): SystemInformation {
  if (node.hardware) {
    const { manufacturer, productName, processor, serialnumber, uuid } = node.hardware.board;
    return { manufacturer, productName, processor, serialnumber, uuid };
  }
  if (node.address === '192.168.1.101') return ryzenSystemInformation;
  const hex = (part: number): string => seededHex(node.nodeId, 'machine', part);
  // Only the first model has an Intel GPU.
  const model = node.hostname === 'intel' ? 0 : seededRandom(node.nodeId, 'make');
  const [manufacturer, productName, processor] =
    node.architecture === 'arm64'
      ? (['Apple', 'Mac mini (M1, 2020)', 'Apple M1'] as const)
      : (pickBySeed(otherMachineModels, model) as (typeof otherMachineModels)[number]);
  const all = [0, 1, 2, 3].map(hex).join('');
  return {
    manufacturer,
    productName,
    processor,
    serialnumber: hex(9).toUpperCase(),
    uuid: all.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5'),
  };
}

function getProcessorDetails({ node }: NodeState, processor: string) {
  const { cores, architecture, hardware } = node;
  if (hardware) {
    const { board } = hardware;
    return { cores: board.cores, threads: board.threads, manufacturer: board.processorMaker };
  }
  const threads = architecture === 'arm64' ? cores : cores * 2;
  return { cores, threads, manufacturer: processor.split(' ')[0] ?? '' };
}

function toPciDeviceResource(state: NodeState, device: PciDevice): SimulatedResource {
  const [classId, name] = splitIdAndName(device.class);
  const [subclassId, subclass] = splitIdAndName(device.subclass);
  const [vendorId, vendor] = splitIdAndName(device.vendor);
  const [productId, product] = splitIdAndName(device.product);
  const spec = {
    class: name,
    class_id: classId,
    subclass,
    subclass_id: subclassId,
    vendor,
    vendor_id: vendorId,
    product,
    product_id: productId,
    ...(device.driver === undefined ? {} : { driver: device.driver }),
  };
  return buildUnchangedResource(state, device.id, spec);
}

function listMemoryModules(state: NodeState): readonly SimulatedResource[] {
  const isRyzen = state.node.address === '192.168.1.101';
  const sizeMiB = isRyzen ? 32_768 : Math.floor(state.node.memoryMegabytes / 2);
  return ['DIMM_A1', 'DIMM_B1'].map((deviceLocator) => {
    const spec = {
      deviceLocator,
      manufacturer: isRyzen ? 'G Skill Intl' : 'Samsung',
      productName: isRyzen ? 'F4-3600C18-32GTZN' : 'M393A4K40DB3-CWE',
      sizeMiB,
      speed: isRyzen ? 3600 : 3200,
    };
    return buildUnchangedResource(state, deviceLocator, spec);
  });
}

export const hardwareResourcesByType: ResourceBuildersByType = {
  systeminformations: (state) => {
    const { processor: _, ...machine } = getSystemInformation(state);
    const spec = { ...machine, version: '1.0', wakeUpType: 'Power Switch' };
    return [buildUnchangedResource(state, 'systeminformation', spec)];
  },
  processors: (state) => {
    const { processor } = getSystemInformation(state);
    const { cores, threads, manufacturer } = getProcessorDetails(state, processor);
    const spec = {
      coreCount: cores,
      coreEnabled: cores,
      manufacturer,
      maxSpeedMhz: 4900,
      productName: processor,
      socket: 'CPU-0',
      threadCount: threads,
    };
    return [buildUnchangedResource(state, 'CPU-0', spec)];
  },
  pcidevices: (state) => (state.node.hardware?.devices ?? []).map((device) => toPciDeviceResource(state, device)),
  memorymodules: listMemoryModules,
};
