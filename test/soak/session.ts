import { setTimeout as delay } from 'node:timers/promises';
import { openProgram } from '../helpers/program.ts';
import type { Exit, Terminal } from '../helpers/pty.ts';
import { openSandbox } from '../helpers/sandbox.ts';
import { modesOf, plainModes } from '../helpers/terminal-modes.ts';
import { leftOver } from './left-over.ts';
import { lookClosely } from './look-closely.ts';
import type { Action, Leaving, Session } from './plan.ts';

/** What became of a session. */
export interface Outcome {
  /** None where all went well. */
  readonly problems: readonly string[];
  /** The screen at the first of them. */
  readonly screen: readonly string[];
  /** How often the screen was held against the same painted again. */
  readonly looks: number;
}

/** The program says so itself when something was thrown that nobody expected. */
const ownError = /cannot be shown \(|because of an internal error|^While exiting: /m;

/** Exit codes of a program that has ended by itself, or at a key: 130 is a Ctrl+C before keys were read. */
const usualCodes = [0, 1, 2, 130];
const signalCodes = { SIGINT: 130, SIGTERM: 143, SIGHUP: 129, close: 129 } as const;

async function act(terminal: Terminal, action: Exclude<Action, { look: string }>): Promise<void> {
  if ('type' in action) terminal.write(action.type);
  else if ('paste' in action) terminal.paste(action.paste);
  else if ('resize' in action) terminal.resize(...action.resize);
  else if ('stop' in action) {
    terminal.kill('SIGSTOP');
    await delay(action.stop);
    terminal.kill('SIGCONT');
  } else {
    terminal.pause();
    const until = performance.now() + action.stall;
    // What an ended program has written is lost 0.2 s later if nobody reads it.
    while (terminal.isRunning() && performance.now() < until) await delay(20);
    terminal.resume();
  }
}

function errorOn(terminal: Terminal): readonly string[] {
  const reported = ownError.exec(terminal.text());
  return reported === null ? [] : [`an internal error: ${reported[0]}`];
}

/** Ctrl+C quits from everywhere; where something is in progress, the second one confirms. */
async function leaveByKeys(terminal: Terminal): Promise<void> {
  while (!terminal.hasEnded()) {
    terminal.write('\x03');
    await Promise.race([terminal.waitForExit().catch(() => {}), delay(3000)]);
  }
}

async function leave(terminal: Terminal, leaving: Leaving): Promise<Exit> {
  if (leaving === 'keys') void leaveByKeys(terminal);
  else if (leaving === 'close') terminal.hangUp();
  else terminal.kill(leaving);
  return terminal.waitForExit();
}

/** Just after a Ctrl+Z the terminal is not ours: a Ctrl+D then ends the input, as for any program. */
function mayEndInput(actions: Session['actions']): boolean {
  const typed = actions.map(([, action]) => ('type' in action ? action.type : '')).join('');
  return /\x1a.*\x04/s.test(typed);
}

function isExpected({ exitCode, signal }: Exit, { leaving, actions }: Session): boolean {
  if (leaving === 'SIGKILL' && signal === 9) return true;
  const codes = [
    ...(leaving === 'keys' || leaving === 'SIGKILL' ? [] : [signalCodes[leaving]]),
    ...(mayEndInput(actions) ? [signalCodes.SIGHUP] : []),
  ];
  return signal === 0 && [...usualCodes, ...codes].includes(exitCode);
}

/** What is wrong with how it ended. */
async function endOf(terminal: Terminal, session: Session): Promise<readonly string[]> {
  const { leaving } = session;
  try {
    const exit = await leave(terminal, leaving);
    const modes = JSON.stringify(modesOf(terminal));
    const isRestored = exit.signal === 9 || leaving === 'close' || modes === JSON.stringify(plainModes);
    return [
      ...(isExpected(exit, session) ? [] : [`it ended with ${JSON.stringify(exit)} at ${leaving}`]),
      ...(isRestored ? [] : [`the terminal is left with ${modes}`]),
      ...errorOn(terminal),
    ];
  } catch (error) {
    await terminal.close();
    return [`it does not end at ${leaving}: ${String(error)}`];
  }
}

/** Runs a session to its end, or to the first problem. */
export async function runSession(session: Session): Promise<Outcome> {
  const { args, size, actions } = session;
  const sandbox = openSandbox();
  const [columns, rows] = size;
  const environment = { PAGER: '/bin/cat', EDITOR: '/bin/true' };
  const terminal = openProgram(sandbox, args, { columns, rows, environment });
  const problems: string[] = [];
  let screen: readonly string[] = [];
  let looks = 0;
  const note = (found: readonly string[]): void => {
    if (found.length > 0 && problems.length === 0) screen = terminal.picture();
    problems.push(...found);
  };
  for (const [pauseMs, action] of actions) {
    await delay(pauseMs);
    if (terminal.hasEnded() || problems.length > 0) break;
    if ('look' in action) {
      const found = await lookClosely(terminal);
      if (found !== null) looks += 1;
      note(found ?? []);
    } else await act(terminal, action);
    note(errorOn(terminal));
  }
  note(await endOf(terminal, session));
  note(await leftOver(sandbox));
  return { problems, screen, looks };
}
