import { getLastValue } from '../base/loaded.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import type { ImageChoice, ImageRefusal } from '../preflight/plan.ts';
import type { NodeSurvey } from '../preflight/survey.ts';
import {
  findSchematicId,
  formatImage,
  type ImageReference,
  type InstallerImageInfo,
  parseImage,
  parseInstallerName,
  type UpgradeTarget,
  vanillaSchematicId,
} from '../talos/image-reference.ts';
import { isFullVersion } from '../talos/minor-versions.ts';
import { findSchematicChange, type SchematicChange } from '../talos/schematic-change.ts';
import { hasFeature } from '../talos/talos-features.ts';
import { compareVersions } from '../talos/versions.ts';
import { assessUserImage } from './custom-image.ts';
import { checkImageSource, listImageSourceNotes, resolveSchematicImage } from './image-source.ts';
import { findPendingImageFact, getRunningImage, type RunningImage, unknownBoard } from './running-image.ts';

// - With `--image`, a node is at the target only if its schematic and Secure Boot match too. An image without a
//   version tag counts as the final target, so earlier steps refuse it. From 1.14 on, `ghcr.io/siderolabs/installer`
//   is always refused.
// - `FACTORY` is the place of the configured install image if that is named after any schematic; a copy such as
//   `REGISTRY/talos/SCHEMATIC` keeps that form. Otherwise it is the factory that the node reports, or the public one.
//   If that may be wrong, the check images asks.

const defaultInstallerImage: ImageReference = {
  registry: 'ghcr.io',
  repository: 'siderolabs/installer',
  tag: null,
  digest: null,
};

interface DerivedImage {
  readonly image: string | null;
  readonly how: ImageChoice['how'];
  readonly schematicAfter: string | null;
  readonly notes: readonly string[];
}

/** The default installer image is not published after Talos 1.13 (release notes of 1.14). */
const isDefaultImageRetired = (version: string) => hasFeature('factoryOnlyInstallers', version) === true;

/** The default image is built for the metal platform, so it would switch a UKI node of another platform to metal. */
function wouldSwitchToMetal({ platform, mayBootUki }: RunningImage, version: string): boolean {
  return hasFeature('platformInstallers', version) === true && mayBootUki && platform !== 'metal';
}

/**
 * Returns the configured install image if it may be a custom build (e.g. with an overlay or kernel modules) that the
 * upgrade would replace with a different image, rather than with a newer tag. Returns null otherwise.
 */
function findReplacedCustomImage(running: RunningImage, version: string): string | null {
  const { configured, schematic } = running;
  if (schematic !== null || !configured?.reference) return null;
  if (parseInstallerName(configured.reference) || findSchematicId(configured.reference)) return null;
  return isDefaultImageRetired(version) || wouldSwitchToMetal(running, version) ? configured.text : null;
}

/** A node with no schematic or extensions gets the default image if possible, else the empty schematic. */
function deriveDefaultImage(running: RunningImage, version: string): DerivedImage {
  const { platform } = running;
  if (!isDefaultImageRetired(version) && !wouldSwitchToMetal(running, version)) {
    return { ...resolveDefaultInstaller(running, version), how: 'stock', schematicAfter: null };
  }
  const reason = isDefaultImageRetired(version)
    ? 'the stock image ghcr.io/siderolabs/installer is not published after 1.13'
    : `the stock image would change the platform from ${platform} to metal`;
  const { configured } = running;
  const mirror =
    configured === null || getDefaultImageRegistry(configured.reference) === 'ghcr.io' ? null : configured.text;
  return {
    image: resolveSchematicImage(running, vanillaSchematicId, version),
    how: 'empty schematic',
    schematicAfter: vanillaSchematicId,
    notes: [
      `${reason}, so the Image Factory image without extensions is used`,
      ...(mirror === null ? [] : [`the install image in its configuration, ${mirror}, is not used`]),
    ],
  };
}

function getDefaultImageRegistry(reference: ImageReference | null): string | null {
  return reference && parseInstallerName(reference)?.isStock ? reference.registry : null;
}

/**
 * Uses the configured install image's repository. A factory image is ignored, as a node without a schematic cannot run
 * it.
 */
function resolveDefaultInstaller(
  { configured, isConfigurationRead }: RunningImage,
  version: string,
): { readonly image: string; readonly notes: readonly string[] } {
  const image = (reference: ImageReference) => formatImage({ ...reference, tag: version, digest: null });
  const fallback = image(defaultInstallerImage);
  if (!isConfigurationRead)
    return {
      image: fallback,
      notes: ['its machine configuration could not be read, so the stock image is pulled from ghcr.io'],
    };
  if (configured === null) return { image: fallback, notes: [] };
  const { reference, text } = configured;
  if (reference === null || findSchematicId(reference) !== null) {
    return {
      image: fallback,
      notes: [`the install image in its configuration, ${text}, is not the running one`],
    };
  }
  return { image: image(reference), notes: [] };
}

/**
 * Derives the image from what the node runs, or reports why there is none.
 * @param version - the version after this step
 */
function chooseDerivedImage(running: RunningImage, version: string | null): ImageChoice {
  const refusal = findImageBlocker(running, version);
  const derived = refusal === null && version !== null ? deriveImage(running, version) : null;
  const derivedRefusal =
    derived && (derived.image === null ? buildInvalidNameRefusal(running) : checkImageSource(running, derived.image));
  const refusals = [refusal ?? derivedRefusal].filter((imageRefusal) => imageRefusal !== null);
  const extensions = running.extensions ?? [];
  const isDerived = derived !== null && derived.image !== null;
  return {
    image: derived?.image ?? null,
    how: isDerived ? derived.how : 'none',
    schematicBefore: running.schematic,
    schematicAfter: isDerived ? derived.schematicAfter : null,
    extensions,
    extensionsAfter: !isDerived ? 'unknown' : running.extensions?.length === 0 ? 'none' : 'kept',
    notes: isDerived ? derived.notes : [],
    refusals,
  };
}

/** Chooses the image of the node's schematic with the user's edits applied. */
function chooseEditedImage(
  running: RunningImage,
  version: string | null,
  changes: readonly SchematicChange[],
): ImageChoice {
  const change = findSchematicChange(changes, running.schematic);
  const unedited = chooseDerivedImage(running, version);
  if (unedited.image === null || change?.edits.length === 0) return unedited;
  if (change === null) {
    const reason = 'the contents of its schematic are unknown, so they cannot be changed';
    return { ...emptyImageChoice(running, []), refusals: [createRefusal(reason, `exclude it, or ${setImageRemedy}`)] };
  }
  return {
    ...chooseDerivedImage({ ...running, schematic: change.to }, version),
    schematicBefore: running.schematic,
    extensionsAfter: 'changed',
    edits: change.edits,
  };
}

function choosePreviousImage(running: RunningImage, version: string | null, schematic: string): ImageChoice {
  const choice = chooseDerivedImage({ ...running, schematic }, version);
  const notes = ['it gets the schematic that it had before its upgrade', ...choice.notes];
  return { ...choice, schematicBefore: running.schematic, extensionsAfter: 'unknown', notes };
}

const setImageRemedy = 'set the image with --image';

function createRefusal(reason: string, remedy: string): ImageRefusal {
  return { reason, remedy, canOverride: false };
}

/** Explains why no image can be derived. The user cannot override this, as there is nothing to install. */
function findImageBlocker(running: RunningImage, version: string | null): ImageRefusal | null {
  const { extensions, isCustomImage, schematic, platform, secureBoot } = running;
  if (version === null) return createRefusal('the target version is unknown', 'set it with --to');
  if (platform === 'container')
    return createRefusal('Talos in a container cannot be upgraded', 'create a new container with the new version');
  if (extensions === null && schematic === null) {
    return createRefusal('its extensions could not be read', `check again, or ${setImageRemedy}`);
  }
  if (isCustomImage) {
    return createRefusal(
      `runs extensions that are not from an Image Factory schematic (a custom image): ${(extensions ?? []).join(', ')}`,
      `${setImageRemedy}, built for ${version} with these extensions`,
    );
  }
  if (secureBoot === null) {
    return createRefusal('unknown whether it uses secure boot', `check again, or ${setImageRemedy}`);
  }
  if (schematic === null && secureBoot) {
    return createRefusal(
      'uses secure boot, but its image is not from Image Factory (a custom image)',
      `${setImageRemedy}, signed with its keys`,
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
  if (board === null || hasFeature('boardOverlays', version) === false) return null;
  const remedy = 'create a schematic with the overlay of the board at Image Factory, and set its image with --image';
  return board === unknownBoard
    ? createRefusal('unknown whether it is a board, which needs an overlay since 1.7', remedy)
    : createRefusal(`runs on the board ${board}, which needs an overlay since 1.7`, remedy);
}

function findCustomImageBlocker(running: RunningImage, version: string): ImageRefusal | null {
  const text = findReplacedCustomImage(running, version);
  if (text === null) return null;
  return createRefusal(
    `may run a custom image (the install image in its configuration is ${text}); unknown whether the Image Factory image has the same content`,
    `${setImageRemedy}: one built for ${version}, or from a schematic with the same content`,
  );
}

function findPlatformBlocker(running: RunningImage, version: string): ImageRefusal | null {
  if (running.platform !== null || !hasFeature('platformInstallers', version)) return null;
  const isStock = running.schematic === null && !hasFeature('factoryOnlyInstallers', version) && !running.mayBootUki;
  return isStock
    ? null
    : createRefusal('its platform is unknown, but is part of the image name since 1.10', setImageRemedy);
}

function buildInvalidNameRefusal({ schematic, platform }: RunningImage): ImageRefusal {
  const parts = [...(schematic === null ? [] : [`the schematic ${schematic}`]), `the platform ${platform ?? '?'}`];
  return createRefusal(`no image can be determined from ${parts.join(' and ')}`, setImageRemedy);
}

function deriveImage(running: RunningImage, version: string): DerivedImage {
  if (running.schematic === null) return deriveDefaultImage(running, version);
  return {
    image: resolveSchematicImage(running, running.schematic, version),
    how: 'schematic',
    schematicAfter: running.schematic,
    notes: listImageSourceNotes(running),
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
  /** Set if the node goes back to the image that it had before an upgrade. */
  readonly previousSchematic?: string | null;
}): ImageChoice {
  const { node, survey, version, given, targetVersion, schematics, previousSchematic } = input;
  const running = getRunningImage(node, survey);
  const pending = findPendingImageFact(node, survey);
  if (pending !== null) return emptyImageChoice(running, [`reading ${pending}`]);
  if (schematics) return chooseEditedImage(running, version, schematics);
  if (previousSchematic && previousSchematic !== running.schematic)
    return choosePreviousImage(running, version, previousSchematic);
  // A container cannot be upgraded with any image, so it always gets the same refusal.
  const isContainer = running.platform === 'container';
  return given === null || isContainer
    ? chooseDerivedImage(running, version)
    : assessUserImage(running, version, targetVersion, given);
}

function emptyImageChoice({ schematic, extensions }: RunningImage, notes: readonly string[]): ImageChoice {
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
  const version = getLastValue(node.facts.version)?.talosVersion ?? null;
  if (version === null || !isFullVersion(version)) return null;
  if (compareVersions(version, stepVersion) !== 0) return false;
  if (target.schematics) return areEditsApplied(getRunningImage(node, survey), target.schematics);
  if (target.image === null) return true;
  const reference = parseImage(target.image);
  if (reference === null) return null;
  // In an earlier step of the path, the given image does not apply yet, so the version alone decides.
  const { tag } = reference;
  if (tag !== null && isFullVersion(tag) && compareVersions(tag, stepVersion) !== 0) return true;
  return isInstalledFromImage(getRunningImage(node, survey), parseInstallerName(reference));
}

function areEditsApplied(
  { schematic, extensions, isCustomImage }: RunningImage,
  changes: readonly SchematicChange[],
): boolean | null {
  return extensions === null ? null : !isCustomImage && findSchematicChange(changes, schematic)?.edits.length === 0;
}

/** Whether the node runs this installer's schematic and secure boot variant. Null if unknown, e.g. for a custom image. */
function isInstalledFromImage(running: RunningImage, installer: InstallerImageInfo | null): boolean | null {
  const { schematic, extensions, isCustomImage, secureBoot } = running;
  if (installer === null || extensions === null) return null;
  if (installer.schematic !== schematic || isCustomImage) return false;
  return secureBoot === null ? null : secureBoot === installer.secureBoot;
}
