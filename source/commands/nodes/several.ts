import { splitByContext } from '../../program/contexts/several-contexts.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { buildJsonSnapshot } from '../../state/json-snapshot.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { AppError, exitCodes } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { formatJson, openStdoutPrinter } from '../shared/print.ts';
import { buildNodesTableOutput, readNodesOnce } from './run.ts';

async function reportContext(program: ProgramOptions, shutdown: Shutdown) {
  const context = sanitizeLine(program.flags.context ?? '');
  try {
    const state = await readNodesOnce(program, shutdown);
    const now = Date.now();
    const json = { context, snapshot: buildJsonSnapshot(state, now), error: null };
    return { ...buildNodesTableOutput(state, now), json };
  } catch (error) {
    if (!(error instanceof AppError)) throw error;
    const text = `${context} · ○ unknown: ${sanitizeLine(error.message)}\n`;
    return { text, exitCode: exitCodes.nothingRead, json: { context, snapshot: null, error: error.toFailure() } };
  }
}

/** Reads all contexts side by side, prints each table once it is complete, and exits with the worst code. */
export async function printEachContextOnce(program: ProgramOptions, shutdown: Shutdown): Promise<void> {
  const print = openStdoutPrinter(shutdown);
  let separator = '';
  const reports = await Promise.all(
    splitByContext(program).map(async (options) => {
      const report = await reportContext(options, shutdown);
      const text = `${separator}${report.text}`;
      separator = '\n';
      if (!program.json) await print(text);
      return report;
    }),
  );
  if (program.json) await print(formatJson({ contexts: reports.map(({ json }) => json) }));
  shutdown.begin({ kind: 'quit', exitCode: Math.max(...reports.map(({ exitCode }) => exitCode)), message: null });
}
