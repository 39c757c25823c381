import { type Advise, asPlanned, lookWithTalosTui, openPlan } from '../../domain/advice/steps.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import {
  type ConversionReport,
  hasAnythingToConvert,
  hasConversionProblems,
  listChangedFiles,
} from '../../domain/convert/conversion.ts';
import { backupNoticeLines, conversionPreviewLines, conversionWarningLines } from '../../domain/convert/lines.ts';
import { isGuessedAssignment } from '../../domain/drift/assignment.ts';
import { type ClusterSetup, resolveClusterSetup } from '../../program/cluster-setup.ts';
import { type PreparedConversion, prepareConversion } from '../../program/convert/convert.ts';
import { findUnconfirmedPatches } from '../../program/drift/drift.ts';
import type { Engine } from '../../program/engine.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { fixSelection } from '../../program/selection.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { AppError, exitCodes } from '../../text/errors.ts';
import { describeFileError } from '../../text/file-text.ts';
import { sanitizeText } from '../../text/sanitize.ts';
import { askAboutPatches } from '../shared/assign-patches.ts';
import { askOnce, openDialogue } from '../shared/open-dialogue.ts';
import { openStdoutPrinter, printWarning, runWithCluster } from '../shared/print.ts';
import { findNodesByName, readClusterOnce } from '../shared/read-cluster.ts';
import { createSetupTerminal } from '../shared/setup-terminal.ts';
import type { ConvertRequest } from './command.ts';
import { formatConversionJson } from './text.ts';

const confirmationWord = 'convert';

type PrintLines = (lines: readonly string[]) => Promise<unknown>;

const nextStepLines = (advise: Advise): readonly string[] => [
  'No node has it yet. Apply it to one node first, then reboot that node to verify it.',
  `  ${advise(openPlan('apply', 'NODE'))}`,
  `  ${advise(asPlanned('talos-tui', 'reboot', 'NODE'))}`,
  `  ${advise(lookWithTalosTui('convert', '--verify', 'NODE'))}`,
];

/** A practice cluster is discarded when this command exits, so the user is pointed to the live view. */
const practiceHintLines = (): readonly string[] => [
  'To practise the rest, including the reboot that verifies it: talos-tui --demo=1.14',
  `There, ${keyLabel('compare', 'c')} opens the page of differences, and ${keyLabel('convert', 'D')} converts.`,
];

const markAsWarning = (text: string): string => `! ${text}`;

/** Returns the exit code. */
async function confirmAndWriteFiles(
  { shown, ...conversion }: PreparedConversion,
  print: PrintLines,
  shutdown: Shutdown,
  demo: ProgramOptions['demo'],
  advise: Advise,
): Promise<number> {
  const copied = await conversion.uncommitted();
  await print([...conversionWarningLines(shown), ...backupNoticeLines(shown, copied)].map(markAsWarning));
  if ((await askOnce(shutdown, [], `${confirmationWord} to write the files, or no to cancel`)) !== confirmationWord) {
    await print(['Nothing was written.']);
    return exitCodes.notHealthy;
  }
  const writing = conversion.write(copied).catch((error: unknown) => {
    if (error instanceof AppError) throw error;
    throw new AppError('other', `The files could not be written: ${describeFileError(error).reason}.`);
  });
  // On Ctrl+C the program finishes writing all files before it exits.
  shutdown.onCleanUp('files', () => writing);
  const copies = await writing;
  await print([
    ...listChangedFiles(shown).map(({ file }) => `written: ${file}`),
    ...copies.map((file) => `copy: ${file}`),
    ...(demo === null ? nextStepLines(advise) : practiceHintLines()),
  ]);
  return exitCodes.healthy;
}

/** Asks which nodes a patch belongs to, where that was guessed. Without an answer, cautious guesses are used. */
async function askAboutGuessedPatches(engine: Engine, setup: ClusterSetup, shutdown: Shutdown): Promise<void> {
  const open = await findUnconfirmedPatches(engine, setup);
  if (!open?.patches.some(isGuessedAssignment)) return;
  const dialogue = openDialogue(shutdown);
  await askAboutPatches(dialogue, open).finally(dialogue.stop);
}

function getExitCode(shown: ConversionReport): number {
  if (hasConversionProblems(shown)) return exitCodes.nothingRead;
  if (hasAnythingToConvert(shown)) return exitCodes.notHealthy;
  return shown.unexamined.length > 0 ? exitCodes.nothingRead : exitCodes.healthy;
}

async function showAndConvert(
  conversion: PreparedConversion,
  { demo, dryRun: isDryRun }: Pick<ProgramOptions, 'demo'> & Pick<ConvertRequest, 'dryRun'>,
  print: PrintLines,
  shutdown: Shutdown,
  advise: Advise,
): Promise<number> {
  const { shown } = conversion;
  const hasChanges = listChangedFiles(shown).length > 0;
  await print(conversionPreviewLines(shown).map(({ text }) => text));
  if (hasChanges && !isDryRun) return confirmAndWriteFiles(conversion, print, shutdown, demo, advise);
  if (hasChanges) await print(conversionWarningLines(shown).map(markAsWarning));
  return getExitCode(shown);
}

/**
 * Runs `talos-tui convert`, which converts the configuration folder to the Talos 1.14 format.
 * @throws AppError `configuration` if there is no talosconfig and the user gave no Talos version
 */
export async function runConvert(
  program: ProgramOptions,
  { only, talosVersion, dryRun, verify }: ConvertRequest,
  shutdown: Shutdown,
): Promise<void> {
  const printText = openStdoutPrinter(shutdown);
  const print: PrintLines = (lines) => printText(lines.map((line) => `${sanitizeText(line)}\n`).join(''));

  async function finishConversion({ commandLines }: ClusterSetup, conversion: PreparedConversion): Promise<number> {
    const { shown } = conversion;
    for (const { file, line, reason } of shown.fileErrors) {
      printWarning(`${file}${line === null ? '' : `:${line}`}: ${reason}`);
    }
    for (const reason of shown.unread) printWarning(reason);
    if (!program.json)
      return showAndConvert(conversion, { demo: program.demo, dryRun }, print, shutdown, commandLines.formatStep);
    await printText(formatConversionJson(shown));
    return getExitCode(shown);
  }

  if (talosVersion !== null) {
    const setup = await resolveClusterSetup(program, program.demo, createSetupTerminal());
    shutdown.onCleanUp('files', setup.remove);
    const exitCode = await finishConversion(setup, await prepareConversion(setup, { version: talosVersion }, { only }));
    return shutdown.begin({ kind: 'quit', exitCode, message: null });
  }
  return runWithCluster(program, shutdown, async (setup) => {
    const engine = await readClusterOnce(setup, shutdown);
    if (verify) {
      const { verifyAllConversions } = await import('../../program/convert/verify-conversion.ts');
      const nodes = findNodesByName(await fixSelection(setup, verify), engine.store.getState());
      return verifyAllConversions(engine, setup.stateFolder, nodes, print);
    }
    if (!dryRun) await askAboutGuessedPatches(engine, setup, shutdown);
    return finishConversion(setup, await prepareConversion(setup, engine, { only }));
  });
}
