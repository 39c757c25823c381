import { describe, expect, it } from 'vitest';
import { type Lab, openLab } from '../../helpers/lab.ts';
import { quit, selectNode, typeName, whenHealthy } from '../../helpers/live-view.ts';
import type { Terminal } from '../../helpers/pty.ts';

const size = { columns: 150, rows: 30 };
const intel = '192.168.1.102';
const m1mac = '192.168.1.103';

async function open(): Promise<{ readonly lab: Lab; readonly terminal: Terminal }> {
  const lab = openLab();
  const terminal = lab.view(size);
  await whenHealthy(terminal);
  return { lab, terminal };
}

/** Waits until the question takes keys, and answers it. */
async function confirm(terminal: Terminal, name: string): Promise<void> {
  await terminal.waitFor(`to restart kubelet on ${name}:`);
  await typeName(terminal, name);
}

const restarts = ({ talosctl }: Lab): readonly string[] =>
  talosctl.calls().filter((call) => / service kubelet restart$|service kubelet restart /.test(call));

describe('restarting a service', () => {
  it('goes through the marked nodes in turn, each confirmed by typing its name', async () => {
    const { lab, terminal } = await open();
    await selectNode(terminal, 'intel');
    terminal.write('  ');
    await terminal.waitFor('2 marked');
    terminal.write('\t');
    await terminal.waitFor(/▸ m1mac · services · on 2 nodes/);
    terminal.write('R');
    await terminal.waitFor(/Restart kubelet on intel\? +step 1 of 2/);
    await confirm(terminal, 'intel');
    await terminal.waitFor(/✔ kubelet on intel +done/);
    await terminal.waitFor(/Restart kubelet on m1mac\?[\s\S]*Esc: not now/);
    terminal.write('\x1b');
    await terminal.waitFor('Press Enter, then type');
    terminal.write('s');
    await terminal.waitFor('Restart kubelet: 1 done, 1 skipped');
    const calls = restarts(lab);
    expect(calls).toHaveLength(1);
    expect(calls[0]).toMatch(new RegExp(`-n ${intel}\\b`));
    expect(calls[0]).not.toContain(m1mac);
    // Through another control plane than the node itself.
    expect(calls[0]).not.toMatch(new RegExp(`-e ${intel}\\b`));
    terminal.write('\r');
    await terminal.waitFor(/▸ m1mac · services · on 2 nodes/);
    await terminal.waitFor((now) => now.screen()[0]?.includes('restart kubelet') === false);
    terminal.write('\x1b');
    await terminal.waitFor(/^─ m1mac ─/m);
    terminal.write('\x1b');
    await terminal.waitFor((now) => !now.text().includes('marked'));
    await quit(terminal);
  });

  it('is refused with a reason, and runs nothing, if Talos does not allow it', async () => {
    const { lab, terminal } = await open();
    terminal.write('\tg');
    await terminal.waitFor(/^ ▸ apid /m);
    terminal.write('R');
    await terminal.waitFor(/R: Talos does not let you restart apid through its API/);
    terminal.write('aG');
    await terminal.waitFor(/^ [ ▸] T {2}service +restart apid +– Talos does not let/m);
    terminal.write('q');
    await terminal.waitFor(/^ ▸ apid /m);
    expect(lab.talosctl.calls().filter((call) => call.includes('restart'))).toEqual([]);
    await quit(terminal);
  });

  it('shows the last event on failure, and offers the log and a retry', async () => {
    const { lab, terminal } = await open();
    lab.fault('service-fails:intel');
    await selectNode(terminal, 'intel');
    terminal.write('\t');
    await terminal.waitFor(/▸ intel · services/);
    terminal.write('R');
    await confirm(terminal, 'intel');
    await terminal.waitFor('✖ Restart kubelet on intel: failed.');
    await terminal.waitFor(/error +kubelet failed: .*press l for its log/);
    terminal.write('l');
    await terminal.waitFor(/▸ intel · kubelet log/);
    lab.practice.clearFaults();
    terminal.write('\x1b');
    await terminal.waitFor('r retry');
    terminal.write('r');
    await confirm(terminal, 'intel');
    await terminal.waitFor('✔ Restart kubelet on intel: done.');
    expect(restarts(lab)).toHaveLength(2);
    terminal.write('\r');
    await terminal.waitFor(/^ ▸ intel .*● healthy/m);
    await quit(terminal);
  });
});
