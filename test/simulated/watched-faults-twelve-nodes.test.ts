import { testWatchedFaults } from '../helpers/watched-faults.ts';

// A cluster's size changes how soon each node is read, and how many subjects a fault has, but not what a reading means.
testWatchedFaults(12, [
  // These hit many nodes at once.
  ...(['half', 'hang', 'endpoint-dead', 'morning-after', 'overloaded', 'tuppr-upgrades'] as const),
  // The polls and events show these.
  ...(['node-down', 'service-failed', 'etcd-behind', 'rebooting'] as const),
  // Only the rounds show these.
  ...(['disk-full', 'name-servers-down', 'kubespan-down', 'volume-failed', 'out-of-memory'] as const),
]);
