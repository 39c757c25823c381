import { quoteForShell } from '../../domain/shell-quote.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { regainTalosconfig, type TalosconfigRequest } from '../../program/recovery/lost-talosconfig.ts';
import { selectNodes } from '../../state/selectors.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { AppError, exitCodes } from '../../text/errors.ts';
import { describeFileError } from '../../text/file-words.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { jsonText, warn, withCluster } from '../shared/print.ts';
import { readCluster } from '../shared/read-cluster.ts';
import { usage } from '../usage.ts';

/**
 * Runs `talos-tui talosconfig`, which creates new credentials and checks that the cluster accepts them.
 * @throws AppError `configuration` for invalid usage, or if there are no secrets
 */
export async function runTalosconfig(
  program: ProgramOptions,
  request: TalosconfigRequest,
  shutdown: Shutdown,
): Promise<void> {
  if (program.demo !== null) throw usage('talosconfig does not work with --demo');
  const made = await regainTalosconfig(program.flags, request).catch((error: unknown) => {
    if (error instanceof AppError) throw error;
    const { why: reason, next } = describeFileError(error);
    throw new AppError('configuration', `the talosconfig could not be written: ${reason}`, next);
  });
  const flags = { ...program.flags, talosconfig: made.path, context: made.context };
  await withCluster({ ...program, flags }, shutdown, async (setup) => {
    const { store } = await readCluster(setup, shutdown);
    const { trouble, nodes: all } = store.getState();
    const nodes = selectNodes(all);
    const responding = nodes.filter(({ contact }) => contact.state === 'answering').length;
    if (responding === 0) warn(`no node responds to it: ${trouble?.message ?? 'check the endpoints'}`);
    const switchTo = ['talosctl', '--talosconfig', made.path, 'config', 'context', made.context];
    const lines = [
      `${made.isNew ? 'Added the context' : 'Renewed the certificate of the context'} ${made.context} in ${made.path}.`,
      `It grants ${made.roles.join(', ')}, is valid for a year, and was created from ${made.from}.`,
      ...(made.currentContext === made.context
        ? []
        : [`It is not the current context. To switch, run: ${quoteForShell(switchTo)}`]),
      ...(made.backup === null ? [] : [`The old file is ${made.backup}.`]),
      `${responding} of ${nodes.length} nodes respond.`,
    ];
    return {
      text: program.json
        ? jsonText({ talosconfig: { ...made, nodes: nodes.length, responding } })
        : lines.map((line) => `${sanitizeLine(line)}\n`).join(''),
      exitCode: responding === 0 ? exitCodes.notHealthy : exitCodes.healthy,
    };
  });
}
