import type { HostedWorkload } from '../domain/cluster/nodes/hosted.ts';
import { estimateDrainCost } from '../domain/forecast/drain-cost.ts';
import { type ForecastRequest, forecastInterruptions, type Interruption } from '../domain/forecast/interruptions.ts';
import { createNamer, groupInterruptions, isBriefInterruption } from '../domain/forecast/text.ts';
import { nameHostedWorkload } from '../domain/preflight/hosted.ts';
import type { NodePlan } from '../domain/preflight/plan.ts';

export interface AppOutage {
  readonly name: string;
  readonly kind: 'lost' | 'down' | 'maybe';
  readonly reason: string | null;
}

/** What one node's turn does to the apps. */
export interface NodeCost {
  readonly name: string;
  /** The worst first, or null if the node's pods are unknown or it got no forecast. */
  readonly down: readonly AppOutage[] | null;
  readonly restarts: readonly string[];
}

/** A plan is drawn many times, and has a forecast for each node. */
const forecastsByRequest = new WeakMap<ForecastRequest, readonly Interruption[] | null>();

function getForecast(request: ForecastRequest | undefined): readonly Interruption[] | null {
  if (!request) return null;
  return forecastsByRequest.getOrInsertComputed(request, () => forecastInterruptions(request));
}

/** The time of a forecast grows with the pods of the whole cluster. This allows e.g. 50 nodes with 5,000 pods. */
const maxNodesTimesPods = 250_000;
const pointsByRequest = new WeakMap<ForecastRequest, number>();

function getPoints(request: ForecastRequest): number {
  return pointsByRequest.getOrInsertComputed(request, () => estimateDrainCost(request.placement, request.node).points);
}

/** In a very large cluster, only the nodes whose drain seems to cost most get a forecast. */
function pickAffordable(requests: readonly ForecastRequest[]): ReadonlySet<ForecastRequest | undefined> {
  const max = Math.ceil(maxNodesTimesPods / (requests[0]?.placement.pods.length ?? 1));
  return new Set(
    requests.length <= max ? requests : requests.toSorted((a, b) => getPoints(b) - getPoints(a)).slice(0, max),
  );
}

const getOutageKind = ({ outcome }: Interruption): AppOutage['kind'] =>
  outcome === 'lost' ? 'lost' : outcome === 'unknown' ? 'maybe' : 'down';

const toHostedOutage = (workload: HostedWorkload): AppOutage => ({
  name: nameHostedWorkload(workload),
  kind: workload.isLost ? 'lost' : 'down',
  reason: workload.returns ? null : 'stays off',
});

const unknownApps: AppOutage = { name: 'other apps', kind: 'maybe', reason: 'unknown' };

/** @param apps - null if the pods are unknown */
function withHosted(apps: readonly AppOutage[] | null, hosted: readonly HostedWorkload[]): readonly AppOutage[] | null {
  if (hosted.length === 0) return apps;
  return [...hosted.map(toHostedOutage), ...(apps ?? [unknownApps])].toSorted((a, b) => rankOutage(a) - rankOutage(b));
}

export function listNodeCosts(
  nodes: readonly Pick<NodePlan, 'name' | 'forecastRequest' | 'hosted'>[],
): readonly NodeCost[] {
  const picked = pickAffordable(nodes.flatMap(({ forecastRequest }) => forecastRequest ?? []));
  const forecasts = nodes.map(({ forecastRequest }) =>
    picked.has(forecastRequest) ? getForecast(forecastRequest) : null,
  );
  const listNames = createNamer(forecasts.flatMap((forecast) => forecast ?? []));
  return nodes.map(({ name, hosted = [] }, at) => {
    const forecast = forecasts[at] ?? null;
    const groups = groupInterruptions(forecast, name, 1);
    const down = groups
      .flatMap(({ isHarmful, workloads }) => (isHarmful ? workloads : []))
      .flatMap((interruption) =>
        listNames(interruption).map((app) => ({
          name: app,
          kind: getOutageKind(interruption),
          reason: interruption.reason,
        })),
      );
    const restarts = groups
      .flatMap(({ isNoticed, workloads }) => (isNoticed ? workloads : []))
      .filter(isBriefInterruption)
      .flatMap(listNames);
    return { name, down: withHosted(forecast && down, hosted), restarts };
  });
}

/** Returns e.g. "postgres (local volume)", "maybe web" or "debug (lost for good)". */
export function formatAppOutage({ name, kind, reason }: AppOutage, hasReason: boolean): string {
  if (kind === 'lost') return `${name} (lost for good)`;
  return `${kind === 'maybe' ? 'maybe ' : ''}${name}${hasReason && reason ? ` (${reason})` : ''}`;
}

const outageKinds: readonly AppOutage['kind'][] = ['lost', 'down', 'maybe'];

/** The worst has the lowest rank. */
export const rankOutage = (outage: AppOutage | undefined): number =>
  outage ? outageKinds.indexOf(outage.kind) : outageKinds.length;

/** Names each app once, the worst first. */
export const listOutageNames = (outages: readonly AppOutage[]): readonly string[] => [
  ...new Set(outages.toSorted((a, b) => rankOutage(a) - rankOutage(b)).map((outage) => formatAppOutage(outage, false))),
];
