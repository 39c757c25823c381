import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

interface Package {
  readonly name: string;
  readonly version: string;
  readonly license?: string;
  readonly author?: string | { readonly name: string };
}

/** The folder of the package that a bundled file belongs to: "node_modules/ink", "node_modules/a/node_modules/b". */
const folderOf = (file: string): string | undefined => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file)?.[0];

/** Its licence in full. A package without such a file names its licence and its author only. */
function noticeOf(folder: string): string {
  const { name, version, license, author }: Package = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const file = readdirSync(folder).find((one) => /^licen[cs]e(\.|$)/i.test(one));
  const by = typeof author === 'string' ? author : author?.name;
  const text = file ? readFileSync(join(folder, file), 'utf8') : `Licence: ${license}\nAuthor: ${by}`;
  return `${name} ${version}\n\n${text.trim().replaceAll('\r\n', '\n')}\n`;
}

/** @param files - all files of the bundle @returns the licences of the packages they belong to */
export function noticesOf(files: readonly string[]): string {
  const folders = new Set(files.flatMap((file) => folderOf(file) ?? []));
  const notices = new Set([...folders].map(noticeOf).sort());
  return `talos-tui contains the following packages.\n\n${[...notices].join(`\n${'-'.repeat(80)}\n\n`)}`;
}
