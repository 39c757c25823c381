import { initRunState } from '../../../../source/domain/run/machine/state-machine.ts';
import { buildUpgradeRunPlan } from '../../../../source/domain/run/plan-run.ts';
import { recheckStep } from '../../../../source/domain/run/preflight/recheck.ts';
import type { RecheckResult } from '../../../../source/domain/run/preflight/recheck-repair.ts';
import type {
  RunAction,
  RunNodeState,
  RunPlan,
  RunPlanNode,
  RunState,
  StateBeforeStep,
} from '../../../../source/domain/run/types.ts';
import { buildUpgradePlan } from '../../../../source/domain/upgrade/make-plan.ts';
import { controlPlanes, type InputOptions, makeInput } from '../../../helpers/plans.ts';

export const version = (talosVersion: string) => ({ talosVersion, architecture: 'amd64', platform: 'metal' });

export const options = { soak: 0, gateCommand: null, gateRetries: 20 };

/** The run of the plan that follows from a cluster. */
export function planFrom(cluster: InputOptions = {}): RunPlan {
  const input = makeInput(cluster);
  const plan = buildUpgradeRunPlan(buildUpgradePlan(input), input, options);
  if (!plan) throw new Error(`no run: ${buildUpgradePlan(input).verdict}`);
  return plan;
}

export function nodeNamed(plan: RunPlan, name: string): RunPlanNode {
  const node = plan.nodes.find((one) => one.name === name);
  if (!node) throw new Error(`no ${name}`);
  return node;
}

export const beforeTry: StateBeforeStep = {
  version: 'v1.13.1',
  bootId: 'boot-1',
  bootMarker: 'marker-1',
  schematic: null,
  cordoned: false,
  memberId: null,
};

export interface Scene {
  /** The nodes that roll back after this one. */
  readonly suspects?: readonly string[];
  /** As it was when the run began. */
  readonly began?: InputOptions;
  /** As it is now; `began` where it is left out. */
  readonly now?: InputOptions;
  readonly name?: string;
  readonly action?: RunAction;
  /** By name: what has happened to nodes of the run. */
  readonly states?: Readonly<Record<string, Partial<RunNodeState>>>;
}

const three = (): InputOptions => ({ nodes: controlPlanes(3) });

/** The preflight of a node of three control planes, cp-2 before cp-3 before the leader cp-1. */
export function recheckOf(scene: Scene = {}): RecheckResult {
  const { began = three(), now = began, name = 'cp-2', action = 'upgrade', states = {} } = scene;
  const plan = planFrom(began);
  const { state } = initRunState(plan);
  const nodes = state.nodes.map((own, index) => ({ ...own, ...states[plan.nodes[index]?.name ?? ''] }));
  const indexOf = (one: string): number => plan.nodes.indexOf(nodeNamed(plan, one));
  const plannedBack = scene.suspects && { steps: scene.suspects.map(indexOf), reserve: [], hasFault: true };
  const run: RunState = {
    ...state,
    nodes,
    at: indexOf(name),
    undo: plannedBack && { nodes: { status: 'rolling back', plan: plannedBack } },
  };
  return recheckStep(run, action, makeInput(now), 'boot-1');
}
