import type { Shutdown } from '../../terminal/shutdown.ts';
import { openPrint } from '../shared/print.ts';
import { hasCursor } from '../usage.ts';
import { colourPen, plainPen } from './inline.ts';
import type { ManualPage } from './pages.ts';
import { typeset } from './typeset.ts';

/** scripts/build.ts writes this file next to the bundle. The standalone executable also contains it. */
const bundled = new URL('./manual.js', import.meta.url).href;

/** Pipes and files get the Markdown unchanged. */
function forOutput(markdown: string): string {
  const { isTTY, columns } = process.stdout;
  if (!isTTY) return markdown;
  // A serial console may report no width.
  return typeset(markdown, columns || 80, hasCursor() && !process.env.NO_COLOR ? colourPen : plainPen);
}

export async function printPage(page: ManualPage | null, shutdown: Shutdown): Promise<void> {
  const print = openPrint(shutdown);
  const manual: Readonly<Record<string, string>> = (await import(bundled)).default;
  const list = Object.entries(manual).map(([name, text]) => {
    const title = /^# (.*)$/m.exec(text)?.[1] ?? '';
    return `talos-tui docs ${name.padEnd(16)} ${title.replaceAll('`', '')}\n`;
  });
  await print(page === null ? list.join('') : forOutput(manual[page] ?? ''));
  shutdown.begin({ kind: 'quit', exitCode: 0, message: null });
}
