import { toCanonicalHost } from '../../base/address.ts';
import { hourMs, minuteMs } from '../../base/duration.ts';
import { getLastValue } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import { mergeUpgradeReboots, type PastChange } from '../../cluster/history/history.ts';
import { inferInstallations, type NextBootVersion, predictNextBoot } from '../../cluster/history/installations.ts';
import { getNodeIdentity } from '../../cluster/nodes/machine.ts';
import { isUnresponsive, nodeName, toStepNode } from '../../cluster/nodes/node.ts';
import { getTalosVersion } from '../../cluster/nodes/node-facts.ts';
import { getBootTime } from '../../cluster/status/transitions.ts';
import { describeRunningEntry, identifyDefaultEntry, isLikelyFlashed } from '../../talos/boot-entries.ts';
import { compareVersions } from '../../talos/versions.ts';
import type { DoctorRead, FirstPassResult, NodeCheckDeclaration } from '../declaration.ts';
import { type DiagnosedNode, getUnresponsiveSince } from '../diagnosed-node.ts';
import { createCheck, type DoctorCheck, type DoctorFinding, type FindingDraft } from '../finding.ts';
import { isGoingDown } from '../machine/machine.ts';
import { maxSmallClusterSize, onlyFrom } from '../node-filters.ts';

/** Evictions can be ignored because every drain also records a cordon. */
const isIgnoredChange = ({ kind }: PastChange): boolean => kind === 'read' || kind === 'evict';

/** The limit is generous because a Kubernetes upgrade changes the configuration of all nodes, one after another. */
const maxChangeDurationMs = 30 * minuteMs;

const maxRestartDowntimeMs = 10 * minuteMs;

/** Checks whether an unresponsive machine reported a restart, or was restarted with talos-tui. */
export function isDownForRestart(diagnosed: DiagnosedNode, changes: readonly PastChange[]): boolean {
  const { node, now } = diagnosed;
  const silent = getUnresponsiveSince(diagnosed) ?? node.contact.since;
  // The machine still responded when we restarted it, so an earlier NotReady period does not count as downtime.
  const running = changes.findLast(
    (change) => change.node === node.address && change.restarts && change.endedAt === null && !change.by,
  );
  const since = silent === null ? null : Math.max(silent, running?.at ?? 0);
  if (!isUnresponsive(node) || since === null || now - since > maxRestartDowntimeMs) return false;
  const isFinished = ({ at, end, waits, isOver }: PastChange): boolean =>
    isOver === true || end === 'failed' || (waits && end === 'succeeded') || (getBootTime(node) ?? 0) > at;
  const wasRequested = changes.some(
    (change) =>
      change.node === node.address &&
      change.restarts &&
      !isFinished(change) &&
      change.at <= since + minuteMs &&
      since - change.at < maxChangeDurationMs,
  );
  return wasRequested || isGoingDown(node) || diagnosed.isTakenDownByOther === true;
}

/** After such a change, a machine stays away until the user switches it on or configures it. */
const isLastingStop = (change: PastChange): boolean =>
  change.kind === 'shutdown' || (change.kind === 'reset' && !(change.restarts && change.keepsConfiguration));

/** Finds the shutdown or reset with talos-tui that an unresponsive machine has not come back from. */
export function findChosenStop(diagnosed: DiagnosedNode, changes: readonly PastChange[]): PastChange | null {
  const { node } = diagnosed;
  const last = changes.findLast((change) => change.node === node.address && !isIgnoredChange(change));
  if (!last || !isLastingStop(last) || last.isOver || last.end === 'failed' || (getBootTime(node) ?? 0) > last.at)
    return null;
  const since = getUnresponsiveSince(diagnosed);
  // Anybody may have written a note, so an old one needs the proof that the machine fell silent right after it.
  if (since === null) return last.by && diagnosed.now - last.at > maxChangeDurationMs ? null : last;
  return since < last.at - minuteMs || since - last.at > maxChangeDurationMs ? null : last;
}

/** Describes an unresponsive machine that was shut down or reset with talos-tui. */
export function explainChosenStop(
  diagnosed: DiagnosedNode,
  changes: readonly PastChange[],
): Pick<FindingDraft, 'text' | 'next' | 'severity' | 'since'> | null {
  const stop = findChosenStop(diagnosed, changes);
  if (!stop) return null;
  const common = { severity: 'warning', since: stop.at } as const;
  const how = stop.by ? `by ${stop.by}` : 'with talos-tui';
  if (stop.kind === 'shutdown')
    return {
      ...common,
      text: withDetails('is off', `it was shut down ${how}`),
      next: 'Switch the machine on when it is needed again.',
    };
  const step = stop.kind === 'reset' && stop.keepsConfiguration ? 'Switch the machine on' : 'Install the machine again';
  return { ...common, text: `was reset ${how}`, next: `${step} when it is needed.` };
}

/**
 * Reports an unresponsive machine whose etcd member or Node object was removed with talos-tui. Returns null for any
 * other machine.
 */
export function checkRemovedNode(
  { node, member, etcd, object }: DiagnosedNode,
  changes: readonly PastChange[],
): DoctorCheck | null {
  const own = [node.address, ...node.announced.addresses].map(toCanonicalHost);
  const isMember = etcd.members?.some(({ id }) => id === member?.id) ?? true;
  const removes = (change: PastChange): boolean =>
    change.kind === 'remove member'
      ? change.hosts.some((host) => own.includes(toCanonicalHost(host)))
      : change.kind === 'delete node' && change.name === nodeName(node) && object === undefined;
  const last = changes.findLast((change) => change.end !== 'failed' && removes(change));
  if (isMember || etcd.list !== 'read' || last === undefined) return null;
  const isConfigured = node.sources.includes('configuration');
  const isListed = isConfigured || node.sources.some((source) => source === 'talosconfig' || source === 'endpoint');
  const file = isConfigured ? 'config.json' : 'the talosconfig';
  const finding: FindingDraft = {
    name: 'not-responding',
    key: 'removed',
    node: node.address,
    text: `was removed from ${last.kind === 'delete node' ? 'the cluster' : 'etcd'}, and is still ${isListed ? `in ${file}` : 'listed as a node'}`,
    next: isListed
      ? `If the machine is permanently gone, remove its address from ${file}: nodes and endpoints.`
      : 'Discovery forgets the machine within 30 minutes. If its Node object is left, delete that.',
    isAlone: true,
    since: last.at,
  };
  return createCheck('Talos API', 'version', finding);
}

/** These changes determine which Talos version a machine runs. */
const isVersionChange = (change: PastChange): boolean =>
  change.kind === 'reset' ? !change.keepsConfiguration : ['upgrade', 'rollback', 'install'].includes(change.kind);

const failedBootNote = 'Watch the node’s console while you upgrade it again: the new system did not start.';
const rollbackNote =
  'The node has rebooted since. If you rolled it back yourself, mute this. Otherwise watch its console while you upgrade it again.';

/** A rollback that the user types into talosctl leaves no other trace. */
const hasRebootedSince = (upgrade: PastChange | undefined, bootAt: number | null): boolean =>
  upgrade?.end === 'succeeded' && upgrade.waits && (bootAt ?? 0) > (upgrade.endedAt ?? Number.POSITIVE_INFINITY);

/**
 * Reports a machine that restarted after an upgrade, but runs an older version than the target.
 * @param own - the past changes to this machine
 */
function checkUpgradeApplied({ node }: DiagnosedNode, own: readonly PastChange[]): DoctorCheck {
  const version = getLastValue(node.facts.version)?.talosVersion ?? null;
  const startedAt = getBootTime(node);
  const last = mergeUpgradeReboots(own).findLast(isVersionChange);
  const target = last?.kind === 'upgrade' ? last.version : null;
  // Without a matching ID, the machine may have been reinstalled since.
  const isSameMachine = last?.machine != null && last.machine === getNodeIdentity(node);
  const isOld =
    last !== undefined &&
    target !== null &&
    version !== null &&
    startedAt !== null &&
    startedAt > last.at &&
    // Just after a boot, the version may still be the one from before it.
    node.facts.version.status !== 'loading' &&
    node.facts.version.at >= startedAt &&
    // An upgrade that failed early, e.g. while pulling its image, is unrelated to a much later restart.
    (last.end === 'failed' ? startedAt - last.at < hourMs : isSameMachine || startedAt - last.at < 24 * hourMs) &&
    compareVersions(version, target) < 0;
  const finding: FindingDraft = {
    name: 'old-version',
    node: node.address,
    severity: 'bad',
    text: `came back with ${version} after its upgrade to ${target}`,
    next: `${hasRebootedSince(last, startedAt) ? rollbackNote : failedBootNote} Check image, schematic and UEFI settings.`,
    steps: [{ action: 'upgrade', node: toStepNode(node) }],
    since: startedAt,
  };
  return createCheck(
    'Talos version',
    'version',
    isOld && finding,
    version ? { summary: version } : { state: 'reading' },
  );
}

function describeBootDefault(
  { version, state }: NextBootVersion,
  running: string,
): Pick<DoctorFinding, 'severity' | 'text' | 'next'> {
  const current = describeRunningEntry(running, version);
  if (state === 'did not boot') {
    return {
      severity: 'bad',
      text: `${version} did not boot, but its next boot starts it again`,
      next: `Roll back before anything else reboots the node. That reboots it into ${current} and makes that the default.`,
    };
  }
  return {
    severity: isLikelyFlashed(version, running) ? 'notice' : 'warning',
    text: `runs ${running}, but its default boot entry is ${version}`,
    next: `If the disk was flashed since, the boot entry is gone: do nothing. If ${version} was just installed, reboot. If it has failed to boot, roll back, which makes ${current} the default.`,
  };
}

/**
 * Reports a boot loader whose default is not the running image. Returns null if the default is unknown, which is
 * normal with GRUB, an old Talos, or a role that cannot read files.
 */
function checkBootDefault({ node, getReading }: DiagnosedNode, nodeChanges: readonly PastChange[]): DoctorCheck | null {
  const loaded = getReading('defaultEntry');
  const running = getTalosVersion(node);
  const at = getBootTime(node);
  if (loaded.status !== 'ok' || running === null || at === null || loaded.at < at) return null;
  const booted = getLastValue(getReading('bootedEntry'));
  const schematic = getLastValue(node.facts.extensions)?.schematic;
  const installations = inferInstallations(nodeChanges, [], { at, version: running, schematic });
  const next = predictNextBoot(running, identifyDefaultEntry(loaded.value, booted), installations);
  if (next === null || next.state === 'installed') return null;
  const isCertain = next.state === 'did not boot';
  // A busy node may be in the middle of someone else's upgrade, during which the boot default also differs.
  const isBusy =
    getLastValue(node.facts.kubernetes)?.cordoned === true ||
    getLastValue(node.facts.machineStatus)?.stage !== 'running';
  if (!isCertain && isBusy) return null;
  const finding: FindingDraft = {
    name: 'boot-default',
    node: node.address,
    ...describeBootDefault(next, running),
    steps: [{ action: 'rollback', node: toStepNode(node) }],
    evidence: [
      { label: 'booted entry', text: booted ?? 'unknown' },
      { label: 'default entry', text: loaded.value },
    ],
  };
  return createCheck('boot loader', 'get bootedentry', finding);
}

/**
 * talosctl reads a file from one node at a time, so in a large cluster only unhealthy nodes are read. Only an installer
 * changes the entry without a boot, so a routine round reads it once per boot, and from one more node.
 */
function planDefaultEntryReads({ diagnosedNodes, unhealthy, routineTurn }: FirstPassResult): readonly DoctorRead[] {
  const withEntry = diagnosedNodes.filter(({ getReading }) => getLastValue(getReading('bootedEntry')));
  const isDue = ({ node, getReading }: DiagnosedNode, index: number): boolean =>
    routineTurn === null
      ? diagnosedNodes.length <= maxSmallClusterSize || unhealthy.has(node.address)
      : index === routineTurn % withEntry.length || getReading('defaultEntry').status === 'loading';
  return withEntry
    .filter(isDue)
    .slice(0, maxSmallClusterSize)
    .map(({ node }) => ({ reading: 'defaultEntry', from: onlyFrom([node.address]) }));
}

export const bootCheck: NodeCheckDeclaration = {
  reads: [{ reading: 'bootedEntry' }],
  planSecondPass: planDefaultEntryReads,
  // A boot loader problem replaces the version check, whose advice to upgrade again would delete the working installation.
  run: (diagnosed, { ownChanges }) =>
    checkBootDefault(diagnosed, ownChanges) ?? checkUpgradeApplied(diagnosed, ownChanges),
};
