import { minuteMs } from '../domain/base/duration.ts';
import {
  addToKeptLog,
  emptyKeptLog,
  findLogEnd,
  type KeptLog,
  type KeptLogLimits,
  type LineClassifier,
  type LogEnd,
  listKeptLines,
  logEndLineCount,
  measureLogSpanMs,
  sliceAfterLogEnd,
  withoutRepeatedLines,
} from '../domain/doctor/logs/kept-log.ts';
import {
  classifyServiceLine,
  createKernelLineClassifier,
  isKernelBootLine,
  isPodLinkLine,
} from '../domain/doctor/logs/useful-lines.ts';
import type { RequestOptions } from './reading.ts';
import { decodeLog } from './readings/doctor.ts';

export type LogText = readonly string[];

interface LogTerms {
  readonly classify: LineClassifier;
  /** A first read goes back until its lines span this time. */
  readonly spanMs: number;
  readonly limits: KeptLogLimits;
  /** The limits once more than `maxDetailedNodes` have this log. */
  readonly fleetLimits: KeptLogLimits;
}

const serviceTerms: LogTerms = {
  classify: classifyServiceLine,
  spanMs: 0,
  limits: { recent: 300, older: 300 },
  fleetLimits: { recent: 10, older: 60 },
};

/** Returns the terms for one read. */
export function getLogTerms(name: string): LogTerms {
  if (name === 'etcd') return { ...serviceTerms, spanMs: 10 * minuteMs, limits: { recent: 300, older: 1500 } };
  if (name !== 'kernel') return serviceTerms;
  return {
    classify: createKernelLineClassifier(),
    spanMs: 0,
    limits: { recent: 3000, older: 2000 },
    fleetLimits: { recent: 10, older: 150 },
  };
}

export const maxDetailedNodes = 30;

/** In lines. Talos keeps 1 MiB of a service's log, which is rarely more than `max`. */
export const tailSizes = { min: 50, first: 300, max: 10_000, growth: 8 };

/** `dmesg` cannot print just a tail. Since Talos 1.12, `logs kernel` can, but its times may be from before a clock step. */
export type LogExtent = number | 'dmesg';

/** Compared by identity, because a machine without a hardware clock may give each boot the same name. */
export interface NamedBoot {
  readonly name: string;
}

export interface KnownLog {
  readonly kept: KeptLog;
  readonly end: LogEnd | null;
  /** The last value that was returned. */
  readonly value: LogText;
  readonly boot: NamedBoot | null;
  /** Only `boot` says that the lines before the gap belong to it. */
  readonly hasGap: boolean;
  /** How many lines the last read has added. It is null until a read has continued the log. */
  readonly addedCount: number | null;
  readonly needsDmesg: boolean;
}

/** One read of one log. */
export interface RememberedLogRead {
  readonly name: string;
  readonly terms: LogTerms;
  readonly known: Map<string, KnownLog>;
  /** The size of each node's last `dmesg`. */
  readonly ringBytes: Map<string, number>;
  readonly isFleet: boolean;
  readonly via: RequestOptions;
}

export interface NodeLogRead {
  readonly node: string;
  readonly boot: NamedBoot | null;
  /** Whether it continues the known log. Otherwise, it takes as much as a first read. */
  readonly isContinued: boolean;
  /** The size of a tail of the kernel's log that has not helped. */
  readonly failedTail?: number;
}

/** The copies let go of the response, of which these lines are slices. */
const decode = (printed: LogText): LogText =>
  structuredClone(decodeLog(printed.filter((line) => !isPodLinkLine(line))));

/** Whether a tail that lacks the known end is all that can or need be read. */
function isEnough(
  { name, terms }: RememberedLogRead,
  { isContinued }: NodeLogRead,
  printed: LogText,
  extent: LogExtent,
): boolean {
  if (extent === 'dmesg') return true;
  if (name === 'kernel') return false;
  if (printed.length < extent || extent >= tailSizes.max) return true;
  return !isContinued && measureLogSpanMs(printed) >= terms.spanMs;
}

function continueLog(
  read: RememberedLogRead,
  request: NodeLogRead,
  before: KnownLog,
  printed: LogText,
  added: LogText,
): KnownLog {
  const { terms, isFleet, via } = read;
  const lines = decode(added);
  const kept = addToKeptLog(before.kept, lines, terms.classify, isFleet ? terms.fleetLimits : terms.limits);
  // The rules run again for each new value, so a round gets one only if they can use a new line.
  const isSame = via.priority === 'background' && !lines.some(terms.classify);
  // A message may take several lines of a tail.
  const wasTailLongEnough = 4 * added.length + logEndLineCount < (request.failedTail ?? 0);
  return {
    ...before,
    kept,
    end: structuredClone(findLogEnd(printed)),
    value: isSame ? before.value : listKeptLines(kept),
    addedCount: added.length,
    needsDmesg: before.needsDmesg || wasTailLongEnough,
  };
}

/** Takes all the lines of a response. Those known from before it stay, unless the node may have rebooted. */
function restartLog(
  read: RememberedLogRead,
  { boot }: NodeLogRead,
  before: KnownLog | undefined,
  printed: LogText,
  overlaps: boolean,
) {
  const { name, terms, isFleet } = read;
  const lines = decode(printed);
  const isFromBoot = name === 'kernel' && lines.some(isKernelBootLine);
  const isSameBoot = boot !== null && boot === before?.boot;
  const earlier = !isFromBoot && (isSameBoot || (overlaps && !before?.hasGap)) ? before : undefined;
  const base = earlier ? withoutRepeatedLines(earlier.kept, lines) : emptyKeptLog;
  const detailed = addToKeptLog(base, lines, terms.classify, terms.limits);
  const kept = isFleet ? addToKeptLog(detailed, [], terms.classify, terms.fleetLimits) : detailed;
  const known: KnownLog = {
    kept,
    end: structuredClone(findLogEnd(printed)),
    value: listKeptLines(kept),
    boot,
    hasGap: earlier !== undefined && (earlier.hasGap || !overlaps),
    addedCount: null,
    needsDmesg: isSameBoot && before.needsDmesg,
  };
  return { known, value: isFleet ? listKeptLines(detailed) : known.value };
}

/** Returns the node's value, or null if more must be read. */
export function takeLogResponse(
  read: RememberedLogRead,
  request: NodeLogRead,
  printed: LogText,
  extent: LogExtent,
): LogText | null {
  const before = read.known.get(request.node);
  const added = before?.end ? sliceAfterLogEnd(printed, before.end) : null;
  if (before && added && request.isContinued) {
    const known = continueLog(read, request, before, printed, added);
    read.known.set(request.node, known);
    return known.value;
  }
  if (!isEnough(read, request, printed, extent)) return null;
  const { known, value } = restartLog(read, request, before, printed, added !== null);
  read.known.set(request.node, known);
  return value;
}
