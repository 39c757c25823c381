import { formatAllCount, pluralize } from '../../base/count-text.ts';
import { getLastValue, type Loaded, loadingState } from '../../base/loaded.ts';
import {
  createGroupFinding,
  createUnreadWarnings,
  describePendingRead,
  formatNodePlanNames,
  groupReadResults,
  type NodeReadResults,
} from '../../preflight/answers.ts';
import { makeFinding, makeWarning } from '../../preflight/finding.ts';
import type { ImageChoice, NodePlan, PlanInput } from '../../preflight/plan.ts';
import { type Finding, getNodeSurvey, type ImagePullState } from '../../preflight/survey.ts';
import { parseImage } from '../../talos/image-reference.ts';
import { findPendingImageFact, listStaleImageFacts } from '../running-image.ts';
import { getUpgradeTargets, type UpgradeRule } from './check.ts';
import { warnOmittedSchematics } from './wanted-schematic.ts';

const imageDataSubjectText = 'the data that determines the image';

const shortenSchematicId = (schematic: string | null): string => schematic?.slice(0, 12) ?? 'none';

function describeImageChanges(choice: ImageChoice): readonly string[] {
  const { schematicBefore, schematicAfter, extensions, extensionsAfter } = choice;
  const changes: string[] = [];
  if (schematicBefore !== schematicAfter && !choice.edits) {
    changes.push(
      `its schematic changes: ${shortenSchematicId(schematicBefore)} → ${shortenSchematicId(schematicAfter)}`,
    );
  }
  if (extensionsAfter === 'unknown') {
    const known = extensions.length > 0 ? `: ${extensions.join(', ')}` : '';
    changes.push(`unknown whether its extensions are kept${known}`);
  }
  return changes;
}

/** Checks whether the image comes from a different registry than the configured install image. */
function isFromOtherRegistry({ address, image: choice }: NodePlan, { survey }: PlanInput): boolean {
  const configuration = getLastValue(getNodeSurvey(survey, address).configuration);
  if (configuration === null) return true;
  const [before, after] = [configuration.installImage, choice?.image].map((text) =>
    text ? parseImage(text)?.registry : undefined,
  );
  return before !== undefined && before !== after;
}

/** Lists the changes to the image, and notes about them. The result is empty if nothing changes. */
function listImageNotices(node: NodePlan, input: PlanInput): readonly string[] {
  if (!node.image?.image) return [];
  const changes = describeImageChanges(node.image);
  const isWorthIt = changes.length > 0 || node.image.how === 'given' || isFromOtherRegistry(node, input);
  return isWorthIt ? [...changes, ...node.image.notes] : [];
}

function findImageBlockers({ name, address, image: choice }: NodePlan): readonly Finding[] {
  if (!choice) return [];
  if (choice.image === null && choice.refusals.length === 0) {
    return [makeFinding('blocked', `${name}: no image can be determined`, 'give one with --image', { address })];
  }
  return choice.refusals.map(({ reason, remedy, key }) =>
    makeFinding('blocked', `${name}: ${reason}`, remedy, { address, key }),
  );
}

/** Identical notices about several nodes are merged into one finding. */
function warnImageNotices(nodes: readonly NodePlan[], input: PlanInput): readonly Finding[] {
  const notices = nodes.map((node) => ({ node, words: listImageNotices(node, input) }));
  const distinct = [...new Set(notices.flatMap(({ words: texts }) => texts))];
  return distinct.flatMap((text) =>
    createGroupFinding(
      notices.filter(({ words: texts }) => texts.includes(text)).map(({ node }) => node),
      (names) => makeWarning(`notice/${text}`, `${names}: ${text}`, null),
    ),
  );
}

/** If the data behind the image choice is stale, an upgrade by somebody else would go unnoticed. */
function warnStaleImageFacts({ name, address }: NodePlan, input: PlanInput): readonly Finding[] {
  const node = input.nodes.find((candidate) => candidate.address === address);
  if (!node) return [];
  return listStaleImageFacts(node, getNodeSurvey(input.survey, address)).map(({ name: fact, reason }) =>
    makeWarning(`stale/${fact}`, `could not check again: ${fact} of ${name}: ${reason}`, null, { address }),
  );
}

const loadedPlaceholder: Loaded<null> = { status: 'ok', value: null, at: 0 };

/** Groups the nodes by whether the data behind their image is read, still being read, or unreadable. */
function getImageFactResults(targets: readonly NodePlan[], input: PlanInput): NodeReadResults<null> {
  return groupReadResults(targets, input, (address) => {
    const node = input.nodes.find((candidate) => candidate.address === address);
    return node && findPendingImageFact(node, getNodeSurvey(input.survey, address)) === null
      ? loadedPlaceholder
      : loadingState;
  });
}

/** Checks that every node has an image that keeps its extensions and settings. */
export const imagesCheck: UpgradeRule = (input, draft) => {
  const targets = getUpgradeTargets(draft).filter(({ image }) => image !== null);
  const { responses: reported, reading, unread } = getImageFactResults(targets, input);
  // An image that is missing only because data is still being read is not a blocker.
  const known = reported.map(({ node }) => node);
  const all = pluralize(targets.length, 'node');
  const isFolderAwaited = input.survey.folderSchematics === null && targets.some(({ image }) => image?.image);
  return {
    passed: targets.some(({ image }) => image?.edits)
      ? `${all}: everything but your change is kept`
      : `${all}: schematic and extensions are kept`,
    isNeeded: targets.length > 0,
    findings: [
      ...known.flatMap(findImageBlockers),
      ...warnOmittedSchematics(known, input),
      ...warnImageNotices(known, input),
      ...known.flatMap((node) => warnStaleImageFacts(node, input)),
      ...createUnreadWarnings(imageDataSubjectText, unread),
    ],
    reading: describePendingRead(imageDataSubjectText, reading) ?? (isFolderAwaited ? 'your folder' : null),
  };
};

/** Returns null if no pull of the planned image was requested. */
function getPullState({ address, image }: NodePlan, { survey }: PlanInput): ImagePullState | null {
  const entry = survey.pulls[address];
  return entry && entry.image === image?.image ? entry.pull : null;
}

function listFailedPullBlockers(nodes: readonly NodePlan[], input: PlanInput): readonly Finding[] {
  return nodes.flatMap((node) => {
    const pull = getPullState(node, input);
    if (pull?.state !== 'failed') return [];
    const reason = `${node.name} cannot pull the image: ${pull.message}`;
    const remedy = 'check the version, the schematic and the connection to the registry; then pull it again';
    return [makeFinding('blocked', reason, remedy, { address: node.address })];
  });
}

function pullProgressText(pulling: readonly NodePlan[], pending: readonly NodePlan[]): string | null {
  if (pulling.length > 0) return `the image: pulling it on ${formatNodePlanNames(pulling)}`;
  return describePendingRead('the images', pending);
}

/** Checks that the image exists, and that every node has pulled it before the first one goes down. */
export const imagePulledCheck: UpgradeRule = (input, draft) => {
  const upgraded = getUpgradeTargets(draft);
  const targets = upgraded.filter(({ image }) => image?.image);
  const imageless = upgraded.filter(({ image }) => image?.image === null);
  const states = new Map(targets.map((node) => [node, getPullState(node, input)?.state ?? null]));
  const unrequested = targets.filter((node) => states.get(node) === null);
  const getSystemImages = (address: string): Loaded<readonly string[]> =>
    getNodeSurvey(input.survey, address).systemImages;
  const results = groupReadResults(unrequested, input, getSystemImages);
  const missing = results.responses
    .filter(({ node, value }) => !value.includes(node.image?.image ?? ''))
    .map(({ node }) => node);
  const all = targets.length === 1 ? 'this node' : formatAllCount(targets.length, 'node');
  const notes = createGroupFinding(missing, (names) =>
    makeWarning('not-pulled', `not pulled yet on ${names}`, 'nothing to do: the run pulls it'),
  );
  return {
    notes,
    // An image that is not pulled yet causes no warning, because the run pulls it before any node goes down.
    passed:
      missing.length === 0
        ? `the image is on ${all}`
        : `the run pulls it on ${all} before ${targets.length === 1 ? 'it' : 'the first one'} goes down`,
    isNeeded: targets.length > 0,
    // The `images` check explains why these nodes have no image.
    ...(imageless.length > 0 ? { skipped: 'no image to pull' } : {}),
    findings: [...listFailedPullBlockers(targets, input), ...createUnreadWarnings('the images', results.unread)],
    reading: pullProgressText(
      targets.filter((node) => states.get(node) === 'pulling'),
      [...results.reading, ...getImageFactResults(imageless, input).reading],
    ),
  };
};
