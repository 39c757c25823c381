import type { LogView } from '../core/log-view.ts';
import type { Screen } from '../core/screen.ts';

const isLookingBack = ({ pause, search, filter, level, field, since }: LogView): boolean =>
  since !== null || pause !== null || search !== '' || filter !== '' || level > 0 || field?.kind === 'time';

/** The returned function fetches earlier lines if the user scrolls, searches or filters. Call it after every change. */
export function createEarlierLinesSync(screen: Screen, onLoaded: () => void): () => void {
  let awaited: Promise<void> | null = null;
  let isRequesting = false;
  return () => {
    // A request changes the logs' state, which calls this function again.
    if (isRequesting) return;
    const { log } = screen.view.getState();
    isRequesting = true;
    const loading = isLookingBack(log) ? screen.loadEarlierLines({ since: log.since ?? undefined }) : null;
    isRequesting = false;
    if (loading !== awaited) void loading?.then(onLoaded);
    awaited = loading;
  };
}

/** Repeats a jump once the earlier lines have arrived, unless the user has moved on. */
export async function repeatWithEarlierLines(screen: Screen, jump: () => void): Promise<void> {
  const { pause } = screen.view.getState().log;
  const loading = screen.loadEarlierLines({ shouldRetry: true });
  if (!loading) return;
  await loading;
  await screen.reader.allLines(screen.view.getState().log);
  if (screen.view.getState().log.pause === pause) jump();
}
