import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import process from 'node:process';
import { practiceFolderEnvName } from '../../source/simulator/practice/practice-folder.ts';
import { computer, readProcessFile } from './computer.ts';
import { answerQuickly, quickProgram } from './quick-answers.ts';
import type { Sandbox } from './sandbox.ts';
import { installProgram, isSimulated } from './simulation/computer.ts';
import type { Program } from './simulation/process.ts';
import { practiceTalosctl, recordedTalosctl } from './simulation/talosctl.ts';

/** A program named `talosctl` in a sandbox's PATH. */
export interface TalosctlProgram {
  readonly path: string;
  /** The command lines of all calls so far. */
  readonly calls: () => readonly string[];
  /** The pids of all calls so far. */
  readonly pids: () => readonly number[];
  /** From now on, calls of this command (its first word, or two) begin and wait, whatever time passes elsewhere. @returns lets them go on */
  readonly hold: (command: string) => () => void;
  /** Ends the calls that still run, were talos-tui killed. */
  readonly endAll: () => void;
}

/** Makes this the talosctl of a scenario. */
export function installTalosctl(sandbox: Sandbox, talosctl: Program): TalosctlProgram {
  const calls = new Map<number, string>();
  const held = new Set<string>();
  const path = installProgram(sandbox, 'talosctl', async (call) => {
    const [first = '', second] = call.args;
    calls.set(call.pid, call.args.join(' '));
    while (held.has(first) || held.has(`${first} ${second}`)) await call.sleep(100);
    return talosctl(call);
  });
  return {
    path,
    calls: () => [...calls.values()],
    pids: () => [...calls.keys()],
    hold(command) {
      held.add(command);
      return () => held.delete(command);
    },
    // They end with the simulated computer.
    endAll() {},
  };
}

/** Answers with the recordings of `VERSION/SCENARIO`. */
export const installReplay = (sandbox: Sandbox, place: string): TalosctlProgram =>
  installTalosctl(sandbox, recordedTalosctl(place));

/** The practice cluster's talosctl, on the practice folder given. */
export function installSimulator(sandbox: Sandbox, practiceFolder: string): TalosctlProgram {
  if (isSimulated()) return installTalosctl(sandbox, practiceTalosctl(practiceFolder));
  const log = join(sandbox.binaries, 'calls');
  const portFile = join(sandbox.binaries, 'port');
  const lines = [
    `process.env.${practiceFolderEnvName} = ${JSON.stringify(practiceFolder)};`,
    `import(${JSON.stringify(simulatorPath)});`,
  ];
  const script = sandbox.put('bin/talosctl.cjs', lines.join('\n'));
  const executable = process.env.TALOS_TUI_COMMAND?.split(' ').at(-1);
  // On a machine without Node, the executable has the simulator in it. It goes by the name of talosctl, as the script does.
  const own =
    executable === undefined
      ? `exec '${process.execPath}' '${script}'`
      : `${practiceFolderEnvName}='${practiceFolder}' exec -a "$0" ${executable} /dev/null/talos-tui/simulated-talosctl.js`;
  const path = sandbox.put('bin/talosctl', quickProgram(log, portFile, own), 0o755);
  return program(path, log, answerQuickly(practiceFolder, portFile).stop);
}

const simulatorPath = resolve('dist/simulated-talosctl.js');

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
      // A pid may belong to another process by now.
      for (const pid of pids()) if (readProcessFile(`${pid}/cmdline`).includes(path)) computer.kill(pid, 'SIGKILL');
    },
  };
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
