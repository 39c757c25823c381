import { parseGoDuration } from '../../domain/base/duration.ts';
import type { TalosService } from '../../domain/cluster/nodes/node.ts';
import type { PastServiceEvent } from '../../domain/timeline/machine-history.ts';
import { sanitizeLine, sanitizeMessage } from '../../text/sanitize.ts';
import { getFirstCellLine, type TalosctlRow } from './table.ts';

/**
 * Talos never health-checks these services (internal/app/machined/pkg/system/services), but 1.7.7 and 1.8.0 to 1.8.3
 * report "Fail" for them once they have started.
 */
const noHealthCheckPattern = /^(ext-|dashboard$)/;

const healthValues: readonly TalosService['health'][] = ['OK', 'Fail', '?'];

/** LAST CHANGE holds an age, such as "2m3s ago". */
function parseLastChange(cell: string, now: number): number | null {
  const age = cell.endsWith(' ago') ? parseGoDuration(cell.slice(0, -4)) : null;
  return age === null ? null : now - age;
}

/**
 * Parses a row of `talosctl service`, or returns null for an invalid row, such as part of a multi-line message. `now`
 * is the time of reading, in ms since the epoch.
 */
export function parseServiceRow(row: TalosctlRow, now: number): TalosService | null {
  const id = sanitizeLine(row.SERVICE ?? '');
  const state = sanitizeLine(row.STATE ?? '');
  const health = healthValues.find((candidate) => candidate === row.HEALTH);
  if (!/^[\w.-]+$/.test(id) || !/^[A-Z][A-Za-z]*$/.test(state) || health === undefined) return null;
  return {
    id,
    state,
    health: noHealthCheckPattern.test(id) ? '?' : health,
    message: sanitizeMessage(row['LAST EVENT'] ?? ''),
    changedAt: parseLastChange(row['LAST CHANGE'] ?? '', now),
  };
}

/** Any three columns start a row, so that an unrecognised row is not absorbed into the message above it. */
const rowStartPattern = /^\S+ {3,}\S+ {3,}\S/;

/** A message is cut off after this many lines, because its first lines say enough. */
const maxMessageLines = 10;

/**
 * Puts each message of `talosctl service` on one line, because a list of errors spans several. A truncated last line
 * stays separate, because there is no way to know which row it belongs to.
 */
export function joinMultilineMessages(text: string): string {
  const lines = text.split('\n');
  const last = lines.pop() ?? '';
  const whole: string[][] = [];
  let row: string[] | null = null;
  for (const line of lines) {
    if (rowStartPattern.test(line)) {
      row = [line.trimEnd()];
      whole.push(row);
    } else if (row === null) whole.push([line]);
    else if (line.trim() !== '' && row.length < maxMessageLines) row.push(line.trim());
  }
  return [...whole.map((parts) => parts.join(' ')), last].join('\n');
}

const eventLinePattern = /^(?:EVENTS)?\s+\[([^\]]*)\]: (.*?)(?: \(([^()]*) ago\))?$/;

/**
 * Parses the EVENTS rows of `talosctl service ID`, newest first. Other lines are skipped, because a message may contain
 * line breaks. Events have ages, so `now` must be the time of reading, in ms since the epoch.
 */
export function parseServiceEventLines(stdout: string, now: number): readonly PastServiceEvent[] {
  return stdout.split('\n').flatMap((line) => {
    const [, state, message, age] = eventLinePattern.exec(line) ?? [];
    if (state === undefined || message === undefined) return [];
    const duration = age === undefined ? null : parseGoDuration(age);
    return [
      {
        state: sanitizeLine(state),
        message: sanitizeMessage(getFirstCellLine(message)),
        at: duration === null ? null : Math.round(now - duration),
      },
    ];
  });
}
