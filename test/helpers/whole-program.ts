import { Console } from 'node:console';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { ClientRequest } from 'node:http';
import path from 'node:path';
import { PassThrough, Writable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import chalk from 'chalk';
import { onTestFinished, vi } from 'vitest';
import { showClusters } from '../../source/commands/view/show-clusters.ts';
import * as viewSources from '../../source/commands/view/sources.ts';
import type { ViewTerminal } from '../../source/commands/view/terminal.ts';
import { resolveSettings } from '../../source/config/resolve.ts';
import type { ClusterSetup } from '../../source/program/cluster-setup.ts';
import type { FirstPage, ProgramOptions } from '../../source/program/program-options.ts';
import { getTalosIdentity, type Transport } from '../../source/program/transport.ts';
import { buildKubeconfig, startHttpServer } from '../../source/simulator/kubernetes-api.ts';
import { createHomelabScenario, createPracticeCluster, type Fault } from '../../source/simulator/practice.ts';
import { seededRandom } from '../../source/simulator/seeded-random.ts';
import { stepSupervisorApi } from '../../source/state/run/run-tools.ts';
import type { RunnerCall } from '../../source/talosctl/runner.ts';
import type { Shutdown } from '../../source/terminal/shutdown.ts';
import * as runHooks from '../../source/ui/run/use-run.ts';
import { createWorld, exited } from '../state/run/step-world.ts';
import { finishFileWork } from './finish-file-work.ts';
import { type SimulatedRunner, simulatedRunner } from './simulated-runner.ts';

export interface StartedCall extends Pick<RunnerCall, 'command' | 'endpoint' | 'nodes'> {
  /** A step changes a node, and runs under a supervisor. */
  readonly kind: 'call' | 'stream' | 'step';
}

/** @returns a function to call when talosctl has ended */
type CallListener = (call: StartedCall) => () => void;

const keyIntervalMs = 250;
const ignore = (): void => {};
const refuse = (): never => {
  throw new Error('not simulated');
};

/** A slow terminal, because drawing takes most of the real time. */
function createTerminal() {
  let frame = '';
  const stdin = Object.assign(new PassThrough(), { isTTY: true, setRawMode: ignore, ref: ignore, unref: ignore });
  const screen = new Writable({
    write(bytes, _, done) {
      if (bytes.includes('\n')) frame = String(bytes);
      done();
    },
  });
  const stdout = Object.assign(screen, { isTTY: true, columns: 140, rows: 40 });
  const terminal = { stdin, stdout, paintIntervalMs: () => 5000, listenToMouse: ignore, listenToFocus: ignore };
  const output = { isDrained: () => true, onceDrained: queueMicrotask };
  const viewTerminal = { terminal, output, colours: false } as unknown as ViewTerminal;
  return { viewTerminal, stdin, text: () => stripVTControlCharacters(frame) };
}

/** The screen's clock would draw a frame every second, which takes most of a test's time. */
function slowDownTicks() {
  const { useNow } = runHooks;
  return vi.spyOn(runHooks, 'useNow').mockImplementation((screen, isTicking) => {
    const coarse = useNow(screen, false);
    return isTicking ? screen.now() : coarse;
  });
}

/** The clock stands still while files, modules and the Kubernetes API are read, as these take real time. */
function createClock() {
  let requests = 0;
  const onRequest = (message: unknown): void => {
    requests++;
    const { request } = message as { request: ClientRequest };
    const { promise, resolve } = Promise.withResolvers();
    // A watch stays open while time passes.
    if (request.path.includes('watch=')) request.once('response', resolve);
    request.once('close', resolve);
    void promise.then(() => requests--);
  };
  subscribe('http.client.request.start', onRequest);
  let mayImport = true;
  async function settle(): Promise<void> {
    do {
      await finishFileWork();
      if (!mayImport) continue;
      mayImport = false;
      await vi.dynamicImportSettled();
      await finishFileWork();
    } while (requests > 0);
  }
  return {
    stop: () => unsubscribe('http.client.request.start', onRequest),
    /** Looking for imports after every timer would be slow. They follow a key or a response. */
    expectImports(): void {
      mayImport = true;
    },
    async pass(ms: number): Promise<void> {
      let isOver = false;
      setTimeout(() => {
        isOver = true;
      }, ms);
      for (await settle(); !isOver; await settle()) vi.advanceTimersToNextTimer();
    },
  };
}

/** Runs the steps of a run in this process. @returns a function that restores the real supervisor */
function simulateSteps(runner: SimulatedRunner, onCall: CallListener): () => void {
  const real = { ...stepSupervisorApi };
  const world = createWorld([]);
  world.play = (step) => {
    const argv = step.command.arguments;
    const onEnd = onCall({ kind: 'step', command: argv.slice(0, -4), endpoint: argv.at(-3) ?? '', nodes: [step.node] });
    const print = (text: string): void => {
      step.output += text;
    };
    void runner
      .supervise(argv, step.input, print)
      .catch(() => 1)
      .then((code) => {
        step.state = exited(code);
        onEnd();
      });
  };
  Object.assign(stepSupervisorApi, world.steps);
  return () => Object.assign(stepSupervisorApi, real);
}

async function createSetup(runner: SimulatedRunner, onCall: CallListener): Promise<ClusterSetup> {
  const { directory, talosconfigPath, remove } = createPracticeCluster({ scenario: runner.world().scenario });
  const host = { environment: {}, workingDirectory: directory, homeDirectory: directory };
  const defaults = await resolveSettings({ ...host, flags: { talosconfig: talosconfigPath }, practice: true });
  const { role, certificateExpiresAt } = runner.world().scenario;
  const settings = { ...defaults, roles: [role], certificateNotAfter: certificateExpiresAt };
  const transport: Transport = {
    file: 'talosctl',
    identity: getTalosIdentity(settings),
    open: () => ({
      run: (call) => runner.run(call).finally(onCall({ ...call, kind: 'call' })),
      follow: (call) => runner.follow(call).finally(onCall({ ...call, kind: 'stream' })),
      stop: async () => {},
    }),
    step: (file, command, { endpoint, nodes }) => ({
      file,
      arguments: [...command, '-e', endpoint ?? '', '-n', nodes.join()],
      environment: {},
    }),
    dial: null,
    link: null,
    isPractice: true,
  };
  return {
    settings,
    typedNames: new Map(),
    transport,
    program: { file: 'false', leadingArguments: [], environment: {} },
    openLink: null,
    ownTalosconfig: talosconfigPath,
    settleAgain: async () => settings,
    beforeKubernetes: async () => {},
    // This marks a practice cluster, for which nothing is downloaded.
    faults: { wereGiven: true, list: () => [], toggle: refuse },
    stateFolder: path.join(directory, 'state'),
    practiceFingerprint: null,
    practiceConfiguration: path.join(directory, 'configuration'),
    practiceFactory: refuse,
    reopen: refuse,
    others: { resolve: refuse, open: refuse },
    leave: ignore,
    remove,
  };
}

interface WholeProgramOptions {
  readonly faults: readonly Fault[];
  readonly first: FirstPage | null;
  readonly onCall: CallListener;
  /** Another seed starts at another hour, so that other health checks time out. */
  readonly seed?: number;
}

export type WholeProgram = Awaited<ReturnType<typeof openWholeProgram>>;

/** Opens the live view and its screen on three control planes, with default settings and in simulated time. */
export async function openWholeProgram({ faults, first, onCall, seed = 2 }: WholeProgramOptions) {
  // React keeps the timers that it finds when it is loaded.
  await import('../../source/commands/view/screen.ts');
  const colourLevel = chalk.level;
  // Ink needs this class, which the console of the tests lacks.
  Object.assign(console, { Console });
  vi.useFakeTimers({ now: Date.UTC(2026, 11, 21, 12 + seed) });
  const scenario = { ...createHomelabScenario(Date.now(), 'v1.13.2'), faults };
  const token = 'practice';
  const kubeconfig = (): string => buildKubeconfig(scenario.clusterName, api.url, token);
  const runner = simulatedRunner(scenario, { writesFiles: true, kubeconfig });
  const api = await startHttpServer(() => ({ world: runner.world(), token, record: runner.record }), null);
  const { pass, stop, expectImports } = createClock();
  const setup = await createSetup(runner, (call) => {
    const onEnd = onCall(call);
    return () => {
      expectImports();
      onEnd();
    };
  });
  const restoreSteps = simulateSteps(runner, onCall);
  const { viewTerminal, stdin, text } = createTerminal();
  const opening = vi.spyOn(viewSources, 'openPageSources');
  const ticking = slowDownTicks();
  // The polls have a random jitter.
  const random = vi.spyOn(Math, 'random').mockImplementation(() => seededRandom(Date.now()) / 2 ** 32);
  const cleanUps: (() => unknown)[] = [];
  const shutdown: Shutdown = {
    onCleanUp: (_, run) => cleanUps.unshift(run),
    startScope: () => refuse,
    listen: ignore,
    begin(cause) {
      throw new Error('the program ended', { cause });
    },
    withInterruptsIgnored: (run) => run(),
  };

  async function until(isSo: () => boolean, what: string, maxMs = 1_200_000): Promise<void> {
    for (const end = Date.now() + maxMs; !isSo(); await pass(1000)) {
      if (Date.now() > end) throw new Error(`never ${what}:\n${text()}`);
      expectImports();
    }
  }

  onTestFinished(async () => {
    const closed = Promise.all([...cleanUps.map((run) => run()), runner.stop()]);
    await pass(10_000);
    await closed;
    for (const undo of [stop, api.stop, restoreSteps, vi.useRealTimers, setup.remove]) undo();
    for (const spy of [opening, ticking, random]) spy.mockRestore();
    chalk.level = colourLevel;
  });
  const program = { flags: {} } as ProgramOptions;
  void showClusters(
    { setup, prefetch: null, first, picture: 'none', warnings: [] },
    { program, viewTerminal, shutdown },
  );
  while (!opening.mock.lastCall) await finishFileWork();
  const [engine, , { upgrade }] = opening.mock.lastCall;
  async function press(keys: string): Promise<void> {
    for (const key of keys) {
      stdin.write(key);
      expectImports();
      await pass(keyIntervalMs);
    }
  }
  return { runner, setup, engine, upgrade, text, press, pass, until };
}
