import { describePendingBoot } from '../../domain/cluster/history/pending-boots.ts';
import { type StateSetup, withChangeHistory } from '../../program/history.ts';
import { selectAdvise } from '../../state/advice.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectPendingBoots } from '../../state/pending-boots.ts';
import type { RecoveryManager } from '../../state/recovery/recoveries.ts';
import type { RunSource } from '../../ui/core/screen.ts';
import { getRunProgress } from '../../ui/pages/run-view.ts';
import { formatExitMessage } from '../../ui/run/quit.ts';

/** Says what the user leaves unfinished. An open run speaks for its current node itself. */
export function formatViewExitMessage(
  setup: StateSetup,
  cluster: ClusterState,
  run: RunSource,
  recovery: RecoveryManager,
): string | null {
  const state = getRunProgress(run.getState())?.state;
  const current = state?.phase === 'ended' ? undefined : state?.plan.nodes[state.at];
  const pending = selectPendingBoots(withChangeHistory(setup, cluster)).filter(
    ({ address }) => address !== current?.address,
  );
  return (
    [formatExitMessage(run, recovery, selectAdvise(cluster)) ?? [], pending.map(describePendingBoot)]
      .flat()
      .join('\n') || null
  );
}
