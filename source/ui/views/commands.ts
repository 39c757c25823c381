import type { ActionRequest } from '../../domain/actions/types.ts';
import { createServiceLogSource } from '../../domain/logs/source.ts';
import { findPermissionBlocker } from '../../domain/talos/roles.ts';
import type { ViewAction } from '../../views/view.ts';
import { getViewDefinition, type ViewName } from '../../views/views.ts';
import type { Screen } from '../core/screen.ts';
import { openPage, updatePageView } from '../pages/commands.ts';
import {
  getFilteredViewTable,
  getViewDataSource,
  getViewInput,
  getViewNodeAtCursor,
  getViewRowAtCursor,
} from '../pages/view-table.ts';
import { showTabLog } from '../tabs/commands.ts';

/** Opens the view with the cursor on the selected node's row, and starts reading its data. */
export function openView(screen: Screen, name: ViewName): void {
  const view = getViewDefinition(name);
  const selected = screen.selectedId() ?? '';
  const own = view.rows(getViewInput(screen, name)).find((row) => view.getNodes(row).includes(selected));
  openPage(screen, name, own === undefined ? {} : { cursor: view.getKey(own) });
  getViewDataSource(screen, name).open();
  if (name === 'apps') selectFailingPod(screen);
}

/** Goes to the pod that "what now" names. */
function selectFailingPod(screen: Screen): void {
  const lead = screen.explanation()?.lead;
  if (!lead?.isCause) return;
  // The row of an application that fails by itself has its reason and all its logs.
  const pod = screen.explanation()?.problem.subject.kind === 'app' ? undefined : lead.pod;
  if (pod) screen.sources.apps.setState({ opened: lead.app.key });
  updatePageView(screen, 'apps', { cursor: pod?.id ?? lead.app.key });
}

/** This describes what an action would do now. `reason` is the blocker, or null if the action is available. */
interface ActionPreview {
  readonly request: ActionRequest | null;
  readonly reason: string | null;
}

export function previewViewAction(screen: Screen, name: ViewName, action: ViewAction<unknown>): ActionPreview {
  const toBlocked = (reason: string): ActionPreview => ({ request: null, reason });
  const reason = findPermissionBlocker(screen.cluster(), action.needs);
  if (reason !== null) return toBlocked(reason);
  const row = getViewRowAtCursor(screen, name);
  const request = row === undefined ? getViewDefinition(name).none : action.request(row, screen.cluster());
  if (typeof request === 'string') return toBlocked(request);
  const plan = screen.sources.actions.plan(request);
  const [first] = plan.steps;
  if (!first) return { request, reason: 'nothing to do' };
  // One unblocked step is enough, because each step is checked again before it runs.
  const isAnyUnblocked = plan.steps.some(({ blocked }) => blocked.length === 0);
  return { request, reason: isAnyUnblocked ? null : (first.blocked[0] ?? null) };
}

/** The request is checked again and needs a confirmation before anything runs. */
export function startViewAction(screen: Screen, name: ViewName, action: ViewAction<unknown>): void {
  const { request, reason } = previewViewAction(screen, name, action);
  const refusal = request === null ? (reason ?? 'nothing to do') : screen.sources.actions.begin(request);
  if (refusal === null) openPage(screen, 'action');
  else screen.showNote(refusal);
}

export function findViewLogBlocker(screen: Screen, name: ViewName): string | null {
  if (getViewRowAtCursor(screen, name) === undefined) return getViewDefinition(name).none;
  return getViewNodeAtCursor(screen, name) === null ? 'its node is unknown' : null;
}

export function showViewLog(screen: Screen, name: ViewName, service: string): void {
  const address = getViewNodeAtCursor(screen, name);
  if (address === null) return;
  showTabLog(screen, createServiceLogSource(address, service));
}

export async function copyViewRow(screen: Screen, name: ViewName): Promise<void> {
  const view = getViewDefinition(name);
  const row = getViewRowAtCursor(screen, name);
  const tableRow = getFilteredViewTable(screen, name).rows.find(
    ({ key }) => row !== undefined && key === view.getKey(row),
  );
  if (tableRow) screen.showNote(await screen.exporter.copy([tableRow.key, ...tableRow.cells].join('  ')));
}
