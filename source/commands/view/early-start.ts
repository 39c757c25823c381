import { setTimeout as delay } from 'node:timers/promises';
import { getHostEnv } from '../../config/paths.ts';
import type { SettingsFlags } from '../../config/settings.ts';
import { readLastStart } from '../../program/last-start.ts';
import { startEarlyChild } from '../../talosctl/early-child.ts';
import { parseInitialNodeStates } from '../../talosctl/parse/json-stream.ts';
import { enterAltScreenSequence, hideCursorSequence } from '../../terminal/painter/ink-writes.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { type LoadingScreenOptions, renderLoadingScreen } from '../../ui/loading-screen.ts';
import type { ViewTerminal } from './terminal.ts';

type PlaceholderContent = Pick<LoadingScreenOptions, 'context' | 'nodes' | 'remembered' | 'states' | 'verdicts'>;

/** How long to wait for the nodes' states before loading more code, because loading blocks the event loop. */
export const maxStateWaitMs = 150;

/** Shows the nodes before the screen has loaded, replacing any previous placeholder frame. */
export function drawPlaceholderFrame({ terminal, colours }: ViewTerminal, content: PlaceholderContent): void {
  const { stdout } = terminal;
  const { columns, rows } = stdout;
  const context = sanitizeLine(content.context);
  for (const bytes of [enterAltScreenSequence, hideCursorSequence]) stdout.write(bytes);
  // It is painted anew and at once, because a timer cannot fire while the rest of the program loads.
  terminal.forget();
  stdout.write(renderLoadingScreen({ ...content, context, columns, rows, colours }));
  terminal.repaint();
}

/**
 * Shows the nodes from the last start with the same flags, and requests their states, before the configuration is
 * loaded. If the configuration turns out to have changed, the engine ignores that early request.
 * @param acquireTerminal - takes over the terminal; called only if such a start was recorded
 */
export async function startFromLastLaunch(
  flags: SettingsFlags,
  acquireTerminal: () => ViewTerminal,
): Promise<ViewTerminal | null> {
  const last = readLastStart(getHostEnv(), flags);
  if (!last) return null;
  // talosctl needs some milliseconds to exit after its last object.
  const answer = startEarlyChild(last.file, last.args, (stdout) => stdout.split('\n}').length > last.nodes.length);
  const viewTerminal = acquireTerminal();
  drawPlaceholderFrame(viewTerminal, { ...last, states: new Map() });
  const states = parseInitialNodeStates(await Promise.race([answer, delay(maxStateWaitMs, '')]));
  if (states.size > 0) drawPlaceholderFrame(viewTerminal, { ...last, states });
  return viewTerminal;
}
