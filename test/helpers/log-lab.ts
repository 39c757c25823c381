import { createLogArchive, type LogArchive } from '../../source/domain/logs/archive.ts';
import type { LogMark } from '../../source/domain/logs/ring.ts';
import type { LogSource } from '../../source/domain/logs/source.ts';
import type { FailoverChannel } from '../../source/state/feed/feed.ts';
import {
  createLogStore,
  createLogTailer,
  type LogState,
  type LogTailerOptions,
} from '../../source/state/logs/log-tail.ts';
import type { StreamRequest } from '../../source/state/reader/channel.ts';
import type { StreamResult, TalosctlRunner } from '../../source/talosctl/runner.ts';

export const ended = (stderr = '', exitCode: number | null = 1): StreamResult => ({
  stderr,
  exitCode,
  durationMs: 1,
  failure: null,
});

/** What is kept of one log: its lines, and its marks in angle brackets, the oldest first. */
export function shownOf(archive: LogArchive, source: LogSource): readonly string[] {
  const ring = archive.ring(source);
  if (!ring) return [];
  return Array.from({ length: ring.next - ring.first }, (_, index) => {
    const mark = ring.mark(ring.first + index);
    return mark ? `<${mark.kind}>` : ring.text(ring.first + index);
  });
}

export function marksOf(archive: LogArchive, source: LogSource): readonly LogMark[] {
  const ring = archive.ring(source);
  if (!ring) return [];
  const lines = Array.from({ length: ring.next - ring.first }, (_, index) => ring.mark(ring.first + index));
  return lines.filter((mark) => mark !== null);
}

/** A log tail; who follows, and what is known of the cluster, is the test's. */
export function openTail(follow: FailoverChannel['follow'], changes: Partial<LogTailerOptions> = {}) {
  const store = createLogStore();
  const archive = createLogArchive(16_000_000);
  const states: LogState[] = [];
  store.subscribe((state) => states.push(state));
  const renewals = new Map<string, Set<() => void>>();
  const boots = new Map<string, string>();
  const tail = createLogTailer({
    store,
    archive,
    follow,
    onRenewal(address, callback) {
      const callbacks = renewals.get(address) ?? new Set();
      renewals.set(address, callbacks.add(callback));
      return () => callbacks.delete(callback);
    },
    bootMarker: (address) => boots.get(address) ?? 'first boot',
    isAnswering: () => true,
    isRebooting: () => false,
    lister: { listContainers: async () => new Map(), listFolder: async () => new Map() },
    listNodes: () => [],
    tailLines: 500,
    ...changes,
  });
  const renew = (address: string): void => {
    for (const callback of renewals.get(address) ?? []) callback();
  };
  return { store, archive, tail, states, renew, renewals, boots, status: () => store.getState().sources };
}

/** A child that the test speaks for. */
export interface SpokenChild {
  readonly nodes: readonly string[];
  readonly stream: StreamRequest;
  /** Lines of its first node. */
  print(...lines: readonly string[]): void;
  printOf(node: string, ...lines: readonly string[]): void;
  end(end?: StreamResult): void;
}

/** A tail whose children the test speaks for; readings of the end of a log (probes) stand apart. */
export function openSpokenTail(changes: Partial<LogTailerOptions> = {}) {
  const children: SpokenChild[] = [];
  const readings: SpokenChild[] = [];
  const follow: FailoverChannel['follow'] = (nodes, stream) => {
    const { promise, resolve } = Promise.withResolvers<StreamResult>();
    const printOf = (node: string, ...lines: readonly string[]) =>
      stream.onBytes(Buffer.from(lines.map((line) => `${node}: ${line}\n`).join('')));
    const child: SpokenChild = {
      nodes,
      stream,
      end: (how = ended()) => resolve(how),
      print: (...lines) => printOf(nodes[0] ?? '', ...lines),
      printOf,
    };
    const isReading = stream.command[0] === 'logs' && !stream.command.includes('-f');
    (isReading ? readings : children).push(child);
    // Who looks at the end of a log learns nothing.
    if (isReading) child.end();
    return promise;
  };
  const lab = openTail(follow, changes);
  const child = (index = children.length - 1): SpokenChild => {
    const found = children[index];
    if (!found) throw new Error(`no child ${index}`);
    return found;
  };
  return { ...lab, children, readings, child };
}

/** How a channel follows, for a runner: always through the same endpoint. */
export function followThrough(runner: TalosctlRunner, endpoint: string): FailoverChannel['follow'] {
  return (nodes, stream) => runner.follow({ ...stream, nodes, endpoint });
}
