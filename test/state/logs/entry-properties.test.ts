import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { createLogArchive } from '../../../source/domain/logs/archive.ts';
import { listEntryLines } from '../../../source/domain/logs/entry.ts';
import type { LogRing } from '../../../source/domain/logs/ring.ts';
import { createContainerLogSource } from '../../../source/domain/logs/source.ts';
import { catchUpContainer } from '../../../source/state/logs/catch-up.ts';
import { createLogDispatcher, decodeLogFile, type LogDispatcher } from '../../../source/state/logs/output-parser.ts';
import { readLogTail } from '../../../source/state/logs/recover.ts';
import { createLogTrack } from '../../../source/state/logs/track.ts';
import { ended } from '../../helpers/log-lab.ts';
import { readAt } from '../../helpers/nodes.ts';
import { readTrace, toCriLine, traceNames } from '../../helpers/traces.ts';

const source = createContainerLogSource('192.0.2.1', 'shop/cart:app');
const traces = traceNames.map((name) => readTrace(name).map((line) => line.replaceAll('\t', '  ')));
const entry = fc.constantFrom(...traces, ['GET /cart'], [`INFO ${'日本   😀 é'.repeat(8)}`], ['{"msg":"paid"}']);

interface Piece {
  readonly tags: string;
  readonly bytes: Buffer;
  readonly content: string;
  readonly entryId: string;
}

/** Splits lines as containerd does, but into smaller pieces. */
function split(entries: readonly (readonly string[])[], stream: string, size: number): Piece[] {
  return entries.flatMap((lines, index) =>
    lines.flatMap((content) => {
      const bytes = Buffer.from(content);
      const length = Math.max(1, Math.ceil(bytes.length / size));
      return Array.from({ length }, (_, part) => ({
        tags: `${stream} ${part === length - 1 ? 'F' : 'P'}`,
        bytes: bytes.subarray(part * size, (part + 1) * size),
        content,
        entryId: `${stream} ${index}`,
      }));
    }),
  );
}

/** A piece's position is also its time. */
const pieces = fc
  .tuple(
    fc.array(entry, { minLength: 1 }),
    fc.array(entry),
    fc.integer({ min: 30, max: 120 }),
    fc.integer({ min: 2, max: 4 }),
  )
  .map(([errors, output, size, turn]) => {
    const stderr = split(errors, 'stderr', size);
    const stdout = split(output, 'stdout', size);
    const all: Piece[] = [];
    while (stderr.length + stdout.length > 0) all.push(...stderr.splice(0, turn), ...stdout.splice(0, 1));
    return all;
  });

const toRecord = ({ tags, bytes }: Piece, position: number) =>
  Buffer.concat([Buffer.from(toCriLine('', position, tags)), bytes, Buffer.from('\n')]);

/** The follower gets `followed` records and some bytes of the next. It is away for the `missed` ones. */
const outage = fc.record({
  followed: fc.nat(80),
  strayBytes: fc.nat(40),
  missed: fc.nat(80),
  rotatesAfter: fc.option(fc.nat(80), { freq: 2 }),
});

function createFollower(all: readonly Piece[], chunkBytes: number) {
  const archive = createLogArchive(64_000_000);
  const track = createLogTrack({ source, archive, tailLines: -1, bootMarker: () => null, onChange() {} });
  const records = all.map((piece, position) =>
    Buffer.concat([Buffer.from(`${source.address}: `), toRecord(piece, position)]),
  );
  let feed: LogDispatcher;

  function send(bytes: Buffer): void {
    for (let start = 0; start < bytes.length; start += chunkBytes) feed(bytes.subarray(start, start + chunkBytes));
  }

  /** The node has no rotated files. */
  const catchUp = (file: readonly Buffer[]) =>
    catchUpContainer({
      track,
      async follow(_, { command, onBytes }) {
        const tail = Number(command.at(-1));
        onBytes(Buffer.concat(tail < 0 ? file : file.slice(-tail)));
        return ended('', 0);
      },
      lister: { listContainers: async () => new Map(), listFolder: async () => new Map([[source.address, []]]) },
      signal: new AbortController().signal,
    });

  /** The file has the records [first, end) when the process starts, and grows to `until`. */
  async function follow(first: number, end: number, until: number, strayBytes = 0): Promise<void> {
    const tail = track.requestedTail();
    track.begin(tail);
    feed = createLogDispatcher([track]);
    send(Buffer.concat(records.slice(tail < 0 ? first : Math.max(first, end - tail), until)));
    send(records[until]?.subarray(0, strayBytes) ?? Buffer.alloc(0));
    track.silent(false);
    if (track.cursor.isBehind) await catchUp(records.slice(first, until));
    track.interrupt('lost');
  }

  return { ring: archive.open(source), follow, flush: () => feed(null) };
}

const listWritten = (all: readonly Piece[]) =>
  all.flatMap(({ tags, content, entryId }, position) =>
    tags.endsWith('F') ? { position, entryId, text: toCriLine(content, position, tags) } : [],
  );

function expectWholeEntries(
  all: readonly Piece[],
  ring: LogRing,
  gaps: readonly number[],
  findLine: (position: number) => number | undefined,
): void {
  for (const stream of ['stdout', 'stderr']) {
    const written = listWritten(all)
      .slice(1, -1)
      .filter(({ entryId }) => entryId.startsWith(stream));
    const arrived = written.flatMap(({ position }) => findLine(position) ?? []);
    let previous = 0;
    for (const parts of Map.groupBy(written, ({ entryId }) => entryId).values()) {
      const found = parts.map(({ position }) => findLine(position));
      const before = previous;
      previous = found.findLast((line) => line !== undefined) ?? previous;
      const after = found.at(-1) ?? arrived.find((line) => line > previous) ?? ring.next;
      if (gaps.some((gap) => gap > before && gap < after)) continue;
      expect(listEntryLines({ ring, line: found[0] ?? -1 }).map(ring.text)).toEqual(parts.map(({ text }) => text));
    }
  }
}

it('delivers each entry once and whole, or marks a gap where it is missing', async () => {
  await fc.assert(
    fc.property(
      pieces,
      fc.array(outage, { maxLength: 4 }),
      fc.integer({ min: 1, max: 500 }),
      async (middle, outages, chunkBytes) => {
        const all = [...split([['INFO start']], 'stdout', 99), ...middle, ...split([['INFO end']], 'stdout', 99)];
        const { ring, follow } = createFollower(all, chunkBytes);
        const limit = (position: number) => Math.min(position, all.length - 1);
        let first = 0;
        let end = 1;
        for (const { followed, strayBytes, missed, rotatesAfter } of outages) {
          await follow(first, end, limit(end + followed), strayBytes);
          if (rotatesAfter !== null) first = limit(end + followed + Math.min(rotatesAfter, missed));
          end = limit(end + followed + missed);
        }
        await follow(first, end, all.length);

        const numbers = Array.from({ length: ring.next }, (_, line) => line);
        const gaps = numbers.filter((line) => ring.mark(line)?.kind === 'gap');
        const lines = numbers.filter((line) => !ring.mark(line));
        const positions = lines.map((line) => Date.parse(ring.text(line).slice(0, 24)) - readAt);
        expect(positions).toEqual([...new Set(positions)].sort((a, b) => a - b));
        if (first === 0) expect(gaps).toEqual([]);

        expectWholeEntries(all, ring, gaps, (position) => lines[positions.indexOf(position)]);
      },
    ),
  );
});

it('decodes a file into the lines that were written', async () => {
  await fc.assert(
    fc.property(pieces, (all) => {
      expect(decodeLogFile(Buffer.concat(all.map(toRecord)))).toEqual(listWritten(all).map(({ text }) => text));
    }),
  );
});

it('shows an unfinished line once, however often the log is read again', async () => {
  const { ring, follow, flush } = createFollower(split([['ready'], ['last words…']], 'stderr', 10), 99);
  for (let read = 0; read < 3; read++) {
    await follow(0, 2, 2);
    flush();
  }
  expect(ring.count).toBe(2);
  expect(ring.text(1)).toBe(toCriLine('last words', 1, 'stderr P'));
});

it('keeps last words without a line feed when a log is read once', async () => {
  const text = toCriLine('last words', 0, 'stderr P');
  const { lines } = await readLogTail(
    async (_, { onBytes }) => {
      onBytes(Buffer.from(`${source.address}: ${text}\n`));
      return { stderr: '', exitCode: 0, durationMs: 0, failure: null };
    },
    [source],
    -1,
    1000,
    new AbortController().signal,
  );
  expect(lines).toEqual([[text]]);
});
