import { extensionsIn, schematicText } from '../deploy/extensions.ts';
import { hideSecrets } from '../logs/secrets.ts';
import { extensionName, type SchematicEdit } from '../schematic-change.ts';

const argumentsPart = /^ {4}extraKernelArgs:\n((?: {8}.*\n)*)/m;
/** Matches the sections that the Image Factory writes after the kernel arguments. */
const laterPart = /^ {4}(?:meta|systemExtensions|bootloader|secureboot|diskImage):/m;

const argumentLines = (schematic: string): readonly string[] =>
  argumentsPart.exec(schematic)?.[1]?.match(/.*\n/g) ?? [];

const argumentOn = (line: string): string => line.trim().replace(/^- (['"]?)(.*)\1$/, '$2');

/** Secrets in the arguments are hidden. */
export const argumentsIn = (schematic: string): readonly string[] =>
  argumentLines(schematic).map((line) => hideSecrets(argumentOn(line)));

/** The schematic's ID can only be computed here if the factory writes the argument without quotes. */
export const isPlainArgument = (text: string): boolean =>
  /^-?[A-Za-z][\w./=,:+@?&-]*(?<!:)$/.test(text) && !/^(true|false|yes|no|on|off|null|[yn])$/i.test(text);

function withArguments(schematic: string, lines: readonly string[]): string {
  const part = lines.length === 0 ? '' : `    extraKernelArgs:\n${lines.join('')}`;
  const rest = schematic.replace(argumentsPart, '').replace(/^customization: \{\}$/m, 'customization:');
  const at = laterPart.exec(rest)?.index ?? rest.length;
  return `${rest.slice(0, at)}${part}${rest.slice(at)}`.replace(/^customization:\n(?! )/m, 'customization: {}\n');
}

/** The rest of the text stays the same byte for byte, because the ID is a hash of it. */
function edited(schematic: string, { kind, name, isAdded }: SchematicEdit): string {
  if (kind === 'extension') {
    const all = extensionsIn(schematic);
    const others = all.filter((one) => extensionName(one) !== extensionName(name));
    if (isAdded === others.length < all.length) return schematic;
    return schematicText(isAdded ? [...all, name] : others, schematic);
  }
  const all = argumentLines(schematic);
  const others = all.filter((line) => ![argumentOn(line), hideSecrets(argumentOn(line))].includes(name));
  if (isAdded === others.length < all.length) return schematic;
  return withArguments(schematic, isAdded ? [...all, `        - ${name}\n`] : others);
}

/** Returns the edited schematic and the edits that changed it, with the secrets in those edits hidden. */
export function editSchematic(
  schematic: string,
  wanted: readonly SchematicEdit[],
): { readonly text: string; readonly edits: readonly SchematicEdit[] } {
  let text = schematic;
  const edits: SchematicEdit[] = [];
  // Extensions are sorted so that their typed order does not affect the ID. Kernel argument order matters.
  const { extension = [], argument = [] } = Object.groupBy(wanted, ({ kind }) => kind);
  for (const edit of [...extension.toSorted((a, b) => (a.name < b.name ? -1 : 1)), ...argument]) {
    const next = edited(text, edit);
    if (next !== text) edits.push(edit.kind === 'argument' ? { ...edit, name: hideSecrets(edit.name) } : edit);
    text = next;
  }
  return { text, edits };
}

/** Hides any embedded machine configuration and other secrets, so that the lines can be displayed. */
export const shownSchematic = (schematic: string): readonly string[] =>
  schematic
    .replace(/^( {4}embeddedMachineConfiguration:).*\n(?:(?: {5}.*)?\n)*/m, '$1 (hidden)\n')
    .trimEnd()
    .split('\n')
    .map(hideSecrets);
