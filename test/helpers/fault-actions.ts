import type { RecordedAction } from '../../source/simulator/cluster/actions.ts';
import type { FaultName } from '../../source/simulator/cluster/fault-catalogue.ts';
import { start } from './simulate.ts';

/** The nodes of the homelab, as for `-n`. */
export const all = '192.168.1.101,192.168.1.102,192.168.1.103';

export const minute = 60_000;

/** The fault holds from `at` on, which is the beginning when it is left out. */
export const on = (fault: FaultName, node: string | null = null, at = start): RecordedAction => ({ at, fault, node });

export const off = (clear: FaultName | 'all', at: number, node: string | null = null): RecordedAction => ({
  at,
  clear,
  node,
});

/** A minute after the beginning, with these actions. */
export const during = (...actions: RecordedAction[]) => ({ actions, now: start + minute });

/** `get nodestatus -o json`. */
export interface KubernetesStatus {
  readonly spec: { readonly nodeReady: boolean; readonly unschedulable: boolean };
}
