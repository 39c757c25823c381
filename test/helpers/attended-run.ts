import { expect, vi } from 'vitest';
import type { PowerTask } from '../../source/domain/power/types.ts';
import { listAvailableChoices } from '../../source/domain/run/choices/choices.ts';
import { getConfirmationWord } from '../../source/domain/run/machine/confirmation.ts';
import { getCurrentStep } from '../../source/domain/run/machine/transitions.ts';
import type { RunState, RunUserChoice } from '../../source/domain/run/types.ts';
import type { Scenario } from '../../source/simulator/cluster/scenario.ts';
import { parseFault } from '../../source/simulator/practice/practice.ts';
import { getRunProgress } from '../../source/ui/pages/run-view.ts';
import { passUntil } from './handler-lab.ts';
import { applyRun, isReported, openWholeLab, stateIn, talosRun, type WholeLab } from './whole-lab.ts';

export interface AttendOptions {
  readonly faults?: readonly string[];
  readonly scenario?: Partial<Scenario>;
  /** The default is 1.13.3, which cannot install without rebooting. */
  readonly talosctl?: Scenario['talosctlVersion'];
  /** The pods on each node that a drain would evict. */
  readonly evictable?: Record<string, number>;
  readonly handlers?: Parameters<WholeLab['open']>[0];
}

/** Begins a run of these nodes in simulated time, with a user who confirms every question. */
export async function attendRun(
  task: PowerTask | 'upgrade',
  names: readonly string[],
  { faults = [], scenario, talosctl, handlers, evictable }: AttendOptions = {},
) {
  const lab = await openWholeLab({ ...scenario, ...(talosctl && { talosctlVersion: talosctl }) }, evictable);
  const getNode = (name: string) => lab.runner.world().byName.get(name) ?? expect.unreachable(name);
  function fault(text: string): void {
    const { name, node } = parseFault(text);
    lab.runner.fault({ name, node: node && getNode(node).node.address });
  }
  for (const one of faults) fault(one);
  let program = lab.open(handlers);
  const chosen = names.map((name) => getNode(name).node.address);
  const others = lab.state().nodes.ids.filter((address) => !chosen.includes(address));
  const plan = await (task === 'upgrade'
    ? talosRun(lab, program, 'v1.13.3', others)
    : applyRun(lab, program, task, chosen));
  expect(program.runner.begin(plan)).toBeNull();
  const state = () => stateIn(program);
  const output = () => lab.steps.started.at(-1)?.output ?? '';
  let confirmations = 0;

  function until(isSo: (run: RunState) => boolean): Promise<void> {
    return lab.until(() => {
      if (lab.steps.started.length > confirmations) throw new Error('a step has started without a confirmation');
      const run = state();
      const turn = getCurrentStep(state());
      if (isSo(run)) return true;
      if (
        run.phase === 'confirming' &&
        turn &&
        program.runner.confirm(run.ticket, getConfirmationWord(turn.node, plan))
      )
        confirmations += run.pendingConfirmation?.command.parts ? 2 : 1;
      return false;
    }, String(isSo));
  }

  return {
    ...{ lab, state, until, fault, output, getNode },
    progress: () => getRunProgress(program.runner.getState()),
    survey: () => program.surveyStore.getState(),
    resume: () => program.runner.resume(),
    /** The commands so far, e.g. "upgrade". */
    started: () => lab.steps.started.map(({ command }) => command.arguments[0]),
    /** Waits until the run stops or ends, and returns its phase and the condition of each node. */
    async stop(): Promise<readonly string[]> {
      await until(({ phase }) => ['ended', 'failed', 'paused'].includes(phase));
      return [state().phase, ...state().nodes.map(({ condition }) => condition)];
    },
    /** Waits until the current node is held up for this reason. */
    awaitReason: (text: string) => until(({ nodes, at }) => nodes[at]?.reasons.join().includes(text) === true),
    /** Waits until it is offered. */
    async choose(choice: RunUserChoice): Promise<void> {
      await until((run) => listAvailableChoices(run).includes(choice));
      program.runner.choose(choice);
    },
    /** Begins the next run, once this one has its report. */
    async beginNext(version: string): Promise<void> {
      await lab.until(() => isReported(program), 'reported');
      program.survey.refreshPast();
      expect(program.runner.begin(await talosRun(lab, program, version))).toBeNull();
    },
    /** From this moment, nothing is journaled. */
    kill: () => void program.close(),
    /** Kills talos-tui, and starts it again ten seconds later. */
    async restart(next?: AttendOptions['handlers']): Promise<void> {
      await passUntil(program.close());
      await vi.advanceTimersByTimeAsync(10_000);
      program = lab.open(next);
      program.runner.open(plan.clusterId);
      await lab.until(() => program.runner.getState().kind === 'ours', 'resumed');
    },
  };
}
