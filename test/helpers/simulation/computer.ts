import { practiceFolderEnvName } from '../../../source/simulator/practice/practice-folder.ts';
import { seededRandom } from '../../../source/simulator/seeded-random.ts';
import { switchComputer } from '../computer.ts';
import type { Sandbox } from '../sandbox.ts';
import { spawnChild } from './child-process.ts';
import { runNode } from './node.ts';
import { createProcess, type Program } from './process.ts';
import { type SleepingSystem, System } from './system.ts';
import { practiceTalosctl } from './talosctl.ts';
import { openPty } from './terminal.ts';

/** Every scenario starts at this time. */
export const scenarioStart = Date.UTC(2026, 11, 21, 12);

let current: System | null = null;

export const isSimulated = (): boolean => current !== null;

/** Runs all programs of the test on a new simulated computer. @returns a function that ends it */
export function startSimulation(): () => void {
  const system = new System(scenarioStart);
  const { clock, processes, programs } = system;
  programs.set(process.execPath, (owner) => {
    const [script = '', ...args] = owner.args;
    const isPracticeCall = script.endsWith('/simulated-talosctl.js') && args[0] !== 'serve';
    // A call of --demo's talosctl with a process of its own may use descriptors by their path.
    if (isPracticeCall) return practiceTalosctl(owner.env[practiceFolderEnvName] ?? '')({ ...owner, args });
    return runNode(system, owner);
  });
  const test = createProcess(clock, { pid: 1, file: 'test', args: [], cwd: process.cwd(), env: {}, descriptors: [] });
  const { random } = Math;
  const { cpuUsage } = process;
  let draws = 0;
  // Polls have a random jitter, and the practice cluster paces its watches by CPU time.
  Math.random = () => seededRandom(draws++) / 2 ** 32;
  process.cpuUsage = () => ({ user: 0, system: 0 });
  current = system;
  switchComputer({
    patienceMs: 20 * 60_000,
    spawn: ({ command, args, ...options }) =>
      spawnChild(system, test, command, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] }),
    openPty: (launch, columns, rows) => openPty(system, launch, columns, rows),
    wait: (work) => system.wait(work),
    kill: (pid, signal) => void system.kill(pid, signal),
    isRunning: (pid) => processes.has(pid),
    findProcesses: (isMeant) =>
      [...processes.values()].filter(({ file, args }) => isMeant([file, ...args])).map(({ pid }) => pid),
  });
  return () => {
    system.stop();
    current = null;
    switchComputer(null);
    Math.random = random;
    process.cpuUsage = cpuUsage;
  };
}

/**
 * From now on, all programs stand still for this long. The test and its practice cluster go on.
 * @param only - the sandbox whose programs sleep, if the others stand for other computers
 */
export function suspendComputer(ms: number, on: SleepingSystem, only?: Sandbox): void {
  if (!current) throw new Error('only a simulated computer can sleep');
  current.suspend(ms, on, ({ env }) => !only || env.HOME === only.environment.HOME);
}

/** Puts a program into the sandbox's PATH. @returns its path */
export function installProgram(sandbox: Sandbox, name: string, program: Program): string {
  if (!current) throw new Error('only a scenario can have a simulated program');
  const file = sandbox.put(`bin/${name}`, '', 0o755);
  current.programs.set(file, program);
  return file;
}
