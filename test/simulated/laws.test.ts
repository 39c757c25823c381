import { it } from 'vitest';
import { type FaultName, isStorageFault } from '../../source/simulator/cluster/fault-catalogue.ts';
import { faultsToHearOf } from '../helpers/fault-expectations.ts';
import { openOnlooker } from '../helpers/laws.ts';

/** With these, a later view cannot read the cluster, not even its names. */
const unreadable: readonly FaultName[] = ['half', 'hang'];
/** Only this computer's records show that these worked before: the API may be behind a firewall. */
const knownOnlyHere: readonly FaultName[] = ['api-down', 'morning-after'];

it.each(faultsToHearOf)(
  'explains %s steadily, alike everywhere and in a later view, and not after its repair',
  async (name) => {
    const fault = { name, node: name.startsWith('tied-app') ? 'intel' : null };
    const onlooker = await openOnlooker(3, isStorageFault(name));
    onlooker.begin(fault);
    await onlooker.watch(360_000);
    if (!unreadable.includes(name)) await onlooker.compareWithLateView(120_000, knownOnlyHere.includes(name));
    await onlooker.repair();
    onlooker.expectLawsKept();
  },
);
