import { getCorruptionScope, groupControlPlanes, isEtcdAlive, isWellWithoutStatus } from '../etcd-members.ts';
import { isContainer, type NodeRecord } from '../node.ts';
import { afterRestore, missingMembers, withoutRestore } from './after-restore.ts';
import { type EtcdOnPlane, etcdOn, getControlPlaneDetails, isApartOn, isRestarting, waitsForClock } from './planes.ts';
import {
  type RestoreBlocker,
  type RestoreMemory,
  type RestoreObservation,
  type RestoreRisk,
  type RestoreStep,
  type RestoreWait,
  restoreLimits,
  unchangedMs,
} from './restore-state.ts';
import { explainForeignSnapshot } from './snapshots.ts';

/** This groups the control planes in the ways that the rules below need. */
interface Scene {
  readonly observation: RestoreObservation;
  readonly memory: RestoreMemory;
  readonly responding: readonly NodeRecord[];
  /** These control planes do not respond but have not been given up. */
  readonly away: readonly NodeRecord[];
  /** Returns the responding control planes whose etcd is in one of these states. */
  readonly where: (...states: readonly EtcdOnPlane[]) => readonly NodeRecord[];
  /** These control planes still have etcd data and must be wiped. */
  readonly withData: readonly NodeRecord[];
  /** This is true if etcd is corrupt but still has a leader. */
  readonly hasLeader: boolean;
}

function buildRestoreContext(observation: RestoreObservation, memory: RestoreMemory): Scene {
  const { responding, silent } = groupControlPlanes(observation.nodes);
  const where: Scene['where'] = (...states) => responding.filter((node) => states.includes(etcdOn(observation, node)));
  return {
    observation,
    memory,
    responding,
    away: silent.filter(({ address }) => !memory.lost.includes(address)),
    where,
    withData: where('reports', 'mute', 'crashes', 'restore failed'),
    hasLeader: isEtcdAlive(observation.nodes, observation.etcd),
  };
}

/** Returns the first step that applies to at least one control plane. */
const first = (...steps: readonly Extract<RestoreStep, { planes: unknown }>[]): RestoreStep | null =>
  steps.find(({ planes }) => planes.length > 0) ?? null;

const wait = (what: RestoreWait, planes: readonly NodeRecord[]) => ({ kind: 'wait', what, planes }) as const;
const blocked = (obstacle: RestoreBlocker, planes: readonly NodeRecord[]) =>
  ({ kind: 'blocked', obstacle, planes }) as const;

/** A wiped machine that rejoins a corrupt etcd receives the corrupt data but raises no alarm of its own. */
function isCorrupt({ nodes }: RestoreObservation, { accepted }: RestoreMemory): boolean {
  const corruption = getCorruptionScope(nodes);
  return corruption === 'all' || corruption === 'unnamed' || (corruption === 'some' && accepted.includes('corrupt'));
}

/** Nothing is decided while a machine restarts, except that a corrupt etcd must first lose its leader. */
function whileRestarting({ observation, away, where, hasLeader, withData }: Scene): RestoreStep | null {
  const leaving = where('leaving');
  const hanging = leaving.filter(
    (node) => observation.orders.wipes.has(node.address) && !isRestarting(observation, node),
  );
  const restarting = [...leaving, ...away.filter((node) => isRestarting(observation, node))];
  return first(blocked('hangs', hanging), wait('restart', hasLeader && withData.length > 0 ? [] : restarting));
}

/** A silent control plane may save etcd if it returns. Once given up, it must never return with its old data. */
function aboutSilent({ observation, away, responding }: Scene): RestoreStep | null {
  if (responding.length === 0) return { kind: 'unreachable' };
  const plane = away.find((node) => !isRestarting(observation, node));
  return plane ? { kind: 'give up', plane } : null;
}

/** A problem on any control plane stops the restore before the first one is wiped. */
function checkPreconditions({
  observation,
  memory,
  responding,
  where,
  withData,
  hasLeader,
}: Scene): RestoreStep | null {
  const staying = responding.filter((node) => etcdOn(observation, node) !== 'leaving');
  const isUnread = (node: NodeRecord): boolean =>
    getControlPlaneDetails(observation, node).isInit === null ||
    etcdOn(observation, node) === 'unread' ||
    (withData.includes(node) && isApartOn(observation, node) === null);
  // Waiting for a wiped machine would let it rejoin the corrupt etcd.
  const open = (nodes: readonly NodeRecord[]) =>
    nodes.filter(
      (node) => !(hasLeader && withData.length > 0 && isRestarting(observation, node) && !withData.includes(node)),
    );
  const unread = open(staying.filter(isUnread));
  return first(
    blocked(
      'init',
      staying.filter((node) => getControlPlaneDetails(observation, node).isInit),
    ),
    blocked('container', withData.filter(isContainer)),
    blocked('pull failed', where('pull failed')),
    wait('clock', open(staying.filter(waitsForClock))),
    wait('start', open(where('starting'))),
    wait('image', open(where('pulling'))),
    unchangedMs(observation, memory) < restoreLimits.broken ? wait('status', unread) : blocked('unread', unread),
  );
}

/** Returns the node, if it is among `nodes`, that was sent the restore command within the last `limitMs`. */
function ordered({ now, orders: { restore } }: RestoreObservation, nodes: readonly NodeRecord[], limit: number) {
  return nodes.filter(({ address }) => address === restore?.address && !restore.hasFailed && now - restore.at < limit);
}

/** A freshly restored etcd needs time to elect a leader, and must not be wiped unless it has failed. */
function whileRestoring({ observation, memory, where, withData }: Scene): RestoreStep | null {
  const planes = ordered(observation, where('reports', 'mute'), restoreLimits.settle);
  const limit = memory.isRestored ? restoreLimits.broken : restoreLimits.join;
  return first(
    unchangedMs(observation, memory) < limit ? wait('leader', planes) : { kind: 'leaderless', planes },
    wait('order', withData.length > 0 ? [] : ordered(observation, where('empty'), restoreLimits.order)),
  );
}

/** An etcd that reports nothing may be starting, or even healthy. */
function whileMute({ observation, memory, where, withData, hasLeader }: Scene): RestoreStep | null {
  const isEarly = !hasLeader && unchangedMs(observation, memory) < restoreLimits.broken;
  return first(wait('status', isEarly ? where('mute') : []), blocked('healthy', withData.filter(isWellWithoutStatus)));
}

/**
 * A leaderless member proves that others are missing. Discovery forgets a machine after 30 minutes, so the known
 * control planes explain this only if most of them are down and they look like a whole cluster.
 */
function mayHaveUnseen({ observation, where, hasLeader }: Scene): boolean {
  const { responding, silent } = groupControlPlanes(observation.nodes);
  const [running, known] = [where('reports').length, responding.length + silent.length];
  return running > 0 && !hasLeader && (running * 2 > known || known % 2 === 0 || observation.isListIncomplete);
}

function aboutRisks(scene: Scene): RestoreStep | null {
  const { observation, memory, where, responding } = scene;
  const reporting = where('reports');
  const risks: readonly (readonly [RestoreRisk, readonly NodeRecord[]])[] = [
    ['corrupt', isCorrupt(observation, memory) ? reporting : []],
    ['unseen members', mayHaveUnseen(scene) ? reporting : []],
    ['crashes', memory.accepted.includes('corrupt') ? [] : where('crashes', 'mute')],
    ['foreign', explainForeignSnapshot(observation.snapshot.nodes, observation.nodes) === null ? [] : responding],
    ['no checksum', observation.snapshot.isCopy ? responding : []],
  ];
  const open = risks.filter(([risk]) => !memory.accepted.includes(risk));
  return first(...open.map(([risk, planes]) => ({ kind: 'accept', risk, planes }) as const));
}

/** Returns the saved data if it is newer than the user's snapshot. Corrupt data is never offered. */
function newerData({ observation: { newestSaved, snapshot }, memory }: Scene) {
  const isNewer = newestSaved !== null && newestSaved.revision > (snapshot.revision ?? 0);
  return isNewer && !memory.accepted.includes('corrupt') ? newestSaved : null;
}

/** Saves each control plane's data, asks which data to restore, and measures what else a wipe would destroy. */
function preparations(scene: Scene): RestoreStep | null {
  const { observation, memory, where, withData } = scene;
  const plane = where('reports', 'mute', 'crashes').find(({ address }) => !memory.saved.has(address));
  if (plane) return { kind: 'save', plane, canAsk: etcdOn(observation, plane) !== 'crashes' };
  const saved = newerData(scene);
  if (saved && saved.revision !== memory.choice?.revision) return { kind: 'choose', saved };
  const planes = withData.filter((node) => !isApartOn(observation, node) && !memory.measured.has(node.address));
  return first({ kind: 'measure', planes });
}

/** A control plane with old data refuses the restore or forms a second cluster, so all are wiped first. */
function nextChange(scene: Scene): RestoreStep {
  const { observation, memory, where, withData, hasLeader } = scene;
  const [wiped] = withData;
  if (wiped) return { kind: 'wipe', plane: wiped, planes: withData, hasLeader };
  const empty = where('empty');
  // A node that lost the restore command in a restart is sent it again.
  const plane = empty.find(({ address }) => address === observation.orders.restore?.address) ?? empty[0];
  if (!plane) return { kind: 'unreachable' };
  return { kind: 'recover', plane, saved: memory.choice?.takesSaved ? newerData(scene) : null };
}

/** Returns the restore command that started the running etcd, or null if there is no recent one. */
function findActiveRestoreCommand({ now, orders: { restore } }: RestoreObservation, { isRestored }: RestoreMemory) {
  return restore && (isRestored || !restore.hasFailed) && now - restore.at < restoreLimits.resume ? restore : null;
}

/** Whether etcd has a leader and its data is not corrupt. */
export const isEtcdUsable = (observation: RestoreObservation, memory: RestoreMemory): boolean =>
  isEtcdAlive(observation.nodes, observation.etcd) && !isCorrupt(observation, memory);

/**
 * The step depends only on what was observed and done, so a restore can continue even after `kill -9`. All checks and
 * questions come before the first wipe. `memory` must have been updated with `updateRestoreProgress`.
 */
export function nextRestore(observation: RestoreObservation, memory: RestoreMemory): RestoreStep {
  if (isEtcdUsable(observation, memory)) {
    const order = findActiveRestoreCommand(observation, memory);
    return order ? afterRestore(observation, memory, order) : withoutRestore(observation);
  }
  const scene = buildRestoreContext(observation, memory);
  return (
    whileRestarting(scene) ??
    whileRestoring(scene) ??
    aboutSilent(scene) ??
    checkPreconditions(scene) ??
    whileMute(scene) ??
    aboutRisks(scene) ??
    preparations(scene) ??
    nextChange(scene)
  );
}

/**
 * The key changes whenever the restore makes progress. `crashes` counts as `mute`, as a crashing etcd flips between
 * them.
 */
function progressKey(observation: RestoreObservation, memory: RestoreMemory): string {
  const order = isEtcdUsable(observation, memory) ? findActiveRestoreCommand(observation, memory) : null;
  if (order)
    return JSON.stringify(missingMembers(observation.nodes, order.address)?.map(({ address }) => address) ?? null);
  const states = groupControlPlanes(observation.nodes).responding.map((node) => {
    const state = etcdOn(observation, node);
    return [node.address, state === 'crashes' ? 'mute' : state];
  });
  return JSON.stringify({ states });
}

/** A machine that responds is no longer lost, and the data of a wiped one no longer counts as saved. */
export function updateRestoreProgress(memory: RestoreMemory, observation: RestoreObservation): RestoreMemory {
  const states = new Map(
    groupControlPlanes(observation.nodes).responding.map((node) => [node.address, etcdOn(observation, node)]),
  );
  const key = progressKey(observation, memory);
  const isNew = memory.unchanged?.key !== key;
  const hasData = ([address]: readonly [string, unknown]): boolean => states.get(address) !== 'empty';
  // An etcd that was broken may have recovered, so saving it is tried again.
  const isSettled = ([address, isSaved]: readonly [string, boolean]): boolean =>
    isSaved || !isNew || states.get(address) !== 'reports';
  return {
    ...memory,
    lost: memory.lost.filter((address) => !states.has(address)),
    saved: new Map([...memory.saved].filter(hasData).filter(isSettled)),
    measured: new Map([...memory.measured].filter(hasData)),
    unchanged: isNew ? { key, since: observation.now } : memory.unchanged,
  };
}
