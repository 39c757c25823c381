import { getLastValue } from '../base/loaded.ts';
import { type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { getKubernetesVersion, getTalosVersion } from '../cluster/nodes/node-facts.ts';
import { createGroupFinding } from '../preflight/answers.ts';
import { makeWarning } from '../preflight/finding.ts';
import type { TalosUpgradeStep, UpgradePath } from '../preflight/plan.ts';
import { type Finding, getNodeSurvey, type PlanSurvey } from '../preflight/survey.ts';
import { parseImage, parseInstallerName, type UpgradeTarget } from '../talos/image-reference.ts';
import { isAtLeastMinor } from '../talos/minor-versions.ts';
import type { Regression } from '../talos/regressions.ts';
import { findLatestStablePatch, type ReleaseTable } from '../talos/releases.ts';
import { applyExtensionEdits, findSchematicChange, normalizeExtension } from '../talos/schematic-change.ts';
import { compareVersions } from '../talos/versions.ts';
import { isDowngrade } from './path.ts';
import { computePathForNodes } from './targets.ts';

interface RegressionInput {
  /** The nodes that take the path. */
  readonly nodes: readonly NodeRecord[];
  readonly survey: PlanSurvey;
  readonly releases: ReleaseTable;
  readonly target: UpgradeTarget;
}

/** A step of the path at which a node meets a regression. */
interface RegressionHit {
  readonly regression: Regression;
  readonly node: NodeRecord;
  readonly version: string;
  readonly fixed: string;
  readonly effect: string;
  /** False if it is unknown whether the node meets the conditions. */
  readonly isCertain: boolean;
}

/** Null means unknown. */
type Match = boolean | null;

const matchAll = (matches: readonly Match[]): Match =>
  matches.includes(false) ? false : matches.includes(null) ? null : true;

function matchExtensions(wanted: readonly string[], node: NodeRecord, target: UpgradeTarget | null): Match {
  const running = getLastValue(node.facts.extensions);
  if (running === null) return null;
  const edits = findSchematicChange(target?.schematics ?? [], running.schematic)?.edits ?? [];
  const names = applyExtensionEdits(
    running.list.map(({ name }) => name),
    edits,
  );
  if (names.some((name) => wanted.includes(normalizeExtension(name)))) return true;
  if (!target?.image) return false;
  // An image of another schematic may add any extension.
  const reference = parseImage(target.image);
  return reference && parseInstallerName(reference)?.schematic === running.schematic ? false : null;
}

/** @param target - null for the node as it is now */
function matchConditions(
  { conditions }: Regression,
  node: NodeRecord,
  survey: PlanSurvey,
  target: UpgradeTarget | null,
): Match {
  const { extensions, architecture, setting, kubernetesBefore } = conditions;
  const info = getLastValue(node.facts.version);
  const configuration = getLastValue(getNodeSurvey(survey, node.address).configuration);
  const isNewer = kubernetesBefore ? isAtLeastMinor(kubernetesBefore, getKubernetesVersion(node)) : false;
  return matchAll([
    !extensions || matchExtensions(extensions, node, target),
    !architecture || (info?.architecture ? info.architecture === architecture : null),
    !setting || (configuration && setting in configuration),
    isNewer === null ? null : !isNewer,
  ]);
}

const findRange = ({ ranges }: Regression, version: string | null) =>
  ranges.find(
    ({ first, fixed }) =>
      version !== null && compareVersions(first, version) <= 0 && compareVersions(version, fixed) < 0,
  );

/** A node that is past the version of an upgrade skips it. One of unknown version may take any step. */
const takesStep = (running: string | null, step: TalosUpgradeStep): boolean =>
  running === null || compareVersions(step.to, running) >= 0 || isDowngrade(step);

function listNodeHits(
  regression: Regression,
  node: NodeRecord,
  { survey, target }: RegressionInput,
  { steps }: UpgradePath,
): readonly RegressionHit[] {
  const running = getTalosVersion(node);
  const match = matchConditions(regression, node, survey, target);
  if (match === false) return [];
  // The range whose fault the node has, or may have, already.
  const current = matchConditions(regression, node, survey, null) === false ? null : findRange(regression, running);
  return steps.flatMap((step) => {
    if (step.kind !== 'talos' || !takesStep(running, step)) return [];
    const hit = { regression, node, version: step.to, isCertain: match === true };
    const range = findRange(regression, step.to);
    if (range) return range === current ? [] : { ...hit, fixed: range.fixed, effect: regression.effect };
    const effect = regression.effectOfGoingBack;
    const isBeforeFault = current && compareVersions(step.to, regression.ranges[0].first) < 0;
    return effect && isBeforeFault ? { ...hit, fixed: current.fixed, effect } : [];
  });
}

/** Lists the steps of the path that bring a fault to a node. */
export const listRegressionHits = (input: RegressionInput, path: UpgradePath): readonly RegressionHit[] =>
  input.releases.regressions.flatMap((regression) =>
    input.nodes.flatMap((node) => listNodeHits(regression, node, input, path)),
  );

/** Names what an upgrade of all nodes to this version is known to break, e.g. "iscsi-tools". */
export function listBrokenSubjects(cluster: Omit<RegressionInput, 'target'>, version: string): readonly string[] {
  const path = computePathForNodes(cluster.nodes, cluster.nodes, version, cluster.releases);
  const hits = listRegressionHits({ ...cluster, target: { version, image: null } }, path);
  return [...new Set(hits.filter(({ isCertain }) => isCertain).map(({ regression }) => regression.subject))];
}

/** The release with the fix may be withdrawn or have another fault, so the latest patch is recommended. */
function describeRemedy(fixed: string, releases: ReleaseTable): string {
  const latest = findLatestStablePatch(releases, fixed);
  const isFixed = latest !== null && compareVersions(latest, fixed) >= 0;
  return `use ${isFixed ? latest : 'another release'} instead; the fix came in ${fixed}`;
}

/** Nodes with the same hit share a warning. */
export function createRegressionWarnings(hits: readonly RegressionHit[], releases: ReleaseTable): readonly Finding[] {
  const getTopic = ({ regression, version, isCertain }: RegressionHit) =>
    `${isCertain ? 'regression' : 'regression-unknown'}/${regression.source}/${version}`;
  return [...Map.groupBy(hits, getTopic)].flatMap(([topic, same]) => {
    const { regression, version, fixed, effect, isCertain } = same[0] as RegressionHit;
    const nodes = same.map(({ node }) => ({ address: node.address, name: nodeName(node) }));
    return createGroupFinding(nodes, (names) => {
      const reason = `${version} breaks ${regression.subject} on ${names}: ${effect} (${regression.source})`;
      return makeWarning(topic, isCertain ? reason : `unknown whether ${reason}`, describeRemedy(fixed, releases));
    });
  });
}
