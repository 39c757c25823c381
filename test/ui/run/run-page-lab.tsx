import type { RunState } from '../../../source/domain/run/types.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import type { RunProgress } from '../../../source/state/run/run-view.ts';
import { getRunProgress } from '../../../source/ui/pages/run-view.ts';
import { type AppFrameOptions, renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { fakeRun, progressOf } from '../../helpers/runs.ts';
import { choices, fakeUpgrade, planFor } from '../../helpers/upgrade.ts';

/** The run page, once its question takes keys. */
export async function openRunPage(
  state: RunState,
  options: AppFrameOptions = {},
  patch: Partial<RunProgress> = {},
  cluster: ClusterState = clusterOf(homelabNodes),
) {
  const run = fakeRun({ kind: 'ours', run: progressOf(state, patch) });
  const upgrade = fakeUpgrade((chosen) => planFor(homelabNodes, chosen), choices, null, run);
  const app = await renderApp(cluster, { columns: 80, rows: 24, upgrade, ...options });
  await app.press('u5');
  await app.elapse(400);
  return {
    app,
    /** What the page has told the run. */
    listAsked: () => run.asked.filter((one) => one !== 'open'),
    getState: () => getRunProgress(run.getState())?.state,
    show: (next: RunState) => run.store.setState({ kind: 'ours', run: progressOf(next, patch) }, true),
    getField: () => app.screen.view.getState().pageViews.run?.field?.kind,
    async type(text: string): Promise<void> {
      for (const key of [...text, '\r']) await app.press(key);
    },
  };
}
