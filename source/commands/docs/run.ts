import type { Shutdown } from '../../terminal/shutdown.ts';
import { openPrint } from '../shared/print.ts';
import type { ManualPage } from './pages.ts';

/** Written by scripts/build.ts, beside the bundle: also the executable has it. */
const bundled = new URL('./manual.js', import.meta.url).href;

export async function printPage(page: ManualPage | null, shutdown: Shutdown): Promise<void> {
  const print = openPrint(shutdown);
  const manual: Readonly<Record<string, string>> = (await import(bundled)).default;
  const list = Object.entries(manual).map(([name, text]) => {
    const title = /^# (.*)$/m.exec(text)?.[1] ?? '';
    return `talos-tui docs ${name.padEnd(22)} ${title.replaceAll('`', '')}\n`;
  });
  await print(page === null ? list.join('') : (manual[page] ?? ''));
  shutdown.begin({ kind: 'quit', exitCode: 0, message: null });
}
