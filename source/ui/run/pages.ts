import type { PageDefinition } from '../pages/page.ts';
import { leaveWizard } from '../upgrade/commands.ts';
import { runField, saveReportField } from './fields.ts';
import { runLayout } from './run-layout.ts';

const page: PageDefinition = {
  content(screen, columns) {
    const { above, body } = runLayout(screen, columns, screen.layout().page, screen.now());
    return { head: above, rows: [], keys: [], title: body.title, details: body.lines };
  },
  detailRows: (screen, columns, rows) => runLayout(screen, columns, rows, screen.now()).bodyRows,
  onClose: leaveWizard,
};

/** The run page shows a run in progress, and the report page shows its summary once it has ended. */
export const runPageDefinitions = {
  run: { ...page, field: runField },
  report: { ...page, field: saveReportField },
} satisfies Record<string, PageDefinition>;
