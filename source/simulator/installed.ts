import type { ActiveFault } from './fault-catalogue.ts';
import { holds } from './faults.ts';
import type { SimulatedInstallation } from './installation.ts';
import type { SimulatedExtension, SimulatedNode } from './scenario.ts';

/** What is installed on a machine while the faults hold. */
export interface Installed extends SimulatedInstallation {
  /** The Image Factory schematic; null for an image the factory did not make. */
  readonly schematic: string | null;
  readonly extensions: readonly SimulatedExtension[];
}

/** What a fault changes on a machine that was installed in another way. */
export function installed(node: SimulatedNode, faults: readonly ActiveFault[]): Installed {
  const { address, schematic, extensions, talosVersion } = node;
  const has = (name: ActiveFault['name']) => holds(faults, name, address);
  const { ephemeral } = node.installation;
  return {
    schematic,
    extensions,
    ...node.installation,
    ...(has('secure-boot') && secureBoot(node)),
    ...(has('grub') && { bootedWithUki: false, ...grub }),
    ...(has('disk-full') && { ephemeral: { ...ephemeral, availableBytes: nearlyNothing } }),
    ...(has('own-build') && {
      schematic: null,
      extensions: extensions.length > 0 ? extensions : [ownDriver],
      installImage: `registry.example.com/own/installer:${talosVersion}`,
    }),
  };
}

const nearlyNothing = 310_000_000;

const grub = {
  bootVolumeBytes: 1_048_576_000,
  extraKernelArguments: ['net.ifnames=0', 'intel_iommu=on'],
} as const;

const ownDriver: SimulatedExtension = {
  name: 'own-driver',
  version: '1.2.0',
  description: 'A driver of our own',
};

function secureBoot({ installation: { installImage } }: SimulatedNode): Partial<SimulatedInstallation> {
  return {
    secureBoot: true,
    bootedWithUki: true,
    installImage: installImage?.replace('installer/', 'installer-secureboot/') ?? null,
  };
}
