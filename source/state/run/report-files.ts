import { existsSync } from 'node:fs';
import { isRunComplete } from '../../domain/run/machine/transitions.ts';
import { buildRunPage } from '../../domain/run/page/page.ts';
import {
  type CordonedNode,
  describeOtherCordons,
  getLeftoverCordons,
  isRunDrainingNode,
} from '../../domain/run/preflight/leftovers.ts';
import {
  buildRunReport,
  describeDowngradeOption,
  describeNextUpgradeStep,
  listRunBreakages,
  listUpgradedNodes,
  type RunReport,
} from '../../domain/run/report/report.ts';
import { formatReportMarkdown } from '../../domain/run/report/report-markdown.ts';
import { listEvidenceRows } from '../../domain/run/verify/evidence.ts';
import { writeTextAtomically } from '../../run-step/durable-files.ts';
import { explainError } from '../../text/file-text.ts';
import type { EffectHandlers } from './effect-handlers.ts';
import { getJournalStateFolder } from './journal.ts';
import { listOwnCordons, saveOwnCordons } from './own-cordons.ts';
import type { LiveRun } from './run-progress.ts';
import { getOwnStep } from './run-summary.ts';
import type { FollowedStep } from './run-view.ts';

/** A run's report files are next to its journal. */
export function getReportPaths(journal: string): { readonly markdown: string; readonly json: string } {
  const stem = journal.replace(/\.jsonl$/, '');
  return { markdown: `${stem}.md`, json: `${stem}.json` };
}

/** A run counts as finished once its report has been written. */
export const hasRunReport = (journal: string): boolean => existsSync(getReportPaths(journal).json);

/** The JSON file is written last, so its presence means the report is complete. File errors are thrown. */
function writeReport(journal: string, report: RunReport, markdown: string): void {
  const files = getReportPaths(journal);
  writeTextAtomically(files.markdown, markdown);
  writeTextAtomically(files.json, `${JSON.stringify(report, null, 2)}\n`);
}

/** Saves the cordons that the run leaves. Otherwise the next run would mistake them for an administrator's. */
function saveLeftoverCordons({ journal, track: { state } }: LiveRun, cordoned?: readonly CordonedNode[]): void {
  const left = [...getLeftoverCordons(state)].map(([address, isLeft]) => [
    address,
    isLeft && (cordoned?.some((node) => node.address === address) ?? true),
  ]);
  try {
    saveOwnCordons(getJournalStateFolder(journal), state.plan.clusterId, Object.fromEntries(left));
  } catch {
    // A failure is ignored, because the report lists the cordons as well.
  }
}

/** Builds and saves the report of an ended run. If saving fails, it is still shown, along with the error. */
export async function finishRunReport(
  live: LiveRun,
  step: FollowedStep | null,
  handlers: EffectHandlers,
  signal: AbortSignal,
): Promise<void> {
  const { journal, begunAt, track, entries } = live;
  const { plan } = track.state;
  saveLeftoverCordons(live);
  const isUpgrade = plan.nodes.some(({ image }) => image !== null);
  const installImages = isUpgrade
    ? await handlers.installImages({ ...plan, nodes: listUpgradedNodes(track.state) }, signal)
    : {};
  const readOwnCordons = () => listOwnCordons(getJournalStateFolder(journal), plan.clusterId);
  const cordoned = await handlers.listCordons(signal, readOwnCordons());
  const isPathDone = isUpgrade && isRunComplete(track.state) && describeNextUpgradeStep(track.state) === null;
  const manifests = isPathDone ? await handlers.manifestsLeft(signal) : [];
  if (signal.aborted) return;
  // Saves the cordons again, because the drain's cordon may have been removed since the node was last observed.
  if (isRunDrainingNode(track.state)) saveLeftoverCordons(live, cordoned);
  live.alsoLeft = [...describeOtherCordons(track.state, cordoned, readOwnCordons()), ...manifests];
  const endedAt = track.endedAt ?? begunAt;
  const report = buildRunReport({
    state: track.state,
    journal,
    startedAt: begunAt,
    endedAt,
    entries,
    installImages,
    alsoLeft: live.alsoLeft,
  });
  live.ended = report;
  live.breakages = listRunBreakages({ state: track.state, entries });
  const reported = getOwnStep({ step, state: track.state })?.reported ?? null;
  // The page would only point to the report's own section on these images.
  const ended = { ...report, installImages: { stale: [], notRead: [] } };
  const page = buildRunPage({ ...track, reported, ended, alsoLeft: live.alsoLeft }, endedAt);
  const evidence = live.evidence ? listEvidenceRows(live.evidence) : [];
  live.report = formatReportMarkdown(report, describeDowngradeOption(track.state), page, evidence);
  try {
    writeReport(journal, report, live.report);
  } catch (error) {
    live.problem = `the report could not be written: ${explainError(error)}`;
  }
}
