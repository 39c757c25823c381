import { formatBytes } from '../domain/base/bytes.ts';
import { formatClockTime } from '../domain/base/clock-time.ts';
import { dayMs } from '../domain/base/duration.ts';
import { type Failure, isClientSideFailure, withoutDialPrefix } from '../domain/base/failure.ts';
import { getLastValue, getLoadError, type Loaded } from '../domain/base/loaded.ts';
import type { NodeRecord } from '../domain/cluster/nodes/node.ts';
import { isLinkUp, type NetworkLink } from '../domain/tabs/network.ts';
import type { ReadingPair } from '../domain/tabs/processes.ts';
import type { StoredReading } from '../state/tabs/tab-store.ts';
import type { DetailLine, SheetColumn, SheetRow } from './sheet.ts';
import type { Tone } from './tone.ts';

/** Builds the line under an unresponsive node: the cause, the start time, a note that its values are old, and a hint. */
export function contactProblemText({ address, contact, facts }: NodeRecord, hasOldValues = true): string | null {
  if (!contact.error || contact.since === null) return null;
  const since = formatClockTime(contact.since);
  if (contact.state === 'waiting') {
    return `waiting for a response since ${since}`;
  }
  // The hint is omitted for a problem that affects every node, because it is shown once, above all nodes.
  const isClusterWide = isClientSideFailure(contact.error);
  const hint = contact.error.hint && !isClusterWide ? ` (${contact.error.hint})` : '';
  const before = !hasOldValues || getLastValue(facts.version) === null ? '' : ' · showing the last known values';
  const { message } = contact.error;
  const cause = withoutDialPrefix(message, address);
  const what = cause === message ? `${message} · since ${since}` : `not responding since ${since}: ${cause}`;
  return `${what}${before}${hint}`;
}

const padTwoDigits = (value: number): string => String(value).padStart(2, '0');

/** Returns e.g. "2026-11-23", or "–" if the time was not reported. */
export function formatLocalDate(at: number | null): string {
  if (at === null) return '–';
  const date = new Date(at);
  return [date.getFullYear(), padTwoDigits(date.getMonth() + 1), padTwoDigits(date.getDate())].join('-');
}

/** Times older than this include the year, because a machine may run for years. */
const halfYearMs = 183 * dayMs;

/**
 * Returns the local time as "11-23 04:58:18", as "2025-11-23 04:58" if it is long ago, or "–" if it was not reported.
 * Unlike an age, a time does not keep changing on the screen.
 */
export function formatLocalTimestamp(at: number | null, now: number): string {
  if (at === null) return '–';
  const date = new Date(at);
  const [hours, minutes, seconds] = [date.getHours(), date.getMinutes(), date.getSeconds()].map(padTwoDigits);
  const day = formatLocalDate(at);
  return Math.abs(now - at) > halfYearMs
    ? `${day} ${hours}:${minutes}`
    : `${day.slice('2026-'.length)} ${hours}:${minutes}:${seconds}`;
}

const unreachableNodeRemedy = 'Check its power, its console, and whether its port 50000 is reachable.';

/** Returns advice for a failed read, or null if the user can only retry. */
export function getFailureAdvice({ kind, message, hint }: Failure, { address, contact }: NodeRecord): string | null {
  if (hint !== null) return hint;
  switch (kind) {
    case 'no-route':
    case 'refused':
      return unreachableNodeRemedy;
    case 'timeout':
      // If the node responds to other requests, this one was just slow.
      return contact.state === 'answering' ? null : unreachableNodeRemedy;
    case 'name':
      return message.includes(address)
        ? 'The endpoint cannot resolve this name. Use the node’s IP address.'
        : 'This is an endpoint name. Check its spelling and your DNS, or use an IP address.';
    default:
      return null;
  }
}

/** Returns null if the node responds, or if there is nothing to add to the hint from `contactProblemText`. */
export function getUnresponsiveAdvice(node: NodeRecord): string | null {
  const { state, error } = node.contact;
  return state === 'failing' && error?.hint === null ? getFailureAdvice(error, node) : null;
}

/** Formats bytes per second, e.g. "1.2 MB/s". */
export const byteRateText = (bytes: number | null | undefined): string =>
  bytes === null || bytes === undefined ? '–' : `${formatBytes(Math.round(bytes))}/s`;

/** Returns e.g. "✔ up" or "▲ lowerLayerDown". An unknown state is shown as the kernel names it. */
export function linkStateText(link: NetworkLink): string {
  const isUp = isLinkUp(link);
  if (isUp === null) return link.operationalState === '' ? '–' : link.operationalState;
  return isUp ? '✔ up' : `▲ ${link.operationalState === 'unknown' ? 'down' : link.operationalState}`;
}

/** Returns e.g. "2500 Mbit/s" or "25 Gbit/s", or an empty string if the link has no speed. */
export function linkSpeedText({ speedMegabits }: NetworkLink): string {
  if (speedMegabits === null) return '';
  const isWholeGigabits = speedMegabits >= 10_000 && speedMegabits % 1000 === 0;
  return isWholeGigabits ? `${speedMegabits / 1000} Gbit/s` : `${speedMegabits} Mbit/s`;
}

/** Shortens digests, schematics and container IDs, because the useful text comes after them. */
export const shortenHashes = (text: string): string => text.replace(/([0-9a-f]{8})[0-9a-f]{56}/g, '$1…');

/** Returns null until the part has been read twice. */
export function getLastTwoReadings<T>({ loaded, at, previous }: StoredReading<T>): ReadingPair<T> | null {
  const now = getLastValue(loaded);
  if (now === null || at === null || previous === null) return null;
  return { now, at, before: previous.value, beforeAt: previous.at };
}

export interface TonedText {
  readonly text: string;
  readonly tone?: Tone;
}

export const unknownText = '–';

/** The column fits "100.0 %", so that a table does not shift when its first figures arrive. */
export const cpuColumn: SheetColumn = { title: 'CPU', align: 'right', min: 7 };

/** The label column has the same width in every section, so that the values of all sections line up. */
export const labelColumn: SheetColumn = { title: '', min: 10, isLabel: true };

export const labelValueColumns: readonly SheetColumn[] = [labelColumn, { title: '', grows: true, hasTone: true }];

export function labelValueRow(
  label: string,
  { text, tone }: TonedText,
  key: string = label,
  extraDetails: () => readonly DetailLine[] = () => [],
): SheetRow {
  const displayText = text === '' ? unknownText : text;
  const toneProps = tone === undefined ? {} : { tone };
  return {
    key: `fact:${key}`,
    cells: [label, displayText],
    ...toneProps,
    details: () => [{ label: label === '' ? null : label, text: displayText, ...toneProps }, ...extraDetails()],
  };
}

/** For an unresponsive node the cause is left out, because it is shown once above all values. */
export function explainMissingValue(loaded: Loaded<unknown>, { contact }: NodeRecord): TonedText {
  const error = getLoadError(loaded);
  if (error?.kind === 'permission') return { text: `– not allowed: ${error.message}`, tone: 'dim' };
  if (error?.kind === 'unimplemented') return { text: `– ${error.message}`, tone: 'dim' };
  const isUnresponsive = contact.state === 'failing';
  if (isUnresponsive && getLastValue(loaded) === null) return { text: '– the node is not responding', tone: 'dim' };
  if (error === null) return { text: loaded.status === 'loading' ? '… loading' : unknownText, tone: 'dim' };
  return { text: `✖ could not be read: ${error.message}`, tone: 'blocked' };
}

/** Describes the last value that was read, or explains why there is none. */
export function describeLoadedValue<T>(
  loaded: Loaded<T>,
  node: NodeRecord,
  describe: (value: NonNullable<T>) => TonedText,
): TonedText {
  const value = getLastValue(loaded);
  return value === null || value === undefined ? explainMissingValue(loaded, node) : describe(value);
}

/** Removes the layers that gRPC wraps around an error message. */
export const withoutRpcWrapping = (error: string): string =>
  error.replace(
    /rpc error: code = \w+ desc = |connection error: desc = |"transport: (?:Error while dialing: )?(.*)"/g,
    '$1',
  );
