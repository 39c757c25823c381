import { talosTuiLine } from '../../domain/command-line.ts';
import { upgradeIn } from '../../domain/run/turn.ts';
import { folderOpener } from '../../program/drift/drift.ts';
import type { Engine } from '../../program/engine.ts';
import { startEngine } from '../../program/engine.ts';
import type { ClusterSetup } from '../../program/find.ts';
import type { WantedUpgrade } from '../../program/program-options.ts';
import type { OpenUpgrade } from '../../program/upgrade/upgrade.ts';
import { openUpgrade } from '../../program/upgrade/upgrade.ts';
import type { RunView } from '../../state/run/run-view.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { runOf } from '../../ui/pages/run-view.ts';
import type { Dialogue } from '../shared/dialogue.ts';
import { openDialogue } from '../shared/open-dialogue.ts';
import { warn } from '../shared/print.ts';

/**
 * Printed when the user quits before the run has ended: what continues on its own, and how to return.
 *
 * @param left - what continues on its own, a sentence each
 */
export function leavingLines(view: RunView, left: readonly string[]): readonly string[] {
  const run = runOf(view);
  if (view.kind === 'theirs') return ['left: the run continues in the other talos-tui'];
  if (view.kind !== 'ours' || !run) return ['left: nothing was started'];
  if (run.state.phase === 'ended') return [];
  const { task } = run.state.plan;
  const command = upgradeIn(task) ? ['upgrade-k8s'] : task.kind === 'apply' ? ['apply'] : ['upgrade', '--plain'];
  return [
    ...(left.length === 0 ? ['left: nothing is in progress; no node goes down on its own'] : []),
    ...left.map((sentence) => `left: ${sentence}`),
    `${talosTuiLine(...command)} resumes the run, and asks again before every node`,
  ];
}

/** Tells the user who looks elsewhere that a question waits, if the configuration wants that. */
async function notify(
  { engine, opened, dialogue }: PlainSession,
  found: ClusterSetup,
  shutdown: Shutdown,
): Promise<void> {
  const { notify: settings } = found.settings;
  if (settings === null) return;
  const { startNotifying } = await import('../shared/notify.ts');
  let typedAt = 0;
  process.stdin.on('data', () => {
    typedAt = Date.now();
  });
  startNotifying(
    {
      settings,
      cluster: engine.store,
      run: opened.upgrade.run,
      actions: null,
      typedAt: () => typedAt,
      write: (sequence) => process.stdout.write(sequence),
      onFailure: (words) => void dialogue.say([words]),
    },
    shutdown,
  );
}

/** A cluster, and a dialogue about its run. */
export interface PlainSession {
  readonly engine: Engine;
  readonly opened: OpenUpgrade;
  readonly dialogue: Dialogue;
  /** The user knows how it has ended: nothing more is said of it when the program ends. */
  readonly conclude: () => void;
}

/**
 * Begins a dialogue about the run of a cluster. At its end it says what continues.
 *
 * @param typed - the upgrade that was asked for; null: none
 * @throws AppError `configuration` for a target that is none
 */
export function openTalk(found: ClusterSetup, typed: WantedUpgrade | null, shutdown: Shutdown): PlainSession {
  const engine = startEngine({ ...found, keepUp: true });
  shutdown.onCleanUp('processes', engine.stop);
  const opened = openUpgrade(engine, found, typed, folderOpener(found, true));
  for (const warning of opened.warnings) warn(warning);
  const { run } = opened.upgrade;
  const dialogue = openDialogue(shutdown);
  // A practice cluster ends with the program, and its run with it.
  let isConcluded = found.faults !== null;
  shutdown.onCleanUp('screen', async () => {
    dialogue.stop();
    const lines = isConcluded ? [] : leavingLines(run.getState(), run.leftRunning());
    // Ctrl+C leaves "^C" on its line.
    if (lines.length > 0) await dialogue.say(['', ...lines]);
  });
  const conclude = (): void => {
    isConcluded = true;
  };
  const talk = { engine, opened, dialogue, conclude };
  void notify(talk, found, shutdown);
  return talk;
}
