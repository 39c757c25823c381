import { describe, expect, it } from 'vitest';
import { allCommands } from '../../../source/commands/all.ts';
import { createFleetScenario } from '../../../source/simulator/cluster/clusters.ts';
import { commandRows, commandsWithoutRow } from '../../bench/command-rows.ts';
import { openRunPractice, type RunPractice } from '../../helpers/run-practice.ts';

async function measure(lab: RunPractice, command: string) {
  const before = lab.talosctl.calls().length;
  const startedAt = Date.now();
  const ended = await lab.run(...command.replace('LAST', 'm1mac').split(' '));
  return { ...ended, starts: lab.talosctl.calls().length - before, durationMs: Date.now() - startedAt };
}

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
  ])('%s starts talosctl at most %i times', async (command, limit) => {
    const { exitCode, starts } = await measure(await openFleet(100), command);
    expect(exitCode).toBe(0);
    expect(starts).toBeLessThanOrEqual(limit);
  });
});

describe('while a worker drops every packet', () => {
  it.each(['etcd members', 'cordon worker-001 --dry-run', 'restart worker-001 kubelet --dry-run'])(
    '%s does not wait for it',
    async (command) => {
      const { exitCode, durationMs } = await measure(await openFleet(6, 'node-blackholed:worker-003'), command);
      expect(exitCode).toBe(0);
      expect(durationMs).toBeLessThan(4000);
    },
  );

  it('a table of all nodes names it, and fails', async () => {
    const { exitCode, stdout } = await measure(await openFleet(6, 'node-blackholed:worker-003'), 'addresses');
    expect(stdout).toContain('worker-003: could not be read');
    expect(exitCode).toBe(1);
  });

  it('a restart of its own service is blocked', async () => {
    const lab = await openFleet(6, 'node-blackholed:worker-003');
    const { exitCode, stdout } = await measure(lab, 'restart worker-003 kubelet --dry-run');
    expect(stdout).toContain('blocked');
    expect(exitCode).toBe(1);
  });
});
