import { appTroubleLabels } from '../apps/summary.ts';
import type { Application } from '../apps/types.ts';
import { formatNameList, joinFirst, limitLines } from '../base/count-text.ts';
import { getLastValue, isNotAllowed, type Loaded } from '../base/loaded.ts';
import type { EtcdSummary } from '../cluster/etcd/etcd.ts';
import { failureThreshold, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { assessNodeInDetail, getHealthSeverity, type Health, type HealthAssessment } from '../cluster/status/health.ts';
import { assessEtcdInDetail } from '../health/cluster.ts';
import { getAppName } from '../kubernetes/workload.ts';
import type { KeyedObservation } from './track-changes.ts';

export interface HealthObservation extends KeyedObservation {
  readonly name: string;
  readonly health: Health;
  /** This changes when the health or a reason changes, but not when only a reason's details do. */
  readonly healthKey: string;
  /** The full texts, with the most severe first. */
  readonly reasons: readonly string[];
  /** The first reason without its details, e.g. "kubelet failed", or null if there is none. */
  readonly short: string | null;
  /** Null for etcd, or if the version is unknown. */
  readonly version: string | null;
  readonly isCordoned: boolean | null;
  /** The applications in trouble. Each new one is news. */
  readonly apps?: readonly string[];
}

/** Returns false until the facts that determine health have been read or have definitely failed. */
const isHealthKnown = ({ contact, facts }: NodeRecord): boolean =>
  contact.failures >= failureThreshold ||
  [facts.machineStatus, facts.services].every(
    (fact: Loaded<unknown>) => getLastValue(fact) !== null || isNotAllowed(fact),
  );

function buildObservation(
  subject: Pick<HealthObservation, 'name' | 'version' | 'isCordoned'>,
  { health, reasons }: HealthAssessment,
): HealthObservation {
  // Reasons count only for degraded health, because an unreachable node's error can differ with every attempt.
  const keys = health === 'degraded' ? reasons.map(({ key }) => key) : [];
  const healthKey = [health, ...keys].join('; ');
  return {
    ...subject,
    health,
    healthKey,
    key: [healthKey, subject.version, subject.isCordoned].join('; '),
    severity: getHealthSeverity(health),
    reasons: reasons.map(({ text }) => text),
    short: reasons[0]?.short ?? null,
  };
}

export function observeNodeHealth(node: NodeRecord): HealthObservation | null {
  if (!isHealthKnown(node)) return null;
  const version = getLastValue(node.facts.version)?.talosVersion ?? null;
  const isCordoned = getLastValue(node.facts.kubernetes)?.cordoned ?? null;
  return buildObservation({ name: nodeName(node), version, isCordoned }, assessNodeInDetail(node));
}

/** Returns null while nothing is known about etcd. */
export function observeEtcdHealth(etcd: EtcdSummary): HealthObservation | null {
  if (etcd.isPending) return null;
  return buildObservation({ name: 'etcd', version: null, isCordoned: null }, assessEtcdInDetail(etcd));
}

/** @param troubled - the worst first */
export function observeAppHealth(troubled: readonly Application[]): HealthObservation {
  const [worst] = troubled;
  const health = worst ? (worst.state === 'down' ? 'unhealthy' : 'degraded') : 'healthy';
  const apps = troubled.map(({ key, state }) => `${getAppName(key)} ${appTroubleLabels[state]}`);
  const key = [health, ...apps].join('; ');
  return {
    ...{ name: 'applications', version: null, isCordoned: null },
    health,
    key,
    healthKey: key,
    severity: getHealthSeverity(health),
    reasons: limitLines(
      troubled.map(({ reason }, index) => `${apps[index]}: ${reason}`),
      3,
    ),
    short:
      joinFirst(
        troubled.map(
          ({ blame }, index) => `${apps[index]}${blame?.isProven ? ` since ${blame.node} got ${blame.change.to}` : ''}`,
        ),
        2,
      ) || null,
    apps,
  };
}

/** A change that has lasted long enough to be reported. */
export interface NoticedChange {
  /** Null if the subject is new. */
  readonly before: HealthObservation | null;
  /** Null if the subject no longer exists. */
  readonly now: HealthObservation | null;
  /** The time when the change started, in ms since the epoch. */
  readonly since: number;
}

/** Returns false if only a reason or the version changed, or if the subject is new or gone. */
export const isHealthChange = ({ before, now }: NoticedChange): boolean =>
  before !== null &&
  now !== null &&
  (before.health !== now.health || (now.apps ?? []).some((one) => !before.apps?.includes(one)));

const healthsWorstFirst: readonly Health[] = ['unhealthy', 'degraded', 'unknown', 'healthy'];

function describeHealthGroup(health: Health, observations: readonly HealthObservation[]): string {
  const label = health === 'healthy' ? 'healthy again' : health;
  const shorts = new Set(observations.map(({ short }) => short));
  const [short = null] = shorts.size === 1 ? shorts : [];
  const names = formatNameList(observations.map(({ name }) => name));
  const count = observations.length > 4 ? `${observations.length} ` : '';
  return `${count}${label}: ${names}${short === null ? '' : ` (${short})`}`;
}

/** Returns one line, e.g. "unhealthy: intel (not responding); healthy again: ryzen, m1mac". */
export function describeHealthChanges(changes: readonly NoticedChange[]): string {
  const observations = changes.flatMap(({ now }) => now ?? []);
  return healthsWorstFirst
    .flatMap((health) => {
      const own = observations.filter((observation) => observation.health === health);
      return own.length === 0 ? [] : [describeHealthGroup(health, own)];
    })
    .join('; ');
}
