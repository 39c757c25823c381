import { styleText } from 'node:util';
import { levelLetters, levelNames } from '../../domain/logs/level.ts';
import { parseLogLine } from '../../domain/logs/line.ts';
import type { LogLinePosition } from '../../domain/logs/order.ts';
import { getLogSourceKey, type LogSource, parseContainerId } from '../../domain/logs/source.ts';
import { formatLogTime } from '../../domain/logs/times.ts';
import { displayWidth, padEnd } from '../../text/width.ts';
import { levelColours } from '../../ui/core/theme.ts';
import { buildSourceLabels, maxSourceLabelWidth } from '../../ui/logs/source-names.ts';

export interface LineStyle {
  /** Returns the name of the node with this address. */
  readonly nodeNames: (address: string) => string;
  /** `json` is for scripts, `raw` leaves lines unchanged, and `columns` matches the live view. */
  readonly kind: 'json' | 'raw' | 'columns';
  readonly colours: boolean;
  /** If true, only one log is printed, so its lines need no prefix. */
  readonly isOne: boolean;
  /** Returns the current time in ms since the epoch. Times from another day are shown with their date. */
  readonly clock: () => number;
}

/** Formats one log line, without a trailing line feed. */
export type LineFormat = (place: LogLinePosition) => string;

type Colour = Parameters<typeof styleText>[0];

function coloured(colour: Colour | null, text: string): string {
  // The caller decides whether to use colours.
  return colour === null ? text : styleText(colour, text, { validateStream: false });
}

/** Returns the log's name. A container's name omits the hash, which changes with each start. */
export function shortName({ kind, name }: LogSource): string {
  if (kind !== 'container') return name;
  const { pod, container } = parseContainerId(name);
  return container === null ? pod : `${pod}:${container}`;
}

/** Returns a label such as "ryzen kubelet", which prefixes a log's lines and messages about it. */
export function sourceLabel(source: LogSource, nodeNames: (address: string) => string): string {
  return `${nodeNames(source.address)} ${shortName(source)}`;
}

/** Formats the time as RFC 3339 in UTC. Returns null if the time is missing or invalid. */
function isoTime(time: number | null): string | null {
  const date = new Date(time ?? Number.NaN);
  return Number.isNaN(date.getTime()) ? null : date.toISOString();
}

function jsonFormat(nodeNames: (address: string) => string): LineFormat {
  return ({ ring, line }) => {
    const { address, kind, name } = ring.source;
    const text = ring.text(line);
    const { time, message, rest } = parseLogLine(text, ring.time(line));
    // A continuation line has the level of its first line, as for `--level`.
    const level = ring.level(line);
    return JSON.stringify({
      time: isoTime(time),
      level: level === 0 ? null : levelNames[level],
      node: nodeNames(address),
      address,
      kind,
      source: name,
      message,
      rest,
      text,
    });
  };
}

/** Returns a function that gives each log's line prefix, which is empty if there is only one log. */
function createPrefixLookup(
  sources: readonly LogSource[],
  { nodeNames, colours, isOne }: LineStyle,
  label: (source: LogSource, shortLabel: string) => string,
): (source: LogSource) => string {
  const names = buildSourceLabels(sources, nodeNames);
  const prefixes = new Map(
    sources.map((source) => {
      const name = names.get(getLogSourceKey(source));
      const prefix = label(source, name?.text ?? source.name);
      const colour = (name?.colour ?? null) as Colour | null;
      return [getLogSourceKey(source), `${colours ? coloured(colour, prefix) : prefix} `];
    }),
  );
  return (source) => (isOne ? '' : (prefixes.get(getLogSourceKey(source)) ?? ''));
}

/** Prints each line unchanged, after a prefix such as "ryzen kubelet: ". */
function rawFormat(sources: readonly LogSource[], style: LineStyle): LineFormat {
  const prefix = createPrefixLookup(sources, style, (source) => `${sourceLabel(source, style.nodeNames)}:`);
  return ({ ring, line }) => {
    const text = ring.text(line);
    return prefix(ring.source) + (style.colours ? coloured(levelColours[ring.level(line)], text) : text);
  };
}

/** Prints lines like "04:58:06.551 W ryzen message  rest", with local times and the shortest possible names. */
function columnFormat(sources: readonly LogSource[], style: LineStyle): LineFormat {
  const { nodeNames, colours, clock } = style;
  const maxNameWidth = Math.max(
    ...[...buildSourceLabels(sources, nodeNames).values()].map(({ text }) => displayWidth(text)),
  );
  const width = Math.min(maxNameWidth, maxSourceLabelWidth);
  const prefix = createPrefixLookup(sources, style, (_, shortLabel) => padEnd(shortLabel, width));
  const dim = (text: string): string => (colours && text !== '' ? coloured('dim', text) : text);
  return ({ ring, line }) => {
    const { time, level, message, rest } = parseLogLine(ring.text(line), ring.time(line));
    const colour = colours ? levelColours[level] : null;
    const letter = colours && level > 0 ? coloured('bold', levelLetters[level]) : levelLetters[level];
    const head = `${dim(formatLogTime(time, 'local', clock()))} ${coloured(colour, letter)} ${prefix(ring.source)}`;
    const between = message === '' || rest === '' ? '' : '  ';
    return (head + coloured(message === '' ? null : colour, message) + between + dim(rest)).trimEnd();
  };
}

export function printedFormat(sources: readonly LogSource[], style: LineStyle): LineFormat {
  switch (style.kind) {
    case 'json':
      return jsonFormat(style.nodeNames);
    case 'raw':
      return rawFormat(sources, style);
    case 'columns':
      return columnFormat(sources, style);
  }
}
