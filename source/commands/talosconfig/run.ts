import { quoteForShell } from '../../domain/base/shell-quote.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { recreateTalosconfig, type TalosconfigRequest } from '../../program/recovery/lost-talosconfig.ts';
import { needFacts } from '../../state/needs.ts';
import { selectNodes } from '../../state/selectors.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { AppError, exitCodes } from '../../text/errors.ts';
import { describeFileError } from '../../text/file-text.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { formatJson, printWarning, runWithCluster } from '../shared/print.ts';
import { readClusterOnce } from '../shared/read-cluster.ts';
import { usageError } from '../usage.ts';

/**
 * Runs `talos-tui talosconfig`, which creates new credentials and checks that the cluster accepts them.
 * @throws AppError `configuration` for invalid usage, or if there are no secrets
 */
export async function runTalosconfig(
  program: ProgramOptions,
  request: TalosconfigRequest,
  shutdown: Shutdown,
): Promise<void> {
  if (program.demo !== null) throw usageError('talosconfig does not work with --demo');
  const renewed = await recreateTalosconfig(program.flags, request).catch((error: unknown) => {
    if (error instanceof AppError) throw error;
    const { reason, next } = describeFileError(error);
    throw new AppError('configuration', `the talosconfig could not be written: ${reason}`, next);
  });
  const flags = { ...program.flags, talosconfig: renewed.path, context: renewed.context };
  await runWithCluster({ ...program, flags }, shutdown, async (setup) => {
    const { store } = await readClusterOnce({ ...setup, needs: needFacts() }, shutdown);
    const { accessFailure, nodes: all } = store.getState();
    const nodes = selectNodes(all);
    const responding = nodes.filter(({ contact }) => contact.state === 'answering').length;
    if (responding === 0) printWarning(`no node responds to it: ${accessFailure?.message ?? 'check the endpoints'}`);
    const switchTo = ['talosctl', '--talosconfig', renewed.path, 'config', 'context', renewed.context];
    const lines = [
      `${renewed.isNew ? 'Added the context' : 'Renewed the certificate of the context'} ${renewed.context} in ${renewed.path}.`,
      `It grants ${renewed.roles.join(', ')}, is valid for a year, and was created from ${renewed.from}.`,
      ...(renewed.currentContext === renewed.context
        ? []
        : [`It is not the current context. To switch, run: ${quoteForShell(switchTo)}`]),
      ...(renewed.backup === null ? [] : [`The old file is ${renewed.backup}.`]),
      `${responding} of ${nodes.length} nodes respond.`,
    ];
    return {
      text: program.json
        ? formatJson({ talosconfig: { ...renewed, nodes: nodes.length, responding } })
        : lines.map((line) => `${sanitizeLine(line)}\n`).join(''),
      exitCode: responding === 0 ? exitCodes.notHealthy : exitCodes.healthy,
    };
  });
}
