import { Text } from 'ink';
import { type ReactElement, useRef } from 'react';
import { displayWidth, truncateMiddle } from '../../text/width.ts';
import { LineText } from '../components/lines.tsx';
import { ClickableRows } from '../components/mouse-areas.tsx';
import { PagePane } from '../components/pane.tsx';
import { TextField } from '../components/text-field.tsx';
import type { LogPickerEntry } from '../core/log-view.ts';
import type { PageProps, Screen } from '../core/screen.ts';
import { getServiceCursorIndex } from '../core/services.ts';
import { useCluster, useView } from '../core/stores.tsx';
import { getSelectedService } from '../core/view-state.ts';
import { formatRange, getRowsAroundCursor } from '../format/layout.ts';
import { sectionLine } from '../text/frame-lines.ts';
import { asideSpan, type Line, span } from '../text/lines.ts';
import { getChoiceCheckState, selectedServiceChoice } from './picker.ts';
import { getPickedKey } from './targets.ts';

export interface LogPickerPageProps extends PageProps {
  readonly colours: boolean;
}

const minNameWidth = 24;
const defaultNameWidth = 33;
const maxNameWidth = 64;
/** This fits "control-plane-1, not running". */
const nodeLabelWidth = 30;

/** Node names are aligned in one column, which moves right to make space for long container names. */
function getNameWidth(choices: readonly LogPickerEntry[], columns: number): number {
  const maxLength = choices.reduce((max, { name }) => Math.max(max, name.length), 0);
  return Math.max(defaultNameWidth, Math.min(maxLength, maxNameWidth, columns - nodeLabelWidth));
}

const checkboxTexts = { all: '[x]', some: '[~]', none: '[ ]' } as const;

function getCheckboxText(entry: LogPickerEntry, chosen: ReadonlySet<string>): string {
  if (entry.sources.length === 0) return '   ';
  return checkboxTexts[getChoiceCheckState(entry, chosen)];
}

/** Shows e.g. "all logs ryzen (14 logs)". A long name is cut in the middle, so that its node stays visible. */
function choiceLabelLine({ name, place, sources }: LogPickerEntry, nameWidth: number, columns: number): Line {
  // The place already says how many logs one service has.
  const names = new Set(sources.map((source) => source.kind !== 'selection' && source.name));
  const count = names.size > 1 ? ` (${sources.length} logs)` : '';
  const rest = place === '' ? '' : `  ${place}${count}`;
  const availableWidth = Math.min(nameWidth, Math.max(minNameWidth, columns - displayWidth(rest)));
  return [span(truncateMiddle(name, availableWidth).padEnd(availableWidth)), span(rest, 'dim')];
}

/** The name is only shown. If the search knew it, this row would come before the log that the user typed. */
function nameSelectedService(screen: Screen): LogPickerEntry {
  const address = screen.selectedId() ?? undefined;
  const services = screen.shownServices();
  const service = services[getServiceCursorIndex(services, getSelectedService(screen.view.getState(), address))];
  return { ...selectedServiceChoice, place: address && service ? `${service.id} on ${screen.nodeName(address)}` : '' };
}

/** On this page the user types to search the logs, marks several with Space or Tab, and shows them with Enter. */
export function LogPickerPage({ screen, columns, rows, colours }: LogPickerPageProps): ReactElement {
  const picker = useView((view) => view.picker);
  // The choices are derived from the nodes, so this subscription covers them too.
  useCluster((state) => state.nodes);
  const choices = screen.choices();
  const previousTop = useRef(0);
  const heights = choices.map(() => 1);
  const { top, end } = getRowsAroundCursor(heights, picker.cursor, previousTop.current, Math.max(1, rows - 2));
  previousTop.current = top;
  const chosen = new Set(picker.chosen.map(getPickedKey));
  const availableWidth = columns - ' ▸ [x] '.length - 1;
  const nameWidth = getNameWidth(choices, availableWidth);
  const count = chosen.size === 0 ? '' : ` · ${chosen.size} marked`;
  const isLoading = Object.values(picker.containers).some(({ state }) => state === 'reading');
  const foot = [asideSpan(formatRange(top, end, choices.length))];
  return (
    <PagePane title={sectionLine(`which logs?${count}`)} foot={foot} columns={columns} rows={rows}>
      <TextField label=" find:" state={picker.query} columns={columns - 8} colours={colours} />
      <ClickableRows pane={null} visible={{ heights, top, end, cursor: picker.cursor }}>
        {choices.length === 0 ? (
          <Text dimColor>
            {isLoading
              ? '   reading the containers …'
              : '   no match; type part of a pod’s name, deploy/NAME or ns/NAME'}
          </Text>
        ) : null}
        {choices.slice(top, end).map((entry, index) => {
          const isCursor = top + index === picker.cursor;
          const box = `${isCursor ? ' ▸ ' : '   '}${getCheckboxText(entry, chosen)} `;
          const line = [
            span(box, getChoiceCheckState(entry, chosen) === 'none' ? 'dim' : 'accent'),
            ...choiceLabelLine(
              entry === selectedServiceChoice ? nameSelectedService(screen) : entry,
              nameWidth,
              availableWidth,
            ),
          ];
          return (
            // biome-ignore lint/suspicious/noArrayIndexKey: by place, as in the log: a text changes, no row moves.
            <LineText key={index} line={line} isSelected={isCursor} />
          );
        })}
      </ClickableRows>
    </PagePane>
  );
}
