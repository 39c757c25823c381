import process from 'node:process';
import { setTimeout as delay } from 'node:timers/promises';
import { isRunning } from '../helpers/computer.ts';
import { childrenOf, isAsleep } from '../helpers/program.ts';
import type { Terminal } from '../helpers/pty.ts';

/** Ink has no name for it: it does nothing, but what waits to be painted is painted at once. */
const f12 = '\x1b[24~';
const repaint = '\x0c';

/** News is painted every 500 ms, or more seldom where the terminal has stalled: then a key has it painted. */
const quietMs = 700;
const quietTries = 8;

/** A child of the program needs longer to say something. */
const childEveryMs = 20;

/** While another program has the terminal, nobody paints again. */
const patienceMs = 2000;

function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids.filter(isRunning)) {
    try {
      process.kill(pid, signal);
    } catch {
      // It has ended since.
    }
  }
}

/**
 * Stops what the program reads from, and as soon as it has started it, what it starts meanwhile: the news of a child would change
 * the screen, too. @returns how many were stopped so far, and how to let them go on
 */
function holdChildren({ pid }: Terminal): { readonly count: () => number; readonly goOn: () => void } {
  const stopped = new Set<number>();
  const stopNew = (): void => {
    const children = childrenOf(pid).filter((child) => !stopped.has(child));
    signalAll(children, 'SIGSTOP');
    for (const child of children) stopped.add(child);
  };
  stopNew();
  const timer = setInterval(stopNew, childEveryMs);
  const goOn = (): void => {
    clearInterval(timer);
    signalAll([...stopped], 'SIGCONT');
  };
  return { count: () => stopped.size, goOn };
}

/** @returns false where it still has news */
async function isQuiet(terminal: Terminal, heldChildren: () => number): Promise<boolean> {
  for (let tried = 0; tried < quietTries; tried += 1) {
    const bytes = terminal.bytes();
    const children = heldChildren();
    terminal.write(f12);
    await delay(quietMs);
    if (heldChildren() === children && terminal.bytes() === bytes && isAsleep(terminal.pid)) return true;
  }
  return false;
}

/** What the screen showed right before it was painted again; null where it was not. */
async function beforeRepaint(terminal: Terminal): Promise<readonly string[] | null> {
  const { promise, resolve } = Promise.withResolvers<readonly string[] | null>();
  const stop = terminal.onErase(() => resolve(terminal.picture()));
  terminal.write(repaint);
  const before = await Promise.race([promise, delay(patienceMs, null, { ref: false })]);
  stop();
  return before;
}

/** The rows that change when all is painted again: what was there is not what the program had drawn. */
async function tornRows(terminal: Terminal): Promise<readonly string[] | null> {
  terminal.write(f12);
  do await delay(50);
  while (isRunning(terminal.pid) && !isAsleep(terminal.pid));
  const before = await beforeRepaint(terminal);
  if (before === null) return null;
  // In the last row a message gives way to any key. A spinner goes on turning.
  const rowsOf = (screen: readonly string[]): readonly string[] =>
    screen.slice(0, -1).map((row) => row.replace(/[⠋⠙⠹⠸⠼⠴⠦⠧⠇⠏]/g, '⠋'));
  const drawn = rowsOf(before);
  const isSame = (): boolean => rowsOf(terminal.picture()).every((row, index) => row === drawn[index]);
  try {
    await terminal.waitFor(isSame, { timeoutMs: patienceMs });
    return [];
  } catch {
    const after = rowsOf(terminal.picture());
    return drawn.flatMap((row, index) =>
      row === after[index] ? [] : [`row ${index + 1}: ${row}`, `  painted anew: ${after[index]}`],
    );
  }
}

/**
 * What is wrong with the screen, once it stands still: lines that are too wide, and remains of others. Null where nobody can
 * say: news keeps coming, or another program has the terminal.
 */
export async function lookClosely(terminal: Terminal): Promise<readonly string[] | null> {
  const { count, goOn } = holdChildren(terminal);
  // Also after Ctrl+C: among them is the shell that ends the others.
  process.once('exit', goOn);
  try {
    if (!(await isQuiet(terminal, count)) || terminal.hasEnded() || !terminal.isAlternateScreen()) return null;
    const wide = terminal.wrapped().map((row) => `row ${row + 1} goes on one that is too wide`);
    const held = count();
    const torn = await tornRows(terminal);
    if (torn !== null && torn.length > 0 && count() > held) return null;
    return torn && [...wide, ...torn];
  } finally {
    process.off('exit', goOn);
    goOn();
  }
}
