import type { FaultName } from '../../source/simulator/cluster/fault-catalogue.ts';
import type { StoryCluster } from './story-cluster.ts';
import type { Stage } from './times.ts';

export const tasks = ['upgrade', 'downgrade', 'upgrade and go back', 'reboot', 'Kubernetes upgrade'] as const;

/** These have stories of their own, which choose their faults by name. */
export const changeTasks = ['apply', 'reset', 'shutdown'] as const;

export type Task = (typeof tasks)[number] | (typeof changeTasks)[number];

export interface FaultKind {
  /** The simulator's faults that make it happen. */
  readonly sets: readonly FaultName[];
  /** What those leave behind, which a repair clears too. */
  readonly leaves?: readonly FaultName[];
  /** A stop that is caused by it must say this. */
  readonly subject: RegExp;
  readonly tasks: readonly Task[];
  /** `another node` may be one that the plan leaves out. */
  readonly on:
    | 'a node'
    | 'a control plane'
    | 'another control plane'
    | 'the next node'
    | 'another node'
    | 'the cluster';
  /** When it may begin; by default, at any time. */
  readonly stages?: readonly Stage[];
  /** How many times as often as the others it is generated. */
  readonly weight?: number;
  /** It comes and goes with the new version, so nothing else can end it. */
  readonly isOfVersion?: true;
  /** No reading shows it before a step runs into it. */
  readonly isHidden?: true;
  /** The dry run before the node's question already runs into it. */
  readonly failsDryRun?: true;
  /** Nothing is broken, so the run must not stop for it. */
  readonly isHarmless?: true;
  /** The run waits for it without a limit, so it always passes. */
  readonly isBrief?: true;
  /** It happens once, and is not switched off. */
  readonly isEvent?: true;
  /** What its story must have. */
  readonly needs?: Partial<StoryCluster>;
}

export const installing: readonly Task[] = ['upgrade', 'downgrade'];
export const rebooting: readonly Task[] = [...installing, 'reboot'];
export const anywhere = { tasks, on: 'a node' } as const;
export const ofVersion = { tasks: ['upgrade'], on: 'a node', isOfVersion: true, isHidden: true } as const;
export const silence =
  /not respond|stopped responding|no route|cannot be reached|not reachable|unreachable|no response|quorum/i;
