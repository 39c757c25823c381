import { expect, it } from 'vitest';
import { parseBoots } from '../../../source/domain/timeline/boots.ts';
import { createAgedScenario, withOvernightFaults } from '../../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario } from '../../../source/simulator/cluster/scenario.ts';
import { simulate, start } from '../../helpers/simulate.ts';

const scenario = { ...withOvernightFaults(createHomelabScenario(start)), hasVaryingLoad: true };
const minute = 60_000;

async function bootsOf(node: string, options: Parameters<typeof simulate>[1] = {}) {
  const { stdout } = await simulate(`read /var/log/kernel.log -n ${node}`, {
    scenario,
    now: start,
    ...options,
  });
  return parseBoots(stdout);
}

it('intel was upgraded, and stopped unexpectedly for four minutes five hours ago', async () => {
  expect(await bootsOf('192.168.1.102')).toMatchObject([
    { cause: 'unknown' },
    { cause: 'upgrade', detail: 'v1.13.1' },
    { cause: 'unexpected', startedAt: start - 300 * minute, previousEndedAt: start - 304 * minute },
  ]);
});

it('m1mac had a memory kill in a pod that /var/log/pods names', async () => {
  const kills = (await bootsOf('192.168.1.103')).flatMap(({ memoryKills }) => memoryKills);
  expect(kills).toMatchObject([{ at: start - 127 * minute, process: 'nginx' }]);
  const { stdout } = await simulate('list -l /var/log/pods -n 192.168.1.103', { scenario });
  expect(stdout).toContain(`default_web-6d4cf56db6-s76fd_${kills[0]?.podUid}`);
});

it('a reboot in the practice is added', async () => {
  const actions = [{ at: start, fault: 'rebooting', node: '192.168.1.101' }] as const;
  const boots = await bootsOf('192.168.1.101', { actions, now: start + minute });
  expect(boots.at(-1)).toMatchObject({ cause: 'requested', detail: 'reboot', previousEndedAt: start });
});

it('an old Talos keeps no such file', async () => {
  expect(await bootsOf('192.168.7.11', { scenario: createAgedScenario(start) })).toEqual([]);
});
