import type { DeployState } from '../../state/deploy/deploy-state.ts';
import type { Deploying, Screen } from '../core/screen.ts';
import { hanging, type Line, lineOf } from '../text/lines.ts';

/** Only for the pages of a deployment. */
export function deployOf({ deploy }: Screen): Deploying {
  if (deploy === null) throw new Error('there is no deployment on this screen');
  return deploy;
}

/** What is being done right now, or why the last thing failed and what to do about it. */
export function newsLines({ busy, trouble }: DeployState, columns: number): readonly Line[] {
  if (busy !== null) return [lineOf(` ${busy} …`)];
  if (trouble === null) return [];
  return [
    ...hanging(' ✖ ', trouble.message, columns, 'blocked'),
    ...(trouble.hint === null ? [] : hanging('   ', trouble.hint, columns)),
  ];
}

/** Talos skips its installation if a disk has it, and its ISO halts then (`talos.halt_if_installed`). */
export const usedWords =
  'Talos is already on its disk, perhaps as a node of another cluster, so a new installation may never start. To keep it, remove the stick and restart the machine. To erase it, choose the reset entry in the boot menu of the stick.';
