import { hour, minute } from '../../domain/duration.ts';
import type { TimelineNote } from '../../domain/timeline/notes.ts';
import type { Scenario } from '../../simulator/practice.ts';
import { writeNotes } from '../../state/timeline/note-files.ts';

/**
 * Records that somebody watched the practice homelab the evening before, and that its first node was configured after
 * that. The reboot and the memory kill of that night are in the nodes' own logs.
 */
export function recordPracticeNight(folder: string, { startedAt, nodes }: Scenario): void {
  const until = startedAt - 9 * hour - 20 * minute;
  const configured = nodes.slice(0, 1).map(
    ({ hostname: name, address }): TimelineNote => ({
      kind: 'configured',
      machine: { id: null, name, address },
      at: until + 47 * minute,
    }),
  );
  writeNotes(folder, 'night', [{ kind: 'watch', at: until - hour, until }, ...configured]);
}
