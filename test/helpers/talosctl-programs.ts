import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import process from 'node:process';
import { practiceFolderEnvName } from '../../source/simulator/practice-folder.ts';
import { answerQuickly, fromPractice, fromRecordings, quickProgram } from './quick-answers.ts';
import type { Sandbox } from './sandbox.ts';

/** A program named `talosctl` in a sandbox's PATH. */
export interface TalosctlProgram {
  readonly path: string;
  /** The command lines of all calls so far. */
  readonly calls: () => readonly string[];
  /** The pids of all calls so far. A served read has the pid of its server. */
  readonly pids: () => readonly number[];
  /** From now on, calls of this command (its first word, or two) begin and wait, whatever time passes elsewhere. Served reads do not. @returns lets them go on */
  readonly hold: (command: string) => () => void;
  /** Ends the calls that still run, were talos-tui killed. */
  readonly endAll: () => void;
}

export type InstalledProgram = { readonly log: string } & ({ readonly place: string } | { readonly folder: string });
export const installedPrograms = new Map<string, InstalledProgram>();

/** Answers with the recordings of `VERSION/SCENARIO`. */
export function installReplay(sandbox: Sandbox, place: string): TalosctlProgram {
  const log = join(sandbox.binaries, 'calls');
  const portFile = join(sandbox.binaries, 'port');
  const script = sandbox.put('bin/talosctl.cjs', nodeProgram('replay', 'TALOS_TUI_REPLAY', place));
  const path = sandbox.put(
    'bin/talosctl',
    quickProgram(log, portFile, `exec '${process.execPath}' '${script}'`),
    0o755,
  );
  installedPrograms.set(path, { log, place });
  return program(path, log, answerQuickly(fromRecordings(place), portFile).stop);
}

/** The practice cluster's talosctl, on the practice folder given. */
export function installSimulator(sandbox: Sandbox, practiceFolder: string): TalosctlProgram {
  const log = join(sandbox.binaries, 'calls');
  const portFile = join(sandbox.binaries, 'port');
  const script = sandbox.put(
    'bin/talosctl.cjs',
    recordServedCalls(log) + nodeProgram('simulator', practiceFolderEnvName, practiceFolder),
  );
  const executable = process.env.TALOS_TUI_COMMAND?.split(' ').at(-1);
  // On a machine without Node, the executable has the simulator in it. It goes by the name of talosctl, as the script does.
  const own =
    executable === undefined
      ? `exec '${process.execPath}' '${script}'`
      : `${practiceFolderEnvName}='${practiceFolder}' exec -a "$0" ${executable} /dev/null/talos-tui/simulated-talosctl.js`;
  const path = sandbox.put('bin/talosctl', quickProgram(log, portFile, own), 0o755);
  installedPrograms.set(path, { log, folder: practiceFolder });
  return program(path, log, answerQuickly(fromPractice(practiceFolder), portFile).stop);
}

const scripts = {
  replay: join(import.meta.dirname, 'replay-talosctl.ts'),
  simulator: resolve('dist/simulated-talosctl.js'),
};

const nodeProgram = (script: keyof typeof scripts, variable: string, value: string): string =>
  `process.env[${JSON.stringify(variable)}] = ${JSON.stringify(value)};\nimport(${JSON.stringify(scripts[script])});\n`;

/** A listener of its own would take the first messages before the simulator has loaded. */
const recordServedCalls = (log: string): string => `
const emit = process.emit.bind(process);
process.emit = (event, ...values) => {
  const words = event === 'message' && values[0][1];
  if (words) require('node:fs').appendFileSync(${JSON.stringify(log)}, [process.pid, ...words].join(' ') + '\\n');
  return emit(event, ...values);
};
`;

function program(path: string, log: string, stop: () => void): TalosctlProgram {
  const logged = () => (existsSync(log) ? readFileSync(log, 'utf8').split('\n').filter(Boolean) : []);
  const pids = () => logged().map((text) => Number.parseInt(text, 10));
  return {
    path,
    calls: () => logged().map((text) => text.slice(text.indexOf(' ') + 1)),
    pids,
    hold: (command) => {
      const file = `${log}.${command}`;
      writeFileSync(file, '');
      return () => rmSync(file);
    },
    endAll: () => {
      stop();
      for (const pid of [...new Set(pids())].filter((candidate) => isCallOf(path, candidate))) {
        try {
          process.kill(pid, 'SIGKILL');
        } catch (error) {
          // It has ended by itself since.
          if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
        }
      }
    },
  };
}

/** Whether this process is a call of that program still, and not somebody else with the same pid. */
function isCallOf(program: string, pid: number): boolean {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(program);
  } catch {
    return false;
  }
}

/** A talosconfig for the three machines of the recordings. Its key is none. */
export function putTalosconfig(sandbox: Sandbox, endpoints = ['127.0.0.1']): string {
  const nodes = ['192.168.1.101', '192.168.1.102', '192.168.1.103'];
  const secret = Buffer.from(talosconfigSecret).toString('base64');
  const context = { endpoints, nodes, ca: secret, crt: secret, key: secret };
  // JSON is YAML.
  return sandbox.put('home/.talos/config', { context: 'homelab', contexts: { homelab: context } });
}

/** Stands in the talosconfig where the keys are, and must be nowhere else. */
export const talosconfigSecret = 'the key that nobody may see';
