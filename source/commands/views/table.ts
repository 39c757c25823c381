import type { ReadingOptions } from '../../program/reading.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import type { CommandReport } from '../../views/view.ts';
import { reportMissingNodes } from '../shared/missing-nodes.ts';
import type { CommandOutput } from '../shared/print.ts';
import { readTableNodes } from '../shared/read-nodes.ts';
import { finishReport } from './output.ts';

interface TableRequest<Own> {
  readonly report: CommandReport<Own>;
  readonly viewState: Own;
  /** Node names or addresses. An empty list means all nodes. */
  readonly names: readonly string[];
  readonly isJson: boolean;
  /** The key of the only section to print. */
  readonly part?: string | undefined;
}

/** Reads and builds a report that shows only the nodes' facts and the cluster's lists. */
export async function readTableReport<Own>(
  setup: ReadingOptions,
  { report, viewState, names, isJson, part }: TableRequest<Own>,
  shutdown: Shutdown,
): Promise<CommandOutput> {
  const { opened, nodes } = await readTableNodes(setup, names, shutdown);
  const cluster = { ...opened.store.getState(), isReport: true };
  const input = { cluster, viewState, nodes: nodes.map(({ address }) => address), now: Date.now() };
  const missing = setup.needs.workers === 'all' ? await reportMissingNodes(setup, cluster, names) : null;
  return finishReport(report, input, { isJson, part, missing });
}
