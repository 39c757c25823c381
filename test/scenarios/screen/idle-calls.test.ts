import { expect, it } from 'vitest';
import { homelabApplications } from '../../../source/simulator/applications/homelab.ts';
import { createFleetScenario } from '../../../source/simulator/cluster/clusters.ts';
import { pass } from '../../helpers/computer.ts';
import { openRunPractice } from '../../helpers/run-practice.ts';

const minutes = 10;

it.each([
  ['3 healthy nodes', () => ({ scenario: { applications: homelabApplications } })],
  ['a disk that stays full', () => ({ faults: ['disk-full'] })],
  ['50 healthy nodes', () => ({ scenario: createFleetScenario(50, Date.now()) })],
])('starts at most 16 calls a minute while idle, with %s', async (_, getOptions) => {
  const lab = await openRunPractice({ ...getOptions(), hasDefaultWaits: true });
  lab.open([]);
  await pass(200_000);
  const before = lab.talosctl.calls().length;
  await pass(minutes * 60_000);
  expect((lab.talosctl.calls().length - before) / minutes).toBeLessThanOrEqual(16);
});
