import type { ReadingName } from '../../domain/base/freshness.ts';
import { getPartCommand, getPartKey, type PartRequest } from '../../talosctl/readings/table.ts';

export { getPart, getPartCommand, type PartRequest } from '../../talosctl/readings/table.ts';

export function partRequest(part: ReadingName, ...args: readonly string[]): PartRequest {
  return { part, args };
}

/** Returns the key by which `SheetSection.from` refers to a part. */
export const getPartRequestKey = (part: ReadingName, ...args: readonly string[]): string =>
  getPartKey(partRequest(part, ...args));

/** Returns the talosctl command of the part with this key, e.g. "get links" or "read /proc/loadavg". */
export function partCommandText(key: string): string {
  const [part, ...args]: readonly [ReadingName, ...string[]] = JSON.parse(key);
  return getPartCommand({ part, args })
    .join(' ')
    .replace(/ -o (json|yaml)\b/, '');
}
