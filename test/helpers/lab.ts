import { type SimulatedKubernetesApi, startKubernetesApi } from '../../source/simulator/kubernetes/kubernetes-api.ts';
import type { Scenario } from '../../source/simulator/practice/practice.ts';
import { createPracticeCluster, type PracticeCluster, parseFault } from '../../source/simulator/practice/practice.ts';
import { appendAction } from '../../source/simulator/practice/practice-folder.ts';
import { cleanUp, type Ended, openProgram, runProgram } from './program.ts';
import type { Terminal, TerminalOptions } from './pty.ts';
import { openSandbox, type Sandbox } from './sandbox.ts';
import { isSimulated } from './simulation/computer.ts';
import { installSimulator, type TalosctlProgram } from './talosctl-programs.ts';

/** talos-tui on a practice cluster of the test's own: its folder, faults and calls are known. */
export interface Lab {
  readonly sandbox: Sandbox;
  readonly practice: PracticeCluster;
  readonly talosctl: TalosctlProgram;
  /** Sets faults as typed: `node-down:m1mac`. */
  fault(...names: string[]): void;
  /** The live view in a terminal. */
  view(options?: LabView): Terminal;
  /** One run without a terminal. */
  run(...args: string[]): Promise<Ended>;
}

export interface LabView extends Omit<TerminalOptions, 'args' | 'command' | 'cwd'> {
  readonly args?: readonly string[];
}

export interface LabOptions {
  readonly faults?: readonly string[];
  readonly scenario?: Partial<Scenario>;
  /** The default is 1.13.3, which cannot install without rebooting. */
  readonly talosctl?: Scenario['talosctlVersion'];
  /** Seconds, as in config.json. */
  readonly poll?: Readonly<Record<string, number>>;
}

/** In seconds, for a test in real time. It sees a change soon, and a slow answer on a busy computer is no lost node. */
export const realTimePoll = { machineStatus: 5, services: 15, kubernetes: 5, etcd: 10, probeTimeout: 30 };

const labs: Lab[] = [];
const apis: SimulatedKubernetesApi[] = [];

export function openLab({
  faults = [],
  scenario = {},
  talosctl: talosctlVersion,
  poll = isSimulated() ? {} : realTimePoll,
}: LabOptions = {}): Lab {
  const sandbox = openSandbox();
  const practice = createPracticeCluster({
    faults: faults.map(parseFault),
    scenario: { ...scenario, ...(talosctlVersion && { talosctlVersion }) },
  });
  const talosctl = installSimulator(sandbox, practice.directory);
  sandbox.configure({ poll, talosconfig: practice.talosconfigPath, talosctl: { path: talosctl.path } });
  const lab: Lab = {
    sandbox,
    practice,
    talosctl,
    fault: (...names) => {
      for (const name of names) practice.applyFault(parseFault(name));
    },
    view: ({ args = [], ...options } = {}) => openProgram(sandbox, args, options),
    run: (...args) => runProgram(sandbox, args),
  };
  labs.push(lab);
  return lab;
}

/** A cluster is healthy only with a Kubernetes API, which this lab serves. */
export async function openLabWithKubernetes(options: LabOptions = {}): Promise<Lab> {
  const lab = openLab(options);
  apis.push(await startKubernetesApi(lab.practice.directory));
  return lab;
}

/** A reboot of the node with this address, each part of which lasts until the next one begins. */
export const rebootOf = ({ practice, fault }: Lab, node: string) => ({
  /** It is told to. */
  begins: () => appendAction(practice.directory, { at: Date.now(), node, descent: 'reboot', off: null }),
  goesAway: () => fault(`node-down:${node}`),
  /** It has booted. */
  isBack() {
    fault(`booting:${node}`);
    for (const name of ['node-down', 'rebooting', 'booting'] as const) practice.clearFaults({ name, node });
  },
});

/** For `afterEach`. */
export async function closeLabs(): Promise<void> {
  const closed = labs.splice(0);
  for (const { talosctl } of closed) talosctl.endAll();
  await cleanUp();
  for (const api of apis.splice(0)) api.stop();
  for (const { practice } of closed) practice.remove();
}
