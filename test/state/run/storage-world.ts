import { buildStoragePlan, type StorageReadResult } from '../../../source/domain/run/drain/storage-wait.ts';
import type { RunPlan } from '../../../source/domain/run/types.ts';
import type { DataDamage, StorageReading, StorageState } from '../../../source/domain/storage/types.ts';
import { createSurveyStore } from '../../../source/state/preflight/survey-store.ts';

export const vault = (state: Partial<StorageState> = {}): StorageReading => ({
  id: 'vault',
  title: 'Vault',
  state: {
    ...{ damages: [], hazards: [], copies: [], liftedBudgets: [], healingBudgets: [], busy: [] },
    ...{ primaries: [], quickPods: [], absentNodes: [], checkedAt: null },
    ...state,
  },
});

export const degraded = (subject: string, extent = 1, progress = ''): DataDamage => ({
  key: `vault/degraded/${subject}`,
  subject,
  message: `Vault is rebuilding ${subject}${progress}`,
  remedy: null,
  severity: 'degraded',
  extent,
});

export const lastCopy = (subject: string, node: string): StorageState['hazards'][number] => ({
  key: `vault/last/${subject}`,
  subject,
  message: `${node} has the last replica of ${subject}`,
  remedy: 'add a replica',
  node,
  status: 'blocked',
  when: 'down',
  budget: null,
});

/** What a plan accepts that is made while the storage is in this state. */
export function acceptedWith(...storage: StorageReading[]): Pick<RunPlan, 'storage'> {
  const survey = createSurveyStore([]).getState();
  const value = { nodes: [], evictable: {}, blocked: [], storage };
  const cluster = { ...survey.cluster, kubernetes: { status: 'ok', value, at: 0 } } as const;
  return buildStoragePlan({ survey: { ...survey, cluster } });
}

export interface StorageSetup {
  /** The nodes with a good replica of each volume, and the number of replicas that are permanently lost. */
  readonly volumes: readonly { readonly nodes: readonly string[]; readonly lost: number }[];
  /** Seconds that a replica needs once its node is back. */
  readonly rebuild: number;
  /** `periodic`: the status is refreshed once a minute. `frozen`: it stays as it was until the operator counts the node as back. */
  readonly status: 'periodic' | 'frozen';
  /** Seconds until it does. */
  readonly lag: number;
  /** How far the cluster's clock is ahead, in seconds. */
  readonly skew: number;
}

export type Outage = 'unreachable' | 'unreadable' | 'unlisted';

/** The replicas as they really are, and an operator that reports them late. Runs on fake timers. */
export function createStorageWorld({ volumes, rebuild, status, lag, skew }: StorageSetup) {
  /** By volume and node: from when on the replica is good. */
  const goodFrom = volumes.map(({ nodes }) => new Map(nodes.map((node) => [node, 0])));
  const goodOf = (index: number) =>
    [...(goodFrom[index] ?? [])].filter(([, from]) => from <= Date.now()).map(([node]) => node);

  function truth(): Partial<StorageState> {
    const all = volumes.map(({ nodes, lost }, index) => {
      const good = goodOf(index);
      return { name: `v${index}`, good, missing: nodes.length + lost - good.length };
    });
    const damages = all.filter(({ missing }) => missing > 0).map(({ name, missing }) => degraded(name, missing));
    if (status === 'periodic') return { damages, checkedAt: Date.now() + skew * 1000 };
    const last = all.filter(({ good }) => good.length === 1);
    return { damages, hazards: last.map(({ name, good }) => lastCopy(name, good[0] ?? '')) };
  }

  let reported = truth();
  let frozenUntil = 0;
  let outage = { kind: 'unreachable' as Outage, until: 0 };
  const timer = status === 'periodic' ? setInterval(() => (reported = truth()), 60_000) : undefined;
  const reading = () => vault(status === 'periodic' || Date.now() < frozenUntil ? reported : truth());

  return {
    reading,
    answer(node: string): StorageReadResult {
      if (Date.now() >= outage.until) return { readings: [reading()], node };
      if (outage.kind === 'unreachable') return { problem: 'connection refused' };
      const unreadable = { id: 'vault', title: 'Vault', problem: 'forbidden' };
      return { readings: outage.kind === 'unreadable' ? [unreadable] : [], node };
    },
    /** @returns the volumes that lose their last good replica */
    takeDown(node: string, seconds: number): readonly number[] {
      const lost = volumes.flatMap((_, index) => (goodOf(index).join() === node ? [index] : []));
      const back = Date.now() + seconds * 1000;
      if (status === 'frozen') [reported, frozenUntil] = [{ ...truth(), absentNodes: [node] }, back + lag * 1000];
      for (const replicas of goodFrom) if (replicas.has(node)) replicas.set(node, back + rebuild * 1000);
      return lost;
    },
    /** A disk fails. Nobody can know that before a periodic status shows it, so it only happens to the other kind. */
    failReplica(pick: number): void {
      const index = pick % volumes.length;
      const good = goodOf(index);
      if (status === 'periodic' || good.length < 2) return;
      goodFrom[index]?.set(good[pick % good.length] ?? '', Date.now() + rebuild * 1000);
    },
    fail(kind: Outage, seconds: number): void {
      outage = { kind, until: Date.now() + seconds * 1000 };
    },
    stop: () => clearInterval(timer),
  };
}
