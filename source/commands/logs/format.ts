import { styleText } from 'node:util';
import { formatApplicationFields } from '../../domain/logs/application-fields.ts';
import { decodeLines } from '../../domain/logs/chunk.ts';
import { isEntryStart, parseShownLine } from '../../domain/logs/entry.ts';
import { levelLetters, levelNames } from '../../domain/logs/level.ts';
import { parseLogLine } from '../../domain/logs/line.ts';
import type { LinePosition } from '../../domain/logs/order.ts';
import { findChunk, type LogRing } from '../../domain/logs/ring.ts';
import { getLogSourceKey, type LogSource, parseContainerId } from '../../domain/logs/source.ts';
import { formatLogTime } from '../../domain/logs/times.ts';
import { displayWidth, padEnd } from '../../text/width.ts';
import { levelColours } from '../../ui/core/theme.ts';
import { buildSourceLabels, maxAlignedLabelWidth } from '../../ui/logs/source-names.ts';

export interface LogOutputStyle {
  readonly nodeNames: (address: string) => string;
  /** `json` is for scripts, `raw` leaves lines unchanged, and `columns` matches the live view. */
  readonly kind: 'json' | 'raw' | 'columns';
  readonly colours: boolean;
  /** If true, only one log is printed, so its lines need no prefix. */
  readonly isOne: boolean;
  /** Returns the current time in ms since the epoch. Times from another day are shown with their date. */
  readonly clock: () => number;
}

/** Formats one log line, without a trailing line feed. On a terminal, a trace inside JSON adds lines. */
export type LogLineFormatter = (place: LinePosition) => string;

export type AnsiColour = Parameters<typeof styleText>[0];

export function colourise(colour: AnsiColour | null, text: string): string {
  // The caller decides whether to use colours.
  return colour === null ? text : styleText(colour, text, { validateStream: false });
}

/** Returns the log's name. A container's name omits the hash, which changes with each start. */
export function getShortLogName({ kind, name }: LogSource): string {
  if (kind !== 'container') return name;
  const { pod, container } = parseContainerId(name);
  return container === null ? pod : `${pod}:${container}`;
}

/** Returns a label such as "ryzen kubelet", which prefixes a log's lines and messages about it. */
export function formatLogSourceLabel(source: LogSource, nodeNames: (address: string) => string): string {
  return `${nodeNames(source.address)} ${getShortLogName(source)}`;
}

/** Formats the time as RFC 3339 in UTC. Returns null if the time is missing or invalid. */
export function toIsoTime(time: number | null): string | null {
  const date = new Date(time ?? Number.NaN);
  return Number.isNaN(date.getTime()) ? null : date.toISOString();
}

function getContainerNames({ kind, name }: LogSource) {
  if (kind !== 'container') return { namespace: null, pod: null, container: null };
  const { pod, container } = parseContainerId(name);
  const slash = pod.indexOf('/');
  return { namespace: slash < 0 ? null : pod.slice(0, slash), pod: pod.slice(slash + 1), container };
}

function createJsonFormatter(nodeNames: (address: string) => string): LogLineFormatter {
  return ({ ring, line }) => {
    const { address, kind, name } = ring.source;
    const text = ring.text(line);
    const { time, message, rest } = parseLogLine(text, ring.time(line));
    // A continuation line takes the level of the entry's first line, as it does when `--level` filters.
    const level = ring.level(line);
    const object = JSON.stringify({
      time: toIsoTime(time),
      level: level === 0 ? null : levelNames[level],
      node: nodeNames(address),
      address,
      kind,
      source: name,
      message,
      rest,
      text,
      ...getContainerNames(ring.source),
    });
    return `${object.slice(0, -1)},"fields":${formatApplicationFields(text)}}`;
  };
}

/** Returns a function that gives each log's line prefix, which is empty if there is only one log. */
function createPrefixLookup(
  sources: readonly LogSource[],
  { nodeNames, colours, isOne }: LogOutputStyle,
  label: (source: LogSource, shortLabel: string) => string,
): (source: LogSource) => string {
  const names = buildSourceLabels(sources, nodeNames);
  const prefixes = new Map(
    sources.map((source) => {
      const name = names.get(getLogSourceKey(source));
      const prefix = label(source, name?.text ?? source.name);
      const colour = (name?.colour ?? null) as AnsiColour | null;
      return [getLogSourceKey(source), `${colours ? colourise(colour, prefix) : prefix} `];
    }),
  );
  return (source) => (isOne ? '' : (prefixes.get(getLogSourceKey(source)) ?? ''));
}

const linesPerDecode = 32;

/** Decoding a few lines together costs little more than decoding one, and lines are printed in order. */
function createTextReader(): LogLineFormatter {
  const batches = new WeakMap<LogRing, { readonly first: number; readonly texts: readonly string[] }>();
  return ({ ring, line }) => {
    const batch = batches.get(ring);
    const text = batch?.texts[line - batch.first];
    if (text !== undefined) return text;
    const chunk = findChunk(ring.chunks, line);
    const texts = chunk ? decodeLines(chunk, line - chunk.first, line - chunk.first + linesPerDecode).split('\n') : [];
    batches.set(ring, { first: line, texts });
    return texts[0] ?? '';
  };
}

/** Prints each line unchanged, after a prefix such as "ryzen kubelet: ". */
function createRawFormatter(sources: readonly LogSource[], style: LogOutputStyle): LogLineFormatter {
  const prefix = createPrefixLookup(sources, style, (source) => `${formatLogSourceLabel(source, style.nodeNames)}:`);
  const readText = createTextReader();
  return ({ ring, line }) => {
    const text = readText({ ring, line });
    return prefix(ring.source) + (style.colours ? colourise(levelColours[ring.level(line)], text) : text);
  };
}

/** Prints lines like "04:58:06.551 W ryzen message  rest", with local times and the shortest possible names. */
function createColumnFormatter(sources: readonly LogSource[], style: LogOutputStyle): LogLineFormatter {
  const { nodeNames, colours, clock } = style;
  const maxNameWidth = Math.max(
    ...[...buildSourceLabels(sources, nodeNames).values()].map(({ text }) => displayWidth(text)),
  );
  const width = Math.min(maxNameWidth, maxAlignedLabelWidth);
  const prefix = createPrefixLookup(sources, style, (_, shortLabel) => padEnd(shortLabel, width));
  const dim = (text: string): string => (colours && text !== '' ? colourise('dim', text) : text);
  return ({ ring, line }) => {
    const { time, message, rest, trace } = parseShownLine(ring.text(line), ring.time(line));
    const level = ring.level(line);
    const colour = colours ? levelColours[level] : null;
    const hasLetter = level > 0 && isEntryStart({ ring, line });
    const letter = hasLetter ? colourise(colours ? 'bold' : null, levelLetters[level]) : ' ';
    const head = `${dim(formatLogTime(time, 'local', clock()))} ${colourise(colour, letter)} ${prefix(ring.source)}`;
    const between = message === '' || rest === '' ? '' : '  ';
    const first = colourise(message === '' ? null : colour, message) + between + dim(rest);
    return [first, ...trace.map((text) => colourise(colour, text))].map((text) => (head + text).trimEnd()).join('\n');
  };
}

export function createLogLineFormatter(sources: readonly LogSource[], style: LogOutputStyle): LogLineFormatter {
  switch (style.kind) {
    case 'json':
      return createJsonFormatter(style.nodeNames);
    case 'raw':
      return createRawFormatter(sources, style);
    case 'columns':
      return createColumnFormatter(sources, style);
  }
}
