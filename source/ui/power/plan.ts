import { getLastValue } from '../../domain/base/loaded.ts';
import { getNodeRole, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import { isEtcdApart } from '../../domain/power/node-wipe.ts';
import type { PowerPlan, PowerRequest } from '../../domain/power/types.ts';
import { chooseTalosctl, isOnlyNode, onlyNodeMessage } from '../../domain/preflight/planned-commands.ts';
import { compareMinors, getMinorVersion } from '../../domain/talos/minor-versions.ts';
import { firstMinorWith } from '../../domain/talos/talos-features.ts';
import { selectEtcd, selectNodes } from '../../state/selectors.ts';
import { createResultCache } from '../core/cache.ts';
import type { PowerViewState } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';

/** Describes what the target nodes and their talosctl support, as far as is known. */
export interface PowerCapabilities {
  /** The reason why the nodes cannot be drained before a reboot, or null if none is known. */
  readonly drainBlocker: string | null;
  /** The reason why the nodes cannot reboot without a clean shutdown, or null if none is known. */
  readonly forceBlocker: string | null;
  /** True if any of the nodes may be a control plane, in which case etcd is affected. */
  readonly hasControlPlane: boolean;
  /** True if each of those keeps etcd on a partition of its own, so that EPHEMERAL does not hold it. */
  readonly isEtcdApart?: boolean;
}

function isOlderThanMinor(version: string | null, minor: string): boolean {
  const own = version === null ? null : getMinorVersion(version);
  return own !== null && compareMinors(own, minor) < 0;
}

function getTalosctlVersion(screen: Screen, node: NodeRecord): string | null {
  const { programs } = screen.upgrade.survey.getState().cluster;
  const version = getTalosVersion(node);
  return getLastValue(chooseTalosctl(version, programs).version);
}

function findDrainBlocker(screen: Screen, nodes: readonly NodeRecord[]): string | null {
  const isUnknown = nodes.every(({ facts: { kubernetes } }) => {
    const isRead = kubernetes.status === 'ok' || kubernetes.status === 'stale';
    return isRead && kubernetes.value === null;
  });
  if (isUnknown && nodes.length > 0) return 'none of the nodes is in Kubernetes';
  const state = screen.cluster();
  const all = { nodes: selectNodes(state.nodes), etcd: selectEtcd(state), survey: screen.upgrade.survey.getState() };
  return nodes.some((node) => isOnlyNode(all, node)) ? onlyNodeMessage : null;
}

function findForceBlocker(screen: Screen, nodes: readonly NodeRecord[]): string | null {
  const force = firstMinorWith.forcedReboot;
  const program = nodes
    .map((node) => getTalosctlVersion(screen, node))
    .find((version) => isOlderThanMinor(version, force));
  if (program != null) return `talosctl ${program} does not support it, ${force} does`;
  const system = nodes.map(getTalosVersion).find((version) => isOlderThanMinor(version, force));
  return system == null ? null : `Talos ${system} does not support it, ${force} does`;
}

function getPowerCapabilities(screen: Screen, addresses: readonly string[]): PowerCapabilities {
  const { byId } = screen.cluster().nodes;
  const nodes = addresses.flatMap((address) => byId[address] ?? []);
  const controlPlanes = nodes.filter((node) => getNodeRole(node) !== 'worker');
  return {
    drainBlocker: findDrainBlocker(screen, nodes),
    forceBlocker: findForceBlocker(screen, nodes),
    hasControlPlane: controlPlanes.length > 0,
    isEtcdApart: controlPlanes.every(({ address }) => isEtcdApart(screen.upgrade.survey.getState(), address)),
  };
}

export interface PowerPageData {
  readonly request: PowerRequest;
  readonly capabilities: PowerCapabilities;
  readonly plan: PowerPlan;
}

const cachePageData = createResultCache<PowerPageData>();

/** A reboot drains the node first if that is possible, unless the user has set the drain option. */
function applyDrainDefault(
  { request, isDrainChosen }: PowerViewState,
  { drainBlocker }: PowerCapabilities,
): PowerRequest {
  const { task } = request;
  if (task.kind !== 'reboot' || isDrainChosen) return request;
  return { ...request, task: { ...task, drain: drainBlocker === null } };
}

/** Returns the request with its plan, or null if there is no request. The result is cached until an input changes. */
export function getPowerPageData(screen: Screen): PowerPageData | null {
  const { power } = screen.view.getState();
  if (power === null) return null;
  const { survey, run } = screen.upgrade;
  return cachePageData(screen, [screen.cluster(), survey.getState(), run.getState(), power], () => {
    const capabilities = getPowerCapabilities(screen, power.request.addresses);
    const request = applyDrainDefault(power, capabilities);
    return { request, capabilities, plan: screen.sources.power.plan(request) };
  });
}
