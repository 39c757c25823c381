import type { NodeRole } from '../../../source/domain/cluster/nodes/node.ts';
import type { TalosUpgradeStep } from '../../../source/domain/preflight/plan.ts';
import { toChosenEvent } from '../../../source/domain/run/choices/choices.ts';
import { getConfirmationWord } from '../../../source/domain/run/machine/confirmation.ts';
import { advanceRun, initRunState } from '../../../source/domain/run/machine/state-machine.ts';
import type {
  InstallStatus,
  NodeObservation,
  PendingConfirmation,
  RunEffect,
  RunEvent,
  RunPlan,
  RunPlanNode,
  RunState,
  RunTransition,
  RunUserChoice,
  StateBeforeStep,
  TalosctlExit,
} from '../../../source/domain/run/types.ts';
import { makeChoices } from '../../helpers/plans.ts';

export const oldVersion = 'v1.13.1';
export const newVersion = 'v1.13.3';

export function runNode(name: string, address: string, role: NodeRole | null = 'controlplane'): RunPlanNode {
  return {
    address,
    name,
    identity: null,
    role,
    fromVersion: oldVersion,
    toVersion: newVersion,
    image: `factory.talos.dev/metal-installer/aaaa:${newVersion}`,
    schematic: 'aaaa',
    extensions: ['amd-ucode'],
    command: { program: 'talosctl', command: ['upgrade'], endpoint: '10.0.0.9', node: address },
    confirmation: role === 'worker' ? 'y' : 'name',
  };
}

export const nodesOfLab = [
  runNode('m1mac', '10.0.0.3'),
  runNode('intel', '10.0.0.2'),
  runNode('pi', '10.0.0.4', 'worker'),
];

export const step: TalosUpgradeStep = {
  kind: 'talos',
  from: oldVersion,
  to: newVersion,
  why: 'target',
  etcd: null,
};

export function runPlan(patch: Partial<RunPlan> = {}): RunPlan {
  return {
    clusterId: 'id',
    clusterName: 'homelab',
    task: { kind: 'upgrade' },
    step,
    choices: makeChoices({ target: { version: newVersion, image: null } }),
    nodes: nodesOfLab,
    soak: 0,
    gateCommand: null,
    gateRetries: 0,
    overridden: [],
    etcdMinor: 'same',
    controlPlanesStaying: 0,
    afterwards: [],
    ...patch,
  };
}

export const before: StateBeforeStep = {
  version: oldVersion,
  bootId: 'boot-1',
  bootMarker: 'marker-1',
  schematic: 'aaaa',
  cordoned: false,
  memberId: '0000000000000001',
};

/** What a check finds of this node, that nothing blocks. */
export function foundAt(address: string, now: Partial<StateBeforeStep> = {}): PendingConfirmation {
  const command = { program: 'talosctl', command: ['upgrade'], endpoint: '10.0.0.9', node: address };
  return { before: { ...before, ...now }, command, does: [], meanwhile: [], warnings: [] };
}

/** As it was before, and well. */
export const unchanged: NodeObservation = {
  answers: true,
  version: oldVersion,
  bootId: 'boot-1',
  bootMarker: 'marker-1',
  schematic: 'aaaa',
  extensions: ['amd-ucode', 'i915'],
  stage: 'running',
  ready: true,
  servicesDown: [],
  kubernetesReady: true,
  cordoned: false,
  member: 'healthy',
};

export const upgraded: NodeObservation = {
  ...unchanged,
  version: newVersion,
  bootId: 'boot-2',
  bootMarker: 'marker-2',
};
export const rolledBack: NodeObservation = { ...unchanged, bootId: 'boot-2', bootMarker: 'marker-2' };
export const silent: NodeObservation = {
  answers: false,
  version: null,
  bootId: null,
  bootMarker: null,
  schematic: null,
  extensions: null,
  stage: null,
  ready: null,
  servicesDown: null,
  kubernetesReady: null,
  cordoned: null,
  member: null,
};

export const exit = (code: number): TalosctlExit => ({ kind: 'code', code });

/** A run that is driven by events that fit, with what came of the last of them. */
export interface Drive {
  readonly state: () => RunState;
  readonly effects: () => readonly RunEffect[];
  readonly send: (event: RunEvent) => RunTransition;
  /** From preparing, between or checking to the question. */
  readonly toQuestion: (now?: Partial<StateBeforeStep>) => void;
  readonly confirm: (typed?: string) => void;
  readonly end: (end: TalosctlExit, installed: InstallStatus) => void;
  readonly see: (observation: NodeObservation) => void;
  readonly timeIsUp: () => void;
  readonly choose: (choice: RunUserChoice) => void;
}

export function drive(plan: RunPlan = runPlan()): Drive {
  let last = initRunState(plan);
  const state = () => last.state;
  const send = (event: RunEvent) => {
    last = advanceRun(last.state, event);
    return last;
  };
  const node = () => state().plan.nodes[state().at] ?? runNode('none', 'none');
  const asked = () => ({ address: node().address, ticket: state().ticket });
  const ofStep = () => ({ address: node().address, ticket: state().step?.ticket ?? -1 });
  return {
    state,
    effects: () => last.effects,
    send,
    toQuestion: (now = {}) => {
      if (state().phase === 'preparing')
        send({ type: 'prepared', problems: [], snapshot: null, ticket: state().ticket });
      if (state().phase === 'between') send({ type: 'gate passed', ticket: state().ticket });
      send({ type: 'checked', blocked: [], found: foundAt(node().address, now), ...asked() });
    },
    confirm: (typed = getConfirmationWord(node(), state().plan)) => send({ type: 'confirmed', typed, ...asked() }),
    end: (end, installed) => send({ type: 'step ended', end, installed, ...ofStep() }),
    see: (observation) => send({ type: 'observed', observation, ...ofStep() }),
    timeIsUp: () => send({ type: 'time is up', ...ofStep() }),
    choose: (choice) => send(toChosenEvent(state(), node().address, choice)),
  };
}

/** A run whose first node was confirmed, and then this. */
export function working(steps: (run: Drive) => void = () => undefined, plan: RunPlan = runPlan()): Drive {
  const run = drive(plan);
  run.toQuestion();
  run.confirm();
  steps(run);
  return run;
}
