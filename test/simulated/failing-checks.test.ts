import { expect, it } from 'vitest';
import { selectClusterAnswer } from '../../source/state/cluster-answer.ts';
import { selectProblems } from '../../source/state/problems.ts';
import { outputLimitFailure } from '../../source/talosctl/runner.ts';
import { selectExplanation } from '../../source/ui/overview/select-explanation.ts';
import { commandsOf } from '../helpers/advice.ts';
import { answer } from '../helpers/fake-runner.ts';
import { openWatchedCluster } from '../helpers/watched-faults.ts';

const minute = 60_000;
const intel = '192.168.1.102';

it('notifies once of a check that keeps failing, and of its end', async () => {
  const { watch, intercept } = await openWatchedCluster(3);
  intercept(({ command, nodes }) =>
    command[0] === 'mounts' && nodes.includes(intel) ? answer({ exitCode: null, failure: outputLimitFailure }) : null,
  );
  const early = await watch(6 * minute);
  expect(early.notifications).toEqual([]);
  expect(selectClusterAnswer(early.state).aside).toMatch(/; the "file systems" check failed$/);

  const { notifications, state } = await watch(20 * minute);
  expect(notifications).toEqual([expect.stringContaining('keeps failing on intel')]);
  expect(selectClusterAnswer(state)).toMatchObject({
    mood: 'unknown',
    text: 'The "file systems" check keeps failing on intel.',
  });
  expect(commandsOf(selectExplanation(state, null, [])?.problem.remedy)).toContain(`mounts -n ${intel}`);

  intercept(() => null);
  const ended = await watch(6 * minute);
  expect(ended.notifications).toEqual([expect.stringContaining('healthy again')]);
  expect(selectProblems(ended.state)).toEqual([]);
});

it('says what a role forbids beside the answer, and raises no alarm', async () => {
  const { watch, practice } = await openWatchedCluster(3);
  practice.applyFault({ name: 'role-reader', node: null });
  const { notifications, state } = await watch(20 * minute);
  expect(notifications).toEqual([]);
  expect(selectProblems(state)).toEqual([]);
  expect(selectClusterAnswer(state).aside).toMatch(/; your role forbids 1 check$/);
});
