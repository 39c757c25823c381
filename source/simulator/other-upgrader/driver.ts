import type { RecordedAction } from '../cluster/actions.ts';
import type { Scenario } from '../cluster/scenario.ts';
import { getWorldAt } from '../cluster/world.ts';
import { appendAction, createActionReader } from '../practice/practice-folder.ts';
import { hourMs, minuteMs, secondMs } from '../units.ts';
import { findOtherUpgrade } from './state.ts';
import { advanceOtherUpgrade } from './steps.ts';

/** Lets the other upgrader act every second, or less often while it is stuck. It does not keep the process alive. */
export function createUpgraderDriver(directory: string, scenario: Scenario) {
  const readActions = createActionReader(directory);
  let timer: NodeJS.Timeout | undefined;
  const stop = (): void => clearTimeout(timer);
  function wake(): void {
    stop();
    const world = getWorldAt(scenario, readActions(), Date.now());
    const actions = advanceOtherUpgrade(world);
    const isStuck = actions?.length === 0 && world.now - (findOtherUpgrade(world)?.at ?? 0) > 2 * minuteMs;
    for (const action of actions ?? []) appendAction(directory, action);
    if (actions) timer = setTimeout(wake, (isStuck ? 10 : 1) * secondMs).unref();
  }
  return { wake, stop };
}

const nightMs = 5 * hourMs;
const nightStepMs = 4 * secondMs;

/**
 * With `morning-after` among its first faults, a cluster with applications begins in the night, and tuppr has finished
 * by now. Its other faults begin now, and nothing else has happened in that night.
 */
export function playNight(given: Scenario): { scenario: Scenario; actions: readonly RecordedAction[] } {
  const faults = given.faults.filter(({ name }) => name === 'morning-after');
  if (faults.length === 0 || !given.applications) return { scenario: given, actions: [] };
  const nodes = given.nodes.map(({ crash, memoryKillAt: _, ...node }) => ({
    ...node,
    bootedAt: crash?.bootedAt ?? node.bootedAt,
  }));
  const scenario = { ...given, nodes, faults, startedAt: given.startedAt - nightMs };
  let actions: readonly RecordedAction[] = [];
  for (let at = scenario.startedAt + nightStepMs; at < given.startedAt; at += nightStepMs) {
    const more = advanceOtherUpgrade(getWorldAt(scenario, actions, at));
    if (!more) break;
    if (more.length > 0) actions = [...actions, ...more];
  }
  const others = given.faults.filter((fault) => !faults.includes(fault));
  return {
    scenario,
    actions: [...actions, ...others.map(({ name, node }) => ({ at: given.startedAt, fault: name, node }))],
  };
}
