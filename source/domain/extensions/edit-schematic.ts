import { formatSchematicYaml, parseSchematicExtensions } from '../deploy/extensions.ts';
import { hideSecrets } from '../secrets/secrets.ts';
import { normalizeExtension, type SchematicEdit } from '../talos/schematic-change.ts';

// - The running text comes from the node (`extraInfo`, Talos 1.7 and newer), else from its list of extensions, else
//   from `GET /schematics/ID`. It counts only if its SHA-256 is the id.
// - Only the lines of the edit change, in the factory's own layout, so the new id is known without the factory.
// - `POST /schematics` may return another id. That counts only if it is the hash of the returned text, and the text
//   differs only in layout.
// - A schematic of another factory's image is never sent to the public one.

const kernelArgsBlockPattern = /^ {4}extraKernelArgs:\n((?: {8}.*\n)*)/m;
/** Matches the sections that the Image Factory writes after the kernel arguments. */
const nextSectionPattern = /^ {4}(?:meta|systemExtensions|bootloader|secureboot|diskImage):/m;

const listKernelArgLines = (schematic: string): readonly string[] =>
  kernelArgsBlockPattern.exec(schematic)?.[1]?.match(/.*\n/g) ?? [];

const parseKernelArgLine = (line: string): string => line.trim().replace(/^- (['"]?)(.*)\1$/, '$2');

/** Secrets in the arguments are hidden. */
export const listKernelArgs = (schematic: string): readonly string[] =>
  listKernelArgLines(schematic).map((line) => hideSecrets(parseKernelArgLine(line)));

/** Matches visible ASCII without quotes. A name may start with a digit, as in 8250.nr_uarts, but is not a number. */
const kernelArgPattern = /^-?(?:[a-z]|\d\w*(?:\.[a-z_]{2}|[\w.-]*=))[!#-&(-~]*$/i;

/** The schematic's ID can be computed only if we know how the factory writes the argument. */
export const isSupportedKernelArg = (text: string): boolean =>
  kernelArgPattern.test(text) && !/^(true|false|yes|no|on|off|null|[yn])$/i.test(text);

const formatKernelArgLine = (text: string): string => `        - ${text.endsWith(':') ? `'${text}'` : text}\n`;

function withKernelArgs(schematic: string, lines: readonly string[]): string {
  const part = lines.length === 0 ? '' : `    extraKernelArgs:\n${lines.join('')}`;
  const rest = schematic.replace(kernelArgsBlockPattern, '').replace(/^customization: \{\}$/m, 'customization:');
  const at = nextSectionPattern.exec(rest)?.index ?? rest.length;
  return `${rest.slice(0, at)}${part}${rest.slice(at)}`.replace(/^customization:\n(?! )/m, 'customization: {}\n');
}

/** The rest of the text stays the same byte for byte, because the ID is a hash of it. */
function applyEdit(schematic: string, { kind, name, isAdded }: SchematicEdit): string {
  if (kind === 'extension') {
    const all = parseSchematicExtensions(schematic);
    const others = all.filter((extensionName) => normalizeExtension(extensionName) !== normalizeExtension(name));
    if (isAdded === others.length < all.length) return schematic;
    return formatSchematicYaml(isAdded ? [...all, name] : others, schematic);
  }
  const all = listKernelArgLines(schematic);
  const others = all.filter(
    (line) => ![parseKernelArgLine(line), hideSecrets(parseKernelArgLine(line))].includes(name),
  );
  if (isAdded === others.length < all.length) return schematic;
  return withKernelArgs(schematic, isAdded ? [...all, formatKernelArgLine(name)] : others);
}

/** Returns the edited schematic and the edits that changed it, with the secrets in those edits hidden. */
export function editSchematic(
  schematic: string,
  requested: readonly SchematicEdit[],
): { readonly text: string; readonly edits: readonly SchematicEdit[] } {
  let text = schematic;
  const edits: SchematicEdit[] = [];
  // Extensions are sorted so that their typed order does not affect the ID. Kernel argument order matters.
  const { extension = [], argument = [] } = Object.groupBy(requested, ({ kind }) => kind);
  for (const edit of [...extension.toSorted((a, b) => (a.name < b.name ? -1 : 1)), ...argument]) {
    const next = applyEdit(text, edit);
    if (next !== text) edits.push(edit.kind === 'argument' ? { ...edit, name: hideSecrets(edit.name) } : edit);
    text = next;
  }
  return { text, edits };
}

/** Hides any embedded machine configuration and other secrets, so that the lines can be displayed. */
export const formatRedactedSchematic = (schematic: string): readonly string[] =>
  schematic
    .replace(/^( {4}embeddedMachineConfiguration:).*\n(?:(?: {5}.*)?\n)*/m, '$1 (hidden)\n')
    .trimEnd()
    .split('\n')
    .map(hideSecrets);
