import { Box, Text } from 'ink';
import { memo, type ReactElement, useMemo } from 'react';
import type { LogLinePosition } from '../../domain/logs/order.ts';
import { selectNodeNameLookup } from '../../state/selectors.ts';
import { truncate } from '../../text/width.ts';
import { stepOfSilence } from '../../views/words.ts';
import { PaneLines, type PaneProps, Rule } from '../components/lines.tsx';
import { notchOfText, useMouseArea } from '../components/mouse-areas.tsx';
import { type LogPage, type LogView, samePlace } from '../core/log-view.ts';
import { useCluster, useLog, useReader, useSelectedNode, useView } from '../core/stores.tsx';
import { hanging, toLine } from '../text/lines.ts';
import { goTo } from './commands.ts';
import type { LogFormat } from './format.ts';
import { createDrawer, LogRow } from './log-row.tsx';
import { isBetween, rangeEnds } from './range.ts';
import { describeLogErrors, emptyText, logTitle, noLogText, silenceText } from './title.ts';
import { isLogUntouched, isServiceBroken, noWarningsText, warningLevel, warningsOnlyText } from './warnings-view.ts';
import { logFormat, windowSize } from './window.ts';

interface LinesProps {
  readonly page: LogPage;
  readonly format: LogFormat;
  readonly view: LogView;
  readonly focused: boolean;
}

function Lines({ page, format, view, focused }: LinesProps): ReactElement {
  const reader = useReader();
  const nodeNames = useCluster(selectNodeNameLookup);
  const draw = useMemo(() => createDrawer(reader, nodeNames), [reader, nodeNames]);
  const lines = draw(page.places, format);
  const ends = rangeEnds(reader, view);
  const rows = page.places.flatMap((place, index) => {
    const drawn = lines[index];
    if (!drawn) return [];
    const height = 'mark' in drawn ? 1 : drawn.rows.length;
    const signs = {
      isCursor: samePlace(place, page.cursor),
      isChosen: ends !== null && isBetween(reader.archive, ends, place),
      isMarked: view.marks.some((mark: LogLinePosition) => samePlace(mark, place)),
    };
    return Array.from({ length: height }, (_, row) => ({ drawn, row, place, ...signs }));
  });
  const last = page.places.length - 1;
  const cursor = page.cursor ? page.places.findIndex((place) => samePlace(place, page.cursor)) : last;
  const area = useMouseArea({
    pane: 'log',
    targetAt(line) {
      const at = rows[line];
      // The first click only focuses the log, because selecting a line would stop it from following.
      if (!at || !focused) return null;
      return { press: at.isCursor ? 'enter' : (screen) => goTo(screen, at.place) };
    },
    // The view scrolls immediately, wherever the cursor is.
    wheelSteps: (direction) => notchOfText(direction) + (direction === 1 ? last - cursor : -cursor),
  });
  return (
    <Box ref={area} flexDirection="column" flexGrow={1} overflow="hidden">
      {rows.slice(0, format.rows).map(({ place: _place, ...row }, index) => (
        // Rows are keyed by position, so that a new line only changes texts instead of remounting every row.
        // biome-ignore lint/suspicious/noArrayIndexKey: see above.
        <LogRow key={index} {...row} columns={format.columns} focused={focused} />
      ))}
    </Box>
  );
}

/** This is a separate component, so that a log with lines does not re-render when its node changes. */
function NoLog({ columns, rows }: Omit<PaneProps, 'focused'>): ReactElement {
  const node = useSelectedNode();
  const texts = [noLogText(node), node && stepOfSilence(node)].filter((text) => typeof text === 'string');
  const lines = texts.flatMap((text) => hanging('', text, columns - 2, 'dim'));
  return <PaneLines lines={lines.slice(0, rows)} columns={columns} />;
}

/** The pane needs this many rows to show its title, and its error line. */
const minPaneRows = { withTitle: 2, withProblem: 3 };

interface LogPaneProps extends PaneProps {
  /** The column of the divider between the two panes above this one. */
  readonly joint?: number | undefined;
}

/** Shows the newest lines of the chosen logs, unless the user has scrolled up. */
export const LogPane = memo(function LogPane({ columns, rows, focused, joint }: LogPaneProps): ReactElement {
  const reader = useReader();
  const log = useLog();
  const chosen = useView((state) => state.log);
  const isUntouched = useView(isLogUntouched);
  const isBroken = useCluster(({ nodes }) =>
    log.sources.some(({ source }) => isServiceBroken(nodes.byId[source.address], source.name)),
  );
  const isWarningsOnly = isUntouched && !isBroken && log.sources.length > 0;
  const view = useMemo(() => (isWarningsOnly ? { ...chosen, level: warningLevel } : chosen), [chosen, isWarningsOnly]);
  const clock = useCluster((state) => state.clock);
  const nodeNames = useCluster(selectNodeNameLookup);
  const silence = useCluster((state) => silenceText(log.sources, state.nodes));
  const problem = describeLogErrors(log.sources, nodeNames);
  const format = logFormat(log, view, { columns, rows }, { nodeNames, clock });
  const page = reader.page(view, windowSize(format));
  const passed = reader.passed(view);
  const filterLabel = isWarningsOnly ? warningsOnlyText() : null;
  const placeholder = (): string =>
    (isWarningsOnly ? noWarningsText(reader, passed?.progress ?? 1) : null) ??
    emptyText(log, isWarningsOnly && passed?.progress === 1 ? null : passed, reader.hidesRequests(view));
  return (
    <Box flexDirection="column" height={rows} overflow="hidden">
      {rows < minPaneRows.withTitle ? null : (
        <Rule
          title={logTitle(log, view, reader, page, { nodeNames, columns: columns - 6, silence, filterLabel })}
          columns={columns}
          focused={focused}
          joint={joint}
        />
      )}
      {log.sources.length === 0 ? (
        <NoLog columns={columns} rows={Math.max(1, rows - 1)} />
      ) : page.places.length === 0 ? (
        <PaneLines lines={[toLine(placeholder(), 'dim')]} columns={columns} />
      ) : (
        <Lines page={page} format={format} view={view} focused={focused} />
      )}
      {problem === null || rows < minPaneRows.withProblem ? null : (
        <Text color="yellow" wrap="truncate">{` ✖ ${truncate(problem, columns - 4)}`}</Text>
      )}
    </Box>
  );
});
