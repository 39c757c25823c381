import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { formatUnboundStep } from '../../source/domain/advice/actions.ts';
import type { KubernetesReport, RecordedHistory } from '../../source/domain/preflight/survey.ts';
import { initRunState } from '../../source/domain/run/machine/state-machine.ts';
import { buildUpgradeRunPlan } from '../../source/domain/run/plan-run.ts';
import type { RunPlanNode, RunState } from '../../source/domain/run/types.ts';
import { buildUpgradePlan } from '../../source/domain/upgrade/make-plan.ts';
import type { GateOptions, GateResult } from '../../source/run-step/run-gate.ts';
import { isApiServerServing } from '../../source/simulator/machine/static-pods.ts';
import {
  type ConfigPreparer,
  type ConfigPreparerOptions,
  createConfigPreparer,
} from '../../source/state/apply/new-configurations.ts';
import { initialDoctorState } from '../../source/state/doctor/doctor.ts';
import { buildPlanInput } from '../../source/state/preflight/plan-input.ts';
import { createSurveyReader, type SurveyReader } from '../../source/state/preflight/survey.ts';
import { createSurveyStore, type SurveyStore } from '../../source/state/preflight/survey-store.ts';
import type { EffectHandlers, HandlerOptions } from '../../source/state/run/effect-handlers.ts';
import { createEffectHandlers } from '../../source/state/run/handlers/create-handlers.ts';
import { createControlPlaneReader } from '../../source/state/upgrade-k8s/control-plane-reader.ts';
import { createTalosClient } from '../../source/talosctl/client.ts';
import type { CallResult, RunnerCall } from '../../source/talosctl/runner.ts';
import { createAddresses } from './addresses.ts';
import { toAccess } from './api-access.ts';
import { callText } from './fake-runner.ts';
import { type FeedLab, startLab } from './feed-lab.ts';
import { finishFileWork } from './finish-file-work.ts';
import { openGate } from './gate.ts';
import { noMoves } from './moves.ts';
import { releases } from './releases.ts';
import { choices } from './upgrade.ts';
import { workloadReading } from './workloads.ts';

/** The clock of the test goes on, and files are read and written meanwhile, until it has settled. */
export async function passUntil<T>(work: Promise<T>, stepMs = 100, longestMs = 1_200_000): Promise<T> {
  let isOver = false;
  const over = (): void => {
    isOver = true;
  };
  work.then(over, over);
  for (let passed = 0; !isOver; passed += stepMs) {
    if (passed > longestMs) throw new Error('it never ends');
    await vi.advanceTimersByTimeAsync(stepMs);
    await finishFileWork();
  }
  return work;
}

export interface HandlerLab extends FeedLab {
  readonly handlers: EffectHandlers;
  readonly survey: SurveyReader;
  readonly surveyStore: SurveyStore;
  readonly folder: string;
  /** What was told while something was done. */
  readonly told: string[];
  readonly notify: (words: string, until?: number) => void;
  readonly notes: Parameters<HandlerOptions['note']>[0][];
  readonly setCordon: ReturnType<typeof vi.fn<HandlerOptions['setCordon']>>;
  readonly gateCalls: {
    readonly at: number;
    readonly command: readonly string[];
    readonly options: GateOptions;
  }[];
  /** What the gate command does at its next tries; 0 when there is nothing more. */
  readonly gateEnds: GateResult[];
  /** Calls made through the hands and the survey, as `callText` has them, with their time limits. */
  readonly calls: { readonly text: string; readonly timeoutMs: number }[];
  /** Takes the place of single answers. */
  intercept: (call: RunnerCall) => Promise<CallResult> | undefined;
  /** A run of the three nodes, before anything was done. */
  begin(changes?: Partial<RunState['plan']>): RunState;
  stop(): void;
}

const report: KubernetesReport = {
  nodes: ['ryzen', 'intel', 'm1mac'].map((name) => ({ name, cordoned: false, ready: true })),
  evictable: {},
  blocked: [],
};

/** A cluster in which Kubernetes reports nothing. */
const quietApps: HandlerOptions['apps'] = {
  expire: () => {},
  findPod: () => undefined,
  listen(listener) {
    listener.onCurrent(Date.now());
    return () => {};
  },
};

export function nodeNamed({ plan }: RunState, name: string): RunPlanNode {
  const node = plan.nodes.find((one) => one.name === name);
  if (!node) throw new Error(`no ${name}`);
  return node;
}

/** What one talos-tui has: another one, opened after it was killed, remembers nothing of it. */
export interface OpenHandlers {
  readonly handlers: EffectHandlers;
  readonly survey: SurveyReader;
  readonly surveyStore: SurveyStore;
  readonly configurations: ConfigPreparer;
}

/** @param options - what takes the place of the usual: e.g. the client, or who reads Kubernetes */
export function openHandlers(
  { store, feed, runner, client: shared }: FeedLab,
  folder: string,
  options: Partial<HandlerOptions> &
    Partial<Pick<ConfigPreparerOptions, 'editedText'>> & { readPast?: () => RecordedHistory } = {},
): OpenHandlers {
  const { readKubernetes = async () => report, client = shared } = options;
  const { releases: table = releases } = options;
  const surveyStore = createSurveyStore([{ path: 'talosctl', minor: null }]);
  const askPractice: HandlerOptions['requestReadyz'] = async (_, { host }) => {
    const world = runner.world();
    const own = world.byName.get(host);
    const isReached = own && !world.faults.some(({ name }) => name === 'api-down');
    return isReached && isApiServerServing(own, world)
      ? { kind: 'serving' }
      : { kind: 'silent', problem: 'no response' };
  };
  const { requestReadyz = askPractice } = options;
  const survey: SurveyReader = createSurveyReader({
    readApiServers: (signal) => planes.readServers(signal),
    ...(options.readPast && { readPast: options.readPast }),
    survey: surveyStore,
    cluster: store,
    client,
    channel: feed,
    readProgramVersion: async () => ({ value: `v${runner.world().scenario.talosctlVersion}` }),
    readKubernetes,
  });
  const planes = createControlPlaneReader({ cluster: store, client, feed, survey, requestReadyz, now: Date.now });
  const configurations = createConfigPreparer(
    {
      checkText: async () => null,
      cluster: store,
      surveyStore,
      client,
      channel: feed,
      publicKeyOf: () => null,
      releases: table,
      readFolder: async () => ({ kind: 'none' }),
      editedText: options.editedText ?? (async () => ({ kind: 'blocked', reason: 'nothing was edited', remedy: null })),
    },
    formatUnboundStep,
  );
  const handlers = createEffectHandlers({
    configurations,
    cluster: store,
    apps: quietApps,
    locateFields: async () => {},
    validateForTarget: async () => {},
    openDoctor: () => ({ store: createStore(() => initialDoctorState), read: async () => {} }),
    feed,
    client,
    survey,
    surveyStore,
    releases: table,
    snapshotsFolder: path.join(folder, 'snapshots'),
    supportFolder: path.join(folder, 'support'),
    talosconfig: '/home/me/.talos/config',
    setCordon: async () => {},
    evictPods: async () => [],
    readKubernetes,
    moves: noMoves,
    listNamespaces: async () => [],
    listDetaching: async () => [],
    readStorage: async () =>
      (await readKubernetes(toAccess('', { signal: new AbortController().signal, timeoutMs: 0 }))).storage ?? [],
    readWorkloads: async () => workloadReading(),
    changeGate: openGate(),
    readCordons: async () => [],
    readUpgraders: async () => [],
    patienceMs: 300_000,
    steadyMs: 30_000,
    requestReadyz,
    note: () => {},
    now: Date.now,
    ...options,
  });
  return { handlers, survey, surveyStore, configurations };
}

/** The hands on the practice cluster of three control planes, on the test's clock: all was read once. */
export async function startHandlerLab(
  options: Partial<HandlerOptions> = {},
  odd = createAddresses(),
): Promise<HandlerLab> {
  const feedLab = startLab({ addresses: odd });
  await vi.advanceTimersByTimeAsync(5000);
  const folder = mkdtempSync(path.join(tmpdir(), 'hands-'));
  const calls: HandlerLab['calls'] = [];
  const client = createTalosClient({
    ...feedLab.runner,
    run(call) {
      calls.push({ text: callText(call), timeoutMs: call.timeoutMs });
      return lab.intercept(call) ?? feedLab.runner.run(call);
    },
  });
  const setCordon = vi.fn<HandlerOptions['setCordon']>(async () => {});
  const { handlers, survey, surveyStore } = openHandlers(feedLab, folder, {
    client,
    setCordon,
    note: (entry) => void lab.notes.push(entry),
    runGate: async (command, gateOptions) => {
      lab.gateCalls.push({ at: Date.now(), command, options: gateOptions });
      return lab.gateEnds.shift() ?? { kind: 'code', code: 0, signal: null, lastOutput: '' };
    },
    ...options,
  });
  const lab: HandlerLab = {
    ...feedLab,
    handlers,
    survey,
    surveyStore,
    folder,
    told: [],
    notify: (words) => void lab.told.push(words),
    notes: [],
    setCordon,
    gateCalls: [],
    gateEnds: [],
    calls,
    intercept: () => undefined,
    begin(changes = {}) {
      const input = buildPlanInput(feedLab.state(), surveyStore.getState(), choices, releases, Date.now());
      const made = buildUpgradePlan(input);
      const plan = buildUpgradeRunPlan(made, input, { soak: 0, gateCommand: null, gateRetries: 2 });
      if (!plan) throw new Error(`no run: ${made.verdict}`);
      return initRunState({ ...plan, ...changes }).state;
    },
    stop() {
      survey.stop();
      feedLab.feed.stop();
    },
  };
  onTestFinished(() => {
    lab.stop();
    rmSync(folder, { recursive: true });
  });
  survey.start();
  await passUntil(survey.whenComplete());
  calls.splice(0);
  return lab;
}
