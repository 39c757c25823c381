import { buildRunPage } from '../../source/domain/run/page/page.ts';
import type { RunState } from '../../source/domain/run/types.ts';
import { fitNodeTable } from '../../source/ui/run/node-list.ts';

/** The run page's list of nodes, with single spaces. */
export function renderNodeList(state: RunState, columns = 80, rows = 50): readonly string[] {
  const table = fitNodeTable(buildRunPage({ state, turns: [], reported: null }, 0), columns, rows);
  return table.rows.map((row) => row.map((cell) => (typeof cell === 'string' ? cell : cell.text)).join(' '));
}
