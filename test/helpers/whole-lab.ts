import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import { formatUnboundStep } from '../../source/domain/advice/actions.ts';
import { configDescriptorPath } from '../../source/domain/apply/change.ts';
import { buildPowerPlan } from '../../source/domain/power/make-power-plan.ts';
import type { PowerRequest, PowerTask } from '../../source/domain/power/types.ts';
import { defaultUpgradeChoices } from '../../source/domain/preflight/plan.ts';
import type { KubernetesReport } from '../../source/domain/preflight/survey.ts';
import { getConfirmationWord } from '../../source/domain/run/machine/confirmation.ts';
import { getCurrentStep } from '../../source/domain/run/machine/transitions.ts';
import { buildPowerRunPlan, buildUpgradeRunPlan } from '../../source/domain/run/plan-run.ts';
import type { RunPlan, RunState } from '../../source/domain/run/types.ts';
import { builtInReleases } from '../../source/domain/talos/releases.ts';
import { buildUpgradePlan } from '../../source/domain/upgrade/make-plan.ts';
import type { Scenario } from '../../source/simulator/cluster/scenario.ts';
import { isApiServerServing } from '../../source/simulator/machine/static-pods.ts';
import { openAuditLog } from '../../source/state/audit.ts';
import { buildPlanInput } from '../../source/state/preflight/plan-input.ts';
import { readDiskLayouts } from '../../source/state/preflight/read-disk-layouts.ts';
import { createRunDriver, type RunDriver } from '../../source/state/run/run-driver.ts';
import type { RunTimings } from '../../source/state/run/run-tools.ts';
import { selectNodes } from '../../source/state/selectors.ts';
import { createWorld, exited, type World, type WorldStep } from '../state/run/step-world.ts';
import { startFakeTimers } from './fake-timers.ts';
import { type FeedLab, standardPoll, startLab } from './feed-lab.ts';
import { finishFileWork } from './finish-file-work.ts';
import { type OpenHandlers, openHandlers, passUntil } from './handler-lab.ts';

export const simulatedStart = Date.UTC(2026, 11, 21, 12);
/** How far the clock goes before the user looks again, in ms. */
const stepMs = 500;
const options = { soak: 0, gateCommand: null, gateRetries: 0 };

/** A talos-tui with all its parts. */
export interface Program extends OpenHandlers {
  readonly runner: RunDriver;
  /** As a kill does: nothing more is done or said. */
  readonly close: () => Promise<void>;
}

/** The practice cluster, talosctl and talos-tui in simulated time: a run of an hour takes some seconds. */
export interface WholeLab extends FeedLab {
  /** The state folder. */
  readonly folder: string;
  readonly steps: World;
  /** Kills a process of the latest step. Without its supervisor, nobody learns how talosctl ends. */
  readonly kill: (victim: 'talosctl' | 'supervisor') => void;
  /** The names of nodes whose pods were evicted. */
  readonly drained: string[];
  /** Pods that no drain can evict. */
  readonly stuck: string[];
  /** @param limits - slower than usual by default, because each observation reads whole configurations */
  readonly open: (options?: Parameters<typeof openHandlers>[2], limits?: Partial<RunTimings>) => Program;
  /** Happens by itself at the end of the test. */
  readonly close: () => Promise<void>;
  /** Lets the time pass until it is so. */
  readonly until: (isSo: () => boolean, what: string, maxMs?: number) => Promise<void>;
}

/** @param scenario - what differs from the homelab */
export async function openWholeLab(
  scenario: Partial<Scenario> = {},
  evictable: Record<string, number> = {},
): Promise<WholeLab> {
  startFakeTimers({ now: simulatedStart });
  const folder = mkdtempSync(path.join(tmpdir(), 'talos-tui-whole-'));
  const nodes = scenario.nodes?.map(({ address }) => address);
  const feedLab = startLab({
    scenario,
    poll: standardPoll,
    writesFiles: true,
    hasCheapLogs: true,
    ...(nodes && { nodes }),
    ...(scenario.endpoints && { endpoints: scenario.endpoints }),
  });
  const { runner: talosctl } = feedLab;
  const steps = createWorld([]);
  const kills = new Map<string, AbortController>();
  const orphans = new Set<WorldStep>();
  function endStep(step: WorldStep, code: number): void {
    step.state = orphans.has(step) ? { kind: 'ended', end: { kind: 'unknown' } } : exited(code);
  }
  let isOver = false;
  steps.play = (step) => {
    const said = (text: string): void => {
      step.output += text;
    };
    const kill = new AbortController();
    kills.set(step.folder, kill);
    void talosctl.supervise(step.command.arguments, step.input, said, kill.signal).then(
      (code) => endStep(step, code),
      (error) => {
        if (!kill.signal.aborted && !isOver) throw error;
      },
    );
  };

  const readKubernetes = async (): Promise<KubernetesReport> => {
    const all = talosctl.world().nodes;
    return {
      nodes: all.map((one) => ({ name: one.hostname, cordoned: one.cordoned, ready: one.kubernetesReady })),
      evictable,
      blocked: [],
    };
  };
  const programs: Program[] = [];
  const drained: string[] = [];
  const stuck: string[] = [];
  const lab: WholeLab = {
    ...feedLab,
    folder,
    steps,
    kill(victim) {
      const step = steps.started.at(-1) ?? expect.unreachable();
      if (victim === 'supervisor') return void orphans.add(step);
      kills.get(step.folder)?.abort();
      endStep(step, 137);
    },
    drained,
    stuck,
    close,
    open(more, limits = { observe: 15_000, members: 30_000 }) {
      const opened = openHandlers(feedLab, folder, {
        readKubernetes,
        releases: builtInReleases,
        async evictPods(_, name) {
          if (stuck.length === 0) drained.push(name);
          return stuck.map((pod) => ({ pod, uid: '1', refusal: 'its disruption budget' }));
        },
        async setCordon(_, name, cordoned) {
          const node = talosctl.world().byName.get(name)?.node.address ?? null;
          if (cordoned) talosctl.fault({ name: 'cordoned', node });
          else talosctl.clear('cordoned', node);
        },
        ...more,
      });
      const runner = createRunDriver({
        advise: formatUnboundStep,
        stateFolder: folder,
        handlers: opened.handlers,
        stepCommandOf: ({ program, command, endpoint, node }) => ({
          file: program,
          arguments: [...command, '-e', endpoint, '-n', node],
          environment: {},
          hasInput: command.includes(configDescriptorPath),
        }),
        audit: openAuditLog(folder),
        isReadOnly: false,
        now: Date.now,
        steps: {
          ...steps.steps,
          endStep(stepFolder) {
            kills.get(stepFolder)?.abort();
            return steps.steps.endStep(stepFolder);
          },
        },
        limits,
      });
      opened.survey.start();
      const kill = async (): Promise<void> => {
        opened.survey.stop();
        // Unlike a quit, a kill does not stay for the uncordon.
        await runner.close();
      };
      const program = { ...opened, runner, close: kill };
      programs.push(program);
      return program;
    },
    async until(isSo, what, maxMs = 3_600_000) {
      for (let past = 0; !isSo(); past += stepMs) {
        if (past > maxMs) throw new Error(`never ${what}`);
        await vi.advanceTimersByTimeAsync(stepMs);
        await finishFileWork();
      }
    },
  };
  onTestFinished(close);
  async function close(): Promise<void> {
    if (isOver) return;
    isOver = true;
    const closed = Promise.all(programs.map((program) => program.close()));
    feedLab.feed.stop();
    await talosctl.stop();
    await vi.advanceTimersByTimeAsync(10_000);
    await closed;
    vi.useRealTimers();
    rmSync(folder, { recursive: true, force: true });
  }
  await vi.advanceTimersByTimeAsync(5000);
  return lab;
}

const never = new AbortController().signal;

/** As at the start of a command. */
async function readAll({ feed }: WholeLab, { survey }: Program): Promise<void> {
  await passUntil(Promise.all([feed.readNow(never), survey.whenComplete()]), stepMs);
}

/** The run that gives these nodes their new configurations, or reboots, shuts down or resets them. */
export async function applyRun(
  lab: WholeLab,
  program: Program,
  task: PowerTask,
  only?: readonly string[],
): Promise<RunPlan> {
  const { configurations, surveyStore } = program;
  await readAll(lab, program);
  const addresses = only ?? selectNodes(lab.state().nodes).map(({ address }) => address);
  const request: PowerRequest = { task, addresses, overrides: [] };
  if (task.kind === 'apply') await passUntil(configurations.make(task, addresses, never), stepMs);
  const sources = { client: lab.client, feed: lab.feed, surveyStore };
  if (task.kind === 'reset') await passUntil(readDiskLayouts(sources, addresses, never), stepMs);
  const input = buildPlanInput(lab.state(), surveyStore.getState(), defaultUpgradeChoices, builtInReleases, Date.now());
  const made = buildPowerPlan(input, request);
  const plan = buildPowerRunPlan(made, input, options);
  if (plan) return plan;
  throw new Error(JSON.stringify(made.checks.filter(({ status }) => status !== 'passed')));
}

/** The run of an upgrade of Kubernetes. */
export const kubernetesRun = (lab: WholeLab, program: Program, to: string, drain = false): Promise<RunPlan> =>
  applyRun(lab, program, {
    ...{ kind: 'apply', source: 'upgrade', trial: 300, kubernetes: true },
    upgrade: { to, drain },
  });

/** The run of the next step of an upgrade of Talos. */
export async function talosRun(
  lab: WholeLab,
  program: Program,
  target: string,
  leftOut: readonly string[] = [],
): Promise<RunPlan> {
  await readAll(lab, program);
  const choices = { ...defaultUpgradeChoices, leftOut, target: { version: target, image: null } };
  const input = buildPlanInput(lab.state(), program.surveyStore.getState(), choices, builtInReleases, Date.now());
  const made = buildUpgradePlan(input);
  const plan = buildUpgradeRunPlan(made, input, options);
  if (plan) return plan;
  throw new Error(JSON.stringify(made.checks.filter(({ status }) => status === 'blocked' || status === 'reading')));
}

/** The run in progress. */
export function stateIn({ runner }: Program): RunState {
  const view = runner.getState();
  if (view.kind !== 'ours') throw new Error(`no run: ${JSON.stringify(view)}`);
  return view.run.state;
}

/** Whether the run is over for good: another one may begin. */
export function isReported({ runner }: Program): boolean {
  const view = runner.getState();
  return view.kind === 'ours' && view.run.report !== null;
}

/** Until the run has ended, or waits for more than a confirmation, which the user gives. */
export async function runToEnd(lab: WholeLab, program: Program): Promise<RunState> {
  const isOver = (): boolean => {
    const state = stateIn(program);
    const turn = getCurrentStep(state);
    if (state.phase === 'confirming' && turn) {
      program.runner.confirm(state.ticket, getConfirmationWord(turn.node, state.plan));
    }
    return ['ended', 'failed', 'paused'].includes(state.phase);
  };
  await lab.until(isOver, 'over');
  return stateIn(program);
}

/** The most API servers that are down at once from now on, as somebody sees it who asks each once a second. */
export function countDownServers({ runner }: WholeLab): { readonly max: number } {
  const down = { max: 0 };
  setInterval(() => {
    const world = runner.world();
    const away = world.nodes.filter((state) => state.node.role === 'controlplane' && !isApiServerServing(state, world));
    down.max = Math.max(down.max, away.length);
  }, 1000);
  return down;
}
