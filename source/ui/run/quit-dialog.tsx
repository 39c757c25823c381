import type { ReactElement } from 'react';
import type { Answer } from '../../domain/base/frame.ts';
import { LineList } from '../components/lines.tsx';
import { PagePane } from '../components/pane.tsx';
import { ShortTable } from '../components/short-table.tsx';
import type { PageProps, Screen } from '../core/screen.ts';
import { useCluster } from '../core/stores.tsx';
import { getRunProgress, isOwnRunInProgress } from '../pages/run-view.ts';
import { answerLines, factLines, sectionLine } from '../text/frame-lines.ts';
import { blankLine } from '../text/lines.ts';
import { fitNodeTable } from './node-list.ts';
import { buildScreenRunPage } from './overview.ts';
import { getRunningOperationName, listQuitFacts } from './quit.ts';
import { useRun } from './use-run.ts';

/** The section's rule, and the empty rows above it and below its facts. */
const rowsAroundFacts = 3;
/** The heading, the current node, and the count of the others. */
const minTableRows = 3;

function askAboutOperation(screen: Screen): Answer {
  const name = getRunningOperationName(screen);
  return { mood: 'plain', text: name === null ? 'Nothing is in progress any more.' : `"${name}" is in progress.` };
}

/** Explains what quitting would leave behind. A run keeps its answer and its nodes above that. */
export function QuitDialog({ screen, columns, rows }: PageProps): ReactElement {
  useCluster((state) => state);
  const view = useRun(screen.upgrade.run);
  const run = isOwnRunInProgress(view) ? getRunProgress(view) : null;
  const page = run && buildScreenRunPage(screen, run, screen.now());
  const answer = page?.answer ?? askAboutOperation(screen);
  const facts = factLines(listQuitFacts(screen, page), columns, Math.floor(rows / 2));
  const tableRows = rows - answerLines(answer, columns).length - facts.length - rowsAroundFacts;
  const table = page && tableRows >= minTableRows ? fitNodeTable(page, columns, tableRows) : null;
  const [title = blankLine, ...answerRest] = answerLines(answer, columns);
  return (
    <PagePane title={title} columns={columns} rows={rows}>
      <LineList lines={answerRest} />
      {table && <ShortTable headings={table.headings} rows={table.rows} columns={columns} />}
      <LineList lines={[...(table?.folded ?? []), blankLine, sectionLine('quit now?'), ...facts]} />
    </PagePane>
  );
}
