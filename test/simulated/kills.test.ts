import { expect, it } from 'vitest';
import type { RunAction, RunUserChoice } from '../../source/domain/run/types.ts';
import { getRunProgress } from '../../source/ui/pages/run-view.ts';
import { attendRun } from '../helpers/attended-run.ts';
import { passUntil } from '../helpers/handler-lab.ts';
import { markOf } from '../helpers/run-stage.ts';
import { applyRun, openWholeLab, runToEnd, stateIn } from '../helpers/whole-lab.ts';

// scenarios/upgrade/kill.test.ts kills the whole program, and e2e/killed-upgrade.test.ts real processes.
const stages = ['pull', 'install', 'drain', 'reboot', 'down', 'boot', 'services', 'uncordon'] as const;
const victims = [['talos-tui'], ['talosctl'], ['supervisor'], ['talosctl', 'talos-tui'], ['supervisor', 'talos-tui']];

const repairs: Partial<Record<string, RunUserChoice>> = {
  untouched: 'retry',
  'installed, not rebooted': 'reboot',
  'perhaps installed': 'reboot',
  'left cordoned': 'uncordon',
};

it.each([
  ...stages.flatMap((stage) => victims.map((killed) => [killed, stage] as const)),
  [['supervisor', 'talosctl', 'talos-tui'], 'pull'] as const,
])('an upgrade installs once, and completes, if %j is killed at "%s"', async (killed: readonly string[], stage) => {
  const run = await attendRun('upgrade', ['intel']);
  await run.until(() => run.started().length > 0 && run.output().includes(markOf(stage) ?? ''));
  for (const victim of ['supervisor', 'talosctl'] as const) if (killed.includes(victim)) run.lab.kill(victim);
  if (killed.includes('talos-tui')) await run.restart();
  for (let [phase, condition] = await run.stop(); phase === 'failed'; [phase, condition] = await run.stop()) {
    await run.choose(repairs[condition ?? ''] ?? expect.unreachable(condition));
    await run.until((state) => state.phase !== 'failed');
  }
  expect([await run.stop(), run.getNode('intel').cordoned]).toEqual([['ended', 'upgraded'], false]);
  expect(run.lab.runner.world().actions.filter((one) => 'install' in one && one.install !== null)).toHaveLength(1);
});

it('a trial is asked about again after a kill, and reverts without another command', async () => {
  const lab = await openWholeLab();
  const first = lab.open({
    editedText: async (_, kept) => ({ text: kept.replace('"1048576"', '"262144"'), notes: [] }),
  });
  const plan = await applyRun(lab, first, { kind: 'apply', source: 'edit', trial: 120, kubernetes: false }, [
    '192.168.1.103',
  ]);
  const asks = ({ runner }: typeof first, action: RunAction) =>
    lab.until(() => {
      const state = getRunProgress(runner.getState())?.state;
      return state?.phase === 'confirming' && state.action === action;
    }, `asked to ${action}`);
  first.runner.begin(plan);
  await asks(first, 'apply');
  first.runner.confirm(stateIn(first).ticket, 'm1mac');
  await asks(first, 'keep');
  await passUntil(first.close());
  const second = lab.open();
  second.runner.open(plan.clusterId);
  await asks(second, 'keep');
  expect(getRunProgress(second.runner.getState())?.trialEndsAt).toBeGreaterThan(Date.now());
  second.runner.choose('revert');
  expect((await runToEnd(lab, second)).nodes).toMatchObject([{ state: 'skipped', condition: 'reverted' }]);
  expect(lab.steps.started).toHaveLength(1);
});
