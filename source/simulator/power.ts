import type { Action, FaultAction, RebootAction } from './actions.ts';
import type { Descent, DescentAction } from './bare/configure.ts';
import type { Fault, FaultName } from './fault-catalogue.ts';
import { resolveFault } from './faults.ts';
import type { Scenario } from './scenario.ts';

/** The faults are named after the stage that Talos reports while a machine goes down. */
const stageFaultByOperation: Readonly<Record<Descent, FaultName>> = {
  reboot: 'rebooting',
  shutdown: 'shutting-down',
  reset: 'resetting',
};

const stages = Object.values(stageFaultByOperation);

const set = (at: number, fault: FaultName, node: string): FaultAction => ({ at, fault, node });
const clear = (at: number, name: FaultName, node: string): FaultAction => ({ at, clear: name, node });

/** Returns the fault actions of a power-down that either leaves the machine off or hangs forever. */
export function expandPowerDown({ at, node, descent, off }: DescentAction): readonly FaultAction[] {
  const begins = set(at, stageFaultByOperation[descent], node);
  if (off === null) return [begins];
  return [begins, set(at + off, 'powered-off', node), ...endOfStages(at + off, node)];
}

function endOfStages(at: number, node: string): readonly FaultAction[] {
  return [...stages, 'booting' as const].map((name) => clear(at, name, node));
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
  const begins = [...stages.filter((one) => one !== stage).map((one) => clear(at, one, node)), set(at, stage, node)];
  if (reboot === 'never') {
    return [...begins, set(away, 'node-down', node), set(booting, 'booting', node), clear(booting, stage, node)];
  }
  if (reboot === 'maintenance') {
    return [
      ...begins,
      set(away, 'node-refused', node),
      clear(booting, 'node-refused', node),
      set(booting, 'maintenance', node),
      clear(booting, stage, node),
    ];
  }
  return [
    ...begins,
    set(away, 'node-refused', node),
    clear(booting, 'node-refused', node),
    set(booting, 'booting', node),
    // The reboot restarts a failed kubelet.
    clear(booting, 'service-failed', node),
    clear(booting, 'not-ready', node),
    ...(reboot === 'not ready' ? [set(running, 'service-failed', node), set(running, 'not-ready', node)] : []),
    ...(reboot === 'etcd lost' ? [set(booting, 'etcd-lost', node)] : []),
    clear(running, 'booting', node),
    clear(running, stage, node),
  ];
}

/** This is the time from power-on or configuration to a running node, before scaling by `pace`. */
const bootTakes = 12_000;

/** Each of these faults keeps a machine from running. The machine boots when the last one is cleared. */
const dead: readonly FaultName[] = ['powered-off', 'maintenance'];

/**
 * Adds the boots of machines that are switched on or receive a configuration, and sorts by time.
 * @param recorded - the actions that show which cordons a boot removes.
 */
export function withBoots<Entry extends { readonly at: number }>(
  scenario: Scenario,
  sorted: readonly (Entry | FaultAction)[],
  recorded: readonly Action[],
): readonly (Entry | FaultAction)[] {
  const down = new Map<string, ReadonlySet<FaultName>>();
  const goesDown = ({ name, node }: Fault) => {
    const address = dead.includes(name) ? resolveFaultAddress(scenario, { name, node }) : null;
    if (address !== null) down.set(address, new Set([...(down.get(address) ?? []), name]));
  };
  for (const fault of scenario.faults) goesDown(fault);
  if (down.size === 0 && !sorted.some((action) => 'fault' in action && dead.includes(action.fault))) return sorted;
  const lastBoot = new Map<string, number>();
  const result = sorted.flatMap((action): readonly (Entry | FaultAction)[] => {
    if ('fault' in action) goesDown({ name: action.fault, node: action.node });
    if (!('clear' in action)) return [action];
    const boots = cleared(scenario, action, down).flatMap((address) => {
      const since = lastBoot.get(address) ?? 0;
      lastBoot.set(address, action.at);
      const isOwnCordon = cordonedItself(recorded, address, since, action.at);
      const up = action.at + Math.round(bootTakes * scenario.pace);
      const uncordons = isOwnCordon ? [clear(up, 'cordoned', address)] : [];
      return [
        ...endOfStages(action.at, address),
        set(action.at, 'booting', address),
        clear(up, 'booting', address),
        ...uncordons,
      ];
    });
    return [action, ...boots];
  });
  return result.toSorted((a, b) => a.at - b.at);
}

/** Returns whether Talos cordoned the machine in this interval and nobody uncordoned it afterwards. */
function cordonedItself(recorded: readonly Action[], node: string, since: number, until: number): boolean {
  const ofNode = recorded.filter((one) => one.node === node && one.at >= since && one.at <= until);
  const marked = ofNode.findLast((one) => 'ownCordon' in one);
  const ended = ofNode.findLast((one) => 'clear' in one && one.clear === 'cordoned');
  return marked !== undefined && !(ended && ended.at >= marked.at);
}

/** Removes the cleared faults from `down`, and returns the addresses of the machines that can now boot. */
function cleared(
  scenario: Scenario,
  action: FaultAction & { readonly clear: FaultName | 'all' },
  down: Map<string, ReadonlySet<FaultName>>,
): readonly string[] {
  const wanted =
    action.node === null ? null : resolveFaultAddress(scenario, { name: 'powered-off', node: action.node });
  return [...down].flatMap(([address, names]) => {
    if (wanted !== null && wanted !== address) return [];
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
