import { asTold, beganAt, type Followed, follow, tellableAt } from '../../domain/changes/follow.ts';
import { type HealthLook, lookOfEtcd, lookOfNode, type NoticedChange } from '../../domain/changes/looks.ts';
import type { EtcdSummary } from '../../domain/etcd.ts';
import type { ClusterState } from '../cluster.ts';
import { memoize, selectEtcd, selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';

/** By the address of the node, and "etcd"; null while nothing is known of it. */
type Looks = ReadonlyMap<string, HealthLook | null>;

const lookOf = memoize(lookOfNode);

const looksOf = memoize((nodes: ClusterState['nodes']) =>
  memoize((etcd: EtcdSummary): Looks => {
    const looks = selectNodes(nodes).map((node) => [node.address, lookOf(node)] as const);
    return new Map([...looks, ['etcd', lookOfEtcd(etcd)]]);
  }),
);

/** The same object as long as the nodes and etcd are the same. */
export const selectLooks = (state: ClusterState): Looks => looksOf(state.nodes)(selectEtcd(state));

/** `wait`: ask again soon. `drop`: the user knows. */
export type WhatToDo = 'tell' | 'wait' | 'drop';

export interface ChangesOptions {
  readonly cluster: Pick<ClusterStore, 'getState' | 'subscribe'>;
  /** How long a change must last, in ms. */
  readonly steadyMs: number;
  /** What follows within this time is told together with the first change, in ms. */
  readonly gatherMs: number;
  /** The least time between two calls of `tell`, in ms. */
  readonly pauseMs: number;
  /** Whether nodes that appear later are changes. If not, what is first known of anything is none. */
  readonly tellsNew: boolean;
  /** Asked for each change that has lasted; the key is the address of a node, or "etcd". */
  readonly whatToDo: (key: string, change: NoticedChange) => WhatToDo;
  readonly tell: (changes: readonly NoticedChange[]) => void;
}

/** When a change that has to wait is looked at again, in ms. */
const againMs = 10_000;

type Book = Map<string, Followed<HealthLook>>;

/** A machine with a new address is still the same one. */
function underNewAddresses(book: Book, moved: ClusterState['moved'], looks: Looks): Book {
  const newKey = (key: string): string => {
    const next = moved[key];
    return next === undefined || looks.has(key) || book.has(next) ? key : next;
  };
  return new Map([...book].map(([key, followed]) => [newKey(key), followed]));
}

/** @param tellsNew - whether something new is a change */
function updated(book: Book, looks: Looks, at: number, steadyMs: number, tellsNew: boolean): Book {
  const next = new Map<string, Followed<HealthLook>>();
  for (const key of new Set([...book.keys(), ...looks.keys()])) {
    const before = book.get(key);
    const look = looks.get(key);
    // What is unknown for now stays as it was.
    const followed = look === null ? before : follow(before, look ?? null, at, steadyMs);
    if (!followed || (followed.now === null && followed.told === null)) continue;
    next.set(key, before || tellsNew ? followed : asTold(followed));
  }
  return next;
}

/**
 * Tells what changes on the nodes and in etcd, once it has lasted. What is known at the start is not a change.
 *
 * @returns ends it
 */
export function tellChanges(options: ChangesOptions): () => void {
  const { cluster, steadyMs, gatherMs, pauseMs, tellsNew, whatToDo, tell } = options;
  let seen = selectLooks(cluster.getState());
  let book = updated(new Map(), seen, Date.now(), steadyMs, false);
  /** When to look again at what has to wait. */
  const waiting = new Map<string, number>();
  let toldAt = Number.NEGATIVE_INFINITY;
  let timer: NodeJS.Timeout | undefined;

  const arm = (): void => {
    clearTimeout(timer);
    const times = [...book].flatMap(([key, followed]) => {
      const from = tellableAt(followed, steadyMs);
      return from === null ? [] : [Math.max(from + gatherMs, waiting.get(key) ?? 0)];
    });
    if (times.length === 0) return;
    const due = Math.max(Math.min(...times), toldAt + pauseMs);
    timer = setTimeout(tellDue, Math.max(0, due - Date.now()));
  };

  /** @returns the change, if it is to be told */
  const settle = (key: string, followed: Followed<HealthLook>, at: number): NoticedChange | null => {
    const change = { before: followed.told, now: followed.now, since: beganAt(followed) };
    const wanted = whatToDo(key, change);
    if (wanted === 'wait') {
      waiting.set(key, at + againMs);
      return null;
    }
    waiting.delete(key);
    if (change.now === null) book.delete(key);
    else book.set(key, asTold(followed));
    return wanted === 'tell' ? change : null;
  };

  const tellDue = (): void => {
    const at = Date.now();
    const due = [...book].filter(([, followed]) => (tellableAt(followed, steadyMs) ?? at + 1) <= at);
    const changes = due.flatMap(([key, followed]) => settle(key, followed, at) ?? []);
    if (changes.length > 0) {
      toldAt = at;
      tell(changes);
    }
    arm();
  };

  const unsubscribe = cluster.subscribe(() => {
    const state = cluster.getState();
    const looks = selectLooks(state);
    if (looks === seen) return;
    seen = looks;
    const known = underNewAddresses(book, state.moved, looks);
    book = updated(known, looks, Date.now(), steadyMs, tellsNew);
    arm();
  });
  return () => {
    unsubscribe();
    clearTimeout(timer);
  };
}
