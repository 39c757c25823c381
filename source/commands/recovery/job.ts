import type { SaidLine } from '../../domain/lines.ts';
import { lastValue } from '../../domain/loaded.ts';
import { type GuardedCommand, whyNotAllowed } from '../../domain/roles.ts';
import { openActions } from '../../program/actions/actions.ts';
import { type Engine, startEngine, whenWhole } from '../../program/engine.ts';
import type { ClusterSetup } from '../../program/find.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { findClusterId } from '../../program/run/unfinished-run.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { unfinishedRun } from '../../state/run/find-run.ts';
import { isSettled, whenSettled } from '../../state/settled.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { wrapWords } from '../../text/width.ts';
import type { ActionsSource } from '../../ui/data-sources.ts';
import { logCommandHint } from '../actions/action.ts';
import { openVoice, type Prompter } from '../actions/run.ts';
import { warn, withCluster } from '../shared/print.ts';
import { readDeadlineMs, withAllNodes } from '../shared/read-cluster.ts';

/** Prints sentences, and commands to copy. */
export interface RecoveryVoice extends Omit<Prompter, 'say'> {
  say(lines: readonly SaidLine[]): Promise<void>;
}

/** A dialogue about a cluster that changes it, one confirmed step after the other. */
export interface RecoveryJob {
  readonly engine: Engine;
  readonly found: ClusterSetup;
  readonly voice: RecoveryVoice;
  readonly actions: ActionsSource;
  /** What a run of talos-tui may still do to the nodes. */
  readonly warnings: readonly string[];
  /** What stays if it ends here, and how to continue. */
  readonly left: string;
  /** The user knows how it has ended: nothing more is said when the program ends. */
  readonly conclude: () => void;
}

function wrapping(voice: Prompter): RecoveryVoice {
  const wrapped = (line: SaidLine): readonly string[] => {
    if (typeof line !== 'string') return [`command: ${line.command}`];
    return line === '' ? [line] : wrapWords(line, process.stdout.columns || 80);
  };
  return { ...voice, say: (lines) => voice.say(lines.flatMap(wrapped)) };
}

/** A restore needs no more than this to start: without quorum, neither etcd nor Kubernetes answers. */
export const isNamed = (state: ClusterState): boolean =>
  isSettled(state) || state.clusterName.status === 'ok';

const leftWords = 'What was done until now stays. To continue, run the same command again.';
const practiceWords = 'The practice cluster ends with talos-tui.';

/**
 * Reads the whole cluster, and begins a dialogue.
 *
 * @param needed - what the session must be allowed to do
 * @throws AppError `configuration` for wrong usage, and without a talosconfig
 */
export async function withJob(
  program: ProgramOptions,
  needed: GuardedCommand,
  shutdown: Shutdown,
  work: (job: RecoveryJob) => Promise<number>,
): Promise<void> {
  await withCluster(program, shutdown, async (given) => {
    const found = withAllNodes(given);
    const refusal = whyNotAllowed(found.settings, needed);
    if (refusal !== null) {
      warn(`nothing was changed: ${refusal}`);
      return exitCodes.notHealthy;
    }
    const engine = startEngine({ ...found, keepUp: true });
    shutdown.onCleanUp('processes', engine.stop);
    warn('reading the cluster');
    if (needed === 'bootstrap') await whenSettled(engine.store, readDeadlineMs, isNamed);
    else await whenWhole(engine, readDeadlineMs);
    const state = engine.store.getState();
    const actions = openActions(engine, found, () => null, logCommandHint);
    const clusterId = await findClusterId(engine);
    const run = unfinishedRun(found.stateFolder, lastValue(state.clusterName) ?? state.context, clusterId);
    const warnings = run === null ? [] : [run];
    const voice = wrapping(openVoice(shutdown));
    let isOver = false;
    const conclude = (): void => {
      isOver = true;
    };
    const left = found.faults === null ? leftWords : practiceWords;
    shutdown.onCleanUp('screen', async () => {
      // Ctrl+C leaves "^C" on its line.
      if (!isOver) await voice.say(['', left]);
    });
    const exitCode = await work({ engine, found, voice, actions, warnings, left, conclude });
    conclude();
    return exitCode;
  });
}
