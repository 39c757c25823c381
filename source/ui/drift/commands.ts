import { pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { ConfigDifference } from '../../domain/drift/difference.ts';
import type { FolderLocation, NodeComparison } from '../../domain/drift/drift-state.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { DriftRow } from '../../views/drift/drift-rows.ts';
import { defineKeyAction, type Screen } from '../core/screen.ts';
import { openPage } from '../pages/commands.ts';
import { getViewNodeAtCursor, getViewRowAtCursor } from '../pages/view-table.ts';
import { findPowerPageBlocker, openPowerPageFor } from '../power/commands.ts';
import { defaultApplyTask } from '../power/tasks.ts';
import { openNodeScreen } from '../tabs/commands.ts';

const getSelectedRow = (screen: Screen): DriftRow | undefined =>
  getViewRowAtCursor(screen, 'drift') as DriftRow | undefined;

export function openDriftForNode(screen: Screen): void {
  const { address } = screen.view.getState().node;
  if (address !== null) openPage(screen, 'drift', { filter: screen.nodeName(address) });
}

/** A patch is unsafe in these states, because talosctl patches the active configuration and saves it to disk. */
const patchBlockerByPendingState = {
  trial: 'in try mode: a patch would make all of it permanent',
  staged: 'a configuration is staged: a patch would drop it',
} as const;

function findPatchBlocker(comparison: NodeComparison | undefined, { kind }: ConfigDifference): string | null {
  if (comparison?.kind !== 'compared') return null;
  const { drift, missing, oldForm } = comparison;
  if (drift.pending !== null) return patchBlockerByPendingState[drift.pending];
  if (missing) return 'only part of the folder was read';
  // Talos refuses a configuration that has the same setting in both its old and its new form.
  return oldForm?.includes(kind)
    ? `the node has ${kind} in the old form: apply the folder (${keyLabel('apply', 'A')})`
    : null;
}

/** Returns the patch that makes the selected row's nodes match the folder, or the reason why there is none. */
export function getSelectedRowPatch(screen: Screen): { readonly text: string } | { readonly problem: string } {
  const row = getSelectedRow(screen);
  if (row?.finding.kind !== 'difference') return { problem: 'no difference is selected' };
  const { drift } = screen.sources;
  const { difference } = row.finding;
  const { nodes } = drift.getState();
  // The patch must be allowed on every node of the row.
  const [blocker] = row.addresses.flatMap((address) => findPatchBlocker(nodes[address], difference) ?? []);
  if (blocker !== undefined) return { problem: blocker };
  return drift.patch(difference);
}

/** It comes without a command, because talosctl would apply it unchecked, and might reboot the node. */
export const copyNodePatchAction = defineKeyAction((screen) => {
  const patch = getSelectedRowPatch(screen);
  if ('problem' in patch) return patch.problem;
  return async () => screen.showNote(await screen.exporter.copy(patch.text));
});

async function copyFolderPatch(
  screen: Screen,
  addresses: readonly string[],
  difference: ConfigDifference,
): Promise<void> {
  const patch = await screen.sources.drift.forFolder(addresses, difference);
  if ('problem' in patch) {
    screen.showNote(patch.problem);
    return;
  }
  const location = sanitizeLine(`${patch.file}${patch.where === null ? ', a new file' : `, ${patch.where}`}`);
  const copied = await screen.exporter.copy(`# ${location}\n${patch.text}`);
  const others = patch.others === 0 ? '' : `, and the same for ${pluralize(patch.others, 'more node')}`;
  screen.showNote(`${copied}; it belongs in ${location}${others}`);
}

/** This copies the nodes' value in the folder's style, with its location in the folder as a comment. */
export const copyFolderPatchAction = defineKeyAction((screen) => {
  const row = getSelectedRow(screen);
  if (row?.finding.kind !== 'difference') return 'no difference is selected';
  const { difference } = row.finding;
  return () => copyFolderPatch(screen, row.addresses, difference);
});

/** This plans to apply the folder's whole configuration to the row's nodes, not only this difference. */
export const applyFolderAction = defineKeyAction((screen) => {
  const { addresses = [] } = getSelectedRow(screen) ?? {};
  if (addresses.length === 0) return 'this row has no node';
  return findPowerPageBlocker(screen, 'apply') ?? (() => openPowerPageFor(screen, defaultApplyTask, addresses));
});

/** This opens the configuration of the row's node, with its differences marked. */
export const openNodeConfigAction = defineKeyAction((screen) => {
  const address = getViewNodeAtCursor(screen, 'drift');
  return address === null ? 'this row has no node' : () => openNodeScreen(screen, address, 'configuration');
});

/** Returns null if the row refers to no file, or to several. */
async function findSelectedRowLocation(screen: Screen): Promise<FolderLocation | null> {
  const { folder } = screen.sources.drift.getState();
  const finding = getSelectedRow(screen)?.finding;
  if (!finding || folder.kind !== 'read') return null;
  const inFolder = (file: string, line: number | null): FolderLocation => ({
    file: `${folder.path}/${file}`,
    line: line ?? 1,
  });
  if (finding.kind === 'mistake') return inFolder(finding.fileError.file, finding.fileError.line);
  if (finding.kind === 'note') return inFolder(finding.note.file, finding.note.line);
  if (finding.kind === 'version') return inFolder(finding.line.file, finding.line.line);
  if (finding.kind === 'unmatched') {
    const location = folder.unmatchedPlaces?.[finding.file];
    return inFolder(location?.file ?? finding.file, location?.line ?? null);
  }
  if (finding.kind !== 'difference') return null;
  return screen.sources.drift.place(getViewNodeAtCursor(screen, 'drift') ?? '', finding.difference);
}

/** This opens the file in the user's editor, and compares again after the editor exits. */
export const openDriftFileAction = defineKeyAction((screen) => {
  const kind = getSelectedRow(screen)?.finding.kind ?? '';
  const hasFile = ['difference', 'version', 'mistake', 'note', 'unmatched'].includes(kind);
  return hasFile ? () => editSelectedFile(screen) : 'this row has no file';
});

async function editSelectedFile(screen: Screen): Promise<void> {
  const location = await findSelectedRowLocation(screen);
  if (location === null) {
    screen.showNote('no file: the place of this value in the folder is unknown');
    return;
  }
  const problem = await screen.exporter.edit(location.file, location.line);
  if (problem === null) screen.sources.drift.refresh();
  else screen.showNote(problem);
}

/** Returns why the missing values cannot be written to the folder's cluster.yaml, or null if they can. */
export function findWriteValuesBlocker(screen: Screen): string | null {
  const { folder } = screen.sources.drift.getState();
  return folder.kind === 'read' && folder.lacksValues ? null : 'the folder lacks no values';
}
