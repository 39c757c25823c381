import type { EtcdSummary } from '../etcd.ts';
import { etcdAssessment } from '../health/cluster.ts';
import type { Assessment, Health } from '../health.ts';
import { gravityOf, nodeAssessment } from '../health.ts';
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

/** False until what its health depends on was read, or has certainly failed. */
const isKnown = ({ contact, facts }: NodeRecord): boolean =>
  contact.failures >= triesUntilUnhealthy ||
  [facts.machineStatus, facts.services].every(
    (fact: Loaded<unknown>) => lastValue(fact) !== null || isNotAllowed(fact),
  );

function lookOf(
  about: Pick<HealthLook, 'name' | 'version' | 'isCordoned'>,
  { health, reasons }: Assessment,
): HealthLook {
  // Each attempt to reach something can fail differently.
  const keys = health === 'degraded' ? reasons.map(({ key }) => key) : [];
  const healthKey = [health, ...keys].join('; ');
  return {
    ...about,
    health,
    healthKey,
    key: [healthKey, about.version, about.isCordoned].join('; '),
    gravity: gravityOf(health),
    reasons: reasons.map(({ text }) => text),
    short: reasons[0]?.short ?? null,
  };
}

/** null while nothing is known of it. */
export function lookOfNode(node: NodeRecord): HealthLook | null {
  if (!isKnown(node)) return null;
  const version = lastValue(node.facts.version)?.talosVersion ?? null;
  const isCordoned = lastValue(node.facts.kubernetes)?.cordoned ?? null;
  return lookOf({ name: nodeName(node), version, isCordoned }, nodeAssessment(node));
}

/** null while nothing is known of it. */
export function lookOfEtcd(etcd: EtcdSummary): HealthLook | null {
  if (etcd.isPending) return null;
  return lookOf({ name: 'etcd', version: null, isCordoned: null }, etcdAssessment(etcd));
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
