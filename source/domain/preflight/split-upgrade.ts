import { compareVersions } from '../talos/versions.ts';
import { getUpgradeDrainMode } from './drain-mode.ts';
import type { NodePlan, PlannedCommand } from './plan.ts';

// One talosctl call that installs and then reboots can only be raced. With two, no reboot comes unless we start it.

const isAtLeast = (version: string, first: string): boolean => compareVersions(version, first) >= 0;

/** The flag came with 1.14.0-beta.0, and was backported. */
const hasNoRebootFlag = (talosctl: string): boolean =>
  isAtLeast(talosctl, 'v1.14.0-beta.0') || (isAtLeast(talosctl, 'v1.13.7') && !isAtLeast(talosctl, 'v1.14.0-0'));

/** For an older node, talosctl falls back to the legacy API, which ignores the flag and reboots (its upgrade.go). */
const hasLifecycleApi = (node: string): boolean => isAtLeast(node, 'v1.13.0-beta.0');

/** Adds the `parts` to an upgrade, if both versions allow that. */
export function splitUpgrade(
  planned: PlannedCommand,
  nodeVersion: string,
  talosctlVersion: string | null,
): PlannedCommand {
  const { command } = planned;
  const canSplit = talosctlVersion !== null && hasNoRebootFlag(talosctlVersion) && hasLifecycleApi(nodeVersion);
  if (!canSplit || getUpgradeDrainMode(command) === 'node') return planned;
  const getValue = (flag: string) => (command.includes(flag) ? command[command.indexOf(flag) + 1] : undefined);
  const image = getValue('--image') ?? '';
  const mode = getValue('--reboot-mode');
  const progress = ['--progress', 'plain'];
  const namespace = getValue('--namespace');
  const install = [
    'upgrade',
    '--image',
    image,
    ...(namespace ? ['--namespace', namespace] : []),
    '--no-reboot',
    ...progress,
  ];
  const reboot = ['reboot', ...(mode ? ['--mode', mode] : []), ...progress];
  return {
    ...planned,
    parts: { install, reboot },
    ...(getUpgradeDrainMode(command) === 'talosctl' && { drainByRun: 'all' }),
  };
}

/** Names the risk if only the version of talosctl keeps a control plane's upgrade in one call. */
export function describeOldTalosctl(nodes: readonly NodePlan[]): readonly string[] {
  const controlPlanes = nodes.filter(({ role }) => role === 'controlplane');
  const couldSplit = ({ command, from }: NodePlan): boolean =>
    command?.command[0] === 'upgrade' &&
    !command.parts &&
    from !== null &&
    hasLifecycleApi(from) &&
    !command.command.includes('--legacy');
  if (controlPlanes.length < 2 || !controlPlanes.some(couldSplit)) return [];
  return ['talosctl 1.13.7 or newer is safer: an older one cannot wait for a check between installing and rebooting'];
}

/** A command without parts is its own only call. */
export const getCall = (
  { parts, drainByRun: _, ...whole }: PlannedCommand,
  part: 'install' | 'reboot',
): PlannedCommand => (parts ? { ...whole, command: parts[part] } : whole);

/** The talosctl calls that run for a command, in order. */
export const listCalls = (command: PlannedCommand): readonly PlannedCommand[] =>
  command.parts ? [getCall(command, 'install'), getCall(command, 'reboot')] : [command];

/** A script has no run to drain the node, so its reboot does. */
export function listCallsByHand(planned: PlannedCommand): readonly PlannedCommand[] {
  const { command, parts } = planned;
  const at = command.indexOf('--drain-timeout');
  if (!parts || at < 0) return listCalls(planned);
  return listCalls({
    ...planned,
    parts: { ...parts, reboot: [...parts.reboot, '--drain', ...command.slice(at, at + 2)] },
  });
}
