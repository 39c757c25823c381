import type { ConfigureAction, LifeCycleAction } from '../bare/life-cycle-actions.ts';
import { applyActionToMembers, getInitialMemberships } from '../etcd/etcd-membership.ts';
import {
  listConfigurationStates,
  makesNodeUnreachable,
  type NodeConfigurationState,
} from '../machine/configuration-history.ts';
import { listKubeletFaultActions } from '../machine/service-actions.ts';
import { expandPowerDown, expandReboot, withBootEvents } from '../power/power.ts';
import {
  type ApplyAction,
  type FaultAction,
  type FaultPeriod,
  type ForfeitLeaderAction,
  isFaultAction,
  type RecordedAction,
  type TimeInterval,
} from './actions.ts';
import type { ActiveFault, FaultName } from './fault-catalogue.ts';
import { isFaultActive, resolveFault } from './faults.ts';
import { findScenarioNode, type Scenario } from './scenario.ts';

function getFaultsCausedByConfig(active: ApplyAction | null): readonly FaultName[] {
  if (active === null) return [];
  return [
    ...(makesNodeUnreachable(active) ? (['node-down'] as const) : []),
    ...(active.breaksKubelet ? (['service-failed', 'not-ready'] as const) : []),
  ];
}

/** Sets and clears faults as the node's configuration changes. Lasting faults are set again, as a boot may clear them. */
function listConfigFaultActions(node: string, configStates: readonly NodeConfigurationState[]): readonly FaultAction[] {
  return configStates.flatMap(({ at, active }, index) => {
    const now = getFaultsCausedByConfig(active);
    const before = getFaultsCausedByConfig(configStates[index - 1]?.active ?? null);
    return [
      ...before.filter((name) => !now.includes(name)).map((clear) => ({ at, clear, node })),
      ...now.map((fault) => ({ at, fault, node })),
    ];
  });
}

/** Each phase of the `rebooting` fault starts this long after the fault is set. */
export const rebootPhaseOffsetsMs = { away: 3000, booting: 20_000, running: 32_000 } as const;

/** The periods change only with a new action, whereas the time changes with every call. */
const wholeHistories = new WeakMap<
  readonly RecordedAction[],
  { scenario: Scenario; periods: readonly FaultPeriod[] }
>();

/** Returns the periods between fault changes up to `now`, oldest first. The last period is the current one. */
export function buildFaultHistory(
  scenario: Scenario,
  actions: readonly RecordedAction[],
  now: number,
): readonly FaultPeriod[] {
  const known = wholeHistories.get(actions);
  const periods = known?.scenario === scenario ? known.periods : buildWholeHistory(scenario, actions);
  wholeHistories.set(actions, { scenario, periods });
  return periods.filter(({ at }, index) => index === 0 || at <= now);
}

function buildWholeHistory(scenario: Scenario, actions: readonly RecordedAction[]): readonly FaultPeriod[] {
  const initial = scenario.faults.flatMap((fault) => {
    const resolved = resolveFault(scenario, fault);
    return 'problem' in resolved ? [] : [resolved];
  });
  const first: FaultPeriod = { at: scenario.startedAt, faults: initial, members: getInitialMemberships(scenario) };
  const result: FaultPeriod[] = [first];
  for (const action of buildEventTimeline(scenario, actions)) {
    const before = result.at(-1) ?? first;
    const { at } = action;
    const faults = isFaultAction(action) ? applyFaultAction(before.faults, action, scenario) : before.faults;
    const members = applyActionToMembers(before.members, action, faults, scenario);
    result.push({ at, faults, members, ...('forfeit' in action && { forfeit: action.node }) });
  }
  return result;
}

type TimelineEvent = FaultAction | ForfeitLeaderAction | LifeCycleAction;

/** Returns the actions and their scheduled consequences, which may be in the future, sorted by time. */
export function buildEventTimeline(scenario: Scenario, recorded: readonly RecordedAction[]): readonly TimelineEvent[] {
  const { startedAt, faults } = scenario;
  const fromStart = faults.flatMap(({ name, node }) =>
    expandRebootingFault(scenario, { at: startedAt, fault: name, node }),
  );
  const added = recorded.flatMap((action): readonly TimelineEvent[] => {
    if (isFaultAction(action)) return [action, ...expandRebootingFault(scenario, action)];
    if ('reboot' in action) return expandReboot(action);
    if ('descent' in action) return expandPowerDown(action);
    if ('service' in action) return listKubeletFaultActions(action);
    if ('configured' in action) return listFirstBootEvents(action, scenario);
    if ('bootstrapped' in action) return [action, { ...action, at: action.at + etcdJoinDelayMs * scenario.pace }];
    return isOneOffAction(action) ? [action] : [];
  });
  const sorted = [...fromStart, ...added].toSorted((a, b) => a.at - b.at);
  return withConfigEffects(scenario, withBootEvents(scenario, sorted, recorded), recorded);
}

/** Adds the faults that applied configurations cause on their nodes. */
function withConfigEffects(
  scenario: Scenario,
  sorted: readonly TimelineEvent[],
  recorded: readonly RecordedAction[],
): readonly TimelineEvent[] {
  const addresses = new Set(recorded.flatMap((action) => ('applied' in action ? [action.node] : [])));
  if (addresses.size === 0) return sorted;
  const boots = sorted.flatMap((action) => {
    const isBoot = 'fault' in action && action.fault === 'booting';
    const booted = isBoot ? resolveFault(scenario, { name: 'booting', node: action.node }) : null;
    return booted && 'node' in booted ? [{ at: action.at, address: booted.node }] : [];
  });
  const effects = [...addresses].flatMap((address) => {
    const own = boots.filter((boot) => boot.address === address).map(({ at }) => at);
    return listConfigFaultActions(address, listConfigurationStates(address, recorded, own));
  });
  return [...sorted, ...effects].toSorted((a, b) => a.at - b.at);
}

/** The other members can join etcd this long after it is bootstrapped. */
const etcdJoinDelayMs = 4000;

/** Returns the events of a machine's first boot from disk, if the configuration installed Talos. */
function listFirstBootEvents(
  { at, node, disk, away, booting, running }: ConfigureAction,
  { bare }: Scenario,
): readonly TimelineEvent[] {
  if (disk === null || away === null) return [];
  return [
    { at: at + booting, clear: 'maintenance', node },
    { at: at + booting, fault: 'booting', node },
    // A new machine has no etcd data yet.
    ...(bare ? [{ at: at + booting, wiped: ['EPHEMERAL'], node }] : []),
    { at: at + running, clear: 'booting', node },
  ];
}

const oneOffActionKeys = ['forfeit', 'ownCordon', 'wiped', 'removedMember', 'nodeDeleted'] as const;

function isOneOffAction(action: RecordedAction): action is ForfeitLeaderAction | LifeCycleAction {
  return oneOffActionKeys.some((key) => key in action);
}

/** Returns the later phases of a `rebooting` fault, or nothing for any other action. */
function expandRebootingFault(scenario: Scenario, action: FaultAction): readonly FaultAction[] {
  if ('clear' in action || action.fault !== 'rebooting') return [];
  const resolved = resolveFault(scenario, { name: action.fault, node: action.node });
  if ('problem' in resolved) return [];
  const { node } = resolved;
  const { at } = action;
  return [
    { at: at + rebootPhaseOffsetsMs.away, fault: 'node-down', node },
    { at: at + rebootPhaseOffsetsMs.booting, clear: 'node-down', node },
    { at: at + rebootPhaseOffsetsMs.booting, fault: 'booting', node },
    { at: at + rebootPhaseOffsetsMs.running, clear: 'booting', node },
    { at: at + rebootPhaseOffsetsMs.running, clear: 'rebooting', node },
  ];
}

function applyFaultAction(
  before: readonly ActiveFault[],
  action: FaultAction,
  scenario: Scenario,
): readonly ActiveFault[] {
  if ('clear' in action) {
    const address = action.node === null ? null : (findScenarioNode(scenario, action.node)?.address ?? action.node);
    return before.filter(
      (fault) =>
        (action.clear !== 'all' && fault.name !== action.clear) || (address !== null && fault.node !== address),
    );
  }
  const added = resolveFault(scenario, { name: action.fault, node: action.node });
  if ('problem' in added || before.some((fault) => isSameFault(fault, added))) return before;
  return [...before, added];
}

const isSameFault = (a: ActiveFault, b: ActiveFault) => a.name === b.name && a.node === b.node;

/** Returns the intervals in which the fault was active on the node, oldest first. */
export function findFaultIntervals(
  history: readonly FaultPeriod[],
  name: FaultName,
  address: string,
): readonly TimeInterval[] {
  const result: TimeInterval[] = [];
  let from: number | null = null;
  for (const { at, faults } of history) {
    const now = isFaultActive(faults, name, address);
    if (now && from === null) from = at;
    if (!now && from !== null) {
      result.push({ from, to: at });
      from = null;
    }
  }
  return from === null ? result : [...result, { from, to: Number.POSITIVE_INFINITY }];
}

export function subtractIntervals(
  all: readonly TimeInterval[],
  others: readonly TimeInterval[],
): readonly TimeInterval[] {
  return others.reduce<readonly TimeInterval[]>(
    (rest, { from, to }) =>
      rest.flatMap((interval) =>
        [
          { from: interval.from, to: Math.min(interval.to, from) },
          { from: Math.max(interval.from, to), to: interval.to },
        ].filter((part) => part.from < part.to),
      ),
    all,
  );
}
