import type { ClusterState } from '../../state/cluster.ts';
import type { ClusterStore } from '../../state/store.ts';
import { truncate } from '../../text/width.ts';

let shownRows = 0;

const canShowPreview = (): boolean => process.stdout.isTTY === true && process.env.TERM !== 'dumb';

/** Whatever else writes to the terminal calls this first. */
export function erasePreview(): void {
  if (shownRows === 0) return;
  // tmux saves the screen in its history if all of it is erased at once.
  process.stdout.write(`\r${'\u001b[A\u001b[2K'.repeat(shownRows)}`);
  shownRows = 0;
}

/** Replaces the last preview. A line that wraps or has scrolled away could not be erased, so the lines are cut to fit. */
function showPreview(lines: readonly string[]): void {
  const { columns, rows } = process.stdout;
  const fitting = lines.slice(0, Math.max(0, rows - 1)).map((line) => `${truncate(line, columns - 1)}\n`);
  erasePreview();
  process.stdout.write(fitting.join(''));
  shownRows = fitting.length;
}

const previewIntervalMs = 100;

/**
 * Shows what is known, once `isWorthShowing` holds, while the rest is being read. Only a terminal gets it.
 * @returns what ends and erases it
 */
export function followWithPreview(
  store: ClusterStore,
  isWorthShowing: (state: ClusterState) => boolean,
  getLines: (state: ClusterState) => readonly string[],
): () => void {
  let shown = '';
  let timer: NodeJS.Timeout | undefined;
  function draw(): void {
    timer = undefined;
    const lines = getLines(store.getState());
    if (lines.join('\n') !== shown) showPreview(lines);
    shown = lines.join('\n');
  }
  const unsubscribe = store.subscribe((state) => {
    if (canShowPreview() && isWorthShowing(state)) timer ??= setTimeout(draw, shown === '' ? 0 : previewIntervalMs);
  });
  return () => {
    unsubscribe();
    clearTimeout(timer);
    erasePreview();
  };
}
