import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { RunEvent } from '../../source/domain/run/types.ts';
import { type SimulatedKubernetesApi, startKubernetesApi } from '../../source/simulator/kubernetes/kubernetes-api.ts';
import {
  createHomelabScenario,
  createPracticeCluster,
  type PracticeCluster,
  parseFault,
  type Scenario,
} from '../../source/simulator/practice/practice.ts';
import { createActionReader } from '../../source/simulator/practice/practice-folder.ts';
import { parseJournal, type RunRecord } from '../../source/state/run/journal.ts';
import { computer } from './computer.ts';
import { realTimePoll } from './lab.ts';
import { cleanUp, type Ended, openProgram, runProgram } from './program.ts';
import type { Terminal, TerminalOptions } from './pty.ts';
import { openSandbox, type Sandbox } from './sandbox.ts';
import { isSimulated } from './simulation/computer.ts';
import { installSimulator, type TalosctlProgram } from './talosctl-programs.ts';

/** A practice cluster that belongs to the test: it survives the death of the program, and is upgraded for real. */
export interface RunPractice {
  readonly practice: PracticeCluster;
  readonly sandbox: Sandbox;
  readonly talosctl: TalosctlProgram;
  /** Where the program keeps journals, steps, reports, locks and snapshots. */
  readonly stateFolder: string;
  /** Sets faults as typed: `upgrade-hangs:m1mac`. */
  fault(...names: string[]): void;
  /** talos-tui with its own arguments in a terminal of 120×40. */
  open(args: readonly string[], options?: Omit<TerminalOptions, 'args' | 'command' | 'cwd'>): Terminal;
  /** The same to its end, without a terminal. */
  run(...args: string[]): Promise<Ended>;
  /** Names of the journals, the oldest first. */
  journals(): readonly string[];
  /** What the newest journal says; null while there is none, or nothing whole in it. */
  journal(): RunRecord | null;
  /** The types of its events, in order. */
  events(): readonly RunEvent['type'][];
  /** How often the node was upgraded, by what was installed on it; none: it is not in it. */
  installs(): Readonly<Record<string, number>>;
  /** How often `talosctl upgrade` was started for the node, whatever came of it. */
  upgradeCalls(): Readonly<Record<string, number>>;
  /** The pids of the supervisors of its steps that run. */
  supervisors(): readonly number[];
  /** The pids of the calls of talosctl that run and change something. */
  mutating(): readonly number[];
}

export interface RunPracticeOptions {
  readonly faults?: readonly string[];
  readonly scenario?: Partial<Scenario>;
  /** The default is 1.13.3, which cannot install without rebooting. */
  readonly talosctl?: Scenario['talosctlVersion'];
  /** How long upgrades take: 1 is two minutes a node. The default is a tenth of that. */
  readonly pace?: number;
  /** The run waits after each node for as long as a user's does. */
  readonly hasDefaultWaits?: true;
  /** What config.json says. */
  readonly config?: Readonly<Record<string, unknown>>;
}

interface Opened extends RunPractice {
  readonly api: SimulatedKubernetesApi;
}

const opened: Opened[] = [];

/** A test in real time gets short waits through config.json, as a user would. */
const shortWaits = { poll: realTimePoll, upgrade: { steadyTime: 0, podWatchTime: 0 } };
/** Simulated time costs CPU time too. */
const simulatedWaits = { upgrade: { steadyTime: 10, podWatchTime: 30 } };
const size = { columns: 120, rows: 40 };

export async function openRunPractice(options: RunPracticeOptions = {}): Promise<RunPractice> {
  const { faults = [], pace = 0.1, config = {} } = options;
  const sandbox = openSandbox();
  const scenario = {
    ...createHomelabScenario(Date.now()),
    hasVaryingLoad: false,
    ...options.scenario,
    ...(options.talosctl && { talosctlVersion: options.talosctl }),
    pace,
  };
  const practice = createPracticeCluster({ faults: faults.map(parseFault), scenario });
  const api = await startKubernetesApi(practice.directory);
  const talosctl = installSimulator(sandbox, practice.directory);
  const waits = isSimulated() ? simulatedWaits : shortWaits;
  const upgrade = { ...waits.upgrade, ...(config.upgrade as object) };
  sandbox.configure(options.hasDefaultWaits ? config : { ...waits, ...config, upgrade });
  const places = ['--talosconfig', practice.talosconfigPath, '--talosctl', talosctl.path];
  const stateFolder = join(sandbox.environment.XDG_STATE_HOME ?? '', 'talos-tui');
  const lab: Opened = {
    practice,
    sandbox,
    talosctl,
    stateFolder,
    api,
    fault: (...names) => {
      for (const name of names) practice.applyFault(parseFault(name));
    },
    open: (args, terminal = {}) => openProgram(sandbox, [...args, ...places], { ...size, ...terminal }),
    run: (...args) => runProgram(sandbox, [...args, ...places]),
    ...journalOf(join(stateFolder, 'runs')),
    ...upgradesOf(practice, talosctl),
    supervisors: () =>
      computer.findProcesses(
        ([, program = '', folder = '']) =>
          /\/supervise(-step)?\.[jt]s$/.test(program) && folder.startsWith(stateFolder),
      ),
    mutating: () =>
      computer.findProcesses(
        (words) => words.slice(0, 2).some((one) => one.startsWith(talosctl.path)) && words.some(isMutating),
      ),
  };
  opened.push(lab);
  return lab;
}

function journalOf(folder: string): Pick<RunPractice, 'journals' | 'journal' | 'events'> {
  const journals = () =>
    existsSync(folder)
      ? readdirSync(folder)
          .filter((name) => name.endsWith('.jsonl'))
          .sort()
      : [];
  // Tests ask a hundred times a second: what was read holds until a line is added.
  let last: { readonly name: string; readonly bytes: number; readonly record: RunRecord | null } | null = null;
  const journal = () => {
    const name = journals().at(-1);
    if (name === undefined) return null;
    const path = join(folder, name);
    if (last?.name === name && last.bytes === statSync(path).size) return last.record;
    const text = readFileSync(path);
    last = { name, bytes: text.length, record: parseJournal(name, text) };
    return last.record;
  };
  return { journals, journal, events: () => journal()?.entries.map(({ event }) => event.type) ?? [] };
}

function upgradesOf(
  practice: PracticeCluster,
  talosctl: TalosctlProgram,
): Pick<RunPractice, 'installs' | 'upgradeCalls'> {
  const read = createActionReader(practice.directory);
  return {
    // Taking back what was installed is no installation.
    installs: () =>
      counted(read().flatMap((action) => ('install' in action && action.install !== null ? action.node : []))),
    upgradeCalls: () =>
      counted(
        talosctl.calls().flatMap((call) => (/(^| )upgrade /.test(call) ? (/ -n (\S+)/.exec(call)?.[1] ?? []) : [])),
      ),
  };
}

function counted(names: readonly string[]): Readonly<Record<string, number>> {
  return Object.fromEntries([...new Set(names)].map((name) => [name, names.filter((one) => one === name).length]));
}

const isMutating = (word: string): boolean =>
  ['upgrade', 'reboot', 'rollback', 'shutdown', 'reset', 'apply-config', 'upgrade-k8s'].includes(word);

/** kill -9; one that has ended by itself is passed over. */
export function killAll(pids: readonly number[]): void {
  for (const pid of pids) computer.kill(pid, 'SIGKILL');
}

/** For `afterEach`: ends the programs, their supervisors and all that these have started, and removes the folders. */
export async function closeRunPractices(): Promise<void> {
  const closed = opened.splice(0);
  for (const lab of closed) {
    killAll(lab.supervisors());
    lab.talosctl.endAll();
    lab.api.stop();
  }
  await cleanUp();
  for (const { practice } of closed) practice.remove();
}
