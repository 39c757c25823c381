import { getLastValue } from '../../domain/loaded.ts';
import { compareMinors, getMinorVersion } from '../../domain/minors.ts';
import { getNodeRole, type NodeRecord } from '../../domain/node.ts';
import { cannotUncordonMessage, isOnlyControlPlane } from '../../domain/power/going-down.ts';
import type { PowerPlan, PowerRequest } from '../../domain/power/types.ts';
import { chooseTalosctl } from '../../domain/preflight/planned-commands.ts';
import type { Finding, PlanSurvey } from '../../domain/preflight/survey.ts';
import type { ClusterState } from '../../state/cluster.ts';
import type { RunView } from '../../state/run/run-view.ts';
import { selectEtcd, selectNodes } from '../../state/selectors.ts';
import type { PowerView } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';

/** Describes what the target nodes and their talosctl support, as far as is known. */
export interface Abilities {
  /** This is the reason why the nodes cannot be drained before a reboot, or null if none is known. */
  readonly drainBlocker: string | null;
  /** This is the reason why the nodes cannot reboot without a clean shutdown, or null if none is known. */
  readonly forceBlocker: string | null;
  /** This is true if any of the nodes may be a control plane, in which case etcd is affected. */
  readonly hasControlPlane: boolean;
}

/** These versions added `reboot --drain` and `reboot --mode force` (docs/dev/talos.md, "Reboot, shutdown, reset"). */
const firstMinor = { drain: '1.13', force: '1.12' } as const;

function isBefore(version: string | null, minor: string): boolean {
  const own = version === null ? null : getMinorVersion(version);
  return own !== null && compareMinors(own, minor) < 0;
}

/** Returns the version of the talosctl that is used for this node, or null if it is unknown. */
function talosctlFor(screen: Screen, node: NodeRecord): string | null {
  const { programs } = screen.upgrade.survey.getState().cluster;
  const version = getLastValue(node.facts.version)?.talosVersion ?? null;
  return getLastValue(chooseTalosctl(version, programs).version);
}

function findDrainBlocker(screen: Screen, nodes: readonly NodeRecord[]): string | null {
  const versions = nodes.map((node) => talosctlFor(screen, node));
  const old = versions.find((version) => isBefore(version, firstMinor.drain));
  if (old != null) return `talosctl ${old} cannot drain before a reboot, ${firstMinor.drain} can`;
  const isUnknown = nodes.every(({ facts: { kubernetes } }) => {
    const isRead = kubernetes.status === 'ok' || kubernetes.status === 'stale';
    return isRead && kubernetes.value === null;
  });
  if (isUnknown && nodes.length > 0) return 'none of the nodes is in Kubernetes';
  const state = screen.cluster();
  const all = { nodes: selectNodes(state.nodes), etcd: selectEtcd(state) };
  return nodes.length === 1 && nodes.every((node) => isOnlyControlPlane(node, all)) ? cannotUncordonMessage : null;
}

function findForceBlocker(screen: Screen, nodes: readonly NodeRecord[]): string | null {
  const { force } = firstMinor;
  const program = nodes.map((node) => talosctlFor(screen, node)).find((one) => isBefore(one, force));
  if (program != null) return `talosctl ${program} does not support it, ${force} does`;
  const system = nodes
    .map(({ facts }) => getLastValue(facts.version)?.talosVersion ?? null)
    .find((one) => isBefore(one, force));
  return system == null ? null : `Talos ${system} does not support it, ${force} does`;
}

function getPowerCapabilities(screen: Screen, addresses: readonly string[]): Abilities {
  const { byId } = screen.cluster().nodes;
  const nodes = addresses.flatMap((address) => byId[address] ?? []);
  return {
    drainBlocker: findDrainBlocker(screen, nodes),
    forceBlocker: findForceBlocker(screen, nodes),
    hasControlPlane: nodes.some((node) => getNodeRole(node) !== 'worker'),
  };
}

export interface PowerNow {
  readonly request: PowerRequest;
  readonly capabilities: Abilities;
  readonly plan: PowerPlan;
}

interface Made {
  readonly from: readonly [ClusterState, PlanSurvey, RunView, PowerView];
  readonly now: PowerNow;
}

const made = new WeakMap<Screen, Made>();

/** Unless the user chose otherwise, a reboot drains if possible. */
function applyDrainDefault({ request, isDrainChosen }: PowerView, { drainBlocker }: Abilities): PowerRequest {
  const { task } = request;
  if (task.kind !== 'reboot' || isDrainChosen) return request;
  return { ...request, task: { ...task, drain: drainBlocker === null } };
}

/** Returns the request with its plan, or null if there is no request. The result is cached until an input changes. */
export function powerNow(screen: Screen): PowerNow | null {
  const { power } = screen.view.getState();
  if (power === null) return null;
  const { survey, run } = screen.upgrade;
  const from: Made['from'] = [screen.cluster(), survey.getState(), run.getState(), power];
  const last = made.get(screen);
  if (last?.from.every((part, index) => part === from[index])) return last.now;
  const abilities = getPowerCapabilities(screen, power.request.addresses);
  const request = applyDrainDefault(power, abilities);
  const now = { request, capabilities: abilities, plan: screen.sources.power.plan(request) };
  made.set(screen, { from, now });
  return now;
}

export function overridden({ checks }: PowerPlan): readonly Finding[] {
  return checks.flatMap(({ findings }) => findings.filter(({ isOverridden }) => isOverridden));
}

/** Returns the node's own findings and the blockers that it shares with other nodes. */
export function findingsAbout({ checks }: PowerPlan, address: string): readonly Finding[] {
  return checks.flatMap(({ findings }) =>
    findings.filter((one) => one.address === address || (one.status === 'blocked' && one.concerns.includes(address))),
  );
}
