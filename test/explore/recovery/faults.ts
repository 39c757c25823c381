import type { FaultName } from '../../../source/simulator/cluster/fault-catalogue.ts';

/** What is wrong before the command: the simulator's faults on the story's node, and on the other control planes. */
export const damages = {
  'nothing is wrong': { own: [], others: [] },
  'it is dead': { own: ['node-down'], others: [] },
  'it swallows packets': { own: ['node-blackholed'], others: [] },
  'only its Talos API is silent': { own: ['node-refused'], others: [] },
  'its etcd is lost': { own: ['etcd-lost'], others: [] },
  'its etcd is full': { own: ['etcd-alarm', 'etcd-nearly-full'], others: [] },
  'another control plane is dead': { own: [], others: [], last: ['node-down'] },
  'the other control planes are dead': { own: [], others: ['node-down'] },
  'the others have lost their data': { own: [], others: [], cluster: ['quorum-lost'] },
  'one other is dead, and one has lost its data': {
    own: [],
    others: [],
    last: ['node-down'],
    cluster: ['quorum-lost'],
  },
} as const satisfies Record<string, Damage>;

export interface Damage {
  readonly own: readonly FaultName[];
  readonly others: readonly FaultName[];
  /** These hit only the last of the other control planes. */
  readonly last?: readonly FaultName[];
  readonly cluster?: readonly FaultName[];
}

export type DamageName = keyof typeof damages;

/** What may go wrong on top of the damage. */
export const mishaps = {
  dies: { sets: 'node-down', on: 'a control plane' },
  'swallows packets': { sets: 'node-blackholed', on: 'a control plane' },
  'reboots by itself': { sets: 'rebooting', on: 'a control plane' },
  'lags behind': { sets: 'etcd-behind', on: 'a control plane' },
  'has a slow disk': { sets: 'etcd-slow', on: 'a control plane' },
  'refuses to be an endpoint': { sets: 'endpoint-dead', on: 'a control plane' },
  'cannot save a snapshot': { sets: 'snapshot-fails', on: 'a control plane' },
  'cannot be defragmented': { sets: 'defrag-fails', on: 'a control plane' },
  'fails its first restore': { sets: 'restore-fails', on: 'a control plane' },
  'forgets its first restore': { sets: 'restore-forgotten', on: 'a control plane' },
  'cannot save any snapshot': { sets: 'snapshot-fails', on: 'all control planes' },
  'cannot be reached from here': { sets: 'endpoint-dead', on: 'the cluster' },
  'loses the Kubernetes API': { sets: 'api-down', on: 'the cluster' },
  'is locked by another computer': { sets: 'lease-held', on: 'the cluster' },
} as const satisfies Record<
  string,
  { readonly sets: FaultName; readonly on: 'a control plane' | 'all control planes' | 'the cluster' }
>;

export type MishapName = keyof typeof mishaps;
