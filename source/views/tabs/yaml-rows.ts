import { hiddenSecretText } from '../../domain/tabs/secrets.ts';
import type { SheetRow } from '../sheet.ts';

/** Returns each line's key path, e.g. "machine.install.disk", since its parents may have scrolled away. */
function getKeyPaths(lines: readonly string[]): readonly string[] {
  let ancestors: readonly { readonly indent: number; readonly key: string }[] = [];
  return lines.map((line) => {
    if (line.trim() === '') return '';
    const [, lead = '', key] = /^( *(?:- )*)(?:([\w./-]+):(?: |$))?/.exec(line) ?? [];
    ancestors = ancestors.filter(({ indent }) => indent < lead.length);
    if (key !== undefined) ancestors = [...ancestors, { indent: lead.length, key }];
    return ancestors.map((ancestor) => ancestor.key).join('.');
  });
}

export function yamlRows(lines: readonly string[]): readonly SheetRow[] {
  const paths = getKeyPaths(lines);
  return lines.map((line, at) => ({
    key: `line:${at}`,
    cells: [line],
    title: paths[at] ?? '',
    // At the top level, the path is only the line's own key.
    ...(/^[^\s#-]/.test(line) && { titleCell: 0 }),
    depth: line.length - line.trimStart().length,
    ...(line.includes(hiddenSecretText) ? { tone: 'dim' } : {}),
    details: () => [{ label: null, text: line.trim() || ' ', cell: 0 }],
  }));
}
