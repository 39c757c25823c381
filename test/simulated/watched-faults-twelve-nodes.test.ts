import { expect, it } from 'vitest';
import { beginFault, expectAlarm, expectAllClear, expectSilence, sixMinutes } from '../helpers/watched-faults.ts';

// A cluster's size changes how soon each node is read, and how many subjects a fault has, but not what a reading means.

it.each([
  // These hit many nodes at once.
  ...(['half', 'hang', 'endpoint-dead', 'morning-after'] as const),
  // Polls and events show these.
  ...(['node-down', 'service-failed', 'etcd-behind'] as const),
  // Only the rounds show these.
  ...(['disk-full', 'name-servers-down', 'kubespan-down', 'volume-failed', 'out-of-memory'] as const),
])('with 12 nodes, notifies of %s within six minutes, and of its end', async (name) => {
  const lab = await beginFault(name, 12);
  await lab.pass(sixMinutes);
  expect(lab.notifications).not.toEqual([]);
  // For some minutes, the timeline lists an application's outage as a part of its node's reboot.
  if (name === 'morning-after') await lab.pass(120_000);
  await expectAlarm(name, lab);
  lab.practice.clearFaults();
  await expectAllClear(sixMinutes, lab);
});

it.each(['overloaded', 'rebooting', 'tuppr-upgrades'] as const)(
  'with 12 nodes, stays silent about %s',
  async (name) => {
    await expectSilence(sixMinutes, await beginFault(name, 12));
  },
);
