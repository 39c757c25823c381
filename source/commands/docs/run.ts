import type { Shutdown } from '../../terminal/shutdown.ts';
import { openStdoutPrinter } from '../shared/print.ts';
import { canMoveCursor } from '../usage.ts';
import { colourMarkdownStyles, plainMarkdownStyles } from './inline.ts';
import type { ManualPage } from './pages.ts';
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

export async function printManualPage(page: ManualPage | null, shutdown: Shutdown): Promise<void> {
  const print = openStdoutPrinter(shutdown);
  const manual: Readonly<Record<string, string>> = (await import(bundledManualUrl)).default;
  const list = Object.entries(manual).map(([name, text]) => {
    const title = /^# (.*)$/m.exec(text)?.[1] ?? '';
    return `talos-tui docs ${name.padEnd(16)} ${title.replaceAll('`', '')}\n`;
  });
  await print(page === null ? list.join('') : formatForStdout(manual[page] ?? ''));
  shutdown.begin({ kind: 'quit', exitCode: 0, message: null });
}
