import { memo, type ReactElement, useRef } from 'react';
import { formatTimeSince } from '../../domain/base/age.ts';
import { getLastList } from '../../domain/base/loaded.ts';
import { nodeName, type TalosService } from '../../domain/cluster/nodes/node.ts';
import { displayWidth, fitToWidth } from '../../text/width.ts';
import { LineText } from '../components/lines.tsx';
import { ClickableRows } from '../components/mouse-areas.tsx';
import type { PaneSize } from '../components/pane.tsx';
import { FramedPane } from '../components/pane.tsx';
import { getServiceCursorIndex, getServicesNotice, serviceStateLine, sortServicesForPane } from '../core/services.ts';
import { useCluster, useSelectedNode, useView } from '../core/stores.tsx';
import { getSelectedService } from '../core/view-state.ts';
import { formatRange, getRowsAroundCursor } from '../format/layout.ts';
import { frameColumns } from '../text/edges.ts';
import { paneTitleLine } from '../text/frame-lines.ts';
import { asideSpan, type Line, span, toLine } from '../text/lines.ts';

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

export const ServicesPane = memo(function ServicesPane({ columns, rows }: PaneSize): ReactElement {
  const node = useSelectedNode();
  const clock = useCluster((state) => state.clock);
  const chosen = useView((view) => getSelectedService(view, node?.address));
  const marked = useView((view) => view.markedServices);
  const nodes = useView((view) => view.marked.length);
  const previousTop = useRef(0);
  const services = sortServicesForPane(node ? getLastList(node.facts.services) : []);
  const notice = node ? getServicesNotice(node) : null;
  const cursor = getServiceCursorIndex(services, chosen);
  const capacity = Math.max(1, rows - 2 - (notice === null ? 0 : 1));
  const heights = services.map(() => 1);
  const { top, end } = getRowsAroundCursor(heights, Math.max(0, cursor), previousTop.current, capacity);
  previousTop.current = top;
  const title = `${node ? `${nodeName(node)} · ` : ''}services${describeMarkCounts(marked.length, nodes)}`;
  const foot = [asideSpan(formatRange(top, end, services.length))];
  return (
    <FramedPane title={paneTitleLine(title, '', true)} foot={foot} isFocused columns={columns} rows={rows}>
      {notice !== null && <LineText line={toLine(`   ${notice}`, 'warning')} />}
      <ClickableRows pane="services" visible={{ heights, top, end, cursor }}>
        {serviceRows(services, columns - frameColumns, clock)
          .slice(top, end)
          .map((line, offset) => {
            const id = services[top + offset]?.id ?? '';
            const isSelected = top + offset === cursor;
            const marks = span(`${marked.includes(id) ? '*' : ' '}${isSelected ? '▸ ' : '  '}`);
            return <LineText key={id} line={[marks, ...line]} isSelected={isSelected} />;
          })}
      </ClickableRows>
    </FramedPane>
  );
});
