import { type AppCheck, checkApps, hasFailedBefore } from '../apps/app-checks.ts';
import type { AppRecord } from '../apps/types.ts';
import { formatNameList, pluralize } from '../base/count-text.ts';
import { hourMs, minuteMs } from '../base/duration.ts';
import { getLastValue } from '../base/loaded.ts';
import { getKubernetesName } from '../cluster/inventory/kubernetes-nodes.ts';
import { isUnresponsive, type NodeRecord } from '../cluster/nodes/node.ts';
import { getTalosVersion } from '../cluster/nodes/node-facts.ts';
import type { VersionChange } from '../cluster/nodes/version-change.ts';
import { isRebootOverdue } from '../cluster/status/planned-outage.ts';
import { getBootTime } from '../cluster/status/transitions.ts';
import { getAppName } from '../kubernetes/workload.ts';
import { namesVersion, type Upgrader } from '../upgraders/controller.ts';
import { isTakenDownByOther, type OutsideUpgrade } from '../upgraders/outside-upgrade.ts';
import { findAbsences, getBootedVersion, type MachineAbsence } from './absences.ts';
import { createInstantEntry, type EntryDraft, type TimelineContext } from './drafts.ts';
import { findFactsNote } from './fact-history.ts';
import { filterByKind, groupByMachine, type TimelineNote, toMachineSnapshot } from './notes.ts';

export function toVersionChange({ boot, from, ours, upgrader }: MachineAbsence): VersionChange | null {
  const to = boot && getBootedVersion(boot);
  if (!boot || (from ?? upgrader) === null || to === null || from === to) return null;
  return { from, to, at: boot.at, by: ours.length > 0 ? 'you' : upgrader };
}

export type LatestChanges = Pick<NodeRecord, 'versionChange' | 'factChanges'>;

/** Maps each address to its machine's latest changes. */
export function mapLatestChanges(
  notes: readonly TimelineNote[],
  nodes: readonly NodeRecord[],
  context: TimelineContext,
): ReadonlyMap<string, LatestChanges> {
  const { of } = groupByMachine(notes, nodes);
  function findLatest(node: NodeRecord): LatestChanges {
    const absences = findAbsences({ machine: toMachineSnapshot(node), notes: of(node) }, context);
    const factChanges = findFactsNote(of(node))?.changes ?? [];
    return {
      versionChange: absences.flatMap((absence) => toVersionChange(absence) ?? []).at(-1),
      factChanges: factChanges.length > 0 ? factChanges : undefined,
    };
  }
  return new Map(nodes.map((node) => [node.address, findLatest(node)]));
}

/** tuppr also lists a node as completed that it found upgraded, so its run must have ended soon after the boot. */
const maxRunMs = 6 * hourMs;

function hasUpgraded({ progress }: Upgrader, node: NodeRecord, bootedAt: number): boolean {
  const { current, completed, since, editedAt = Number.POSITIVE_INFINITY } = progress;
  const name = getKubernetesName(node) ?? '';
  const isListed = completed.includes(name) && Math.abs(since - bootedAt) < maxRunMs;
  // Without an earlier boot, only a boot between the object's edit and the end of its run shows an upgrade.
  return node.versionChange ? isListed || current.includes(name) : isListed && editedAt < bootedAt && bootedAt < since;
}

/** Notes the changes of version that a controller reports as its own. Its object forgets them with the next. */
export function noteUpgraders(nodes: readonly NodeRecord[], upgraders: readonly Upgrader[]): readonly TimelineNote[] {
  return nodes.flatMap((node): TimelineNote[] => {
    const { at = getBootTime(node), to: version = getTalosVersion(node), by = null } = node.versionChange ?? {};
    if (by !== null || at === null || version === null) return [];
    const upgrader = upgraders.find(
      (candidate) => namesVersion(candidate, version) && hasUpgraded(candidate, node, at),
    );
    return upgrader
      ? [{ kind: 'upgraded', machine: toMachineSnapshot(node), at, version, program: upgrader.program }]
      : [];
  });
}

interface AppObservation {
  readonly nodes: readonly NodeRecord[];
  readonly apps: AppRecord;
  readonly upgrade: OutsideUpgrade | null | undefined;
  readonly now: number;
}

/** What is down while a node restarts says nothing about its version, so nothing is noted then. */
export function noteApps(
  checks: readonly AppCheck[],
  { nodes, apps, upgrade, now }: AppObservation,
): readonly TimelineNote[] {
  const isRestarting = (node: NodeRecord): boolean =>
    isTakenDownByOther(node, upgrade) ||
    ((isUnresponsive(node) || getLastValue(node.facts.machineStatus)?.stage !== 'running') &&
      !isRebootOverdue(node, now));
  if (nodes.some(isRestarting)) return [];
  const versions = new Map(nodes.map((node) => [getKubernetesName(node), getTalosVersion(node)]));
  const changedAt = nodes.reduce((latest, node) => Math.max(latest, node.versionChange?.at ?? 0), 0);
  const check = checkApps(checks, { apps, versions, changedAt, now });
  return check ? [{ kind: 'apps', ...check }] : [];
}

/** Pods need this long to start, and to crash. */
const minResultAgeMs = 2 * minuteMs;
/** Changes that follow each other within this time are one upgrade. */
const maxNodeGapMs = 30 * minuteMs;

/** Says after each upgrade whether what ran before still runs. */
export function draftUpgradeResults(
  notes: readonly TimelineNote[],
  changes: readonly VersionChange[],
): readonly EntryDraft[] {
  const checks = filterByKind(notes, 'apps');
  const sorted = changes.toSorted((a, b) => a.at - b.at);
  let beganAt: number | undefined;
  return sorted.flatMap(({ at, to }, index): EntryDraft[] => {
    const first = beganAt ?? at;
    const nextAt = sorted[index + 1]?.at ?? Number.POSITIVE_INFINITY;
    beganAt = nextAt - at < maxNodeGapMs ? first : undefined;
    const before = checks.findLast((check) => check.at < first);
    const after = checks.find((check) => check.at >= at && check.at < nextAt);
    if (beganAt !== undefined || !before || !after || after.until - at < minResultAgeMs) return [];
    const broken = after.failing.filter(({ key, isBrief }) => !isBrief && !hasFailedBefore(before, key, to));
    // An application that is still starting is no proof.
    if (broken.length === 0 && after.failing.some(({ key }) => !hasFailedBefore(before, key, to))) return [];
    const text =
      broken.length === 0
        ? `on ${to}, everything that ran before still runs (${pluralize(after.count - after.failing.length, 'app')})`
        : `not running after the change to ${to}: ${formatNameList(broken.map(({ key, changedAt }) => `${getAppName(key)}${changedAt > before.until ? ' (also edited)' : ''}`))}`;
    const entry = createInstantEntry(Math.max(after.at, at + minResultAgeMs));
    return [
      {
        ...entry,
        key: `result ${at}`,
        kind: 'upgrade',
        severity: broken.length > 0 ? 'warning' : 'calm',
        nodes: [],
        text,
      },
    ];
  });
}
