import { sanitizeLine } from '../../text/sanitize.ts';
import { displayWidth, truncate } from '../../text/width.ts';
import { onlyTarget, targetNodes } from '../actions/marks.ts';
import { tabPages } from '../core/page-names.ts';
import { type Binding, planned, type Screen } from '../core/screen.ts';
import { readOnly } from '../pages/upgrade-view.ts';
import { findPowerPageBlocker, openPowerFor } from '../power/commands.ts';
import { applyTask } from '../power/tasks.ts';

function afterEdit(screen: Screen, address: string, file: string): void {
  const reason = findPowerPageBlocker(screen, 'apply');
  if (reason === null) openPowerFor(screen, { ...applyTask, source: 'edit' }, [address]);
  else reportEditProblem(screen, reason, sanitizeLine(file));
}

const isKept = '; your edit is kept';

/** The message always says that the edit is kept. The path can be dropped, as the next edit finds the file. */
export function fitting(reason: string, keptIn: string, columns: number): string {
  const whole = `${reason}${isKept} in ${keptIn}`;
  return displayWidth(whole) <= columns ? whole : truncate(reason, columns - displayWidth(isKept)) + isKept;
}

const reportEditProblem = (screen: Screen, reason: string, keptIn: string | undefined): void =>
  screen.showNote(keptIn === undefined ? reason : fitting(reason, keptIn, screen.layout().needs.columns - 2));

async function editNodeConfiguration(screen: Screen, address: string): Promise<void> {
  const name = screen.nodeName(address);
  screen.showNote(`reading the configuration of ${name} …`);
  const result = await screen.sources.editConfiguration.edit(address, name, screen.exporter.edit);
  if (result.kind === 'changed') afterEdit(screen, address, result.file);
  else reportEditProblem(screen, result.sentence, result.savedPath);
}

const editNode = planned((screen) => {
  if (targetNodes(screen).length === 0) return 'no nodes to show';
  const node = onlyTarget(screen);
  const blocker = node ? readOnly(screen) : 'several nodes are marked; edit one at a time';
  return blocker ?? (() => node && editNodeConfiguration(screen, node.address));
});

export const applyBindings: readonly Binding[] = [
  {
    name: 'edit',
    keys: ['E'],
    focus: ['table', ...tabPages],
    footer: null,
    isRowAction: true,
    description: 'edit the machine config (in $EDITOR)',
    ...editNode,
  },
];
