import { hasUnsavedData } from '../actions/plan-restore.ts';
import {
  getCorruptionScope,
  groupControlPlanes,
  isEtcdAlive,
  isHealthyWithoutStatus,
} from '../cluster/etcd/etcd-members.ts';
import { isContainerNode, type NodeRecord } from '../cluster/nodes/node.ts';
import { getTalosVersion } from '../cluster/nodes/node-facts.ts';
import { listUnjoinedControlPlanes, nextStepAfterRestore, nextStepWithoutRestore } from './after-restore.ts';
import {
  type ControlPlaneEtcdState,
  getControlPlaneDetails,
  getNodeEtcdState,
  hasOwnEtcdVolume,
  hasRestoreFailed,
  isRestartingAfterWipe,
  isWaitingForTimeSync,
} from './control-plane-state.ts';
import {
  getMsSinceProgress,
  type RestoreBlocker,
  type RestoreObservation,
  type RestoreProgress,
  type RestoreRisk,
  type RestoreStep,
  type RestoreWaitReason,
  restoreTimeoutsMs,
  stallTimeoutsMs,
} from './restore-state.ts';
import { explainForeignSnapshot } from './snapshots.ts';
import { hasUntestedTalos } from './untested-talos.ts';

// A restore stops if a control plane has the machine type `init`, runs in a container, or cannot pull the etcd image,
// and if the old data cannot be saved. Once a machine is wiped, the answers are kept for 24 hours. If a reboot
// interrupts the restore, it is retried on the same control plane.

/** This groups the control planes in the ways that the rules below need. */
interface RestoreContext {
  readonly observation: RestoreObservation;
  readonly memory: RestoreProgress;
  readonly responding: readonly NodeRecord[];
  /** These control planes do not respond but have not been given up. */
  readonly away: readonly NodeRecord[];
  /** Returns the responding control planes whose etcd is in one of these states. */
  readonly where: (...states: readonly ControlPlaneEtcdState[]) => readonly NodeRecord[];
  /** These control planes still have etcd data and must be wiped. */
  readonly withData: readonly NodeRecord[];
  /** True if etcd is corrupt but still has a leader. */
  readonly hasLeader: boolean;
}

function buildRestoreContext(observation: RestoreObservation, memory: RestoreProgress): RestoreContext {
  const { responding, silent } = groupControlPlanes(observation.nodes);
  const where: RestoreContext['where'] = (...states) =>
    responding.filter((node) => states.includes(getNodeEtcdState(observation, node)));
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
const findFirstApplicableStep = (
  ...steps: readonly Extract<RestoreStep, { controlPlanes: unknown }>[]
): RestoreStep | null => steps.find(({ controlPlanes }) => controlPlanes.length > 0) ?? null;

const createWaitStep = (what: RestoreWaitReason, controlPlanes: readonly NodeRecord[]) =>
  ({ kind: 'wait', what, controlPlanes }) as const;
const createBlockedStep = (blocker: RestoreBlocker, controlPlanes: readonly NodeRecord[]) =>
  ({ kind: 'blocked', blocker, controlPlanes }) as const;

/** A wiped machine that rejoins a corrupt etcd receives the corrupt data but raises no alarm of its own. */
function isEtcdCorrupt({ nodes }: RestoreObservation, { accepted }: RestoreProgress): boolean {
  const corruption = getCorruptionScope(nodes);
  return corruption === 'all' || corruption === 'unnamed' || (corruption === 'some' && accepted.includes('corrupt'));
}

/** Waits for restarting machines, unless a corrupt etcd still has a leader, which a wiped machine would rejoin. */
function waitForRestarts({ observation, away, where, hasLeader, withData }: RestoreContext): RestoreStep | null {
  const leaving = where('leaving');
  const hanging = leaving.filter(
    (node) => observation.orders.wipes.has(node.address) && !isRestartingAfterWipe(observation, node),
  );
  const restarting = [...leaving, ...away.filter((node) => isRestartingAfterWipe(observation, node))];
  return findFirstApplicableStep(
    createBlockedStep('hangs', hanging),
    createWaitStep('restart', hasLeader && withData.length > 0 ? [] : restarting),
  );
}

/** Asks the user to give up a silent control plane. It could save etcd now, but must not return with old data later. */
function handleSilentNodes({ observation, away, responding }: RestoreContext): RestoreStep | null {
  if (responding.length === 0) return { kind: 'unreachable' };
  const controlPlane = away.find((node) => !isRestartingAfterWipe(observation, node));
  return controlPlane ? { kind: 'give up', controlPlane } : null;
}

/** A restore that needs no wipe destroys nothing, so it may be tried on any Talos. */
function blockUntestedTalos({ memory, responding, withData }: RestoreContext): RestoreStep | null {
  if (memory.acceptsUntestedTalos || withData.length === 0) return null;
  return findFirstApplicableStep(createBlockedStep('untested', responding.filter(hasUntestedTalos)));
}

/** A problem on any control plane stops the restore before the first one is wiped. */
function checkPreconditions({
  observation,
  memory,
  responding,
  where,
  withData,
  hasLeader,
}: RestoreContext): RestoreStep | null {
  const staying = responding.filter((node) => getNodeEtcdState(observation, node) !== 'leaving');
  const isUnread = (node: NodeRecord): boolean =>
    getControlPlaneDetails(observation, node).isInit === null ||
    getNodeEtcdState(observation, node) === 'unread' ||
    (withData.includes(node) && (hasOwnEtcdVolume(observation, node) === null || getTalosVersion(node) === null));
  // Waiting for a wiped machine would let it rejoin the corrupt etcd.
  const open = (nodes: readonly NodeRecord[]) =>
    nodes.filter(
      (node) =>
        !(hasLeader && withData.length > 0 && isRestartingAfterWipe(observation, node) && !withData.includes(node)),
    );
  const unread = open(staying.filter(isUnread));
  return findFirstApplicableStep(
    createBlockedStep(
      'init',
      staying.filter((node) => getControlPlaneDetails(observation, node).isInit),
    ),
    createBlockedStep('container', withData.filter(isContainerNode)),
    createBlockedStep('pull failed', where('pull failed')),
    createWaitStep('clock', open(staying.filter(isWaitingForTimeSync))),
    createWaitStep('start', open(where('starting'))),
    createWaitStep('image', open(where('pulling'))),
    getMsSinceProgress(observation, memory) < restoreTimeoutsMs.broken
      ? createWaitStep('status', unread)
      : createBlockedStep('unread', unread),
  );
}

/** Returns the node, if it is among `nodes`, that was sent the restore command within the last `limitMs`. */
function filterRecentlyRestored(
  { now, orders: { restore } }: RestoreObservation,
  nodes: readonly NodeRecord[],
  limitMs: number,
) {
  return nodes.filter(
    ({ address }) => address === restore?.address && !restore.hasFailed && now - restore.at < limitMs,
  );
}

/** A freshly restored etcd needs time to elect a leader, and must not be wiped unless it has failed. */
function waitForRestoredEtcd({ observation, memory, where, withData }: RestoreContext): RestoreStep | null {
  const controlPlanes = filterRecentlyRestored(observation, where('reports', 'mute'), restoreTimeoutsMs.settle);
  const waiting = where('empty').filter((node) => !hasRestoreFailed(node));
  const limitMs = memory.isRestored ? restoreTimeoutsMs.broken : restoreTimeoutsMs.join;
  return findFirstApplicableStep(
    getMsSinceProgress(observation, memory) < limitMs
      ? createWaitStep('leader', controlPlanes)
      : { kind: 'leaderless', controlPlanes },
    createWaitStep(
      'order',
      withData.length > 0 ? [] : filterRecentlyRestored(observation, waiting, restoreTimeoutsMs.order),
    ),
  );
}

/** An etcd that reports nothing may be starting, or even healthy. */
function waitForEtcdStatus({ observation, memory, where, withData, hasLeader }: RestoreContext): RestoreStep | null {
  const isEarly = !hasLeader && getMsSinceProgress(observation, memory) < restoreTimeoutsMs.broken;
  return findFirstApplicableStep(
    createWaitStep('status', isEarly ? where('mute') : []),
    createBlockedStep('healthy', withData.filter(isHealthyWithoutStatus)),
  );
}

/**
 * A leaderless member proves that other members are missing, and discovery forgets a machine after 30 minutes. The
 * known control planes account for them only if most are down and their number fits a whole cluster.
 */
function canHaveUnknownMembers({ observation, where, hasLeader }: RestoreContext): boolean {
  const { responding, silent } = groupControlPlanes(observation.nodes);
  const running = where('reports').length;
  const known = responding.length + silent.length;
  return running > 0 && !hasLeader && (running * 2 > known || known % 2 === 0 || observation.isListIncomplete);
}

function findUnacceptedRisk(context: RestoreContext): RestoreStep | null {
  const { observation, memory, where, responding } = context;
  const reporting = where('reports');
  const risks: readonly (readonly [RestoreRisk, readonly NodeRecord[]])[] = [
    ['corrupt', isEtcdCorrupt(observation, memory) ? reporting : []],
    ['unseen members', canHaveUnknownMembers(context) ? reporting : []],
    ['crashes', memory.accepted.includes('corrupt') ? [] : where('crashes', 'mute')],
    ['foreign', explainForeignSnapshot(observation.snapshot.nodes, observation.nodes) === null ? [] : responding],
    ['no checksum', observation.snapshot.isCopy ? responding : []],
  ];
  const open = risks.filter(([risk]) => !memory.accepted.includes(risk));
  return findFirstApplicableStep(
    ...open.map(([risk, controlPlanes]) => ({ kind: 'accept', risk, controlPlanes }) as const),
  );
}

/** Returns the saved data if it is newer than the user's snapshot. Corrupt data is never offered. */
function findNewerSavedData({ observation: { newestSaved, snapshot }, memory }: RestoreContext) {
  const isNewer = newestSaved !== null && newestSaved.revision > (snapshot.revision ?? 0);
  return isNewer && !memory.accepted.includes('corrupt') ? newestSaved : null;
}

/** Saves each control plane's data, asks which data to restore, and measures what else a wipe would destroy. */
function nextPreparationStep(context: RestoreContext): RestoreStep | null {
  const { observation, memory, where, withData } = context;
  const controlPlane = where('reports', 'mute', 'crashes').find(({ address }) => !memory.saved.has(address));
  if (controlPlane)
    return { kind: 'save', controlPlane, canAsk: getNodeEtcdState(observation, controlPlane) !== 'crashes' };
  const saved = findNewerSavedData(context);
  if (saved && saved.revision !== memory.choice?.revision) return { kind: 'choose', saved };
  const controlPlanes = withData.filter(
    (node) => !hasOwnEtcdVolume(observation, node) && !memory.measured.has(node.address),
  );
  return findFirstApplicableStep({ kind: 'measure', controlPlanes });
}

/** A control plane with old data refuses the restore or forms a second cluster, so all are wiped first. */
function nextWipeOrRecoverStep(context: RestoreContext): RestoreStep {
  const { observation, memory, where, withData, hasLeader } = context;
  const [wiped] = withData;
  if (wiped) return { kind: 'wipe', controlPlane: wiped, controlPlanes: withData, hasLeader };
  const empty = where('empty');
  // A node that lost the restore command in a restart is sent it again.
  const controlPlane = empty.find(({ address }) => address === observation.orders.restore?.address) ?? empty[0];
  if (!controlPlane) return { kind: 'unreachable' };
  return { kind: 'recover', controlPlane, saved: memory.choice?.takesSaved ? findNewerSavedData(context) : null };
}

/** Returns the restore command that started the running etcd, or null if there is no recent one. */
function findActiveRestoreCommand({ now, orders: { restore } }: RestoreObservation, { isRestored }: RestoreProgress) {
  return restore && (isRestored || !restore.hasFailed) && now - restore.at < restoreTimeoutsMs.resume ? restore : null;
}

/** Whether etcd has a leader and its data is not corrupt. */
export const isEtcdUsable = (observation: RestoreObservation, memory: RestoreProgress): boolean =>
  isEtcdAlive(observation.nodes, observation.etcd) && !isEtcdCorrupt(observation, memory);

/**
 * The step depends only on what was observed and done, so a restore can continue even after `kill -9`. All checks and
 * questions come before the first wipe. `memory` must have been updated with `updateRestoreProgress`.
 */
export function nextRestoreStep(observation: RestoreObservation, memory: RestoreProgress): RestoreStep {
  const step = chooseStep(observation, memory);
  const isStalled = step.kind === 'wait' && getMsSinceProgress(observation, memory) > stallTimeoutsMs[step.what];
  return isStalled ? { ...step, kind: 'stalled' } : step;
}

function chooseStep(observation: RestoreObservation, memory: RestoreProgress): RestoreStep {
  if (isEtcdUsable(observation, memory)) {
    const order = findActiveRestoreCommand(observation, memory);
    return order ? nextStepAfterRestore(observation, memory, order) : nextStepWithoutRestore(observation);
  }
  const context = buildRestoreContext(observation, memory);
  return (
    waitForRestarts(context) ??
    waitForRestoredEtcd(context) ??
    blockUntestedTalos(context) ??
    handleSilentNodes(context) ??
    checkPreconditions(context) ??
    waitForEtcdStatus(context) ??
    findUnacceptedRisk(context) ??
    nextPreparationStep(context) ??
    nextWipeOrRecoverStep(context)
  );
}

/** A wipe that was refused or has failed ends the restore, unless the cluster now calls for something else. */
export function canContinueAfterFailedWipe(observation: RestoreObservation, memory: RestoreProgress): boolean {
  const step = nextRestoreStep(observation, updateRestoreProgress(memory, observation));
  return step.kind !== 'wipe' && !(step.kind === 'wait' && step.what === 'restart');
}

/**
 * The key changes whenever the restore makes progress. `crashes` counts as `mute`, as a crashing etcd flips between
 * them.
 */
function getProgressKey(observation: RestoreObservation, memory: RestoreProgress): string {
  const order = isEtcdUsable(observation, memory) ? findActiveRestoreCommand(observation, memory) : null;
  if (order)
    return JSON.stringify(
      listUnjoinedControlPlanes(observation.nodes, order.address)?.map(({ address }) => address) ?? null,
    );
  const states = groupControlPlanes(observation.nodes).responding.map((node) => {
    const state = getNodeEtcdState(observation, node);
    return [node.address, state === 'crashes' ? 'mute' : state];
  });
  return JSON.stringify({ states });
}

/** A machine that responds is no longer lost, and data that was wiped or has changed no longer counts as saved. */
export function updateRestoreProgress(memory: RestoreProgress, observation: RestoreObservation): RestoreProgress {
  const states = new Map(
    groupControlPlanes(observation.nodes).responding.map((node) => [node.address, getNodeEtcdState(observation, node)]),
  );
  const key = getProgressKey(observation, memory);
  const isNew = memory.unchanged?.key !== key;
  const hasData = ([address]: readonly [string, unknown]): boolean => states.get(address) !== 'empty';
  // An etcd that was broken may have recovered, so saving it is tried again.
  const isSettled = ([address, isSaved]: readonly [string, boolean]): boolean =>
    isSaved || !isNew || states.get(address) !== 'reports';
  const isCurrent = ([address]: readonly [string, unknown]): boolean =>
    !observation.nodes.some(
      (node) => node.address === address && hasUnsavedData(node, memory.savedIndexes.get(address)),
    );
  return {
    ...memory,
    lost: memory.lost.filter((address) => !states.has(address)),
    saved: new Map([...memory.saved].filter(hasData).filter(isSettled).filter(isCurrent)),
    measured: new Map([...memory.measured].filter(hasData)),
    unchanged: isNew ? { key, since: observation.now } : memory.unchanged,
  };
}
