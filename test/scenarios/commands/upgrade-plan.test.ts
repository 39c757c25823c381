import { readdirSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it } from 'vitest';
import { builtInReleases } from '../../../source/domain/talos/releases.ts';
import { createHomelabScenario } from '../../../source/simulator/practice/practice.ts';
import { saveOwnCordons } from '../../../source/state/run/own-cordons.ts';
import { isLocalCommand, isReadOnlyCommand } from '../../../source/talosctl/commands.ts';
import { isRunning } from '../../helpers/computer.ts';
import { openLab } from '../../helpers/lab.ts';
import { type Ended, runProgram } from '../../helpers/program.ts';
import { openRunPractice } from '../../helpers/run-practice.ts';
import { openSandbox } from '../../helpers/sandbox.ts';
import { installReplay, putTalosconfig, type TalosctlProgram } from '../../helpers/talosctl-programs.ts';

/** Where an image has a schematic of 64 digits, its first eight are enough to tell it. */
const short = (text: string): string => text.replace(/\b([0-9a-f]{8})[0-9a-f]{56}\b/g, '$1…');

/**
 * The part of the plan with the commands: what a person copies. Files of this test's own have no place in it; nor has the endpoint,
 * which is whichever of the other nodes answers quickly.
 */
function commandsOf({ stdout }: Ended): string {
  const at = stdout.indexOf('\n# Before the first node');
  return short(stdout.slice(at + 1))
    .replaceAll(/--talosconfig \S+/g, '--talosconfig FILE')
    .replaceAll(/(no recording for .*?) -e \S+/g, '$1')
    .replaceAll(/ -e (\S+) -n (?!\1 )/g, ' -e OTHER -n ')
    .replaceAll(/^\S+\/talosctl /gm, 'talosctl ');
}

const lastLine = ({ stdout }: Ended): string => stdout.trimEnd().split('\n').at(-1) ?? '';

/** Reads that need os:admin, or one node a call, and change nothing either. `validate` asks no node. */
const harmless = /^(validate |read \/(proc|sys)\/|kubeconfig --merge=false --force (-|\/dev\/fd\/3) )/;

function expectOnlyReads({ calls, pids }: TalosctlProgram): void {
  const acting = calls().filter((call) => {
    const command = call.replace(/ -e .*/, '').split(' ');
    return !isReadOnlyCommand(command) && !isLocalCommand(command) && !harmless.test(call);
  });
  expect(calls()).not.toEqual([]);
  expect(acting).toEqual([]);
  expect(pids().filter(isRunning)).toEqual([]);
}

describe('a dry run on recordings', () => {
  async function replayed(place: string, ...args: readonly string[]) {
    const sandbox = openSandbox();
    const talosctl = installReplay(sandbox, place);
    putTalosconfig(sandbox, ['192.168.1.101', '192.168.1.102', '192.168.1.103']);
    const ended = await runProgram(sandbox, ['upgrade', '--dry-run', ...args]);
    expectOnlyReads(talosctl);
    // Nothing is left: no kubeconfig, no snapshot of etcd.
    expect(readdirSync(sandbox.workingDirectory)).toEqual([]);
    expect(readdirSync(sandbox.temporary)).toEqual([]);
    return ended;
  }

  it('prints the commands for talosctl 1.13.3', async ({ expect }) => {
    const ended = await replayed('v1.13.3/healthy', '--to', '1.13');
    expect(ended.stderr).toBe('');
    expect(commandsOf(ended)).toMatchInlineSnapshot(`
      "# Before the first node
      talosctl etcd snapshot etcd-homelab-v1.13.1.db -e OTHER -n 192.168.1.101 --talosconfig FILE --context homelab
      talosctl image pull --namespace system factory.talos.dev/metal-installer-secureboot/613e1592…:v1.13.14 -e OTHER -n 192.168.1.102 --talosconfig FILE --context homelab
      talosctl image pull --namespace system factory.talos.dev/metal-installer-secureboot/ce4c9805…:v1.13.14 -e OTHER -n 192.168.1.103 --talosconfig FILE --context homelab
      talosctl image pull --namespace system factory.talos.dev/metal-installer-secureboot/b8e8fbbe…:v1.13.14 -e OTHER -n 192.168.1.101 --talosconfig FILE --context homelab

      # 1 of 3: intel
      # while intel is down: etcd keeps quorum (2 of 3), with none to spare
      talosctl upgrade --image factory.talos.dev/metal-installer-secureboot/613e1592…:v1.13.14 --progress plain --drain=false -e OTHER -n 192.168.1.102 --talosconfig FILE --context homelab

      # Health check after intel
      talosctl health --wait-timeout 60s -e OTHER -n 192.168.1.101 --talosconfig FILE --context homelab

      # 2 of 3: m1mac
      # while m1mac is down: etcd keeps quorum (2 of 3), with none to spare
      talosctl upgrade --image factory.talos.dev/metal-installer-secureboot/ce4c9805…:v1.13.14 --progress plain --drain=false -e OTHER -n 192.168.1.103 --talosconfig FILE --context homelab

      # Health check after m1mac
      talosctl health --wait-timeout 60s -e OTHER -n 192.168.1.102 --talosconfig FILE --context homelab

      # 3 of 3: ryzen
      # while ryzen is down: etcd keeps quorum (2 of 3), with none to spare
      talosctl upgrade --image factory.talos.dev/metal-installer-secureboot/b8e8fbbe…:v1.13.14 --progress plain --drain=false -e OTHER -n 192.168.1.101 --talosconfig FILE --context homelab

      down with intel, m1mac, ryzen: unknown
      risk: the storage is not checked, because Kubernetes cannot be read
      risk: could not check whether the talosconfig has the role os:admin
      risk: could not check when the client certificate expires
      risk: intel, m1mac, ryzen will not be drained without the Kubernetes API: pods stop with the node, and disruption budgets are ignored
      risk: intel, m1mac, ryzen: the install image in its configuration, ghcr.io/siderolabs/installer:v1.13.3, is not the running one, so its schematic is pulled from factory.talos.dev
      risk: intel, m1mac, ryzen: unknown whether factory.talos.dev signed its current image
      risk: could not check whether the target accepts the configuration of intel, m1mac, ryzen: talosctl ended with exit code 97
      risk: talosctl 1.13.7 or newer is safer: an older one cannot wait for a check between installing and rebooting
      The run should take 11 to 20 min, plus the time for your answers.
      ✔ ready: 17 passed, 6 warnings, 1 checked later
      "
    `);
  });

  it('prints the upgrade path and commands for talosctl 1.9.5', async ({ expect }) => {
    const ended = await replayed('v1.9.5/healthy', '--to', 'v1.13.14');
    expect(short(ended.stdout).split('\n\n')[2]).toMatchInlineSnapshot(`
      "Path: v1.9.3 → [v1.9.6] → v1.10.9 → v1.11.6 → v1.12.12 → v1.13.14
        1  Talos v1.9.3 → v1.9.6: the latest patch first, as Talos advises
        2  Talos v1.9.6 → v1.10.9: next minor
        3  Talos v1.10.9 → v1.11.6: next minor; etcd 3.5 → 3.6
        4  Talos v1.11.6 → v1.12.12: next minor
        5  Talos v1.12.12 → v1.13.14: the target"
    `);
    expect(commandsOf(ended)).toMatchInlineSnapshot(`
      "# Before the first node
      talosctl etcd snapshot etcd-homelab-v1.9.3.db -e OTHER -n 192.168.1.101 --talosconfig FILE --context homelab
      talosctl image pull --namespace system factory.talos.dev/installer-secureboot/613e1592…:v1.9.6 -e OTHER -n 192.168.1.102 --talosconfig FILE --context homelab
      talosctl image pull --namespace system factory.talos.dev/installer-secureboot/ce4c9805…:v1.9.6 -e OTHER -n 192.168.1.103 --talosconfig FILE --context homelab
      talosctl image pull --namespace system factory.talos.dev/installer-secureboot/b8e8fbbe…:v1.9.6 -e OTHER -n 192.168.1.101 --talosconfig FILE --context homelab

      # 1 of 3: intel
      # while intel is down: etcd keeps quorum (2 of 3), with none to spare
      talosctl upgrade --image factory.talos.dev/installer-secureboot/613e1592…:v1.9.6 --wait --timeout 30m -e OTHER -n 192.168.1.102 --talosconfig FILE --context homelab

      # Health check after intel
      talosctl health --wait-timeout 60s -e OTHER -n 192.168.1.101 --talosconfig FILE --context homelab

      # 2 of 3: m1mac
      # while m1mac is down: etcd keeps quorum (2 of 3), with none to spare
      talosctl upgrade --image factory.talos.dev/installer-secureboot/ce4c9805…:v1.9.6 --wait --timeout 30m -e OTHER -n 192.168.1.103 --talosconfig FILE --context homelab

      # Health check after m1mac
      talosctl health --wait-timeout 60s -e OTHER -n 192.168.1.102 --talosconfig FILE --context homelab

      # 3 of 3: ryzen
      # while ryzen is down: etcd keeps quorum (2 of 3), with none to spare
      talosctl upgrade --image factory.talos.dev/installer-secureboot/b8e8fbbe…:v1.9.6 --wait --timeout 30m -e OTHER -n 192.168.1.101 --talosconfig FILE --context homelab

      down with intel, m1mac, ryzen: unknown
      risk: the storage is not checked, because Kubernetes cannot be read
      risk: for step 5, talosctl v1.9.5 on this computer is untested with Talos 1.12 to 1.13, though no call is known to fail
      risk: could not check whether the talosconfig has the role os:admin
      risk: could not check when the client certificate expires
      risk: the Kubernetes API cannot be reached from here (the Kubernetes API at 127.0.0.1:6443 refused the connection): the nodes (intel, m1mac, ryzen) drain themselves; unknown whether anything blocks that
      risk: intel, m1mac, ryzen: the install image in its configuration, ghcr.io/siderolabs/installer:v1.13.3, is not the running one, so its schematic is pulled from factory.talos.dev
      risk: intel, m1mac, ryzen: unknown whether factory.talos.dev signed its current image
      risk: could not check whether the target accepts the configuration of intel, m1mac, ryzen: talosctl ended with exit code 97
      The run should take 11 to 20 min, plus the time for your answers.
      ✔ ready for step 1 of 5: 16 passed, 7 warnings, 1 checked later; then plan the next 4 steps
      "
    `);
  });

  it('prints the upgrade path and commands for talosctl 1.6.4', async ({ expect }) => {
    const ended = await replayed('v1.6.4/healthy', '--to', '1.13');
    expect(short(ended.stdout).split('\n\n')[2]).toMatchInlineSnapshot(`
      "Path: v1.6.1 → [v1.6.8] → v1.7.7 → v1.8.4 → v1.9.6 → v1.10.9 → v1.11.6 → Kubernetes v1.30.14 → Talos v1.12.12 → Kubernetes v1.31.14 → Talos v1.13.14
         1  Talos v1.6.1 → v1.6.8: the latest patch first, as Talos advises
         2  Talos v1.6.8 → v1.7.7: next minor
         3  Talos v1.7.7 → v1.8.4: next minor
         4  Talos v1.8.4 → v1.9.6: next minor
         5  Talos v1.9.6 → v1.10.9: next minor
         6  Talos v1.10.9 → v1.11.6: next minor; etcd 3.5 → 3.6
         7  Kubernetes v1.29.1 → v1.30.14: Talos v1.12.12 works with Kubernetes 1.30 to 1.35
         8  Talos v1.11.6 → v1.12.12: next minor
         9  Kubernetes v1.30.14 → v1.31.14: Talos v1.13.14 works with Kubernetes 1.31 to 1.36
        10  Talos v1.12.12 → v1.13.14: the target"
    `);
    expect(commandsOf(ended)).toMatchInlineSnapshot(`
      "# Before the first node
      talosctl etcd snapshot etcd-homelab-v1.6.1.db -e OTHER -n 192.168.1.101 --talosconfig FILE --context homelab
      talosctl image pull --namespace system factory.talos.dev/installer-secureboot/613e1592…:v1.6.8 -e OTHER -n 192.168.1.102 --talosconfig FILE --context homelab
      talosctl image pull --namespace system factory.talos.dev/installer-secureboot/ce4c9805…:v1.6.8 -e OTHER -n 192.168.1.103 --talosconfig FILE --context homelab
      talosctl image pull --namespace system factory.talos.dev/installer-secureboot/b8e8fbbe…:v1.6.8 -e OTHER -n 192.168.1.101 --talosconfig FILE --context homelab

      # 1 of 3: intel
      # while intel is down: etcd keeps quorum (2 of 3), with none to spare
      talosctl upgrade --image factory.talos.dev/installer-secureboot/613e1592…:v1.6.8 --preserve --wait --timeout 30m -e OTHER -n 192.168.1.102 --talosconfig FILE --context homelab

      # Health check after intel
      talosctl health --wait-timeout 60s -e OTHER -n 192.168.1.101 --talosconfig FILE --context homelab

      # 2 of 3: m1mac
      # while m1mac is down: etcd keeps quorum (2 of 3), with none to spare
      talosctl upgrade --image factory.talos.dev/installer-secureboot/ce4c9805…:v1.6.8 --preserve --wait --timeout 30m -e OTHER -n 192.168.1.103 --talosconfig FILE --context homelab

      # Health check after m1mac
      talosctl health --wait-timeout 60s -e OTHER -n 192.168.1.102 --talosconfig FILE --context homelab

      # 3 of 3: ryzen
      # while ryzen is down: etcd keeps quorum (2 of 3), with none to spare
      talosctl upgrade --image factory.talos.dev/installer-secureboot/b8e8fbbe…:v1.6.8 --preserve --wait --timeout 30m -e OTHER -n 192.168.1.101 --talosconfig FILE --context homelab

      down with intel, m1mac, ryzen: unknown
      risk: the storage is not checked, because Kubernetes cannot be read
      risk: for step 10, talosctl v1.6.4 on this computer is untested with Talos 1.12 to 1.13, though no call is known to fail
      risk: could not check whether the talosconfig has the role os:admin
      risk: could not check when the client certificate expires
      risk: the Kubernetes API cannot be reached from here (the Kubernetes API at 127.0.0.1:6443 refused the connection): the nodes (intel, m1mac, ryzen) drain themselves; unknown whether anything blocks that
      risk: intel, m1mac, ryzen: the install image in its configuration, ghcr.io/siderolabs/installer:v1.13.3, is not the running one, so its schematic is pulled from factory.talos.dev
      risk: intel, m1mac, ryzen: unknown whether factory.talos.dev signed its current image
      risk: could not check the boot loader of intel: replay: no recording for read /proc/cmdline -n 192.168.1.102 --talosconfig FILE --context homelab
      risk: could not check the boot loader of m1mac: replay: no recording for read /proc/cmdline -n 192.168.1.103 --talosconfig FILE --context homelab
      risk: could not check the boot loader of ryzen: replay: no recording for read /proc/cmdline -n 192.168.1.101 --talosconfig FILE --context homelab
      risk: could not check the boot volume of intel, m1mac, ryzen: not reported by Talos before 1.8
      risk: could not check whether the target accepts the configuration of intel, m1mac, ryzen: talosctl ended with exit code 97
      The run should take 11 to 20 min, plus the time for your answers.
      ✔ ready for step 1 of 10: 14 passed, 9 warnings, 1 checked later; then plan the next 9 steps
      "
    `);
  });

  it('is blocked when etcd has no quorum', async ({ expect }) => {
    const ended = await replayed('v1.13.3/no-quorum', '--to', '1.13');
    expect(ended.exitCode).toBe(1);
    expect(lastLine(ended)).toMatchInlineSnapshot(`"✖ blocked by: Nodes, Endpoints, etcd, Quorum"`);
  });
});

describe('a dry run on the practice clusters', () => {
  it('reports a healthy homelab as ready, and prints a command for every node', async ({ expect }) => {
    const lab = openLab();
    const ended = await lab.run('upgrade', '--to', '1.13', '--dry-run');
    expect({ exitCode: ended.exitCode, stderr: ended.stderr }).toEqual({ exitCode: 0, stderr: '' });
    expectOnlyReads(lab.talosctl);
    expect(short(ended.stdout).split('\nCommands')[0]).toMatch(
      /^Upgrade of homelab to v1\.13\.14: dry run, changes nothing\n/,
    );
    expect(commandsOf(ended)).toMatchInlineSnapshot(`
      "# Before the first node
      talosctl etcd snapshot etcd-homelab-v1.13.1.db -e OTHER -n 192.168.1.101 --talosconfig FILE --context homelab
      talosctl image pull --namespace system factory.talos.dev/metal-installer/613e1592…:v1.13.14 -e OTHER -n 192.168.1.102 --talosconfig FILE --context homelab
      talosctl image pull --namespace system factory.talos.dev/metal-installer/ce4c9805…:v1.13.14 -e OTHER -n 192.168.1.103 --talosconfig FILE --context homelab
      talosctl image pull --namespace system factory.talos.dev/metal-installer/b8e8fbbe…:v1.13.14 -e OTHER -n 192.168.1.101 --talosconfig FILE --context homelab

      # 1 of 3: intel
      # while intel is down: etcd keeps quorum (2 of 3), with none to spare
      talosctl upgrade --image factory.talos.dev/metal-installer/613e1592…:v1.13.14 --progress plain --drain=false -e OTHER -n 192.168.1.102 --talosconfig FILE --context homelab

      # Health check after intel
      talosctl health --wait-timeout 60s -e OTHER -n 192.168.1.101 --talosconfig FILE --context homelab

      # 2 of 3: m1mac
      # while m1mac is down: etcd keeps quorum (2 of 3), with none to spare
      talosctl upgrade --image factory.talos.dev/metal-installer/ce4c9805…:v1.13.14 --progress plain --drain=false -e OTHER -n 192.168.1.103 --talosconfig FILE --context homelab

      # Health check after m1mac
      talosctl health --wait-timeout 60s -e OTHER -n 192.168.1.102 --talosconfig FILE --context homelab

      # 3 of 3: ryzen
      # while ryzen is down: etcd keeps quorum (2 of 3), with none to spare
      talosctl upgrade --image factory.talos.dev/metal-installer/b8e8fbbe…:v1.13.14 --progress plain --drain=false -e OTHER -n 192.168.1.101 --talosconfig FILE --context homelab

      down with intel, m1mac, ryzen: unknown
      risk: the storage is not checked, because Kubernetes cannot be read
      risk: could not check whether the talosconfig has the role os:admin
      risk: could not check when the client certificate expires
      risk: intel, m1mac, ryzen will not be drained without the Kubernetes API: pods stop with the node, and disruption budgets are ignored
      risk: ryzen is the cluster endpoint: kubectl fails while it is down
      risk: talosctl 1.13.7 or newer is safer: an older one cannot wait for a check between installing and rebooting
      The run should take 11 to 20 min, plus the time for your answers.
      ✔ ready: 18 passed, 5 warnings, 1 checked later
      "
    `);
    expect(lastLine(ended)).toMatch(/^✔ ready: \d+ passed/);
  });

  it('drains when the Kubernetes API is reachable, and marks the commands as practice-only', async () => {
    const ended = await runProgram(openSandbox(), ['upgrade', '--to', '1.13', '--dry-run', '--demo']);
    expect(ended).toMatchObject({ exitCode: 0, stderr: '' });
    expect(ended.stdout).toContain('\n# these work only on this practice cluster\n');
    const upgrades = commandsOf(ended).match(/^talosctl upgrade .*$/gm);
    expect(upgrades).toEqual(Array(3).fill(expect.stringMatching(/ --progress plain --drain-timeout 300s -e /)));
  });

  it('defaults to the newest reachable release, and reports that choice', async () => {
    const ended = await runProgram(openSandbox(), ['upgrade', '--dry-run', '--json', '--demo']);
    const newest = builtInReleases.releases.findLast(({ latest }) => !latest.includes('-'))?.latest;
    expect(ended.exitCode).toBe(0);
    expect(ended.stderr).toContain(`no target given: planning for ${newest}, the latest release`);
    expect(JSON.parse(ended.stdout).target).toEqual({ version: newest, image: null });
  });

  it("uses --preserve on an old cluster, and keeps each node's schematic or stock image", async ({ expect }) => {
    const ended = await runProgram(openSandbox(), ['upgrade', '--to', '1.13', '--dry-run', '--demo=aged']);
    expect(ended).toMatchObject({ exitCode: 0, stderr: '' });
    expect(commandsOf(ended).match(/^talosctl upgrade .*$/gm)).toMatchInlineSnapshot(`
      [
        "talosctl upgrade --image factory.talos.dev/installer/2d61dd07…:v1.6.8 --preserve --wait --timeout 30m -e OTHER -n 192.168.7.12 --talosconfig FILE --context aged",
        "talosctl upgrade --image ghcr.io/siderolabs/installer:v1.6.8 --preserve --wait --timeout 30m -e OTHER -n 192.168.7.13 --talosconfig FILE --context aged",
        "talosctl upgrade --image factory.talos.dev/installer/613e1592…:v1.6.8 --preserve --wait --timeout 30m -e OTHER -n 192.168.7.11 --talosconfig FILE --context aged",
      ]
    `);
  });

  it('prints the plan as JSON, honouring --leave-out and --canary', async () => {
    const lab = openLab();
    const args = ['--to', '1.13', '--leave-out', 'intel', '--canary', 'm1mac', '--order', 'workers-first'];
    const { exitCode, stdout } = await lab.run('upgrade', ...args, '--dry-run', '--json');
    const plan = JSON.parse(stdout);
    expect(exitCode).toBe(0);
    expect(plan).toMatchObject({
      schema: 1,
      cluster: { name: 'homelab', answers: true },
      verdict: 'ready',
      target: { version: 'v1.13.14', image: null },
      nodes: [
        { name: 'm1mac', part: 'upgrade', place: 'canary' },
        { name: 'ryzen', part: 'upgrade' },
        { name: 'intel', part: 'left out', command: null, confirmation: null },
      ],
    });
    expectOnlyReads(lab.talosctl);
  });

  it('has nothing to do when all nodes run the target version', async () => {
    const lab = openLab();
    const ended = await lab.run('upgrade', '--to', 'v1.13.1', '--dry-run');
    expect(ended.exitCode).toBe(0);
    expect(lastLine(ended)).toBe('✔ nothing to do: everything is at the target');
    expect(ended.stdout).not.toContain('talosctl upgrade');
  });

  it.each([
    ['own-build:intel', 'Images'],
    ['disk-full:m1mac', 'Space'],
  ])('exits with 1 for the fault %s', async (fault, blockedBy) => {
    const lab = openLab({ faults: [fault] });
    const ended = await lab.run('upgrade', '--to', '1.13', '--dry-run');
    expectOnlyReads(lab.talosctl);
    expect(ended.exitCode).toBe(1);
    expect(lastLine(ended)).toMatch(`✖ blocked by: ${blockedBy}`);
    expect(ended.stdout).not.toContain('reading');
  });

  it('does not let talosctl drain a cordoned node', async () => {
    const lab = openLab({ faults: ['cordoned:intel'] });
    const { stdout, exitCode } = await lab.run('upgrade', '--to', '1.13', '--nodes', 'intel', '--dry-run');
    expect(exitCode).toBe(0);
    expect(short(stdout)).toMatch(/^\S+talosctl upgrade .*--drain=false -e 192\.168\.1\.101 -n 192\.168\.1\.102 /m);
    expect(stdout.match(/^\S+talosctl upgrade /gm)).toHaveLength(1);
  });

  it('exits with 2 when no node responds', async () => {
    const lab = openLab({ faults: ['endpoint-dead'] });
    const byAddress = await lab.run('upgrade', '--to', '1.13', '-n', '192.168.1.101', '--dry-run');
    expect(byAddress.exitCode).toBe(2);
    expect(lastLine(byAddress)).toBe('✖ no node responds');
    const byName = await lab.run('upgrade', '--to', '1.13', '-n', 'ryzen', '--dry-run');
    expect({ exitCode: byName.exitCode, stdout: byName.stdout }).toEqual({ exitCode: 2, stdout: '' });
    expect(byName.stderr).toMatch(/^talos-tui: cannot find nodes by name, because no node responds: /);
  });
});

describe('wrong usage of upgrade', () => {
  it.each([
    [['--to', '1.99', '--dry-run'], '--to: no known release of Talos 1.99'],
    [['--to', '1.13', '-n', 'intle', '--dry-run'], 'no node "intle"; nodes: ryzen (192.168.1.101), intel'],
    [['--to', '1.13'], 'upgrade needs a terminal; --dry-run prints the plan'],
    [['--to', '1.13', '--json'], '--json works only with --dry-run'],
  ])('%j exits with 64, an error and a hint', async (args, message) => {
    const lab = openLab();
    const { exitCode, stdout, stderr } = await lab.run('upgrade', ...args);
    expect({ exitCode, stdout }).toEqual({ exitCode: 64, stdout: '' });
    expect(stderr).toContain(`talos-tui: ${message}`);
    expect(stderr).toMatch(/\n→ /);
    expect(lab.talosctl.pids().filter(isRunning)).toEqual([]);
  });
});

it('asks the configured Image Factory for newer releases if the target is unknown', async ({ onTestFinished }) => {
  const server = createServer((_, response) => response.end('["v1.98.3"]'));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const sandbox = openSandbox();
  const talosctl = installReplay(sandbox, 'v1.13.3/healthy');
  putTalosconfig(sandbox, ['192.168.1.101']);
  sandbox.configure({ upgrade: { imageFactory: `http://${host}`, updateReleases: true } });
  const { stderr, exitCode } = await runProgram(sandbox, ['upgrade', '--dry-run', '--to', '1.99']);
  expect(stderr).toContain(`talos-tui: releases updated from ${host}\n`);
  expect(stderr).toContain('no known release of Talos 1.99');
  expect({ exitCode, calls: talosctl.calls() }).toEqual({ exitCode: 64, calls: [] });
});

describe('upgrade in a terminal', () => {
  it('opens the wizard with the target from the command line', async () => {
    const lab = openLab();
    const terminal = lab.view({ args: ['upgrade', '--to', '1.13'], columns: 120, rows: 40 });
    await terminal.waitFor(/upgrade v1\.13\.1 → v1\.13\.14[\s\S]*↵ see the checks/);
    terminal.write('\x03');
    await terminal.waitForExit();
    expectOnlyReads(lab.talosctl);
  });
});

it('a dry run recognises cordons left by an interrupted run, as the wizard does', async () => {
  const lab = await openRunPractice({ faults: ['cordoned:intel'] });
  const intel = '192.168.1.102';
  saveOwnCordons(lab.stateFolder, createHomelabScenario(0).clusterId, { [intel]: true });
  const { stdout } = await lab.run('upgrade', '--dry-run', '--to', 'v1.13.3');
  expect(stdout).toContain('intel is still cordoned from an interrupted run');
  // It is drained like any other.
  const command = stdout.split('\n').find((line) => line.includes(' upgrade --image ') && line.includes(`-n ${intel}`));
  expect(command).toContain('--drain-timeout');
});

it('blocks upgrading or rebooting the node with the last API server, and reports the failing ones', async () => {
  const sandbox = openSandbox();
  const faults = ['ryzen', 'm1mac'].flatMap((name) => ['--fault', `api-server-crashes:${name}`]);
  const run = (...words: readonly string[]) => runProgram(sandbox, [...words, '--demo', ...faults]);
  const [upgrade, reboot, diagnostics] = await Promise.all([
    run('upgrade', '--dry-run'),
    run('reboot', 'intel', '--dry-run'),
    run('diagnostics', 'ryzen'),
  ]);
  expect([upgrade.exitCode, lastLine(upgrade)]).toEqual([1, '✖ blocked by: API servers']);
  expect([reboot.exitCode, reboot.stdout]).toEqual([1, expect.stringContaining('--override last-api-server')]);
  expect(diagnostics.stdout).toContain('API server restarting');
});
