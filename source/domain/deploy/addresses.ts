import { isAddress } from '../address.ts';

/** A range is meant for a few consecutive machines, not for scanning a network. */
const maxTypedAddresses = 64;

export const isOneAddress = (text: string): boolean => isFour(text) || /^[\da-f:]*:[\da-f:]*$/i.test(text);

type Read = { readonly addresses: readonly string[] } | { readonly problem: string };

const octets = (address: string): readonly number[] => address.split('.').map(Number);

const isFour = (text: string): boolean =>
  isAddress(text) && !text.includes(':') && octets(text).every((octet) => octet < 256);

/** Parses "192.168.1.21-23" or "192.168.1.21-192.168.1.23". Returns null if the word is not a range. */
function parseAddressRange(word: string): Read | null {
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

/** Parses addresses and ranges separated by spaces or commas. Duplicates are removed and order is kept. */
export function readTypedAddresses(text: string): Read {
  const unique = new Set<string>();
  for (const word of text.split(/[\s,]+/).filter(Boolean)) {
    const read = isOneAddress(word)
      ? { addresses: [word] }
      : (parseAddressRange(word) ?? {
          problem: `${word} is not an address; use e.g. 192.168.1.21 or 192.168.1.21-23`,
        });
    if ('problem' in read) return read;
    for (const address of read.addresses) unique.add(address);
    if (unique.size > maxTypedAddresses) return { problem: `at most ${maxTypedAddresses} addresses at once` };
  }
  return unique.size === 0 ? { problem: 'type at least one address' } : { addresses: [...unique] };
}

/** Accepts a bare host or a full URL such as "https://192.168.1.50:6443". */
export function typedHost(text: string): string {
  if (isOneAddress(text)) return text;
  const [, inBrackets, host = text] = /^(?:https:\/\/)?(?:\[(.*)\]|(.*?))(?::6443)?\/?$/.exec(text) ?? [];
  return inBrackets ?? host;
}

export const withLeadingV = (text: string): string => (/^\d/.test(text) ? `v${text}` : text);
