import type { Screen } from '../core/screen.ts';
import { emptyContent, type PageDefinition } from '../pages/page.ts';
import { getRunProgress } from '../pages/run-view.ts';
import { getUpgradeView } from '../pages/upgrade-view.ts';
import { blankLine } from '../text/lines.ts';
import { cleanUpWizard } from '../upgrade/commands.ts';
import { planDetailsContent } from '../upgrade/pages.ts';
import { runDetailsContent } from './details.ts';
import { getNodeQuestionFooter, runPageField, saveReportField } from './fields.ts';
import { getRunPageText } from './page-text.ts';
import { layoutRunPage, type RunLayout } from './run-layout.ts';

function measureScrolling(screen: Screen, columns: number, rows: number): Pick<RunLayout, 'height' | 'visibleRows'> {
  const run = getRunProgress(screen.upgrade.run.getState());
  const text = getRunPageText(screen, columns);
  return run && !text
    ? layoutRunPage(screen, run, columns, rows, screen.now())
    : { height: text?.lines.length ?? 0, visibleRows: rows - 1 };
}

/** `RunPage` draws it, so the keys need only know how far it scrolls. */
const baseRunPage: PageDefinition = {
  content(screen, columns) {
    const { height } = measureScrolling(screen, columns, screen.layout().page);
    return { ...emptyContent, details: Array.from({ length: height }, () => blankLine) };
  },
  detailRows: (screen, columns, rows) => measureScrolling(screen, columns, rows).visibleRows,
  onClose: cleanUpWizard,
};

/** The run page shows a run in progress, and the report page shows its summary once it has ended. */
export const runPageDefinitions = {
  run: { ...baseRunPage, field: runPageField, fieldFooter: getNodeQuestionFooter },
  report: { ...baseRunPage, field: saveReportField },
  sheet: {
    content(screen, columns) {
      const { page } = getUpgradeView(screen);
      return page === 'run' ? runDetailsContent(screen, columns) : planDetailsContent(page, screen, columns);
    },
  },
} satisfies Record<string, PageDefinition>;
