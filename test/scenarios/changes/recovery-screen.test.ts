import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { getPracticePaths } from '../../../source/simulator/practice/practice-folder.ts';
import { openLab } from '../../helpers/lab.ts';
import { quit, typeName } from '../../helpers/live-view.ts';
import type { Terminal } from '../../helpers/pty.ts';

const size = { columns: 150, rows: 50 };

async function step(terminal: Terminal, keys: string, shown: string | RegExp): Promise<void> {
  terminal.write(keys);
  await terminal.waitFor(shown);
}

async function confirm(terminal: Terminal, word: string, question: string): Promise<void> {
  await terminal.waitFor(new RegExp(`Type ${question}.*Esc: not now`));
  await step(terminal, word, new RegExp(`Type ${question}.*: ${word}`));
  terminal.write('\r');
}

it('backs up and restores etcd in the UI, only once even if talos-tui is killed after the wipe', async () => {
  const lab = openLab({});
  // A view of intel alone must not hide ryzen from the restore.
  const first = lab.view({ ...size, args: ['--nodes', '192.168.1.102'] });
  await first.waitFor(/intel .*healthy[\s\S]*\? help/);
  await step(first, 'b', 'Back up etcd');
  await step(first, '\r', 'save to:');
  await step(first, '\x15backups/', 'save to: backups/');
  await step(first, '\r', /save to +backups\//);
  await step(first, 'c', 'snapshot is saved and verified');
  await step(first, 'q', /NODE +ADDRESS/);
  // The cordon makes what the members have newer than the backup.
  lab.fault('cordoned:m1mac', 'quorum-lost');

  async function restore(terminal: Terminal): Promise<void> {
    await step(terminal, 'V', 'Restore etcd');
    await step(terminal, '\r', 'snapshot:');
    await step(terminal, '\x15backups', /snapshot: backups/);
    await step(terminal, '\r', /snapshot +backups/);
    terminal.write('c');
  }
  await restore(first);
  await confirm(first, 'mine', 'mine or newest');
  await first.waitFor(/Type ryzen to wipe.*Esc: not now/);
  expect(first.text()).toMatch(/talosctl reset /);
  expect(lab.talosctl.calls().filter((call) => / (reset|bootstrap) /.test(call))).toEqual([]);
  await typeName(first, 'ryzen');
  await first.waitFor(/etcd data is wiped/);
  first.kill('SIGKILL');

  const second = lab.view(size);
  await second.waitFor(/NODE +ADDRESS[\s\S]*\? help/);
  await restore(second);
  await confirm(second, 'ryzen', 'ryzen to restore etcd');
  await second.waitFor('etcd is restored, and all control planes');
  const happened = readFileSync(getPracticePaths(lab.practice.directory).actions, 'utf8');
  expect([happened.match(/"wiped"/g), happened.match(/"restored"/g)]).toEqual([['"wiped"'], ['"restored"']]);
  await step(second, 'q', /NODE +ADDRESS/);
  await quit(second);
});
