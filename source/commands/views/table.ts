import type { ClusterReading, ReadingOptions } from '../../program/reading.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import type { CommandReport } from '../../views/view.ts';
import { reportMissingNodes } from '../shared/missing-nodes.ts';
import type { CommandOutput } from '../shared/print.ts';
import type { ClusterStatePredicate } from '../shared/read-nodes.ts';
import { openReading, readNodesByName } from '../shared/read-nodes.ts';
import { finishReport, previewReport } from './output.ts';

interface TableRequest<Own> {
  readonly report: CommandReport<Own>;
  readonly viewState: Own;
  /** Node names or addresses. An empty list means all nodes. */
  readonly names: readonly string[];
  readonly isJson: boolean;
  /** The key of the only section to print. */
  readonly part?: string | undefined;
  /** From then on, a terminal shows the report, while a silent node is still awaited. */
  readonly isWorthShowing?: ClusterStatePredicate;
}

/** Reads and builds a report that shows only the nodes' facts and the cluster's lists. */
export async function readTableReport<Own>(
  setup: ReadingOptions,
  { report, viewState, names, isJson, part, isWorthShowing }: TableRequest<Own>,
  shutdown: Shutdown,
): Promise<CommandOutput> {
  using preview = new DisposableStack();
  async function open(some: ReadingOptions): Promise<ClusterReading> {
    const reading = await openReading(some, shutdown);
    if (isWorthShowing && !isJson)
      preview.defer(previewReport(reading.store, isWorthShowing, { report, viewState, part }));
    return reading;
  }
  const { opened, nodes } = await readNodesByName(setup, names, open);
  const cluster = { ...opened.store.getState(), isReport: true };
  const input = { cluster, viewState, nodes: nodes.map(({ address }) => address), now: Date.now() };
  const missing = setup.needs.workers === 'all' ? await reportMissingNodes(setup, cluster, names) : null;
  return finishReport(report, input, { isJson, part, missing });
}
