import { Box, Text } from 'ink';
import { memo, type ReactElement, useRef } from 'react';
import { formatTimeSince } from '../../domain/age.ts';
import { getLastValue } from '../../domain/loaded.ts';
import { nodeName, type TalosService } from '../../domain/node.ts';
import { displayWidth, fitToWidth, truncate } from '../../text/width.ts';
import { LineText, type PaneProps, Rule } from '../components/lines.tsx';
import { MouseRows } from '../components/mouse-areas.tsx';
import { orderServices, serviceIndex, servicesNotice, stateLine } from '../core/services.ts';
import { useCluster, useSelectedNode, useView } from '../core/stores.tsx';
import { chosenService } from '../core/view-state.ts';
import { windowAround } from '../format/layout.ts';
import { type Line, span } from '../text/lines.ts';

const markWidth = 3;
const gap = '  ';
const maxNameWidth = 20;

function serviceRows(services: readonly TalosService[], columns: number, clock: number): readonly Line[] {
  const ages = services.map(({ changedAt }) => formatTimeSince(changedAt, clock));
  const nameWidth = Math.min(maxNameWidth, Math.max(0, ...services.map(({ id }) => displayWidth(id))));
  const ageWidth = Math.max(0, ...ages.map(displayWidth));
  const stateWidth = Math.max(1, columns - markWidth - nameWidth - ageWidth - 2 * gap.length - 1);
  return services.map((service, index) => [
    span(`${fitToWidth(service.id, nameWidth)}${gap}`),
    ...stateLine(service, stateWidth),
    span(`${gap}${fitToWidth(ages[index] ?? '', ageWidth, 'right')}`, 'dim'),
  ]);
}

/** Returns a text such as " · 2 marked · on 3 nodes". */
function marksText(services: number, nodes: number): string {
  const own = services === 0 ? '' : ` · ${services} marked`;
  return nodes < 2 ? own : `${own} · on ${nodes} nodes`;
}

export const ServicesPane = memo(function ServicesPane({ columns, rows, focused }: PaneProps): ReactElement {
  const node = useSelectedNode();
  const clock = useCluster((state) => state.clock);
  const chosen = useView((view) => chosenService(view, node?.address));
  const marked = useView((view) => view.markedServices);
  const nodes = useView((view) => view.marked.length);
  const previousTop = useRef(0);
  if (!node) return <Rule title="services" columns={columns} focused={focused} />;

  const services = orderServices(getLastValue(node.facts.services) ?? []);
  const notice = servicesNotice(node);
  const cursor = serviceIndex(services, chosen);
  const room = Math.max(1, rows - 1 - (notice === null ? 0 : 1));
  const heights = services.map(() => 1);
  const { top, end } = windowAround(heights, Math.max(0, cursor), previousTop.current, room);
  previousTop.current = top;
  const part = end - top < services.length ? ` · ${top + 1}–${end} of ${services.length}` : '';
  return (
    <Box flexDirection="column" height={rows} overflow="hidden">
      <Rule
        title={`${nodeName(node)} · services${marksText(marked.length, nodes)}${part}`}
        columns={columns}
        focused={focused}
      />
      {notice === null ? null : (
        <Text color="yellow" wrap="truncate">
          {truncate(`   ${notice}`, columns)}
        </Text>
      )}
      <MouseRows pane="services" visible={{ heights, top, end, cursor }}>
        {serviceRows(services, columns, clock)
          .slice(top, end)
          .map((line, offset) => {
            const id = services[top + offset]?.id ?? '';
            const isSelected = focused && top + offset === cursor;
            const marks = span(`${marked.includes(id) ? '*' : ' '}${isSelected ? '▸ ' : '  '}`);
            return <LineText key={id} line={[marks, ...line]} isSelected={isSelected} />;
          })}
      </MouseRows>
    </Box>
  );
});
