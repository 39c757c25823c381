/**
 * Writes config.schema.json from the zod schema.
 * With `--check` nothing is written; the exit code is 1 when it is stale.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { getConfigJsonSchema } from '../source/config/problems.ts';

const root = join(import.meta.dirname, '..');

interface Generated {
  readonly path: string;
  readonly text: string;
  readonly stale: boolean;
}

/** What the generated files should hold now, and which of them do not. */
export function generate(): Generated[] {
  return [compare('config.schema.json', () => `${JSON.stringify(getConfigJsonSchema(), null, 2)}\n`)];
}

function compare(name: string, write: () => string): Generated {
  const path = join(root, name);
  const before = existsSync(path) ? readFileSync(path, 'utf8') : '';
  const text = write();
  return { path, text, stale: text !== before };
}

function main(): void {
  const stale = generate().filter((file) => file.stale);
  if (process.argv.includes('--check')) {
    for (const { path } of stale) process.stderr.write(`${path} is stale: run node scripts/generate-schema.ts\n`);
    process.exitCode = stale.length === 0 ? 0 : 1;
    return;
  }
  for (const { path, text } of stale) writeFileSync(path, text);
}

if (import.meta.main) main();
