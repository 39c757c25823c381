import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startKubernetesApi } from '../../../source/simulator/kubernetes/kubernetes-api.ts';
import { getPracticePaths } from '../../../source/simulator/practice/practice-folder.ts';
import { canary } from '../../helpers/canary.ts';
import { eventually, isRunning, pass, until } from '../../helpers/computer.ts';
import { type Lab, type LabOptions, type LabView, openLab } from '../../helpers/lab.ts';
import { quit } from '../../helpers/live-view.ts';
import type { Terminal } from '../../helpers/pty.ts';
import { expectRestored } from '../../helpers/terminal-state.ts';

const size = { columns: 120, rows: 40 };

/** The names in the rows of the node page, in order, with the number of each. */
function nodeRows(terminal: Terminal): readonly string[] {
  return [...terminal.text().matchAll(/^ [▸ ] (\d|–|✖) (\w+) /gm)].map(([, place, name]) => `${place} ${name}`);
}

const footer = (terminal: Terminal): string => terminal.screen().at(-1) ?? '';
const verdict = (terminal: Terminal): string =>
  /^ (✔ Ready|✖ Blocked: fix \d+ problem)/m.exec(terminal.text())?.[1] ?? '';

async function when(terminal: Terminal, read: (terminal: Terminal) => unknown, value: unknown): Promise<void> {
  await terminal.waitFor(() => JSON.stringify(read(terminal)) === JSON.stringify(value));
}

/** Shows all details of a node in place of the nodes, and goes back to them. */
async function lookIntoNode(terminal: Terminal): Promise<void> {
  const hasNodes = (): boolean => nodeRows(terminal).length > 0;
  terminal.write('2');
  await terminal.waitFor(hasNodes);
  terminal.write('d');
  await terminal.waitFor(() => !hasNodes());
  terminal.write('q');
  await terminal.waitFor(hasNodes);
}

const pulls = ({ talosctl }: Lab): readonly string[] =>
  talosctl.calls().filter((call) => call.startsWith('image pull '));

/** A cluster that is known, with the live view of it. */
async function openView(options: LabOptions = {}, view: LabView = size): Promise<{ lab: Lab; terminal: Terminal }> {
  const lab = openLab(options);
  const terminal = lab.view(view);
  await terminal.waitFor(/Talos v1\.13\.1 .*etcd 3\/3/);
  return { lab, terminal };
}

/** The preflight of the upgrade to the latest 1.13, of which everything was read. */
async function openPreflight(options: LabOptions = {}, view?: LabView) {
  const opened = await openView(options, view);
  const { terminal } = opened;
  terminal.write('u');
  await terminal.waitFor('▸1 target');
  terminal.write('\r3');
  await terminal.waitFor('─ the checks');
  await when(terminal, verdict, '✔ Ready');
  return opened;
}

async function expectNothingLeft({ talosctl }: Lab, terminal: Terminal): Promise<void> {
  expectRestored(terminal);
  await eventually(() => expect(talosctl.pids().filter(isRunning)).toEqual([]));
}

/** Every file below this folder, as one text; a folder that was never made has none. */
function allFiles(folder: string): string {
  if (!existsSync(folder)) return '';
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name));
  return names
    .filter((name) => statSync(name).isFile())
    .map((name) => readFileSync(name, 'utf8'))
    .join('\n');
}

describe('the upgrade wizard', () => {
  it('leads from the target to the commands, and runs its checks only while open', async () => {
    const { lab, terminal } = await openView();
    const surveyed = (): readonly string[] =>
      lab.talosctl.calls().filter((call) => /^(get securitystate|get machineconfig|health) /.test(call));
    // Health may read a configuration, for the port of its API server.
    expect(surveyed().filter((call) => !call.startsWith('get machineconfig '))).toEqual([]);
    terminal.write('u');
    await terminal.waitFor(/▸ {3}Talos v1\.13\.\d+ .* latest patch of 1\.13/);
    terminal.write('\r');
    await when(terminal, nodeRows, ['1 intel', '2 m1mac', '3 ryzen']);
    terminal.write('x');
    await when(terminal, nodeRows, ['1 m1mac', '2 ryzen', '– intel']);
    await terminal.waitFor('excluded');
    terminal.write('Gx');
    await when(terminal, nodeRows, ['1 intel', '2 m1mac', '3 ryzen']);
    terminal.write('gJ');
    await when(terminal, nodeRows, ['1 m1mac', '2 intel', '3 ryzen']);
    await terminal.waitFor(/order .*moved by hand/);
    terminal.write('jc');
    await when(terminal, nodeRows, ['1 ryzen', '2 m1mac', '3 intel']);
    await terminal.waitFor(/order .*ryzen as canary/);
    terminal.write('o');
    await terminal.waitFor('your manual order was reset');
    terminal.write('3');
    await when(terminal, verdict, '✔ Ready');
    expect(surveyed().length).toBeGreaterThan(2);
    terminal.write('4');
    await terminal.waitFor('1 of 3: ryzen');
    terminal.write('y');
    await terminal.waitFor(/copied \d+ lines if the terminal/);
    const copied = readFileSync(join(lab.sandbox.environment.XDG_STATE_HOME ?? '', 'talos-tui/copied.txt'), 'utf8');
    const upgrades = copied.split('\n').filter((line) => line.includes(' upgrade --image '));
    expect(upgrades.map((line) => / -n (\S+) /.exec(line)?.[1])).toEqual([
      '192.168.1.101',
      '192.168.1.102',
      '192.168.1.103',
    ]);
    expect(terminal.raw()).toContain(`\x1b]52;c;${Buffer.from(copied).toString('base64')}\x07`);
    terminal.write('w\x15~/plan.txt\r');
    await terminal.waitFor(/saved \d+ lines to ~\/plan\.txt/);
    expect(readFileSync(join(lab.sandbox.environment.HOME ?? '', 'plan.txt'), 'utf8')).toBe(copied);
    expect(pulls(lab)).toEqual([]);
    terminal.write('q');
    await terminal.waitFor('↵ see the checks');
    terminal.write('q');
    await terminal.waitFor(/^ ▸ ryzen /m);
    await quit(terminal);
    await expectNothingLeft(lab, terminal);
  });

  it('pulls the images only after y is typed', async () => {
    const { lab, terminal } = await openPreflight();
    const open = async (): Promise<void> => {
      terminal.write('P');
      await terminal.waitFor('Pull the image on 3 nodes?');
    };
    await open();
    terminal.write('\r');
    await terminal.waitFor(() => /P pull .*r refresh/.test(footer(terminal)));
    await open();
    terminal.paste('y\ny');
    terminal.write('n');
    await terminal.waitFor(() => /P pull .*r refresh/.test(footer(terminal)));
    expect(pulls(lab)).toEqual([]);
    lab.fault('pull-fails:intel');
    await open();
    terminal.write('y');
    await terminal.waitFor('images: 2 pulled, 1 failed, of 3');
    await when(terminal, verdict, '✖ Blocked: fix 1 problem');
    await terminal.waitFor('intel: pull failed: ');
    lab.practice.clearFaults();
    terminal.write('P');
    await terminal.waitFor('Pull the image on 1 node?');
    terminal.write('y');
    await terminal.waitFor('images: 3 pulled, of 3');
    await when(terminal, verdict, '✔ Ready');
    expect(pulls(lab)).toHaveLength(4);
    terminal.write('P');
    await terminal.waitFor('all images are pulled');
    terminal.write('\x03');
    await terminal.waitForExit();
    await expectNothingLeft(lab, terminal);
  });
});

describe('the upgrade wizard under different conditions', () => {
  it('blocks and unblocks as the cluster state changes', async () => {
    const { lab, terminal } = await openPreflight();
    for (const [fault, check] of [
      ['not-ready:intel', /✖ blocked {2}Kubernetes nodes[\s\S]*✖ blocked: intel is not Ready/],
      ['etcd-alarm:m1mac', /✖ blocked {2}etcd\s[\s\S]*✖ blocked: .*NOSPACE/],
    ] as const) {
      lab.fault(fault);
      await terminal.waitFor(check);
      lab.practice.clearFaults();
      await when(terminal, verdict, '✔ Ready');
    }
    lab.fault('disk-full:intel');
    terminal.write('r');
    await terminal.waitFor(/✖ blocked {2}Space[\s\S]*✖ blocked: .*intel/);
    lab.practice.clearFaults();
    terminal.write('r');
    await when(terminal, verdict, '✔ Ready');
    lab.fault('node-refused:m1mac');
    await terminal.waitFor(/✖ blocked {2}Nodes[\s\S]*✖ blocked: .*m1mac/);
    terminal.write('\x03');
    await terminal.waitForExit();
    await expectNothingLeft(lab, terminal);
  });

  it('fits every page in a small terminal, and adapts to resizes', async () => {
    const { terminal } = await openView();
    terminal.write('u');
    await terminal.waitFor('▸1 target');
    terminal.write('\r');
    await terminal.waitFor('↵ see the checks');
    for (const { columns, rows } of [
      { columns: 80, rows: 24 },
      { columns: 60, rows: 15 },
    ]) {
      terminal.resize(columns, rows);
      for (const [index, text] of [
        '▸1 target',
        '↵ see the checks',
        '─ the checks',
        'the commands, in order',
      ].entries()) {
        terminal.write(String(index + 1));
        await terminal.waitFor(() => terminal.text().includes(text) && footer(terminal).includes('? help'));
        expect(terminal.screen()).toHaveLength(rows);
      }
    }
    await lookIntoNode(terminal);
    terminal.write('?');
    await terminal.waitFor('upgrade: nodes');
    terminal.write('\x03');
    await terminal.waitForExit();
    expectRestored(terminal);
  });
});

describe('leaving the wizard', () => {
  it('during a read kills a hung talosctl that ignores SIGTERM', async () => {
    const { lab, terminal } = await openView();
    // If all calls hung from the start, those of the live view could fill the queue first.
    const goOn = lab.talosctl.hold('get machineconfig');
    terminal.write('u\r3');
    await terminal.waitFor(/… reading {2}Images/);
    const findRead = () => lab.talosctl.calls().findIndex((call) => call.startsWith('get machineconfig -o yaml'));
    await until(() => findRead() !== -1);
    lab.fault('hang');
    goOn();
    await pass(1000);
    expect(isRunning(lab.talosctl.pids()[findRead()] ?? 0)).toBe(true);
    terminal.kill('SIGTERM');
    expect(await terminal.waitForExit()).toEqual({ exitCode: 143, signal: 0 });
    await expectNothingLeft(lab, terminal);
  });

  it('during an image pull cancels the pull', async () => {
    const { lab, terminal } = await openPreflight();
    const goOn = lab.talosctl.hold('image');
    terminal.write('P');
    await terminal.waitFor('Pull the image on 3 nodes?');
    terminal.write('y');
    await terminal.waitFor('3 pulling');
    await eventually(() => expect(pulls(lab).length).toBeGreaterThan(0));
    terminal.write('\x1b');
    await terminal.waitFor('see the checks');
    terminal.write('\x1b');
    await terminal.waitFor('stopped pulling the images');
    const pulling = (): readonly number[] => {
      const calls = lab.talosctl.calls();
      return lab.talosctl.pids().filter((pid, index) => calls[index]?.startsWith('image pull ') && isRunning(pid));
    };
    await eventually(() => expect(pulling()).toEqual([]));
    goOn();
    terminal.write('u3');
    await terminal.waitFor(/images: .*failed/);
    terminal.write('P');
    await terminal.waitFor('Pull the image on ');
    lab.talosctl.hold('image');
    terminal.write('y');
    await terminal.waitFor(/\d pulling/);
    terminal.write('\x03');
    expect(await terminal.waitForExit()).toEqual({ exitCode: 0, signal: 0 });
    await expectNothingLeft(lab, terminal);
  });

  it('twenty times leaves no child processes except the streams', async () => {
    const { lab, terminal } = await openView();
    terminal.write('u\r');
    await terminal.waitFor('↵ see the checks');
    for (let index = 0; index < 20; index++) {
      terminal.write('q');
      await terminal.waitFor(/^ ▸ ryzen /m);
      terminal.write('u');
      await terminal.waitFor('↵ see the checks');
    }
    terminal.write('q');
    await terminal.waitFor(/^ ▸ ryzen /m);
    const survey =
      /^(get (securitystate|machineconfig|cmdline|discoveredvolumes|imagefactoryschematics|info) |image |mounts |health |kubeconfig |version --client)/;
    await eventually(() => {
      const calls = lab.talosctl.calls();
      const left = lab.talosctl.pids().filter((pid, at) => survey.test(calls[at] ?? '') && isRunning(pid));
      expect(left).toEqual([]);
    });
    await quit(terminal);
    await expectNothingLeft(lab, terminal);
    // Node's own, as of listeners that pile up.
    expect(terminal.raw()).not.toMatch(/Warning/);
  });
});

it('never leaks cluster secrets to the screen, output or files, even on failures', async () => {
  const lab = openLab();
  const api = await startKubernetesApi(lab.practice.directory);
  onTestFinished(api.stop);
  const kubeconfig = readFileSync(getPracticePaths(lab.practice.directory).kubeconfig, 'utf8');
  const token = /token: ([0-9a-f]{32})/.exec(kubeconfig)?.[1] ?? 'no token';
  const terminal = lab.view(size);
  await terminal.waitFor(/Talos v1\.13\.1 .*etcd 3\/3/);
  terminal.write('u');
  await terminal.waitFor('▸1 target');
  terminal.write('\r3');
  await when(terminal, verdict, '✔ Ready');
  await terminal.waitFor(/✔ \d+ checks passed/);
  const readings = (): number => lab.talosctl.calls().filter((call) => call.startsWith('get machineconfig ')).length;
  for (const fault of ['api-down', 'garbage', 'half']) {
    const before = readings();
    lab.fault(fault);
    terminal.write('r');
    await eventually(() => expect(readings()).toBeGreaterThan(before));
    await terminal.waitFor(fault === 'api-down' ? /warning {2}Drain/ : /could not check/);
    await lookIntoNode(terminal);
    terminal.write('3');
    await terminal.waitFor('─ the checks');
    lab.practice.clearFaults();
  }
  terminal.write('\x03');
  await terminal.waitForExit();
  const ended = await lab.run('upgrade', '--to', 'v1.13.9', '--dry-run', '--json', '--debug');
  expect(ended.stdout).toContain('"verdict"');
  expect(lab.talosctl.calls().join('\n')).toContain('kubeconfig --merge=false --force -');
  const { HOME = '', XDG_STATE_HOME = '' } = lab.sandbox.environment;
  const { temporary, workingDirectory } = lab.sandbox;
  const written = [HOME, XDG_STATE_HOME, temporary, workingDirectory].map(allFiles);
  for (const text of [terminal.raw(), ended.stdout, ended.stderr, ...written]) {
    expect(text).not.toMatch(canary);
    expect(text).not.toContain(token);
  }
});
