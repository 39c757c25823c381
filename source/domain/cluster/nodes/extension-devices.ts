import { getLastValue } from '../../base/loaded.ts';
import { normalizeExtension } from '../../talos/schematic-change.ts';
import type { NodeRecord } from './node.ts';

interface ServedDevices {
  /** Matches the driver of a network link. */
  readonly links?: RegExp;
  /** Matches "CLASS VENDOR PRODUCT" of another PCI card. */
  readonly cards?: RegExp;
  /** Set if many such links work without the extension, though less well. */
  readonly isOptional?: true;
}

const nvidiaDrivers = ['nonfree-kmod-nvidia', 'nvidia-open-gpu-kernel-modules'].flatMap((name) => [
  `${name}-lts`,
  `${name}-production`,
]);
const nvidiaGraphics = { cards: /^Display.*NVIDIA/i };
const intelGraphics = { cards: /^Display.*Intel/i };

/**
 * The devices whose driver or firmware an extension has. Source: the files that siderolabs/extensions packs. Extensions
 * that can replace each other share one object.
 */
export const devicesByExtension: ReadonlyMap<string, ServedDevices> = new Map<string, ServedDevices>([
  ['bnx2-bnx2x', { links: /^bnx2x?$/ }],
  ['chelsio-drivers', { links: /^cxgb/ }],
  ['chelsio-firmware', { links: /^cxgb[34]$/ }],
  ['intel-ice-firmware', { links: /^ice$/, isOptional: true }],
  ['qlogic-firmware', { links: /^qede$/, cards: /QLogic.*Fibre/i }],
  ['realtek-firmware', { links: /^r81\d\d$/, isOptional: true }],
  ['thunderbolt', { links: /^thunderbolt/ }],
  [
    'usb-modem-drivers',
    {
      links:
        /cdc_|^(?:aqc111|asix|ax88|dm9601|ipheth|mcs7830|qmi_wwan|r8153_ecm|rndis_host|sierra_net|smsc\d5xx|sr9\d00)/,
    },
  ],
  ['amdgpu', { cards: /^Display.*(?:\bAMD\b|Radeon)/i }],
  ['i915', intelGraphics],
  ['xe', intelGraphics],
  ...nvidiaDrivers.map((name) => [name, nvidiaGraphics] as const),
  ['gasket-driver', { cards: /\bCoral\b/ }],
  ['hailort', { cards: /\bHailo\b/ }],
  ['tenstorrent', { cards: /\bTenstorrent\b/ }],
]);

export const deviceFacts = ['links', 'cards'] as const;

/** The lists are long, so a plan reads them only from nodes that have an extension for such devices. */
export function listNeededDeviceFacts({ facts }: NodeRecord): readonly (typeof deviceFacts)[number][] {
  const extensions = getLastValue(facts.extensions)?.list ?? [];
  return deviceFacts.filter((fact) =>
    extensions.some(({ name }) => devicesByExtension.get(normalizeExtension(name))?.[fact]),
  );
}
