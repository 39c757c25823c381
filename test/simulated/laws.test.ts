import { it } from 'vitest';
import { type FaultName, isStorageFault } from '../../source/simulator/cluster/fault-catalogue.ts';
import { faultsToHearOf } from '../helpers/fault-expectations.ts';
import { openOnlooker } from '../helpers/laws.ts';
import { expectAlarm, expectAllClear, sixMinutes } from '../helpers/watched-faults.ts';

/** With these, a later view cannot read the cluster, not even its names. */
const unreadable: readonly FaultName[] = ['half', 'hang'];
/** Only this computer's records show that these worked before: the API may be behind a firewall. */
const knownOnlyHere: readonly FaultName[] = ['api-down', 'morning-after'];

it.each(faultsToHearOf)(
  'notifies of %s and of its end, and explains it steadily, alike everywhere and in a later view',
  async (name) => {
    const fault = { name, node: name.startsWith('tied-app') ? 'intel' : null };
    const onlooker = await openOnlooker(3, isStorageFault(name));
    onlooker.begin(fault);
    await onlooker.watch(sixMinutes);
    if (!unreadable.includes(name)) await onlooker.compareWithLateView(120_000, knownOnlyHere.includes(name));
    await expectAlarm(name, onlooker.lab);
    await onlooker.compareWithReports();
    await onlooker.repair();
    onlooker.expectLawsKept();
    await expectAllClear(180_000, onlooker.lab);
  },
);
