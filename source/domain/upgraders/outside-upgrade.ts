import type { AppRecord } from '../apps/types.ts';
import { minuteMs } from '../base/duration.ts';
import { getLastValue } from '../base/loaded.ts';
import { getKubernetesName } from '../cluster/inventory/kubernetes-nodes.ts';
import { isUnresponsive, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { getLastUpgrade, getTalosVersion } from '../cluster/nodes/node-facts.ts';
import { isRebootOverdue } from '../cluster/status/planned-outage.ts';
import { getBootTime } from '../cluster/status/transitions.ts';
import { isOfKind } from '../kubernetes/workload.ts';
import { namesVersion, type Upgrader } from './controller.ts';
import { findUpgradeHold, type UpgradeHold } from './holds.ts';

/** A node that somebody else takes down on purpose. */
export interface WorkedNode {
  readonly address: string;
  /** False if only a drain and a reboot were seen, which need not be an upgrade. */
  readonly isUpgrade: boolean;
  /** When the work ended. Its services and pods then still start. */
  readonly endedAt: number | null;
}

/** An upgrade that this program does not run. */
export interface OutsideUpgrade {
  /** The controller, or null if the cluster shows none at work. */
  readonly program: string | null;
  readonly nodes: readonly WorkedNode[];
  /** E.g. "tuppr is upgrading intel, 2 of 3". Null once it is over or stuck. */
  readonly text: string | null;
  readonly hold: UpgradeHold | null;
}

export interface OutsideUpgradeInput {
  readonly nodes: readonly NodeRecord[];
  readonly upgraders: readonly Upgrader[];
  /** Whether this program may have taken the node down. */
  readonly isOurs: (node: NodeRecord) => boolean;
  /** A cordon may be read too late, but the pods show a drain at once. */
  readonly apps?: AppRecord | null;
  readonly now: number;
}

/** A node's services and pods get this long after its upgrade. */
const settleMs = 2 * minuteMs;

const getStage = ({ facts }: NodeRecord): string | undefined => getLastValue(facts.machineStatus)?.stage;
export const isNodeCordoned = ({ facts }: NodeRecord): boolean => getLastValue(facts.kubernetes)?.cordoned === true;

const maxDrainMs = 10 * minuteMs;

/** Pods have just been evicted, and only those of DaemonSets are left on the node. */
function looksDrained(node: NodeRecord, { apps, now }: OutsideUpgradeInput): boolean {
  const movable = [...(apps?.values() ?? [])].filter(({ key }) => !isOfKind(key, 'DaemonSet'));
  return (
    movable.some(({ periods }) => periods.some(({ isDisrupted, since }) => isDisrupted && now - since < maxDrainMs)) &&
    !movable.some(({ pods }) => pods.some((pod) => pod.node === getKubernetesName(node)))
  );
}

const isBootingNewVersion = (node: NodeRecord): boolean =>
  getStage(node) === 'booting' &&
  Math.abs((getLastUpgrade(node)?.at ?? 0) - (getBootTime(node) ?? 0)) < minuteMs &&
  node.versionChange !== undefined;

/** talosctl 1.13 drains a node and asks it to reboot. Before that, the node has a stage of its own. */
function findWorkByHand(node: NodeRecord, input: OutsideUpgradeInput): 'upgrade' | 'reboot' | null {
  if (getStage(node) === 'upgrading' || isBootingNewVersion(node)) return 'upgrade';
  return getStage(node) === 'rebooting' && (isNodeCordoned(node) || looksDrained(node, input)) ? 'reboot' : null;
}

function trackNode(
  node: NodeRecord,
  before: WorkedNode | undefined,
  isCurrent: boolean,
  input: OutsideUpgradeInput,
): WorkedNode | null {
  const { isOurs, now } = input;
  const byHand = findWorkByHand(node, input);
  const isAway = before?.endedAt === null && (isUnresponsive(node) || getStage(node) !== 'running');
  const isWorkedOn = isCurrent || isAway || byHand !== null;
  if (!isWorkedOn && !before) return null;
  if (isRebootOverdue(node, now) || (!isCurrent && !before?.isUpgrade && isOurs(node))) return null;
  const isUpgrade = isCurrent || before?.isUpgrade === true || byHand === 'upgrade';
  const endedAt = isWorkedOn ? null : (before?.endedAt ?? now);
  return endedAt !== null && now - endedAt >= settleMs ? null : { address: node.address, isUpgrade, endedAt };
}

/** A controller never looks again at a node that it has completed. */
function listRemaining(upgrader: Upgrader, nodes: readonly NodeRecord[]): readonly NodeRecord[] {
  const { current, completed } = upgrader.progress;
  return nodes.filter((node) => {
    const name = getKubernetesName(node) ?? '';
    return current.includes(name) || !(completed.includes(name) || namesVersion(upgrader, getTalosVersion(node)));
  });
}

function describeProgress(upgrader: Upgrader, nodes: readonly NodeRecord[], now: number): string {
  const { phase, current, isPartial, healthChecks, since } = upgrader.progress;
  const waiting = listRemaining(upgrader, nodes).length;
  const total = nodes.length;
  const count = (done: number, word = ''): string => (isPartial ? '' : `, ${done} of ${total}${word}`);
  const [first] = current;
  if (first !== undefined) {
    const node = nodes.find((record) => getKubernetesName(record) === first);
    const names = current.length > 1 ? `${current.length} nodes` : node ? nodeName(node) : first;
    return `${upgrader.program} is upgrading ${names}${count(total - waiting + current.length)}`;
  }
  const isChecking = phase !== 'working' && healthChecks.length > 0 && (phase === 'checking' || now - since > minuteMs);
  return `${upgrader.program} ${isChecking ? 'waits for its health checks' : 'is upgrading'}${count(total - waiting, ' done')}`;
}

function describeWorkByHand(worked: readonly WorkedNode[], nodes: readonly NodeRecord[]): string | null {
  const [first, ...others] = worked.filter(({ endedAt }) => endedAt === null);
  const node = nodes.find(({ address }) => address === first?.address);
  if (!first || !node) return null;
  return `${others.length > 0 ? `${others.length + 1} nodes are` : `${nodeName(node)} is`} being ${first.isUpgrade ? 'upgraded' : 'rebooted'}`;
}

/** Returns null while nobody else works on the cluster. */
export function trackOutsideUpgrade(before: OutsideUpgrade | null, input: OutsideUpgradeInput): OutsideUpgrade | null {
  const { nodes, upgraders, now } = input;
  const upgrader = upgraders.find(
    (candidate) => candidate.progress.phase !== 'idle' && listRemaining(candidate, nodes).length > 0,
  );
  const hold = upgrader ? findUpgradeHold(upgrader, nodes, now) : null;
  const current = upgrader?.progress.current ?? [];
  const worked = nodes.flatMap((node) => {
    const own = before?.nodes.find(({ address }) => address === node.address);
    const isCurrent = current.includes(getKubernetesName(node) ?? '');
    return hold?.address === node.address ? [] : (trackNode(node, own, isCurrent, input) ?? []);
  });
  if (!upgrader && worked.length === 0) return null;
  const text = upgrader ? describeProgress(upgrader, nodes, now) : describeWorkByHand(worked, nodes);
  return { program: upgrader?.program ?? null, nodes: worked, text: hold ? null : text, hold };
}

/** Whether its silence or its stopping services are somebody's plan. Installing disturbs nothing. */
export const isTakenDownByOther = (node: NodeRecord, upgrade: OutsideUpgrade | null | undefined): boolean =>
  upgrade?.nodes.some(({ address, endedAt }) => address === node.address && endedAt === null) === true &&
  (isNodeCordoned(node) || isUnresponsive(node) || getStage(node) !== 'running');
