import { distance } from 'fastest-levenshtein';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';

const longest = 80;
/** PEM, a run of 40 and more characters of base64 (but not a bare hexadecimal digest), a password in a URL. */
const secret = /-----BEGIN|(?<![\w+])(?![0-9a-f]+(?![\w+]))[\w+]{40,}|:\/\/[^/\s]*:[^/\s]*@/i;

/** JSON escapes only the old control characters; these would disappear and make the value misleading. */
const invisible = /[\p{Cc}\p{Cf}\p{Default_Ignorable_Code_Point}]/gu;

function escaped(character: string): string {
  return `\\u{${character.codePointAt(0)?.toString(16)}}`;
}

/**
 * A value of a configuration file for a message: as JSON, on one line, cut off at 80 characters. What looks like
 * a secret is not shown.
 */
export function showValue(value: unknown): string {
  const text = JSON.stringify(value) ?? String(value);
  if (secret.test(text)) return 'a value that is not shown because it looks like a secret';
  const characters = [...sanitizeLine(text.replaceAll(invisible, escaped))];
  return characters.length > longest ? `${characters.slice(0, longest).join('')}…` : characters.join('');
}

/**
 * An address or a host name as used in talosctl's arguments, and through a jump host in a remote command
 * line. A list of allowed characters, so that nothing can be read as an option, as two entries or by a shell.
 * `https://` and `/` are for Omni endpoints, `%` for IPv6 zones, brackets for IPv6 with a port.
 */
export const addressPattern = /^[A-Za-z0-9_:[][A-Za-z0-9_.:%[\]/-]{0,254}$/;
/** The same in words. */
export const addressRule = 'an address or a host name (letters, digits and . : - _ % / [ ], not starting with -)';

/**
 * A user and a host for ssh; the host comes after the last "@". Never an option, and nothing that a shell
 * could interpret. User names of domains and bastions can contain more characters.
 */
export const jumpDestinationPattern =
  /^([A-Za-z0-9._]([A-Za-z0-9._@+%#=:,/\\-]{0,126}[A-Za-z0-9._+%#=:,/-])?@)?[A-Za-z0-9_[:][A-Za-z0-9_.:%[\]-]{0,254}$/;

/** Where talosctl runs with a jump host. */
export const jumpModes = ['auto', 'remote', 'forward'] as const;

/** The name of a context as it is put into talosctl's arguments: no option, no control characters. */
export const contextPattern = /^[^\u0000-\u001f\u007f-][^\u0000-\u001f\u007f]{0,254}$/;
/** The same in words. */
export const contextRule = 'a valid context name (not starting with -, no control characters)';

/**
 * The entries trimmed and without repetitions, in their order.
 *
 * @param from where they come from, for the message: `--nodes`, `nodes of the context homelab in …`.
 * @throws AppError `configuration` for the first entry that is not an address or a host name.
 */
export function cleanAddresses(entries: readonly string[], from: string): string[] {
  const trimmed = entries.map((entry) => entry.trim());
  const wrong = trimmed.find((entry) => !addressPattern.test(entry));
  if (wrong !== undefined) {
    throw new AppError(
      'configuration',
      `${from}: ${showValue(wrong)} is not ${addressRule}.`,
      wrong.includes(',') ? 'Write each one as a separate entry.' : 'Fix or remove this entry.',
    );
  }
  return [...new Set(trimmed)];
}

/** @throws AppError `configuration` if talosctl could misread the name. */
export function checkContextName(name: string, from: string): void {
  if (contextPattern.test(name)) return;
  throw new AppError('configuration', `${from}: ${showValue(name)} is not ${contextRule}.`, 'Rename the context.');
}

/**
 * The name that was probably meant: one that differs in spelling only (`read_only` for readOnly), in few
 * letters, or is longer (`gate` for gateCommand). Null when none is near.
 */
export function didYouMean(wanted: string, names: readonly string[]): string | null {
  const spelled = fold(wanted);
  const ranked = names
    .map((name) => ({ name, far: howFar(spelled, fold(name)) }))
    .filter(({ far }) => far <= Math.max(1, Math.floor(spelled.length / 3)))
    .sort((a, b) => a.far - b.far);
  return ranked[0]?.name ?? null;
}

/** The spelling that does not matter when guessing. */
export function fold(name: string): string {
  return name.toLowerCase().replaceAll(/[-_\s]/g, '');
}

function howFar(wanted: string, name: string): number {
  return wanted.length >= 4 && name.includes(wanted) ? 1 : distance(wanted, name);
}
