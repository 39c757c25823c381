import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Action } from './actions.ts';
import type { CommandLine } from './arguments.ts';
import type { Moment, Surroundings } from './call.ts';
import type { Scenario } from './scenario.ts';

/** The environment variable with the path of the practice folder. */
export const folderVariable = 'TALOS_TUI_PRACTICE';

/** The files of a practice folder, all of mode 0600. */
interface FolderFiles {
  readonly scenario: string;
  readonly actions: string;
  readonly talosconfig: string;
  /** Only there while its Kubernetes API runs. */
  readonly kubeconfig: string;
  /** The address of the API server of each control plane, as long as that runs. */
  readonly apiServers: string;
  /** A folder, of mode 0700: the machine configurations as their owner keeps them. */
  readonly configuration: string;
}

export function folderFiles(directory: string): FolderFiles {
  return {
    scenario: join(directory, 'scenario.json'),
    actions: join(directory, 'actions.jsonl'),
    talosconfig: join(directory, 'talosconfig'),
    kubeconfig: join(directory, 'kubeconfig'),
    apiServers: join(directory, 'api-servers.json'),
    configuration: join(directory, 'configuration'),
  };
}

/** Throws when the folder is gone. */
export function readScenario(directory: string): Scenario {
  return JSON.parse(readFileSync(folderFiles(directory).scenario, 'utf8')) as Scenario;
}

/**
 * Reads the actions recorded so far again and again: the same array as long as there is no new one. A folder that is
 * gone keeps its last actions.
 */
export function actionReader(directory: string): () => readonly Action[] {
  const { actions: file } = folderFiles(directory);
  let size = 0;
  let actions: readonly Action[] = [];
  return () => {
    const current = statSync(file, { throwIfNoEntry: false })?.size ?? size;
    if (current === size) return actions;
    const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
    size = current;
    actions = lines.map((line) => JSON.parse(line) as Action);
    return actions;
  };
}

/** Adds one line; a single small write to a file opened for appending, so that two writers do not mix. */
export function appendAction(directory: string, action: Action): void {
  appendFileSync(folderFiles(directory).actions, `${JSON.stringify(action)}\n`, { mode: 0o600 });
}

/**
 * Looks at actions and clock again and again. An action that was written just before the last look but seen only
 * now counts from just after that look, so that a stream misses nothing.
 *
 * @param read - gives all actions, the same array as long as there is no new one.
 */
export function createLook(read: () => readonly Action[], clock: () => number): () => Moment {
  let before: readonly Action[] | null = null;
  let last: Moment | null = null;
  return () => {
    const actions = read();
    const now = clock();
    const known = last;
    if (!known) last = { actions, now };
    else if (actions === before) last = { ...known, now };
    else last = { actions: [...known.actions, ...late(actions.slice(known.actions.length), known.now)], now };
    before = actions;
    return last;
  };
}

function late(actions: readonly Action[], after: number): readonly Action[] {
  return actions.map((action) => (action.at > after ? action : { ...action, at: after + 1 }));
}

/**
 * What one run of the simulated talosctl finds in its practice folder, and keeps there.
 *
 * @param talosconfig - the file that the environment names; undefined: that of the practice cluster
 */
export function inFolder(
  directory: string,
  scenario: Scenario,
  talosconfig: string | undefined,
): Omit<Surroundings, 'stdout' | 'stderr' | 'wait' | 'pause'> {
  const { kubeconfig, talosconfig: own } = folderFiles(directory);
  const talosconfigOf = (line: CommandLine): string => line.talosconfig ?? talosconfig ?? own;
  return {
    scenario,
    talosconfigOf,
    look: createLook(actionReader(directory), Date.now),
    hasTalosconfig: (line) => existsSync(talosconfigOf(line)),
    kubeconfig: () => (existsSync(kubeconfig) ? readFileSync(kubeconfig, 'utf8') : null),
    files: {
      has: existsSync,
      read: (path) => (existsSync(path) ? readFileSync(path, 'utf8') : null),
      readBytes: (path) => (existsSync(path) ? readFileSync(path) : null),
      write: (path, content, mode = 0o600) => writeFileSync(path, content, { mode }),
      makeFolder: (path) => mkdirSync(path, { recursive: true }),
    },
    record: (action) => appendAction(directory, action),
  };
}

/** What is printed, with the raw bytes for which lone surrogates stand (`Call.stdout`). */
export function encoded(text: string): Buffer {
  if (text.isWellFormed()) return Buffer.from(text);
  return Buffer.concat(
    [...text].map((letter) => {
      const code = letter.codePointAt(0) ?? 0;
      return code >= 0xdc80 && code <= 0xdcff ? Buffer.of(code & 0xff) : Buffer.from(letter);
    }),
  );
}

const name = /^talos-tui-practice-(\d+)-/;

/** How a practice folder of this process begins: with whose it is, for the next start to find it. */
export const folderPrefix = `talos-tui-practice-${process.pid}-`;

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    // EPERM: somebody else's process, but there it is.
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/** Removes the practice folders of programs that were killed before they could do it themselves. */
export function removeLeftovers(parent = tmpdir()): void {
  for (const entry of readdirSync(parent)) {
    const pid = Number(name.exec(entry)?.[1] ?? Number.NaN);
    if (Number.isNaN(pid) || isRunning(pid)) continue;
    try {
      rmSync(join(parent, entry), { recursive: true, force: true });
    } catch {
      // Another user's: theirs to remove.
    }
  }
}
