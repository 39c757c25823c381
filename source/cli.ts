import { enableCompileCache } from 'node:module';
import { homedir } from 'node:os';
import path from 'node:path';
import packageJson from '../package.json' with { type: 'json' };
import { readArguments } from './commands/arguments.ts';
import { AppError, exitCodes, explained } from './text/errors.ts';
import { sanitizeText } from './text/sanitize.ts';

/** An `AppError` is printed with its remedy. Any other error is a bug, and --debug adds its stack trace. */
function explain(error: unknown, debug: boolean): string {
  if (error instanceof AppError) return explained(error);
  if (!(error instanceof Error)) return `talos-tui: ${String(error)}`;
  return debug ? (error.stack ?? error.message) : `talos-tui: ${error.message} (--debug shows where)`;
}

/** Turns on the compile cache of Node.js, if possible, so that the next start is faster. */
function keepCompiled(): void {
  try {
    const { XDG_CACHE_HOME: named = '' } = process.env;
    const folder = path.isAbsolute(named) ? named : path.join(homedir(), '.cache');
    enableCompileCache(path.join(folder, 'talos-tui', 'compiled'));
  } catch {
    // The user has no home directory, so nothing is cached.
  }
}

async function run(argv: readonly string[]): Promise<void> {
  const args = readArguments(argv);
  const { instead, page } = args;
  if (instead === 'version') process.stdout.write(`${packageJson.version}\n`);
  else if (instead === 'help') process.stdout.write((await import('./commands/help.ts')).formatHelp(page));
  else await (await import('./commands/main.ts')).main(args);
}

keepCompiled();
run(process.argv.slice(2)).catch((error: unknown) => {
  process.stderr.write(`${sanitizeText(explain(error, process.argv.includes('--debug')))}\n`);
  process.exitCode = error instanceof AppError ? exitCodes.usage : 70;
});
