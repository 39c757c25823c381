import { Box } from 'ink';
import type { ReactElement, ReactNode } from 'react';
import { appGlyphs, describeAppTrouble, formatAppTrouble } from '../../domain/apps/summary.ts';
import type { Application } from '../../domain/apps/types.ts';
import { andMore, pluralize } from '../../domain/base/count-text.ts';
import { getAppName } from '../../domain/kubernetes/workload.ts';
import { selectTroubledApps } from '../../state/selectors.ts';
import { truncate } from '../../text/width.ts';
import { PaneLines, TitleRule } from '../components/lines.tsx';
import { useCluster } from '../core/stores.tsx';
import { type Line, toLine, wrapHanging } from '../text/lines.ts';

/** Applications that fail in the same way share an entry. */
function nowPaneLines(apps: readonly Application[], now: number, columns: number, rows: number): readonly Line[] {
  const groups = [...Map.groupBy(apps, (app) => describeAppTrouble(app, now)).values()];
  const entries = groups.flatMap(([first, ...others]) => {
    if (!first) return [];
    const isDown = first.state === 'down';
    const names = getAppName(first.key) + andMore(others.length);
    return {
      glyph: `${appGlyphs[isDown ? 'down' : 'short']} `,
      text: formatAppTrouble(names, first, now, 1 + others.length),
      tone: isDown ? 'blocked' : 'warning',
    } as const;
  });
  const wrapped = entries.flatMap(({ glyph, text, tone }) => wrapHanging(glyph, text, columns, tone));
  if (wrapped.length <= rows) return wrapped;
  return entries.slice(0, rows).map(({ glyph, text, tone }) => toLine(truncate(glyph + text, columns), tone));
}

interface NowPaneProps {
  readonly columns: number;
  readonly rows: number;
  /** Draws the pane below, in the rows that are left. */
  readonly children: (rows: number) => ReactNode;
}

/** Names the applications in trouble above another pane, and takes no room if there are none. */
export function NowPane({ columns, rows, children }: NowPaneProps): ReactElement {
  const apps = useCluster(selectTroubledApps);
  const now = useCluster(({ clock }) => clock);
  const lines = nowPaneLines(apps, now, columns - 2, Math.max(0, Math.floor(rows / 2) - 1));
  const height = lines.length === 0 ? 0 : lines.length + 1;
  return (
    <>
      {height === 0 ? null : (
        <Box flexDirection="column" height={height} flexShrink={0} overflow="hidden">
          <TitleRule title={`now · ${pluralize(apps.length, 'app')} in trouble`} columns={columns} />
          <PaneLines lines={lines} columns={columns} />
        </Box>
      )}
      {children(rows - height)}
    </>
  );
}
