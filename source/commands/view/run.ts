import { setFlagsFromString } from 'node:v8';
import {
  type ClusterSetup,
  find,
  type Missing,
  missingLines,
  practiceHint,
  whatIsMissing,
} from '../../program/find.ts';
import type { TerminalHandover } from '../../program/jump/find-by-jump.ts';
import type { Demo, FirstPage, ProgramOptions, WantedDeployment } from '../../program/program-options.ts';
import { stopEarlyChild } from '../../talosctl/early-child.ts';
import type { InkTerminal } from '../../terminal/ink-terminal.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import type { WelcomeChoice } from '../../ui/welcome.tsx';
import { sendInitialRequests, showClusters } from './show-clusters.ts';
import { takeTerminal, type ViewTerminal } from './terminal.ts';

/**
 * Node.js grows the space for new objects by up to 32 MB whenever many of them survive, as at start-up. That memory is
 * never needed again, and is not released.
 */
const keepMemorySmall = (): void => setFlagsFromString('--semi-space-growth-factor=1');

interface Lent {
  readonly shutdown: Shutdown;
  /** Lends the terminal to ssh, so that it can show its own prompts. */
  readonly lend: TerminalHandover;
}

async function findAndKeep(
  program: ProgramOptions,
  demo: Demo | null,
  { shutdown, lend }: Lent,
): Promise<ClusterSetup> {
  const setup = await find(program, demo, lend);
  shutdown.onCleanUp('files', setup.remove);
  return setup;
}

/** Creates a cluster. Returns its setup, or null if the user quits. */
async function deploy(
  setup: ClusterSetup,
  wanted: WantedDeployment,
  screen: ViewTerminal & { readonly shutdown: Shutdown },
): Promise<ClusterSetup | null> {
  const { openDeployment } = await import('../../program/deploy/deploy.ts');
  const { runDeployScreen, deployExitMessage } = await import('../../ui/ask-deploy.tsx');
  const source = await openDeployment(setup, wanted);
  const { keys, mouse } = setup.settings;
  if ((await runDeployScreen({ ...screen, source, keys, mouse })) === 'quit') {
    const message = deployExitMessage(source);
    screen.shutdown.begin({ kind: 'quit', exitCode: exitCodes.healthy, message });
    return null;
  }
  const opened = await setup.reopen();
  screen.shutdown.onCleanUp('files', opened.remove);
  return opened;
}

/** Shows what the live view is missing and how to fix it. Returns the user's choice. */
async function welcome(
  setup: ClusterSetup,
  missing: Missing,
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
    message: [...missingLines(missing), practiceHint].join('\n'),
  });
  return choice;
}

/** Guides the user to a practice cluster or a new deployment. Returns null if the user quits. */
async function findCluster(
  program: ProgramOptions,
  setup: ClusterSetup,
  { missing, wanted }: { readonly missing: Missing | null; readonly wanted: WantedDeployment | null },
  screen: Parameters<typeof deploy>[2] & Lent,
): Promise<ClusterSetup | null> {
  const choice = missing ? await welcome(setup, missing, screen) : 'deploy';
  if (choice === 'quit') return null;
  if (choice === 'practice') return findAndKeep(program, 'homelab', screen);
  return deploy(setup, wanted ?? { deploy: [] }, screen);
}

/** Runs the screen until the user quits. @throws AppError for an error in the configuration */
export async function runScreen(
  program: ProgramOptions,
  first: FirstPage | null,
  shutdown: Shutdown,
  taken: ViewTerminal | null,
): Promise<void> {
  keepMemorySmall();
  let viewTerminal = taken;
  const lend: TerminalHandover = (work) => {
    const lent = async () => {
      viewTerminal?.terminal.leave();
      process.stdin.setRawMode(false);
      // An earlier screen has been reading keys, so reading must stop or ssh would miss the input.
      process.stdin.resume().pause();
      return work().finally(() => process.stdin.setRawMode(true));
    };
    return viewTerminal ? viewTerminal.terminal.lend(lent) : lent();
  };
  let setup = await findAndKeep(program, program.demo, { shutdown, lend });
  const wanted = first !== null && 'deploy' in first ? first : null;
  const missing = wanted === null ? whatIsMissing(setup) : null;
  const hasCluster = !missing && !wanted;
  const initialRequests = hasCluster ? await sendInitialRequests(setup) : null;
  // If the early request has not been reused by now, the configuration has changed since the last start.
  stopEarlyChild();
  viewTerminal ??= takeTerminal(program.framesPerSecond, shutdown);
  viewTerminal.terminal.setTheme(setup.settings.theme);
  if (!hasCluster) {
    const screen = { ...viewTerminal, shutdown, lend };
    const known = await findCluster(program, setup, { missing, wanted }, screen);
    if (!known) return;
    setup = known;
  }
  const picture = hasCluster && first === null ? (taken === null ? 'wanted' : 'drawn') : 'none';
  await showClusters(
    { setup, asked: initialRequests, first, picture, warnings: [] },
    { program, viewTerminal, shutdown },
  );
}
