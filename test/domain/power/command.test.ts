import { expect, it } from 'vitest';
import { buildPowerCommand } from '../../../source/domain/power/effects-on-node.ts';
import type { ApplyTask, PowerTask } from '../../../source/domain/power/types.ts';
import { reboot, reset, resetVar, rollback, shutdown } from '../run/power-lab.ts';

type Task = Exclude<PowerTask, ApplyTask>;

const commandOf = (task: Task, talosctlVersion: string | null = 'v1.13.3') =>
  buildPowerCommand(task, { talosctlVersion }).join(' ');

it.each([
  [reboot, 'v1.13.3', 'reboot --wait --timeout 30m --progress plain'],
  [reboot, 'v1.9.5', 'reboot --wait --timeout 30m'],
  [reboot, null, 'reboot --wait --timeout 30m'],
  [{ ...reboot, mode: 'powercycle' }, 'v1.6.4', 'reboot --wait --timeout 30m --mode powercycle'],
  [shutdown, 'v1.13.3', 'shutdown --wait --timeout 30m'],
  [{ ...shutdown, force: true }, 'v1.13.3', 'shutdown --wait --timeout 30m --force'],
  [rollback, 'v1.13.3', 'rollback'],
  [reset, 'v1.13.3', 'reset --wait --timeout 30m --graceful=true --reboot=false --wipe-mode all'],
  [
    { ...resetVar, labels: ['STATE', 'EPHEMERAL'], graceful: false, userDisks: ['/dev/sdb'] },
    'v1.13.3',
    'reset --wait --timeout 30m --graceful=false --reboot=true --wipe-mode all --system-labels-to-wipe STATE --system-labels-to-wipe EPHEMERAL --user-disks-to-wipe /dev/sdb',
  ],
] as const)('builds the command for %o with talosctl %s', (task, version, command) => {
  expect(commandOf(task as Task, version)).toBe(command);
});
