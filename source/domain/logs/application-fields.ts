import { parseJsonOrUndefined } from '../base/parse-json.ts';
import { stripCriPrefix } from './cri.ts';
import { listLogfmtPairs } from './format-logfmt.ts';

/** Go quotes with some escapes that JSON does not have. They stay as they are. */
function toJsonString(value: string): string {
  if (!value.startsWith('"')) return JSON.stringify(value);
  return parseJsonOrUndefined(value) === undefined ? JSON.stringify(value.slice(1, -1)) : value;
}

/**
 * Returns the fields of a JSON or logfmt line as the text of a JSON object, or null if it has none. The application's
 * text is passed on, because parsing it would round 64-bit IDs and bring back control characters.
 */
export function formatApplicationFields(text: string): string | null {
  const content = stripCriPrefix(text).trim();
  if (content.endsWith('}')) {
    // zap's console encoder puts the object after the message.
    const object = content.startsWith('{') ? content : content.slice(content.indexOf(' {"') + 1);
    if (object.startsWith('{') && parseJsonOrUndefined(object) !== undefined) return object;
  }
  const pairs = [...new Map(listLogfmtPairs(content))];
  return pairs.length === 0 ? null : `{${pairs.map(([key, value]) => `"${key}":${toJsonString(value)}`).join()}}`;
}
