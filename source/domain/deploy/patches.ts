import type { LinkAddress } from '../address.ts';
import { compareMinors } from '../minors.ts';
import { controlPlanes, type DeployChoices, endpointHost, type MachineChoices, type PatchDocument } from './choices.ts';
import { type BareMachine, type DiskMark, markOf, ownAddress } from './machine.ts';

/**
 * The minor version whose forms a configuration has: that with which the cluster was made, whatever runs there now.
 *
 * @param contract - as in `cluster.yaml`: "v1.13.3" or "v1.13"; null if it is no version
 */
export const contractMinor = (contract: string): string | null => /^v?(\d+\.\d+)/.exec(contract)?.[1] ?? null;

const isMadeFrom = (minor: string, contract: string): boolean =>
  compareMinors(contractMinor(contract) ?? minor, minor) >= 0;

/** Since then, host name, addresses, name servers and virtual IP have documents of their own, and exclude the old fields. */
const hasNetworkDocuments = (contract: string): boolean => isMadeFrom('1.12', contract);
/** Since then, the same is true of all other settings used here. */
export const hasDocuments = (contract: string): boolean => isMadeFrom('1.14', contract);

export const patchDocument = (kind: string, fields: PatchDocument): PatchDocument => ({
  apiVersion: 'v1alpha1',
  kind,
  ...fields,
});

/** Where Talos is installed, and from which image. */
interface Installation {
  readonly mark: DiskMark;
  readonly path: string;
  readonly image: string;
  /** Whether there is data on the disk; the user has confirmed that it is erased. */
  readonly wipe: boolean;
}

function installation(machine: BareMachine, { disk: id }: MachineChoices, image: string): Installation {
  const disk = machine.disks.find((one) => one.id === id);
  const mark: DiskMark = disk ? markOf(disk, machine.disks) : { by: 'path', value: '' };
  return { mark, path: disk?.path ?? '', image, wipe: Boolean(disk?.volumes?.length) };
}

function installDocument({ mark, image, wipe }: Installation): PatchDocument {
  const field = mark.by === 'path' ? 'dev_path' : mark.by;
  return patchDocument('UnattendedInstallConfig', {
    installer: { image },
    provisioning: { diskSelector: { match: `disk.${field} == ${JSON.stringify(mark.value)}` }, wipe },
  });
}

/** `.machine.install`. The selector decides; the path replaces the default, and tells readers which disk was meant. */
const installFields = ({ mark, path, image, wipe }: Installation): PatchDocument => ({
  disk: path,
  ...(mark.by === 'path' ? {} : { diskSelector: { [mark.by]: mark.value } }),
  image,
  wipe,
});

/** What a machine has to know of its network. */
interface MachineNetwork {
  readonly hostname: string;
  /** Its current address, with its link; null if unknown. */
  readonly own: LinkAddress | null;
  /** Whether it keeps that address; else it asks DHCP. */
  readonly isFixed: boolean;
  readonly gateway: string | null;
  readonly nameservers: readonly string[];
  readonly virtualAddress: string | null;
}

function networkOf(choices: DeployChoices, choice: MachineChoices, machine: BareMachine): MachineNetwork {
  const own = ownAddress(machine);
  const isFixed = choice.network === 'static' && own !== null;
  const { gateway, nameservers } = machine;
  return {
    hostname: choice.hostname,
    own,
    isFixed,
    gateway: isFixed ? gateway : null,
    nameservers: isFixed ? nameservers : [],
    virtualAddress: choices.cluster.isVirtual && choice.role === 'controlplane' ? endpointHost(choices) : null,
  };
}

function networkDocuments(network: MachineNetwork): readonly PatchDocument[] {
  const { hostname, own, isFixed, gateway, nameservers, virtualAddress } = network;
  return [
    patchDocument('HostnameConfig', { auto: 'off', hostname }),
    ...(isFixed && own !== null
      ? [
          patchDocument('LinkConfig', {
            name: own.link,
            addresses: [{ address: own.address }],
            ...(gateway === null ? {} : { routes: [{ gateway }] }),
          }),
        ]
      : []),
    ...(nameservers.length === 0
      ? []
      : [patchDocument('ResolverConfig', { nameservers: nameservers.map((address) => ({ address })) })]),
    ...(virtualAddress === null || own === null
      ? []
      : [patchDocument('Layer2VIPConfig', { name: virtualAddress, link: own.link })]),
  ];
}

/** `.machine.network`, as Talos 1.11 and older have it. */
function networkFields(network: MachineNetwork): PatchDocument {
  const { hostname, own, isFixed, gateway, nameservers, virtualAddress } = network;
  const anywhere = gateway?.includes(':') ? '::/0' : '0.0.0.0/0';
  // A link that is named here asks DHCP only if it is told to.
  const addresses = isFixed
    ? {
        addresses: [own?.address],
        ...(gateway === null ? {} : { routes: [{ network: anywhere, gateway }] }),
      }
    : { dhcp: true };
  const isNamed = own !== null && (isFixed || virtualAddress !== null);
  const vip = virtualAddress === null ? {} : { vip: { ip: virtualAddress } };
  return {
    hostname,
    ...(nameservers.length === 0 ? {} : { nameservers }),
    ...(isNamed ? { interfaces: [{ interface: own.link, ...addresses, ...vip }] } : {}),
  };
}

/** `patches/nodes/NAME.yaml`, for this machine only. @param image - of its schematic, with the version */
export function machinePatch(
  choices: DeployChoices,
  choice: MachineChoices,
  machine: BareMachine,
  image: string,
): readonly PatchDocument[] {
  const { contract } = choices.cluster;
  const network = networkOf(choices, choice, machine);
  const install = installation(machine, choice, image);
  if (hasDocuments(contract)) return [installDocument(install), ...networkDocuments(network)];
  const machineFields = { install: installFields(install) };
  return hasNetworkDocuments(contract)
    ? [{ machine: machineFields }, ...networkDocuments(network)]
    : [{ machine: { ...machineFields, network: networkFields(network) } }];
}

/** `patches/controlplane.yaml`, for all control planes; empty if the defaults of Talos fit. */
export function controlPlanePatch({ cluster }: DeployChoices): readonly PatchDocument[] {
  if (!cluster.schedules) return [];
  return hasDocuments(cluster.contract)
    ? [patchDocument('KubeNodeConfig', { taints: { $patch: 'delete' } })]
    : [{ cluster: { allowSchedulingOnControlPlanes: true } }];
}

/** Explains the folder in a few lines. */
export function readmeText(choices: DeployChoices): string {
  const names = choices.machines.map(({ hostname }) => hostname).join(', ');
  const count = controlPlanes(choices).length;
  return `# ${choices.cluster.name}

Talos cluster of ${names} (${count} control plane${count === 1 ? '' : 's'}).

- \`secrets.yaml\` holds every secret of the cluster. Keep a copy in a safe place; never commit it in clear text.
- \`cluster.yaml\` has its versions, \`patches/\` what differs from the defaults of Talos.
- \`talos-tui drift\` shows where the nodes differ from this folder.
`;
}

/** A file of the folder that a deployment makes, and how it compares with the one that is there. */
export interface DeployFile {
  /** Below the folder. */
  readonly file: string;
  readonly text: string;
  /** The text that would be replaced; null if there is none, or it is the same. */
  readonly before: string | null;
  readonly isThere: boolean;
}

export const isNew = ({ isThere }: DeployFile): boolean => !isThere;
export const isChanged = ({ before }: DeployFile): boolean => before !== null;
