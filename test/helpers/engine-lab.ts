import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { onTestFinished, vi } from 'vitest';
import { resolveSettings } from '../../source/config/resolve.ts';
import type { Settings } from '../../source/config/settings.ts';
import type { ClusterSetup } from '../../source/program/cluster-setup.ts';
import { type Engine, startEngine, waitForAllNodesRead } from '../../source/program/engine.ts';
import { takeSnapshot } from '../../source/program/health/snapshot.ts';
import { createLocalTransport } from '../../source/program/transport.ts';
import { clusterReadTimeoutMs } from '../../source/program/whole-cluster.ts';
import { type ApiExtension, startKubernetesApi } from '../../source/simulator/kubernetes/kubernetes-api.ts';
import { createPracticeCluster, type Scenario } from '../../source/simulator/practice/practice.ts';
import { createActionReader, getPracticePaths, readScenario } from '../../source/simulator/practice/practice-folder.ts';
import type { DoctorOptions } from '../../source/state/doctor/doctor.ts';
import type { CallResult, RunnerCall } from '../../source/talosctl/runner.ts';
import { commandLinesFor } from './advice.ts';
import { simulatedRunner } from './simulated-runner.ts';
import { Clock } from './simulation/clock.ts';
import { Network } from './simulation/network.ts';
import { createProcess } from './simulation/process.ts';
// The engine loads these when it needs them, which would take real time.
import '../../source/kubernetes/apps/app-source.ts';
import '../../source/kubernetes/cluster/read-kubernetes.ts';
import '../../source/kubernetes/cluster/read-upgraders.ts';
import '../../source/kubernetes/apps/list-warnings.ts';
import '../../source/kubernetes/probes/job-targets.ts';
import '../../source/kubernetes/probes/readyz.ts';

/** Returns a response in place of talosctl's, or null to let the call through. */
type Interceptor = (call: RunnerCall) => CallResult | Promise<CallResult> | null;

/** The doctor's own two would start a real process, and read real files. */
export const withoutProcessesAndFiles: Partial<DoctorOptions> = {
  probe: async () => 'silent',
  readPlannedMachines: async () => [],
};

export const labStartTime = Date.UTC(2026, 11, 21, 12);

/** The live view's engine on a practice cluster with its Kubernetes API: in memory, in simulated time, without a screen. */
export async function openEngineLab(scenario: Partial<Scenario>) {
  const clock = new Clock(labStartTime, () => {});
  const network = new Network();
  vi.spyOn(Math, 'random').mockReturnValue(0.5);
  // The practice cluster paces its watches by CPU time. This makes it ten seconds.
  vi.spyOn(process, 'cpuUsage').mockReturnValue({ user: 100_000, system: 0 });
  const practice = createPracticeCluster({ scenario: { hasVaryingLoad: false, pace: 0.1, ...scenario } });
  const { directory } = practice;
  let apiInterceptor: ApiExtension = () => undefined;
  const interceptApi = (next: ApiExtension): void => {
    apiInterceptor = next;
  };
  const api = await startKubernetesApi(directory, (request, body) => apiInterceptor(request, body));
  const settings = await resolveSettings({
    environment: {},
    workingDirectory: directory,
    homeDirectory: directory,
    flags: { talosconfig: practice.talosconfigPath },
    practice: true,
  });
  const runner = simulatedRunner(readScenario(directory), {
    kubeconfig: () => readFileSync(getPracticePaths(directory).kubeconfig, 'utf8'),
    hasCheapLogs: true,
    readActions: createActionReader(directory),
  });
  let interceptor: Interceptor = () => null;
  const intercept = (next: Interceptor): void => {
    interceptor = next;
  };
  const run = (call: RunnerCall) => {
    const response = interceptor(call);
    return response ? Promise.resolve(response) : runner.run(call);
  };
  const owner = createProcess(clock, { pid: 1, file: 'test', args: [], cwd: directory, env: {}, descriptors: [] });
  const { connect } = network.createModules(owner).net as { connect(port: number): Duplex };
  const setup = {
    settings,
    stateFolder: directory,
    transport: {
      ...createLocalTransport(settings, { file: 'talosctl', leadingArguments: [], environment: {} }),
      // The engine opens a second runner for talosctl's version, and stopping that must not end the streams.
      open: (_) => ({ ...runner, run, stop: async () => {} }),
      dial: (to) => connect(Number(to.split(':').at(-1))),
      isPractice: true,
    },
    commandLines: commandLinesFor({ talosconfig: settings.talosconfig?.path ?? '', context: settings.context ?? '' }),
    settleAgain: async () => settings,
    beforeKubernetes: async () => {},
  } satisfies Partial<ClusterSetup>;
  const engines: Engine[] = [];
  /** Starts the engine of a view on the same cluster. */
  function openEngine(stateFolder = directory, changed: Partial<Settings> = {}): Engine {
    const opened = startEngine({
      ...setup,
      settings: { ...settings, ...changed },
      stateFolder,
      keepUpdated: true,
      showsHealth: true,
    });
    engines.push(opened);
    return opened;
  }
  /** Reads what `health`, `--once` and `--json` read, on a computer that has never seen the cluster. */
  async function readSnapshot(changed: Partial<Settings> = {}) {
    const own = { ...setup, settings: { ...settings, ...changed }, stateFolder: join(directory, 'snapshot') };
    const opened = startEngine({ ...own, keepUpdated: false, showsHealth: true });
    await clock.wait(waitForAllNodesRead(opened, clusterReadTimeoutMs));
    const state = await clock.wait(takeSnapshot(opened, own as unknown as ClusterSetup, withoutProcessesAndFiles));
    // It writes a file, which the simulated clock cannot wait for.
    await opened.stop();
    return state;
  }
  const engine = openEngine();
  onTestFinished(async () => {
    for (const opened of engines) await clock.wait(opened.stop());
    await runner.stop();
    api.stop();
    network.stop();
    practice.remove();
    clock.stop();
    vi.restoreAllMocks();
  });
  const stopView = () => clock.wait(engine.stop());
  const pass = (ms: number) => clock.wait(new Promise((resolve) => setTimeout(resolve, ms)));
  return { engine, openEngine, setup, practice, pass, runner, intercept, interceptApi, readSnapshot, stopView };
}
