import type { EtcdReadings } from '../cluster/etcd/activity.ts';
import type { EtcdMemberCondition } from '../cluster/etcd/etcd.ts';
import type { EtcdAlarm, EtcdStatus, TalosService } from '../cluster/nodes/node.ts';

/** The observed state of a step's target at one moment. Anything that was not reported is null. */
export interface StepObservation {
  /** The time of the observation, in ms since the epoch. */
  readonly at: number;
  /** True if the node that receives the command responds. */
  readonly answers: boolean;
  readonly service: TalosService | null;
  /** Set if the service is etcd. */
  readonly etcdReadings?: EtcdReadings;
  readonly status: EtcdStatus | null;
  readonly members: readonly EtcdMemberCondition[] | null;
  readonly leaderId: string | null;
  readonly alarms: readonly EtcdAlarm[] | null;
  /** The IDs of all members in etcd's member list. */
  readonly listed: readonly string[] | null;
  readonly nodeNames: readonly string[] | null;
  readonly cordoned: readonly string[] | null;
  readonly outOfService?: readonly string[];
}

export function createEmptyObservation(at: number): StepObservation {
  return {
    at,
    answers: false,
    service: null,
    status: null,
    members: null,
    leaderId: null,
    alarms: null,
    listed: null,
    nodeNames: null,
    cordoned: null,
  };
}

/** Says whether a step has reached its goal: `so` means yes, and `never` means that waiting will not help. */
export interface StepEvaluation {
  readonly is: 'so' | 'not yet' | 'never';
  /** Describes the result, or what the step is still waiting for. */
  readonly text: string;
}

export interface EvaluationContext {
  readonly now: StepObservation;
  /** The observation from the checks before the command, or null if there was none. */
  readonly before: StepObservation | null;
  /** The time at which the command started, in ms since the epoch. */
  readonly startedAt: number;
  /** True if the response to the command was lost. */
  readonly isLost: boolean;
  /** How long the service has been in its current state. */
  readonly heldMs: number;
  /** Tells the user how to open the service's log. The default names the key of the live view. */
  readonly logHint?: string | undefined;
}

export const goalReached = (text: string): StepEvaluation => ({ is: 'so', text });
export const goalPending = (text: string): StepEvaluation => ({ is: 'not yet', text });
export const goalFailed = (text: string): StepEvaluation => ({ is: 'never', text });
