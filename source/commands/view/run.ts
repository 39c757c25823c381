import {
  type ClusterSetup,
  findMissingPrerequisite,
  formatMissingPrerequisite,
  type MissingPrerequisite,
  practiceClusterHint,
  resolveClusterSetup,
} from '../../program/cluster-setup.ts';
import type { TerminalHandover } from '../../program/jump/jump-setup.ts';
import type { DemoChoice, DeployArguments, FirstPage, ProgramOptions } from '../../program/program-options.ts';
import { saveMemory } from '../../program/save-memory.ts';
import { fixUpgradeNodes } from '../../program/selection.ts';
import { stopEarlyChild } from '../../talosctl/early-child.ts';
import type { InkTerminal } from '../../terminal/ink-terminal.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import type { WelcomeChoice } from '../../ui/welcome.tsx';
import { createSetupTerminal } from '../shared/setup-terminal.ts';
import { sendInitialRequests, showClusters } from './show-clusters.ts';
import { takeOverTerminal, type ViewTerminal } from './terminal.ts';

interface TerminalLendingContext {
  readonly shutdown: Shutdown;
  /** Lends the terminal to ssh, so that it can show its own prompts. */
  readonly lend: TerminalHandover;
}

async function loadSetupWithCleanup(
  program: ProgramOptions,
  demo: DemoChoice | null,
  { shutdown, lend }: TerminalLendingContext,
): Promise<ClusterSetup> {
  const setup = await resolveClusterSetup(program, demo, createSetupTerminal(lend));
  shutdown.onCleanUp('files', setup.remove);
  return setup;
}

/** Creates a cluster. Returns its setup, or null if the user quits. */
async function runDeployWizard(
  setup: ClusterSetup,
  deployment: DeployArguments,
  screen: ViewTerminal & { readonly shutdown: Shutdown },
): Promise<ClusterSetup | null> {
  const { openDeployment } = await import('../../program/deploy/deploy.ts');
  const { runDeployScreen, deployExitMessage } = await import('../../ui/deploy-screen.tsx');
  const source = await openDeployment(setup, deployment);
  const { keys, mouse } = setup.settings;
  if ((await runDeployScreen({ ...screen, source, keys, mouse })) === 'quit') {
    const message = deployExitMessage(source, setup.commandLines.formatStep);
    screen.shutdown.begin({ kind: 'quit', exitCode: exitCodes.healthy, message });
    return null;
  }
  const opened = await setup.reopen();
  screen.shutdown.onCleanUp('files', opened.remove);
  return opened;
}

/** Shows what the live view is missing and how to fix it. Returns the user's choice. */
async function showWelcomeScreen(
  setup: ClusterSetup,
  missing: MissingPrerequisite,
  screen: { readonly terminal: InkTerminal; readonly shutdown: Shutdown },
): Promise<WelcomeChoice> {
  const { showWelcomeScreen } = await import('../../ui/welcome.tsx');
  const isWithoutCluster = setup.settings.talosconfig === null;
  const choice = await showWelcomeScreen({ ...screen, missing: { ...missing, isWithoutCluster } });
  if (choice !== 'quit') return choice;
  const exitCode = missing.kind === 'configuration' ? exitCodes.usage : exitCodes.nothingRead;
  screen.shutdown.begin({
    kind: 'quit',
    exitCode,
    message: [...formatMissingPrerequisite(missing), practiceClusterHint].join('\n'),
  });
  return choice;
}

/** Guides the user to a practice cluster or a new deployment. Returns null if the user quits. */
async function setUpMissingCluster(
  program: ProgramOptions,
  setup: ClusterSetup,
  {
    missing,
    wanted: deployment,
  }: { readonly missing: MissingPrerequisite | null; readonly wanted: DeployArguments | null },
  screen: Parameters<typeof runDeployWizard>[2] & TerminalLendingContext,
): Promise<ClusterSetup | null> {
  const choice = missing ? await showWelcomeScreen(setup, missing, screen) : 'deploy';
  if (choice === 'quit') return null;
  if (choice === 'practice') return loadSetupWithCleanup(program, 'homelab', screen);
  return runDeployWizard(setup, deployment ?? { deploy: [] }, screen);
}

/** @throws AppError if the nodes of an upgrade cannot be found, or an unfinished run has others */
async function withFixedNodes(setup: ClusterSetup, page: FirstPage | null): Promise<FirstPage | null> {
  if (page === null || !('upgrade' in page)) return page;
  const upgrade = await fixUpgradeNodes(setup, page.upgrade);
  await (await import('../../program/run/keep-to-selection.ts')).assertRunKeepsTo(upgrade, setup);
  return { upgrade };
}

/** Runs the screen until the user quits. @throws AppError for an error in the configuration */
export async function runLiveView(
  program: ProgramOptions,
  firstPage: FirstPage | null,
  shutdown: Shutdown,
  earlyTerminal: ViewTerminal | null,
): Promise<void> {
  // With several clusters, the garbage collector would take a quarter of our time.
  if (!program.contexts) saveMemory();
  let viewTerminal = earlyTerminal;
  const lend: TerminalHandover = (work) => {
    const lent = async () => {
      // Node notices a removed 'readable' listener only on the next tick, and ignores a pause until then.
      await new Promise(setImmediate);
      viewTerminal?.terminal.leave();
      process.stdin.setRawMode(false);
      // An earlier screen has been reading keys, so reading must stop or ssh would miss the input.
      process.stdin.resume().pause();
      return work().finally(() => process.stdin.setRawMode(true));
    };
    return viewTerminal ? viewTerminal.terminal.lend(lent) : lent();
  };
  let setup = await loadSetupWithCleanup(program, program.demo, { shutdown, lend });
  const deployment = firstPage !== null && 'deploy' in firstPage ? firstPage : null;
  const missing = deployment === null ? findMissingPrerequisite(setup) : null;
  const hasCluster = !missing && !deployment;
  const first = hasCluster ? await withFixedNodes(setup, firstPage) : firstPage;
  const initialRequests = hasCluster ? await sendInitialRequests(setup) : null;
  // An early talosctl request that is still unclaimed is stopped, because the configuration has changed since.
  stopEarlyChild();
  viewTerminal ??= takeOverTerminal(program.framesPerSecond, shutdown);
  viewTerminal.terminal.setTheme(setup.settings.theme);
  if (!hasCluster) {
    const screen = { ...viewTerminal, shutdown, lend };
    const newSetup = await setUpMissingCluster(program, setup, { missing, wanted: deployment }, screen);
    if (!newSetup) return;
    setup = newSetup;
  }
  const picture = hasCluster && firstPage === null ? (earlyTerminal === null ? 'wanted' : 'drawn') : 'none';
  await showClusters(
    { setup, prefetch: initialRequests, first, picture, warnings: [] },
    { program, viewTerminal, shutdown },
  );
}
