import { compareVersions } from '../versions.ts';
import { counted, listed } from '../words.ts';
import type { ContextCheck } from './types.ts';

/** What a short check of a cluster has read. */
export interface ContextReadings {
  /** The nodes that were asked. */
  readonly asked: readonly string[];
  /** The Talos version of each node that responded. */
  readonly versions: ReadonlyMap<string, string>;
  /** Whether Talos reports the node as ready; unknown for a node that is missing. */
  readonly ready: ReadonlyMap<string, boolean>;
}

/** The health of a cluster after a short check. Unknown values never count as healthy. */
export function judgeContext({ asked, versions, ready }: ContextReadings): ContextCheck {
  if (versions.size === 0) return { kind: 'unknown', why: 'no node responded' };
  const silent = asked.filter((node) => !versions.has(node));
  const notReady = asked.filter((node) => ready.get(node) === false);
  const unknown = asked.filter((node) => versions.has(node) && !ready.has(node));
  const problems = [
    ...(silent.length === 0 ? [] : [`not responding: ${listed(silent)}`]),
    ...(notReady.length === 0 ? [] : [`not ready: ${listed(notReady)}`]),
    ...(unknown.length === 0 ? [] : [`readiness unknown: ${listed(unknown)}`]),
  ];
  const isDegraded = silent.length + notReady.length > 0;
  return {
    kind: 'checked',
    health: isDegraded ? 'degraded' : unknown.length > 0 ? 'unknown' : 'healthy',
    summary: problems.length === 0 ? `${counted(asked.length, 'node')} ready` : problems.join('; '),
    versions: [...new Set(versions.values())].sort(compareVersions),
  };
}
