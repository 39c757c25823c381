import type { AttachedDisk, SimulatedHardware } from '../cluster/scenario.ts';
import {
  getDocumentKind,
  getNestedString,
  getNestedValue,
  isYamlMapping,
  mergeIntoMainDocument,
  type YamlMapping,
} from '../generate/documents.ts';
import type { ControlPlaneComponents, SimulatedConfiguration } from './life-cycle-actions.ts';

/** Extracts the fields that the simulator uses from a valid machine configuration. */
export function toSimulatedConfiguration(documents: readonly YamlMapping[], text: string): SimulatedConfiguration {
  const main = mergeIntoMainDocument(documents);
  const findDocument = (kind: string) => documents.find((document) => getDocumentKind(document) === kind);
  const version = /:(v[^:@]+)/.exec(getNestedString(main, 'machine', 'kubelet', 'image') ?? '')?.[1];
  return {
    authority: getNestedString(main, 'machine', 'ca', 'crt') ?? '',
    role: getNestedString(main, 'machine', 'type') === 'worker' ? 'worker' : 'controlplane',
    hostname:
      getNestedString(findDocument('HostnameConfig'), 'hostname') ??
      getNestedString(main, 'machine', 'network', 'hostname'),
    clusterName: getNestedString(main, 'cluster', 'clusterName') ?? '',
    clusterId: getNestedString(main, 'cluster', 'id') ?? '',
    endpoint: getNestedString(main, 'cluster', 'controlPlane', 'endpoint') ?? '',
    kubernetesVersion: version ?? 'v1.36.1',
    installImage: getNestedString(main, 'machine', 'install', 'image'),
    virtualAddress: getNestedString(findDocument('Layer2VIPConfig'), 'name') ?? findVirtualAddress(main),
    sysctls: toStringRecord(getNestedValue(main, 'machine', 'sysctls')),
    nodeLabels: getNodeLabels(main),
    components: getComponents(main, findDocument('KubeAPIServerConfig') !== undefined),
    staticAddresses: getStaticAddresses(documents),
    text,
  };
}

/** Omits the control plane label, because only the new configuration format lists it. In the old one it is implicit. */
function getNodeLabels(main: YamlMapping): SimulatedConfiguration['nodeLabels'] {
  const { 'node-role.kubernetes.io/control-plane': _, ...others } = toStringRecord(
    getNestedValue(main, 'machine', 'nodeLabels'),
  );
  return others;
}

function getComponents(main: YamlMapping, hasApiServerDocument: boolean): ControlPlaneComponents {
  const names = ['apiServer', 'controllerManager', 'scheduler'];
  return Object.fromEntries(
    names.map((name) => [
      name,
      {
        image: getNestedString(main, 'cluster', name, 'image'),
        extraArgs: toStringRecord(getNestedValue(main, 'cluster', name, 'extraArgs')),
        ...(name === 'apiServer' && hasApiServerDocument && { hasDocument: true }),
      },
    ]),
  );
}

const getListAtPath = (value: unknown, ...path: readonly string[]): readonly unknown[] => {
  const list = getNestedValue(value, ...path);
  return Array.isArray(list) ? list : [];
};

/** Returns none if any interface also uses DHCP, because the machine then keeps its current address. */
function getStaticAddresses(documents: readonly YamlMapping[]): readonly string[] {
  const interfaces = documents.flatMap((document) => getListAtPath(document, 'machine', 'network', 'interfaces'));
  const usesDhcp =
    interfaces.some((link) => getNestedValue(link, 'dhcp') === true) ||
    documents.some((document) => getDocumentKind(document) === 'DHCPv4Config');
  if (usesDhcp) return [];
  const linkConfigs = documents.filter((document) => getDocumentKind(document) === 'LinkConfig');
  return [
    ...interfaces.flatMap((link) => getListAtPath(link, 'addresses')).map(String),
    ...linkConfigs
      .flatMap((link) => getListAtPath(link, 'addresses'))
      .flatMap((linkAddress) => getNestedString(linkAddress, 'address') ?? []),
  ].map((address) => address.replace(/\/\d+$/, ''));
}

function findVirtualAddress(main: YamlMapping): string | null {
  const addresses = getListAtPath(main, 'machine', 'network', 'interfaces').map((link) =>
    getNestedString(link, 'vip', 'ip'),
  );
  return addresses.find((address) => address !== null) ?? null;
}

function toStringRecord(value: unknown): Readonly<Record<string, string>> {
  return isYamlMapping(value)
    ? Object.fromEntries(Object.entries(value).map(([name, fieldValue]) => [name, String(fieldValue)]))
    : {};
}

/** Returns the first disk that Talos could install to, such as "nvme0n1", or null if none matches. */
export function selectInstallDisk(documents: readonly YamlMapping[], { disks }: SimulatedHardware): string | null {
  const install = getNestedValue(mergeIntoMainDocument(documents), 'machine', 'install');
  const path = getNestedString(install, 'disk');
  const selector = getNestedValue(install, 'diskSelector');
  const isSelected = isYamlMapping(selector)
    ? (disk: AttachedDisk) => Object.entries(selector).every(([name, value]) => matchesDiskSelector(disk, name, value))
    : (disk: AttachedDisk) => path !== null && hasDiskPath(disk, path);
  return disks.find(isSelected)?.id ?? null;
}

/** Matches the device path, or a name that udev derives from the model, serial number or WWID. */
function hasDiskPath({ id, serial, wwid }: AttachedDisk, path: string): boolean {
  if (!path.startsWith('/dev/disk/by-id/')) return path === `/dev/${id}`;
  return [serial, wwid.replace(/^naa\./, '0x')].some((name) => name !== '' && path.endsWith(name));
}

const bytesByUnit: Readonly<Record<string, number>> = {
  MB: 1e6,
  GB: 1e9,
  TB: 1e12,
  MiB: 2 ** 20,
  GiB: 2 ** 30,
  TiB: 2 ** 40,
};

function matchesDiskSelector(disk: AttachedDisk, name: string, value: unknown): boolean {
  const expected = String(value);
  if (name === 'match') {
    // The simulator knows only expressions such as `disk.serial == "S5GXNF0R"`.
    const [, field = '', text] = /^disk\.(\w+) == "(.*)"$/.exec(expected) ?? [];
    return matchesDiskSelector(disk, field === 'dev_path' ? 'name' : field, text);
  }
  if (name === 'size') return matchesSizeCondition(disk.bytes, expected);
  if (name === 'type') return expected === getDiskType(disk);
  const attributes: Readonly<Record<string, string>> = {
    name: `/dev/${disk.id}`,
    model: disk.model,
    serial: disk.serial,
    wwid: disk.wwid,
    busPath: disk.busPath,
  };
  const pattern = expected.split('*').map(RegExp.escape).join('.*');
  return new RegExp(`^${pattern}$`).test(attributes[name] ?? '');
}

function getDiskType({ transport, isRotational }: AttachedDisk): string {
  if (transport === 'nvme') return 'nvme';
  return isRotational ? 'hdd' : 'ssd';
}

function matchesSizeCondition(bytes: number, expected: string): boolean {
  const [, operator = '==', number = '', unit = 'MB'] = /^([<>=]*)\s*([\d.]+)\s*(\w+)?$/.exec(expected) ?? [];
  const size = Number(number) * (bytesByUnit[unit] ?? 1);
  if (operator.startsWith('>')) return operator === '>' ? bytes > size : bytes >= size;
  if (operator.startsWith('<')) return operator === '<' ? bytes < size : bytes <= size;
  return bytes === size;
}
