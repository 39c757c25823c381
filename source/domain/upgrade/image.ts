import type { ImageReference, Installer, UpgradeTarget } from '../image-reference.ts';
import { emptySchematic, formatImage, parseImage, parseInstallerName, schematicIn } from '../image-reference.ts';
import { lastValue } from '../loaded.ts';
import { isFrom, isVersion } from '../minors.ts';
import type { NodeRecord } from '../node.ts';
import type { ImageChoice, ImageRefusal } from '../preflight/plan.ts';
import type { NodeSurvey } from '../preflight/survey.ts';
import { changeFor, type SchematicChange } from '../schematic-change.ts';
import { compareVersions } from '../versions.ts';
import { givenImage } from './custom-image.ts';
import { imageAtSource, sourceNotes, sourceRefusal } from './image-source.ts';
import { pendingImageFact, type RunningImage, runningImage, unknownBoard } from './running-image.ts';

const stockRegistry: ImageReference = {
  registry: 'ghcr.io',
  repository: 'siderolabs/installer',
  tag: null,
  digest: null,
};

interface Made {
  readonly image: string | null;
  readonly how: ImageChoice['how'];
  readonly schematicAfter: string | null;
  readonly notes: readonly string[];
}

/** The default installer image is not published after Talos 1.13 (release notes of 1.14). */
const isGone = (version: string) => isFrom('1.14', version) === true;

/** The default image is for metal. A UKI contains its platform, so it would switch the node to metal. */
function wouldTurn({ platform, mayBootUki }: RunningImage, version: string): boolean {
  return isFrom('1.10', version) === true && mayBootUki && platform !== 'metal';
}

/**
 * Returns the install image if it may be a custom build without extensions (with an overlay or kernel modules) and the
 * upgrade would replace it with something other than its next tag. Otherwise returns null.
 */
function ownBuildReplaced(running: RunningImage, version: string): string | null {
  const { configured, schematic } = running;
  if (schematic !== null || !configured?.reference) return null;
  if (parseInstallerName(configured.reference) || schematicIn(configured.reference)) return null;
  return isGone(version) || wouldTurn(running, version) ? configured.text : null;
}

/** A node with no schematic or extensions gets the default image if possible, else the empty schematic. */
function makeStock(running: RunningImage, version: string): Made {
  const { platform } = running;
  if (!isGone(version) && !wouldTurn(running, version)) {
    return { ...stockImage(running, version), how: 'stock', schematicAfter: null };
  }
  const reason = isGone(version)
    ? 'the stock image ghcr.io/siderolabs/installer is not published after 1.13'
    : `the stock image would change the platform from ${platform} to metal`;
  const { configured } = running;
  const mirror = configured === null || installerRegistry(configured.reference) === 'ghcr.io' ? null : configured.text;
  return {
    image: imageAtSource(running, emptySchematic, version),
    how: 'empty schematic',
    schematicAfter: emptySchematic,
    notes: [
      `${reason}, so the Image Factory image without extensions is used`,
      ...(mirror === null ? [] : [`the install image in its configuration, ${mirror}, is not used`]),
    ],
  };
}

function installerRegistry(reference: ImageReference | null): string | null {
  return reference && parseInstallerName(reference)?.isStock ? reference.registry : null;
}

/** Uses the install image's repository, unless it is a factory image and so cannot be the running one. */
function stockImage(
  { configured, isConfigurationRead }: RunningImage,
  version: string,
): { readonly image: string; readonly notes: readonly string[] } {
  const image = (reference: ImageReference) => formatImage({ ...reference, tag: version, digest: null });
  const fallBack = image(stockRegistry);
  if (!isConfigurationRead)
    return {
      image: fallBack,
      notes: ['its machine configuration could not be read, so the stock image is pulled from ghcr.io'],
    };
  if (configured === null) return { image: fallBack, notes: [] };
  const { reference, text } = configured;
  if (reference === null || schematicIn(reference) !== null) {
    return {
      image: fallBack,
      notes: [`the install image in its configuration, ${text}, is not the running one`],
    };
  }
  return { image: image(reference), notes: [] };
}

/**
 * Derives the image from what the node runs, or reports why there is none.
 * @param version - the version after this step
 */
function madeImage(running: RunningImage, version: string | null): ImageChoice {
  const refusal = findImageBlocker(running, version);
  const made = refusal === null && version !== null ? makeFor(running, version) : null;
  const ofMade = made && (made.image === null ? unnameable(running) : sourceRefusal(running, made.image));
  const refusals = [refusal ?? ofMade].filter((one) => one !== null);
  const extensions = running.extensions ?? [];
  const isMade = made !== null && made.image !== null;
  return {
    image: made?.image ?? null,
    how: isMade ? made.how : 'none',
    schematicBefore: running.schematic,
    schematicAfter: isMade ? made.schematicAfter : null,
    extensions,
    extensionsAfter: !isMade ? 'unknown' : running.extensions?.length === 0 ? 'none' : 'kept',
    notes: isMade ? made.notes : [],
    refusals,
  };
}

/** Chooses the image of the node's schematic with the user's edits applied. */
function editedImage(running: RunningImage, version: string | null, changes: readonly SchematicChange[]): ImageChoice {
  const change = changeFor(changes, running.schematic);
  const kept = madeImage(running, version);
  if (kept.image === null || change?.edits.length === 0) return kept;
  if (change === null) {
    const reason = 'the contents of its schematic are unknown, so they cannot be changed';
    return { ...unreadChoice(running, []), refusals: [refusal(reason, `exclude it, or ${giveImage}`)] };
  }
  return {
    ...madeImage({ ...running, schematic: change.to }, version),
    schematicBefore: running.schematic,
    extensionsAfter: 'changed',
    edits: change.edits,
  };
}

const giveImage = 'set the image with --image';

function refusal(reason: string, remedy: string): ImageRefusal {
  return { reason, remedy, canOverride: false };
}

/** Explains why no image can be derived. The user cannot override this, as there is nothing to install. */
function findImageBlocker(running: RunningImage, version: string | null): ImageRefusal | null {
  const { extensions, isCustomImage: isOwnBuild, schematic, platform, secureBoot } = running;
  if (version === null) return refusal('the target version is unknown', 'set it with --to');
  if (platform === 'container')
    return refusal('Talos in a container cannot be upgraded', 'create a new container with the new version');
  if (extensions === null && schematic === null) {
    return refusal('its extensions could not be read', `check again, or ${giveImage}`);
  }
  if (isOwnBuild) {
    return refusal(
      `runs extensions that are not from an Image Factory schematic (a custom image): ${(extensions ?? []).join(', ')}`,
      `${giveImage}, built for ${version} with these extensions`,
    );
  }
  if (secureBoot === null) {
    return refusal('unknown whether it uses secure boot', `check again, or ${giveImage}`);
  }
  if (schematic === null && secureBoot) {
    return refusal(
      'uses secure boot, but its image is not from Image Factory (a custom image)',
      `${giveImage}, signed with its keys`,
    );
  }
  return (
    findBoardBlocker(running, version) ??
    findPlatformBlocker(running, version) ??
    findCustomImageBlocker(running, version)
  );
}

/** Since 1.7, images for boards need an overlay in their schematic (release notes of 1.7). */
function findBoardBlocker({ board }: RunningImage, version: string): ImageRefusal | null {
  if (board === null || isFrom('1.7', version) === false) return null;
  const remedy = 'create a schematic with the overlay of the board at Image Factory, and set its image with --image';
  return board === unknownBoard
    ? refusal('unknown whether it is a board, which needs an overlay since 1.7', remedy)
    : refusal(`runs on the board ${board}, which needs an overlay since 1.7`, remedy);
}

function findCustomImageBlocker(running: RunningImage, version: string): ImageRefusal | null {
  const text = ownBuildReplaced(running, version);
  if (text === null) return null;
  return refusal(
    `may run a custom image (the install image in its configuration is ${text}); unknown whether the Image Factory image has the same content`,
    `${giveImage}: one built for ${version}, or from a schematic with the same content`,
  );
}

function findPlatformBlocker(running: RunningImage, version: string): ImageRefusal | null {
  if (running.platform !== null || !isFrom('1.10', version)) return null;
  const isStock = running.schematic === null && !isFrom('1.14', version) && !running.mayBootUki;
  return isStock ? null : refusal('its platform is unknown, but is part of the image name since 1.10', giveImage);
}

function unnameable({ schematic, platform }: RunningImage): ImageRefusal {
  const parts = [...(schematic === null ? [] : [`the schematic ${schematic}`]), `the platform ${platform ?? '?'}`];
  return refusal(`no image can be determined from ${parts.join(' and ')}`, giveImage);
}

function makeFor(running: RunningImage, version: string): Made {
  if (running.schematic === null) return makeStock(running, version);
  return {
    image: imageAtSource(running, running.schematic, version),
    how: 'schematic',
    schematicAfter: running.schematic,
    notes: sourceNotes(running),
  };
}

/**
 * Chooses a node's installer image: the user's image after checking it, or else one derived from what the node runs.
 * While required data is still being read, the result has no image and no blocker, and a note names that data.
 * @param version - the version after this step; null if the user gave only an image without a version in its tag
 * @param given - the image that the user gave, if any
 * @param targetVersion - the final version after all steps; null if unknown
 */
export function chooseImage(input: {
  readonly node: NodeRecord;
  readonly survey: NodeSurvey;
  readonly version: string | null;
  readonly given: string | null;
  readonly targetVersion: string | null;
  readonly schematics?: UpgradeTarget['schematics'];
}): ImageChoice {
  const { node, survey, version, given, targetVersion, schematics } = input;
  const running = runningImage(node, survey);
  const pending = pendingImageFact(node, survey);
  if (pending !== null) return unreadChoice(running, [`reading ${pending}`]);
  if (schematics) return editedImage(running, version, schematics);
  // A container cannot be upgraded with any image, so it always gets the same refusal.
  const isUseless = running.platform === 'container';
  return given === null || isUseless ? madeImage(running, version) : givenImage(running, version, targetVersion, given);
}

function unreadChoice({ schematic, extensions }: RunningImage, notes: readonly string[]): ImageChoice {
  return {
    image: null,
    how: 'none',
    schematicBefore: schematic,
    schematicAfter: null,
    extensions: extensions ?? [],
    extensionsAfter: 'unknown',
    notes,
    refusals: [],
  };
}

/**
 * Checks whether a node already runs the step's version and, if an image or edits were given, also their schematic and
 * secure boot variant. Returns null if that is unknown.
 */
export function isAtTarget(input: {
  readonly node: NodeRecord;
  readonly survey: NodeSurvey;
  readonly target: UpgradeTarget;
  readonly stepVersion: string;
}): boolean | null {
  const { node, survey, target, stepVersion } = input;
  const version = lastValue(node.facts.version)?.talosVersion ?? null;
  if (version === null || !isVersion(version)) return null;
  if (compareVersions(version, stepVersion) !== 0) return false;
  if (target.schematics) return hasEdits(runningImage(node, survey), target.schematics);
  if (target.image === null) return true;
  const reference = parseImage(target.image);
  if (reference === null) return null;
  // Earlier steps on the path to the image's version use other images.
  const { tag } = reference;
  if (tag !== null && isVersion(tag) && compareVersions(tag, stepVersion) !== 0) return true;
  return runsInstaller(runningImage(node, survey), parseInstallerName(reference));
}

function hasEdits(
  { schematic, extensions, isCustomImage: isOwnBuild }: RunningImage,
  changes: readonly SchematicChange[],
): boolean | null {
  return extensions === null ? null : !isOwnBuild && changeFor(changes, schematic)?.edits.length === 0;
}

/** Returns null for a custom image, because its name does not reveal its content. */
function runsInstaller(running: RunningImage, installer: Installer | null): boolean | null {
  const { schematic, extensions, isCustomImage: isOwnBuild, secureBoot } = running;
  if (installer === null || extensions === null) return null;
  if (installer.schematic !== schematic || isOwnBuild) return false;
  return secureBoot === null ? null : secureBoot === installer.secureBoot;
}
