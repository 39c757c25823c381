import { statSync } from 'node:fs';
import type { RunInstallation } from '../../domain/cluster/history/pending-boots.ts';
import type { UnfinishedRun } from '../../domain/problems/unfinished-run.ts';
import { holdsOwnCordon } from '../../domain/run/drain/own-cordon.ts';
import { describeRunTask } from '../../domain/run/kinds.ts';
import { isBeforeReboot } from '../../domain/run/machine/installation.ts';
import { getLeftoverCordons } from '../../domain/run/preflight/leftovers.ts';
import type { InstallStatus, RunState } from '../../domain/run/types.ts';
import { listEmptied } from '../../domain/run/undo/undo-state.ts';
import { isSuccessfulExit } from '../../domain/run/verify/health.ts';
import { getStepEndTime, readStepState } from '../../run-step/step-state.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { isKnownToBeLocked, maxJournalsToRead, readRun } from './find-run.ts';
import { getStepFolder } from './followed-step.ts';
import { listRecentJournals } from './journal-owners.ts';
import { hasRunReport } from './report-files.ts';

export interface OpenJournal {
  readonly file: string;
  readonly state: RunState;
  /** In ms since the epoch. */
  readonly lastEventAt: number;
}

function readOpenJournal(file: string): OpenJournal | null {
  const result = readRun(file);
  if (!('run' in result) || !result.run || result.run.state.phase === 'ended') return null;
  const { record, state } = result.run;
  return { file, state, lastEventAt: record.entries.at(-1)?.at ?? record.begunAt };
}

/** The function lists the runs that have not ended, newest first. It replays a journal only if that has grown. */
export function createOpenJournalLister(stateFolder: string): () => readonly OpenJournal[] {
  let cache = new Map<string, { readonly size: number | undefined; readonly journal: OpenJournal | null }>();
  function read(file: string) {
    const size = statSync(file, { throwIfNoEntry: false })?.size;
    const known = cache.get(file);
    if (known && known.size === size) return known;
    return { size, journal: hasRunReport(file) ? null : readOpenJournal(file) };
  }
  return () => {
    const files = listRecentJournals(stateFolder, maxJournalsToRead);
    cache = new Map(files.map((file) => [file, read(file)]));
    return [...cache.values()].flatMap(({ journal }) => journal ?? []);
  };
}

/** The supervisor records an exit that talos-tui did not live to see. */
function readInstallStatus(folder: string): InstallStatus {
  const step = readStepState(folder);
  if (step.kind === 'not started' || step.kind === 'waiting') return 'no';
  return step.kind === 'ended' && isSuccessfulExit(step.end) ? 'yes' : 'not known';
}

function readInstallation({ file, state: { step, plan, at }, lastEventAt }: OpenJournal): RunInstallation | null {
  const node = plan.nodes[at];
  if (!node || !step?.install || !isBeforeReboot(step)) return null;
  const folder = getStepFolder(file, step.ticket, true);
  const status = step.install.end === null ? readInstallStatus(folder) : step.install.installed;
  if (status === 'no') return null;
  const { address, fromVersion, toVersion } = node;
  return { address, fromVersion, toVersion, at: getStepEndTime(folder) ?? lastEventAt, isCertain: status === 'yes' };
}

function findRunningCommand({ file, state: { step, plan, at } }: OpenJournal): string | null {
  if (!step || step.end !== null) return null;
  const isInstalling = step.install?.end === null;
  if (readStepState(getStepFolder(file, step.ticket, isInstalling)).kind !== 'running') return null;
  return sanitizeLine(`talosctl ${step.install && !isInstalling ? 'reboot' : step.action} of ${plan.nodes[at]?.name}`);
}

function listDrainedNodes(state: RunState): readonly string[] {
  const cordons = getLeftoverCordons(state);
  // The last observation of the current node may be older than its drain.
  const isCurrent = (index: number) => index === state.at && state.nodes[index]?.before?.cordoned === false;
  const nodes = state.plan.nodes.filter(({ address }, index) => cordons.get(address) || isCurrent(index));
  return [...nodes.map(({ address }) => address), ...listEmptied(state)];
}

export const toDrivenRun = (kind: 'own' | 'driven', { plan, phase }: RunState): UnfinishedRun => ({
  kind,
  task: sanitizeLine(describeRunTask(plan)),
  isStopped: phase === 'failed' || phase === 'paused',
});

/** For a run that this process does not drive. */
export function inspectOpenJournal(stateFolder: string, journal: OpenJournal): UnfinishedRun {
  const { plan } = journal.state;
  if (isKnownToBeLocked(stateFolder, plan.clusterId)) return toDrivenRun('driven', journal.state);
  const drained = listDrainedNodes(journal.state);
  return {
    kind: 'abandoned',
    task: sanitizeLine(describeRunTask(plan)),
    since: journal.lastEventAt,
    addresses: [...plan.nodes.map(({ address }) => address), ...drained],
    drained,
    heldCordon: holdsOwnCordon(journal.state) ? plan.nodes[journal.state.at]?.address : undefined,
    installation: readInstallation(journal),
    runningCommand: findRunningCommand(journal),
  };
}
