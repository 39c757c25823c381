import { getLastValue, getLoadError, isNotAllowed } from '../../domain/base/loaded.ts';
import { formatEventKind, getEventSeverity, type MachineEvent } from '../../domain/tabs/events.ts';
import { formatLocalTimestamp } from '../format.ts';
import type { SheetColumn, SheetRow } from '../sheet.ts';
import { getReadingRequestKey, readingRequest } from './reading-requests.ts';
import type { TabDefinition } from './tab.ts';

const eventColumns: readonly SheetColumn[] = [
  { title: 'TIME' },
  { title: 'TYPE', dropOrder: 1 },
  { title: 'SUBJECT', max: 24 },
  { title: 'DETAILS', grows: true },
];

const styleBySeverity = {
  bad: { glyph: '✖ ', tone: 'blocked' },
  warning: { glyph: '▲ ', tone: 'warning' },
  plain: { glyph: '', tone: 'plain' },
} as const;

function eventRow(event: MachineEvent, now: number): SheetRow {
  const { id, at, kind, subject, message } = event;
  const { glyph, tone } = styleBySeverity[getEventSeverity(event)];
  return {
    key: id,
    cells: [formatLocalTimestamp(at, now), formatEventKind(event), subject, glyph + message],
    tone,
    text: kind,
    details: () => [{ label: 'event', text: `${kind} ${id}` }],
  };
}

/** This tab shows the node's last hundred events, plus new ones while it is open. */
export const eventsTab: TabDefinition = {
  everyMs: null,
  readings: () => [readingRequest('events')],
  sheet({ read, now }) {
    const { loaded } = read('events');
    const reported = getLastValue(loaded);
    const events = reported?.events ?? [];
    // A permission error is not a broken stream: it is not retried, and the empty table already explains it.
    const isBroken = getLoadError(loaded) !== null && !isNotAllowed(loaded);
    return {
      summary: `${reported === null ? '' : `${events.length} `}events, newest first`,
      sections: [
        {
          key: 'events',
          columns: eventColumns,
          rows: events.map((event) => eventRow(event, now)).toReversed(),
          from: [getReadingRequestKey('events')],
          none: reported?.notUnderstood
            ? `talosctl printed unreadable output: ${reported.notUnderstood}`
            : 'no events since boot',
        },
      ],
      notes: isBroken
        ? [
            {
              label: null,
              text: '▲ the event stream has ended; retrying every few seconds',
              tone: 'warning',
            },
          ]
        : [],
    };
  },
  json({ read }) {
    const reported = getLastValue(read('events').loaded);
    return { events: reported && !reported.notUnderstood ? reported.events : null };
  },
};
