import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { readArguments } from '../../source/commands/all.ts';
import { main } from '../../source/commands/main.ts';
import type { Shutdown } from '../../source/terminal/shutdown.ts';
import { AppError } from '../../source/text/errors.ts';

/** What the command does after it has started what keeps the program running. */
const work = vi.hoisted(() => ({ fails: (): Error => new Error('never set') }));
const ended = vi.hoisted(() => vi.fn<() => void>());

vi.mock('../../source/commands/views/run.ts', () => ({
  async runReportCommand(_: unknown, __: unknown, ___: unknown, shutdown: Shutdown): Promise<void> {
    shutdown.onCleanUp('processes', ended);
    throw work.fails();
  },
}));

const printed: string[] = [];
let exited: PromiseWithResolvers<number>;

beforeEach(() => {
  exited = Promise.withResolvers();
  printed.length = 0;
  vi.spyOn(process, 'on').mockReturnValue(process);
  vi.spyOn(process, 'exit').mockImplementation((code) => exited.resolve(Number(code)) as never);
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => printed.push(String(text)) > 0);
});
afterEach(() => void vi.restoreAllMocks());

describe('an error thrown by a running command', () => {
  it.each([
    [new Error('undefined is no function'), 70, /because of an internal error: undefined is no function\n/],
    [new AppError('configuration', 'no such context', 'name one'), 64, /^talos-tui: no such context\n→ name one\n$/],
    [new AppError('permission', 'not authorized'), 2, /^talos-tui: not authorized\n$/],
  ])('%s triggers cleanup and exits the program', async (error, exitCode, words) => {
    work.fails = () => error;
    await main(readArguments(['doctor']));
    expect(await exited.promise).toBe(exitCode);
    expect(ended).toHaveBeenCalledOnce();
    expect(printed.join('')).toMatch(words);
    ended.mockClear();
  });
});
