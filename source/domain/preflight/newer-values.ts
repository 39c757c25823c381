import { listNewPlaces } from '../talos/setting-places.ts';

/*
 * Values that Talos began to accept later than their field. The schemas do not show them, so these rows come from the
 * decoding and validation in pkg/machinery: config/types, role, nethelpers and cel.
 */

type Test = (value: unknown) => boolean;

/** Messages show the label in place of the value. A backported value has a first release for each minor. */
type Row = readonly [fields: readonly string[], label: string, since: string, test: Test];

const getChild = (value: unknown, key: string): unknown => (value as Record<string, unknown> | null | undefined)?.[key];

/** A list matches if one of its items does. */
const matches =
  (pattern: RegExp): Test =>
  (value) =>
    [value].flat().some((item) => typeof item !== 'object' && pattern.test(String(item)));

const hasNoHostname: Test = (document) =>
  matches(/^off$/i)(getChild(document, 'auto')) && !getChild(document, 'hostname');

const hasApiAccessWithoutRbac: Test = (features) =>
  getChild(getChild(features, 'kubernetesTalosAPIAccess'), 'enabled') === true && !getChild(features, 'rbac');

const hasGrowingDisk: Test = (volume) =>
  getChild(volume, 'volumeType') === 'disk' && getChild(getChild(volume, 'provisioning'), 'grow') != null;

const hasNamedItem: Test = (list) => [list].flat().some((item) => getChild(item, 'name') !== undefined);

/** The start of the identifiers of ML-DSA, 2.16.840.1.101.3.4.3.17 to 19, as a certificate encodes them. */
const nistSignatureId = '\x06\x09\x60\x86\x48\x01\x65\x03\x04\x03';

const isPostQuantumCertificate: Test = (base64Pem) => {
  try {
    const bytes = atob(atob(String(base64Pem)).split('-----')[2] ?? '');
    return [17, 18, 19].some((last) => bytes.includes(nistSignatureId + String.fromCharCode(last)));
  } catch {
    return false;
  }
};

const volumes = ['VolumeConfig', 'UserVolumeConfig', 'RawVolumeConfig', 'SwapVolumeConfig'];
const sizes = volumes.map((kind) => `${kind}.provisioning.maxSize`);
const existingSelector = 'ExistingVolumeConfig.discovery.volumeSelector.match';
const selectors = [...volumes.map((kind) => `${kind}.provisioning.diskSelector.match`), existingSelector];
const memberSelectors = ['LVMVolumeGroupConfig', 'RAIDArrayConfig'].map(
  (kind) => `${kind}.provisioning.volumeSelector.match`,
);
const installSelectors = listNewPlaces('diskSelector').map(({ kind, path }) => [kind, ...path, 'match'].join('.'));
const allSelectors = [...selectors, ...memberSelectors, ...installSelectors];
const talosCertificates = ['v1alpha1.machine.ca.crt', 'v1alpha1.machine.acceptedCAs.crt'];
const volumeName = ['VolumeConfig.name'];
const firewallWords = ['NetworkRuleConfig.portSelector.protocol', 'NetworkDefaultActionConfig.ingress'];
const features = 'v1alpha1.machine.features';
const roles = [`${features}.kubernetesTalosAPIAccess.allowedRoles`];

const rows: readonly Row[] = [
  [firewallWords, 'capital letters', 'v1.7.0', matches(/[A-Z]/)],
  [volumeName, 'the image cache', 'v1.9.0', matches(/^IMAGECACHE$/)],
  [selectors, 'glob or secondary_disks', 'v1.9.0', matches(/\bglob\s*\(|\bdisk\.secondary_disks\b/)],
  [selectors, 'disk.uuid', 'v1.9.3', matches(/\bdisk\.uuid\b/)],
  [selectors, 'disk.symlinks', 'v1.10.0', matches(/\bdisk\.symlinks\b/)],
  [volumeName, 'the state volume', 'v1.11.0', matches(/^STATE$/)],
  [sizes, 'a percentage', 'v1.12.0', matches(/^[^-].*%$/)],
  [[features], 'Talos API access without rbac', 'v1.12.0', hasApiAccessWithoutRbac],
  [['BondConfig.failOverMac'], 'a word', 'v1.12.2', matches(/^[a-z]/)],
  [['OOMConfig.triggerExpression'], 'QoS variables', 'v1.12.2', matches(/qos_(memory|vectors)/)],
  [['HostnameConfig'], 'auto: off without a hostname', 'v1.12.9,v1.13.3', hasNoHostname],
  [sizes, 'a negative size', 'v1.13.0', matches(/^-/)],
  [roles, 'os:image:verifier or os:meta:writer', 'v1.13.0', matches(/^os:(image:verifier|meta:writer)$/)],
  [volumeName, 'a new system volume', 'v1.14.0', matches(/^(ETCD|CRI|KUBELET|LOG)$/)],
  [['UserVolumeConfig.filesystem.type'], 'btrfs', 'v1.14.0', matches(/^btrfs$/i)],
  [selectors, 'disk.firmware_version', 'v1.14.0', matches(/\bdisk\.firmware_version\b/)],
  [memberSelectors, 'volume_id, system_disk or glob', 'v1.14.1', matches(/\b(volume_id|system_disk)\b|\bglob\s*\(/)],
  [['EtcFileConfig.name'], 'a file in iscsi/ or nvme/', 'v1.14.8', matches(/^(iscsi|nvme)\//)],
  [['UserVolumeConfig.volumeType'], 'tmpfs', 'v1.15.0', matches(/^tmpfs$/i)],
  [['UserVolumeConfig'], 'grow on a whole disk', 'v1.15.0', hasGrowingDisk],
  [[existingSelector], 'system_disk or boot_disk', 'v1.15.0', matches(/\b(system|boot)_disk\b/)],
  [allSelectors, 'device mapper fields', 'v1.15.0', matches(/\bdisk\.device_mapper_/)],
  [['ContainerConfig.dependsOn.containers'], 'a name with a condition', 'v1.15.0', hasNamedItem],
  [talosCertificates, 'a post-quantum CA', 'v1.15.0', isPostQuantumCertificate],
];

/** A value's id is below that of its field, so an unknown field hides it. */
export const newerValues = rows.flatMap(([fields, label, since, test]) =>
  fields.map((field) => ({ id: `${field}.(${label})`, field, label, since, test })),
);
