import { Box, Text } from 'ink';
import { memo, type ReactElement, useRef } from 'react';
import { timeSince } from '../../domain/age.ts';
import { lastValue } from '../../domain/loaded.ts';
import { nodeName, type Service } from '../../domain/node.ts';
import { clip, displayWidth, toWidth } from '../../text/width.ts';
import { windowAround } from '../format/layout.ts';
import { MouseRows } from '../mouse/areas.tsx';
import { orderServices, serviceIndex, servicesNotice, serviceTone, stateText } from '../services.ts';
import { useCluster, useSelectedNode, useView } from '../stores.tsx';
import type { Tone } from '../text/lines.ts';
import { toneLooks } from '../theme.ts';
import { chosenService } from '../view-state.ts';
import { ListRow, Rule } from './lines.tsx';

const markWidth = 3;
const gap = '  ';
const widestName = 20;

interface RowProps {
  readonly name: string;
  readonly state: string;
  readonly age: string;
  readonly tone: Tone;
  readonly selected: boolean;
  readonly marked: boolean;
}

/** One service. Only re-renders if its texts change. */
const Row = memo(function Row({ name, state, age, tone, selected, marked }: RowProps): ReactElement {
  return (
    <ListRow isSelected={selected}>
      {`${marked ? '*' : ' '}${selected ? '▸ ' : '  '}`}
      {name}
      {gap}
      <Text {...toneLooks[tone]}>{state}</Text>
      {gap}
      <Text dimColor>{age}</Text>
    </ListRow>
  );
});

/** The texts of all rows, aligned in columns. */
function rowsOf(
  services: readonly Service[],
  columns: number,
  clock: number,
): Omit<RowProps, 'selected' | 'marked'>[] {
  const ages = services.map(({ changedAt }) => timeSince(changedAt, clock));
  const nameWidth = Math.min(widestName, Math.max(0, ...services.map(({ id }) => displayWidth(id))));
  const ageWidth = Math.max(0, ...ages.map(displayWidth));
  const stateWidth = Math.max(1, columns - markWidth - nameWidth - ageWidth - 2 * gap.length - 1);
  return services.map((service, index) => ({
    name: toWidth(service.id, nameWidth),
    state: toWidth(stateText(service, stateWidth), stateWidth),
    age: toWidth(ages[index] ?? '', ageWidth, 'right'),
    tone: serviceTone(service),
  }));
}

/** E.g. " · 2 marked · on 3 nodes". */
function marksText(services: number, nodes: number): string {
  const own = services === 0 ? '' : ` · ${services} marked`;
  return nodes < 2 ? own : `${own} · on ${nodes} nodes`;
}

export interface PaneProps {
  readonly columns: number;
  /** Lines including the title. */
  readonly rows: number;
  readonly focused: boolean;
}

export const ServicesPane = memo(function ServicesPane({ columns, rows, focused }: PaneProps): ReactElement {
  const node = useSelectedNode();
  const clock = useCluster((state) => state.clock);
  const chosen = useView((view) => chosenService(view, node?.address));
  const marked = useView((view) => view.markedServices);
  const nodes = useView((view) => view.marked.length);
  const previousTop = useRef(0);
  if (!node) return <Rule title="services" columns={columns} focused={focused} />;

  const services = orderServices(lastValue(node.facts.services) ?? []);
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
          {clip(`   ${notice}`, columns)}
        </Text>
      )}
      <MouseRows pane="services" visible={{ heights, top, end, cursor }}>
        {rowsOf(services, columns, clock)
          .slice(top, end)
          .map((row, offset) => (
            <Row
              key={services[top + offset]?.id ?? ''}
              {...row}
              selected={focused && top + offset === cursor}
              marked={marked.includes(services[top + offset]?.id ?? '')}
            />
          ))}
      </MouseRows>
    </Box>
  );
});
