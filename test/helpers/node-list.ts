import type { RunState } from '../../source/domain/run/types.ts';
import { getRunOverview } from '../../source/state/run/run-summary.ts';
import { nodeListLines } from '../../source/ui/run/node-list.ts';
import { lineToText } from '../../source/ui/text/lines.ts';
import { progressOf } from './runs.ts';

/** The run page's list of nodes, with single spaces. */
export function renderNodeList(state: RunState, columns = 80, rows = 50): readonly string[] {
  const run = progressOf(state);
  const lines = nodeListLines({ run, overview: getRunOverview(run), now: 0, columns }, rows, []);
  return lines.map((line) => lineToText(line).replace(/ +/g, ' ').trim());
}
