import { formatNameList, pluralize } from '../base/count-text.ts';
import { compareVersions } from '../talos/versions.ts';
import type { ContextCheck } from './types.ts';

/** The data that a quick health check has read from a cluster. */
export interface ContextReadings {
  /** The nodes that requests were sent to. */
  readonly requestedNodes: readonly string[];
  /** This maps each node that responded to its Talos version. */
  readonly versions: ReadonlyMap<string, string>;
  /** This holds whether Talos reports each node as ready. A node without an entry is unknown. */
  readonly ready: ReadonlyMap<string, boolean>;
}

/** Derives a cluster's health from a quick check. Unknown values never count as healthy. */
export function assessContext({ requestedNodes, versions, ready }: ContextReadings): ContextCheck {
  if (versions.size === 0) return { kind: 'unknown', reason: 'no node responded' };
  const unresponsive = requestedNodes.filter((node) => !versions.has(node));
  const notReady = requestedNodes.filter((node) => ready.get(node) === false);
  const unknown = requestedNodes.filter((node) => versions.has(node) && !ready.has(node));
  const problems = [
    ...(unresponsive.length === 0 ? [] : [`not responding: ${formatNameList(unresponsive)}`]),
    ...(notReady.length === 0 ? [] : [`not ready: ${formatNameList(notReady)}`]),
    ...(unknown.length === 0 ? [] : [`readiness unknown: ${formatNameList(unknown)}`]),
  ];
  const isDegraded = unresponsive.length + notReady.length > 0;
  return {
    kind: 'checked',
    health: isDegraded ? 'degraded' : unknown.length > 0 ? 'unknown' : 'healthy',
    summary: problems.length === 0 ? `${pluralize(requestedNodes.length, 'node')} ready` : problems.join('; '),
    versions: [...new Set(versions.values())].sort(compareVersions),
  };
}
