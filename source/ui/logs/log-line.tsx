import type { ReactElement } from 'react';
import { levelNames } from '../../domain/logs/level.ts';
import type { LinePosition } from '../../domain/logs/order.ts';
import { formatLogDateTime } from '../../domain/logs/times.ts';
import { fitToWidth, wrapWords } from '../../text/width.ts';
import { Dialog } from '../components/dialog.tsx';
import { LineText } from '../components/lines.tsx';
import type { PageProps, Screen } from '../core/screen.ts';
import { useView } from '../core/stores.tsx';
import { blankLine, type Line, span, toLine } from '../text/lines.ts';
import { describeLogMark, parseLogLineAt } from './format.ts';
import { buildLineBody } from './line-rows.ts';
import { listEntryPositions } from './range.ts';

const labelWidth = 10;

/** Returns a text such as "2026-11-23 05:58:06.551 local time (2026-11-23T04:58:06.551Z)". */
function formatFullTime(time: number): string {
  return `${formatLogDateTime(time, 'local')} local time (${new Date(time).toISOString()})`;
}

function labelledLines(label: string, text: string, columns: number): readonly Line[] {
  return wrapWords(text, columns - labelWidth - 3).map((line, index) => [
    span(` ${fitToWidth(index === 0 ? label : '', labelWidth)} `, 'dim'),
    span(line),
  ]);
}

const maxIndent = 4;

function wrapIndented(text: string, columns: number): readonly string[] {
  const indent = Math.min(maxIndent, text.length - text.trimStart().length);
  return wrapWords(text, columns - indent).map((row) => ' '.repeat(indent) + row);
}

const sectionLines = (
  heading: string,
  text: string,
  columns: number,
  split = (all: string) => [all],
): readonly Line[] =>
  text === ''
    ? []
    : [
        blankLine,
        toLine(` ${heading}`, 'dim'),
        ...split(text)
          .flatMap((part) => wrapIndented(part, columns - 4))
          .map((line) => toLine(`   ${line}`)),
      ];

/** Splits before each `key=` that is not in quotes, and before the Go caller (`file.go:123`). */
export function splitLogFields(text: string): string[] {
  const fields: string[] = [];
  for (const [word] of text.matchAll(/\s*(?:"(?:\\.|[^"\\])*"?|[^\s"])+|\s+/g)) {
    const isNew = /^\s*(?:[\w./-]+=|\S+\.go:\d+$)/.test(word);
    fields.push(isNew ? word.trimStart() : `${fields.pop() ?? ''}${word}`);
  }
  return fields;
}

function detailLines(position: LinePosition, nodeName: string, columns: number): readonly Line[] {
  const { source } = position.ring;
  const head = [
    ...labelledLines('node', `${nodeName} (${source.address})`, columns),
    ...labelledLines('log', source.name, columns),
  ];
  const mark = position.ring.mark(position.line);
  if (mark) return [...head, ...sectionLines('what happened here', describeLogMark(mark, nodeName), columns)];
  if (position.line < position.ring.first)
    return [...head, ...sectionLines('gone', 'this line is no longer kept', columns)];
  const [line = parseLogLineAt(position), ...others] = listEntryPositions(position).map(parseLogLineAt);
  const trace = [...line.trace, ...others.map((other) => buildLineBody(other.text, other, false).text)];
  return [
    ...head,
    ...labelledLines('written', line.time === null ? 'this line has no time' : formatFullTime(line.time), columns),
    ...labelledLines('level', levelNames[position.ring.level(position.line)], columns),
    ...sectionLines('message', line.message, columns),
    ...sectionLines('trace', trace.join('\n'), columns, () => trace),
    ...sectionLines('fields', line.rest, columns, splitLogFields),
    ...sectionLines('raw line', line.text, columns),
  ];
}

/** Returns no lines if no log line is selected. */
export function selectedLineDetailLines(screen: Screen, columns: number): readonly Line[] {
  const { pause } = screen.view.getState().log;
  if (!pause) return [];
  return detailLines(pause.cursor, screen.nodeName(pause.cursor.ring.source.address), columns);
}

export function LogLinePage({ screen, columns, rows }: PageProps): ReactElement {
  const top = useView((view) => view.dialogTop);
  const lines = selectedLineDetailLines(screen, columns).map((line, index) => (
    // biome-ignore lint/suspicious/noArrayIndexKey: lines of one text have no other identity.
    <LineText key={index} line={line} />
  ));
  return <Dialog title="log line" columns={columns} rows={rows} lines={lines} top={top} />;
}
