import { join } from 'node:path';
import { expect, it } from 'vitest';
import { homelabApplications } from '../../source/simulator/applications/homelab.ts';
import { selectProblems } from '../../source/state/problems.ts';
import { commandsOf } from '../helpers/advice.ts';
import { openIdleView, openWatchedCluster } from '../helpers/watched-faults.ts';

it('offers to undo an update in a view that opens after it, and reads no history before', async () => {
  const lab = await openWatchedCluster(3, { applications: homelabApplications });
  expect(lab.doctor.store.getState().histories).toBeUndefined();
  lab.practice.applyFault({ name: 'tied-app-updated', node: 'intel' });
  await lab.pass(120_000);
  const stateFolder = join(lab.setup.stateFolder, 'late');
  const late = lab.openEngine(stateFolder);
  openIdleView(late, { ...lab.setup, stateFolder });
  await lab.pass(120_000);
  const [problem] = selectProblems(late.store.getState());
  expect(problem?.evidence).toContainEqual({
    kind: 'change',
    label: 'changed',
    text: expect.stringMatching(/^image \S+ → \S+$/),
  });
  expect(commandsOf(problem?.remedy)).toMatch(/rollout undo .* --to-revision=1/);
});

it.each([
  ['app-image-missing', 'its image does not exist', 'image 2.0.22 → 2.0.23'],
  ['app-secret-missing', 'a Secret is missing', 'envFrom added'],
  ['app-probe-fails', 'its readiness probe fails', 'readinessProbe.httpGet.path set to /ready'],
] as const)('names the cause of %s within three minutes, and what has changed', async (name, cause, change) => {
  const lab = await openWatchedCluster(3, { applications: homelabApplications });
  lab.practice.applyFault({ name, node: null });
  await lab.pass(180_000);
  const [problem] = selectProblems(lab.store.getState());
  expect(problem?.appCause).toBe(cause);
  expect(problem?.evidence).toContainEqual({ kind: 'change', label: 'changed', text: expect.stringContaining(change) });
  expect(commandsOf(problem?.remedy)).toMatch(/rollout undo .* --to-revision=1/);
});

async function breakAnotherApp(delayMs: number) {
  const lab = await openWatchedCluster(3, { applications: homelabApplications });
  lab.practice.applyFault({ name: 'app-image-missing', node: null });
  await lab.pass(delayMs);
  lab.practice.applyFault({ name: 'app-volume-full', node: null });
  await lab.pass(120_000);
  return selectProblems(lab.store.getState()).filter(({ isOld }) => !isOld);
}

it('keeps an updated application first if another fails a few minutes later, and may depend on it', async () => {
  const problems = await breakAnotherApp(240_000);
  expect(problems.map(({ appCause }) => appCause)).toEqual(['its image does not exist', 'its volume is full']);
});

it('gives the screen to an application that fails much later', async () => {
  const problems = await breakAnotherApp(600_000);
  expect(problems.map(({ appCause }) => appCause)).toEqual(['its volume is full']);
});
