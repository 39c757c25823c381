import type { VolumeStatus } from '../../domain/disks.ts';
import { isEtcdApart } from '../../domain/etcd.ts';
import { lastValue } from '../../domain/loaded.ts';
import { compareMinors, minorOf } from '../../domain/minors.ts';
import type { NodeRecord } from '../../domain/node.ts';
import type { RestoreOrders, RestoreStep } from '../../domain/recovery/restore.ts';
import { nextRestore, restoreOrders } from '../../domain/recovery/restore.ts';
import type { Usage } from '../../domain/tabs/files.ts';
import { readHistory } from '../../program/history.ts';
import type { OpenedSnapshot } from '../../program/recovery/snapshots.ts';
import { pause } from '../../state/pause.ts';
import { selectEtcd, selectNodes } from '../../state/selectors.ts';
import type { RecoveryJob } from './job.ts';

/** A dialogue that restores etcd. */
export interface Restore {
  readonly job: RecoveryJob;
  readonly signal: AbortSignal;
  /** What etcd is restored from; the user may choose another one. */
  snapshot: OpenedSnapshot;
  /** Whether the user was asked for it. */
  isChosen: boolean;
  /** Whether the user knows what comes. */
  isIntroduced: boolean;
  /** Addresses of the control planes that the user has given up. */
  readonly lost: Set<string>;
  /** Whether the data of a control plane could be saved, by address; missing before that was tried. */
  readonly saved: Map<string, boolean>;
  /** True once an order of this dialogue has started etcd. */
  isRestored: boolean;
  /** What it waits for, and since when. */
  waiting: { readonly words: string; readonly since: number } | null;
}

export const beginRestore = (job: RecoveryJob, snapshot: OpenedSnapshot, signal: AbortSignal): Restore => ({
  job,
  signal,
  snapshot,
  isChosen: false,
  isIntroduced: false,
  lost: new Set(),
  saved: new Map(),
  isRestored: false,
  waiting: null,
});

export interface RestoreSight {
  readonly nodes: readonly NodeRecord[];
  readonly step: RestoreStep;
  readonly orders: RestoreOrders;
}

/** An etcd that reports nothing for so long is broken. In ms. */
export const brokenMs = 60_000;
/** A machine that was wiped is back by then. In ms. */
export const restartMs = 15 * 60_000;
const lookMs = 3000;
const usageMs = 60_000;

/** Reads how all is now. */
export async function lookAtRestore({ job: { engine, found }, signal }: Restore): Promise<RestoreSight> {
  await engine.feed.readNow(signal);
  // The program is ending: nothing more may be done or said.
  if (signal.aborted) return new Promise<never>(() => {});
  const state = engine.store.getState();
  const nodes = selectNodes(state.nodes);
  const orders = restoreOrders(readHistory(found, state), nodes);
  return { nodes, orders, step: nextRestore(nodes, selectEtcd(state), orders.restore?.address) };
}

/** Says once what it waits for. @returns for how long it has waited for that, in ms */
export async function wait(restore: Restore, words: string): Promise<number> {
  if (restore.waiting?.words !== words) {
    restore.waiting = { words, since: Date.now() };
    await restore.job.voice.say([words]);
  }
  await pause(lookMs, restore.signal);
  return Date.now() - restore.waiting.since;
}

async function readPart<T>(
  { job: { engine }, signal }: Restore,
  { address }: NodeRecord,
  [part, ...words]: readonly ['volumes'] | readonly ['usage', string],
): Promise<T | null> {
  const { feed, client } = engine;
  const { values } = await feed.askAll(
    [address],
    (nodes, via) => client.readPart({ part, words }, nodes, via),
    { signal, ...(part === 'usage' && { timeoutMs: usageMs }) },
  );
  return (values.get(address) as T | undefined) ?? null;
}

/** The volumes of a machine; null if they cannot be read. */
export const volumesOfNode = (restore: Restore, node: NodeRecord): Promise<readonly VolumeStatus[] | null> =>
  readPart(restore, node, ['volumes']);

/** What takes how much in /var. Talos looks at every file, so that a large disk may be too slow: null. */
export const readUsage = (restore: Restore, node: NodeRecord): Promise<Usage | null> =>
  readPart(restore, node, ['usage', '/var']);

/** Whether etcd has a partition of its own; null if that is unknown. */
export function isApartOn({ facts }: NodeRecord, volumes: readonly VolumeStatus[] | null): boolean | null {
  if (volumes) return isEtcdApart(volumes);
  const minor = minorOf(lastValue(facts.version)?.talosVersion ?? '');
  return minor !== null && compareMinors(minor, '1.14') < 0 ? false : null;
}
