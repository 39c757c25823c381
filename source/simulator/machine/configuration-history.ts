import type { ConfigureAction } from '../bare/life-cycle-actions.ts';
import type { ApplyAction, ConfigurationAction, RecordedAction } from '../cluster/actions.ts';
import type { SimulatedNode } from '../cluster/scenario.ts';

/** Holds a node's active and on-disk configurations from time `at` on. Null means the scenario's original one. */
export interface NodeConfigurationState {
  readonly at: number;
  readonly active: ApplyAction | null;
  readonly disk: ApplyAction | null;
}

interface RunningTrial {
  readonly ends: number;
  /** This configuration was active before the `try`-mode apply, and may itself have been applied in `try` mode. */
  readonly before: ApplyAction | null;
}

const initialConfigurationState: NodeConfigurationState = { at: 0, active: null, disk: null };

interface ConfigurationHistory {
  readonly configHistory: readonly [NodeConfigurationState, ...NodeConfigurationState[]];
  readonly trial: RunningTrial | null;
}

type ConfigurationEvent = ConfigurationAction | ConfigureAction | { readonly at: number; readonly boots: true };

/** Returns a node's past and future configuration states, oldest first. @param boots - its boot times */
export function listConfigurationStates(
  address: string,
  actions: readonly RecordedAction[],
  boots: readonly number[],
): ConfigurationHistory['configHistory'] {
  const nodeActions = actions.filter((action) => action.node === address);
  if (!nodeActions.some(isConfigurationAction)) return [initialConfigurationState];
  const events: readonly ConfigurationEvent[] = [
    ...nodeActions.filter((action) => isConfigurationAction(action) || 'configured' in action),
    ...boots.map((at) => ({ at, boots: true }) as const),
  ];
  const initial: ConfigurationHistory = { configHistory: [initialConfigurationState], trial: null };
  const history = events
    .toSorted((a, b) => a.at - b.at)
    .reduce((before, event) => applyEvent(revertExpiredTrial(before, event.at), event), initial);
  return revertExpiredTrial(history, Number.POSITIVE_INFINITY).configHistory;
}

const isConfigurationAction = (action: RecordedAction): action is ConfigurationAction =>
  'applied' in action || 'keepsTrial' in action;

function revertExpiredTrial(history: ConfigurationHistory, until: number): ConfigurationHistory {
  const { trial } = history;
  return trial && trial.ends <= until ? appendState(history, trial.ends, { active: trial.before }) : history;
}

function applyEvent(history: ConfigurationHistory, event: ConfigurationEvent): ConfigurationHistory {
  const { at } = event;
  const { active, disk } = getLatestState(history.configHistory);
  if ('boots' in event) return appendState(history, at, { active: disk });
  if ('configured' in event) return appendState(history, at, { active: null, disk: null });
  if ('keepsTrial' in event) return { ...history, trial: null };
  if (event.mode === 'staged') return appendState(history, at, { disk: event });
  if (event.mode === 'no-reboot') return appendState(history, at, { active: event, disk: event });
  const before = event.isFirm && history.trial ? history.trial.before : active;
  const trial = { ends: at + (event.trialMs ?? 0), before };
  return { ...appendState(history, at, { active: event }), trial };
}

function appendState(
  { configHistory }: ConfigurationHistory,
  at: number,
  changes: Partial<NodeConfigurationState>,
): ConfigurationHistory {
  return { configHistory: [...configHistory, { ...getLatestState(configHistory), ...changes, at }], trial: null };
}

const getLatestState = (states: ConfigurationHistory['configHistory']): NodeConfigurationState =>
  states.at(-1) ?? states[0];

export function withActiveConfiguration(node: SimulatedNode, active: ApplyAction | null): SimulatedNode {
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
export const makesNodeUnreachable = ({ applied, node }: ApplyAction): boolean =>
  applied.staticAddresses.length > 0 && !applied.staticAddresses.includes(node);
