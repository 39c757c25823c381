import { openPlan } from '../../domain/advice/steps.ts';
import { formatNameList } from '../../domain/base/count-text.ts';
import { describeRunTask } from '../../domain/run/kinds.ts';
import { listNodesOutsideSelection, type NodeSelection } from '../../domain/run/outside-selection.ts';
import { findRun } from '../../state/run/find-run.ts';
import { listJournalFiles } from '../../state/run/journal.ts';
import { hasRunReport } from '../../state/run/report-files.ts';
import { AppError } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import { lookUpClusterId } from '../machine-names.ts';

/**
 * A command that names nodes must not resume a run of other nodes.
 * @throws AppError `other` if an unfinished run would do that
 */
export async function assertRunKeepsTo(selection: NodeSelection, setup: ClusterSetup): Promise<void> {
  const { nodes, leaveOut = [] } = selection;
  const { stateFolder, commandLines } = setup;
  if (nodes.length + leaveOut.length === 0 || listJournalFiles(stateFolder).every(hasRunReport)) return;
  const clusterId = await lookUpClusterId({ ...setup, remembered: {} });
  if (clusterId === null)
    throw new AppError('unavailable', 'no node responds, so it is unknown whether this cluster has an unfinished run');
  const found = findRun(stateFolder, clusterId);
  const outside = found.kind === 'run' ? listNodesOutsideSelection(found.state, selection) : [];
  if (found.kind !== 'run' || outside.length === 0) return;
  const option = nodes.length > 0 ? '--nodes' : '--leave-out';
  const unfinished = `${describeRunTask(found.state.plan)} is unfinished`;
  throw new AppError(
    'other',
    sanitizeLine(
      `nothing was changed: ${unfinished}, and ${option} leaves out its next nodes: ${formatNameList(outside)}`,
    ),
    `finish or end that run first: ${commandLines.formatStep(openPlan('upgrade'))}`,
  );
}
