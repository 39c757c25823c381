import type { PowerDownAction, PowerDownKind } from '../bare/life-cycle-actions.ts';
import type { FaultAction, RebootAction, RecordedAction } from '../cluster/actions.ts';
import type { Fault, FaultName } from '../cluster/fault-catalogue.ts';
import { resolveFault } from '../cluster/faults.ts';
import type { Scenario } from '../cluster/scenario.ts';

/** The faults are named after the stage that Talos reports while a machine goes down. */
const stageFaultByOperation: Readonly<Record<PowerDownKind, FaultName>> = {
  reboot: 'rebooting',
  shutdown: 'shutting-down',
  reset: 'resetting',
};

const powerDownFaults = Object.values(stageFaultByOperation);

const createSetFaultAction = (at: number, fault: FaultName, node: string): FaultAction => ({ at, fault, node });
const createClearFaultAction = (at: number, name: FaultName, node: string): FaultAction => ({ at, clear: name, node });

/** Returns the fault actions of a power-down that either leaves the machine off or hangs forever. */
export function expandPowerDown({ at, node, descent, off }: PowerDownAction): readonly FaultAction[] {
  const start = createSetFaultAction(at, stageFaultByOperation[descent], node);
  if (off === null) return [start];
  return [start, createSetFaultAction(at + off, 'powered-off', node), ...buildStageClearActions(at + off, node)];
}

function buildStageClearActions(at: number, node: string): readonly FaultAction[] {
  return [...powerDownFaults, 'booting' as const].map((name) => createClearFaultAction(at, name, node));
}

/**
 * Returns the fault actions of a reboot. As recorded, a rebooting machine refuses connections, whereas a dead one has
 * no route.
 */
export function expandReboot(action: RebootAction): readonly FaultAction[] {
  const { at, node, reboot, descent = 'reboot' } = action;
  const [away, booting, running] = [action.away, action.booting, action.running].map((after) => at + after) as [
    number,
    number,
    number,
  ];
  const stage = stageFaultByOperation[descent];
  // A machine may have hung in an earlier power-down, so the other stages are cleared.
  const start = [
    ...powerDownFaults.filter((fault) => fault !== stage).map((fault) => createClearFaultAction(at, fault, node)),
    createSetFaultAction(at, stage, node),
    createClearFaultAction(away, 'reboot-hangs', node),
  ];
  if (reboot === 'never') {
    return [
      ...start,
      createSetFaultAction(away, 'node-down', node),
      createSetFaultAction(booting, 'booting', node),
      createClearFaultAction(booting, stage, node),
    ];
  }
  if (reboot === 'maintenance' || reboot === 'stuck') {
    return [
      ...start,
      createSetFaultAction(away, 'node-refused', node),
      createClearFaultAction(booting, 'node-refused', node),
      createSetFaultAction(booting, reboot === 'stuck' ? 'booting' : 'maintenance', node),
      createClearFaultAction(booting, stage, node),
    ];
  }
  return [
    ...start,
    createSetFaultAction(away, 'node-refused', node),
    createClearFaultAction(booting, 'node-refused', node),
    createSetFaultAction(booting, 'booting', node),
    // The reboot restarts a failed kubelet.
    createClearFaultAction(booting, 'service-failed', node),
    createClearFaultAction(booting, 'not-ready', node),
    ...(reboot === 'not ready'
      ? [createSetFaultAction(running, 'service-failed', node), createSetFaultAction(running, 'not-ready', node)]
      : []),
    ...(reboot === 'etcd lost' ? [createSetFaultAction(booting, 'etcd-lost', node)] : []),
    createClearFaultAction(running, 'booting', node),
    createClearFaultAction(running, stage, node),
  ];
}

/** The time from power-on or configuration to a running node, before scaling by `pace`. */
const bootDurationMs = 12_000;

/** Each of these faults keeps a machine from running. The machine boots once none of them is active. */
const bootBlockingFaults: readonly FaultName[] = ['powered-off', 'maintenance'];

/**
 * Adds the boots of machines that are switched on or receive a configuration, and sorts by time.
 * @param recorded - the actions that show which cordons a boot removes.
 */
export function withBootEvents<Entry extends { readonly at: number }>(
  scenario: Scenario,
  sorted: readonly (Entry | FaultAction)[],
  recorded: readonly RecordedAction[],
): readonly (Entry | FaultAction)[] {
  const down = new Map<string, ReadonlySet<FaultName>>();
  const markDown = ({ name, node }: Fault) => {
    const address = bootBlockingFaults.includes(name) ? resolveFaultAddress(scenario, { name, node }) : null;
    if (address !== null) down.set(address, new Set([...(down.get(address) ?? []), name]));
  };
  for (const fault of scenario.faults) markDown(fault);
  if (down.size === 0 && !sorted.some((action) => 'fault' in action && bootBlockingFaults.includes(action.fault)))
    return sorted;
  const lastBoot = new Map<string, number>();
  const result = sorted.flatMap((action): readonly (Entry | FaultAction)[] => {
    if ('fault' in action) markDown({ name: action.fault, node: action.node });
    if (!('clear' in action)) return [action];
    const boots = clearBootBlockers(scenario, action, down).flatMap((address) => {
      const since = lastBoot.get(address) ?? 0;
      lastBoot.set(address, action.at);
      const isOwnCordon = isSelfCordoned(recorded, address, since, action.at);
      const up = action.at + Math.round(bootDurationMs * scenario.pace);
      const uncordons = isOwnCordon ? [createClearFaultAction(up, 'cordoned', address)] : [];
      return [
        ...buildStageClearActions(action.at, address),
        createSetFaultAction(action.at, 'booting', address),
        createClearFaultAction(up, 'booting', address),
        ...uncordons,
      ];
    });
    return [action, ...boots];
  });
  return result.toSorted((a, b) => a.at - b.at);
}

/** Returns whether Talos cordoned the machine in this interval and nobody uncordoned it afterwards. */
function isSelfCordoned(recorded: readonly RecordedAction[], node: string, since: number, until: number): boolean {
  const nodeActions = recorded.filter((action) => action.node === node && action.at >= since && action.at <= until);
  const marked = nodeActions.findLast((action) => 'ownCordon' in action);
  const ended = nodeActions.findLast((action) => 'clear' in action && action.clear === 'cordoned');
  return marked !== undefined && !(ended && ended.at >= marked.at);
}

/** Removes the cleared faults from `down`, and returns the addresses of the machines that can now boot. */
function clearBootBlockers(
  scenario: Scenario,
  action: FaultAction & { readonly clear: FaultName | 'all' },
  down: Map<string, ReadonlySet<FaultName>>,
): readonly string[] {
  const targetAddress =
    action.node === null ? null : resolveFaultAddress(scenario, { name: 'powered-off', node: action.node });
  return [...down].flatMap(([address, names]) => {
    if (targetAddress !== null && targetAddress !== address) return [];
    const left = [...names].filter((name) => action.clear !== 'all' && name !== action.clear);
    if (left.length === names.size) return [];
    if (left.length > 0) down.set(address, new Set(left));
    else down.delete(address);
    return left.length === 0 ? [address] : [];
  });
}

function resolveFaultAddress(scenario: Scenario, fault: Fault): string | null {
  const resolved = resolveFault(scenario, fault);
  return 'problem' in resolved ? null : resolved.node;
}
