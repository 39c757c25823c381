import { formatDateAndTime } from '../base/clock-time.ts';
import { getLastValue } from '../base/loaded.ts';
import { type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { getLastUpgrade, getTalosVersion } from '../cluster/nodes/node-facts.ts';
import type { PlacementPod } from '../forecast/placement.ts';
import { getKubernetesNodeName } from '../preflight/kubernetes-state.ts';
import { findNextBootChange, findRollbackTarget } from '../preflight/next-boot.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { shouldPowercycle } from '../preflight/planned-commands.ts';
import { getNodeSurvey, type PastNodeUpgrade, type PastVersionChange, type PlanSurvey } from '../preflight/survey.ts';
import { compareVersions } from '../talos/versions.ts';

// No API of Talos names a node's other installation, so the timeline says what it ran before. Only the report of
// one of our own runs also proves that a rollback is safe.

interface LastUpgrade {
  readonly run: PastVersionChange;
  readonly own: PastNodeUpgrade;
}

/** Returns the upgrade that gave the node the version that it runs, unless a later run has changed it again. */
function findLastUpgrade({ past, cluster }: PlanSurvey, record: NodeRecord): LastUpgrade | null {
  const isIt = ({ name, address }: PastNodeUpgrade): boolean =>
    name === nodeName(record) || (name === address && address === record.address);
  const run = past?.versionChanges?.find(
    ({ clusterId, nodes }) => clusterId === getLastValue(cluster.clusterId) && nodes.some(isIt),
  );
  const own = run?.nodes.find(isIt);
  const isCurrent = own && own.to === getTalosVersion(record) && compareVersions(own.from, own.to) < 0;
  return run && isCurrent ? { run, own } : null;
}

/** The version that the nodes ran before their last upgrade, and the day of that upgrade. */
export function findPreviousVersion(
  survey: PlanSurvey,
  nodes: readonly NodeRecord[],
): { readonly version: string; readonly day: string } | null {
  const found = nodes.flatMap((node) => {
    const noted = getLastUpgrade(node);
    const reported = findLastUpgrade(survey, node);
    if (reported) return { version: reported.own.from, day: reported.run.day };
    return noted?.from ? { version: noted.from, day: formatDateAndTime(noted.at).slice(0, 10) } : [];
  });
  return found.toSorted((a, b) => b.day.localeCompare(a.day) || compareVersions(b.version, a.version))[0] ?? null;
}

/** The same upgrade, if it started from this version, and the node still runs the schematic that it installed. */
function findUpgradeToUndo(
  { survey, choices }: PlanInput,
  record: NodeRecord,
  version: string,
): PastNodeUpgrade | null {
  const own = findLastUpgrade(survey, record)?.own;
  const extensions = getLastValue(record.facts.extensions);
  const isImageChosen = choices.target.image !== null || choices.target.schematics !== undefined;
  return own?.from === version && extensions?.schematic === own.schematic && !isImageChosen ? own : null;
}

/** An extension of today's schematic may not exist for the older version, so a node gets the one that it had. */
export const findPreviousSchematic = (input: PlanInput, record: NodeRecord, version: string): string | null =>
  findUpgradeToUndo(input, record, version)?.before?.schematic ?? null;

/** The digest of the configuration that the node had when it last ran this version, if a report has it. */
export function findProvenDigest(survey: PlanSurvey, record: NodeRecord, version: string): string | undefined {
  const own = findLastUpgrade(survey, record)?.own;
  return own?.from === version ? own.before?.configDigest : undefined;
}

/**
 * Whether the other installation is the image from before the upgrade, and has run with today's configuration. Talos
 * checks nothing in a rollback, and stays unreachable if it cannot read the configuration; an installer refuses instead.
 */
export function canBootPreviousImage(input: PlanInput, record: NodeRecord, version: string): boolean {
  const own = findUpgradeToUndo(input, record, version);
  const { configuration } = getNodeSurvey(input.survey, record.address);
  if (!own?.before?.configDigest || configuration.status !== 'ok') return false;
  const other = findRollbackTarget(input, record);
  return (
    other?.version === version &&
    findNextBootChange(input, record) === null &&
    configuration.value.digest === own.before.configDigest &&
    configuration.value.pending === undefined &&
    // A rollback has no mode that avoids kexec.
    !shouldPowercycle(input, record)
  );
}

/** The pods that are not ready, of workloads that were before the nodes' last upgrade. */
function listPodsFailingSinceUpgrade({ survey, nodes, blamedApps = [] }: PlanInput): readonly PlacementPod[] {
  const runs = new Set(nodes.flatMap((node) => findLastUpgrade(survey, node)?.run ?? []));
  const working = new Set([...[...runs].flatMap((run) => run.working), ...blamedApps.map(({ key }) => key)]);
  const pods = getLastValue(survey.cluster.kubernetes)?.placement?.pods ?? [];
  return pods.filter(({ workload, isReady, isTerminating }) => working.has(workload.key) && !isReady && !isTerminating);
}

export const listFailingSinceUpgrade = (input: PlanInput): readonly string[] => [
  ...new Set(listPodsFailingSinceUpgrade(input).map(({ workload }) => workload.key)),
];

/** The addresses of the nodes on which those pods run. They go back first. */
export function listBrokenNodes(input: PlanInput): readonly string[] {
  const names = new Set(listPodsFailingSinceUpgrade(input).map(({ node }) => node));
  // A pod that finds no node has none to point to.
  const blamed = new Set(input.blamedApps?.map(({ blame }) => blame?.node));
  return input.nodes
    .map((record) => ({ address: record.address, name: nodeName(record) }))
    .flatMap((node) => (names.has(getKubernetesNodeName(input, node)) || blamed.has(node.name) ? node.address : []));
}

/** The changes come newest first. A schematic that a run kept or installed again does not count. */
export function listReplacedSchematics(changes: readonly PastVersionChange[]): ReadonlySet<string> {
  const replaced = new Set<string>();
  for (const { before, schematic } of changes.toReversed().flatMap(({ nodes }) => nodes)) {
    if (schematic === null) continue;
    if (before?.schematic) replaced.add(before.schematic);
    replaced.delete(schematic);
  }
  return replaced;
}
