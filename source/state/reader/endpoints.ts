import { toCanonicalHost } from '../../domain/base/address.ts';
import { getBackOffMs } from '../../domain/base/back-off.ts';
import { hourMs } from '../../domain/base/duration.ts';

/**
 * Chooses the endpoint for the next call, and moves on to the next one when it fails. Until an endpoint has responded,
 * a node that is itself an endpoint is read through itself, so that a dead or black-holed first endpoint causes no
 * delay.
 */
export interface EndpointSelector {
  /** Returns the endpoint in use, or null until one has responded. */
  current(): string | null;
  for(node: string): string;
  /** Lists the endpoints that have responded and not failed since. */
  listWorking(): readonly string[];
  /** Lists the others, unless they are being avoided. */
  listUntried(): readonly string[];
  /** Stops sharing the load with an endpoint until it has responded again. */
  doubt(endpoint: string): void;
  /** Returns the other endpoints to try for this node, in order, if `tried` fails. */
  alternatives(node: string, tried: string): readonly string[];
  /** Returns whether the endpoint has responded at or after this time, in ms since the epoch. */
  answeredSince(endpoint: string, time: number): boolean;
  recordResponse(endpoint: string, at: number): void;
  /** Records that the endpoint itself failed, so that another is used from now on. */
  failed(endpoint: string): void;
  /** If the current endpoint fails `isPreferred`, returns one that passes it. Returns null if there is no better one. */
  findPreferred(isPreferred: (endpoint: string) => boolean): string | null;
  use(endpoint: string): void;
  /** Avoids a failed endpoint for a while, and for longer after each failure. */
  avoid(endpoint: string): void;
  /** Replaces the list of endpoints. The current one stays in use if it is in the new list. */
  replace(endpoints: readonly string[]): void;
}

/** After an ambiguous timeout or error, an endpoint is assumed to be up if it responded within this time. */
export const endpointTrustWindowMs = 30_000;
/** A failed endpoint is avoided for this long. The time doubles with each failure. */
const endpointBackOff = { firstMs: 300_000, longestMs: hourMs };
/** Responses within this time of the very first one count as part of start-up. */
const startupWindowMs = 1500;

function getFirstEndpoint(endpoints: readonly string[]): string {
  const [first] = endpoints;
  if (first === undefined) throw new Error('no endpoints');
  return first;
}

export function createEndpointSelector(configured: readonly string[]): EndpointSelector {
  let all = configured;
  let preferred = getFirstEndpoint(all);
  const distrusted = new Map<string, { readonly until: number; readonly failures: number }>();
  const lastResponseAt = new Map<string, number>();
  const working = new Set<string>();
  let current: string | null = null;
  let firstResponseAt: number | null = null;

  const rotation = (from: string): readonly string[] => {
    const index = all.indexOf(from);
    return [...all.slice(index + 1), ...all.slice(0, index)];
  };

  /** Finds the endpoint that is this node, even if its address is written differently. */
  const ownEndpoint = (node: string): string | undefined =>
    all.find((endpoint) => toCanonicalHost(endpoint) === toCanonicalHost(node));

  function isTrusted(endpoint: string): boolean {
    return Date.now() >= (distrusted.get(endpoint)?.until ?? 0);
  }

  function avoid(endpoint: string): void {
    const failures = distrusted.get(endpoint)?.failures ?? 0;
    distrusted.set(endpoint, { until: Date.now() + getBackOffMs(endpointBackOff, failures), failures: failures + 1 });
  }

  return {
    current: () => current,
    for: (node) => current ?? ownEndpoint(node) ?? preferred,
    listWorking: () => all.filter((candidate) => working.has(candidate)),
    listUntried: () => all.filter((candidate) => !working.has(candidate) && isTrusted(candidate)),
    doubt: (endpoint) => void working.delete(endpoint),
    alternatives(node, tried) {
      const others = rotation(tried);
      const own = ownEndpoint(node);
      return own && own !== tried ? [own, ...others.filter((endpoint) => endpoint !== own)] : others;
    },
    answeredSince: (endpoint, time) => (lastResponseAt.get(endpoint) ?? -1) >= time,
    recordResponse(endpoint, at) {
      lastResponseAt.set(endpoint, at);
      working.add(endpoint);
      // A replaced endpoint may still respond to earlier requests.
      if (!all.includes(endpoint)) return;
      firstResponseAt ??= at;
      // Several endpoints are tried at once at start-up. The earliest in the list wins, not the fastest.
      const isStart = at - firstResponseAt < startupWindowMs && distrusted.size === 0;
      const isEarlier = current !== null && all.indexOf(endpoint) < all.indexOf(current);
      if (current === null || (isStart && isEarlier)) current = endpoint;
    },
    failed(endpoint) {
      working.delete(endpoint);
      if (!distrusted.has(endpoint)) avoid(endpoint);
      if (current === endpoint) current = null;
      if (preferred === endpoint) preferred = rotation(endpoint)[0] ?? endpoint;
    },
    findPreferred(isPreferred) {
      if (current === null || isPreferred(current)) return null;
      return all.find((candidate) => isPreferred(candidate) && isTrusted(candidate)) ?? null;
    },
    use(endpoint) {
      distrusted.delete(endpoint);
      preferred = endpoint;
      current = endpoint;
    },
    avoid,
    replace(endpoints) {
      all = endpoints;
      distrusted.clear();
      preferred = getFirstEndpoint(endpoints);
      if (current !== null && !endpoints.includes(current)) current = null;
    },
  };
}

/** The first read covers few nodes, so that none of them waits long for the others. */
export const maxNodesInFirstRead = 8;

/**
 * Each start-up read begins with a different node, and so uses a different endpoint. A dead endpoint then affects
 * only one read. `nodes` are the nodes not yet contacted, and must not be empty.
 */
export function planFirstReads(nodes: readonly string[]) {
  const machineStatus = nodes.slice(0, maxNodesInFirstRead);
  const [first = '', ...others] = machineStatus;
  return { machineStatus, services: [...others, first], members: others.at(-1) ?? first };
}
