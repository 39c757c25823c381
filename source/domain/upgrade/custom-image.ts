import type { ImageChoice, ImageRefusal } from '../preflight/plan.ts';
import {
  type ImageReference,
  type InstallerImageInfo,
  parseImage,
  parseInstallerName,
  vanillaSchematicId,
} from '../talos/image-reference.ts';
import { isFullVersion } from '../talos/minor-versions.ts';
import { hasFeature } from '../talos/talos-features.ts';
import { compareVersions } from '../talos/versions.ts';
import { type RunningImage, unknownBoard } from './running-image.ts';

/** Holds an image that the user gave, together with what the node runs. */
interface UserImageContext {
  readonly text: string;
  readonly reference: ImageReference;
  /** Null for a custom image, whose name does not reveal its content. */
  readonly installer: InstallerImageInfo | null;
  /** The version after this step, or else the version in the tag. It is null if neither is known. */
  readonly version: string | null;
  /** The cluster's final version, if known. An image without a version tag is assumed to have it. */
  readonly targetVersion: string | null;
  readonly running: RunningImage;
}

const omitImageRemedy = 'omit --image to derive the image from what the node runs';

/** @param key - null if the image cannot possibly work, so that the refusal cannot be overridden */
function createImageRefusal(reason: string, remedy: string, key: string | null): ImageRefusal {
  return { reason, remedy, canOverride: key !== null, ...(key !== null && { key }) };
}

/** Returns null for "latest", a digest alone, or any other tag that is not a version. */
function getTagVersion({ tag }: ImageReference): string | null {
  return tag !== null && isFullVersion(tag) ? tag : null;
}

/** Returns the empty schematic for the default image, and null for a custom image. */
function getEffectiveSchematic(installer: InstallerImageInfo | null): string | null {
  return installer && (installer.schematic ?? vanillaSchematicId);
}

function predictExtensionsOutcome({ installer, running }: UserImageContext): ImageChoice['extensionsAfter'] {
  const { extensions, schematic, isCustomImage } = running;
  const after = getEffectiveSchematic(installer);
  if (extensions === null) return after !== null && after === schematic ? 'kept' : 'unknown';
  if (after === null) return 'unknown';
  if (after === vanillaSchematicId) return extensions.length > 0 ? 'dropped' : 'none';
  if (after === schematic && !isCustomImage) return extensions.length > 0 ? 'kept' : 'none';
  return extensions.length > 0 ? 'unknown' : 'none';
}

function listImageRefusals(context: UserImageContext): readonly ImageRefusal[] {
  return [
    checkImageVersion(context),
    checkImageNameExists(context),
    checkImageContent(context),
    checkImagePlatform(context),
    checkImageSecureBoot(context),
    checkImageBoardOverlay(context),
  ].filter((refusal) => refusal !== null);
}

/** A custom image may add a suffix to the version, so "v1.13.9-zfs" counts as v1.13.9. */
function isTagForVersion(tag: string, version: string, installer: InstallerImageInfo | null): boolean {
  if (compareVersions(tag, version) === 0) return true;
  const bare = (text: string) => text.replace(/^v/, '');
  return (
    installer === null && /^[-+]/.test(bare(tag).slice(bare(version).length)) && bare(tag).startsWith(bare(version))
  );
}

function checkImageVersion(context: UserImageContext): ImageRefusal | null {
  const { reference, installer, version } = context;
  const tagged = getTagVersion(reference);
  if (tagged === null) return checkUntaggedImage(context);
  if (version === null || isTagForVersion(tagged, version, installer)) return null;
  return createImageRefusal(
    `the image is ${tagged}, but this step goes to ${version}`,
    formatWrongVersionRemedy(context, version),
    null,
  );
}

/**
 * An image without a version tag is assumed to have the final target version. It is refused for an earlier step of the
 * path, because installing it would skip that step.
 */
function checkUntaggedImage(context: UserImageContext): ImageRefusal | null {
  const { version, targetVersion } = context;
  if (version === null) {
    const reason = 'the version of the image cannot be determined from its name';
    return createImageRefusal(reason, 'set the version with --to', null);
  }
  if (targetVersion === null || compareVersions(targetVersion, version) === 0) return null;
  return createImageRefusal(
    `the image is for ${targetVersion}, but this step goes to ${version}`,
    formatWrongVersionRemedy(context, version),
    null,
  );
}

/** Using `--to` with another version is a valid remedy, because an image set in config.json is then ignored too. */
function formatWrongVersionRemedy({ targetVersion }: UserImageContext, version: string): string {
  return targetVersion === null || compareVersions(targetVersion, version) === 0
    ? `use an image of ${version}, or ${omitImageRemedy}`
    : `go to ${version} first: --to ${version} without --image, or with an image of that version`;
}

/** Rejects names under which no image is published. */
function checkImageNameExists({ reference, installer, version, running }: UserImageContext): ImageRefusal | null {
  if (installer === null || version === null) return null;
  if (installer.isStock && reference.registry === 'ghcr.io' && hasFeature('factoryOnlyInstallers', version)) {
    const platform = running.platform ?? 'metal';
    const instead = `factory.talos.dev/${platform}-installer/${vanillaSchematicId}:${version}`;
    const remedy = running.schematic === null ? `use ${instead}, or ${omitImageRemedy}` : omitImageRemedy;
    return createImageRefusal('ghcr.io/siderolabs/installer is not published after 1.13', remedy, null);
  }
  if (installer.platform !== null && hasFeature('platformInstallers', version) === false) {
    const name = `installer${installer.secureBoot ? '-secureboot' : ''}`;
    return createImageRefusal(
      `Image Factory has no ${installer.name} before 1.10`,
      `use ${name}, or ${omitImageRemedy}`,
      'installer-name',
    );
  }
  return null;
}

/** Rejects an image that may lack extensions or other content that the node has now. */
function checkImageContent(context: UserImageContext): ImageRefusal | null {
  const { installer, running } = context;
  const { extensions, schematic, isCustomImage } = running;
  const after = predictExtensionsOutcome(context);
  if (after === 'dropped') {
    return createImageRefusal(
      `removes its extensions: ${(extensions ?? []).join(', ')}`,
      `use an image with these extensions, or ${omitImageRemedy}`,
      'extensions',
    );
  }
  if (extensions === null && after === 'unknown') {
    return createImageRefusal(
      'its extensions could not be read, so the image may remove some',
      'check again',
      'extensions-unknown',
    );
  }
  // A node without custom content cannot lose any.
  if (isCustomImage || schematic === null || schematic === vanillaSchematicId) return null;
  if (installer === null) {
    return createImageRefusal(
      `unknown whether this custom image has the content of its schematic ${schematic.slice(0, 8)}`,
      omitImageRemedy,
      'schematic-unknown',
    );
  }
  if (getEffectiveSchematic(installer) === schematic) return null;
  const to = installer.schematic === null ? 'the stock image' : installer.schematic.slice(0, 8);
  return createImageRefusal(
    `changes its schematic, with extensions, kernel arguments and overlay: ${schematic.slice(0, 8)} to ${to}`,
    `use an image of ${schematic.slice(0, 8)}, or ${omitImageRemedy}`,
    'schematic',
  );
}

/** Checks that the image keeps the node's platform. For a UKI (1.10 and newer), the plain name "installer" means metal. */
function checkImagePlatform({ installer, version, running }: UserImageContext): ImageRefusal | null {
  if (installer === null) return null;
  const isFromUki = running.mayBootUki && version !== null && hasFeature('platformInstallers', version) === true;
  const platform = installer.platform ?? (isFromUki ? 'metal' : null);
  if (platform === null || platform === running.platform) return null;
  if (running.platform === null) {
    return createImageRefusal(
      `unknown whether its platform is ${platform}, like that of the image`,
      omitImageRemedy,
      'platform-unknown',
    );
  }
  return createImageRefusal(
    `changes its platform: ${running.platform} to ${platform}`,
    `use the image named ${running.platform}-installer${installer.secureBoot ? '-secureboot' : ''}, or ${omitImageRemedy}`,
    'platform',
  );
}

function checkImageSecureBoot({ installer, running }: UserImageContext): ImageRefusal | null {
  const { secureBoot } = running;
  if (installer === null || installer.secureBoot === secureBoot) return null;
  if (secureBoot === null) {
    return createImageRefusal('unknown whether it uses secure boot', 'check again', 'secure-boot-unknown');
  }
  return secureBoot
    ? createImageRefusal(
        'uses secure boot, but the image is not signed for it',
        `use the image whose name ends in -secureboot, or ${omitImageRemedy}`,
        'secure-boot',
      )
    : createImageRefusal(
        'does not use secure boot, but the image is made for it',
        `use the image whose name does not end in -secureboot, or ${omitImageRemedy}`,
        'secure-boot',
      );
}

/** Boards need an overlay since Talos 1.7. The node's current schematic cannot have one, as 1.6 had no overlays. */
function checkImageBoardOverlay({ installer, version, running }: UserImageContext): ImageRefusal | null {
  const { board, schematic } = running;
  if (board === null || version === null || hasFeature('boardOverlays', version) === false) return null;
  const isOther = installer !== null && !installer.isStock && installer.schematic !== schematic;
  if (isOther && installer.schematic !== vanillaSchematicId) return null;
  const name = board === unknownBoard ? 'may be a board' : `runs on the board ${board}`;
  return createImageRefusal(
    `${name}, which needs an overlay since 1.7; unknown whether the image has it`,
    'create a schematic with the overlay of the board at Image Factory, and use its image',
    'overlay',
  );
}

/**
 * @param stepVersion - the version after this step, or null if unknown
 * @param targetVersion - the version to assume if the tag has none, or null if unknown
 */
export function assessUserImage(
  running: RunningImage,
  stepVersion: string | null,
  targetVersion: string | null,
  text: string,
): ImageChoice {
  const reference = parseImage(text);
  const extensions = running.extensions ?? [];
  const common = { schematicBefore: running.schematic, extensions };
  if (reference === null) {
    const refusals = [
      createImageRefusal(`${text} is not an image reference`, 'write it as REGISTRY/REPOSITORY:TAG', null),
    ];
    return {
      ...common,
      image: null,
      how: 'none',
      schematicAfter: null,
      extensionsAfter: 'unknown',
      notes: [],
      refusals,
    };
  }
  const version = stepVersion ?? getTagVersion(reference);
  const installer = parseInstallerName(reference);
  const context: UserImageContext = { text, reference, installer, version, targetVersion, running };
  return {
    ...common,
    // Talos stores it without the tag, and would not find it by its full name (lifecycle/container.go).
    image: reference.digest === null ? text : text.replace(`:${reference.tag}@`, '@'),
    how: 'given',
    schematicAfter: context.installer?.schematic ?? null,
    extensionsAfter: predictExtensionsOutcome(context),
    notes: [...listVersionNotes(context), ...listCustomImageNotes(context)],
    refusals: listImageRefusals(context),
  };
}

function listVersionNotes({ reference, version }: UserImageContext): readonly string[] {
  const { tag, digest } = reference;
  if (version === null || getTagVersion(reference) !== null) {
    return digest !== null && tag !== null ? ['the digest decides what is installed, not the tag'] : [];
  }
  const name = digest === null ? `tag ${tag ?? 'latest'}` : 'digest';
  return [`unknown from its ${name} whether the image is ${version}`];
}

/** Lists what is unknown about a custom image, whose name does not reveal its content. It is empty for other images. */
function listCustomImageNotes({ installer, version, running }: UserImageContext): readonly string[] {
  if (installer !== null) return [];
  const { secureBoot, platform, mayBootUki } = running;
  const carriesPlatform = mayBootUki && version !== null && hasFeature('platformInstallers', version) === true;
  return [
    'the extensions of this custom image are unknown',
    ...(secureBoot === false ? [] : ['unknown whether it is signed for secure boot']),
    ...(carriesPlatform && platform !== 'metal'
      ? [`unknown whether it is for the platform ${platform ?? 'of the node'}`]
      : []),
  ];
}
