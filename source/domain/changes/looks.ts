import type { EtcdSummary } from '../etcd.ts';
import { assessEtcd } from '../health/cluster.ts';
import type { Health, HealthVerdict } from '../health.ts';
import { gravityOf } from '../health.ts';
import { isNotAllowed, type Loaded, lastValue } from '../loaded.ts';
import { type NodeRecord, nodeName, triesUntilUnhealthy } from '../node.ts';
import { listed } from '../words.ts';
import type { Look } from './follow.ts';

/** A node, or etcd, in short. */
export interface HealthLook extends Look {
  readonly name: string;
  readonly health: Health;
  /** Changes with the health, and with the reasons but for their details. */
  readonly healthKey: string;
  /** In full, the most severe first. */
  readonly reasons: readonly string[];
  /** The first reason without its details, e.g. "kubelet failed"; null if there is none. */
  readonly short: string | null;
  /** null: unknown, or not a node. */
  readonly version: string | null;
  readonly isCordoned: boolean | null;
}

/** "kubelet failed", of "kubelet failed: exit code 1". The details may change all the time. */
const headOf = (reason: string): string => reason.split(': ', 1)[0] ?? reason;

/** False until what its health depends on was read, or has certainly failed. */
const isKnown = ({ contact, facts }: NodeRecord): boolean =>
  contact.failures >= triesUntilUnhealthy ||
  [facts.machineStatus, facts.services].every(
    (fact: Loaded<unknown>) => lastValue(fact) !== null || isNotAllowed(fact),
  );

function withKey(look: Omit<HealthLook, keyof Look | 'healthKey'>): HealthLook {
  const { health, reasons, version, isCordoned } = look;
  // Why something cannot be reached is worded differently by each try.
  const heads = health === 'degraded' ? reasons.map(headOf) : [];
  const healthKey = [health, ...heads].join('; ');
  const key = [healthKey, version, isCordoned].join('; ');
  return { ...look, healthKey, key, gravity: gravityOf(health) };
}

/** null while nothing is known of it. */
export function lookOfNode(node: NodeRecord, { health, reasons }: HealthVerdict): HealthLook | null {
  if (!isKnown(node)) return null;
  const [first] = reasons;
  return withKey({
    name: nodeName(node),
    health,
    reasons,
    short: health === 'unhealthy' ? 'not responding' : first === undefined ? null : headOf(first),
    version: lastValue(node.facts.version)?.talosVersion ?? null,
    isCordoned: lastValue(node.facts.kubernetes)?.cordoned ?? null,
  });
}

/** null while nothing is known of it. */
export function lookOfEtcd(etcd: EtcdSummary): HealthLook | null {
  if (etcd.isPending) return null;
  const verdict = assessEtcd(etcd);
  const reasons = verdict.reasons.map((reason) => reason.replace(/^etcd /, ''));
  const short = reasons[0] === undefined ? null : headOf(reasons[0]);
  return withKey({ name: 'etcd', health: verdict.health, reasons, short, version: null, isCordoned: null });
}

/** A change that has lasted. */
export interface NoticedChange {
  /** null: it is new. */
  readonly before: HealthLook | null;
  /** null: it is gone. */
  readonly now: HealthLook | null;
  /** When it began, in ms since the epoch. */
  readonly since: number;
}

/** The health of something known has changed, not only a reason or its version. */
export const isOfHealth = ({ before, now }: NoticedChange): boolean =>
  before !== null && now !== null && before.health !== now.health;

const worstFirst: readonly Health[] = ['unhealthy', 'degraded', 'unknown', 'healthy'];

function groupWords(health: Health, looks: readonly HealthLook[]): string {
  const words = health === 'healthy' ? 'healthy again' : health;
  const shorts = new Set(looks.map(({ short }) => short));
  const [short = null] = shorts.size === 1 ? shorts : [];
  const names = listed(looks.map(({ name }) => name));
  const count = looks.length > 4 ? `${looks.length} ` : '';
  return `${count}${words}: ${names}${short === null ? '' : ` (${short})`}`;
}

/** All changes of health in one line, e.g. "unhealthy: intel (not responding); healthy again: ryzen, m1mac". */
export function healthWords(changes: readonly NoticedChange[]): string {
  const looks = changes.flatMap(({ now }) => now ?? []);
  return worstFirst
    .flatMap((health) => {
      const own = looks.filter((look) => look.health === health);
      return own.length === 0 ? [] : [groupWords(health, own)];
    })
    .join('; ');
}
