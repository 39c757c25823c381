import { expect } from 'vitest';
import type { Terminal } from './pty.ts';

/** Shows a line that was typed, and its length, because a terminal shows nothing of an answer. */
export const readTyped = (who: string) => `IFS= read -r line; echo "${who} got \${#line}: $line"; read _`;

/** Starts the program in its arguments. */
export const shellScript = `set -m; "$@"; ${readTyped('the shell')}`;

/** Longer than an answer takes. */
export const delayMs = 400;
export const untilAnswered = () => new Promise((resolve) => setTimeout(resolve, 4 * delayMs));

export async function expectOnlyTyped(terminal: Terminal, who: string): Promise<void> {
  await untilAnswered();
  terminal.write('ls\r');
  await terminal.waitFor(`${who} got`);
  expect(terminal.text()).toContain(`${who} got 2: ls`);
  // Nor was it echoed.
  expect(terminal.text()).not.toContain('^[');
}
