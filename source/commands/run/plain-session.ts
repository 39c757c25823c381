import { openPlan } from '../../domain/advice/steps.ts';
import { getKubeUpgrade } from '../../domain/run/machine/transitions.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { hasOtherContexts } from '../../program/contexts/other-contexts.ts';
import { createFolderOpener } from '../../program/drift/drift.ts';
import { type Engine, startEngine } from '../../program/engine.ts';
import type { UpgradeArgs } from '../../program/program-options.ts';
import { openUpgradeServices, type UpgradeServices } from '../../program/upgrade/upgrade.ts';
import type { RunView } from '../../state/run/run-view.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { getRunProgress } from '../../ui/pages/run-view.ts';
import type { Dialogue } from '../shared/dialogue.ts';
import { reportLinkChanges } from '../shared/link-reporter.ts';
import { openDialogue } from '../shared/open-dialogue.ts';
import { printWarning } from '../shared/print.ts';

/**
 * Says what continues if the user quits before the run has ended, and how to resume it.
 * @param left - one sentence for each operation that continues on its own
 */
export function exitNoticeLinesForRun(view: RunView, left: readonly string[]): readonly string[] {
  const run = getRunProgress(view);
  if (view.kind === 'theirs') return ['left: the run continues in the other talos-tui'];
  if (view.kind !== 'ours' || !run) return ['left: nothing was started'];
  if (run.state.phase === 'ended') return [];
  const { task } = run.state.plan;
  const ofOtherTasks = task.kind === 'apply' ? openPlan('apply') : openPlan('upgrade', '--plain');
  const resume = getKubeUpgrade(task) ? openPlan('upgrade-k8s') : ofOtherTasks;
  return [
    ...(left.length === 0 ? ['left: nothing is in progress; no node goes down on its own'] : []),
    ...left.map((sentence) => `left: ${sentence}`),
    `${run.state.advise(resume)} resumes the run, and asks again before every node`,
  ];
}

/** Notifies an absent user that a question is waiting. */
async function startSessionNotifications(
  { engine, opened, dialogue }: PlainSession,
  setup: ClusterSetup,
  shutdown: Shutdown,
): Promise<void> {
  const { startNotifying } = await import('../shared/notify.ts');
  let typedAt = 0;
  process.stdin.on('data', () => {
    typedAt = performance.now();
  });
  startNotifying(
    {
      settings: setup.settings.notify,
      isPractice: setup.faults !== null,
      hasOtherContexts: hasOtherContexts(setup.settings),
      cluster: engine.store,
      incidents: engine.incidents,
      run: opened.upgrade.run,
      actions: null,
      typedAt: () => typedAt,
      write: process.stdout.isTTY ? (sequence) => process.stdout.write(sequence) : null,
      onFailure: (text) => void dialogue.print([text]),
    },
    shutdown,
  );
}

/** A connection to a cluster, with a line-based dialogue about its run. */
export interface PlainSession {
  readonly engine: Engine;
  readonly opened: UpgradeServices;
  readonly dialogue: Dialogue;
  /** Marks the outcome as reported, so that no further message is printed on exit. */
  readonly conclude: () => void;
}

/**
 * Starts a dialogue about a cluster's run. On exit, it prints what is still in progress.
 * @param typed - the requested upgrade, or null if there is none
 * @throws AppError `configuration` for an invalid target
 */
export function openPlainSession(setup: ClusterSetup, typed: UpgradeArgs | null, shutdown: Shutdown): PlainSession {
  const engine = startEngine({ ...setup, keepUpdated: true });
  engine.apps.start();
  shutdown.stopOnExit(engine);
  const opened = openUpgradeServices(engine, setup, typed, createFolderOpener(setup, true));
  for (const warning of opened.warnings) printWarning(warning);
  const { run } = opened.upgrade;
  const dialogue = openDialogue(shutdown);
  const stopReporting = reportLinkChanges(engine.store, (line) => void dialogue.print([line]));
  // A practice cluster and its run end with the program, so there is nothing to report on exit.
  let isConcluded = setup.faults !== null;
  shutdown.onCleanUp('screen', async () => {
    stopReporting();
    dialogue.stop();
    const lines = isConcluded ? [] : exitNoticeLinesForRun(run.getState(), run.leftRunning());
    // The empty line is needed because Ctrl+C leaves "^C" on the current line.
    if (lines.length > 0) await dialogue.print(['', ...lines]);
  });
  const conclude = (): void => {
    isConcluded = true;
  };
  const session = { engine, opened, dialogue, conclude };
  void startSessionNotifications(session, setup, shutdown);
  return session;
}
