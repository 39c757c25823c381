export interface SchematicEdit {
  readonly kind: 'extension' | 'argument';
  /** An extension as the factory lists it, e.g. "siderolabs/iscsi-tools", or a kernel argument. */
  readonly name: string;
  readonly isAdded: boolean;
}

/** The schematic's text is left out because it may contain secrets, and a run stores this object. */
export interface SchematicChange {
  /** Null for the default image. */
  readonly from: string | null;
  readonly to: string;
  /** Only edits that actually change this schematic are listed. */
  readonly edits: readonly SchematicEdit[];
}

/** Finds the change for a node with this schematic. It has no edits if the node already runs the result. */
export function findSchematicChange(
  changes: readonly SchematicChange[],
  schematic: string | null,
): SchematicChange | null {
  const isResult = schematic !== null && changes.some(({ to }) => to === schematic);
  return (
    changes.find(({ from }) => from === schematic) ?? (isResult ? { from: schematic, to: schematic, edits: [] } : null)
  );
}

/** Nodes report these older names, and the factory still accepts them (ExtensionNameAlias in image-factory). */
const extensionNameByAlias: ReadonlyMap<string, string> = new Map([
  ['amdgpu-firmware', 'amdgpu'],
  ['gasket', 'gasket-driver'],
  ['i915-ucode', 'i915'],
  ['nonfree-kmod-nvidia', 'nonfree-kmod-nvidia-lts'],
  ['nvidia-container-toolkit', 'nvidia-container-toolkit-lts'],
  ['nvidia-fabricmanager', 'nvidia-fabricmanager-lts'],
  ['nvidia-open-gpu-kernel-modules', 'nvidia-open-gpu-kernel-modules-lts'],
  ['talos-vmtoolsd', 'vmtoolsd-guest-agent'],
  ['usb-modem', 'usb-modem-drivers'],
  ['v4l-uvc', 'v4l-uvc-drivers'],
  ['xe-guest-utilities', 'xen-guest-agent'],
]);

/** Returns the same name whether the extension comes from a node, a schematic or the factory's list. */
export function normalizeExtension(name: string): string {
  const short = name.replace(/^siderolabs\//, '').replace('fabric-manager', 'fabricmanager');
  return extensionNameByAlias.get(short) ?? short;
}

/** From some Talos version on, the factory builds another extension from the same schematic. */
export const extensionReplacements = [
  {
    name: 'nonfree-kmod-nvidia-lts',
    by: 'nvidia-open-gpu-kernel-modules-lts',
    feature: 'openNvidiaDriver',
    caveat: 'it needs a Turing GPU (GTX 16, RTX 20) or newer',
  },
] as const;

/** An extension and its replacement have the same key, so that a downgrade is as planned, too. */
export const toReplacementKey = (name: string): string =>
  extensionReplacements.find((replacement) => replacement.name === normalizeExtension(name))?.by ??
  normalizeExtension(name);

/** Returns the extensions that the edits add if `isAdded` is true, and otherwise those that they remove. */
export const listEditedExtensions = (edits: readonly SchematicEdit[], isAdded: boolean): readonly string[] =>
  edits
    .filter((edit) => edit.kind === 'extension' && edit.isAdded === isAdded)
    .map(({ name }) => normalizeExtension(name));

/** Returns a node's extension names after the edits. A name in `extensions` may be followed by its version. */
export function applyExtensionEdits(extensions: readonly string[], edits: readonly SchematicEdit[]): readonly string[] {
  const removed = listEditedExtensions(edits, false);
  const names = extensions.map((extension) => extension.replace(/ .*/, ''));
  return [...names.filter((name) => !removed.includes(normalizeExtension(name))), ...listEditedExtensions(edits, true)];
}

/** Returns e.g. "add iscsi-tools, remove the kernel argument nomodeset". */
export const describeSchematicEdits = (edits: readonly SchematicEdit[]): string =>
  edits
    .map(({ kind, name, isAdded }) => {
      const what = kind === 'extension' ? normalizeExtension(name) : `the kernel argument ${name}`;
      return `${isAdded ? 'add' : 'remove'} ${what}`;
    })
    .join(', ');
