import type { BareMachine, BootedImage } from './machine.ts';

interface ExtensionRule {
  readonly extension: string;
  readonly reason: string;
  /** The only architecture that the extension exists for, or null if it exists for all. */
  readonly architecture: 'amd64' | null;
  isFor(machine: BareMachine): boolean;
}

const createProcessorMatcher =
  (maker: RegExp) =>
  ({ processors }: BareMachine): boolean =>
    processors.some(({ product }) => product !== null && maker.test(product));

const createPciCardMatcher =
  (kind: RegExp, vendor: RegExp) =>
  ({ cards }: BareMachine): boolean =>
    cards.some((card) => kind.test(card.kind) && vendor.test(`${card.vendor} ${card.product}`));

const graphicsCardPattern = /display|vga|3d/i;
const amdVendorPattern = /\bAMD\b|Advanced Micro Devices|\bATI\b|Radeon/i;

const createManufacturerMatcher =
  (maker: RegExp) =>
  ({ system }: BareMachine): boolean =>
    system !== null && maker.test(`${system.manufacturer ?? ''} ${system.product ?? ''}`);

/** The agent is never proposed: the boot waits for its port, and a machine in maintenance mode does not report that. */
export const canUseQemuGuestAgent = createManufacturerMatcher(/\bQEMU\b|\bKVM\b|\bUTM\b|Proxmox/i);

/** These extensions come from siderolabs/extensions. Microcode and graphics exist for amd64 only. */
const extensionRules: readonly ExtensionRule[] = [
  {
    extension: 'siderolabs/amd-ucode',
    reason: 'AMD processor',
    architecture: 'amd64',
    isFor: createProcessorMatcher(/\bAMD\b/i),
  },
  {
    extension: 'siderolabs/amdgpu',
    reason: 'AMD graphics',
    architecture: 'amd64',
    isFor: createPciCardMatcher(graphicsCardPattern, amdVendorPattern),
  },
  {
    extension: 'siderolabs/i915',
    reason: 'Intel graphics',
    architecture: 'amd64',
    isFor: createPciCardMatcher(graphicsCardPattern, /Intel/i),
  },
  {
    extension: 'siderolabs/intel-ucode',
    reason: 'Intel processor',
    architecture: 'amd64',
    isFor: createProcessorMatcher(/Intel/i),
  },
  {
    extension: 'siderolabs/realtek-firmware',
    reason: 'Realtek network card',
    architecture: 'amd64',
    isFor: createPciCardMatcher(/network/i, /Realtek/i),
  },
  {
    extension: 'siderolabs/vmtoolsd-guest-agent',
    reason: 'VMware',
    architecture: 'amd64',
    isFor: createManufacturerMatcher(/VMware/i),
  },
];

export interface ProposedExtension {
  readonly extension: string;
  readonly reason: string;
}

/** Lists the extensions that a machine's hardware needs, or none if its architecture is unknown. */
export const proposeExtensions = (machine: BareMachine): readonly ProposedExtension[] =>
  machine.architecture === null
    ? []
    : extensionRules
        .filter(({ architecture }) => architecture === null || architecture === machine.architecture)
        .filter((rule) => rule.isFor(machine))
        .map(({ extension, reason }) => ({ extension, reason }));

/** Extensions can be added only if the image has no schematic or a known one, so that no customisation is lost. */
export const canAddExtensions = ({ schematic, contents }: BootedImage): boolean =>
  schematic === null || contents !== null;

/** Returns the booted image's extensions, plus those that the hardware needs if they can be added. */
export function getDefaultExtensions(machine: BareMachine): readonly string[] {
  const { image } = machine;
  const needed = canAddExtensions(image) ? proposeExtensions(machine).map(({ extension }) => extension) : [];
  return [...image.extensions, ...needed.filter((name) => !image.extensions.includes(name))];
}

const emptySchematicYaml = 'customization: {}\n';
const extensionsSectionPattern = /^ {4}systemExtensions:\n(?: {8}.*\n)*/m;
/** The Image Factory writes these sections after the extensions. */
const laterSectionPattern = /^ {4}(?:bootloader|secureboot|diskImage):/m;

export const parseSchematicExtensions = (schematic: string): readonly string[] =>
  [...(extensionsSectionPattern.exec(schematic)?.[0] ?? '').matchAll(/^ {12}- (\S+)$/gm)].map(([, name = '']) => name);

/**
 * Builds an Image Factory schematic. Its ID is the hash of this text, so whitespace matters.
 * @param base - the schematic of the booted image, of which only the extensions are changed
 */
export function formatSchematicYaml(extensions: readonly string[], base: string | null = null): string {
  const before = base ?? emptySchematicYaml;
  const kept = parseSchematicExtensions(before).filter((name) => extensions.includes(name));
  const added = [...new Set(extensions)].filter((name) => !kept.includes(name)).sort();
  const names = [...kept, ...added].map((name) => `            - ${name}\n`);
  const part = names.length === 0 ? '' : `    systemExtensions:\n        officialExtensions:\n${names.join('')}`;
  const rest = before.replace(extensionsSectionPattern, '').replace(/^customization: \{\}$/m, 'customization:');
  const at = laterSectionPattern.exec(rest)?.index ?? rest.length;
  return `${rest.slice(0, at)}${part}${rest.slice(at)}`.replace(/^customization:\n$/m, emptySchematicYaml);
}

/** Anybody who knows a schematic's id can read it from the factory, with its kernel arguments. */
export const hasOnlyExtensions = (schematic: string): boolean =>
  formatSchematicYaml([], schematic) === emptySchematicYaml;

export interface DesiredImage {
  /** The schematic's YAML, or null to reuse the booted image's schematic, whose contents are unknown. */
  readonly text: string | null;
  readonly isSigned: boolean;
  readonly platform: string;
}

export function buildDesiredImage({ image }: BareMachine, extensions: readonly string[]): DesiredImage {
  const isSame =
    extensions.length === image.extensions.length && extensions.every((name) => image.extensions.includes(name));
  return {
    text: isSame && !canAddExtensions(image) ? null : formatSchematicYaml(extensions, image.contents),
    isSigned: image.isSigned === true,
    platform: image.platform ?? 'metal',
  };
}

const schematicSectionLabels: readonly (readonly [part: RegExp, words: string])[] = [
  [/^overlay:/m, 'overlay'],
  [/^ {4}extraKernelArgs:/m, 'kernel arguments'],
  [/^ {4}bootloader:/m, 'boot loader'],
  [/^ {4}meta:/m, 'META values'],
  [/^ {4}embeddedMachineConfiguration:/m, 'embedded configuration'],
  [/^ {4}secureboot:/m, 'Secure Boot keys'],
];

export const listOtherCustomizations = (schematic: string): readonly string[] =>
  schematicSectionLabels.flatMap(([part, label]) => (part.test(schematic) ? label : []));
