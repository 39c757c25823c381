import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { appendAction } from '../../../source/simulator/practice/practice-folder.ts';
import { eventually, isRunning } from '../../helpers/computer.ts';
import { openLab, rebootOf } from '../../helpers/lab.ts';
import {
  addresses,
  expectHeard,
  healthyRow,
  quit,
  selectedNode,
  whenHealthy,
  whenLogShown,
} from '../../helpers/live-view.ts';
import { openProgram } from '../../helpers/program.ts';
import { openSandbox } from '../../helpers/sandbox.ts';
import { waitForScreen } from '../../helpers/terminal-state.ts';

const noRoute = 'no route to host';
const noRouteLinePattern = new RegExp(`^ ✖ not responding since \\d\\d:\\d\\d: ${noRoute}`, 'm');

const size = { columns: 150, rows: 30 };

describe('a node that reboots', () => {
  it('is shown going down and coming back, and its logs and events resume', async () => {
    const lab = openLab({ scenario: { hasVaryingLoad: true } });
    const terminal = lab.view(size);
    await whenHealthy(terminal);
    await terminal.waitFor(/intel .* 2 d$/m);
    // Its kubelet is chosen in the services: the log stays with it, whatever else is not up.
    terminal.write('j\tkj');
    await whenLogShown(terminal, 'intel · kubelet log · following');
    const reboot = rebootOf(lab, '192.168.1.102');
    reboot.begins();
    await terminal.waitFor(/intel .*▲ rebooting /);
    reboot.goesAway();
    await terminal.waitFor(/intel .*✖ not responding /);
    terminal.write('\x1b');
    await terminal.waitFor(noRouteLinePattern);
    // It has announced its reboot, so the doctor finds no problem yet either.
    await terminal.waitFor(/^ ✖ intel is starting/m);
    await terminal.waitFor(/ ✖ no response from 192\.168\.1\.102; trying again /m);
    reboot.isBack();
    // Talos keeps logs in memory: nothing joins what was before the reboot and what is now. The mark soon scrolls away.
    await terminal.waitFor(/── intel rebooted/);
    // Its boot falls between two tries.
    await terminal.waitFor(healthyRow('192.168.1.102'));
    await terminal.waitFor(/intel .* <10 min$/m);
    expect(terminal.text()).not.toContain(noRoute);
    await terminal.waitFor(/etcd 3\/3 *\n ○ The nodes are healthy/);

    await whenLogShown(terminal, 'intel · kubelet log · following');
    await expectHeard(lab, terminal, 'intel');
    await quit(terminal);
  });
});

describe('a node that is unreachable at startup', () => {
  it.each([
    ['node-down', '192.168.1.103', 'no route to host'],
    ['node-blackholed', '192.168.1.101', 'no response within'],
  ])('%s %s: shows its error while the others are healthy, then recovers', async (name, node, error) => {
    const lab = openLab({ faults: [`${name}:${node}`] });
    const terminal = lab.view(size);
    const others = addresses.filter((address) => address !== node);
    for (const address of others) await terminal.waitFor(healthyRow(address));
    await terminal.waitFor(new RegExp(`${node} .*✖ not responding`));
    // It is selected, and its error is shown.
    await terminal.waitFor(new RegExp(`^ ▸ .*${node} [^]*^ +error .*${error}`, 'm'));
    await terminal.waitFor(/etcd 2\/3 *\n ✖ \S+ is not responding/);
    await terminal.waitFor(/risk +etcd stops if one more node fails/);
    for (const address of others) expect(terminal.text()).toMatch(healthyRow(address));
    lab.practice.clearFaults();
    await whenHealthy(terminal);
    await terminal.waitFor(/etcd 3\/3 *\n ○ The nodes are healthy/);
    expect(terminal.text()).not.toContain(error);
    await quit(terminal);
  });
});

describe('a node that goes down while it is watched', () => {
  const faults = [
    ['service-failed', /m1mac .*▲ kubelet failed.* 10\/11 /],
    ['not-ready', /m1mac .*▲ NotReady/],
    ['cordoned', /m1mac .*● cordoned/],
    ['etcd-alarm', /m1mac .*NOSPACE[\s\S]*what now/],
    ['etcd-learner', /is a learner[\s\S]*▸ m1mac .*learner/],
  ] as const;

  it('shows each fault until it is cleared', async () => {
    const lab = openLab();
    const terminal = lab.view(size);
    await whenHealthy(terminal);
    for (const [name, shown] of faults) {
      lab.fault(`${name}:m1mac`);
      await terminal.waitFor(shown);
      lab.practice.clearFaults();
      await terminal.waitFor(() => !shown.test(terminal.text()));
      await terminal.waitFor(healthyRow('192.168.1.103'));
    }
    await quit(terminal);
  });
});

describe('dead endpoints', () => {
  it('are reported and retried if none works', async () => {
    const lab = openLab({ faults: ['endpoint-dead'] });
    const terminal = lab.view(size);
    await terminal.waitFor(
      /^ +error +.*no endpoint reachable \(3 tried\): dial tcp 192\.168\.1\.10\d:50000: connect: connection/m,
    );
    for (const address of addresses) await terminal.waitFor(new RegExp(`${address} .*✖ not responding`));
    lab.practice.clearFaults();
    await whenHealthy(terminal);
    await terminal.waitFor(() => !terminal.text().includes('connection refused'));
    await quit(terminal);
  });
});

describe('an expired certificate', () => {
  it('is reported with the full renewal command, even at 80 columns', async () => {
    const terminal = openLab({ faults: ['certificate-expired'] }).view();
    await waitForScreen(terminal, /^ +error +remote error: tls: expired certificate/m);
    await terminal.waitFor(/192\.168\.1\.101 .*○ cannot be read/);
    terminal.write('\r');
    await terminal.waitFor(() =>
      terminal
        .text()
        .replace(/\s+/g, ' ')
        .includes('create a new talosconfig from the cluster’s secrets: talos-tui talosconfig'),
    );
    terminal.write('q');
    await terminal.waitFor(/^ ▸ 192\.168\.1\.101/m);
    await quit(terminal);
  });
});

describe('a talosctl that hangs and ignores SIGTERM', () => {
  it('does not block quitting, and is killed on exit', async () => {
    const lab = openLab({ faults: ['hang'] });
    const terminal = lab.view(size);
    await waitForScreen(terminal, 'connecting');
    await eventually(() => expect(lab.talosctl.pids().length).toBeGreaterThanOrEqual(3));
    await quit(terminal);
    expect(lab.talosctl.pids().filter(isRunning)).toEqual([]);
  });
});

describe('--demo', () => {
  it('injects a fault with --fault, and lets another process clear it', async () => {
    const sandbox = openSandbox();
    const terminal = openProgram(sandbox, ['--demo', '--fault', 'node-down:m1mac'], size);
    await waitForScreen(terminal, /192\.168\.1\.103 .*✖ not responding/);
    const [folder = ''] = readdirSync(sandbox.temporary);
    appendAction(join(sandbox.temporary, folder), { at: Date.now(), clear: 'all', node: null });
    await terminal.waitFor(healthyRow('192.168.1.103'));
    await quit(terminal);
  });

  it('switches a fault on and off with F', async () => {
    const terminal = openProgram(openSandbox(), ['--demo'], size);
    await waitForScreen(terminal, /m1mac .*● healthy/);
    terminal.write('j');
    await terminal.waitFor(() => selectedNode(terminal) === 'intel');
    terminal.write('F');
    await terminal.waitFor(/^ Which practice faults should intel have/m);
    await terminal.waitFor(/^ ▸ \[ \] node-down /m);
    // Down to it, and on.
    terminal.write('jjjjjj\r');
    await terminal.waitFor(/^ ▸ \[x\] cordoned /m);
    terminal.write('\x1b');
    await terminal.waitFor(/intel .*● cordoned/);
    expect(terminal.text().match(/● cordoned/g)).toHaveLength(1);
    terminal.write('F');
    await terminal.waitFor(/^ ▸ \[x\] cordoned /m);
    terminal.write(' ');
    await terminal.waitFor(/^ ▸ \[ \] cordoned /m);
    terminal.write('F');
    await terminal.waitFor(/intel .*● healthy {2}/);
    await terminal.waitFor(() => !terminal.text().includes('cordoned'));
    await quit(terminal);
  });
});

it('offers a restore for a lost quorum, in the live view and in the doctor', async () => {
  const faults = ['--fault', 'node-down:intel', '--fault', 'node-down:m1mac'];
  const terminal = openProgram(openSandbox(), ['--demo', ...faults], size);
  await terminal.waitFor('V restore a snapshot');
  terminal.write('h');
  await terminal.waitFor(/^ V restore {3}/m);
  expect(terminal.text()).not.toContain('u upgrade');
  terminal.write('V');
  await terminal.waitFor('Restore etcd from which snapshot?');
});
