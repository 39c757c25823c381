/** Writes the fields in docs/json-fields.md from what the built program prints on the practice clusters. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { jsonSamples, jsonSection } from './reference/json.ts';
import { withGenerated } from './reference/markers.ts';

const cwd = mkdtempSync(join(tmpdir(), 'talos-tui-json-'));
try {
  const sections = Object.entries(jsonSamples).map(([command, rest]) => {
    const args = [resolve('bin/talos-tui.cjs'), ...`${command} ${rest} --json`.split(' ')];
    const { stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
    if (stdout === '') throw new Error(`talos-tui ${command} printed nothing: ${stderr}`);
    return jsonSection(command, JSON.parse(stdout));
  });
  const page = readFileSync('docs/json-fields.md', 'utf8');
  writeFileSync('docs/json-fields.md', withGenerated(page, 'docs:json', sections.join('\n\n')));
} finally {
  rmSync(cwd, { recursive: true });
}
