import { partKey } from '../../state/tabs/tab-store.ts';
import { commandOf, type PartName, type WantedPart } from '../../talosctl/tabs/parts.ts';

export { commandOf, partOf, type WantedPart } from '../../talosctl/tabs/parts.ts';

export function want(part: PartName, ...words: readonly string[]): WantedPart {
  return { part, words };
}

/** For `Section.from`. */
export const wantedKey = (part: PartName, ...words: readonly string[]): string => partKey(want(part, ...words));

/** The talosctl command for the part with this key: "get links", "read /proc/loadavg". */
export function askedText(key: string): string {
  const [part, ...words]: readonly [PartName, ...string[]] = JSON.parse(key);
  return commandOf({ part, words })
    .join(' ')
    .replace(/ -o (json|yaml)\b/, '');
}
