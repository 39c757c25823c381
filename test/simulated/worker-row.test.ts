import { expect, it } from 'vitest';
import { getChoicePrompt, listAvailableChoices } from '../../source/domain/run/choices/choices.ts';
import { hasRunSucceeded } from '../../source/domain/run/machine/transitions.ts';
import { describeRowEnd } from '../../source/domain/run/machine/worker-row.ts';
import { createFleetScenario } from '../../source/simulator/cluster/clusters.ts';
import { describeWorkingRun } from '../../source/state/run/find-run.ts';
import { passUntil } from '../helpers/handler-lab.ts';
import { openWholeLab, simulatedStart, stateIn, talosRun } from '../helpers/whole-lab.ts';

/** Confirms the first of four workers, and then the rest together. */
async function startRow() {
  const lab = await openWholeLab(createFleetScenario(7, simulatedStart));
  const program = lab.open();
  const planes = lab.runner
    .world()
    .nodes.filter(({ node }) => node.role !== 'worker')
    .map(({ node }) => node.address);
  const plan = await talosRun(lab, program, 'v1.13.9', planes);
  const halt = async (which = program) => {
    await lab.until(
      () =>
        which.runner.getState().kind === 'ours' &&
        ['confirming', 'paused', 'failed', 'ended'].includes(stateIn(which).phase),
      'halted',
    );
    return stateIn(which);
  };
  program.runner.begin(plan);
  const first = await halt();
  expect(listAvailableChoices(first)).not.toContain('all workers');
  program.runner.confirm(first.ticket, 'y');
  expect(getChoicePrompt('all workers', await halt())?.word).toBe('all 3');
  program.runner.choose('all workers');
  return { lab, program, plan, halt };
}

it('upgrades the remaining workers after one confirmation', async () => {
  const { lab, halt } = await startRow();
  expect([hasRunSucceeded(await halt()), lab.steps.started.length]).toEqual([true, 4]);
});

it('stops at a worker that breaks, and forgets the consent', async () => {
  const { lab, plan, halt } = await startRow();
  lab.runner.fault({ name: 'upgrade-rolls-back', node: plan.nodes[2]?.address ?? null });
  expect(await halt()).toMatchObject({ phase: 'failed', at: 2, row: undefined });
  expect(lab.steps.started).toHaveLength(3);
});

it('says why it asks again after a restart, and renews the row there', async () => {
  const { lab, program, plan, halt } = await startRow();
  await lab.until(() => lab.steps.started.length === 2, 'started');
  await passUntil(program.close());
  const again = lab.open();
  again.runner.open(plan.clusterId);
  expect(await halt(again)).toMatchObject({ phase: 'confirming', at: 2 });
  expect(lab.steps.started).toHaveLength(2);
  expect(describeRowEnd(stateIn(again))).toEqual(['Asking again, because talos-tui was restarted.']);
  again.runner.choose('all workers');
  expect(hasRunSucceeded(await halt(again))).toBe(true);
});

it('stands in the way of our own commands only while it works', async () => {
  const { lab, plan, halt } = await startRow();
  const describeRun = () => describeWorkingRun(lab.folder, lab.state().nodes.ids, () => true);
  expect(describeRun()).toContain(`is working on ${plan.nodes[1]?.name}`);
  lab.runner.fault({ name: 'upgrade-rolls-back', node: null });
  await halt();
  expect(describeRun()).toBeNull();
});
