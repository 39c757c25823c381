import { expect, it } from 'vitest';
import { homelabApplications } from '../../source/simulator/applications/homelab.ts';
import { faultNames } from '../../source/simulator/cluster/fault-catalogue.ts';
import { selectProblems } from '../../source/state/problems.ts';
import { dormantFaults, faultsToHearOf, harmlessFaults } from '../helpers/fault-expectations.ts';
import { beginFault, expectSilence, openWatchedCluster, sixMinutes } from '../helpers/watched-faults.ts';

it('says for every practice fault whether a watching user must hear of it', () => {
  expect([...faultsToHearOf, ...harmlessFaults, ...dormantFaults].toSorted()).toEqual(faultNames.toSorted());
});

it.each(harmlessFaults)('stays silent about %s', async (name) => {
  await expectSilence(sixMinutes, await beginFault(name, 3));
});

it('stays silent about all the faults that wait for an operation', async () => {
  const { practice, watch } = await openWatchedCluster(3, { storage: true, applications: homelabApplications });
  for (const name of dormantFaults) practice.applyFault({ name, node: null });
  const { notifications, state } = await watch(2 * sixMinutes);
  expect(notifications).toEqual([]);
  expect(selectProblems(state)).toEqual([]);
});
