import { expect, it } from 'vitest';
import { createPageReader } from '../../../source/commands/run/page-lines.ts';
import { getRunQuestion, getRunStateKey } from '../../../source/commands/run/run-question.ts';
import { hasRunSucceeded } from '../../../source/domain/run/machine/transitions.ts';
import { describeRunLeftovers } from '../../../source/domain/run/preflight/leftovers.ts';
import { listOffers, listPageChoices } from '../../../source/domain/run/stop/offers.ts';
import { createReportReader } from '../../../source/program/preflight/read-reports.ts';
import { heldByOther, type LeaseApi, openGate, otherRun } from '../../helpers/gate.ts';
import { passUntil } from '../../helpers/handler-lab.ts';
import { openWholeLab, runToEnd, stateIn, talosRun } from '../../helpers/whole-lab.ts';
import { podOn, workloadReading } from '../../helpers/workloads.ts';

/** Upgrades intel, and stops when the drain of m1mac moves a pod there. */
async function stopRun() {
  const lab = await openWholeLab({}, { intel: 1, m1mac: 1 });
  const world = { isFixed: false };
  const lease: LeaseApi = { holder: null };
  const isCordoned = (name: string) => lab.runner.world().byName.get(name)?.cordoned ?? null;
  const getPod = () =>
    lab.drained.at(-1) === 'm1mac' ? podOn('intel', world.isFixed ? null : 'FailedMount') : podOn('m1mac');
  const open = () =>
    lab.open(
      {
        readWorkloads: async () => workloadReading({ 'StatefulSet shop/db': { pods: [getPod()], wanted: 1 } }),
        readCordons: async (_, names) => names.map(isCordoned),
        changeGate: openGate(lease),
        patienceMs: 60_000,
      },
      { observe: 15_000, members: 30_000, patience: 60_000 },
    );
  const program = open();
  const plan = await talosRun(lab, program, 'v1.13.3', ['192.168.1.101']);
  program.runner.begin(plan);
  await runToEnd(lab, program);
  return { lab, lease, world, plan, program, open, isCordoned };
}

it('moves the pods back, and takes no node down until the blamed one is uncordoned', async () => {
  const { lab, world, plan, program, isCordoned } = await stopRun();
  const pending = { choice: 'move back', stateKey: getRunStateKey(stateIn(program), 'move back') } as const;
  expect(
    getRunQuestion(program.runner.getState(), pending, String, createPageReader(Date.now))?.question,
  ).toMatchObject({
    typed: { word: 'move' },
    text: expect.arrayContaining([expect.stringContaining('intel stays cordoned')]),
  });
  program.runner.choose('move back');
  const moved = await runToEnd(lab, program);
  expect([lab.drained.at(-1), isCordoned('intel'), isCordoned('m1mac')]).toEqual(['intel', true, false]);
  expect(describeRunLeftovers(moved)).toEqual([expect.stringContaining('uncordon intel')]);
  program.runner.choose('retry');
  expect((await runToEnd(lab, program)).reasons.map(({ text }) => text)).toEqual([
    'no further node goes down while intel is cordoned',
  ]);
  world.isFixed = true;
  lab.runner.clear('cordoned', plan.nodes[0]?.address ?? null);
  program.runner.choose('retry');
  const end = await runToEnd(lab, program);
  expect([hasRunSucceeded(end), describeRunLeftovers(end)]).toEqual([true, []]);
});

it('remembers the cordon of an interrupted move, and holds to a budget when it is repeated', async () => {
  const { lab, plan, program, open, isCordoned } = await stopRun();
  lab.stuck.push('shop/db-0');
  program.runner.choose('move back');
  await lab.until(() => isCordoned('intel') === true, 'cordoned');
  await passUntil(program.close());
  const again = open();
  again.runner.open(plan.clusterId);
  await lab.until(() => again.runner.getState().kind === 'ours' && stateIn(again).phase === 'failed', 'resumed');
  expect(describeRunLeftovers(stateIn(again))).toEqual([expect.stringContaining('uncordon intel')]);
  again.runner.choose('move back');
  expect((await runToEnd(lab, again)).reasons.map(({ text }) => text)).toEqual([
    expect.stringContaining('its disruption budget'),
  ]);
});

it('does not take its own cordon for a disturbance during a long drain', async () => {
  const { lab, program } = await stopRun();
  lab.stuck.push('shop/db-0');
  program.runner.choose('move back');
  expect((await runToEnd(lab, program)).reasons.map(({ text }) => text)).toEqual([
    expect.stringContaining('not drained after'),
  ]);
});

it('moves nothing while another computer has the lease', async () => {
  const { lab, lease, program, isCordoned } = await stopRun();
  lease.holder = otherRun();
  program.runner.choose('move back');
  expect((await runToEnd(lab, program)).reasons.map(({ text }) => text)).toEqual([
    expect.stringContaining(heldByOther),
  ]);
  expect([lab.drained.at(-1), isCordoned('intel')]).toEqual(['m1mac', false]);
});

it('rolls the blamed node back after a question of its own, and then uncordons it', async () => {
  const { lab, program, isCordoned } = await stopRun();
  program.runner.choose('move back');
  await runToEnd(lab, program);
  const awaitDiagnosis = () => lab.until(() => stateIn(program).diagnosis !== undefined, 'diagnosed');
  await awaitDiagnosis();
  expect(listPageChoices(stateIn(program), null).choices[0]).toEqual({
    choice: 'rollback',
    goal: 'roll back to v1.13.1',
    cost: 'intel reboots',
    isRecommended: true,
  });
  program.runner.choose('rollback');
  await lab.until(() => ['confirming', 'paused'].includes(stateIn(program).phase), 'asked');
  expect([stateIn(program).reasons, lab.steps.started.length]).toEqual([[], 1]);
  const end = await runToEnd(lab, program);
  expect(lab.steps.started.map(({ command }) => [command.arguments[0], command.arguments.at(-1)])).toEqual([
    ['upgrade', end.plan.nodes[0]?.address],
    ['rollback', end.plan.nodes[0]?.address],
  ]);
  expect([end.phase, hasRunSucceeded(end)]).toEqual(['failed', false]);
  await awaitDiagnosis();
  const recommend = () => listOffers(stateIn(program), null).find((one) => one.isRecommended)?.choice;
  expect([recommend(), isCordoned('intel')]).toEqual(['abort', false]);
});

it('remembers what broke, even after the pods have moved back', async () => {
  const { lab, program } = await stopRun();
  program.runner.choose('move back');
  await runToEnd(lab, program);
  program.runner.choose('abort');
  await lab.until(() => createReportReader(lab.folder)().upgrades.length > 0, 'reported');
  expect(createReportReader(lab.folder)().upgrades).toMatchObject([
    { to: 'v1.13.3', broke: [expect.stringContaining('shop/db')] },
  ]);
});
