import type {
  Direction,
  InstallStatus,
  NodeCondition,
  NodeObservation,
  RunAction,
  RunNodeState,
  RunPlan,
  RunPlanNode,
  RunState,
  RunTask,
  StateBeforeStep,
  StepAttempt,
  StepVerdict,
} from '../types.ts';

export interface CurrentStep {
  readonly task: RunTask;
  readonly node: RunPlanNode;
  readonly nodeState: RunNodeState;
}

/** This describes an action that is started on a node, mainly for use in messages. */
export interface ActionInfo {
  /** The noun is used as in "upgrade of intel". */
  readonly noun: string;
  /** The participle is used as in "intel is being upgraded". */
  readonly participle: string;
  /** The gerund is used as in "another talos-tui is rebooting nodes of homelab". */
  readonly gerund: string;
  /** This says what typing the node's name will do, e.g. "reboot it". */
  readonly purpose: string;
  readonly takesDown: boolean;
}

export interface StepAssessmentInput<Task extends RunTask = RunTask> extends CurrentStep {
  readonly task: Task;
  readonly step: StepAttempt;
  readonly before: StateBeforeStep;
  readonly now: NodeObservation;
}

export type HeadingWithDetails = readonly [heading: string, ...sentences: string[]];

/** This records how a node got into its condition. */
export interface ConditionHistory {
  /** The last action that was started on the node. */
  readonly action: RunAction;
  readonly direction: Direction;
  /** This says what the last upgrade left on the disk. */
  readonly installed: InstallStatus;
  /** The last observation of the node. */
  readonly observation: NodeObservation | null;
  /** Whether the run drains the node before it starts talosctl. */
  readonly isDrainedFirst: boolean;
}

/**
 * This holds everything that is specific to one kind of step. To add a kind, define it, list it in
 * `stepDefinitionByKind`, and add it to the journal's schema.
 */
export interface StepKindDefinition<Task extends RunTask = RunTask> extends ActionInfo {
  /** A node is done once it reaches this condition. */
  readonly wanted: NodeCondition;
  /** Whether an etcd snapshot is taken before the first node. */
  needsPreparation(task: Task, node: RunPlanNode): boolean;
  /** Whether the machine stays powered off or wiped afterwards. The default is false. */
  staysAway?(task: Task): boolean;
  /** Returns the verdict so far, based on the state of the node and never on what talosctl claims. */
  judge(input: StepAssessmentInput<Task>): StepVerdict;
  /** Returns the action that must be started next before the node is done, or null if there is none. */
  follows?(condition: NodeCondition, step: StepAttempt): RunAction | null;
  /** Returns false if another attempt would change nothing. */
  canRetry?(turn: CurrentStep): boolean;
  /** Whether the previous installation can be booted. The default is false. */
  canRollBack?(state: RunState, turn: CurrentStep): boolean;
  readonly repairPurposes?: { readonly [Name in RunAction]?: (toVersion: string) => string };
  /** These override the default texts of conditions that mean something else for this kind. */
  readonly wording?: {
    readonly [Name in NodeCondition]?: (node: RunPlanNode, history: ConditionHistory) => HeadingWithDetails;
  };
}

export type RunTitleInput = Pick<RunPlan, 'task' | 'step' | 'clusterName' | 'nodes'>;
