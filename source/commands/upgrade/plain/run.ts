import { findWantedVersions } from '../../../domain/drift/drift-state.ts';
import type { UpgradeChoices } from '../../../domain/preflight/plan.ts';
import { describeNextUpgradeStep } from '../../../domain/run/report/report.ts';
import type { ClusterSetup } from '../../../program/cluster-setup.ts';
import { openDrift } from '../../../program/drift/drift.ts';
import type { ProgramOptions, UpgradeArgs } from '../../../program/program-options.ts';
import { assertRunKeepsTo } from '../../../program/run/keep-to-selection.ts';
import { fixUpgradeNodes } from '../../../program/selection.ts';
import { readUpgrades } from '../../../program/timeline/timeline.ts';
import type { Shutdown } from '../../../terminal/shutdown.ts';
import { AppError, exitCodes } from '../../../text/errors.ts';
import { openPlainSession, type PlainSession } from '../../run/plain-session.ts';
import { hasUpgraded, updateFolderAfterUpgrade } from '../../run/update-folder.ts';
import { loadCommandSetup } from '../../shared/print.ts';
import { offerPlainManifestsUpdate } from '../../upgrade-k8s/manifests.ts';
import { runPlainWizard } from './wizard.ts';

const noFaultHint = 'To practise a failure, start again with --fault NAME, such as --fault upgrade-rolls-back.';

/** Lets another command change the choices before planning. If it returns a number, that is the exit code. */
type PrepareChoicesHook = (
  setup: ClusterSetup,
  session: PlainSession,
  choices: UpgradeChoices,
) => Promise<UpgradeChoices | number>;

/** Returns the exit code. @throws AppError if no upgrade can be planned */
async function upgradeCluster(
  setup: ClusterSetup,
  given: UpgradeArgs,
  shutdown: Shutdown,
  prepare?: PrepareChoicesHook,
): Promise<number> {
  const typed = await fixUpgradeNodes(setup, given);
  await assertRunKeepsTo(typed, setup);
  const session = openPlainSession(setup, typed, shutdown);
  const { engine, opened, dialogue } = session;
  const { store, feed } = engine;
  void opened.upgrade.releaseList?.refresh();
  if (setup.faults?.wereGiven === false) await dialogue.print([noFaultHint]);
  const exitCode = await runPlainWizard({
    isNamed: typed.nodes.length + typed.leaveOut.length > 0,
    hasTarget: typed.to !== null && !prepare,
    dialogue,
    upgrade: opened.upgrade,
    cluster: store,
    refresh: feed.refresh,
    readUpgrades: () => readUpgrades(engine, setup),
    async readFolderVersion() {
      const { reader } = openDrift(engine, opened.folder);
      await reader.read();
      return findWantedVersions(reader.store.getState()).Talos;
    },
    now: Date.now,
    prepare: prepare && ((choices) => prepare(setup, session, choices)),
  });
  const view = opened.upgrade.run.getState();
  if (!hasUpgraded(view)) return exitCode;
  await updateFolderAfterUpgrade(session, setup);
  const isPathDone =
    exitCode === exitCodes.healthy && view.kind === 'ours' && describeNextUpgradeStep(view.run.state) === null;
  if (isPathDone) await offerPlainManifestsUpdate(session, setup, 'Talos');
  return exitCode;
}

/**
 * Runs the upgrade wizard with plain lines and prompts, without colours or cursor movement.
 * @throws AppError `configuration` for invalid usage, or if there is no talosconfig
 */
export async function runPlainUpgrade(
  program: ProgramOptions,
  upgrade: UpgradeArgs,
  shutdown: Shutdown,
  prepare?: PrepareChoicesHook,
): Promise<void> {
  const { setup, missing } = await loadCommandSetup(program, shutdown);
  const end = (exitCode: number, message: string | null): void => shutdown.begin({ kind: 'quit', exitCode, message });
  try {
    end(missing ? exitCodes.nothingRead : await upgradeCluster(setup, upgrade, shutdown, prepare), null);
  } catch (error) {
    if (!(error instanceof AppError)) throw error;
    // The error goes through the shutdown, so that the child processes end first.
    const { kind, message, hint } = error;
    const exitCode = kind === 'configuration' ? exitCodes.usage : exitCodes.nothingRead;
    end(exitCode, [`talos-tui: ${message}`, ...(hint === null ? [] : [hint])].join('\n'));
  }
}
