import { bytesText } from '../domain/bytes.ts';
import { durationText } from '../domain/duration.ts';
import { type Failure, withoutDial } from '../domain/failure.ts';
import { isOfTheView } from '../domain/health.ts';
import { errorOf, type Loaded, lastValue } from '../domain/loaded.ts';
import type { NodeRecord } from '../domain/node.ts';
import { isLinkUp, type Link } from '../domain/tabs/network.ts';
import type { Two } from '../domain/tabs/processes.ts';
import type { PartReading } from '../state/tabs/tab-store.ts';
import type { Detail, SheetColumn, SheetRow, SheetTone } from './sheet.ts';

/** "14:03" in local time. A time stays the same, while an age would keep changing. */
export function clockTime(at: number): string {
  // With options for hour and minute, this takes eighty times as long, for each silent node of each frame.
  return new Date(at).toLocaleTimeString('en-GB').slice(0, 5);
}

/** The line under a node that does not respond: why, since when, what to try, and that its row is outdated. */
export function contactText({ address, contact, facts }: NodeRecord): string | null {
  if (!contact.error || contact.since === null) return null;
  const since = clockTime(contact.since);
  if (contact.state === 'waiting') {
    return `waiting for a response since ${since}`;
  }
  // Problems that affect every node are shown once, above all of them.
  const isOfAll = isOfTheView(contact.error);
  const hint = contact.error.hint && !isOfAll ? ` (${contact.error.hint})` : '';
  const before = lastValue(facts.version) === null ? '' : ' · showing the last known values';
  const { message } = contact.error;
  const cause = withoutDial(message, address);
  const what = cause === message ? `${message} · since ${since}` : `not responding since ${since}: ${cause}`;
  return `${what}${before}${hint}`;
}

const two = (value: number): string => String(value).padStart(2, '0');

/** E.g. "2026-11-23" in local time; "–" if not reported. */
export function dayText(at: number | null): string {
  if (at === null) return '–';
  const date = new Date(at);
  return [date.getFullYear(), two(date.getMonth() + 1), two(date.getDate())].join('-');
}

/** Older times include the year, because a machine may run for years. In ms. */
const halfYear = 183 * 86_400_000;

/**
 * "11-23 04:58:18" in local time, "2025-11-23 04:58" if long ago; "–" if not reported. A time stays the same, while an
 * age would keep changing.
 */
export function momentText(at: number | null, now: number): string {
  if (at === null) return '–';
  const date = new Date(at);
  const [hours, minutes, seconds] = [date.getHours(), date.getMinutes(), date.getSeconds()].map(two);
  const day = dayText(at);
  return Math.abs(now - at) > halfYear
    ? `${day} ${hours}:${minutes}`
    : `${day.slice('2026-'.length)} ${hours}:${minutes}:${seconds}`;
}

/** What to check if a node is not responding. */
const reachNode = 'Check its power, its console, and whether its port 50000 is reachable.';

/** What to do about a failed read; null if you can only retry. */
export function failureAdvice({ kind, message, hint }: Failure, { address, contact }: NodeRecord): string | null {
  if (hint !== null) return hint;
  switch (kind) {
    case 'no-route':
    case 'refused':
      return reachNode;
    case 'timeout':
      // If the node responds otherwise, this request was just slow.
      return contact.state === 'answering' ? null : reachNode;
    case 'name':
      return message.includes(address)
        ? 'The endpoint cannot resolve this name. Use the node’s IP address.'
        : 'This is an endpoint name. Check its spelling and your DNS, or use an IP address.';
    default:
      return null;
  }
}

/**
 * What to do about a node that is not responding, in addition to the hint from `contactText`; null if there is nothing
 * to add or it responds.
 */
export function stepOfSilence(node: NodeRecord): string | null {
  const { state, error } = node.contact;
  return state === 'failing' && error?.hint === null ? failureAdvice(error, node) : null;
}

/** Bytes per second, e.g. "1.2 MB/s". */
export const rateText = (bytes: number | null | undefined): string =>
  bytes === null || bytes === undefined ? '–' : `${bytesText(Math.round(bytes))}/s`;

/** "✔ up", "▲ lowerLayerDown"; unknown states keep the kernel's own word. */
export function linkStateText(link: Link): string {
  const isUp = isLinkUp(link);
  if (isUp === null) return link.operationalState === '' ? '–' : link.operationalState;
  return isUp ? '✔ up' : `▲ ${link.operationalState === 'unknown' ? 'down' : link.operationalState}`;
}

/** E.g. "2500 Mbit/s", "25 Gbit/s"; empty if there is none. */
export function speedText({ speedMegabits }: Link): string {
  if (speedMegabits === null) return '';
  const isWhole = speedMegabits >= 10_000 && speedMegabits % 1000 === 0;
  return isWhole ? `${speedMegabits / 1000} Gbit/s` : `${speedMegabits} Mbit/s`;
}

/** Shortens digests, schematics and container IDs, because the useful text comes after them. */
export const shortHashes = (text: string): string => text.replace(/([0-9a-f]{8})[0-9a-f]{56}/g, '$1…');

/** The last two readings of a part; null before there are two. */
export function twoOf<T>({ loaded, at, previous }: PartReading<T>): Two<T> | null {
  const now = lastValue(loaded);
  if (now === null || at === null || previous === null) return null;
  return { now, at, before: previous.value, beforeAt: previous.at };
}

export interface TonedText {
  readonly text: string;
  readonly tone?: SheetTone;
}

export const unknown = '–';

/** What a process or container uses of the processor. @param share - in percent of one core */
export function cpuUseText(share: number | null | undefined, seconds: number | undefined): string {
  const now = share == null ? [] : [`${share.toFixed(1)} % of one core`];
  const total = seconds === undefined ? [] : [`${durationText(seconds * 1000)} of CPU time since it started`];
  return [...now, ...total].join(' · ') || unknown;
}

/** Wide enough for "100.0 %", so that a table does not move when its first figures arrive. */
export const cpuColumn: SheetColumn = { title: 'CPU', align: 'right', least: 7 };

/** Has the same width in every section, so that their values line up. */
export const labelColumn: SheetColumn = { title: '', least: 10, isLabel: true };

/** A label and its value. */
export const pairs: readonly SheetColumn[] = [labelColumn, { title: '', grows: true, hasTone: true }];

/** @param more - additional details below the selected row */
export function factRow(
  label: string,
  { text, tone }: TonedText,
  key: string = label,
  more: () => readonly Detail[] = () => [],
): SheetRow {
  const told = text === '' ? unknown : text;
  const own = tone === undefined ? {} : { tone };
  return {
    key: `fact:${key}`,
    cells: [label, told],
    ...own,
    details: () => [{ label: label === '' ? null : label, text: told, ...own }, ...more()],
  };
}

/** Why a value is missing. Why the node is not responding is shown above all values. */
export function whyNot(loaded: Loaded<unknown>, { contact }: NodeRecord): TonedText {
  const error = errorOf(loaded);
  if (error?.kind === 'permission') return { text: `– not allowed: ${error.message}`, tone: 'dim' };
  if (error?.kind === 'unimplemented') return { text: `– ${error.message}`, tone: 'dim' };
  const isAway = contact.state === 'failing';
  if (isAway && lastValue(loaded) === null) return { text: '– the node is not responding', tone: 'dim' };
  if (error === null) return { text: loaded.status === 'loading' ? '… loading' : unknown, tone: 'dim' };
  return { text: `✖ could not be read: ${error.message}`, tone: 'bad' };
}

/** The last value read; otherwise why there is none. */
export function toldOf<T>(loaded: Loaded<T>, node: NodeRecord, words: (value: NonNullable<T>) => TonedText): TonedText {
  const value = lastValue(loaded);
  return value === null || value === undefined ? whyNot(loaded, node) : words(value);
}

/** Without the layers that gRPC wraps around an error. */
export const withoutRpc = (error: string): string =>
  error.replace(
    /rpc error: code = \w+ desc = |connection error: desc = |"transport: (?:Error while dialing: )?(.*)"/g,
    '$1',
  );
