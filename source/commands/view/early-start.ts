import { setTimeout as delay } from 'node:timers/promises';
import { getHostEnvironment } from '../../config/paths.ts';
import type { SettingsFlags } from '../../config/settings.ts';
import { readLastStart } from '../../program/last-start.ts';
import { startEarlyChild } from '../../talosctl/early-child.ts';
import { parseInitialNodeStates } from '../../talosctl/parse/json-stream.ts';
import { enterAltScreenSequence, hideCursorSequence } from '../../terminal/painter/ink-writes.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { type LoadingScreenOptions, renderLoadingScreen } from '../../ui/loading-screen.ts';
import type { ViewTerminal } from './terminal.ts';

type PlaceholderContent = Pick<LoadingScreenOptions, 'context' | 'nodes' | 'remembered' | 'states'>;

/** Loading blocks the event loop, so it waits this long for the nodes to say how they are. In ms. */
export const maxStateWaitMs = 150;

/** Shows the nodes before the screen has loaded, replacing any previous placeholder frame. */
export function drawPlaceholderFrame({ terminal, colours }: ViewTerminal, content: PlaceholderContent): void {
  const { stdout } = terminal;
  const { columns, rows } = stdout;
  const context = sanitizeLine(content.context);
  for (const bytes of [enterAltScreenSequence, hideCursorSequence]) stdout.write(bytes);
  stdout.write(renderLoadingScreen({ ...content, context, columns, rows, colours }));
}

/**
 * Does what the last start with the same flags did first, before anything is loaded that reads the configuration: shows
 * the nodes and how they are. If the configuration says something else, the engine uses nothing of it.
 *
 * @param acquireTerminal - takes the terminal, if there was a last start
 */
export async function startFromLastLaunch(
  flags: SettingsFlags,
  acquireTerminal: () => ViewTerminal,
): Promise<ViewTerminal | null> {
  const last = readLastStart(getHostEnvironment(), flags);
  if (!last) return null;
  const answer = startEarlyChild(last.file, last.args);
  const viewTerminal = acquireTerminal();
  drawPlaceholderFrame(viewTerminal, { ...last, states: new Map() });
  const states = parseInitialNodeStates(await Promise.race([answer, delay(maxStateWaitMs, '')]));
  if (states.size > 0) drawPlaceholderFrame(viewTerminal, { ...last, states });
  return viewTerminal;
}
