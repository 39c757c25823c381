import type { ImageChoice } from '../preflight/plan.ts';
import { applyExtensionEdits, describeSchematicEdits } from '../talos/schematic-change.ts';

const imageOriginLabels: Readonly<Record<ImageChoice['how'], string>> = {
  given: 'set by hand',
  schematic: 'from the running schematic',
  stock: 'stock image, as now',
  'empty schematic': 'empty schematic: the stock image of Image Factory',
  none: 'no image available',
};

const extensionOutcomeLabels: Readonly<Record<ImageChoice['extensionsAfter'], string>> = {
  kept: 'kept',
  changed: 'changed',
  dropped: 'dropped',
  unknown: 'unknown whether the image has them',
  none: 'none',
};

export function describeImageOrigin({ image, how, edits }: ImageChoice): string {
  if (image !== null && edits) return `its schematic with your change: ${describeSchematicEdits(edits)}`;
  return imageOriginLabels[image === null ? 'none' : how];
}

/** Returns text such as "i915 20251125: kept". */
export function describeExtensionOutcome({ extensions, extensionsAfter, edits }: ImageChoice): string {
  if (edits) return `afterwards ${applyExtensionEdits(extensions, edits).join(', ') || 'none'}`;
  return extensions.length === 0 ? 'none' : `${extensions.join(', ')}: ${extensionOutcomeLabels[extensionsAfter]}`;
}

/** Returns text such as "613e… → ce4c…", or null if the schematic does not change. */
export function formatSchematicChange({ schematicBefore, schematicAfter }: ImageChoice): string | null {
  if (schematicBefore === schematicAfter) return null;
  return `${schematicBefore ?? 'none'} → ${schematicAfter ?? 'unknown'}`;
}
