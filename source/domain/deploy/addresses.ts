import { isAddress } from '../address.ts';

/** Only what the user names is asked: a range is for some machines in a row, not for a search. */
const mostAddresses = 64;

/** Whether the text is one IPv4 or IPv6 address. */
export const isOneAddress = (text: string): boolean => isFour(text) || /^[\da-f:]*:[\da-f:]*$/i.test(text);

type Read = { readonly addresses: readonly string[] } | { readonly problem: string };

const octets = (address: string): readonly number[] => address.split('.').map(Number);

const isFour = (text: string): boolean =>
  isAddress(text) && !text.includes(':') && octets(text).every((octet) => octet < 256);

/** "192.168.1.21-23" and "192.168.1.21-192.168.1.23"; null for what is no range. */
function rangeOf(word: string): Read | null {
  const [from = '', to, ...more] = word.split('-');
  if (to === undefined || more.length > 0 || !isFour(from)) return null;
  const start = octets(from);
  const before = start.slice(0, 3).join('.');
  const last = /^\d{1,3}$/.test(to) ? Number(to) : null;
  const end = last === null && isFour(to) && to.startsWith(`${before}.`) ? (octets(to)[3] ?? null) : last;
  const first = start[3] ?? 0;
  if (end === null || end > 255)
    return { problem: `${word}: both ends of a range must differ in the last number only` };
  if (end < first) return { problem: `${word}: the range ends before it starts` };
  return { addresses: Array.from({ length: end - first + 1 }, (_, index) => `${before}.${first + index}`) };
}

/** The addresses that the user has typed, separated by blanks or commas; each once, in their order. */
export function readTypedAddresses(text: string): Read {
  const found = new Set<string>();
  for (const word of text.split(/[\s,]+/).filter(Boolean)) {
    const read = isOneAddress(word)
      ? { addresses: [word] }
      : (rangeOf(word) ?? {
          problem: `${word} is not an address; use e.g. 192.168.1.21 or 192.168.1.21-23`,
        });
    if ('problem' in read) return read;
    for (const address of read.addresses) found.add(address);
    if (found.size > mostAddresses) return { problem: `at most ${mostAddresses} addresses at once` };
  }
  return found.size === 0 ? { problem: 'type at least one address' } : { addresses: [...found] };
}

/** The host of what was typed for the endpoint: also of a whole URL such as "https://192.168.1.50:6443". */
export function typedHost(text: string): string {
  if (isOneAddress(text)) return text;
  const [, inBrackets, host = text] = /^(?:https:\/\/)?(?:\[(.*)\]|(.*?))(?::6443)?\/?$/.exec(text) ?? [];
  return inBrackets ?? host;
}

/** "1.13.3" is v1.13.3. */
export const withLeadingV = (text: string): string => (/^\d/.test(text) ? `v${text}` : text);
