import { formatTimeSince } from '../../domain/base/age.ts';
import { dayMs } from '../../domain/base/duration.ts';
import { type EtcdMemberView, pickMemberToQuery } from '../../domain/cluster/etcd/etcd-members.ts';
import { findPermissionBlocker } from '../../domain/talos/roles.ts';
import { selectMembers } from '../../state/selectors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { PageField, SnapshotProgress } from '../core/page-states.ts';
import type { KeyBinding, Screen } from '../core/screen.ts';
import { closePageField, getTopPage, openPageField, showFieldError } from '../pages/commands.ts';
import type { FieldDefinition } from '../pages/page.ts';
import { getPageShowingView, getViewRowAtCursor } from '../pages/view-table.ts';
import { blankLine, type Line, wrapHanging } from '../text/lines.ts';

/** Returns the selected member, unless another one is better suited to take the snapshot. */
function pickSnapshotMember(screen: Screen): EtcdMemberView | undefined {
  const selected = getViewRowAtCursor(screen, 'etcd') as EtcdMemberView | undefined;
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
  const page = getPageShowingView(screen, 'etcd');
  const path = field.state.text;
  if (!node?.address) {
    showFieldError(screen, page, field, 'no etcd member responds any more');
    return;
  }
  const show = (etcdSnapshot: SnapshotProgress): void => screen.view.setState({ etcdSnapshot });
  closePageField(screen, page);
  show({ state: 'taking', name: node.name, path });
  const written = await screen.sources.files.takeSnapshot(node.address, path);
  if ('sentences' in written) show({ state: 'taken', sentences: written.sentences });
  else show({ state: 'failed', problem: written.problem });
  if ('isRefused' in written && getTopPage(screen) === page) showFieldError(screen, page, field, written.problem);
}

export const snapshotPathField: FieldDefinition = {
  label: (screen) => ` save etcd snapshot from ${pickSnapshotMember(screen)?.name ?? '–'} to:`,
  hint: () => 'path on this machine; never overwrites a file',
  submit: (screen, submitted) => void submitSnapshot(screen, submitted),
};

export const snapshotBinding: KeyBinding = {
  name: 'snapshot',
  keys: ['s'],
  focus: ['etcd', 'node-etcd'],
  footer: null,
  // The etcd page offers the backup instead, which does the same and more.
  footerNow: (screen) => (getTopPage(screen) === 'etcd' ? null : 'snapshot'),
  description: 'save an etcd snapshot to a file and verify it',
  searchNames: ['snapshot', 'etcd snapshot'],
  unavailable: findSnapshotBlocker,
  run: (screen) =>
    openPageField(screen, getPageShowingView(screen, 'etcd'), 'snapshot', screen.sources.files.snapshotPath()),
};

/** Shows the progress of the current snapshot, or the result of the last one. */
export function snapshotProgressLines(screen: Screen, columns: number): readonly Line[] {
  const { etcdSnapshot: progress } = screen.view.getState();
  if (progress === null) return [];
  if (progress.state === 'taking') {
    const text = `saving an etcd snapshot from ${progress.name} to ${progress.path}`;
    return [...wrapHanging(' … ', text, columns, 'reading'), blankLine];
  }
  if (progress.state === 'failed') {
    return [...wrapHanging(' ✖ ', `snapshot failed: ${progress.problem}`, columns, 'blocked'), blankLine];
  }
  const [first = '', ...rest] = progress.sentences;
  return [
    ...wrapHanging(' ✔ ', first, columns, 'passed'),
    ...rest.flatMap((sentence) => wrapHanging('   ', sentence, columns)),
    blankLine,
  ];
}

/** If the latest snapshot is older than this, it gets a warning, because the backup job may have been failing. */
const maxSnapshotAgeMs = 7 * dayMs;

export function latestSnapshotLines(screen: Screen, columns: number): readonly Line[] {
  const newest = screen.sources.files.newestSnapshot();
  if (newest === undefined) return [];
  if (newest === null) return wrapHanging(' ', 'no backup was taken on this computer', columns, 'dim');
  const { clock } = screen.cluster();
  const folder = newest.path.slice(0, newest.path.lastIndexOf('/'));
  const text = `latest backup: ${formatTimeSince(newest.at, clock)} ago, in ${sanitizeLine(folder)}`;
  return wrapHanging(' ', text, columns, clock - newest.at > maxSnapshotAgeMs ? 'warning' : 'dim');
}
