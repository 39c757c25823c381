import { appGlyphs, formatAppProblem, listProblemApps } from '../../domain/apps/summary.ts';
import { limitLines } from '../../domain/base/count-text.ts';
import type { Failure } from '../../domain/base/failure.ts';
import { describePendingBoot } from '../../domain/cluster/history/pending-boots.ts';
import { hasTopic } from '../../domain/doctor/finding.ts';
import { getAppName } from '../../domain/kubernetes/workload.ts';
import { formatWithSubject } from '../../domain/problems/problems.ts';
import { clusterStateFromSettings } from '../../program/cluster-store.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { selectAdvise } from '../../state/advice.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { buildJsonSnapshot, hasNoNodeData } from '../../state/json-snapshot.ts';
import { selectPendingBoots } from '../../state/pending-boots.ts';
import { describeTakenDownNode, selectTakenDownNodes } from '../../state/planned-nodes.ts';
import { selectProblems, selectReasons } from '../../state/problems.ts';
import { selectReleaseNotices } from '../../state/release-notices.ts';
import { selectUncertainListReason } from '../../state/selectors.ts';
import { applyContactStatuses } from '../../state/updates.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { plannedOutageGlyph } from '../../ui/format/cells.ts';
import { headerTexts } from '../../ui/format/header.ts';
import { duePatchLines } from '../../views/releases.ts';
import { formatNodeTable } from '../shared/node-table.ts';
import { type CommandOutput, getContextPrefix, loadCommandSetup, openStdoutPrinter } from '../shared/print.ts';
import { describeUnchecked, readSnapshot } from '../shared/read-snapshot.ts';

function getExitCode(state: ClusterState, now: number): number {
  const snapshot = buildJsonSnapshot(state, now);
  if (hasNoNodeData(snapshot)) return exitCodes.nothingRead;
  return snapshot.cluster.health === 'healthy' ? exitCodes.healthy : exitCodes.notHealthy;
}

/** Builds the object for `--json`, which is documented in docs/json-fields.md. */
export function buildNodesJsonOutput(state: ClusterState, now: number): CommandOutput {
  return {
    text: `${JSON.stringify(buildJsonSnapshot(state, now), null, 2)}\n`,
    exitCode: getExitCode(state, now),
  };
}

/** An unfinished run and the full volume of a running application are in no other list. */
const listOtherProblems = (state: ClusterState) =>
  selectProblems(state).filter(({ subject, finding }) => subject.kind === 'run' || hasTopic(finding, 'pod volume'));

/**
 * Builds the table for `--once`, with full reasons below it. It may be piped, so the terminal width is ignored.
 * @param namesReleases - only a terminal hears of new releases, which would fill cron's mail
 */
export function buildNodesTableOutput(
  state: ClusterState,
  now: number,
  namesReleases = process.stdout.isTTY === true,
): CommandOutput {
  const reasons = selectReasons(state, 'etcd', 'api', 'node').map(formatWithSubject);
  const incomplete = selectUncertainListReason(state);
  const data = [
    ...(state.outsideUpgrade?.text ? [`${plannedOutageGlyph} ${state.outsideUpgrade.text}`] : []),
    ...selectTakenDownNodes(state)
      .flatMap((node) => describeTakenDownNode(node) ?? [])
      .map((text) => `${plannedOutageGlyph} ${text}`),
    ...selectReasons(state, 'data').map(({ text }) => `✖ ${text}`),
    ...selectReasons(state, 'rule').map((reason) => `▲ ${formatWithSubject(reason)}`),
    ...selectPendingBoots(state).map((boot) => `! ${describePendingBoot(boot)}`),
    ...limitLines(
      listProblemApps(state).map((app) => `${appGlyphs[app.state]} ${formatAppProblem(getAppName(app.key), app, now)}`),
      10,
    ),
    ...listOtherProblems(state).map((problem) => `▲ ${formatWithSubject(problem)}`),
    ...selectReasons(state, 'unread').map(({ text }) => `○ ${text}`),
  ];
  const due = namesReleases ? duePatchLines(selectReleaseNotices(state), selectAdvise(state)) : [];
  const exitCode = getExitCode(state, now);
  const lines = [
    headerTexts(state).join(' · '),
    '',
    ...formatNodeTable(state, now),
    ...(reasons.length > 0 ? ['', ...reasons] : []),
    ...(data.length > 0 ? ['', ...data] : []),
    ...(incomplete === null ? [] : ['', `The node list may be incomplete: ${incomplete}.`]),
    ...(state.accessFailure?.hint ? [`→ ${state.accessFailure.hint}`] : []),
    ...(exitCode === exitCodes.nothingRead ? [] : ['', describeUnchecked(state)]),
    ...(due.length > 0 ? ['', ...due] : []),
  ];
  return { text: `${lines.join('\n')}\n`, exitCode };
}

/** Marks every node as failing, so that each one shows why it has no data. */
function markTalosctlMissing(state: ClusterState, { kind, message, hint }: Failure): ClusterState {
  const error = { kind, message, hint };
  const contact = { state: 'failing', failures: 1, error, since: Date.now() } as const;
  return applyContactStatuses({ ...state, accessFailure: error }, new Map(state.nodes.ids.map((id) => [id, contact])));
}

/**
 * Takes one snapshot, with warnings on standard error. Without talosctl, the snapshot is empty and says why.
 * @throws AppError `configuration` if there is no talosconfig
 */
export async function readNodesOnce(
  program: ProgramOptions,
  shutdown: Shutdown,
  hasPreview = false,
): Promise<ClusterState> {
  const { setup, missing } = await loadCommandSetup(program, shutdown);
  if (missing) return markTalosctlMissing(clusterStateFromSettings(setup.settings), missing);
  return (await readSnapshot({ ...setup, prefix: getContextPrefix(program), hasPreview }, shutdown)).state;
}

/** @throws AppError `configuration` if there is no talosconfig */
export async function printNodesOnce(program: ProgramOptions, shutdown: Shutdown, hasPreview = false): Promise<void> {
  const state = await readNodesOnce(program, shutdown, hasPreview);
  const { text, exitCode } = (program.json ? buildNodesJsonOutput : buildNodesTableOutput)(state, Date.now());
  await openStdoutPrinter(shutdown)(text);
  shutdown.begin({ kind: 'quit', exitCode, message: null });
}
