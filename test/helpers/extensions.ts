import type { SchematicEdit } from '../../source/domain/talos/schematic-change.ts';

export const addExtension = (name: string): SchematicEdit => ({
  kind: 'extension',
  name: `siderolabs/${name}`,
  isAdded: true,
});
export const addArgument = (name: string): SchematicEdit => ({ kind: 'argument', name, isAdded: true });
export const removed = (edit: SchematicEdit): SchematicEdit => ({ ...edit, isAdded: false });
