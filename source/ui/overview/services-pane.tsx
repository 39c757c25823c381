import { Box, Text } from 'ink';
import { memo, type ReactElement, useRef } from 'react';
import { formatTimeSince } from '../../domain/base/age.ts';
import { getLastList } from '../../domain/base/loaded.ts';
import { nodeName, type TalosService } from '../../domain/cluster/nodes/node.ts';
import { displayWidth, fitToWidth, truncate } from '../../text/width.ts';
import { LineText, type PaneProps, TitleRule } from '../components/lines.tsx';
import { ClickableRows } from '../components/mouse-areas.tsx';
import { getServiceCursorIndex, getServicesNotice, serviceStateLine, sortServicesForPane } from '../core/services.ts';
import { useCluster, useSelectedNode, useView } from '../core/stores.tsx';
import { getSelectedService } from '../core/view-state.ts';
import { getRowsAroundCursor } from '../format/layout.ts';
import { type Line, span } from '../text/lines.ts';

const markWidth = 3;
const columnGapText = '  ';
const maxNameWidth = 20;

function serviceRows(services: readonly TalosService[], columns: number, clock: number): readonly Line[] {
  const ages = services.map(({ changedAt }) => formatTimeSince(changedAt, clock));
  const nameWidth = Math.min(maxNameWidth, Math.max(0, ...services.map(({ id }) => displayWidth(id))));
  const ageWidth = Math.max(0, ...ages.map(displayWidth));
  const stateWidth = Math.max(1, columns - markWidth - nameWidth - ageWidth - 2 * columnGapText.length - 1);
  return services.map((service, index) => [
    span(`${fitToWidth(service.id, nameWidth)}${columnGapText}`),
    ...serviceStateLine(service, stateWidth),
    span(`${columnGapText}${fitToWidth(ages[index] ?? '', ageWidth, 'right')}`, 'dim'),
  ]);
}

/** Returns a text such as " · 2 marked · on 3 nodes". */
function describeMarkCounts(services: number, nodes: number): string {
  const servicesText = services === 0 ? '' : ` · ${services} marked`;
  return nodes < 2 ? servicesText : `${servicesText} · on ${nodes} nodes`;
}

export const ServicesPane = memo(function ServicesPane({ columns, rows, focused }: PaneProps): ReactElement {
  const node = useSelectedNode();
  const clock = useCluster((state) => state.clock);
  const chosen = useView((view) => getSelectedService(view, node?.address));
  const marked = useView((view) => view.markedServices);
  const nodes = useView((view) => view.marked.length);
  const previousTop = useRef(0);
  if (!node) return <TitleRule title="services" columns={columns} focused={focused} />;

  const services = sortServicesForPane(getLastList(node.facts.services));
  const notice = getServicesNotice(node);
  const cursor = getServiceCursorIndex(services, chosen);
  const capacity = Math.max(1, rows - 1 - (notice === null ? 0 : 1));
  const heights = services.map(() => 1);
  const { top, end } = getRowsAroundCursor(heights, Math.max(0, cursor), previousTop.current, capacity);
  previousTop.current = top;
  const rangeText = end - top < services.length ? ` · ${top + 1}–${end} of ${services.length}` : '';
  return (
    <Box flexDirection="column" height={rows} overflow="hidden">
      <TitleRule
        title={`${nodeName(node)} · services${describeMarkCounts(marked.length, nodes)}${rangeText}`}
        columns={columns}
        focused={focused}
      />
      {notice === null ? null : (
        <Text color="yellow" wrap="truncate">
          {truncate(`   ${notice}`, columns)}
        </Text>
      )}
      <ClickableRows pane="services" visible={{ heights, top, end, cursor }}>
        {serviceRows(services, columns, clock)
          .slice(top, end)
          .map((line, offset) => {
            const id = services[top + offset]?.id ?? '';
            const isSelected = focused && top + offset === cursor;
            const marks = span(`${marked.includes(id) ? '*' : ' '}${isSelected ? '▸ ' : '  '}`);
            return <LineText key={id} line={[marks, ...line]} isSelected={isSelected} />;
          })}
      </ClickableRows>
    </Box>
  );
});
