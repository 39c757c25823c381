import { withWorkNote, workNotesAnnotation } from '../../domain/cluster/history/colleagues.ts';
import type { WorkNote } from '../../domain/cluster/history/work-note.ts';
import type { KubernetesClient } from '../client/api.ts';
import { nodeObjectSchema } from '../client/node-object.ts';
import { formatWorkNotes, parseWorkNotes } from '../client/work-note-schema.ts';

/** The cluster's lease keeps two computers from doing this at once. @throws AppError */
export async function noteWork(api: KubernetesClient, name: string, note: Omit<WorkNote, 'bootId'>): Promise<void> {
  const path = `/api/v1/nodes/${encodeURIComponent(name)}`;
  const what = `the node ${name}`;
  const { data: node } = nodeObjectSchema.safeParse(await api.get(path, what));
  if (!node) return;
  const notes = withWorkNote(parseWorkNotes(node.metadata.annotations), note, node.status.nodeInfo?.bootID ?? '');
  await api.patch(path, what, { metadata: { annotations: { [workNotesAnnotation]: formatWorkNotes(notes) } } });
}
