import { buildMainDocument, type Fields, getDocumentKind, isFields, textAt, valueAt } from '../generate/documents.ts';
import type { AttachedDisk, SimulatedHardware } from '../scenario.ts';
import type { Components, Configuration } from './configure.ts';

/** Extracts the fields that the simulator uses from a valid machine configuration. */
export function toSimulatedConfiguration(documents: readonly Fields[], text: string): Configuration {
  const main = buildMainDocument(documents);
  const ofKind = (kind: string) => documents.find((document) => getDocumentKind(document) === kind);
  const version = /:(v[^:@]+)/.exec(textAt(main, 'machine', 'kubelet', 'image') ?? '')?.[1];
  return {
    authority: textAt(main, 'machine', 'ca', 'crt') ?? '',
    role: textAt(main, 'machine', 'type') === 'worker' ? 'worker' : 'controlplane',
    hostname: textAt(ofKind('HostnameConfig'), 'hostname') ?? textAt(main, 'machine', 'network', 'hostname'),
    clusterName: textAt(main, 'cluster', 'clusterName') ?? '',
    clusterId: textAt(main, 'cluster', 'id') ?? '',
    endpoint: textAt(main, 'cluster', 'controlPlane', 'endpoint') ?? '',
    kubernetesVersion: version ?? 'v1.36.1',
    installImage: textAt(main, 'machine', 'install', 'image'),
    virtualAddress: textAt(ofKind('Layer2VIPConfig'), 'name') ?? virtualAddressIn(main),
    sysctls: toStringRecord(valueAt(main, 'machine', 'sysctls')),
    nodeLabels: labelsIn(main),
    components: componentsIn(main, ofKind('KubeAPIServerConfig') !== undefined),
    staticAddresses: staticAddressesIn(documents),
    text,
  };
}

/** Omits the control plane label, which Talos adds by itself in the old format but the new format must list. */
function labelsIn(main: Fields): Configuration['nodeLabels'] {
  const { 'node-role.kubernetes.io/control-plane': _, ...others } = toStringRecord(
    valueAt(main, 'machine', 'nodeLabels'),
  );
  return others;
}

function componentsIn(main: Fields, hasApiServerDocument: boolean): Components {
  const names = ['apiServer', 'controllerManager', 'scheduler'];
  return Object.fromEntries(
    names.map((name) => [
      name,
      {
        image: textAt(main, 'cluster', name, 'image'),
        extraArgs: toStringRecord(valueAt(main, 'cluster', name, 'extraArgs')),
        ...(name === 'apiServer' && hasApiServerDocument && { hasDocument: true }),
      },
    ]),
  );
}

const listAt = (value: unknown, ...path: readonly string[]): readonly unknown[] => {
  const list = valueAt(value, ...path);
  return Array.isArray(list) ? list : [];
};

/** Returns none if any interface also uses DHCP, because the machine then keeps its current address. */
function staticAddressesIn(documents: readonly Fields[]): readonly string[] {
  const interfaces = documents.flatMap((one) => listAt(one, 'machine', 'network', 'interfaces'));
  const asksDhcp =
    interfaces.some((one) => valueAt(one, 'dhcp') === true) ||
    documents.some((one) => getDocumentKind(one) === 'DHCPv4Config');
  if (asksDhcp) return [];
  const ofLinks = documents.filter((one) => getDocumentKind(one) === 'LinkConfig');
  return [
    ...interfaces.flatMap((one) => listAt(one, 'addresses')).map(String),
    ...ofLinks.flatMap((one) => listAt(one, 'addresses')).flatMap((one) => textAt(one, 'address') ?? []),
  ].map((address) => address.replace(/\/\d+$/, ''));
}

function virtualAddressIn(main: Fields): string | null {
  const addresses = listAt(main, 'machine', 'network', 'interfaces').map((one) => textAt(one, 'vip', 'ip'));
  return addresses.find((address) => address !== null) ?? null;
}

function toStringRecord(value: unknown): Readonly<Record<string, string>> {
  return isFields(value) ? Object.fromEntries(Object.entries(value).map(([name, one]) => [name, String(one)])) : {};
}

/** Returns the first disk that Talos could install to, such as "nvme0n1", or null if none matches. */
export function selectInstallDisk(documents: readonly Fields[], { disks }: SimulatedHardware): string | null {
  const install = valueAt(buildMainDocument(documents), 'machine', 'install');
  const path = textAt(install, 'disk');
  const selector = valueAt(install, 'diskSelector');
  const isMeant = isFields(selector)
    ? (disk: AttachedDisk) => Object.entries(selector).every(([name, value]) => matches(disk, name, value))
    : (disk: AttachedDisk) => path !== null && hasPath(disk, path);
  return disks.find(isMeant)?.id ?? null;
}

/** Matches the device path, or a name that udev derives from the model, serial number or WWID. */
function hasPath({ id, serial, wwid }: AttachedDisk, path: string): boolean {
  if (!path.startsWith('/dev/disk/by-id/')) return path === `/dev/${id}`;
  return [serial, wwid.replace(/^naa\./, '0x')].some((name) => name !== '' && path.endsWith(name));
}

const sizes: Readonly<Record<string, number>> = {
  MB: 1e6,
  GB: 1e9,
  TB: 1e12,
  MiB: 2 ** 20,
  GiB: 2 ** 30,
  TiB: 2 ** 40,
};

function matches(disk: AttachedDisk, name: string, value: unknown): boolean {
  const wanted = String(value);
  if (name === 'size') return hasSize(disk.bytes, wanted);
  if (name === 'type') return wanted === getDiskType(disk);
  const attributes: Readonly<Record<string, string>> = {
    name: `/dev/${disk.id}`,
    model: disk.model,
    serial: disk.serial,
    wwid: disk.wwid,
    busPath: disk.busPath,
  };
  const pattern = wanted.replaceAll(/[.+?^${}()|[\]\\]/g, '\\$&').replaceAll('*', '.*');
  return new RegExp(`^${pattern}$`).test(attributes[name] ?? '');
}

function getDiskType({ transport, isRotational }: AttachedDisk): string {
  if (transport === 'nvme') return 'nvme';
  return isRotational ? 'hdd' : 'ssd';
}

function hasSize(bytes: number, wanted: string): boolean {
  const [, sign = '==', number = '', unit = 'MB'] = /^([<>=]*)\s*([\d.]+)\s*(\w+)?$/.exec(wanted) ?? [];
  const size = Number(number) * (sizes[unit] ?? 1);
  if (sign.startsWith('>')) return sign === '>' ? bytes > size : bytes >= size;
  if (sign.startsWith('<')) return sign === '<' ? bytes < size : bytes <= size;
  return bytes === size;
}
