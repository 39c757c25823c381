import { Box } from 'ink';
import { type ReactElement, useRef, useSyncExternalStore } from 'react';
import { memoizeStable } from '../../state/selectors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { maxWidth, padEnd, truncate } from '../../text/width.ts';
import { LineList, TitleRule } from '../components/lines.tsx';
import type { PageSources } from '../core/data-sources.ts';
import { useCluster } from '../core/stores.tsx';
import { stylesByMood } from '../text/frame-lines.ts';
import { type Line, span, wrapText } from '../text/lines.ts';
import { type ClusterRow, listClusterRows } from './cluster-rows.ts';

const labelWidth = 10;
const stabilizeRows = memoizeStable((rows: readonly ClusterRow[]) => rows);

/**
 * The first row is left out if one must be, because the header counts the applications too. What is unknown may
 * push out the last rows, unless they warn.
 */
function clusterLines(rows: readonly ClusterRow[], columns: number, height: number): readonly Line[] {
  const keyWidth = maxWidth(rows.map(({ key }) => key)) + 2;
  const indent = keyWidth + labelWidth + 2;
  const width = Math.max(1, columns - indent - 1);
  let spare = Math.max(0, height - rows.length);
  const calmAtEnd = rows.length - 1 - rows.findLastIndex(({ mood }) => mood !== 'plain' && mood !== 'healthy');
  const lines = rows.slice(-height).flatMap(({ key, label, mood, text }) => {
    const { mark, tone } = stylesByMood[mood];
    const wrapped = wrapText(sanitizeLine(text), width);
    const room = mood === 'unknown' ? spare + calmAtEnd : spare;
    const [first = '', ...rest] = wrapped.length - 1 <= room ? wrapped : [truncate(wrapped.join(' '), width)];
    spare -= rest.length;
    const head = [span(padEnd(` ${key}`, keyWidth), 'accent'), span(padEnd(label, labelWidth), 'dim')];
    return [
      [...head, span(padEnd(mark, 2), tone), span(first)],
      ...rest.map((row) => [span(' '.repeat(indent) + row)]),
    ];
  });
  return lines.slice(0, height);
}

interface ClusterPaneProps {
  readonly sources: Pick<PageSources, 'drift' | 'files'>;
  readonly columns: number;
  /** The height includes the title line. */
  readonly rows: number;
}

export function ClusterPane({ sources, columns, rows }: ClusterPaneProps): ReactElement {
  const drift = useSyncExternalStore(sources.drift.subscribe, sources.drift.getState);
  // Asking polls the disk, so it is done once per round. A page that makes a backup mounts this pane anew.
  const backupAt = useRef<number | null | undefined>(undefined);
  const askedInRound = useRef<number | undefined>(undefined);
  const clusterRows = useCluster((state) => {
    if (backupAt.current === undefined || askedInRound.current !== state.round?.fullCheck?.at) {
      askedInRound.current = state.round?.fullCheck?.at;
      const snapshot = sources.files.newestSnapshot();
      backupAt.current = snapshot === null ? null : snapshot?.at;
    }
    return stabilizeRows(listClusterRows(state, drift, backupAt.current));
  });
  return (
    <Box flexDirection="column" height={rows} flexShrink={0} overflow="hidden">
      <TitleRule title="cluster" columns={columns} />
      <LineList lines={clusterLines(clusterRows, columns, rows - 1)} />
    </Box>
  );
}
