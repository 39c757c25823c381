import type {
  Action,
  Before,
  Condition,
  Installed,
  NodeState,
  Observation,
  RunNode,
  RunPlan,
  RunState,
  RunTask,
  Step,
  StepVerdict,
} from '../types.ts';

/** The current step of a run. */
export interface Turn {
  readonly task: RunTask;
  readonly node: RunNode;
  readonly own: NodeState;
}

/** What is started on a node, in words. */
export interface ActionWords {
  /** E.g. "upgrade of intel". */
  readonly noun: string;
  /** E.g. "intel is being upgraded". */
  readonly participle: string;
  /** E.g. "another talos-tui is rebooting nodes of homelab". */
  readonly gerund: string;
  /** What typing the name of the node does, e.g. "reboot it". */
  readonly purpose: string;
  /** Whether the node goes down. */
  readonly takesDown: boolean;
}

/** A step in progress, and what was seen of its node. */
export interface Judged<Task extends RunTask = RunTask> extends Turn {
  readonly task: Task;
  readonly step: Step;
  readonly before: Before;
  readonly now: Observation;
}

/** A heading, and sentences that explain it. */
export type Said = readonly [heading: string, ...sentences: string[]];

/** How a node got into its condition. */
export interface Course {
  /** The last action that was started on it. */
  readonly action: Action;
  /** What the last upgrade left on the disk. */
  readonly installed: Installed;
  /** What was last seen of it. */
  readonly seen: Observation | null;
}

/** An action that finishes or takes back what has failed. */
interface Repair {
  /** What typing the name of the node does, if that is not just the action. */
  purpose?(node: RunNode): string;
  /** What happens then, e.g. "reboots it". */
  does(turn: Turn): string;
}

/**
 * A kind of step: all in which it differs from the others. A new one is such a declaration, its name in the table below,
 * and its line in the schema of the journal.
 */
export interface Kind<Task extends RunTask = RunTask> extends ActionWords {
  /** The condition of a node that is done. */
  readonly wanted: Condition;
  /** Whether an etcd snapshot comes before the first node. */
  needsPreparation(task: Task, node: RunNode): boolean;
  /** Whether the machine stays down afterwards: powered off or wiped. Default: no. */
  staysAway?(task: Task): boolean;
  /** The result so far. The node decides, never talosctl. */
  judge(judged: Judged<Task>): StepVerdict;
  /** What has to be started next before the node is done; null: nothing. */
  follows?(condition: Condition, step: Step): Action | null;
  /** False if another try would change nothing. */
  mayRetry?(turn: Turn): boolean;
  /** Whether the previous installation can be booted. Default: no. */
  mayRollBack?(state: RunState, turn: Turn): boolean;
  readonly repairs?: { readonly [Name in Action]?: Repair };
  /** Texts for conditions that mean something else here. */
  readonly says?: { readonly [Name in Condition]?: (node: RunNode, course: Course) => Said };
}

export type Task = Pick<RunPlan, 'task' | 'step' | 'clusterName' | 'nodes'>;
