import type { ImageChoice } from '../preflight/plan.ts';
import { editsText, extensionsAfterEdits } from '../schematic-change.ts';

const hows: Readonly<Record<ImageChoice['how'], string>> = {
  given: 'set by hand',
  schematic: 'from the running schematic',
  stock: 'stock image, as now',
  'empty schematic': 'empty schematic: the stock image of Image Factory',
  none: 'no image available',
};

const fates: Readonly<Record<ImageChoice['extensionsAfter'], string>> = {
  kept: 'kept',
  changed: 'changed',
  dropped: 'dropped',
  unknown: 'unknown whether the image has them',
  none: 'none',
};

export function howText({ image, how, edits }: ImageChoice): string {
  if (image !== null && edits) return `its schematic with your change: ${editsText(edits)}`;
  return hows[image === null ? 'none' : how];
}

/** Returns text such as "i915 20251125: kept". */
export function extensionsText({ extensions, extensionsAfter, edits }: ImageChoice): string {
  if (edits) return `afterwards ${extensionsAfterEdits(extensions, edits).join(', ') || 'none'}`;
  return extensions.length === 0 ? 'none' : `${extensions.join(', ')}: ${fates[extensionsAfter]}`;
}

/** Returns text such as "613e… → ce4c…", or null if the schematic does not change. */
export function schematicChange({ schematicBefore, schematicAfter }: ImageChoice): string | null {
  if (schematicBefore === schematicAfter) return null;
  return `${schematicBefore ?? 'none'} → ${schematicAfter ?? 'unknown'}`;
}
