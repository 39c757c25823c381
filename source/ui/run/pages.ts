import type { PageDefinition } from '../pages/page.ts';
import { getUpgradeView } from '../pages/upgrade-view.ts';
import { cleanUpWizard } from '../upgrade/commands.ts';
import { planDetailsContent } from '../upgrade/pages.ts';
import { wizardStepsLine } from '../upgrade/target-page.ts';
import { runDetailsContent } from './details.ts';
import { getNodeQuestionFooter, runPageField, saveReportField } from './fields.ts';
import { layoutRunPage } from './run-layout.ts';

const baseRunPage: PageDefinition = {
  content(screen, columns) {
    const { above, body } = layoutRunPage(screen, columns, screen.layout().page, screen.now());
    return { head: above, rows: [], keys: [], title: body.title, details: body.lines };
  },
  detailRows: (screen, columns, rows) => layoutRunPage(screen, columns, rows, screen.now()).bodyRows,
  onClose: cleanUpWizard,
};

/** The run page shows a run in progress, and the report page shows its summary once it has ended. */
export const runPageDefinitions = {
  run: { ...baseRunPage, field: runPageField, fieldFooter: getNodeQuestionFooter },
  report: { ...baseRunPage, field: saveReportField },
  sheet: {
    first: wizardStepsLine,
    content(screen, columns) {
      const { page } = getUpgradeView(screen);
      return page === 'run' ? runDetailsContent(screen, columns) : planDetailsContent(page, screen, columns);
    },
  },
} satisfies Record<string, PageDefinition>;
