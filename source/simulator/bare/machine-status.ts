import type { RecordedAction } from '../cluster/actions.ts';
import { getReachability, type Reachability } from '../cluster/faults.ts';
import type { BareMachine, Scenario } from '../cluster/scenario.ts';
import type { World } from '../cluster/world-state.ts';
import type { ConfigureAction } from './life-cycle-actions.ts';

/** Says how far a machine has got in joining a cluster. */
export type BareMachineStatus =
  | { readonly stage: 'other' | 'member' | 'waiting'; readonly lostDisk: string | null }
  | { readonly stage: 'installing'; readonly action: ConfigureAction }
  | { readonly stage: 'away' }
  | { readonly stage: 'configured'; readonly action: ConfigureAction; readonly bootedAt: number };

export function getBareMachineStatus(
  { node, kind }: BareMachine,
  actions: readonly RecordedAction[],
  now: number,
): BareMachineStatus {
  const configureActions = actions.filter(
    (action): action is ConfigureAction => 'configured' in action && action.node === node.address && action.at <= now,
  );
  const last = configureActions.at(-1);
  if (last === undefined) return { stage: kind === 'halted' ? 'waiting' : kind, lostDisk: null };
  const { at, away, booting, disk, lostDisk = null } = last;
  if (away === null || now < at + away) return { stage: 'installing', action: last };
  if (now < at + booting) return { stage: 'away' };
  return disk === null ? { stage: 'waiting', lostDisk } : { stage: 'configured', action: last, bootedAt: at + booting };
}

/** Returns how a machine responds to a client of another cluster, or `no-route` if no machine has this address. */
export function getNonMemberReachability(
  { scenario, actions, faults, now }: World,
  name: string,
): NonMemberReachability {
  const machine = findBareMachine(scenario, name);
  if (!machine) return 'no-route';
  const broken = getReachability(faults, name);
  if (broken !== 'answers') return broken;
  const { stage } = getBareMachineStatus(machine, actions, now);
  if (stage === 'away' || stage === 'other') return 'refused';
  return stage === 'waiting' ? 'maintenance' : 'stranger';
}

type NonMemberReachability = Exclude<Reachability, 'answers'>;

/** Returns undefined if the address belongs to a node of the cluster. */
export const findBareMachine = ({ bare, nodes }: Scenario, address: string): BareMachine | undefined =>
  nodes.some((node) => node.address === address) ? undefined : bare?.find(({ node }) => node.address === address);
