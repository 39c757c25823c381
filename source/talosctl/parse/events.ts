import { type MachineEvent, withEvents } from '../../domain/tabs/events.ts';
import { sanitizeLine, sanitizeMessage } from '../../text/sanitize.ts';
import { quoteOutput } from './not-understood.ts';
import { firstLineOf } from './table.ts';

/** One event of a node: what changed, not how it is now. It only says what is worth reading again. */
export interface NodeEvent {
  /** As passed to `-n`; null where this talosctl does not tell. */
  readonly node: string | null;
  /** As in ServiceStateEvent, MachineStatusEvent, SequenceEvent, PhaseEvent, TaskEvent, AddressEvent. */
  readonly kind: string;
  /** The service, the stage or the sequence. */
  readonly subject: string;
  readonly message: string;
}

/** An event as it is printed, with its ID: 20 letters and digits, as rs/xid makes them. */
interface PrintedEvent extends NodeEvent {
  readonly id: string;
}

/** Puts the lines of `talosctl events` together again: each event is printed on two. */
interface EventReader {
  /** The events that these lines complete. What is no event is left out. */
  push(lines: readonly string[]): readonly PrintedEvent[];
}

/** Letters of an ID that hold its first four bytes, and the bits of the fifth that come with them (base32hex). */
const timeLetters = 7;
const spareBits = 3;

/** When an event was sent, in ms since the epoch (whole seconds): the first four bytes of its ID (rs/xid). */
export function eventTime(id: string): number {
  return Math.floor(Number.parseInt(id.slice(0, timeLetters), 32) / 2 ** spareBits) * 1000;
}

/** `192.168.1.101   dc0epd1ksduesmerp3sg   talos/runtime/machine.ServiceStateEvent`, then an actor; NODE may be missing. */
const firstLine = /^(?:(\S+) +)?([0-9a-v]{20}) +talos\/runtime\/\w+\.(\w+)(?: +\S+)? *$/;
/** `                kubelet                RUNNING: Health check successful` */
const secondLine = /^ +(\S+)(?: {2,}(.*))?$/;

export function createEventReader(): EventReader {
  let begun: Pick<PrintedEvent, 'node' | 'id' | 'kind'> | null = null;

  function read(line: string): PrintedEvent | null {
    const first = firstLine.exec(line);
    if (first) {
      begun = { node: first[1] ?? null, id: first[2] ?? '', kind: first[3] ?? '' };
      return null;
    }
    const event = begun;
    const second = secondLine.exec(line);
    begun = null;
    if (!event || !second) return null;
    const [, subject = '', message = ''] = second;
    return { ...event, subject: sanitizeLine(subject), message: sanitizeMessage(firstLineOf(message)) };
  }

  return { push: (lines) => lines.map(read).filter((event) => event !== null) };
}

/** What a stream has told, with the lines of an event that is not whole. */
export interface EventsRead {
  readonly events: readonly MachineEvent[];
  readonly rest: string;
  /** The first line, in quotes, while there is output but no event in it. */
  readonly notUnderstood?: string;
}

export const noEventsRead: EventsRead = { events: [], rest: '' };

const header = /^(?:NODE +)?ID +EVENT\b/;

/** A line that is longer is none of an event. In characters. */
const longestRest = 65_536;

/**
 * `talosctl events` of one node: each event on two lines. Pure. What is no event is passed over, as are the further lines of
 * a message that has several.
 */
export function readEvents({ events, rest, notUnderstood }: EventsRead, piece: string): EventsRead {
  const lines = (rest + piece).split('\n');
  const open = lines.pop() ?? '';
  // The first line of an event waits for its second one.
  const begun = /^\S/.test(lines.at(-1) ?? '') ? `${lines.at(-1)}\n` : '';
  const told = createEventReader().push(lines);
  const more = told.map(
    ({ id, kind, subject, message }): MachineEvent => ({ id, at: eventTime(id), kind, subject, message }),
  );
  const left = begun + open;
  const read = { events: withEvents(events, more), rest: left.length > longestRest ? '' : left };
  if (read.events.length > 0) return read;
  const unknown = lines.find((line) => line.trim() !== '' && !header.test(line) && !firstLine.test(line));
  const quoted = notUnderstood ?? (unknown && quoteOutput(unknown));
  return quoted ? { ...read, notUnderstood: quoted } : read;
}
