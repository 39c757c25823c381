import { openPlan } from '../../advice/steps.ts';
import { createGroupFinding } from '../../preflight/answers.ts';
import { makeWarning } from '../../preflight/finding.ts';
import type { ImageChoice, NodePlan, PlanInput } from '../../preflight/plan.ts';
import { type Finding, getNodeSurvey } from '../../preflight/survey.ts';
import { findSchematicId, vanillaSchematicId } from '../../talos/image-reference.ts';
import { isFullVersion } from '../../talos/minor-versions.ts';
import { compareVersions } from '../../talos/versions.ts';
import { resolveSchematicImage } from '../image-source.ts';
import { getRunningImage, type RunningImage } from '../running-image.ts';

// An ID does not say what a schematic contains, nor which of two is the newer. So the node keeps its extensions, and the
// user is told what is left out.

interface OmittedSchematic {
  readonly node: NodePlan;
  readonly schematic: string;
  readonly namedIn: 'your folder' | 'the machine configuration';
  readonly image: string | null;
}

/** An upgrade does not change the configuration, so an install image older than the running Talos is left over. */
function findConfiguredSchematic({ configured, version }: RunningImage): string | null {
  const reference = configured?.reference;
  if (!reference) return null;
  const tag = reference.tag ?? '';
  const isLeftOver = isFullVersion(tag) && version !== null && compareVersions(tag, version) < 0;
  return isLeftOver ? null : findSchematicId(reference);
}

/** False if the user has chosen the image, has edited its schematic, or goes back to an earlier one. */
const keepsRunningSchematic = ({ how, edits, schematicBefore, schematicAfter }: ImageChoice): boolean =>
  how !== 'given' && !edits && (schematicBefore === null || schematicBefore === schematicAfter);

function findOmittedSchematic(node: NodePlan, { nodes, survey }: PlanInput): OmittedSchematic | null {
  const { address, image: choice, to } = node;
  const record = nodes.find((candidate) => candidate.address === address);
  if (!record || to === null || !choice?.image || !keepsRunningSchematic(choice)) return null;
  const running = getRunningImage(record, getNodeSurvey(survey, address));
  const inFolder = survey.folderSchematics?.[address];
  const schematic = inFolder ?? findConfiguredSchematic(running);
  if (schematic === null || schematic === (choice.schematicAfter ?? vanillaSchematicId)) return null;
  const namedIn = inFolder === undefined ? 'the machine configuration' : 'your folder';
  return { node, schematic, namedIn, image: resolveSchematicImage(running, schematic, to) };
}

/** Warns of each schematic that the user's files name and that the upgrade does not install. */
export function warnOmittedSchematics(targets: readonly NodePlan[], input: PlanInput): readonly Finding[] {
  const omitted = targets.flatMap((node) => findOmittedSchematic(node, input) ?? []);
  const groups = Map.groupBy(omitted, ({ namedIn, schematic, image }) => `${namedIn} ${schematic} ${image}`);
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (!first) return [];
    const { schematic, namedIn, image } = first;
    const nodes = group.map(({ node }) => node);
    const only = nodes.length === input.nodes.length ? [] : nodes.map(({ address }) => address);
    const install = image && input.advise(openPlan('upgrade', '--image', image, ...only), 'later');
    const remedy = `correct ${namedIn} if it is outdated${install ? `, or install that schematic: ${install}` : ''}`;
    const omission = `schematic ${schematic.slice(0, 12)} from ${namedIn} is not installed; the running one is kept`;
    return createGroupFinding(nodes, (names) =>
      makeWarning(`omitted-schematic/${schematic}`, `${names}: ${omission}`, remedy),
    );
  });
}
