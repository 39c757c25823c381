import { hasNameOrAddress } from '../../domain/cluster/nodes/node-facts.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import type { Engine } from '../../program/engine.ts';
import { startEngine } from '../../program/engine.ts';
import { clusterReadTimeoutMs } from '../../program/whole-cluster.ts';
import type { Needs } from '../../state/needs.ts';
import { everything, isNodeNeeded } from '../../state/needs.ts';
import { waitForAllNodesRead } from '../../state/preflight/all-nodes-read.ts';
import { selectNodes } from '../../state/selectors.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import type { ChangeRequest, RequestedChange } from './command.ts';
import type { FixName } from './fixes.ts';

const planFacts = everything.facts.filter((fact) => fact !== 'cpu' && fact !== 'memory');

const forOneNode = { workers: 'none', controlPlanes: 'responding' } as const;
/** The plan says which other nodes can take pods. */
const forMovingPods = { workers: 'responding', controlPlanes: 'responding' } as const;
const forEtcd = { facts: planFacts, workers: 'none' } as const;

/** Any other change needs everything, and waits for every silent node. */
const needsByChange: Readonly<Partial<Record<RequestedChange['kind'] | FixName, Partial<Needs>>>> = {
  restart: { ...forOneNode, facts: ['machineStatus', 'services', 'version'] },
  uncordon: { ...forOneNode, facts: ['machineStatus', 'kubernetes'] },
  cordon: { ...forMovingPods, facts: ['machineStatus', 'kubernetes'] },
  drain: { ...forMovingPods, facts: planFacts },
  'in-service': { ...forOneNode, facts: planFacts },
  defrag: forEtcd,
  disarm: forEtcd,
};

function getNeeds({ change, node }: ChangeRequest): Needs {
  const own = needsByChange[change.kind === 'fix' ? change.name : change.kind];
  return own ? { ...everything, ...own, named: [node] } : everything;
}

/** Starts the engine, and reads what the change needs. `isJustRead` is false if that has timed out. */
export async function readForChange(
  setup: ClusterSetup & { readonly isScripted: boolean },
  request: ChangeRequest,
  shutdown: Shutdown,
  needs = getNeeds(request),
): Promise<{ readonly engine: Engine; readonly isJustRead: boolean }> {
  const keepUpdated = !request.dryRun || needs === everything;
  const engine = startEngine({ ...setup, needs, keepUpdated });
  shutdown.stopOnExit(engine);
  const isJustRead = await waitForAllNodesRead(engine, clusterReadTimeoutMs);
  const nodes = selectNodes(engine.store.getState().nodes);
  const isFound = nodes.some((node) => hasNameOrAddress(node, request.node));
  if (isFound || nodes.every((node) => isNodeNeeded(needs, node))) return { engine, isJustRead };
  // A worker may have a name that only it knows.
  await engine.stop();
  return readForChange(setup, request, shutdown, { ...needs, workers: 'responding' });
}
