import { expect, it } from 'vitest';
import { hasRunSucceeded } from '../../source/domain/run/machine/transitions.ts';
import { createUpgradedScenario } from '../../source/simulator/cluster/clusters.ts';
import { openWholeLab, runToEnd, simulatedStart, stateIn, talosRun } from '../helpers/whole-lab.ts';

it('upgrades from 1.14 to 1.15, and announces and expects the open NVIDIA driver', async () => {
  const { nodes, ...scenario } = createUpgradedScenario(simulatedStart);
  const driver = { name: 'nonfree-kmod-nvidia-lts', version: '580.95.05', description: '' };
  const lab = await openWholeLab({ ...scenario, nodes: nodes.map((one) => ({ ...one, extensions: [driver] })) });
  const program = lab.open();
  program.runner.begin(await talosRun(lab, program, 'v1.15.0'));
  await lab.until(() => stateIn(program).phase === 'confirming', 'asked');
  expect(stateIn(program).pendingConfirmation?.warnings.join()).toContain(`instead of ${driver.name}`);
  driver.name = 'nvidia-open-gpu-kernel-modules-lts';
  expect(hasRunSucceeded(await runToEnd(lab, program))).toBe(true);
});
