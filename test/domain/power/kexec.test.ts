import { expect, it } from 'vitest';
import { stagedRebootTask } from '../../../source/domain/power/apply.ts';
import { buildPowerPlan } from '../../../source/domain/power/make-power-plan.ts';
import type { PowerTask } from '../../../source/domain/power/types.ts';
import { makeChoices, makeInput } from '../../helpers/plans.ts';
import { reboot, reset, resetVar, rollback, shutdown } from '../run/power-lab.ts';

const planForIntel = (task: PowerTask, listed: string) =>
  buildPowerPlan(
    { ...makeInput(), choices: makeChoices({ powercycle: [listed] }) },
    { task, addresses: ['192.168.1.102'], overrides: [] },
  );

it.each<[PowerTask, string, string | undefined]>([
  [reboot, 'intel', 'powercycle'],
  [stagedRebootTask, '192.168.1.102', 'powercycle'],
  [{ ...stagedRebootTask, mode: 'force' }, 'intel', 'force'],
  [reboot, 'ryzen', undefined],
])('%o of intel, with %s in powercycleNodes, has the mode %s', (task, listed, mode) => {
  const [node] = planForIntel(task, listed).nodes;
  expect(node?.command?.command.find((_, at, all) => all[at - 1] === '--mode')).toBe(mode);
  expect(node?.does.join().includes('full power cycle')).toBe(mode === 'powercycle');
});

it.each([
  [rollback, 'intel', true],
  [resetVar, 'intel', true],
  [{ ...resetVar, reboot: false }, 'intel', false],
  [{ ...reset, reboot: true }, 'intel', false],
  [shutdown, 'intel', false],
  [reboot, 'intel', false],
  [rollback, 'ryzen', false],
])('%o of intel, with %s in powercycleNodes, warns of kexec: %s', (task, listed, isWarned) => {
  const findings = planForIntel(task, listed).checks.flatMap((check) => check.findings);
  expect(findings.some(({ reason }) => reason.includes('kexec'))).toBe(isWarned);
});
