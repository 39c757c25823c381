import type { ReadingName } from '../../domain/base/freshness.ts';
import { getReadingCommand, getReadingKey, type ReadingRequest } from '../../talosctl/readings/table.ts';

export { getReadingCommand, getReadingDefinition, type ReadingRequest } from '../../talosctl/readings/table.ts';

export function readingRequest(reading: ReadingName, ...args: readonly string[]): ReadingRequest {
  return { reading, args };
}

/** Returns the key by which `SheetSection.from` refers to a reading. */
export const getReadingRequestKey = (reading: ReadingName, ...args: readonly string[]): string =>
  getReadingKey(readingRequest(reading, ...args));

/** Returns the talosctl command of the reading with this key, e.g. "get links" or "read /proc/loadavg". */
export function readingCommandText(key: string): string {
  const [reading, ...args]: readonly [ReadingName, ...string[]] = JSON.parse(key);
  return getReadingCommand({ reading, args })
    .join(' ')
    .replace(/ -o (json|yaml)\b/, '');
}
