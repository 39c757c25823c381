import type { MemberCondition } from '../etcd.ts';
import type { EtcdAlarm, EtcdStatus, Service } from '../node.ts';

/** The observed state of a step's target at one moment; null for anything not reported. */
export interface Sight {
  /** In ms since the epoch. */
  readonly at: number;
  /** Whether the node that gets the command responds. */
  readonly answers: boolean;
  readonly service: Service | null;
  /** Status of the member on that node. */
  readonly status: EtcdStatus | null;
  readonly members: readonly MemberCondition[] | null;
  readonly leaderId: string | null;
  readonly alarms: readonly EtcdAlarm[] | null;
  /** Ids of all members in etcd's list. */
  readonly listed: readonly string[] | null;
  /** Names of all Node objects. */
  readonly nodeNames: readonly string[] | null;
  /** Names of the cordoned Node objects. */
  readonly cordoned: readonly string[] | null;
}

/** A sight without any data. */
export function blindSight(at: number): Sight {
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

/** Whether the goal was reached. `never` is final: waiting longer does not help. */
export interface Judgement {
  readonly is: 'so' | 'not yet' | 'never';
  /** What was found, or what we are waiting for. */
  readonly words: string;
}

/** What a sight is compared with. */
export interface Looked {
  readonly now: Sight;
  /** The state at the time of the checks; null if nothing was seen then. */
  readonly before: Sight | null;
  /** When the command started, in ms since the epoch. */
  readonly startedAt: number;
  /** True if the response to the command was lost. */
  readonly isLost: boolean;
  /** How long the service has been in its current state, in ms. */
  readonly heldMs: number;
  /** How to open the log of the service. Default: with the key of the live view. */
  readonly forLog?: string | undefined;
}

export const so = (words: string): Judgement => ({ is: 'so', words });
export const notYet = (words: string): Judgement => ({ is: 'not yet', words });
export const never = (words: string): Judgement => ({ is: 'never', words });
