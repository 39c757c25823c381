/** Writes the parts of the manual that come from the code, between the markers on each page. */
import { readFileSync, writeFileSync } from 'node:fs';
import { commandReference } from './reference/commands.ts';
import { faultReference } from './reference/faults.ts';
import { findingTable } from './reference/findings.ts';
import { keyReference } from './reference/keys.ts';
import { limitReference } from './reference/limits.ts';
import { withGenerated } from './reference/markers.ts';
import { settingReference } from './reference/settings.ts';

const parts: Readonly<Record<string, () => string>> = {
  'docs/commands.md': commandReference,
  'docs/configuration.md': settingReference,
  'docs/keys.md': keyReference,
  'docs/limits.md': limitReference,
  'docs/practice.md': faultReference,
  'docs/dev/findings.md': findingTable,
};

/** The pages that are out of date, with the text that they should have. */
export function staleFiles(): readonly { readonly name: string; readonly text: string }[] {
  return Object.entries(parts).flatMap(([name, part]) => {
    const before = readFileSync(new URL(`../${name}`, import.meta.url), 'utf8');
    const text = withGenerated(before, 'docs', part());
    return text === before ? [] : [{ name, text }];
  });
}

if (import.meta.main) {
  for (const { name, text } of staleFiles()) writeFileSync(new URL(`../${name}`, import.meta.url), text);
}
