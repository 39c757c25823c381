import { expect, it } from 'vitest';
import { faultNames } from '../../source/simulator/cluster/fault-catalogue.ts';
import { dormantFaults, faultsToHearOf, harmlessFaults } from '../helpers/fault-expectations.ts';
import { testWatchedFaults } from '../helpers/watched-faults.ts';

it('says for every practice fault whether a watching user must hear of it', () => {
  expect([...faultsToHearOf, ...harmlessFaults, ...dormantFaults].toSorted()).toEqual(faultNames.toSorted());
});

testWatchedFaults(3);
