import { expect, it } from 'vitest';
import { homelabApplications } from '../../source/simulator/applications/homelab.ts';
import { type FaultName, faultNames } from '../../source/simulator/cluster/fault-catalogue.ts';
import { selectClusterVerdict, selectProblems } from '../../source/state/problems.ts';
import { dormantFaults, faultsToHearOf, harmlessFaults } from '../helpers/fault-expectations.ts';
import { allReports, listPassingReports } from '../helpers/reports.ts';
import { beginFault, expectSilence, openWatchedCluster, sixMinutes } from '../helpers/watched-faults.ts';

it('says for every practice fault whether a watching user must hear of it', () => {
  expect([...faultsToHearOf, ...harmlessFaults, ...dormantFaults].toSorted()).toEqual(faultNames.toSorted());
});

/** A view reads again what it could not parse, but a report has only one try. */
const unprovenFaults: readonly FaultName[] = ['garbage'];

it.each(harmlessFaults)('stays silent about %s, and so do the reports', async (name) => {
  const lab = await beginFault(name, 3);
  await expectSilence(sixMinutes, lab);
  const state = await lab.readSnapshot();
  const { reasons } = selectClusterVerdict(state);
  expect(listPassingReports(state), reasons.join('\n')).toEqual(unprovenFaults.includes(name) ? [] : allReports);
});

it('stays silent about all the faults that wait for an operation', async () => {
  const { practice, watch, readSnapshot } = await openWatchedCluster(3, {
    storage: true,
    applications: homelabApplications,
  });
  for (const name of dormantFaults) practice.applyFault({ name, node: null });
  const { notifications, state } = await watch(2 * sixMinutes);
  expect(notifications).toEqual([]);
  expect(selectProblems(state)).toEqual([]);
  expect(listPassingReports(await readSnapshot())).toEqual(allReports);
});
