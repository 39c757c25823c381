import { createLineSplitter } from '../../talosctl/line-splitter.ts';
import { createEventLineParser, type NodeEvent } from '../../talosctl/parse/events.ts';
import type { StreamResult } from '../../talosctl/runner.ts';
import type { FailoverChannel } from './channel.ts';

interface EventStreamOptions {
  /** The arguments that select past events, such as `--tail 1`. */
  readonly past: readonly string[];
  readonly signal: AbortSignal;
  /** Called whenever output arrives, even if it completes no event. */
  readonly onEvents: (events: readonly NodeEvent[]) => void;
}

/** Runs `talosctl events` on these nodes until it ends or is aborted. */
export function followEvents(
  channel: Pick<FailoverChannel, 'follow'>,
  nodes: readonly string[],
  { past, signal, onEvents }: EventStreamOptions,
): Promise<StreamResult> {
  const splitter = createLineSplitter();
  const reader = createEventLineParser();
  // Some versions of talosctl omit the node's name if there is only one node.
  const only = nodes.length === 1 ? nodes[0] : undefined;
  return channel.follow(nodes, {
    command: ['events', ...past],
    signal,
    onBytes(chunk) {
      const events = reader.push(splitter.push(chunk));
      onEvents(only === undefined ? events : events.map((event) => ({ ...event, node: only })));
    },
  });
}
