import type { Action, ApplyAction, ConfigurationAction } from './actions.ts';
import type { ConfigureAction } from './bare/configure.ts';
import type { SimulatedNode } from './scenario.ts';

/** Holds a node's configurations from `at` on. A null value means the configuration of its scenario. */
export interface NodeConfigurationState {
  readonly at: number;
  readonly active: ApplyAction | null;
  readonly disk: ApplyAction | null;
}

interface Trial {
  readonly ends: number;
  /** This configuration was active before the trial, and may itself have been a trial. */
  readonly before: ApplyAction | null;
}

const fromStart: NodeConfigurationState = { at: 0, active: null, disk: null };

interface ConfigurationHistory {
  readonly configHistory: readonly [NodeConfigurationState, ...NodeConfigurationState[]];
  /** This is the trial that is waiting to be reverted, if any. */
  readonly trial: Trial | null;
}

type Event = ConfigurationAction | ConfigureAction | { readonly at: number; readonly boots: true };

/** Returns a node's past and future configuration states, oldest first. @param boots - its boot times */
export function listConfigurationStates(
  address: string,
  actions: readonly Action[],
  boots: readonly number[],
): ConfigurationHistory['configHistory'] {
  const own = actions.filter((action) => action.node === address);
  if (!own.some(isOfConfiguration)) return [fromStart];
  const events: readonly Event[] = [
    ...own.filter((action) => isOfConfiguration(action) || 'configured' in action),
    ...boots.map((at) => ({ at, boots: true }) as const),
  ];
  const begin: ConfigurationHistory = { configHistory: [fromStart], trial: null };
  const history = events
    .toSorted((a, b) => a.at - b.at)
    .reduce((before, event) => after(reverted(before, event.at), event), begin);
  return reverted(history, Number.POSITIVE_INFINITY).configHistory;
}

const isOfConfiguration = (action: Action): action is ConfigurationAction =>
  'applied' in action || 'keepsTrial' in action;

function reverted(history: ConfigurationHistory, until: number): ConfigurationHistory {
  const { trial } = history;
  return trial && trial.ends <= until ? changed(history, trial.ends, { active: trial.before }) : history;
}

function after(history: ConfigurationHistory, event: Event): ConfigurationHistory {
  const { at } = event;
  const { active, disk } = latest(history.configHistory);
  if ('boots' in event) return changed(history, at, { active: disk });
  if ('configured' in event) return changed(history, at, { active: null, disk: null });
  if ('keepsTrial' in event) return { ...history, trial: null };
  if (event.mode === 'staged') return changed(history, at, { disk: event });
  if (event.mode === 'no-reboot') return changed(history, at, { active: event, disk: event });
  const trial = { ends: at + (event.lasts ?? 0), before: active };
  return { ...changed(history, at, { active: event }), trial };
}

function changed(
  { configHistory: standings }: ConfigurationHistory,
  at: number,
  changes: Partial<NodeConfigurationState>,
): ConfigurationHistory {
  return { configHistory: [...standings, { ...latest(standings), ...changes, at }], trial: null };
}

const latest = (standings: ConfigurationHistory['configHistory']): NodeConfigurationState =>
  standings.at(-1) ?? standings[0];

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

/** Returns true if the configuration has static addresses and none of them is the node's current one. */
export const cutsOff = ({ applied, node }: ApplyAction): boolean =>
  applied.staticAddresses.length > 0 && !applied.staticAddresses.includes(node);
