import { appendAction } from '../practice/practice-folder.ts';
import { factoryExtensionCatalogue, hashSchematic } from './schematics.ts';

/** Responds like an Image Factory, without a network. The nodes can then install any posted schematic. */
export function simulateImageFactory(
  directory: string,
  url: string,
  body?: string,
): { readonly text: string } | { readonly problem: string } {
  if (url.endsWith('/extensions/official')) {
    const list = factoryExtensionCatalogue.map(({ name, description }) => ({
      name: `siderolabs/${name}`,
      description,
    }));
    return { text: JSON.stringify(list) };
  }
  if (!url.endsWith('/schematics') || body === undefined) return { problem: 'HTTP status 404' };
  const id = hashSchematic(body);
  appendAction(directory, { at: Date.now(), node: null, schematic: id, contents: body });
  return { text: JSON.stringify({ id, schematic: body }) };
}
