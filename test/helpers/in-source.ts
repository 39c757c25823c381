import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../../source');
const commentLinePattern = /^\s*(?:\/\/|\/?\*).*$/gm;
let code: string | undefined;

/** Returns the phrase, and throws once the program no longer has it, because `not.toContain` could then never fail. */
export function inSource(phrase: string): string {
  code ??= readdirSync(root, { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.tsx?$/.test(file))
    .map((file) => readFileSync(join(root, file), 'utf8').replace(commentLinePattern, ''))
    .join('\n');
  if (!code.includes(phrase)) throw new Error(`source no longer contains "${phrase}"`);
  return phrase;
}
