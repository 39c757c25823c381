import { expect, it } from 'vitest';
import type { RecordedAction } from '../../../source/simulator/cluster/actions.ts';
import { createHomelabScenario } from '../../../source/simulator/cluster/scenario.ts';
import recordedLines from '../../../source/simulator/logs/recorded-boot.json' with { type: 'json' };
import { listPracticeBootLines } from '../../helpers/real-boot.ts';
import { simulate, start } from '../../helpers/simulate.ts';

const { nodes } = createHomelabScenario(start);
const dmesg = async (address: string, actions: readonly RecordedAction[] = []) =>
  (await simulate(`dmesg -n ${address}`, { actions, now: start + 15_000 })).stdout;

it('the practice cluster’s boot is the recorded one, without the devices of its machine', () => {
  expect(recordedLines).toEqual(listPracticeBootLines());
});

it.each(nodes)('$hostname logs the whole boot with its own names and versions, even days later', async (node) => {
  const log = await dmesg(node.address);
  expect(log.split('\n', 1)[0]).toMatch(/: Linux version [\d.]+-talos /);
  for (const text of [
    `booting Talos ${node.talosVersion}\n`,
    `"hostname": "${node.hostname}"`,
    `"address": "${node.address}/24"`,
    `kubelet:${node.kubernetesVersion}: starting`,
    `"parentLocation": "/dev/${node.installation.systemDisk}"`,
    'Kernel command line: talos.platform=metal console=tty0',
    'no suitable node IP found',
    'boot sequence: done',
  ])
    expect(log).toContain(text);
  expect(log).not.toMatch(/vm-2|10\.77\.|enp0s4|QEMU|Sandy Bridge|debian/i);
  expect(log.includes('x86/')).toBe(node.architecture === 'amd64');
});

it('a node that is still booting has not logged the end of its boot', async () => {
  const log = await dmesg('192.168.1.102', [{ at: start, node: '192.168.1.102', fault: 'booting' }]);
  expect([log.includes('task startAllServices (1/1): starting'), log.includes('boot sequence: done')]).toEqual([
    true,
    false,
  ]);
});
