import type { LinkAddress } from '../base/address.ts';
import { compareMinors } from '../talos/minor-versions.ts';
import { firstMinorWith } from '../talos/talos-features.ts';
import {
  type DeployChoices,
  getChosenEndpointHost,
  listChosenControlPlanes,
  type MachineChoices,
  type PatchDocument,
} from './choices.ts';
import { type BareMachine, type DiskIdentifier, findContactAddress, getDiskId } from './machine.ts';

/**
 * Returns the minor version of a `contract` such as "v1.13.3", or null if it is invalid. The contract comes from
 * `cluster.yaml` and determines the configuration format, regardless of the Talos version that is running.
 */
export const getContractMinor = (contract: string): string | null => /^v?(\d+\.\d+)/.exec(contract)?.[1] ?? null;

const isContractAtLeast = (minor: string, contract: string): boolean =>
  compareMinors(getContractMinor(contract) ?? minor, minor) >= 0;

/** Since 1.12, host name, addresses, name servers and virtual IP have documents that replace the old fields. */
const supportsNetworkDocuments = (contract: string): boolean =>
  isContractAtLeast(firstMinorWith.networkDocuments, contract);
/** Since 1.14, all the other settings used here also have their own documents. */
export const supportsAllDocumentKinds = (contract: string): boolean =>
  isContractAtLeast(firstMinorWith.allDocuments, contract);

export const buildPatchDocument = (kind: string, fields: PatchDocument): PatchDocument => ({
  apiVersion: 'v1alpha1',
  kind,
  ...fields,
});

interface InstallSettings {
  readonly mark: DiskIdentifier;
  readonly path: string;
  readonly image: string;
  /** True if the disk holds data. The user has confirmed that it may be erased. */
  readonly wipe: boolean;
}

function getInstallSettings(machine: BareMachine, { disk: id }: MachineChoices, image: string): InstallSettings {
  const disk = machine.disks.find((candidate) => candidate.id === id);
  const mark: DiskIdentifier = disk ? getDiskId(disk, machine.disks) : { by: 'path', value: '' };
  return { mark, path: disk?.path ?? '', image, wipe: Boolean(disk?.volumes?.length) };
}

function buildInstallDocument({ mark, image, wipe }: InstallSettings): PatchDocument {
  const field = mark.by === 'path' ? 'dev_path' : mark.by;
  return buildPatchDocument('UnattendedInstallConfig', {
    installer: { image },
    provisioning: { diskSelector: { match: `disk.${field} == ${JSON.stringify(mark.value)}` }, wipe },
  });
}

/**
 * Builds `.machine.install`. If there is a selector, it takes precedence, and the path is only there to replace the
 * default path and to show which disk was meant.
 */
const buildInstallFields = ({ mark, path, image, wipe }: InstallSettings): PatchDocument => ({
  disk: path,
  ...(mark.by === 'path' ? {} : { diskSelector: { [mark.by]: mark.value } }),
  image,
  wipe,
});

interface MachineNetwork {
  readonly hostname: string;
  /** The machine's current address and link, or null if unknown. */
  readonly own: LinkAddress | null;
  /** If true, the machine keeps that address instead of using DHCP. */
  readonly isFixed: boolean;
  readonly gateway: string | null;
  readonly nameservers: readonly string[];
  readonly virtualAddress: string | null;
}

function getMachineNetwork(choices: DeployChoices, choice: MachineChoices, machine: BareMachine): MachineNetwork {
  const own = findContactAddress(machine);
  const isStatic = choice.network === 'static' && own !== null;
  const { gateway, nameservers } = machine;
  return {
    hostname: choice.hostname,
    own,
    isFixed: isStatic,
    gateway: isStatic ? gateway : null,
    nameservers: isStatic ? nameservers : [],
    virtualAddress: choices.cluster.isVirtual && choice.role === 'controlplane' ? getChosenEndpointHost(choices) : null,
  };
}

function buildNetworkDocuments(network: MachineNetwork): readonly PatchDocument[] {
  const { hostname, own, isFixed: isStatic, gateway, nameservers, virtualAddress } = network;
  return [
    buildPatchDocument('HostnameConfig', { auto: 'off', hostname }),
    ...(isStatic && own !== null
      ? [
          buildPatchDocument('LinkConfig', {
            name: own.link,
            addresses: [{ address: own.address }],
            ...(gateway === null ? {} : { routes: [{ gateway }] }),
          }),
        ]
      : []),
    ...(nameservers.length === 0
      ? []
      : [buildPatchDocument('ResolverConfig', { nameservers: nameservers.map((address) => ({ address })) })]),
    ...(virtualAddress === null || own === null
      ? []
      : [buildPatchDocument('Layer2VIPConfig', { name: virtualAddress, link: own.link })]),
  ];
}

/** Builds `.machine.network` for Talos 1.11 and older. */
function buildNetworkFields(network: MachineNetwork): PatchDocument {
  const { hostname, own, isFixed: isStatic, gateway, nameservers, virtualAddress } = network;
  const anywhere = gateway?.includes(':') ? '::/0' : '0.0.0.0/0';
  // A link that is listed here uses DHCP only if that is set explicitly.
  const addresses = isStatic
    ? {
        addresses: [own?.address],
        ...(gateway === null ? {} : { routes: [{ network: anywhere, gateway }] }),
      }
    : { dhcp: true };
  const isNamed = own !== null && (isStatic || virtualAddress !== null);
  const vip = virtualAddress === null ? {} : { vip: { ip: virtualAddress } };
  return {
    hostname,
    ...(nameservers.length === 0 ? {} : { nameservers }),
    ...(isNamed ? { interfaces: [{ interface: own.link, ...addresses, ...vip }] } : {}),
  };
}

/** Builds `patches/nodes/NAME.yaml`. `image` is the installer image of the machine's schematic and version. */
export function buildMachinePatch(
  choices: DeployChoices,
  choice: MachineChoices,
  machine: BareMachine,
  image: string,
): readonly PatchDocument[] {
  const { contract } = choices.cluster;
  const network = getMachineNetwork(choices, choice, machine);
  const install = getInstallSettings(machine, choice, image);
  if (supportsAllDocumentKinds(contract)) return [buildInstallDocument(install), ...buildNetworkDocuments(network)];
  const machineFields = { install: buildInstallFields(install) };
  return supportsNetworkDocuments(contract)
    ? [{ machine: machineFields }, ...buildNetworkDocuments(network)]
    : [{ machine: { ...machineFields, network: buildNetworkFields(network) } }];
}

/** Builds `patches/controlplane.yaml`, which is empty if the Talos defaults are sufficient. */
export function buildControlPlanePatch({ cluster }: DeployChoices): readonly PatchDocument[] {
  if (!cluster.schedules) return [];
  return supportsAllDocumentKinds(cluster.contract)
    ? [buildPatchDocument('KubeNodeConfig', { taints: { $patch: 'delete' } })]
    : [{ cluster: { allowSchedulingOnControlPlanes: true } }];
}

export function readmeText(choices: DeployChoices): string {
  const names = choices.machines.map(({ hostname }) => hostname).join(', ');
  const count = listChosenControlPlanes(choices).length;
  return `# ${choices.cluster.name}

Talos cluster of ${names} (${count} control plane${count === 1 ? '' : 's'}).

- \`secrets.yaml\` holds every secret of the cluster. Keep a copy in a safe place; never commit it in clear text.
- \`cluster.yaml\` has its versions, \`patches/\` what differs from the defaults of Talos.
- \`talos-tui drift\` shows where the nodes differ from this folder.
`;
}

/** A file that a deployment writes to the folder, compared with the existing file. */
export interface DeployFile {
  /** The path is relative to the folder. */
  readonly file: string;
  readonly text: string;
  /** The text that would be replaced, or null if the file is new or unchanged. */
  readonly before: string | null;
  readonly isPresent: boolean;
}

export const isNewDeployFile = ({ isPresent }: DeployFile): boolean => !isPresent;
export const isChangedDeployFile = ({ before }: DeployFile): boolean => before !== null;
