import packageJson from '../package.json' with { type: 'json' };
import { keepCompiledCode } from './commands/compile-cache.ts';
import { loadArguments } from './commands/load-arguments.ts';
import { canShowUtf8 } from './terminal/charset.ts';
import { AppError, exitCodes, formatAppError } from './text/errors.ts';
import { sanitizeText } from './text/sanitize.ts';

/** An `AppError` is printed with its remedy. Any other error is a bug, and --debug adds its stack trace. */
function formatFatalError(error: unknown, debug: boolean): string {
  if (error instanceof AppError) return formatAppError(error);
  if (!(error instanceof Error)) return `talos-tui: ${String(error)}`;
  return debug ? (error.stack ?? error.message) : `talos-tui: ${error.message} (--debug shows where)`;
}

/** Pipes, files, JSON and raw logs are data, and stay as they are. */
async function switchToAscii(argv: readonly string[]): Promise<void> {
  const isData = argv.includes('--json') || argv.includes('--raw');
  for (const stream of isData ? [process.stderr] : [process.stdout, process.stderr]) {
    if (stream.isTTY) (await import('./terminal/ascii.ts')).writeOnlyAscii(stream);
  }
}

async function runCli(argv: readonly string[]): Promise<void> {
  if (!canShowUtf8(process.env)) await switchToAscii(argv);
  const args = await loadArguments(argv);
  keepCompiledCode(args);
  const { infoRequest, page } = args;
  if (infoRequest === 'version') process.stdout.write(`${packageJson.version}\n`);
  else if (infoRequest === 'all help') process.stdout.write((await import('./commands/help.ts')).formatAllHelp());
  else if (infoRequest === 'help') process.stdout.write((await import('./commands/help.ts')).formatHelp(page));
  else await (await import('./commands/main.ts')).main(args);
}

runCli(process.argv.slice(2)).catch((error: unknown) => {
  process.stderr.write(`${sanitizeText(formatFatalError(error, process.argv.includes('--debug')))}\n`);
  process.exitCode = error instanceof AppError ? exitCodes.usage : 70;
});
