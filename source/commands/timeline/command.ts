import { defineCommand } from '../command.ts';
import { parseNodeArguments } from '../usage.ts';

export interface TimelineRequest {
  /** Node names or addresses. An empty list means all nodes. */
  readonly nodes: readonly string[];
  /** The time as the user typed it, or null for all recorded events. */
  readonly since: string | null;
}

export const timelineCommand = defineCommand({
  name: 'timeline',
  group: 'cluster',
  text: '[NODE…]',
  summary: 'list outages, reboots and changes',
  details:
    'Shows the last 30 days, oldest first: what the live view recorded and what the nodes remember. Changes nothing in the cluster.\nExit codes: 0 the timeline was read; 2 no node responds.',
  options: {
    since: { type: 'string', value: 'TIME', help: 'only events since 2d, 12h, 04:20 or 2026-11-23' },
  },
  read: (values, words): TimelineRequest => ({ nodes: parseNodeArguments(words), since: values.since ?? null }),
  run: async (program, request, shutdown) => (await import('./run.ts')).runTimeline(program, request, shutdown),
});
