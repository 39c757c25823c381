import { hostOf } from '../address.ts';
import { lastValue } from '../loaded.ts';
import { isSilent, nodeName } from '../node.ts';
import { bootedAt } from '../on-the-way.ts';
import { compareVersions } from '../versions.ts';
import type { DoctorCheck, DoctorFinding } from './finding.ts';
import { toOurClock } from './finding.ts';
import { isEnding } from './machine.ts';
import { type Patient, silentSince } from './patient.ts';

/** Something that was done with this program, from its log. */
export interface PastChange {
  /** In ms since the epoch. */
  readonly at: number;
  readonly node: string | null;
  /** The command as talosctl knows it, without whom it was sent to: "upgrade --image …"; or a sentence. */
  readonly what: string;
  /** talosctl reported an error. Missing: it did not, or its end is unknown. */
  readonly hasFailed?: true;
  /** talosctl reported success. */
  readonly hasSucceeded?: true;
  /** The addresses of the etcd member that was removed. */
  readonly removed?: readonly string[];
}

/** That of a boot. */
export const started = 'started';

/** What changes nothing is not told; nor is each pod of a drain, which also cordons. */
const harmless = /^(?:image pull|etcd snapshot|support|kubeconfig|config |pod .+ evicted$)/;

const minute = 60_000;
const hour = 60 * minute;
const mostChanges = 3;

/** Just after its start, a machine reads its configuration itself. */
const readsItMs = 2 * minute;
/** An upgrade of Kubernetes changes the configuration of all nodes, one after another. */
const longestMs = 30 * minute;

/** When somebody else has changed its configuration; null if nobody has since its start. */
function changedElsewhere({ node, exam }: Patient, changes: readonly PastChange[]): number | null {
  const at = toOurClock(node, lastValue(exam('configurationAt')));
  if (at === null || at - (bootedAt(node) ?? 0) < readsItMs) return null;
  const isOurs = changes.some(
    ({ at: begun, node: of, what }) =>
      (of === node.address ? /^(?:apply-config|patch|upgrade-k8s)/ : /^upgrade-k8s/).test(what) &&
      at > begun - minute &&
      at - begun < longestMs,
  );
  return isOurs ? null : at;
}

/** What only the machine itself tells. */
function ownChanges(patient: Patient, changes: readonly PastChange[]): readonly PastChange[] {
  const { address } = patient.node;
  const told = [
    { at: bootedAt(patient.node), what: started },
    { at: changedElsewhere(patient, changes), what: 'configuration changed, not with this talos-tui' },
  ];
  return told.flatMap(({ at, what }) => (at === null ? [] : [{ at, node: address, what }]));
}

/** "14:03 rebooted", newest first: what happened to these nodes in the hour before. */
export function changesBefore(
  {
    cause,
    addresses,
  }: { readonly cause: Pick<DoctorFinding, 'since'>; readonly addresses: readonly string[] },
  changes: readonly PastChange[],
  patients: readonly Patient[],
  now: number,
): readonly PastChange[] {
  const until = cause.since ?? now;
  const isTheirs = (node: string | null): boolean =>
    addresses.length === 0 || node === null || addresses.includes(node);
  // Filtered first: with many nodes and troubles, everything that each machine tells takes seconds.
  const own = patients
    .filter(({ node }) => isTheirs(node.address))
    .flatMap((patient) => ownChanges(patient, changes));
  return [...changes.filter(({ node, what }) => isTheirs(node) && !harmless.test(what)), ...own]
    .filter(({ at }) => at <= until + minute && until - at < hour)
    .toSorted((a, b) => b.at - a.at)
    .slice(0, mostChanges);
}

/** How long a machine may be away for a restart. */
const awayMs = 10 * minute;

/** Whether a silent machine just restarts: it said so itself, or it was told to with this program. */
export function isAwayToRestart(patient: Patient, changes: readonly PastChange[]): boolean {
  const { node, now } = patient;
  const since = silentSince(patient) ?? node.contact.since;
  if (!isSilent(node) || since === null || now - since > awayMs) return false;
  const isTold = changes.some(
    ({ at, node: of, what }) =>
      of === node.address &&
      /^(?:upgrade|reboot|rollback|reset|apply-config)\b/.test(what) &&
      at <= since + minute &&
      since - at < longestMs,
  );
  return isTold || isEnding(node);
}

/** What to say of a silent machine that was shut down with this program, and has not been switched on since. */
export function shutDown(
  patient: Patient,
  changes: readonly PastChange[],
): Pick<DoctorFinding, 'text' | 'next' | 'gravity' | 'since'> | null {
  const last = changes.findLast(({ node, what }) => node === patient.node.address && !harmless.test(what));
  if (!last?.what.startsWith('shutdown') || last.hasFailed) return null;
  const since = silentSince(patient);
  if (since !== null && (since < last.at - minute || since - last.at > longestMs)) return null;
  return {
    text: 'is off: it was shut down with talos-tui',
    next: 'Switch it on when it is needed again.',
    gravity: 'warning',
    since: last.at,
  };
}

/**
 * A silent machine that was taken out of the cluster with this program: its etcd member was removed, or its Node object deleted.
 *
 * @returns null for any other
 */
export function removedCheck(
  { node, member, etcd, object }: Patient,
  changes: readonly PastChange[],
): DoctorCheck | null {
  const own = [node.address, ...node.announced.addresses].map(hostOf);
  const isMember = etcd.members?.some(({ id }) => id === member?.id) ?? true;
  const deleted = `Node object ${nodeName(node)} deleted`;
  const last = changes.findLast(
    ({ removed = [], hasFailed, what }) =>
      !hasFailed &&
      (removed.some((host) => own.includes(hostOf(host))) || (what === deleted && object === undefined)),
  );
  if (isMember || etcd.list !== 'read' || last === undefined) return null;
  const isTyped = node.sources.includes('configuration');
  const isListed = isTyped || node.sources.some((one) => one === 'talosconfig' || one === 'endpoint');
  const place = isTyped ? 'config.json' : 'the talosconfig';
  const finding: DoctorFinding = {
    name: 'not-responding',
    key: 'removed',
    node: node.address,
    // Talos forgets it on its own.
    gravity: isListed ? 'warning' : 'notice',
    text: `was removed from ${last.what === deleted ? 'the cluster' : 'etcd'}, and is still in ${place}`,
    next: `If it is gone for good, take its address out of ${place}: nodes and endpoints.`,
    isAlone: true,
    opens: { tab: 'overview' },
    since: last.at,
  };
  return {
    name: 'Talos API',
    command: 'version',
    state: 'read',
    fine: null,
    error: null,
    findings: [finding],
  };
}

/** The version in the image of an upgrade; null for any other command. */
const targetOf = ({ what }: PastChange): string | null =>
  /^upgrade\b.*:(v\d+\.\d+\.\d+[\w.-]*)/.exec(what)?.[1] ?? null;

/**
 * An upgrade after which the machine has started again, with an older version than it got.
 *
 * @param own - what was done to this machine
 */
export function versionCheck({ node }: Patient, own: readonly PastChange[]): DoctorCheck {
  const version = lastValue(node.facts.version)?.talosVersion ?? null;
  const startedAt = bootedAt(node);
  const last = own.findLast((change) => targetOf(change) !== null || change.what.startsWith('rollback'));
  const target = last ? targetOf(last) : null;
  const isOld =
    last !== undefined &&
    target !== null &&
    version !== null &&
    startedAt !== null &&
    startedAt > last.at &&
    // One that has failed before the restart, e.g. without its image, has nothing to do with a later one.
    (!last.hasFailed || startedAt - last.at < hour) &&
    compareVersions(version, target) < 0;
  return {
    name: 'Talos version',
    command: 'version',
    state: version === null ? 'reading' : 'read',
    fine: version,
    error: null,
    findings: !isOld
      ? []
      : [
          {
            name: 'old-version',
            key: 'old-version',
            node: node.address,
            gravity: 'bad',
            text: `came back with ${version} after its upgrade to ${target}`,
            next: 'Watch its console while you upgrade it again: the new system did not start. Check image, schematic and UEFI settings.',
            fix: { does: 'upgrade' },
            opens: { tab: 'events' },
            since: startedAt,
          },
        ],
  };
}
