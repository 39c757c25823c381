import { expect, it } from 'vitest';
import { getTrialDeadline } from '../../source/domain/run/machine/trial.ts';
import { privateFileChildPath } from '../../source/talosctl/private-file.ts';
import { passUntil } from '../helpers/handler-lab.ts';
import { applyRun, openWholeLab, stateIn } from '../helpers/whole-lab.ts';

const node = '192.168.1.103';

it('an external patch during a trial cancels the prompt, and the change is reported as permanent', async () => {
  const lab = await openWholeLab();
  let active = '';
  const program = lab.open({
    async editedText(_, kept) {
      active = kept.replace('"1048576"', '"262144"');
      return { text: active, notes: [] };
    },
  });
  const state = () => stateIn(program);
  const task = { kind: 'apply', source: 'edit', trial: 120, kubernetes: false } as const;
  expect(program.runner.begin(await applyRun(lab, program, task, [node]))).toBeNull();
  const asked = (action: string): Promise<void> =>
    lab.until(() => state().phase === 'confirming' && state().action === action, `asked to ${action}`);
  await asked('apply');
  program.runner.confirm(state().ticket, 'm1mac');
  await asked('keep');
  expect(getTrialDeadline(state(), Date.now())).not.toBeNull();

  // It starts from what is active, and writes that to the disk.
  const patched = active.replace(/^( +)sysctls:\n/m, '$&$1    fs.file-max: "900000"\n');
  const words = ['apply-config', '-n', node, '-e', node, '--mode', 'no-reboot', '-f', privateFileChildPath];
  expect(await passUntil(lab.runner.supervise(words, patched, () => {}))).toBe(0);
  await lab.until(() => state().phase === 'failed', 'noticed', 60_000);
  expect(state().nodes[0]).toMatchObject({
    condition: 'not as planned',
    reasons: [expect.stringContaining('it is permanent and does not revert')],
  });
  expect(getTrialDeadline(state(), Date.now())).toBeNull();
});
