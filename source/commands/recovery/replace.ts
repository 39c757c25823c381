import { getNodeRole, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { parseTypedAddresses } from '../../domain/deploy/addresses.ts';
import { type Engine, startEngine, waitForAllNodesRead } from '../../program/engine.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { replaceMachine } from '../../program/recovery/replace.ts';
import { fixSingleNode } from '../../program/selection.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { printWarning, runWithCluster } from '../shared/print.ts';
import { clusterReadTimeoutMs, findNodesByName, withAllNodes, withUnreachableError } from '../shared/read-cluster.ts';
import { usageError } from '../usage.ts';
import { openLiveView } from '../view/open.ts';
import { type PlainRecoveryContext, withRecoveryJob } from './job.ts';
import { createPlainRecoveryUi, printRecoveryResult } from './plain-guide.ts';
import { previewReplacement } from './replace-preview.ts';

/** @throws AppError `configuration` if there is no such node */
function requireNode(typed: string, { store }: Engine): NodeRecord {
  const state = store.getState();
  const [node] = withUnreachableError(state, () => findNodesByName([typed], state));
  if (!node) throw usageError(`no node ${JSON.stringify(sanitizeLine(typed))}`);
  return node;
}

/** @throws AppError `configuration` for invalid usage, or if there is no talosconfig */
export async function runReplaceDryRun(
  program: ProgramOptions,
  typed: string,
  overrides: readonly string[],
  shutdown: Shutdown,
): Promise<void> {
  await runWithCluster(program, shutdown, async (given) => {
    const setup = withAllNodes(given);
    const engine = startEngine({ ...setup, keepUpdated: true });
    shutdown.stopOnExit(engine);
    if (process.stderr.isTTY) printWarning('reading the cluster');
    await waitForAllNodesRead(engine, clusterReadTimeoutMs);
    return previewReplacement(
      engine,
      setup,
      requireNode(await fixSingleNode(setup, typed), engine),
      program.json,
      overrides,
    );
  });
}

/** Asks for the new machine's addresses. Returns none if the user will add it later, or on a practice cluster. */
async function askForNewMachine({ prompter, setup }: PlainRecoveryContext): Promise<readonly string[]> {
  while (setup.faults === null) {
    const typed = await prompter.request('the address of the new machine to add it now', 'add it later');
    if (typed === null) break;
    const read = parseTypedAddresses(typed);
    if (!('problem' in read)) return read.addresses;
    await prompter.print([read.problem]);
  }
  return [];
}

/**
 * Runs `talos-tui replace NODE`. It removes a dead machine in confirmed steps, then offers to deploy a new one.
 * @throws AppError `configuration` for invalid usage, or if there is no talosconfig
 */
export async function runReplace(
  program: ProgramOptions,
  typed: string,
  overrides: readonly string[],
  shutdown: Shutdown,
): Promise<void> {
  const endDialogue = shutdown.startScope();
  await withRecoveryJob(program, 'replace', shutdown, async (job) => {
    const node = requireNode(await fixSingleNode(job.setup, typed), job.engine);
    const result = await replaceMachine({ ...job, overrides, guide: createPlainRecoveryUi(job.prompter) }, node);
    const exitCode = await printRecoveryResult(job.prompter, result);
    job.conclude();
    const addresses = exitCode === exitCodes.healthy ? await askForNewMachine(job) : [];
    if (addresses.length === 0) return exitCode;
    await endDialogue();
    const replacesControlPlane = getNodeRole(node) === 'controlplane';
    await openLiveView(program, { deploy: addresses, replacesControlPlane }, shutdown);
    // This promise never resolves, because the live view now decides when the program ends.
    return new Promise<never>(() => {});
  });
}
