import type { Scenario, SimulatedExtension } from '../cluster/scenario.ts';
import { sha256 } from '../output/checksums.ts';

export const factoryExtensionCatalogue: readonly SimulatedExtension[] = [
  { name: 'amd-ucode', version: '20251125', description: 'AMD microcode' },
  { name: 'i915', version: '20251125', description: 'Intel GPU drivers and firmware' },
  { name: 'intel-ucode', version: '20251111', description: 'Intel microcode' },
  {
    name: 'iscsi-tools',
    version: 'v0.2.0',
    description: 'iSCSI initiator, e.g. for Longhorn',
    services: ['ext-iscsid'],
  },
  { name: 'nonfree-kmod-nvidia-production', version: '580.95.05', description: 'Proprietary NVIDIA driver' },
  {
    name: 'nvidia-container-toolkit-production',
    version: '580.95.05-v1.18.0',
    description: 'NVIDIA container toolkit',
  },
  { name: 'qemu-guest-agent', version: '10.0.2', description: 'QEMU guest agent' },
  { name: 'tailscale', version: '1.90.6', description: 'Joins the node to a Tailscale network' },
  { name: 'util-linux-tools', version: '2.41.2', description: 'fstrim and other tools' },
  { name: 'zfs', version: '2.3.4', description: 'ZFS file system' },
];

export const hashSchematic = (contents: string): string => sha256(contents).toString('hex');

/** Returns a schematic that lists only these extensions. */
export function buildSchematicYaml(extensions: readonly SimulatedExtension[]): string {
  const names = extensions.map(({ name }) => `            - siderolabs/${name}\n`).join('');
  return names === ''
    ? 'customization: {}\n'
    : `customization:\n    systemExtensions:\n        officialExtensions:\n${names}`;
}

/** Extensions that are already in `running` keep their version. */
export const listSchematicExtensions = (
  contents: string,
  running: readonly SimulatedExtension[],
): readonly SimulatedExtension[] =>
  [...contents.matchAll(/^ {12}- siderolabs\/(\S+)$/gm)].flatMap(
    ([, name]) => [...running, ...factoryExtensionCatalogue].find((extension) => extension.name === name) ?? [],
  );

/** Replaces the recorded schematic IDs with hashes of the contents, because editing a schematic requires such an ID. */
export function withHashedSchematics(scenario: Scenario): Scenario {
  const nodes = scenario.nodes.map((node) => {
    if (node.schematic === null) return node;
    const schematic = hashSchematic(buildSchematicYaml(node.extensions));
    const installImage = node.installation.installImage?.replace(node.schematic, schematic) ?? null;
    return { ...node, schematic, installation: { ...node.installation, installImage } };
  });
  return { ...scenario, nodes };
}
