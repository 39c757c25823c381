import { nodeName } from '../../domain/cluster/nodes/node.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectLinkAnswer } from '../../state/cluster-answer.ts';
import { selectNodeVerdict } from '../../state/problems.ts';
import { countReadyNodes } from '../../state/ready-counts.ts';
import { selectNodes } from '../../state/selectors.ts';
import { buildPlanPage, type PlanPage, type UnhealthyNode } from '../../views/plan-page.ts';
import type { PageName } from '../core/page-names.ts';
import type { PageField } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { type ListPageContent, layoutListPage } from '../format/layout.ts';
import { getPageViewState, getTopPage, updatePageView } from '../pages/commands.ts';
import { type FieldDefinition, type PageContent, withAnswerInHead } from '../pages/page.ts';
import { answerLines } from '../text/frame-lines.ts';
import type { Line } from '../text/lines.ts';
import { pageDefinitionsByName } from './registry.ts';

/** If the selected row no longer exists, the cursor falls back to the initial or first row. */
export function buildPageContent(screen: Screen, name: PageName, columns: number): ListPageContent & PageContent {
  const { keys, initial, ...content } = pageDefinitionsByName[name].content(screen, columns);
  const { cursor, isWhole } = getPageViewState(screen, name);
  const shown = isWhole ? { ...content, head: [], gapAfter: 0, rows: [], controls: undefined } : content;
  const at = [cursor, initial].map((key) => keys.indexOf(key ?? '')).find((index) => index >= 0);
  return { ...withAnswerInHead(shown, columns), keys, cursor: at ?? 0 };
}

/** Empty unless the header counts fewer nodes than there are. */
function listUnhealthyNodes(cluster: ClusterState): readonly UnhealthyNode[] {
  const { ready, total } = countReadyNodes(cluster);
  if (ready === null || ready === total) return [];
  return selectNodes(cluster.nodes).flatMap((node) => {
    const { health, reasons } = selectNodeVerdict(cluster, node.address);
    return health === 'healthy' ? [] : { address: node.address, name: nodeName(node), problem: reasons[0] ?? health };
  });
}

/** Returns null if the page belongs to no plan. */
export function getPlanPage(screen: Screen, name: PageName): PlanPage | null {
  const input = pageDefinitionsByName[name].plan?.(screen);
  if (!input) return null;
  const page = buildPlanPage(input, listUnhealthyNodes(screen.cluster()));
  return { ...page, answer: selectLinkAnswer(screen.cluster()) ?? page.answer };
}

/** Returns how many lines the page has for its rows or, if it has no rows, for its text. */
function countVisibleLines(screen: Screen, name: PageName, content: ListPageContent & PageContent): number {
  const { page, pageColumns } = screen.layout();
  if (content.controls) return Math.floor(page / 3);
  const { first, last, detailRows } = pageDefinitionsByName[name];
  if (detailRows) return detailRows(screen, pageColumns, page);
  const fixedRows =
    (first ? 1 : 0) + (last?.(screen, pageColumns).length ?? 0) + (getFieldFooter(screen) === null ? 0 : 1);
  const plan = getPlanPage(screen, name);
  const planRows = plan ? answerLines(plan.answer, pageColumns).length : 0;
  const { rows, details } = layoutListPage(content, page - planRows - fixedRows);
  return content.rows.length === 0 ? details : rows;
}

const clampIndex = (value: number, max: number): number => Math.min(max, Math.max(0, value));

/** Moves the cursor of the top page, or scrolls its text if it has no rows. */
export function movePageCursor(screen: Screen, steps: number): void {
  const name = getTopPage(screen);
  if (name === null) return;
  const columns = screen.layout().pageColumns;
  const content = buildPageContent(screen, name, columns);
  const { cursor, rows, keys, details } = content;
  if (rows.length === 0 && !content.controls) {
    const overflow = Math.max(0, details.length - countVisibleLines(screen, name, content));
    updatePageView(screen, name, { top: clampIndex(getPageViewState(screen, name).top + steps, overflow) });
    return;
  }
  // A blank line only separates rows, so the cursor passes over it.
  const to = cursor + steps + (rows[cursor + steps]?.length === 0 ? Math.sign(steps) : 0);
  updatePageView(screen, name, { cursor: keys[clampIndex(to, keys.length - 1)] ?? null });
}

export function getTopPageScrollStep(screen: Screen): number {
  const name = getTopPage(screen);
  if (name === null) return 1;
  return Math.max(1, countVisibleLines(screen, name, buildPageContent(screen, name, screen.layout().pageColumns)) - 1);
}

interface ActivePageField {
  readonly name: PageName;
  readonly field: PageField;
  readonly definition: FieldDefinition;
}

/** Returns the top page's text field, or null if none is open. */
export function getActivePageField(screen: Screen): ActivePageField | null {
  const name = getTopPage(screen);
  if (name === null || screen.view.getState().dialog !== 'none') return null;
  const { field } = getPageViewState(screen, name);
  const definition = pageDefinitionsByName[name].field;
  return field && definition ? { name, field, definition } : null;
}

/** Returns null unless the open field stands on the page. */
export function getFieldFooter(screen: Screen): Line | null {
  const open = getActivePageField(screen);
  return open && (pageDefinitionsByName[open.name].fieldFooter?.(screen, open.field) ?? null);
}
