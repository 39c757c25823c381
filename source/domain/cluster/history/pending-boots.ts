import { minuteMs } from '../../base/duration.ts';
import { getLastValue } from '../../base/loaded.ts';
import { isUnresponsive, type NodeRecord, nodeName } from '../nodes/node.ts';
import { getTalosVersion } from '../nodes/node-facts.ts';
import { getBootTime } from '../status/transitions.ts';
import { mapChangesToNodes, maxStepDurationMs, type PastChange } from './history.ts';
import { inferInstallations, predictNextBoot } from './installations.ts';

/** A node on which this computer has installed an image, and which has not rebooted since. */
export interface PendingBoot {
  readonly address: string;
  readonly name: string;
  /** Null for another image of the running version. */
  readonly version: string | null;
  /** False if the end of the installation was not seen. */
  readonly isCertain: boolean;
}

const maxInstallDurationMs = 5 * minuteMs;

/** No end is recorded if talos-tui was closed, so a command counts as running only for a while. */
const isInProgress = ({ kind, restarts, at, endedAt }: PastChange, now: number): boolean =>
  endedAt === null &&
  (restarts || kind === 'upgrade') &&
  now - at < (restarts ? maxStepDurationMs : maxInstallDurationMs);

function findPendingBoot(node: NodeRecord, own: readonly PastChange[], now: number): PendingBoot | null {
  const at = getBootTime(node);
  const running = getTalosVersion(node);
  const isUp = !isUnresponsive(node) && getLastValue(node.facts.machineStatus)?.stage === 'running';
  if (at === null || running === null || !isUp) return null;
  const changes = own.filter((change) => change.at > at);
  // The audit log may know of a reboot before the node's new boot has been read.
  if (changes.some((change) => isInProgress(change, now) || (change.waits && change.end === 'succeeded'))) return null;
  const next = predictNextBoot(running, null, inferInstallations(changes, [], { at, version: running }));
  if (next === null) return null;
  const version = next.version === running ? null : next.version;
  return { address: node.address, name: nodeName(node), version, isCertain: next.state === 'installed' };
}

/** The audit log decides, which costs no request and works with GRUB. The doctor finds what others have installed. */
export function listPendingBoots(
  nodes: readonly NodeRecord[],
  changes: readonly PastChange[],
  now: number,
): readonly PendingBoot[] {
  const byNode = Map.groupBy(mapChangesToNodes(changes, nodes), ({ node }) => node);
  return nodes.flatMap((node) => findPendingBoot(node, byNode.get(node.address) ?? [], now) ?? []);
}

export function describePendingBoot({ name, version, isCertain }: PendingBoot): string {
  const image = version ?? 'a new image';
  return isCertain
    ? `${name} is installed, not rebooted: its next boot starts ${image}`
    : `${name} has an unfinished upgrade: its next boot may start ${image}`;
}

/** An installation that a run has started. The audit log lacks its end if talos-tui was killed meanwhile. */
export interface RunInstallation {
  readonly address: string;
  readonly fromVersion: string;
  readonly toVersion: string;
  /** When it was last known to run, in ms since the epoch. */
  readonly at: number;
  readonly isCertain: boolean;
}

/** Returns null once the node has rebooted, or may be rebooting. */
export function findBootAfterInstallation(
  nodes: readonly NodeRecord[],
  { address, fromVersion, toVersion, at, isCertain }: RunInstallation,
): PendingBoot | null {
  const node = nodes.find((candidate) => candidate.address === address);
  if (!node || isUnresponsive(node) || getTalosVersion(node) !== fromVersion) return null;
  const bootedAt = getBootTime(node);
  if (bootedAt === null || bootedAt > at) return null;
  return { address, name: nodeName(node), version: toVersion === fromVersion ? null : toVersion, isCertain };
}
