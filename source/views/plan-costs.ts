import { type ForecastRequest, forecastInterruptions, type Interruption } from '../domain/forecast/interruptions.ts';
import { createNamer, groupInterruptions } from '../domain/forecast/text.ts';
import type { NodePlan } from '../domain/preflight/plan.ts';

export interface AppOutage {
  readonly name: string;
  readonly kind: 'lost' | 'down' | 'maybe';
  readonly reason: string | null;
}

/** What one node's turn does to the apps. */
export interface NodeCost {
  readonly name: string;
  /** The worst first, or null if the node's pods are unknown. */
  readonly down: readonly AppOutage[] | null;
  readonly restarts: readonly string[];
}

/** A plan is drawn many times, and has a forecast for each node. */
const forecastsByRequest = new WeakMap<ForecastRequest, readonly Interruption[] | null>();

function getForecast(request: ForecastRequest | undefined): readonly Interruption[] | null {
  if (!request) return null;
  const forecast = forecastsByRequest.get(request) ?? forecastInterruptions(request);
  forecastsByRequest.set(request, forecast);
  return forecast;
}

const getOutageKind = ({ outcome }: Interruption): AppOutage['kind'] =>
  outcome === 'lost' ? 'lost' : outcome === 'unknown' ? 'maybe' : 'down';

export function listNodeCosts(nodes: readonly Pick<NodePlan, 'name' | 'forecastRequest'>[]): readonly NodeCost[] {
  const forecasts = nodes.map(({ forecastRequest }) => getForecast(forecastRequest));
  const listNames = createNamer(forecasts.flatMap((one) => one ?? []));
  return nodes.map(({ name }, at) => {
    const forecast = forecasts[at] ?? null;
    const groups = groupInterruptions(forecast, name, 1);
    const down = groups
      .flatMap(({ isHarmful, workloads }) => (isHarmful ? workloads : []))
      .flatMap((one) => listNames(one).map((app) => ({ name: app, kind: getOutageKind(one), reason: one.reason })));
    const restarts = groups
      .flatMap(({ isNoticed, workloads }) => (isNoticed ? workloads : []))
      .filter(({ outcome }) => outcome === 'restarts elsewhere' || outcome === 'interrupted briefly')
      .flatMap(listNames);
    return { name, down: forecast && down, restarts };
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
  ...new Set(outages.toSorted((a, b) => rankOutage(a) - rankOutage(b)).map((one) => formatAppOutage(one, false))),
];
