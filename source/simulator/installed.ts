import type { ActiveFault } from './fault-catalogue.ts';
import { holds } from './faults.ts';
import type { SimulatedInstallation } from './installation.ts';
import type { SimulatedExtension, SimulatedNode } from './scenario.ts';

/** Describes what is installed on a machine once the active faults are applied. */
export interface Installed extends SimulatedInstallation {
  /** This is the Image Factory schematic, or null for an image that the factory did not build. */
  readonly schematic: string | null;
  readonly extensions: readonly SimulatedExtension[];
}

/** Some faults, such as `grub`, make the machine look as if it had been installed differently. */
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
