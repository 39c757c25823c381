import { hostOf } from '../../domain/address.ts';
import { ownProgram } from '../../domain/preflight/planned-commands.ts';
import type { RestoreContext } from '../../domain/recovery/restore-words.ts';
import type { ClusterSetup } from '../../program/find.ts';
import { shownCommand } from '../../program/shown-command.ts';

/** The commands that a restore offers for copying. */
export function commandsOfRestore({
  settings,
  way,
}: Pick<ClusterSetup, 'settings' | 'way'>): Omit<RestoreContext, 'sight'> {
  const shown = (program: string, node: string, command: readonly string[]) => ({
    command: shownCommand({ program, command, endpoint: node, node }, way.identity),
  });
  return {
    // Without quorum there is no virtual IP, so each machine is its own endpoint.
    talosctl: ({ address }, ...command) => shown(settings.talosctlPath, hostOf(address), command),
    talosTui: (...command) => shown(ownProgram, '', command),
  };
}
