import type { AdviceStep } from '../../advice/steps.ts';
import { capitalize, formatNameList } from '../../base/count-text.ts';
import { minuteMs } from '../../base/duration.ts';
import { getLastList, getLastValue } from '../../base/loaded.ts';
import {
  isCauseOfConfigUpdate,
  maxStepDurationMs,
  mergeUpgradeReboots,
  type PastChange,
} from '../../cluster/history/history.ts';
import { getLastUpgrade } from '../../cluster/nodes/node-facts.ts';
import { isAbout } from '../../cluster/status/finding-subject.ts';
import { isServiceDown } from '../../cluster/status/health.ts';
import { getBootTime, maxBootDurationMs } from '../../cluster/status/transitions.ts';
import type { NotedEvent } from '../../timeline/machine-events.ts';
import { tupprImageUpdateMs } from '../../upgraders/controller.ts';
import { adviseGoingBack, type UpgradeSources } from '../causes/upgrades.ts';
import type { RoundRead } from '../declaration.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import type { DoctorFinding } from '../finding.ts';
import { type Remedy, toLocalClock } from '../finding.ts';
import { parseKernelMessages } from '../kernel/kernel-log.ts';
import { shortenQuote } from '../logs/evidence-line.ts';
import { listTalosMessages, parseServiceEvent } from '../logs/talos-log.ts';
import { isUnexpectedExit } from '../machine/service-loop.ts';
import type { FoundDifference } from './difference.ts';

// The changes that somebody has written down: the audit log, the timeline, and the machine's own logs.

const configWayBack = { next: 'Apply the previous machine config.' };

/** A configuration loaded within this time after a boot is part of the boot, and does not count as a change. */
const bootGraceMs = 2 * minuteMs;

/** A machine keeps no earlier configuration, so restarted services are the only clue to what changed. */
function findExternalChange(
  { node, getReading }: DiagnosedNode,
  changes: readonly PastChange[],
): readonly FoundDifference[] {
  const at = toLocalClock(node, getLastValue(getReading('configurationAt')));
  if (at === null || at - (getBootTime(node) ?? 0) < bootGraceMs) return [];
  if (node.versionChange?.by === 'tuppr' && at - node.versionChange.at < tupprImageUpdateMs) return [];
  if (changes.some((change) => isCauseOfConfigUpdate(change, node.address, at))) return [];
  const restarted = getLastList(node.facts.services)
    .filter(({ changedAt }) => changedAt !== null && changedAt > at - 5000 && changedAt - at < minuteMs)
    .map(({ id }) => id);
  const then = restarted.length === 0 ? '' : `; then ${formatNameList(restarted)} changed state`;
  const kind = 'configured elsewhere';
  const what = `machine config changed, not with this talos-tui${then}`;
  const wayBack = { next: `${configWayBack.next} Talos keeps no copy of it.` };
  return [{ kind, key: kind, at, node: node.address, what, wayBack }];
}

/** A boot that one of our commands caused is part of that change, and is not listed separately. */
function findUnexplainedBoot(
  { node }: DiagnosedNode,
  changes: readonly PastChange[],
  sources: UpgradeSources,
): readonly FoundDifference[] {
  const at = getBootTime(node);
  if (at === null) return [];
  const isOurs = changes.some(
    (change) =>
      change.node === node.address &&
      change.restarts &&
      change.at < at &&
      at < (change.endedAt ?? change.at) + bootGraceMs,
  );
  const boot = isOurs ? [] : [{ kind: 'boot', key: 'boot', at, node: node.address, what: 'booted' } as const];
  const upgrade = getLastUpgrade(node);
  if (!upgrade || upgrade.by === 'you') return boot;
  const { next, step } = adviseGoingBack(upgrade, sources);
  const what = `Talos ${upgrade.from === null ? 'to' : `${upgrade.from} →`} ${upgrade.to}${upgrade.by === null ? '' : `, by ${upgrade.by}`}`;
  const wayBack = { next: `${capitalize(next)}.`, steps: [step] };
  return [
    { kind: 'upgraded elsewhere', key: what, at: upgrade.at, node: node.address, what, wayBack },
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
function findWayBack(change: PastChange, next: PastChange | undefined): Remedy | undefined {
  const { kind, end, node } = change;
  if (end !== 'succeeded') return undefined;
  if (kind === 'configure') return change.mode === 'staged' ? undefined : configWayBack;
  if (kind !== 'upgrade' || !change.restarts || node === null || next) return undefined;
  const { version, fromVersion } = change;
  // A version alone cannot name an earlier image of the same version.
  const step: AdviceStep =
    fromVersion === undefined || fromVersion === version
      ? { action: 'rollback', node: { address: node, name: node } }
      : { action: 'upgrade', to: fromVersion };
  return { next: 'Go back to the Talos from before.', steps: [step] };
}

function toDifference(past: PastChange, next: PastChange | undefined): FoundDifference {
  const { kind, at, node, end } = past;
  const isReverted = isTrialApply(past) && !isTrialConfirmation(next, past);
  const what = `${describeChange(past)}${isReverted ? ' (a trial, not kept)' : ''}`;
  return {
    kind,
    key: `${what} ${end}`,
    at,
    node,
    what,
    past,
    wayBack: isReverted ? undefined : findWayBack(past, next),
  };
}

/** These kinds are not listed as changes, because they are only steps of a drain that belongs to a larger change. */
const drainStepKinds: readonly PastChange['kind'][] = ['read', 'evict', 'cordon', 'uncordon'];

export const listAuditedChanges = (changes: readonly PastChange[]): readonly FoundDifference[] =>
  [
    ...Map.groupBy(
      mergeUpgradeReboots(changes).filter(({ kind }) => !drainStepKinds.includes(kind)),
      ({ node }) => node,
    ).values(),
  ].flatMap((own) =>
    own.flatMap((change, at) => (isTrialConfirmation(change, own[at - 1]) ? [] : toDifference(change, own[at + 1]))),
  );

/** The links of pods come and go all the time, and their drivers do not log this. */
const linkDownPattern = /\blink (?:is |status definitely )?down\b/i;

function listServiceExits(diagnosed: DiagnosedNode) {
  return listTalosMessages(diagnosed).flatMap((message) => {
    const event = parseServiceEvent(message);
    if (!event || !isUnexpectedExit(event)) return [];
    const reason = shortenQuote(event.message.replace(/^.*?going to restart [^:]*: /, ''));
    return { service: event.id, at: message.at, text: `lost its service ${event.id}: ${reason}` };
  });
}

/** What the machine itself remembers of this boot. Everything changes its state while it boots. */
function listLoggedEvents(diagnosed: DiagnosedNode): readonly NotedEvent[] {
  const { node, getReading } = diagnosed;
  const settledAt = (getBootTime(node) ?? 0) + maxBootDurationMs;
  const links = parseKernelMessages(getLastList(getReading('kernelLog')))
    .filter(({ text }) => linkDownPattern.test(text))
    .map(({ at, text }) => ({ at: at - node.clockDifferenceMs, text: `lost a link: ${shortenQuote(text)}` }));
  // A service that is still down is a problem of its own.
  const changes = getLastList(node.facts.services)
    .filter((service) => !isServiceDown(service))
    .map(({ id, changedAt, message }) => ({
      service: id,
      at: changedAt ?? 0,
      text: `had a change in its service ${id}: ${shortenQuote(message)}`,
    }));
  // An exit says more than the recovery that follows it.
  const services = new Map([...changes, ...listServiceExits(diagnosed)].map((change) => [change.service, change]));
  return [...links, ...services.values()].flatMap((link) => (link.at > settledAt ? { ...link, kind: 'other' } : []));
}

/** A service's own failure is no lead to itself. */
export const listEvents = (
  diagnosed: DiagnosedNode,
  noted: readonly NotedEvent[],
  problem: Pick<DoctorFinding, 'subject'>,
): readonly FoundDifference[] =>
  [...noted, ...listLoggedEvents(diagnosed)]
    .filter(({ service }) => !isAbout(problem, 'service', service ?? null))
    .map(({ kind, at, text }) => {
      const isBoot = kind === 'boot';
      return {
        kind: isBoot ? 'boot' : 'event',
        key: isBoot ? 'boot' : text,
        at,
        node: diagnosed.node.address,
        what: text,
      };
    });

/** Lists what a machine shows of changes that are not in the audit log. */
export const listOutsideChanges = (
  diagnosed: DiagnosedNode,
  changes: readonly PastChange[],
  sources: UpgradeSources,
): readonly FoundDifference[] => [
  ...findUnexplainedBoot(diagnosed, changes, sources),
  ...findExternalChange(diagnosed, changes),
];

/** This date also says whether the readings that change with the configuration are due again. */
export const configurationDateReads: readonly RoundRead[] = [
  { reading: 'configurationAt', from: (_, { getReading }) => getReading('volumes').status !== 'loading' },
  { reading: 'configurationAt', when: 'on a problem' },
];
