import type { Action, ApplyAction, ConfigurationAction } from './actions.ts';
import type { ConfigureAction } from './bare/configure.ts';
import type { SimulatedNode } from './scenario.ts';

/** What a node is configured with from a moment on; null: what its scenario says. */
export interface ConfigurationStanding {
  readonly at: number;
  readonly active: ApplyAction | null;
  readonly disk: ApplyAction | null;
}

interface Trial {
  readonly ends: number;
  /** In use before, be it a trial itself. */
  readonly before: ApplyAction | null;
}

const fromStart: ConfigurationStanding = { at: 0, active: null, disk: null };

interface Course {
  readonly standings: readonly [ConfigurationStanding, ...ConfigurationStanding[]];
  /** The trial whose time is running. */
  readonly trial: Trial | null;
}

type Event = ConfigurationAction | ConfigureAction | { readonly at: number; readonly boots: true };

/**
 * All that a node was and will be configured with, the oldest first.
 *
 * @param boots - when it booted
 */
export function standingsOf(
  address: string,
  actions: readonly Action[],
  boots: readonly number[],
): Course['standings'] {
  const own = actions.filter((action) => action.node === address);
  if (!own.some(isOfConfiguration)) return [fromStart];
  const events: readonly Event[] = [
    ...own.filter((action) => isOfConfiguration(action) || 'configured' in action),
    ...boots.map((at) => ({ at, boots: true }) as const),
  ];
  const begin: Course = { standings: [fromStart], trial: null };
  const course = events
    .toSorted((a, b) => a.at - b.at)
    .reduce((before, event) => after(reverted(before, event.at), event), begin);
  return reverted(course, Number.POSITIVE_INFINITY).standings;
}

const isOfConfiguration = (action: Action): action is ConfigurationAction =>
  'applied' in action || 'keepsTrial' in action;

/** With the end of the trial, if its time is over by then. */
function reverted(course: Course, until: number): Course {
  const { trial } = course;
  return trial && trial.ends <= until ? changed(course, trial.ends, { active: trial.before }) : course;
}

function after(course: Course, event: Event): Course {
  const { at } = event;
  const { active, disk } = latest(course.standings);
  if ('boots' in event) return changed(course, at, { active: disk });
  if ('configured' in event) return changed(course, at, { active: null, disk: null });
  if ('keepsTrial' in event) return { ...course, trial: null };
  if (event.mode === 'staged') return changed(course, at, { disk: event });
  if (event.mode === 'no-reboot') return changed(course, at, { active: event, disk: event });
  const trial = { ends: at + (event.lasts ?? 0), before: active };
  return { ...changed(course, at, { active: event }), trial };
}

function changed({ standings }: Course, at: number, changes: Partial<ConfigurationStanding>): Course {
  return { standings: [...standings, { ...latest(standings), ...changes, at }], trial: null };
}

const latest = (standings: Course['standings']): ConfigurationStanding => standings.at(-1) ?? standings[0];

/** The node as the configuration in use makes it. */
export function configuredWith(node: SimulatedNode, active: ApplyAction | null): SimulatedNode {
  if (active === null) return node;
  const { hostname, kubernetesVersion, sysctls, nodeLabels, components, text } = active.applied;
  const { installImage, virtualAddress } = active.applied;
  return {
    ...node,
    hostname: hostname ?? node.hostname,
    kubernetesVersion,
    sysctls,
    nodeLabels,
    components,
    configuration: text,
    installation: { ...node.installation, installImage, virtualAddress },
  };
}

/** Whether the node cannot be reached with it: each of its addresses is another one. */
export const cutsOff = ({ applied, node }: ApplyAction): boolean =>
  applied.staticAddresses.length > 0 && !applied.staticAddresses.includes(node);
