import type { Sandbox } from '../sandbox.ts';
import { installProgram } from './computer.ts';

/** Installs a pager that prints one line about its arguments, and exits after it has shown a key. */
export function installPager(sandbox: Sandbox, describe: (args: readonly string[]) => string): void {
  installProgram(sandbox, 'pager', async ({ args, print, sleep, descriptors: [stdin] }) => {
    stdin?.terminal?.setRawMode(true);
    print(1, `${describe(args)}\n`);
    // talos-tui shares the stream. If it still reads, it gets the key first.
    while (stdin?.input?.readableLength === 0) await sleep(100);
    print(1, `KEY ${stdin?.input?.read()}\n`);
    return 0;
  });
}
