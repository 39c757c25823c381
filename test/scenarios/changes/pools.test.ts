import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createPoolsScenario } from '../../../source/simulator/cluster/clusters.ts';
import { pass } from '../../helpers/computer.ts';
import { type Lab, openLabWithKubernetes } from '../../helpers/lab.ts';
import { quit } from '../../helpers/live-view.ts';
import { openProgram, runProgram } from '../../helpers/program.ts';
import type { Terminal } from '../../helpers/pty.ts';
import { openSandbox } from '../../helpers/sandbox.ts';

const size = { columns: 160, rows: 50 };
const gpu = ['worker-007', 'worker-009'];
const storage = ['worker-003', 'worker-005', 'worker-006'];

const openPools = (...faults: string[]) => openLabWithKubernetes({ scenario: createPoolsScenario(Date.now()), faults });

const listNames = (text: string): readonly string[] => [...new Set(text.match(/(?:worker|control)-\d+/g))].sort();

/** The nodes that talosctl was told to change. */
const listChanged = ({ talosctl }: Lab): readonly string[] => [
  ...new Set(
    talosctl
      .calls()
      .filter((call) => /\b(upgrade|apply-config|reboot|shutdown|reset) /.test(call) && !call.includes('--dry-run'))
      .map((call) => /(?:-n|--nodes)[ =](\S+)/.exec(call)?.[1] ?? ''),
  ),
];

async function answer(terminal: Terminal, question: RegExp, text: string): Promise<void> {
  await terminal.waitFor(question);
  await pass(2000);
  terminal.write(text);
  await pass(1000);
  terminal.write('\r');
}

function configure({ sandbox, practice, talosctl }: Lab, more: object, into = sandbox): void {
  into.configure({ talosconfig: practice.talosconfigPath, talosctl: { path: talosctl.path }, ...more });
}

describe('a label selector', () => {
  it.each([
    'nodes -l pool=gpu',
    'nodes pool=gpu',
    'services -l pool=gpu',
    'addresses pool=gpu',
    'logs kubelet --tail 1 -n pool=gpu',
    'logs pool=gpu -s kubelet --tail 1',
    'disks -l pool=gpu',
  ])('chooses the nodes of %s', async (line) => {
    const { stdout } = await (await openPools()).run(...line.split(' '));
    expect(listNames(stdout)).toEqual(gpu);
  });

  it('adds to a name, and includes a node that is down', async () => {
    const lab = await openPools('node-down:worker-009');
    const { nodes } = JSON.parse((await lab.run('nodes', 'control-1', '-l', 'pool=gpu', '--json')).stdout);
    expect(nodes.map(({ hostname, pool }: Record<string, string>) => `${hostname} ${pool}`)).toEqual([
      'control-1 null',
      ...gpu.map((name) => `${name} gpu`),
    ]);
    expect(nodes[1].labels).toMatchObject({ pool: 'gpu' });
  });

  it.each(['nodes', 'upgrade --dry-run', 'apply --dry-run', 'reboot --dry-run', 'replace --dry-run'])(
    'that matches nothing fails %s, and lists the values',
    async (line) => {
      const { stderr, exitCode } = await (await openPools()).run(...line.split(' '), '-l', 'pool=gpus');
      expect([exitCode, stderr]).toEqual([64, expect.stringContaining('pool has the values general, gpu, storage')]);
    },
  );

  it('uses the labels that were last seen to look, but not to change', async () => {
    const lab = await openPools();
    await lab.run('nodes');
    lab.fault('api-down');
    const { stdout, stderr } = await lab.run('addresses', '-l', 'pool=gpu');
    expect([listNames(stdout), stderr]).toEqual([gpu, expect.stringContaining('labels that were last seen')]);
    expect((await lab.run('nodes')).stdout).toMatch(/worker-007 .* gpu /);
    const change = await lab.run('upgrade', '--dry-run', '-l', 'pool=gpu');
    expect([change.exitCode, change.stderr]).toEqual([2, expect.stringContaining('Kubernetes cannot be read')]);
  });
});

describe('a selection', () => {
  it('of marks limits the upgrade, and the table is filtered by label', async () => {
    const terminal = (await openPools()).view(size);
    await terminal.waitFor(/worker-009 .*gpu +● healthy/);
    terminal.write('/pool=gpu\r');
    await terminal.waitFor('2 shown, 12 total');
    terminal.write(' ');
    await terminal.waitFor('1 marked');
    terminal.write('u');
    await answer(terminal, /start here/, '');
    await terminal.waitFor('Ready to upgrade');
    expect(terminal.text().match(/ \d+ (?:worker|control)-\d+/g)).toEqual([' 1 worker-007']);
  });

  it('names its pools in the plan, and shows a silent node before those that are excluded', async () => {
    const args = ['upgrade', '--to', 'v1.13.9', '-l', 'pool in (gpu,storage)'];
    await (await openPools()).view({ ...size, args }).waitFor(/order +pool by pool \(storage, gpu\)/);
    const blocked = (await openPools('node-down:worker-009')).view({ ...size, args });
    await blocked.waitFor(/Blocked.*worker-007[^\n]*\n[^\n]*worker-009 /s);
  });

  it('does not resume a run of other nodes', async () => {
    const lab = await openPools();
    const upgrade = ['upgrade', '--plain', '--to', 'v1.13.9'];
    const first = lab.view({ ...size, args: [...upgrade, '-l', 'pool=gpu'] });
    await answer(first, /"continue", "exclude"/, 'continue');
    await answer(first, /Type "continue"(?!, "exclude")/, 'continue');
    await answer(first, /Type "start"/, 'start');
    await first.waitFor('Type y to upgrade it');
    first.write('\x03');
    await first.waitForExit();
    for (const args of [
      [...upgrade, '-n', 'worker-009'],
      ['upgrade', '--leave-out', 'worker-007'],
      ['apply', 'pool=storage'],
    ]) {
      const other = lab.view({ ...size, args });
      await other.waitFor(/nothing was changed: .* is unfinished, and --\S+ leaves out its next nodes: worker-007/);
      await other.waitForExit();
    }
    const same = lab.view({ ...size, args: [...upgrade, '-l', 'pool!=storage'] });
    await same.waitFor('Type y to upgrade it');
    expect(listChanged(lab)).toEqual([]);
  });
});

describe('a patch for one pool', () => {
  async function openFolder(nodes: unknown = 'pool=storage') {
    const lab = await openPools();
    const folder = join(lab.sandbox.workingDirectory, 'talos');
    mkdirSync(folder);
    writeFileSync(join(folder, 'pages.yaml'), 'machine:\n  sysctls:\n    vm.nr_hugepages: "1024"\n');
    const settings = { configDirectory: folder, configPatches: { [folder]: { 'pages.yaml': nodes } } };
    configure(lab, settings);
    return { lab, folder, settings };
  }

  it('is confirmed twice for its first worker, and once for the rest', async () => {
    const { lab } = await openFolder();
    const terminal = lab.view({ ...size, args: ['apply', '-l', 'pool=storage'] });
    await answer(terminal, /"start"/, 'start');
    await answer(terminal, /Type y to apply/, 'y');
    await answer(terminal, /Type y to keep/, 'y');
    await answer(terminal, /With "all 2", worker-005, worker-006 follow/, 'all 2');
    await terminal.waitFor('3 of 3 nodes configured');
    expect(listChanged(lab)).toEqual(['10.64.0.6', '10.64.0.8', '10.64.0.9']);
  });

  it('is blocked by a selector that matches nothing', async () => {
    const { lab } = await openFolder(['pool=disks']);
    const { stdout, exitCode } = await lab.run('apply', '--dry-run');
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining('configPatches, pages.yaml: no node matches')]);
  });

  it('is not applied to another cluster until the user names its folder', async () => {
    const { lab, folder, settings } = await openFolder('all');
    const dryRun = ['apply', '--dry-run'];
    expect((await lab.run(...dryRun)).exitCode).toBe(0);
    const other = await openLabWithKubernetes();
    configure(other, settings, lab.sandbox);
    const blocked = await lab.run(...dryRun);
    expect([blocked.exitCode, blocked.stdout]).toEqual([
      1,
      expect.stringContaining('belongs to another cluster (context pools)'),
    ]);
    expect((await lab.run('drift')).stdout).toContain('another cluster');
    configure(other, { ...settings, contexts: { homelab: { configDirectory: folder } } }, lab.sandbox);
    expect((await lab.run(...dryRun)).exitCode).toBe(0);
    configure(lab, settings);
    expect(listNames((await lab.run(...dryRun)).stdout)).toEqual(expect.arrayContaining(storage));
  });

  it.each(['{"version":1,"fol', '{"version":2,"folders":{}}'])('must be named while its owner is %s', async (text) => {
    const { lab, folder } = await openFolder('all');
    await lab.run('apply', '--dry-run');
    const [file = ''] = globSync(join(lab.sandbox.environment.XDG_STATE_HOME ?? '', '**/folder-owners.json'));
    writeFileSync(file, text);
    const blocked = await lab.run('apply', '--dry-run');
    expect([blocked.exitCode, blocked.stdout]).toEqual([1, expect.stringContaining('may belong to another cluster')]);
    expect((await lab.run('apply', '--dry-run', '--folder', folder)).exitCode).toBe(0);
    expect(readFileSync(file, 'utf8')).toBe(text);
  });
});

describe('a dead worker', () => {
  const mark = ['fix', 'out-of-service', 'worker-004', '--yes', 'worker-004'];

  it('has its pods moved, and is put back in service when it returns', async () => {
    const lab = await openPools('node-down:worker-004');
    expect((await lab.run('doctor')).stdout).toMatch(/will not move\s+shop\/orders.*talos-tui fix out-of-service/s);
    expect((await lab.run('drain', 'worker-004', '--dry-run')).stdout).not.toMatch(/restarts|down with/);
    expect((await lab.run(...mark)).exitCode).toBe(0);
    await pass(60_000);
    const { applications } = JSON.parse((await lab.run('--json')).stdout);
    expect(applications.filter(({ state }: { state: string }) => state !== 'up')).toEqual([]);
    lab.practice.clearFaults();
    await pass(120_000);
    expect((await lab.run('doctor')).stdout).toMatch(/still marked out of service.*talos-tui fix in-service/s);
    expect((await lab.run('fix', 'in-service', 'worker-004', '--yes', 'worker-004')).exitCode).toBe(0);
    expect((await lab.run('doctor')).exitCode).toBe(0);
  });

  it.each(['not-ready', 'node-refused', 'maintenance'])(
    'is not marked with the fault %s, as it runs',
    async (fault) => {
      const lab = await openPools(`${fault}:worker-004`);
      const { stdout, exitCode } = await lab.run(...mark);
      expect([exitCode, stdout]).toEqual([1, expect.stringContaining('blocked: ')]);
      expect((await lab.run('doctor')).stdout).not.toContain('out-of-service');
    },
  );

  it('is not advised to be marked if its pods move by themselves', async () => {
    const lab = await openPools('node-down:worker-001');
    expect((await lab.run('doctor')).stdout).not.toContain('out-of-service');
  });
});

describe('a colleague', () => {
  it('sees who has shut a node down, until it has booted again', async () => {
    const lab = await openPools();
    const theirs = openSandbox();
    configure(lab, {}, theirs);
    const watching = openProgram(theirs, [], size);
    await watching.waitFor('Everything is healthy');
    const terminal = lab.view(size);
    await terminal.waitFor(/worker-009 .*● healthy/);
    terminal.write('G');
    await terminal.waitFor('▸ worker-009');
    terminal.write('X');
    await terminal.waitFor('✔ Ready');
    await pass(5000);
    terminal.write('R');
    await answer(terminal, /Type y /, 'y');
    await watching.waitFor(/◆ worker-009 was shut down by \S+@\S+/);
    const once = /◆ worker-009 was shut down by \S+@/;
    expect((await runProgram(theirs, ['--once'])).stdout).toMatch(once);
    await pass(180_000);
    expect((await runProgram(theirs, ['--once'])).stdout).toMatch(once);
    expect(watching.text()).not.toMatch(/✖ (?!no response from)/);
    expect((await runProgram(theirs, ['doctor'])).stdout).toMatch(/it was shut down by \S+@/);
    lab.practice.clearFaults();
    await watching.waitFor('Everything is healthy');
    lab.fault('node-down:worker-009');
    await watching.waitFor('✖ worker-009 is not responding');
    expect((await runProgram(theirs, ['doctor'])).stdout).not.toContain('it was shut down');
  });
});

describe('several contexts', () => {
  const run = (...args: string[]) => runProgram(openSandbox(), ['--demo', ...args]);

  it('are each reported, with the worst exit code', async () => {
    const { stdout, exitCode } = await run('--context', 'all', '--json');
    const verdicts = JSON.parse(stdout).contexts.map(
      (one: { context: string; snapshot: { cluster: { health: string } } }) =>
        `${one.context} ${one.snapshot.cluster.health}`,
    );
    expect([exitCode, verdicts]).toEqual([1, ['homelab healthy', 'shop healthy', 'branch unhealthy']]);
    expect((await run('--context', 'shop,homelab', '--once')).exitCode).toBe(0);
  });

  it.each(['reboot ryzen --dry-run --context all', '--once --context shop,nowhere', 'nodes ryzen --context all'])(
    'are refused by %s',
    async (line) => expect((await run(...line.split(' '))).exitCode).toBe(64),
  );

  it('are watched behind the open one, whose header names only those with a problem', async () => {
    const terminal = openProgram(openSandbox(), ['--demo', '--context', 'all'], size);
    await terminal.waitFor((shown) => shown.text().includes('(C)'));
    await pass(60_000);
    expect(terminal.screen()[0]).toContain(' ✖ branch (C) ');
    terminal.write('C');
    await terminal.waitFor(/branch +✖ unhealthy .* branch-worker is not responding/);
    terminal.write('g\r');
    await terminal.waitFor(/branch-cp .*● healthy/);
    await pass(60_000);
    expect(terminal.text()).not.toContain('(C)');
    await quit(terminal);
  });
});
