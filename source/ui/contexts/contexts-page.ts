import type { ContextEntry } from '../../domain/contexts/types.ts';
import { shouldUncordonOnQuit } from '../../domain/run/drain/own-cordon.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { bindKeys, type Screen } from '../core/screen.ts';
import { closeAllPages } from '../pages/commands.ts';
import { isOwnRunInProgress } from '../pages/run-view.ts';
import { getViewRowAtCursor } from '../pages/view-table.ts';
import { describeWhatKeepsRunning, getRunningOperationName } from '../run/quit.ts';
import { type Line, wrapHanging } from '../text/lines.ts';
import { openView } from '../views/commands.ts';
import { createViewPage } from '../views/view-page.ts';

const getSelectedContext = (screen: Screen): ContextEntry | undefined =>
  getViewRowAtCursor(screen, 'contexts') as ContextEntry | undefined;

function findSwitchBlocker(screen: Screen): string | null {
  const entry = getSelectedContext(screen);
  if (!entry) return 'no context selected';
  if (entry.isCurrent) return null;
  if (entry.problem !== null) return sanitizeLine(entry.problem);
  const view = screen.upgrade.run.getState();
  if (view.kind === 'ours' && view.run.report === null && shouldUncordonOnQuit(view.run.state))
    return 'the run has yet to uncordon its node; wait until it has';
  const action = getRunningOperationName(screen);
  return action === null ? null : `"${action}" is in progress; wait until it is finished`;
}

/** Opens the selected cluster. If it is already the current one, this only returns to it. */
function switchContext(screen: Screen): void {
  const entry = getSelectedContext(screen);
  if (!entry) return;
  closeAllPages(screen);
  if (!entry.isCurrent) screen.sources.contexts.open(entry.name);
}

/** Explains what switching does to a run in progress, so that the user need not worry about it. */
function activeRunWarningLines(screen: Screen, columns: number): readonly Line[] {
  if (!isOwnRunInProgress(screen.upgrade.run.getState())) return [];
  const text = `A run is in progress here. If you switch: ${describeWhatKeepsRunning(screen).join('; ')}. Come back to confirm its next step.`;
  return wrapHanging(' ▲ ', text, columns, 'warning');
}

const contextsBindings = bindKeys('contexts', [
  {
    name: 'contexts',
    keys: ['C'],
    focus: ['certificate'],
    description: 'show all clusters of the talosconfig',
    run: (screen) => openView(screen, 'contexts'),
  },
  {
    keys: ['enter'],
    footer: 'switch',
    description: 'switch to the selected cluster',
    unavailable: findSwitchBlocker,
    run: switchContext,
  },
  {
    name: 'copy',
    keys: ['y'],
    description: 'copy the name of the context',
    unavailable: (screen) => (getSelectedContext(screen) ? null : 'nothing to copy here'),
    run: (screen) => {
      const name = getSelectedContext(screen)?.name ?? '';
      void screen.exporter.copy(name, name).then(screen.showNote);
    },
  },
]);

export const contextsPage = createViewPage('contexts', {
  source: ({ sources }) => ({ store: sources.contexts, refresh: sources.contexts.start }),
  bindings: contextsBindings,
  head: activeRunWarningLines,
  onClose: ({ sources }) => sources.contexts.stop(),
});
