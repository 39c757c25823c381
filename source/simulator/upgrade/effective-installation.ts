import type { ActiveFault } from '../cluster/fault-catalogue.ts';
import { isFaultActive } from '../cluster/faults.ts';
import type { SimulatedExtension, SimulatedNode } from '../cluster/scenario.ts';
import type { SimulatedInstallation } from './installation.ts';

/** Describes what is installed on a machine once the active faults are applied. */
export interface EffectiveInstallation extends SimulatedInstallation {
  /** The Image Factory schematic, or null for an image that the factory did not build. */
  readonly schematic: string | null;
  readonly extensions: readonly SimulatedExtension[];
}

/** Some faults, such as `grub`, make the machine look as if it had been installed differently. */
export function getInstallation(node: SimulatedNode, faults: readonly ActiveFault[]): EffectiveInstallation {
  const { address, schematic, extensions, talosVersion } = node;
  const hasFault = (name: ActiveFault['name']) => isFaultActive(faults, name, address);
  const { ephemeral } = node.installation;
  return {
    schematic,
    extensions,
    ...node.installation,
    ...(hasFault('secure-boot') && getSecureBootOverrides(node)),
    ...(hasFault('grub') && { bootedWithUki: false, ...grubOverrides }),
    ...(hasFault('disk-full') && { ephemeral: { ...ephemeral, availableBytes: fullDiskFreeBytes } }),
    ...(hasFault('own-build') && {
      schematic: null,
      extensions: extensions.length > 0 ? extensions : [customDriverExtension],
      installImage: `registry.example.com/own/installer:${talosVersion}`,
    }),
  };
}

const fullDiskFreeBytes = 310_000_000;

const grubOverrides = {
  bootVolumeBytes: 1_048_576_000,
  extraKernelArguments: ['net.ifnames=0', 'intel_iommu=on'],
} as const;

const customDriverExtension: SimulatedExtension = {
  name: 'own-driver',
  version: '1.2.0',
  description: 'A driver of our own',
};

function getSecureBootOverrides({ installation: { installImage } }: SimulatedNode): Partial<SimulatedInstallation> {
  return {
    secureBoot: true,
    bootedWithUki: true,
    installImage: installImage?.replace('installer/', 'installer-secureboot/') ?? null,
  };
}
