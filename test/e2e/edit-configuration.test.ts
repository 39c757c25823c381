import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { canary } from '../helpers/canary.ts';
import { closeLabs, openServedLab } from '../helpers/lab.ts';
import { quit, selectNode, whenHealthy } from '../helpers/live-view.ts';

afterAll(closeLabs);

/** Makes a mistake, and corrects it when it is opened again. */
const editor = `
const { readFileSync, writeFileSync } = require('node:fs');
const file = process.argv.at(-1);
const text = readFileSync(file, 'utf8');
writeFileSync(file, text.includes('Not valid yet')
  ? text.replace(/^( +)type: contrlplane/m, '$1type: controlplane').replace('wipe: false', 'wipe: true')
  : text.replace(/^( +)type: controlplane/m, '$1type: contrlplane'));
`;

it('reopens the editor until the configuration is valid, with secrets masked', async () => {
  const lab = openServedLab();
  const script = lab.sandbox.put('editor.cjs', editor);
  const environment = { EDITOR: `"${process.execPath}" "${script}"` };
  const terminal = lab.view({ columns: 200, rows: 30, environment });
  await whenHealthy(terminal);
  await selectNode(terminal, 'intel');
  terminal.write('E');
  await terminal.waitFor(/Apply to \w+ · homelab · ✔ ready[\s\S]*machine\.install\.wipe: false → true/);
  const state = lab.sandbox.environment.XDG_STATE_HOME ?? '';
  const text = readFileSync(join(state, 'talos-tui/edits/homelab/intel.yaml'), 'utf8');
  expect(text).toMatch(/^#: Begun [\s\S]*token: <secret machine\.token>[\s\S]*wipe: true/m);
  expect(text).not.toMatch(canary);
  terminal.write('\u001b');
  await terminal.waitFor(/q quit$/m);
  await quit(terminal);
});
