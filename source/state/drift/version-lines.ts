import { getLastValue } from '../../domain/base/loaded.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { DriftState, FolderLocation, NodeComparison } from '../../domain/drift/drift-state.ts';
import { extractVersion, findOlderSide, isSchematicDifference } from '../../domain/drift/meaning.ts';
import { getRunningVersions } from '../../domain/drift/running-versions.ts';
import {
  type ComparedValue,
  isSure,
  listVersionLines,
  toBareValue,
  type VersionedNode,
  type VersionLine,
} from '../../domain/drift/version-lines/judge.ts';
import type { RepositoryMention } from '../../domain/drift/version-lines/repository.ts';

function listComparedValues(comparison: NodeComparison | undefined): readonly ComparedValue[] {
  if (comparison?.kind !== 'compared') return [];
  return comparison.drift.differences.flatMap((difference, index) =>
    findOlderSide(difference) === null && !isSchematicDifference(difference)
      ? []
      : {
          from: toBareValue(extractVersion(difference.folder)),
          to: toBareValue(extractVersion(difference.node)),
          image: difference.kind === 'running' ? null : String(difference.folder),
          file: comparison.places?.[index]?.file ?? null,
        },
  );
}

const toVersionedNode = (node: NodeRecord, file: string | undefined, comparison?: NodeComparison): VersionedNode => ({
  address: node.address,
  hostname: getLastValue(node.facts.hostname) ?? node.announced.hostname,
  file: file ?? null,
  running: getRunningVersions(node),
  compared: listComparedValues(comparison),
});

/** These lines are sure whatever the comparison finds, so no node is shown as in sync before they are known. */
export function listSureLines(
  mentions: readonly RepositoryMention[],
  nodes: readonly NodeRecord[],
): readonly VersionLine[] {
  // A machine configuration is left to the comparison.
  const asked = mentions.filter(({ config, subject }) => config === null || subject === 'schematic');
  return listVersionLines(
    asked,
    nodes.map((node) => toVersionedNode(node, undefined)),
  ).filter(isSure);
}

/** @param places - where the node's differences come from */
export const listUnreportedLines = (
  lines: readonly VersionLine[],
  { address }: NodeRecord,
  places: readonly (FolderLocation | null)[] = [],
): readonly VersionLine[] =>
  lines.filter(
    ({ addresses, file, line }) =>
      addresses.includes(address) && !places.some((place) => place?.file === file && place.line === line),
  );

/** Lists all lines that disagree with the nodes. There are none in a folder that may be another cluster's. */
export function listLinesAfterComparison(
  mentions: readonly RepositoryMention[],
  nodes: readonly NodeRecord[],
  { folder, nodes: comparisons }: DriftState,
  replacedSchematics?: ReadonlySet<string>,
): readonly VersionLine[] {
  const isOwn = Object.values(comparisons).some((found) => found.kind === 'compared' && found.drift.isThisCluster);
  if (folder.kind === 'read' && !isOwn) return [];
  const versioned = nodes.map((node) => {
    const comparison = comparisons[node.address];
    const isCompared = comparison?.kind === 'compared' && comparison.drift.isThisCluster;
    return toVersionedNode(node, isCompared ? comparison.file : undefined, comparison);
  });
  return listVersionLines(mentions, versioned, replacedSchematics);
}
