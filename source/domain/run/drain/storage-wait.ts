import { mapLoaded } from '../../base/loaded.ts';
import type { PlanInput } from '../../preflight/plan.ts';
import {
  type AcceptedStorageBlocker,
  type BlockerScope,
  damageToBlocker,
  findOutdatedStatuses,
  getStorageReadProblem,
  hazardToBlocker,
  isBlockerAccepted,
  listStorageBlockers,
  makeUnreadableBlocker,
  type StatusTimesAfterReturn,
  type StorageBlocker,
  withUncordonRemedy,
} from '../../storage/blockers.ts';
import { emptyStorageState } from '../../storage/systems/system.ts';
import type { DataDamage, StorageReading, StorageState } from '../../storage/types.ts';
import { isDownAfterTask } from '../kinds.ts';
import { getCurrentStep, getTaskAt, isAwaitingStorage, isStorageWatched } from '../machine/transitions.ts';
import type { HealedStorageBlocker, RunPlan, RunState } from '../types.ts';
import { isEmptied } from '../undo/undo-state.ts';

// - Storage only warns if a shutdown ends the cluster or its quorum, and for `talos-tui drain`. After the first node
//   of a shutdown, only last replicas hold up the next. Accepted degraded data delays the run only if it gets worse.
//   After 30 minutes without progress (or `upgrade.patience`, if longer), the run pauses.
// - Before a node that the run has already drained, it does not wait for what that drain has degraded.
// - A reset and `replace` name the replicas on a machine, but do not know which disk holds them.

/** `node` is the Kubernetes name of the next node. `problem` is set if the Kubernetes API cannot be reached. */
export type StorageReadResult =
  { readonly readings: readonly StorageReading[]; readonly node: string } | { readonly problem: string };

/** Returns an empty list if the last read failed. */
export function getFreshStorageReadings({ cluster: { kubernetes } }: PlanInput['survey']): readonly StorageReading[] {
  return (kubernetes.status === 'ok' && kubernetes.value.storage) || [];
}

/** By confirming the plan, the user accepts every storage problem that exists now. */
export function buildStoragePlan({ survey }: Pick<PlanInput, 'survey'>): Pick<RunPlan, 'storage'> {
  const readings = getFreshStorageReadings(survey);
  if (readings.length === 0) return {};
  const blockers = listStorageBlockers(readings, { hazards: () => true, damages: true, absentNodes: true });
  return {
    storage: {
      systems: readings.map(({ id, title }) => ({ id, title })),
      accepted: blockers.map(({ key, extent }) => ({ key, extent })),
      budgets: readings.flatMap((system) => ('state' in system ? system.state.liftedBudgets : [])),
    },
  };
}

const listAcceptedBlockers = ({ plan, storage }: RunState): readonly AcceptedStorageBlocker[] => [
  ...(plan.storage?.accepted ?? []),
  ...(storage?.overridden ?? []),
];

function isDrainPlanned({ plan, at, action }: RunState): boolean {
  const task = getTaskAt(plan, at);
  if (task.kind === 'reboot') return task.drain;
  if (task.kind === 'reset') return task.graceful;
  return task.kind === 'apply' || action === 'upgrade';
}

/** Adds planned storage systems that are no longer listed, as unreadable. A new API server may not serve them yet. */
function addMissingStorageSystems({ plan }: RunState, readings: readonly StorageReading[]): readonly StorageReading[] {
  const missing = (plan.storage?.systems ?? [])
    .filter(({ id }) => !readings.some((system) => system.id === id))
    .map((system) => ({ ...system, problem: 'Kubernetes no longer lists it' }));
  return [...readings, ...missing];
}

const filterUnaccepted = (run: RunState, blockers: readonly StorageBlocker[]): readonly StorageBlocker[] =>
  blockers.filter((blocker) => !isBlockerAccepted(listAcceptedBlockers(run), blocker));

function findBlockersInScope(run: RunState, result: StorageReadResult, scope: BlockerScope): readonly StorageBlocker[] {
  return filterUnaccepted(
    run,
    'problem' in result
      ? [makeUnreadableBlocker('kubernetes', 'the storage', result.problem)]
      : listStorageBlockers(addMissingStorageSystems(run, result.readings), scope),
  );
}

const getStorageStates = (result: StorageReadResult): readonly StorageState[] =>
  'problem' in result ? [] : result.readings.flatMap((system) => ('state' in system ? [system.state] : []));

/** Shutting machines down degrades the data on purpose, and it cannot heal while they are off. */
const isDegradedOnPurpose = ({ plan, at, nodes }: RunState): boolean =>
  getTaskAt(plan, at).kind === 'shutdown' && nodes.slice(0, at).some(({ starts }) => starts > 0);

/** Whether the run has drained the current node before this attempt, and whether that cordon is still in place. */
function getEarlierDrain(run: RunState): 'none' | 'uncordoned' | 'cordoned' {
  const turn = getCurrentStep(run);
  if (turn && isEmptied(run, turn.node)) return 'cordoned';
  const earlier = run.phase === 'working' ? run.step?.prior.node : turn?.nodeState;
  if (earlier?.before?.isDrainedFirst && earlier.observation?.cordoned === true) return 'cordoned';
  return earlier?.wasDrained || earlier?.before?.isDrainedFirst ? 'uncordoned' : 'none';
}

/**
 * Removes the damage that the run's earlier drain of this node explains. It cannot heal while the node is cordoned.
 * Afterwards Longhorn may take ten minutes to replace a lost copy, which the next drain would stop again.
 */
function withoutOwnDrainDamage(run: RunState, result: StorageReadResult): StorageReadResult {
  const drain = getEarlierDrain(run);
  if (drain === 'none' || 'problem' in result) return result;
  const { node } = result;
  const reduce = (damage: DataDamage): readonly DataDamage[] =>
    drain === 'cordoned' || damage.lostCopyNodes?.includes(node) ? getDamageBeyondDrain(damage, node, []) : [damage];
  const readings = result.readings.map((system) =>
    'state' in system
      ? { ...system, state: { ...system.state, damages: system.state.damages.flatMap(reduce) } }
      : system,
  );
  return { node, readings };
}

/**
 * Lists the reasons why the current node must not go down yet. The repair of a failed node does not wait for degraded
 * data or an unreachable API, because that node may be the cause.
 */
export function findNodeBlockers(run: RunState, result: StorageReadResult): readonly StorageBlocker[] {
  const isRepair = run.storage?.isRepair === true;
  if ('problem' in result && isRepair) return [];
  return findBlockersInScope(run, withoutOwnDrainDamage(run, result), {
    hazards: ({ node, when }) => 'node' in result && node === result.node && (when === 'down' || isDrainPlanned(run)),
    damages: !isRepair && !isDegradedOnPurpose(run),
    absentNodes: !isRepair && !isDownAfterTask(getTaskAt(run.plan, run.at)),
  });
}

/**
 * Lists what a choice at a stop would wait for in vain. The run waits for a rebuild by itself, unless that has stalled.
 * @param next - the run after that choice
 */
export const findLastingBlockers = (
  stopped: RunState,
  next: RunState,
  result: StorageReadResult,
): readonly StorageBlocker[] =>
  'problem' in result || stopped.storage?.isStalled ? findNodeBlockers(next, result) : [];

/** Lists the data that has no good copy outside the node. */
export function listSoleCopiesOnNode(result: StorageReadResult): readonly string[] {
  if ('problem' in result) return [];
  const subjects = getStorageStates(result).flatMap(({ copies, hazards }) => [
    ...copies.filter(({ node, elsewhere }) => node === result.node && elsewhere === 0),
    ...hazards.filter(({ node, when }) => node === result.node && when === 'down'),
  ]);
  return [...new Set(subjects.map(({ subject }) => subject))];
}

const getConfirmedSoleCopies = (run: RunState): readonly string[] =>
  getCurrentStep(run)?.nodeState.before?.onlyCopies ?? [];

/** Finds data that would become unavailable or be wiped with the node, unless the user has accepted that. */
export function findLastCopyBlockers(run: RunState, result: StorageReadResult): readonly StorageBlocker[] {
  if ('problem' in result) return [];
  const { node } = result;
  const hazards = getStorageStates(result)
    .flatMap((state) => state.hazards)
    .filter((hazard) => hazard.node === node && hazard.when === 'down' && hazard.status === 'blocked');
  const wiped = (run.action === 'reset' ? listSoleCopiesOnNode(result) : [])
    .filter((subject) => !getConfirmedSoleCopies(run).includes(subject))
    .filter((subject) => !hazards.some((hazard) => hazard.subject === subject))
    .map((subject) => ({
      key: `only-copy/${subject}`,
      extent: 0,
      message: `${node} now has the only copy of ${subject}`,
      remedy: null,
    }));
  return [...filterUnaccepted(run, hazards.map(hazardToBlocker)), ...wiped];
}

const listDamages = (result: StorageReadResult): readonly DataDamage[] =>
  getStorageStates(result).flatMap(({ damages }) => damages);

const emptyBlockerScope: BlockerScope = { hazards: () => false, damages: false, absentNodes: false };

/** Returns the damage that the drain does not explain. A drain degrades data and stops data without another copy. */
function getDamageBeyondDrain(damage: DataDamage, node: string, onlyCopies: readonly string[]): readonly DataDamage[] {
  const { severity, subject, problem, extent = 0, lostCopyNodes = [] } = damage;
  if (severity === 'notice' || onlyCopies.includes(subject)) return [];
  if (severity === 'unavailable' || problem !== undefined) return [damage];
  // Longhorn still lists a failed replica after replacing it, so the losses on other nodes are capped by `extent`.
  const own = lostCopyNodes.filter((candidate) => candidate === node).length;
  const elsewhere = Math.min(lostCopyNodes.length - own, extent === 0 ? 1 : extent - own);
  return elsewhere > 0 ? [{ ...damage, extent: Math.min(extent, elsewhere) }] : [];
}

/** Finds the reasons to keep a drained node up, other than last copies. */
export function findBlockersAfterDrain(run: RunState, result: StorageReadResult): readonly StorageBlocker[] {
  if (run.storage?.isRepair) return [];
  const unread = findBlockersInScope(run, result, emptyBlockerScope);
  if ('problem' in result) return unread;
  const damages = listDamages(result)
    .filter(({ severity }) => severity === 'unavailable' || !isDegradedOnPurpose(run))
    .flatMap((damage) => getDamageBeyondDrain(damage, result.node, getConfirmedSoleCopies(run)));
  return [...unread, ...filterUnaccepted(run, damages.map(damageToBlocker))];
}

/** Finds storage problems after the last node. If machines stay down, only unavailable data counts. */
export function findFinalStorageBlockers(run: RunState, result: StorageReadResult, before: StatusTimesAfterReturn) {
  const unavailable = filterUnaccepted(
    run,
    listDamages(result)
      .filter(({ severity }) => severity === 'unavailable')
      .map(damageToBlocker),
  );
  if (isDownAfterTask(getTaskAt(run.plan, run.at))) {
    return { blockers: unavailable, marks: before };
  }
  const outdated = findOutdatedStatuses('readings' in result ? result.readings : [], before);
  const blockers = findBlockersInScope(run, result, { ...emptyBlockerScope, damages: true, absentNodes: true });
  return {
    blockers: [...blockers, ...outdated.blockers],
    marks: outdated.marks,
  };
}

const listDormantKeys = (damages: readonly DataDamage[]): readonly string[] =>
  damages.flatMap((damage) =>
    damage.dormantKey === undefined
      ? []
      : damageToBlocker({ ...damage, key: damage.dormantKey, severity: 'degraded' }).key,
  );

/** Lists the accepted blockers that have gone or shrunk. Those of an unreadable system are left as they are. */
export function listHealedBlockers(run: RunState, result: StorageReadResult): readonly HealedStorageBlocker[] {
  if ('problem' in result) return [];
  const readings = addMissingStorageSystems(run, result.readings);
  const unread = readings.filter((system) => getStorageReadProblem(system) !== null).map(({ id }) => id);
  const present = listStorageBlockers(readings, { hazards: () => true, damages: true, absentNodes: true });
  const extents = new Map(present.map(({ key, extent }) => [key, extent]));
  const dormant = listDormantKeys(listDamages(result));
  return listAcceptedBlockers(run)
    .filter(({ key }) => !dormant.includes(key))
    .flatMap(({ key, extent }) => {
      const now = extents.get(key) ?? null;
      const isReduced = (now === null || now < extent) && !unread.some((id) => key.startsWith(id));
      return isReduced ? [{ key, extent: now }] : [];
    });
}

/** A blocker that the run is waiting for has not gone just because its check fails now. */
function listUncheckedBlockers(run: RunState, result: StorageReadResult): readonly StorageBlocker[] {
  const keys = listDormantKeys(listDamages(result).filter(({ isUnchecked }) => isUnchecked));
  return filterUnaccepted(run, getAwaitedBlockers(run)).filter(({ key }) => keys.includes(key));
}

/** Runs one round of the storage wait. A status that predates the last node's return also counts as a blocker. */
export function evaluateStorageWait(
  run: RunState,
  result: StorageReadResult,
  before: StatusTimesAfterReturn,
): { readonly awaited: readonly StorageBlocker[]; readonly marks: StatusTimesAfterReturn } {
  const cordoned = run.plan.nodes.flatMap(({ name }, at) =>
    at < run.at && run.nodes[at]?.observation?.cordoned ? name : [],
  );
  const found = findNodeBlockers(run, result);
  const awaited = [
    ...('problem' in result ? found : withUncordonRemedy(found, cordoned)),
    ...listUncheckedBlockers(run, result),
  ];
  if ('problem' in result || !run.storage?.wasNodeDown || run.storage.isRepair) return { awaited, marks: before };
  const { blockers, marks } = findOutdatedStatuses(result.readings, before);
  return {
    awaited: [...awaited, ...filterUnaccepted(run, blockers)],
    marks,
  };
}

/** Returns nothing unless the run is waiting for the storage. */
export const getAwaitedBlockers = (run: RunState): readonly StorageBlocker[] =>
  (isAwaitingStorage(run) && run.storage?.awaited) || [];

/** Each remedy is listed once, because many volumes may share it. */
export const listDistinctRemedies = (blockers: readonly StorageBlocker[]): readonly string[] => [
  ...new Set(blockers.flatMap(({ remedy }) => remedy ?? [])),
];

function downgradeToWarnings(state: StorageState, run: RunState): StorageState {
  const known = listAcceptedBlockers(run);
  const { damages, hazards, liftedBudgets, healingBudgets } = state;
  return {
    ...state,
    damages: damages
      .filter(
        (damage) =>
          damage.severity === 'notice' || isDegradedOnPurpose(run) || isBlockerAccepted(known, damageToBlocker(damage)),
      )
      .map((damage) => ({ ...damage, severity: 'notice' })),
    hazards: hazards
      .filter((hazard) => hazard.status === 'warning' || isBlockerAccepted(known, hazardToBlocker(hazard)))
      .map((hazard) => ({ ...hazard, status: 'warning' })),
    liftedBudgets: [...liftedBudgets, ...healingBudgets, ...hazards.flatMap(({ budget }) => budget ?? [])],
    healingBudgets: [],
    absentNodes: [],
  };
}

/**
 * Hides storage blockers from the check before a node, because the wait and the last read before the start decide on
 * them with newer data. Problems that the user has accepted remain as warnings.
 */
export function withoutStorageBlockers(run: RunState, input: PlanInput): PlanInput {
  if (!isStorageWatched(run)) return input;
  const unread = { ...emptyStorageState, liftedBudgets: run.plan.storage?.budgets ?? [] };
  const downgrade = (reading: StorageReading): StorageReading => ({
    id: reading.id,
    title: reading.title,
    state: 'state' in reading ? downgradeToWarnings(reading.state, run) : unread,
  });
  const { survey } = input;
  const kubernetes = mapLoaded(survey.cluster.kubernetes, (report) =>
    report.storage ? { ...report, storage: report.storage.map(downgrade) } : report,
  );
  return { ...input, survey: { ...survey, cluster: { ...survey.cluster, kubernetes } } };
}
