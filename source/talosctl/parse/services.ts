import type { Service } from '../../domain/node.ts';
import { sanitizeLine, sanitizeMessage } from '../../text/sanitize.ts';
import { firstLineOf, type Row, readDuration } from './table.ts';

/**
 * Talos never checks these (internal/app/machined/pkg/system/services): 1.7.7 and 1.8.0 to 1.8.3 say "Fail" of them once
 * they were started.
 */
const unchecked = /^(ext-|dashboard$)/;

const healths: readonly Service['health'][] = ['OK', 'Fail', '?'];

/** LAST CHANGE is the time since, as in "2m3s ago". */
function changedAt(cell: string, now: number): number | null {
  const age = cell.endsWith(' ago') ? readDuration(cell.slice(0, -4)) : null;
  return age === null ? null : now - age;
}

/**
 * One row of `talosctl service`; null when the row is none (a piece of a message with a line break).
 *
 * @param now - when it was read, in ms since the epoch.
 */
export function readService(row: Row, now: number): Service | null {
  const id = sanitizeLine(row.SERVICE ?? '');
  const state = sanitizeLine(row.STATE ?? '');
  const health = healths.find((one) => one === row.HEALTH);
  if (!/^[\w.-]+$/.test(id) || !/^[A-Z][A-Za-z]*$/.test(state) || health === undefined) return null;
  return {
    id,
    state,
    health: unchecked.test(id) ? '?' : health,
    message: sanitizeMessage(row['LAST EVENT'] ?? ''),
    changedAt: changedAt(row['LAST CHANGE'] ?? '', now),
  };
}

/** Three columns, whatever is in them: a row that is not understood must not vanish in the message above it. */
const rowStart = /^\S+ {3,}\S+ {3,}\S/;

/** Of one message: the first ones say enough. */
const mostLines = 10;

/**
 * `talosctl service` with each message on one line: one that lists errors goes over several. What was cut off within a
 * line stays a line of its own: whose it is cannot be told.
 */
export function withWholeMessages(text: string): string {
  const lines = text.split('\n');
  const last = lines.pop() ?? '';
  const whole: string[][] = [];
  let row: string[] | null = null;
  for (const line of lines) {
    if (rowStart.test(line)) {
      row = [line.trimEnd()];
      whole.push(row);
    } else if (row === null) whole.push([line]);
    else if (line.trim() !== '' && row.length < mostLines) row.push(line.trim());
  }
  return [...whole.map((parts) => parts.join(' ')), last].join('\n');
}

/** One event of a service, as `talosctl service ID` lists them. */
export interface ServiceEvent {
  /** As in Running, Preparing, Waiting. */
  readonly state: string;
  readonly message: string;
  /** In ms since the epoch, give or take a second; null where it is not told. */
  readonly at: number | null;
}

const event = /^(?:EVENTS)?\s+\[([^\]]*)\]: (.*?)(?: \(([^()]*) ago\))?$/;

/**
 * The events of one service, the newest first: the rows behind EVENTS of `talosctl service ID`. What is no row of it is
 * passed over: a message may hold line breaks.
 *
 * @param now - when it was read, in ms since the epoch: the events have ages.
 */
export function readServiceEvents(stdout: string, now: number): readonly ServiceEvent[] {
  return stdout.split('\n').flatMap((line) => {
    const [, state, message, age] = event.exec(line) ?? [];
    if (state === undefined || message === undefined) return [];
    const duration = age === undefined ? null : readDuration(age);
    return [
      {
        state: sanitizeLine(state),
        message: sanitizeMessage(firstLineOf(message)),
        at: duration === null ? null : Math.round(now - duration),
      },
    ];
  });
}
