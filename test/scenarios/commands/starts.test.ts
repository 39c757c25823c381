import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { allCommands } from '../../../source/commands/all.ts';
import { getCacheFilePath, saveForNextStart } from '../../../source/program/remembered-file.ts';
import { createFleetScenario } from '../../../source/simulator/cluster/clusters.ts';
import { getPracticePaths } from '../../../source/simulator/practice/practice-folder.ts';
import { commandRows, commandsWithoutRow } from '../../bench/command-rows.ts';
import { pass } from '../../helpers/computer.ts';
import { openRunPractice, type RunPractice } from '../../helpers/run-practice.ts';

async function measure(lab: RunPractice, command: string) {
  const before = lab.talosctl.calls().length;
  const startedAt = Date.now();
  const ended = await lab.run(
    ...command
      .replace('LAST', 'm1mac')
      .replace('FOLDER', getPracticePaths(lab.practice.directory).configuration)
      .split(' '),
  );
  const calls = lab.talosctl.calls().slice(before);
  return { ...ended, calls, starts: calls.length, durationMs: Date.now() - startedAt };
}

const listAskedNodes = (call = ''): readonly string[] => / -n (\S+)/.exec(call)?.[1]?.split(',') ?? [];

const listAddresses = (size: number): readonly string[] =>
  createFleetScenario(size, 0).nodes.map(({ address }) => address);

const openFleet = (size: number, ...faults: string[]) =>
  openRunPractice({ scenario: createFleetScenario(size, Date.now()), faults });

it('has a row for every command, or says why not', () => {
  const covered = new Set([...commandRows.map(({ command }) => command.split(' ')[0]), ...commandsWithoutRow]);
  expect(covered).toEqual(new Set(allCommands.map(({ name }) => name)));
});

it.each(commandRows)('$command starts talosctl at most $starts times on three nodes', async ({ command, starts }) => {
  const result = await measure(await openRunPractice(), command);
  expect(result.exitCode, result.stderr).toBeLessThan(2);
  expect(result.starts).toBeLessThanOrEqual(starts);
});

describe('on 100 nodes', () => {
  it.each([
    ['addresses', 12],
    ['config', 12],
    ['etcd members', 12],
    ['links', 12],
    ['overview', 50],
    ['logs --dmesg --tail 1', 12],
    ['restart worker-001 kubelet --dry-run', 20],
    ['reboot worker-001 --dry-run', 90],
  ])('%s starts talosctl at most %i times', async (command, limit) => {
    const { exitCode, starts } = await measure(await openFleet(100), command);
    expect(exitCode).toBe(0);
    expect(starts).toBeLessThanOrEqual(limit);
  });

  it('a restart reads no other worker, unless no list has the name', async () => {
    const lab = await openFleet(100);
    await measure(lab, 'addresses');
    const last = listAddresses(100).at(-1);
    const known = await measure(lab, 'restart worker-001 kubelet --dry-run');
    const unknown = await measure(lab, 'restart nosuch kubelet --dry-run');
    const asksLast = ({ calls }: typeof known) => calls.some((call) => listAskedNodes(call).includes(last ?? ''));
    expect([asksLast(known), asksLast(unknown), unknown.exitCode]).toEqual([false, true, 64]);
  });

  it('links says that it leaves out the traffic, unless few nodes are named', async () => {
    const lab = await openFleet(100);
    const all = await measure(lab, 'links');
    const one = await measure(lab, 'links worker-001');
    expect([all.stderr, one.stderr]).toEqual([expect.stringContaining('name at most 12 nodes'), '']);
    expect([all.stdout.includes('B/s'), one.stdout.includes('B/s')]).toEqual([false, true]);
  });
});

it.each([
  ['processes', 2],
  ['processes --json', 1],
])('%s reads its counters %i times', async (command, count) => {
  const lab = await openRunPractice();
  await measure(lab, command);
  expect(lab.talosctl.calls().filter((call) => call.startsWith('processes '))).toHaveLength(count);
});

describe('a name that the live view remembers', () => {
  async function listCalls(address: string) {
    const lab = await openRunPractice();
    const { context, contexts } = parse(readFileSync(lab.practice.talosconfigPath, 'utf8'));
    const file = getCacheFilePath(lab.stateFolder, { context, endpoints: contexts[context].endpoints });
    await saveForNextStart(file, { at: Date.now(), nodes: [[address, 'm1mac', 'controlplane']] });
    const { stdout } = await measure(lab, 'addresses m1mac');
    return { stdout, calls: lab.talosctl.calls() };
  }

  it('is looked up while the node is read, and is not believed', async () => {
    const { stdout, calls } = await listCalls('192.168.1.101');
    expect(calls).toContainEqual(expect.stringMatching(/^get addresses .*-n 192.168.1.101/));
    expect([stdout.includes('192.168.1.103/24'), stdout.includes('192.168.1.101/24')]).toEqual([true, false]);
  });

  it('costs no second read if it is right', async () => {
    const { calls } = await listCalls('192.168.1.103');
    expect(calls.filter((call) => call.startsWith('get addresses'))).toHaveLength(1);
  });
});

describe('the nodes that responded to the last command', () => {
  async function openRememberedFleet(size: number) {
    const lab = await openFleet(size);
    const first = await measure(lab, 'addresses');
    const { context, contexts } = parse(readFileSync(lab.practice.talosconfigPath, 'utf8'));
    const file = getCacheFilePath(lab.stateFolder, { context, endpoints: contexts[context].endpoints }, 'responding');
    return { lab, first, file, nodes: JSON.parse(readFileSync(file, 'utf8')).nodes };
  }

  const listAddressCalls = ({ calls }: { readonly calls: readonly string[] }) =>
    calls.filter((call) => call.startsWith('get addresses')).map(listAskedNodes);

  it('are asked at once, without a roll call, and both lists are still checked', async () => {
    const { lab, first } = await openRememberedFleet(20);
    const second = await measure(lab, 'addresses');
    const commands = second.calls.map((call) => call.split(' ', 2).join(' ')).toSorted();
    expect(commands).toEqual(['get addresses', 'get members', 'kubeconfig --merge=false', 'version --client']);
    expect(second.stdout).toBe(first.stdout);
  });

  it.each([
    ['a node is new', (nodes: readonly object[]) => nodes.slice(0, -1)],
    ['a node has left', (nodes: readonly object[]) => [{ address: '10.64.9.9', role: 'controlplane' }, ...nodes]],
    [
      'names and roles were others',
      (nodes: readonly object[]) => nodes.map((node) => ({ ...node, hostname: 'old', role: 'worker' })),
    ],
    ['the file is damaged', () => [null, { address: 7 }]],
  ])('change nothing in the table if %s', async (_, change) => {
    const { lab, first, file, nodes } = await openRememberedFleet(6);
    await saveForNextStart(file, { nodes: change(nodes) });
    const second = await measure(lab, 'addresses');
    expect(second.stdout).toBe(first.stdout);
    expect(second.exitCode).toBe(0);
    expect(second.durationMs).toBeLessThan(4000);
    expect(JSON.parse(readFileSync(file, 'utf8')).nodes).toEqual(nodes);
  });

  it('are read for what their version has now', async () => {
    const { lab, file, nodes } = await openRememberedFleet(6);
    const first = await measure(lab, 'disks');
    const version = { talosVersion: 'v1.6.4', architecture: 'amd64', platform: 'container' };
    await saveForNextStart(file, { nodes: nodes.map((node: object) => ({ ...node, version })) });
    expect((await measure(lab, 'disks')).stdout).toBe(first.stdout);
  });

  it.each([
    ['node-blackholed', 'worker-003'],
    ['node-down', 'worker-003'],
    ['node-blackholed', 'control-1'],
    ['node-down', 'control-1'],
  ])('may have fallen silent (%s:%s): it is named, and not asked with the others again', async (fault, name) => {
    const { lab } = await openRememberedFleet(6);
    lab.fault(`${fault}:${name}`);
    const second = await measure(lab, 'addresses');
    expect(second.stdout.match(/^\S+(?=: could not be read)/gm)).toEqual([name]);
    expect(second.exitCode).toBe(1);
    expect(second.durationMs).toBeLessThan(15_000);
    const third = await measure(lab, 'addresses');
    expect(listAddressCalls(third).map((nodes) => nodes.length)).toEqual([5]);
    expect(third.exitCode).toBe(1);
  });
});

it('processes takes its first sample before it asks for anything else', async () => {
  const { calls } = await measure(await openRunPractice(), 'processes');
  expect(calls[0]).toMatch(/^processes /);
});

describe('while a worker drops every packet', () => {
  it.each([
    'etcd members',
    'cordon worker-001 --dry-run',
    'restart worker-001 kubelet --dry-run',
    'fix defrag control-2 --dry-run',
  ])('%s does not wait for it', async (command) => {
    const { exitCode, durationMs } = await measure(await openFleet(6, 'node-blackholed:worker-003'), command);
    expect(exitCode).toBe(0);
    expect(durationMs).toBeLessThan(4000);
  });

  it('a defragmentation does not wait for it in its last check either', async () => {
    const command = 'fix defrag control-2 --yes control-2';
    const usual = await measure(await openFleet(6), command);
    const { exitCode, durationMs } = await measure(await openFleet(6, 'node-blackholed:worker-003'), command);
    expect(exitCode).toBe(0);
    expect(durationMs).toBeLessThan(usual.durationMs + 3000);
  });

  it('a table of all nodes names it, and fails', async () => {
    const { exitCode, stdout } = await measure(await openFleet(6, 'node-blackholed:worker-003'), 'addresses');
    expect(stdout).toContain('worker-003: could not be read');
    expect(exitCode).toBe(1);
  });

  it('a table reads the other nodes meanwhile', async () => {
    const lab = await openFleet(6, 'node-blackholed:worker-003');
    const ended = measure(lab, 'addresses');
    await pass(4000);
    const early = lab.talosctl.calls().filter((call) => call.startsWith('get addresses'));
    expect(listAskedNodes(early.at(-1))).toEqual(listAddresses(5));
    expect((await ended).durationMs).toBeGreaterThan(4000);
  });

  it('health fails without starting talosctl health, which would wait for it', async () => {
    const lab = await openFleet(6, 'node-blackholed:worker-003');
    const { exitCode, stdout } = await measure(lab, 'health');
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining('did not run: it would wait for worker-003')]);
    expect(lab.talosctl.calls().filter((call) => call.startsWith('health '))).toEqual([]);
  });

  it('a restart of its own service is blocked', async () => {
    const lab = await openFleet(6, 'node-blackholed:worker-003');
    const { exitCode, stdout } = await measure(lab, 'restart worker-003 kubelet --dry-run');
    expect(stdout).toContain('blocked');
    expect(exitCode).toBe(1);
  });
});

describe.each(['control-1', 'control-3'])('while the control plane %s drops every packet', (silent) => {
  const open = () => openFleet(6, `node-blackholed:${silent}`);

  it.each([
    'cordon worker-001 --dry-run',
    'drain worker-001 --dry-run',
    'restart worker-001 kubelet --dry-run',
    'restart control-2 kubelet --dry-run',
  ])('%s does not wait for it', async (command) => {
    const { exitCode, durationMs, stdout } = await measure(await open(), command);
    expect(exitCode, stdout).toBe(0);
    expect(durationMs).toBeLessThan(4000);
  });

  it('etcd members gives it the usual time, because it rates each member, and then fails', async () => {
    const { exitCode, durationMs, stdout, stderr } = await measure(await open(), 'etcd members');
    expect(stdout).toContain('2 of 3');
    expect(stderr).toContain(`talos-tui: ${silent}: `);
    expect(exitCode).toBe(1);
    expect(durationMs).toBeGreaterThan(4000);
  });

  it.each([`restart ${silent} kubelet --dry-run`, 'reboot control-2 --dry-run', 'fix defrag control-2 --dry-run'])(
    '%s waits for it, and is blocked',
    async (command) => {
      const { exitCode, durationMs, stdout } = await measure(await open(), command);
      expect(stdout).toContain('blocked');
      expect(stdout).toContain(`${silent} is not responding`);
      expect(exitCode).toBe(1);
      expect(durationMs).toBeGreaterThan(4000);
    },
  );
});

it.each([
  'etcd members',
  'restart control-3 kubelet --dry-run',
  'reboot control-2 --dry-run',
  'fix defrag control-2 --dry-run',
])('%s succeeds while every control plane responds', async (command) => {
  const { exitCode, stdout } = await measure(await openFleet(6), command);
  expect(exitCode, stdout).toBe(0);
});
