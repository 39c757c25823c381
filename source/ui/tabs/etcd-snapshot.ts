import { formatTimeSince } from '../../domain/age.ts';
import { type EtcdMemberView, pickMemberToQuery } from '../../domain/etcd-members.ts';
import { findPermissionBlocker } from '../../domain/roles.ts';
import { selectMembers } from '../../state/selectors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { PageField, SnapshotProgress } from '../core/page-states.ts';
import type { Binding, Screen } from '../core/screen.ts';
import { closePageField, keepField, openPageField, topPage } from '../pages/commands.ts';
import type { FieldDefinition } from '../pages/page.ts';
import { pageOfView, viewRowAtCursor } from '../pages/view-table.ts';
import { blank, hanging, type Line } from '../text/lines.ts';

/** Returns the selected member, unless another one is better suited to take the snapshot. */
function pickSnapshotMember(screen: Screen): EtcdMemberView | undefined {
  const selected = viewRowAtCursor(screen, 'etcd') as EtcdMemberView | undefined;
  return pickMemberToQuery(selectMembers(screen.cluster()), selected);
}

function findSnapshotBlocker(screen: Screen): string | null {
  const blocker = findPermissionBlocker(screen.cluster(), 'etcd snapshot');
  if (blocker !== null) return blocker;
  if (screen.view.getState().etcdSnapshot?.state === 'taking') return 'a snapshot is already in progress';
  return pickSnapshotMember(screen) ? null : 'no snapshot, because no etcd member responds';
}

/** Takes the snapshot. If the path cannot be used, the field stays open for another one. */
async function submitSnapshot(screen: Screen, field: PageField): Promise<void> {
  const node = pickSnapshotMember(screen);
  const place = pageOfView(screen, 'etcd');
  const path = field.state.text;
  if (!node?.address) {
    keepField(screen, place, field, 'no etcd member responds any more');
    return;
  }
  const show = (etcdSnapshot: SnapshotProgress): void => screen.view.setState({ etcdSnapshot });
  closePageField(screen, place);
  show({ state: 'taking', name: node.name, path });
  const written = await screen.sources.files.takeSnapshot(node.address, path);
  if ('sentences' in written) show({ state: 'taken', sentences: written.sentences });
  else show({ state: 'failed', problem: written.problem });
  if ('isRefused' in written && topPage(screen) === place) keepField(screen, place, field, written.problem);
}

export const snapshotField: FieldDefinition = {
  label: (screen) => ` save etcd snapshot from ${pickSnapshotMember(screen)?.name ?? '–'} to:`,
  hint: () => 'path on this machine; never overwrites a file',
  submit: (screen, submitted) => void submitSnapshot(screen, submitted),
  confirms: () => false,
};

export const snapshotBinding: Binding = {
  name: 'snapshot',
  keys: ['s'],
  focus: ['etcd', 'node-etcd'],
  footer: 'snapshot',
  description: 'save an etcd snapshot to a file and verify it',
  unavailable: findSnapshotBlocker,
  run: (screen) => openPageField(screen, pageOfView(screen, 'etcd'), 'snapshot', screen.sources.files.snapshotPath()),
};

/** Shows the progress of the current snapshot, or the result of the last one. */
export function snapshotLines(screen: Screen, columns: number): readonly Line[] {
  const { etcdSnapshot: progress } = screen.view.getState();
  if (progress === null) return [];
  if (progress.state === 'taking') {
    const text = `saving an etcd snapshot from ${progress.name} to ${progress.path}`;
    return [...hanging(' … ', text, columns, 'reading'), blank];
  }
  if (progress.state === 'failed') {
    return [...hanging(' ✖ ', `snapshot failed: ${progress.problem}`, columns, 'blocked'), blank];
  }
  const [first = '', ...rest] = progress.sentences;
  return [
    ...hanging(' ✔ ', first, columns, 'passed'),
    ...rest.flatMap((sentence) => hanging('   ', sentence, columns)),
    blank,
  ];
}

/** An older snapshot gets a warning, because the backup job may have been failing. */
const oldAfterMs = 7 * 24 * 60 * 60_000;

/** Shows the age and the folder of the newest snapshot. */
export function newestLines(screen: Screen, columns: number): readonly Line[] {
  const newest = screen.sources.files.newestSnapshot();
  if (newest === undefined) return [];
  if (newest === null) return hanging(' ', 'no snapshot saved from this account yet', columns, 'dim');
  const { clock } = screen.cluster();
  const folder = newest.path.slice(0, newest.path.lastIndexOf('/'));
  const text = `latest snapshot: ${formatTimeSince(newest.at, clock)} ago, in ${sanitizeLine(folder)}`;
  return hanging(' ', text, columns, clock - newest.at > oldAfterMs ? 'warning' : 'dim');
}
