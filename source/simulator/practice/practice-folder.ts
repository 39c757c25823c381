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
import type { CommandLine } from '../arguments.ts';
import type { ActionLogSnapshot, SimulatorEnvironment } from '../call.ts';
import type { RecordedAction } from '../cluster/actions.ts';
import type { Scenario } from '../cluster/scenario.ts';

export const practiceFolderEnvName = 'TALOS_TUI_PRACTICE';

/** All the files have mode 0600. */
interface PracticeFolderPaths {
  readonly scenario: string;
  readonly actions: string;
  readonly talosconfig: string;
  /** This file exists only while the simulated Kubernetes API is running. */
  readonly kubeconfig: string;
  /** This folder has mode 0700, and holds the machine configurations as a user would store them. */
  readonly configuration: string;
}

export function getPracticePaths(directory: string): PracticeFolderPaths {
  return {
    scenario: join(directory, 'scenario.json'),
    actions: join(directory, 'actions.jsonl'),
    talosconfig: join(directory, 'talosconfig'),
    kubeconfig: join(directory, 'kubeconfig'),
    configuration: join(directory, 'configuration'),
  };
}

/** @throws if the folder is gone */
export function readScenario(directory: string): Scenario {
  return JSON.parse(readFileSync(getPracticePaths(directory).scenario, 'utf8')) as Scenario;
}

/** The reader returns the same array until a new action is recorded. If the folder is gone, it keeps that array. */
export function createActionReader(directory: string): () => readonly RecordedAction[] {
  const { actions: file } = getPracticePaths(directory);
  let size = 0;
  let actions: readonly RecordedAction[] = [];
  return () => {
    const current = statSync(file, { throwIfNoEntry: false })?.size ?? size;
    if (current === size) return actions;
    const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
    size = current;
    actions = lines.map((line) => JSON.parse(line) as RecordedAction);
    return actions;
  };
}

/** A single small write in append mode keeps the lines of concurrent writers from mixing. */
export function appendAction(directory: string, action: RecordedAction): void {
  appendFileSync(getPracticePaths(directory).actions, `${JSON.stringify(action)}\n`, { mode: 0o600 });
}

/**
 * Returns a function that polls the actions and the clock. If a new action is dated before the previous poll,
 * its time is moved to just after that poll, so that a stream does not miss it.
 * @param read - returns all actions, as the same array until there is a new one
 */
export function createActionObserver(
  read: () => readonly RecordedAction[],
  clock: () => number,
): () => ActionLogSnapshot {
  let before: readonly RecordedAction[] | null = null;
  let last: ActionLogSnapshot | null = null;
  return () => {
    const actions = read();
    const now = clock();
    const previous = last;
    if (!previous) last = { actions, now };
    else if (actions === before) last = { ...previous, now };
    else
      last = {
        actions: [...previous.actions, ...postponeLateActions(actions.slice(previous.actions.length), previous.now)],
        now,
      };
    before = actions;
    return last;
  };
}

function postponeLateActions(actions: readonly RecordedAction[], after: number): readonly RecordedAction[] {
  return actions.map((action) => (action.at > after ? action : { ...action, at: after + 1 }));
}

/**
 * Connects one invocation of the simulated talosctl to the files of its practice folder.
 * @param talosconfig - the file named in the environment, or undefined for the practice cluster's own
 */
export function openPracticeEnvironment(
  directory: string,
  scenario: Scenario,
  talosconfig: string | undefined,
): Omit<SimulatorEnvironment, 'stdout' | 'stderr' | 'wait' | 'pause'> {
  const { kubeconfig, talosconfig: defaultTalosconfig } = getPracticePaths(directory);
  const talosconfigOf = (line: CommandLine): string => line.talosconfig ?? talosconfig ?? defaultTalosconfig;
  return {
    scenario,
    talosconfigOf,
    readActionLog: createActionObserver(createActionReader(directory), Date.now),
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

/** Turns lone surrogates into the raw bytes that they stand for (see `Call.stdout`). */
export function encodeOutputBytes(text: string): Buffer {
  if (text.isWellFormed()) return Buffer.from(text);
  return Buffer.concat(
    [...text].map((character) => {
      const code = character.codePointAt(0) ?? 0;
      return code >= 0xdc80 && code <= 0xdcff ? Buffer.of(code & 0xff) : Buffer.from(character);
    }),
  );
}

const folderNamePattern = /^talos-tui-practice-(\d+)-/;

/** The prefix contains the owner's PID, so that a later start can find abandoned folders. */
export const practiceFolderPrefix = `talos-tui-practice-${process.pid}-`;

export function isProcessRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/** Removes the practice folders of processes that were killed before they could clean up. */
export function removeStalePracticeFolders(parent = tmpdir()): void {
  for (const entry of readdirSync(parent)) {
    const pid = Number(folderNamePattern.exec(entry)?.[1] ?? Number.NaN);
    if (Number.isNaN(pid) || isProcessRunning(pid)) continue;
    try {
      rmSync(join(parent, entry), { recursive: true, force: true });
    } catch {
      // The folder belongs to another user.
    }
  }
}
