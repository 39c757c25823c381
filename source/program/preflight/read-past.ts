import type { PastChange } from '../../domain/cluster/history/history.ts';
import type { RecordedHistory } from '../../domain/preflight/survey.ts';
import { listKnownBoots } from '../../domain/timeline/known-boots.ts';
import { groupByMachine } from '../../domain/timeline/notes.ts';
import { selectNodes } from '../../state/selectors.ts';
import type { ClusterStore } from '../../state/store.ts';
import { getTimelineFolder, type NoteFile, readNoteFiles } from '../../state/timeline/note-files.ts';
import { createReportReader } from './read-reports.ts';

/** Reads the audit log and the timeline, from which a plan learns what else is on a node's disk. */
export function createNodeHistoryReader(
  stateFolder: string,
  cluster: ClusterStore,
  readChanges: () => readonly PastChange[],
): () => RecordedHistory {
  const readReports = createReportReader(stateFolder);
  let files: readonly NoteFile[] = [];
  return () => {
    const state = cluster.getState();
    const nodes = selectNodes(state.nodes);
    files = readNoteFiles(getTimelineFolder(stateFolder, state), '', Date.now(), files);
    const { of } = groupByMachine(
      files.flatMap(({ notes }) => notes),
      nodes,
    );
    const boots = Object.fromEntries(nodes.map((node) => [node.address, listKnownBoots(of(node))]));
    return {
      changes: readChanges(),
      boots,
      ...readReports(),
    };
  };
}
