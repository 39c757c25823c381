/** Reproduces Go's text formats, as talosctl prints them. */

/**
 * Imitates text/tabwriter as talosctl sets it up: each column is as wide as its widest cell plus 3 spaces, and the last
 * cell is not padded. All rows must have the same length.
 */
export function formatGoTable(rows: readonly (readonly string[])[]): string {
  const columns = Math.max(0, ...rows.map((row) => row.length));
  const widths = Array.from({ length: columns }, (_, column) =>
    Math.max(...rows.map((row) => [...(row[column] ?? '')].length)),
  );
  return rows.map((row) => `${row.map((cell, at) => padCell(cell, at, row.length, widths)).join('')}\n`).join('');
}

function padCell(cell: string, at: number, length: number, widths: readonly number[]): string {
  if (at === length - 1) return cell;
  return cell + ' '.repeat((widths[at] ?? 0) + 3 - [...cell].length);
}

/** Rounds to seconds and returns text such as `51h59m51s`, `1m5s` or `0s`. */
export function formatGoDuration(milliseconds: number): string {
  const seconds = Math.max(0, Math.round(milliseconds / 1000));
  const hours = Math.floor(seconds / 3600);
  const minutes = Math.floor((seconds % 3600) / 60);
  const rest = `${seconds % 60}s`;
  if (hours > 0) return `${hours}h${minutes}m${rest}`;
  return minutes > 0 ? `${minutes}m${rest}` : rest;
}

/** Formats ms since the epoch in whole seconds, such as `2026-11-23T04:58:18Z`. */
export function formatResourceTimestamp(at: number): string {
  return `${new Date(at).toISOString().slice(0, 19)}Z`;
}

const secondsPerUnit = [
  ['second', 1],
  ['minute', 60],
  ['hour', 3600],
  ['day', 86_400],
  ['week', 7 * 86_400],
  ['month', 30 * 86_400],
  ['year', 360 * 86_400],
] as const;

/** Imitates dustin/go-humanize, returning text such as `1 year from now` or `1 day ago`. */
export function humanizeRelativeTime(at: number, now: number): string {
  const seconds = Math.floor(Math.abs(at - now) / 1000);
  const direction = at > now ? 'from now' : 'ago';
  const [unit, length] = secondsPerUnit.findLast(([, size]) => seconds >= size) ?? secondsPerUnit[0];
  const count = Math.max(1, Math.floor(seconds / length));
  return `${count} ${unit}${count === 1 ? '' : 's'} ${direction}`;
}

/** Like talosctl, this sorts the keys, indents by 4 spaces, and escapes `<`, `>` and `&`. */
export function formatResourceJson(value: unknown): string {
  const escaped = (text: string) => `\\u00${text.charCodeAt(0).toString(16)}`;
  return `${JSON.stringify(sortKeysDeep(value), null, 4).replaceAll(/[<>&]/g, escaped)}\n`;
}

function sortKeysDeep(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sortKeysDeep);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(entries.map(([key, inner]) => [key, sortKeysDeep(inner)]));
}

const byteUnits = ['B', 'kB', 'MB', 'GB', 'TB'] as const;

/** Rounds like Go's `%.0f`, so 184.5 becomes 184 and 185.5 becomes 186. */
function formatHalfToEven(value: number): string {
  const whole = Math.floor(value);
  return String(value - whole === 0.5 ? whole + (whole % 2) : Math.round(value));
}

/** Imitates dustin/go-humanize, returning text such as `1.0 MB` or `105 MB`. */
export function humanizeBytes(bytes: number): string {
  const power = bytes < 1000 ? 0 : Math.min(byteUnits.length - 1, Math.floor(Math.log10(bytes) / 3));
  const value = Math.floor((bytes / 1000 ** power) * 10 + 0.5) / 10;
  return `${value < 10 && power > 0 ? value.toFixed(1) : formatHalfToEven(value)} ${byteUnits[power]}`;
}

/** Imitates hashicorp/go-multierror, including the blank line at the end. */
export function formatMultiError(errors: readonly string[]): string {
  const count = errors.length === 1 ? '1 error' : `${errors.length} errors`;
  return `${count} occurred:\n${errors.map((error) => `\t* ${error}\n`).join('')}\n`;
}
