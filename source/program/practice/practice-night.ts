import { hourMs, minuteMs } from '../../domain/duration.ts';
import type { TimelineNote } from '../../domain/timeline/notes.ts';
import type { Scenario } from '../../simulator/practice.ts';
import { writeNotes } from '../../state/timeline/note-files.ts';

/**
 * Seeds the practice timeline: a user watched the homelab last evening, and its first node was configured later. That
 * night's reboot and out-of-memory kill are in the nodes' own logs.
 */
export function seedPracticeTimeline(folder: string, { startedAt, nodes }: Scenario): void {
  const until = startedAt - 9 * hourMs - 20 * minuteMs;
  const configured = nodes.slice(0, 1).map(
    ({ hostname: name, address }): TimelineNote => ({
      kind: 'configured',
      machine: { id: null, name, address },
      at: until + 47 * minuteMs,
    }),
  );
  writeNotes(folder, 'night', [{ kind: 'watch', at: until - hourMs, until }, ...configured]);
}
