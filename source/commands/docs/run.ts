import type { Shutdown } from '../../terminal/shutdown.ts';
import { openStdoutPrinter } from '../shared/print.ts';
import { canMoveCursor } from '../usage.ts';
import { colourMarkdownStyles, plainMarkdownStyles } from './inline.ts';
import { type ManualPage, manualSections } from './pages.ts';
import { typesetMarkdown } from './typeset.ts';

/** scripts/build.ts writes this file next to the bundle. The standalone executable also contains it. */
const bundledManualUrl = new URL('./manual.js', import.meta.url).href;

/** Pipes and files get the Markdown unchanged. */
function formatForStdout(markdown: string): string {
  const { isTTY, columns } = process.stdout;
  if (!isTTY) return markdown;
  // A serial console may report no width.
  return typesetMarkdown(
    markdown,
    columns || 80,
    canMoveCursor() && !process.env.NO_COLOR ? colourMarkdownStyles : plainMarkdownStyles,
  );
}

/** One line for each page. A section is named beside its first page, so that the list fits 24 rows. */
function listPages(manual: Readonly<Record<string, string>>): string {
  const lines = Object.entries(manualSections).flatMap(([section, pages]) =>
    pages.map((name, index) => {
      const title = /^# (.*)$/m.exec(manual[name] ?? '')?.[1] ?? '';
      return `${(index === 0 ? section : '').padEnd(12)}talos-tui docs ${name.padEnd(16)} ${title}\n`;
    }),
  );
  return lines.join('');
}

export async function printManualPage(page: ManualPage | null, shutdown: Shutdown): Promise<void> {
  const print = openStdoutPrinter(shutdown);
  const manual: Readonly<Record<string, string>> = (await import(bundledManualUrl)).default;
  await print(page === null ? listPages(manual) : formatForStdout(manual[page] ?? ''));
  shutdown.begin({ kind: 'quit', exitCode: 0, message: null });
}
