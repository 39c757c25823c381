import { sanitizeLine } from '../../text/sanitize.ts';
import { displayWidth, truncate } from '../../text/width.ts';
import { getSingleTargetNode, getTargetAddresses } from '../actions/marks.ts';
import { tabPages } from '../core/page-names.ts';
import { defineKeyAction, type KeyBinding, type Screen } from '../core/screen.ts';
import { findReadOnlyBlocker } from '../pages/upgrade-view.ts';
import { findPowerPageBlocker, openPowerPageFor } from '../power/commands.ts';
import { defaultApplyTask } from '../power/tasks.ts';

function planApplyAfterEdit(screen: Screen, address: string, file: string): void {
  const reason = findPowerPageBlocker(screen, 'apply');
  if (reason === null) openPowerPageFor(screen, { ...defaultApplyTask, source: 'edit' }, [address]);
  else reportEditProblem(screen, reason, sanitizeLine(file));
}

const editKeptText = '; your edit is kept';

/** The message always says that the edit is kept. The path is omitted if too long, as the next edit finds the file. */
export function formatEditKeptMessage(reason: string, savedPath: string, columns: number): string {
  const fullText = `${reason}${editKeptText} in ${savedPath}`;
  return displayWidth(fullText) <= columns
    ? fullText
    : truncate(reason, columns - displayWidth(editKeptText)) + editKeptText;
}

const reportEditProblem = (screen: Screen, reason: string, savedPath: string | undefined): void =>
  screen.showNote(
    savedPath === undefined ? reason : formatEditKeptMessage(reason, savedPath, screen.layout().needs.columns - 2),
  );

async function editNodeConfiguration(screen: Screen, address: string): Promise<void> {
  const name = screen.nodeName(address);
  screen.showNote(`reading the configuration of ${name} …`);
  const result = await screen.sources.editConfiguration.edit(address, name, screen.exporter.edit);
  if (result.kind === 'changed') planApplyAfterEdit(screen, address, result.file);
  else reportEditProblem(screen, result.sentence, result.savedPath);
}

const editConfigAction = defineKeyAction((screen) => {
  if (getTargetAddresses(screen).length === 0) return 'no nodes to show';
  const node = getSingleTargetNode(screen);
  const blocker = node ? findReadOnlyBlocker(screen) : 'several nodes are marked; edit one at a time';
  return blocker ?? (() => node && editNodeConfiguration(screen, node.address));
});

export const applyBindings: readonly KeyBinding[] = [
  {
    name: 'edit',
    keys: ['E'],
    focus: ['table', ...tabPages],
    footer: null,
    isRowAction: true,
    description: 'edit the machine config (in $EDITOR)',
    searchNames: ['edit config', 'edit'],
    ...editConfigAction,
  },
];
