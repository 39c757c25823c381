import { getLastValue } from '../base/loaded.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import type { RunningVersions } from './node-drift.ts';

/** The keys are node addresses. */
export type VersionsByNode = Readonly<Record<string, RunningVersions>>;

const unknownVersions: RunningVersions = { talos: null, kubernetes: null, schematic: null };

/** A node that is not responding may be booting another version. */
export function getRunningVersions({ contact, facts }: NodeRecord): RunningVersions {
  if (contact.state !== 'answering') return unknownVersions;
  return {
    talos: getLastValue(facts.version)?.talosVersion ?? null,
    kubernetes: getLastValue(facts.kubernetesVersion),
    schematic: getLastValue(facts.extensions)?.schematic ?? null,
  };
}

export const getVersionsByNode = (nodes: readonly NodeRecord[]): VersionsByNode =>
  Object.fromEntries(nodes.map((node) => [node.address, getRunningVersions(node)]));

const versionNames = ['talos', 'kubernetes', 'schematic'] as const;

/** Lists the nodes that report a version that `compared` does not have. Every boot makes the versions unknown for a while. */
export const listNodesWithOtherVersions = (compared: VersionsByNode, now: VersionsByNode): readonly string[] =>
  Object.entries(compared).flatMap(([address, old]) => {
    const own = now[address] ?? unknownVersions;
    return versionNames.some((name) => own[name] !== null && own[name] !== old[name]) ? address : [];
  });
