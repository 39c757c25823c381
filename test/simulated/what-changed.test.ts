import { join } from 'node:path';
import { expect, it } from 'vitest';
import { homelabApplications } from '../../source/simulator/applications/homelab.ts';
import { selectProblems } from '../../source/state/problems.ts';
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
  expect(problem?.evidence).toContainEqual({ label: 'changed', text: expect.stringMatching(/^image \S+ → \S+$/) });
  expect(problem?.remedy?.run).toMatch(/rollout undo .* --to-revision=1/);
});
