import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { canary } from '../../helpers/canary.ts';
import { openLab } from '../../helpers/lab.ts';
import { quit, selectNode, whenHealthy } from '../../helpers/live-view.ts';
import { drive } from '../../helpers/run-driver.ts';
import { openRunPractice } from '../../helpers/run-practice.ts';
import { installProgram } from '../../helpers/simulation/computer.ts';
import type { Program } from '../../helpers/simulation/process.ts';

/** Makes a mistake, and corrects it when it is opened again. */
const editor: Program = ({ args }) => {
  const file = args.at(-1) ?? '';
  const text = readFileSync(file, 'utf8');
  const edited = text.includes('Not valid yet')
    ? text.replace(/^( +)type: contrlplane/m, '$1type: controlplane').replace('wipe: false', 'wipe: true')
    : text.replace(/^( +)type: controlplane/m, '$1type: contrlplane');
  writeFileSync(file, edited);
  return 0;
};

it('reopens the editor until the configuration is valid, with secrets masked', async () => {
  const lab = openLab();
  const environment = { EDITOR: `"${installProgram(lab.sandbox, 'my editor', editor)}" --wait` };
  const terminal = lab.view({ columns: 200, rows: 30, environment });
  await whenHealthy(terminal);
  await selectNode(terminal, 'intel');
  terminal.write('E');
  await terminal.waitFor(/✔ Ready to apply 1 change to \w+[\s\S]*install:\s+~ +wipe: false → true/);
  const state = lab.sandbox.environment.XDG_STATE_HOME ?? '';
  const text = readFileSync(join(state, 'talos-tui/edits/homelab/intel.yaml'), 'utf8');
  expect(text).toMatch(/^#: Begun [\s\S]*token: <secret machine\.token>[\s\S]*wipe: true/m);
  expect(text).not.toMatch(canary);
  terminal.write('\u001b');
  await terminal.waitFor(/q quit$/m);
  await quit(terminal);
});

it('keeps the edited file until the node has the configuration for good', async () => {
  const lab = await openRunPractice();
  const editor = installProgram(lab.sandbox, 'editor', ({ args: [file = ''] }) => {
    writeFileSync(file, readFileSync(file, 'utf8').replace('1048576', '524288'));
    return 0;
  });
  const run = drive(lab, lab.open([], { columns: 200, environment: { EDITOR: editor } }));
  await whenHealthy(run.terminal);
  await selectNode(run.terminal, 'm1mac');
  run.key('E');
  await run.start('R start');
  await run.confirm('m1mac');
  await run.sees('in try mode');
  const file = join(lab.stateFolder, 'edits/homelab/m1mac.yaml');
  expect(existsSync(file)).toBe(true);
  await run.confirm('m1mac');
  await run.sees('Complete: 1 node configured');
  expect(existsSync(file)).toBe(false);
});
