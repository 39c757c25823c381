import type { DeployState } from '../../state/deploy/deploy-state.ts';
import type { DeploySession, Screen } from '../core/screen.ts';
import { type Line, toLine, wrapHanging } from '../text/lines.ts';

/** Only the deployment's pages may call this. */
export function getDeploySession({ deploy }: Screen): DeploySession {
  if (deploy === null) throw new Error('there is no deployment on this screen');
  return deploy;
}

/** Shows the running operation, or why the last one failed and what to do about it. */
export function deployStatusLines({ busy, lastFailure }: DeployState, columns: number): readonly Line[] {
  if (busy !== null) return [toLine(` ${busy} …`)];
  if (lastFailure === null) return [];
  return [
    ...wrapHanging(' ✖ ', lastFailure.message, columns, 'blocked'),
    ...(lastFailure.hint === null ? [] : wrapHanging('   ', lastFailure.hint, columns)),
  ];
}

/** Talos skips the installation if it is already on a disk, and its ISO then halts (`talos.halt_if_installed`). */
export const alreadyInstalledText =
  'Talos is already on its disk, perhaps as a node of another cluster, so a new installation may never start. To keep it, remove the stick and restart the machine. To erase it, choose the reset entry in the boot menu of the stick.';
