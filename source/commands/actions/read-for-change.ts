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

const drainFacts = everything.facts.filter((fact) => fact !== 'cpu' && fact !== 'memory');

/** Any other change takes a machine down or repairs etcd, so it needs everything, and waits for a silent node. */
const needsByKind: Readonly<Partial<Record<RequestedChange['kind'], Pick<Needs, 'facts' | 'workers'>>>> = {
  restart: { facts: ['machineStatus', 'services', 'version'], workers: 'none' },
  uncordon: { facts: ['machineStatus', 'kubernetes'], workers: 'none' },
  // The plan warns if no other node can take pods.
  cordon: { facts: ['machineStatus', 'kubernetes'], workers: 'responding' },
  drain: { facts: drainFacts, workers: 'responding' },
};

function getNeeds({ change, node }: ChangeRequest): Needs {
  const own = needsByKind[change.kind];
  return own ? { ...everything, ...own, controlPlanes: 'responding', named: [node] } : everything;
}

/** Starts the engine, and reads what the change needs. `isJustRead` is false if that has timed out. */
export async function readForChange(
  setup: ClusterSetup & { readonly isScripted: boolean },
  request: ChangeRequest,
  shutdown: Shutdown,
  needs = getNeeds(request),
): Promise<{ readonly engine: Engine; readonly isJustRead: boolean }> {
  const keepUpdated = !(request.dryRun && request.change.kind in needsByKind);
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
