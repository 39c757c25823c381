import { isPlainObject } from '../../domain/base/plain-object.ts';
import type { ConfigEffects } from '../../domain/preflight/config-effects.ts';
import { getOldPlace } from '../../domain/talos/setting-places.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { type ConfigMapping, getChild } from './configuration-fields.ts';

type Documents = readonly ConfigMapping[];

const getName = (document: ConfigMapping): string => sanitizeLine(String(document.name));

const filterKinds = (documents: Documents, ...kinds: readonly string[]): Documents =>
  documents.filter(({ kind }) => kinds.includes(String(kind)));

function listMappings(value: unknown, ...path: readonly string[]): Documents {
  const list = getChild(value, ...path);
  return Array.isArray(list) ? list.filter(isPlainObject) : [];
}

/** Talos puts these before a document's name to name its volume (pkg/machinery/constants). */
const volumePrefixesByKind: ReadonlyMap<unknown, string> = new Map([
  ['VolumeConfig', ''],
  ['UserVolumeConfig', 'u-'],
  ['RawVolumeConfig', 'r-'],
  ['SwapVolumeConfig', 's-'],
]);

/** A node that runs has these, or is stuck already. */
const requiredVolumes = ['STATE', 'EPHEMERAL'];
const separableVolumes = ['ETCD', 'CRI', 'KUBELET', 'LOG'];

function listAwaitedVolumes(documents: Documents): NonNullable<ConfigEffects['awaitedVolumes']> {
  const fromDocuments = documents.flatMap((document) => {
    const prefix = volumePrefixesByKind.get(document.kind);
    const id = `${prefix}${getName(document)}`;
    if (prefix === undefined || requiredVolumes.includes(id)) return [];
    const isSeparate = separableVolumes.includes(id) && Object.keys(document.provisioning ?? {}).length > 0;
    const hasTpmKey = listMappings(document, 'encryption', 'keys').some(({ tpm }) => isPlainObject(tpm));
    if (!isSeparate && !hasTpmKey) return [];
    return { id, document: { kind: String(document.kind), name: getName(document) }, isOnlyForTpm: !isSeparate };
  });
  // Talos numbers the partitions of `machine.disks` (user_disk_config.go).
  const fromDisks = documents
    .flatMap((document) => listMappings(document, 'machine', 'disks'))
    .flatMap((disk) =>
      listMappings(disk, 'partitions').map((_, index) => ({
        id: sanitizeLine(`${disk.device}-${index + 1}`),
        document: null,
        isOnlyForTpm: false,
      })),
    );
  return [...fromDocuments, ...fromDisks];
}

/** Talos' default (pkg/machinery/resources/network). */
const defaultRouteMetric = 1024;

function listRoutes(documents: Documents) {
  const interfaces = documents.flatMap((document) => listMappings(document, ...getOldPlace('interfaces').path));
  const links = [...documents, ...interfaces, ...interfaces.flatMap((link) => listMappings(link, 'vlans'))];
  return links.flatMap((link, linkIndex) =>
    listMappings(link, 'routes').map(({ destination, network, gateway, metric, table }) => {
      const prefix = String(destination ?? network ?? '');
      const isDefault = prefix === '' || prefix.endsWith('/0');
      const family = `${prefix}${gateway}`.includes(':') ? 'IPv6' : 'IPv4';
      const label = isDefault ? `the ${family} default route` : `the route to ${sanitizeLine(prefix)}`;
      return {
        label,
        key: `${label} ${metric || defaultRouteMetric} ${table ?? 'main'}`,
        hop: `${linkIndex} ${gateway}`,
      };
    }),
  );
}

/** The kernel keeps one route for a table, a destination and a metric. */
function listAmbiguousRoutes(documents: Documents): readonly string[] {
  const groups = Map.groupBy(listRoutes(documents), ({ key }) => key).values();
  const ambiguous = groups.filter((routes) => new Set(routes.map(({ hop }) => hop)).size > 1);
  return [...new Set(ambiguous.flatMap((routes) => routes.map(({ label }) => label)))];
}

const pageBytes = 4096;

/** A tmpfs gives each file whole pages. */
const sumExtensionFileBytes = (documents: Documents): number =>
  filterKinds(documents, 'ExtensionServiceConfig')
    .flatMap((document) => listMappings(document, 'configFiles'))
    .reduce((sum, { content }) => sum + Math.ceil(Buffer.byteLength(String(content ?? '')) / pageBytes) * pageBytes, 0);

/** Keeps only what the configuration has, because most have none of this. It holds no secret. */
export function summarizeEffects(documents: Documents): ConfigEffects {
  const mounted = filterKinds(documents, 'UserVolumeConfig', 'ExistingVolumeConfig', 'ExternalVolumeConfig');
  const lists = {
    awaitedVolumes: listAwaitedVolumes(documents),
    containers: filterKinds(documents, 'ContainerConfig').map(getName),
    machines: filterKinds(documents, 'VirtualMachineConfig').map((document) => ({
      name: getName(document),
      startsAtBoot: document.powerState === 'running',
    })),
    secureVolumes: mounted.filter((document) => getChild(document, 'mount', 'secure') !== false).map(getName),
    memoryVolumes: mounted.filter(({ volumeType }) => volumeType === 'tmpfs').map(getName),
    readOnlyVolumes: mounted.filter((document) => getChild(document, 'mount', 'readOnly') === true).map(getName),
    ambiguousRoutes: listAmbiguousRoutes(documents),
    bgpInstances: filterKinds(documents, 'BGPInstanceConfig')
      .filter(({ installRoutes }) => installRoutes !== false)
      .map(getName),
  } satisfies ConfigEffects;
  const extensionFileBytes = sumExtensionFileBytes(documents);
  const lacksInstall = documents.some(({ machine }) => isPlainObject(machine) && machine.install == null);
  return {
    ...Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0)),
    ...(extensionFileBytes > 0 && { extensionFileBytes }),
    ...(lacksInstall && { lacksInstall }),
  };
}
