import { expect, it } from 'vitest';
import { listAvailableChoices } from '../../../source/domain/run/choices/choices.ts';
import { buildNodeStepRows } from '../../../source/domain/run/machine/node-steps.ts';
import { describeRunLeftovers } from '../../../source/domain/run/preflight/leftovers.ts';
import { createHomelabScenario } from '../../../source/simulator/cluster/scenario.ts';
import { openWholeLab, runToEnd, stateIn, talosRun } from '../../helpers/whole-lab.ts';

const intel = '192.168.1.102';

async function askAboutIntel(bootedWithUki: boolean) {
  const { nodes } = createHomelabScenario(Date.UTC(2026, 11, 21, 12));
  const lab = await openWholeLab({
    nodes: nodes.map((node) => ({ ...node, installation: { ...node.installation, bootedWithUki } })),
  });
  const program = lab.open();
  program.runner.begin(await talosRun(lab, program, 'v1.13.3', ['192.168.1.101', '192.168.1.103']));
  await lab.until(() => stateIn(program).phase === 'confirming', 'asked', 120_000);
  return { lab, program, runner: program.runner };
}

it.each([
  ['systemd-boot', true, 'installed, not rebooted'],
  ['GRUB', false, 'perhaps installed'],
])('with %s, a drain and a reboot finish an installation whose talosctl was stopped', async (_, isUki, condition) => {
  const { lab, program, runner } = await askAboutIntel(isUki);
  const countInstalls = () => lab.runner.world().actions.filter((one) => 'install' in one).length;
  const getNode = () => stateIn(program).nodes[0];
  runner.confirm(stateIn(program).ticket, 'intel');
  await lab.until(() => countInstalls() === 1, 'installing', 60_000);
  runner.choose('end talosctl');
  await lab.until(() => getNode()?.observation?.isInstalling === true, 'seen installing', 60_000);
  const failed = await runToEnd(lab, program);
  expect(getNode()?.condition).toBe(condition);
  expect(listAvailableChoices(failed)).toEqual(['watch', 'reboot', 'skip', 'abort']);
  const view = runner.getState();
  const install = view.kind === 'ours' && buildNodeStepRows(view.run).find(({ name }) => name === 'install');
  expect(install).toMatchObject({ state: isUki ? 'done' : 'not seen' });
  if (isUki) expect(describeRunLeftovers(failed).join()).toMatch(/starts v1.13.3 at its next boot.*reboots it at once/);
  runner.choose('reboot');
  await lab.until(() => stateIn(program).phase === 'confirming', 'asked again', 60_000);
  expect(stateIn(program).pendingConfirmation?.before.isDrainedFirst).toBe(true);
  expect(await runToEnd(lab, program)).toMatchObject({ outcome: 'complete', nodes: [{ condition: 'upgraded' }] });
  expect(countInstalls()).toBe(1);
});

it("does not ask about a node while somebody else's installer runs on it", async () => {
  const { lab, program, runner } = await askAboutIntel(false);
  runner.pause();
  lab.runner.record({ at: Date.now() + 600_000, startedAt: Date.now(), node: intel, install: 'installer:v1.13.3' });
  runner.resume();
  const reasons = (await runToEnd(lab, program)).reasons.map(({ text }) => text);
  expect(reasons).toEqual([expect.stringContaining('an installer is running on intel')]);
});
