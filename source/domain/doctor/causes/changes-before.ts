import type { AdviceStep, Advise } from '../../advice/steps.ts';
import { formatNameList } from '../../base/count-text.ts';
import { hourMs, minuteMs } from '../../base/duration.ts';
import { getLastList, getLastValue } from '../../base/loaded.ts';
import {
  isCauseOfConfigUpdate,
  maxStepDurationMs,
  mergeUpgradeReboots,
  type PastChange,
} from '../../cluster/history/history.ts';
import { getLastUpgrade } from '../../cluster/nodes/node-facts.ts';
import type { FindingName } from '../../cluster/status/finding-kinds.ts';
import { getBootTime } from '../../cluster/status/transitions.ts';
import { tupprImageUpdateMs } from '../../upgraders/controller.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { type DoctorFinding, hasTopic, toLocalClock } from '../finding.ts';
import { hasRegistryResponded } from './dependence.ts';
import { describeSetupChange } from './setup-changes.ts';
import type { UpgradeSources } from './upgrades.ts';
import { adviseGoingBack } from './upgrades.ts';

/** A change from the audit log, or an event that only the machine reports. */
export type RecentChange = (
  | PastChange
  | {
      readonly kind: 'boot' | 'configured elsewhere' | 'upgraded elsewhere' | 'setup';
      readonly at: number;
      readonly node: string | null;
      readonly what: string;
    }
) & {
  /** Advice on how to undo the change, if that is known and useful. */
  readonly undo?: string;
  /** The step for that. If it is set, the advice lacks its full stop. */
  readonly undoStep?: AdviceStep;
  readonly hasLostExtensions?: boolean;
};

const maxChangesShown = 3;

const configUndoAdvice = 'If the node worked before this change, apply the previous machine config.';

/** A configuration loaded within this time after a boot is part of the boot, and does not count as a change. */
const bootGraceMs = 2 * minuteMs;

/** A machine keeps no earlier configuration, so restarted services are the only clue to what changed. */
function findExternalChange(
  { node, getDetail }: DiagnosedNode,
  changes: readonly PastChange[],
): readonly RecentChange[] {
  const at = toLocalClock(node, getLastValue(getDetail('configurationAt')));
  if (at === null || at - (getBootTime(node) ?? 0) < bootGraceMs) return [];
  if (node.versionChange?.by === 'tuppr' && at - node.versionChange.at < tupprImageUpdateMs) return [];
  if (changes.some((change) => isCauseOfConfigUpdate(change, node.address, at))) return [];
  const restarted = getLastList(node.facts.services)
    .filter(({ changedAt }) => changedAt !== null && changedAt > at - 5000 && changedAt - at < minuteMs)
    .map(({ id }) => id);
  const then = restarted.length === 0 ? '' : `; then ${formatNameList(restarted)} changed state`;
  return [
    {
      kind: 'configured elsewhere',
      at,
      node: node.address,
      what: `machine config changed, not with this talos-tui${then}`,
      undo: `${configUndoAdvice} Talos keeps no copy of it.`,
    },
  ];
}

/** A boot that one of our commands caused is part of that change, and is not listed separately. */
function findUnexplainedBoot(
  { node }: DiagnosedNode,
  changes: readonly PastChange[],
  sources: UpgradeSources,
): readonly RecentChange[] {
  const at = getBootTime(node);
  if (at === null) return [];
  const isOurs = changes.some(
    (one) => one.node === node.address && one.restarts && one.at < at && at < (one.endedAt ?? one.at) + bootGraceMs,
  );
  const boot = isOurs ? [] : [{ kind: 'boot', at, node: node.address, what: 'started' } as const];
  const upgrade = getLastUpgrade(node);
  if (!upgrade || upgrade.by === 'you') return boot;
  const { next, step } = adviseGoingBack(upgrade, sources);
  const what = `Talos ${upgrade.from === null ? 'to' : `${upgrade.from} →`} ${upgrade.to}${upgrade.by === null ? '' : `, by ${upgrade.by}`}`;
  const undo = `If the new Talos version is the cause, ${next}`;
  return [
    { kind: 'upgraded elsewhere', at: upgrade.at, node: node.address, what, undo, undoStep: step },
    ...(at - upgrade.at > bootGraceMs ? boot : []),
  ];
}

const isTrialApply = (change: PastChange | undefined): boolean =>
  change?.kind === 'configure' && change.mode === 'try' && change.end !== 'failed';

/** Returns true if `change` makes a trial configuration permanent, which is done by applying it again. */
const isTrialConfirmation = (change: PastChange | undefined, trial: PastChange | undefined): boolean =>
  isTrialApply(trial) &&
  change?.kind === 'configure' &&
  change.mode === 'no-reboot' &&
  change.end !== 'failed' &&
  (change.summary === undefined || (trial?.kind === 'configure' && change.summary === trial.summary)) &&
  change.at - (trial?.at ?? 0) < maxStepDurationMs;

const textsByKind: Partial<Record<PastChange['kind'], string>> = {
  reboot: 'rebooted',
  shutdown: 'shut down',
  rollback: 'Talos rolled back',
  install: 'got its first machine config',
  manifests: 'Kubernetes manifests updated',
  restore: 'etcd restored from a snapshot',
};

function describeUpgrade({ version, restarts }: Extract<PastChange, { readonly kind: 'upgrade' }>): string {
  if (!restarts) return version === null ? 'installation of Talos' : `installation of Talos ${version}`;
  return version === null ? 'Talos upgraded' : `Talos to ${version}`;
}

function describeChange(change: PastChange): string {
  switch (change.kind) {
    case 'configure':
      return `${change.summary ?? 'machine config changed'}${change.mode === 'staged' ? ' (staged)' : ''}`;
    case 'upgrade':
      return describeUpgrade(change);
    case 'reset':
      return change.keepsConfiguration ? 'reset, keeping its machine config' : 'reset';
    case 'remove member':
      return change.name === null ? 'an etcd member removed' : `etcd member ${change.name} removed`;
    default:
      return textsByKind[change.kind] ?? change.what;
  }
}

/** @param next - the next change of the same machine */
function toRecentChange(change: PastChange, next: PastChange | undefined): RecentChange {
  const isReverted = isTrialApply(change) && !isTrialConfirmation(next, change);
  const what = `${describeChange(change)}${isReverted ? ' (a trial, not kept)' : ''}`;
  const { kind, end, node } = change;
  if (kind === 'configure' && end === 'succeeded' && change.mode !== 'staged' && !isReverted)
    return { ...change, what, undo: configUndoAdvice };
  if (kind !== 'upgrade' || !change.restarts || end !== 'succeeded' || node === null || next)
    return { ...change, what };
  const { version, fromVersion } = change;
  // A version alone cannot name an earlier image of the same version.
  const undoStep: AdviceStep =
    fromVersion === undefined || fromVersion === version
      ? { action: 'rollback', node: { address: node, name: node } }
      : { action: 'upgrade', to: fromVersion };
  return { ...change, what, undo: 'If the new Talos version is the cause, go back', undoStep };
}

/** These kinds are not listed as changes, because they are only steps of a drain that belongs to a larger change. */
const drainStepKinds: readonly PastChange['kind'][] = ['read', 'evict', 'cordon', 'uncordon'];

const listAuditedChanges = (changes: readonly PastChange[]): readonly RecentChange[] =>
  [
    ...Map.groupBy(
      mergeUpgradeReboots(changes).filter(({ kind }) => !drainStepKinds.includes(kind)),
      ({ node }) => node,
    ).values(),
  ].flatMap((own) =>
    own.flatMap((one, at) => (isTrialConfirmation(one, own[at - 1]) ? [] : toRecentChange(one, own[at + 1]))),
  );

/** Lists the changes to a node's configuration or version. */
export function listSettingChanges(diagnosed: DiagnosedNode, changes: readonly PastChange[]): readonly RecentChange[] {
  const own = changes.filter(({ node }) => node === diagnosed.node.address);
  const made = own.filter(({ kind, end }) => ['configure', 'upgrade', 'rollback'].includes(kind) && end !== 'failed');
  return [...listAuditedChanges(made), ...findExternalChange(diagnosed, own)];
}

/** The same change on several nodes becomes one entry, with the time of the latest. */
function mergeAcrossNodes(newestFirst: readonly RecentChange[]): readonly RecentChange[] {
  const same = Map.groupBy(newestFirst, (one) => ('end' in one ? `${one.what} ${one.end}` : one.what));
  return [...same.values()].flatMap(([last, ...others]): readonly RecentChange[] => {
    if (!last) return [];
    const count = new Set([last, ...others].map(({ node }) => node)).size;
    if (count === 1) return [last];
    const what =
      'end' in last
        ? `${last.what} on ${count} nodes`
        : `${count} nodes${last.kind === 'boot' ? '' : ','} ${last.what}`;
    return [{ ...last, node: null, what }];
  });
}

/** A change is not suspected if the cluster then worked for this long before the next change or the problem. */
const maxSuspectAgeMs = 15 * minuteMs;

/** No setting and no version of Talos wears a part out, fills a disk, or changes what is stored in Kubernetes. */
const kindsBeyondChanges: readonly FindingName[] = [
  'disk',
  'disk-full',
  'image-damaged',
  'talosconfig',
  'pod-security',
  'events',
  'lost-node',
  'load-balancer',
  'upgrade-stuck',
];

/** A new kernel can cause these, but the machine config cannot. */
const kindsBeyondSettings: readonly FindingName[] = [
  'hardware',
  'network-card',
  'file-system',
  'memory',
  'out-of-memory',
  'application',
];

function canExplain({ kind, node }: RecentChange, problem: DoctorFinding): boolean {
  const { name, concerns = [] } = problem;
  // The comparison has compared an application with how it was before.
  if (kind === 'upgraded elsewhere' && (name === 'application' || problem.pods)) return false;
  if (hasTopic(problem, 'load') || kindsBeyondChanges.includes(name)) return false;
  if (problem.node === null && name === 'image-pull' && hasRegistryResponded(problem)) return false;
  // An application that fails on another node, or on several, has a problem of its own.
  if (problem.node === null && name === 'application' && !concerns.includes(node ?? '')) return false;
  return kind === 'upgrade' || kind === 'upgraded elsewhere' || !kindsBeyondSettings.includes(name);
}

/** Lists the changes to these nodes in the hour before a problem started, newest first. */
export function listChangesBeforeProblem(
  { cause, addresses }: { readonly cause: DoctorFinding; readonly addresses: readonly string[] },
  changes: readonly PastChange[],
  diagnosedNodes: readonly DiagnosedNode[],
  now: number,
  upgraders?: UpgradeSources['upgraders'],
): readonly RecentChange[] {
  const until = cause.since ?? now;
  const isRelevant = (node: string | null): boolean =>
    addresses.length === 0 || node === null || addresses.includes(node);
  // Filter first, because going through every machine takes seconds with many nodes and problems.
  const relevant = changes.filter(({ node }) => isRelevant(node));
  const reported = diagnosedNodes
    .filter(({ node }) => isRelevant(node.address))
    .flatMap((diagnosed) => [
      ...(diagnosed.node.setupChanges ?? []).map((change) => describeSetupChange(change, diagnosed.node)),
      ...findUnexplainedBoot(diagnosed, relevant, { upgraders, now }),
      ...findExternalChange(diagnosed, relevant),
    ]);
  const recent = [...listAuditedChanges(relevant), ...reported]
    .filter(({ kind }) => !(cause.isSinceUpgrade && kind === 'upgraded elsewhere'))
    .filter(({ at }) => at <= until + minuteMs && until - at < hourMs)
    .toSorted((a, b) => b.at - a.at);
  // Boots and reboots do not count as the newest change, because they may only bring an older change into effect.
  const newest = recent.find(({ kind }) => kind !== 'boot' && kind !== 'reboot')?.at ?? 0;
  // The old version alone would not bring an extension back.
  const isNoWayBack = ({ kind }: RecentChange): boolean =>
    kind === 'upgraded elsewhere' && recent.some(({ hasLostExtensions }) => hasLostExtensions);
  const isSuspect = (change: RecentChange): boolean =>
    until - change.at < maxSuspectAgeMs && canExplain(change, cause) && !isNoWayBack(change);
  return mergeAcrossNodes(recent.filter(({ at }) => newest - at < maxSuspectAgeMs))
    .slice(0, maxChangesShown)
    .map(({ undo, undoStep, ...one }) =>
      undo !== undefined && isSuspect(one) ? { ...one, undo, ...(undoStep && { undoStep }) } : one,
    );
}

export const formatUndo = ({ undo, undoStep }: RecentChange, advise: Advise): string | undefined =>
  undoStep === undefined ? undo : `${undo}: ${advise(undoStep)}`;
