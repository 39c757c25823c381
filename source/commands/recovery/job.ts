import type { MessageLine } from '../../domain/base/lines.ts';
import { guardedCommandByTask } from '../../domain/recovery/guide.ts';
import { findPermissionBlocker } from '../../domain/talos/roles.ts';
import { openActions } from '../../program/actions/actions.ts';
import { startEngine } from '../../program/engine.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { prepareRecovery, type RecoveryContext } from '../../program/recovery/recovery-context.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { wrapWords } from '../../text/width.ts';
import { formatLogCommandHint } from '../actions/action.ts';
import type { Prompter } from '../actions/preview.ts';
import { openTerminalPrompter } from '../actions/run.ts';
import { printWarning, runWithCluster } from '../shared/print.ts';
import { withAllNodes } from '../shared/read-cluster.ts';

/** A prompter that prints both sentences and commands for the user to copy. */
export interface RecoveryPrompter extends Omit<Prompter, 'print'> {
  print(lines: readonly MessageLine[]): Promise<void>;
}

/** The context of a dialogue that changes a cluster, one confirmed step at a time. */
export interface PlainRecoveryContext extends Omit<RecoveryContext, 'guide'> {
  readonly prompter: RecoveryPrompter;
  /** Marks the outcome as reported, so that no further message is printed on exit. */
  readonly conclude: () => void;
}

function withLineWrapping(prompter: Prompter): RecoveryPrompter {
  const wrapped = (line: MessageLine): readonly string[] => {
    if (typeof line !== 'string') return [`command: ${line.command}`];
    return line === '' ? [line] : wrapWords(line, process.stdout.columns || 80);
  };
  return { ...prompter, print: (lines) => prompter.print(lines.flatMap(wrapped)) };
}

const interruptedMessage = 'Completed steps are not undone. To continue, run the same command again.';
const practiceExitMessage = 'The practice cluster is discarded on exit.';

/**
 * Reads the whole cluster and starts a dialogue.
 * @throws AppError `configuration` for invalid usage, or if there is no talosconfig
 */
export async function withRecoveryJob(
  program: ProgramOptions,
  task: 'restore' | 'replace',
  shutdown: Shutdown,
  work: (job: PlainRecoveryContext) => Promise<number>,
): Promise<void> {
  await runWithCluster(program, shutdown, async (given) => {
    const setup = withAllNodes(given);
    const refusal = findPermissionBlocker(setup.settings, guardedCommandByTask[task]);
    if (refusal !== null) {
      printWarning(`nothing was changed: ${refusal}`);
      return exitCodes.notHealthy;
    }
    const engine = startEngine({ ...setup, keepUpdated: true });
    shutdown.stopOnExit(engine);
    printWarning('reading the cluster');
    const warnings = await prepareRecovery(engine, setup, task);
    const actions = openActions(
      engine,
      setup,
      () => null,
      (service, node) => formatLogCommandHint(service, node, setup.commandLines.formatStep),
    );
    const prompter = withLineWrapping(openTerminalPrompter(shutdown));
    let isOver = false;
    const conclude = (): void => {
      isOver = true;
    };
    const left = setup.faults === null ? interruptedMessage : practiceExitMessage;
    shutdown.onCleanUp('screen', async () => {
      // The empty line is needed because Ctrl+C leaves "^C" on the current line.
      if (!isOver) await prompter.print(['', left]);
    });
    const exitCode = await work({ engine, setup, prompter, actions, warnings, left, conclude });
    conclude();
    return exitCode;
  });
}
