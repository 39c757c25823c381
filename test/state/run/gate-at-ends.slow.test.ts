import { expect, it, vi } from 'vitest';
import { hasRunSucceeded } from '../../../source/domain/run/machine/transitions.ts';
import { openWholeLab, runToEnd, talosRun } from '../../helpers/whole-lab.ts';

it.each([
  [true, 2],
  [false, 0],
])('with gateAtEnds %s, runs the gate %i times for one node', async (gateAtEnds, count) => {
  const lab = await openWholeLab();
  const program = lab.open();
  const gate = vi.spyOn(program.handlers, 'gate').mockResolvedValue(null);
  const plan = await talosRun(lab, program, 'v1.13.3', ['192.168.1.101', '192.168.1.102']);
  program.runner.begin({ ...plan, gateCommand: ['true'], gateAtEnds });
  expect(hasRunSucceeded(await runToEnd(lab, program))).toBe(true);
  expect(gate).toHaveBeenCalledTimes(count);
});
