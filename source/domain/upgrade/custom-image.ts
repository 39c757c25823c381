import {
  emptySchematic,
  type ImageReference,
  type Installer,
  parseImage,
  parseInstallerName,
} from '../image-reference.ts';
import { isFrom, isVersion } from '../minors.ts';
import type { ImageChoice, ImageRefusal } from '../preflight/plan.ts';
import { compareVersions } from '../versions.ts';
import { type RunningImage, unknownBoard } from './running-image.ts';

/** Holds an image that the user gave, together with what the node runs. */
interface Given {
  readonly text: string;
  readonly reference: ImageReference;
  /** This is null for a custom image, whose name does not reveal its content. */
  readonly installer: Installer | null;
  /** This is the version after this step, or else the version in the tag. It is null if neither is known. */
  readonly version: string | null;
  /** This is the cluster's final version, if known. An image without a version tag is assumed to have it. */
  readonly targetVersion: string | null;
  readonly running: RunningImage;
}

const leaveOut = 'omit --image to derive the image from what the node runs';

/** @param key - null if the image cannot possibly work, so that the refusal cannot be overridden */
function refusal(reason: string, remedy: string, key: string | null): ImageRefusal {
  return { reason, remedy, canOverride: key !== null, ...(key !== null && { key }) };
}

/** Returns null for "latest", a digest alone, or any other tag that is not a version. */
function getTagVersion({ tag }: ImageReference): string | null {
  return tag !== null && isVersion(tag) ? tag : null;
}

/** Returns the empty schematic for the default image, and null for a custom image. */
function amountsTo(installer: Installer | null): string | null {
  return installer && (installer.schematic ?? emptySchematic);
}

function extensionsAfter({ installer, running }: Given): ImageChoice['extensionsAfter'] {
  const { extensions, schematic, isCustomImage: isOwnBuild } = running;
  const after = amountsTo(installer);
  if (extensions === null) return after !== null && after === schematic ? 'kept' : 'unknown';
  if (after === null) return 'unknown';
  if (after === emptySchematic) return extensions.length > 0 ? 'dropped' : 'none';
  if (after === schematic && !isOwnBuild) return extensions.length > 0 ? 'kept' : 'none';
  return extensions.length > 0 ? 'unknown' : 'none';
}

function givenRefusals(given: Given): readonly ImageRefusal[] {
  return [
    versionRefusal(given),
    nameRefusal(given),
    contentRefusal(given),
    platformRefusal(given),
    secureBootRefusal(given),
    boardRefusal(given),
  ].filter((one) => one !== null);
}

/** A custom image may add a suffix to the version, so "v1.13.9-zfs" counts as v1.13.9. */
function isOfVersion(tag: string, version: string, installer: Installer | null): boolean {
  if (compareVersions(tag, version) === 0) return true;
  const bare = (text: string) => text.replace(/^v/, '');
  return (
    installer === null && /^[-+]/.test(bare(tag).slice(bare(version).length)) && bare(tag).startsWith(bare(version))
  );
}

function versionRefusal(given: Given): ImageRefusal | null {
  const { reference, installer, version } = given;
  const tagged = getTagVersion(reference);
  if (tagged === null) return untaggedRefusal(given);
  if (version === null || isOfVersion(tagged, version, installer)) return null;
  return refusal(`the image is ${tagged}, but this step goes to ${version}`, stepRemedy(given, version), null);
}

/**
 * An untagged image is assumed to have the target version. It is never used for an earlier step, because it would skip
 * that step.
 */
function untaggedRefusal(given: Given): ImageRefusal | null {
  const { version, targetVersion } = given;
  if (version === null) {
    const reason = 'the version of the image cannot be determined from its name';
    return refusal(reason, 'set the version with --to', null);
  }
  if (targetVersion === null || compareVersions(targetVersion, version) === 0) return null;
  return refusal(
    `the image is for ${targetVersion}, but this step goes to ${version}`,
    stepRemedy(given, version),
    null,
  );
}

/** If `--to` differs from the version the image is for, an image in config.json is ignored as well. */
function stepRemedy({ targetVersion }: Given, version: string): string {
  return targetVersion === null || compareVersions(targetVersion, version) === 0
    ? `use an image of ${version}, or ${leaveOut}`
    : `go to ${version} first: --to ${version} without --image, or with an image of that version`;
}

/** Rejects names under which no image is published. */
function nameRefusal({ reference, installer, version, running }: Given): ImageRefusal | null {
  if (installer === null || version === null) return null;
  if (installer.isStock && reference.registry === 'ghcr.io' && isFrom('1.14', version)) {
    const platform = running.platform ?? 'metal';
    const instead = `factory.talos.dev/${platform}-installer/${emptySchematic}:${version}`;
    const remedy = running.schematic === null ? `use ${instead}, or ${leaveOut}` : leaveOut;
    return refusal('ghcr.io/siderolabs/installer is not published after 1.13', remedy, null);
  }
  if (installer.platform !== null && isFrom('1.10', version) === false) {
    const name = `installer${installer.secureBoot ? '-secureboot' : ''}`;
    return refusal(
      `Image Factory has no ${installer.name} before 1.10`,
      `use ${name}, or ${leaveOut}`,
      'installer-name',
    );
  }
  return null;
}

/** Rejects an image that may lack extensions or other content that the node has now. */
function contentRefusal(given: Given): ImageRefusal | null {
  const { installer, running } = given;
  const { extensions, schematic, isCustomImage: isOwnBuild } = running;
  const after = extensionsAfter(given);
  if (after === 'dropped') {
    return refusal(
      `removes its extensions: ${(extensions ?? []).join(', ')}`,
      `use an image with these extensions, or ${leaveOut}`,
      'extensions',
    );
  }
  if (extensions === null && after === 'unknown') {
    return refusal(
      'its extensions could not be read, so the image may remove some',
      'check again',
      'extensions-unknown',
    );
  }
  // A node without custom content cannot lose any.
  if (isOwnBuild || schematic === null || schematic === emptySchematic) return null;
  if (installer === null) {
    return refusal(
      `unknown whether this custom image has the content of its schematic ${schematic.slice(0, 8)}`,
      leaveOut,
      'schematic-unknown',
    );
  }
  if (amountsTo(installer) === schematic) return null;
  const to = installer.schematic === null ? 'the stock image' : installer.schematic.slice(0, 8);
  return refusal(
    `changes its schematic, with extensions, kernel arguments and overlay: ${schematic.slice(0, 8)} to ${to}`,
    `use an image of ${schematic.slice(0, 8)}, or ${leaveOut}`,
    'schematic',
  );
}

/** Only a UKI (1.10 and newer) contains its platform, so from then on "installer" means metal. */
function platformRefusal({ installer, version, running }: Given): ImageRefusal | null {
  if (installer === null) return null;
  const isFromUki = running.mayBootUki && version !== null && isFrom('1.10', version) === true;
  const platform = installer.platform ?? (isFromUki ? 'metal' : null);
  if (platform === null || platform === running.platform) return null;
  if (running.platform === null) {
    return refusal(`unknown whether its platform is ${platform}, like that of the image`, leaveOut, 'platform-unknown');
  }
  return refusal(
    `changes its platform: ${running.platform} to ${platform}`,
    `use the image named ${running.platform}-installer${installer.secureBoot ? '-secureboot' : ''}, or ${leaveOut}`,
    'platform',
  );
}

function secureBootRefusal({ installer, running }: Given): ImageRefusal | null {
  const { secureBoot } = running;
  if (installer === null || installer.secureBoot === secureBoot) return null;
  if (secureBoot === null) {
    return refusal('unknown whether it uses secure boot', 'check again', 'secure-boot-unknown');
  }
  return secureBoot
    ? refusal(
        'uses secure boot, but the image is not signed for it',
        `use the image whose name ends in -secureboot, or ${leaveOut}`,
        'secure-boot',
      )
    : refusal(
        'does not use secure boot, but the image is made for it',
        `use the image whose name does not end in -secureboot, or ${leaveOut}`,
        'secure-boot',
      );
}

/** An image with the node's current schematic has no overlay, because Talos 1.6 did not support overlays. */
function boardRefusal({ installer, version, running }: Given): ImageRefusal | null {
  const { board, schematic } = running;
  if (board === null || version === null || isFrom('1.7', version) === false) return null;
  const isOther = installer !== null && !installer.isStock && installer.schematic !== schematic;
  if (isOther && installer.schematic !== emptySchematic) return null;
  const name = board === unknownBoard ? 'may be a board' : `runs on the board ${board}`;
  return refusal(
    `${name}, which needs an overlay since 1.7; unknown whether the image has it`,
    'create a schematic with the overlay of the board at Image Factory, and use its image',
    'overlay',
  );
}

/**
 * @param stepVersion - the version after this step, or null if unknown
 * @param targetVersion - the version to assume if the tag has none, or null if unknown
 */
export function givenImage(
  running: RunningImage,
  stepVersion: string | null,
  targetVersion: string | null,
  text: string,
): ImageChoice {
  const reference = parseImage(text);
  const extensions = running.extensions ?? [];
  const common = { schematicBefore: running.schematic, extensions };
  if (reference === null) {
    const refusals = [refusal(`${text} is not an image reference`, 'write it as REGISTRY/REPOSITORY:TAG', null)];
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
  const given: Given = { text, reference, installer, version, targetVersion, running };
  return {
    ...common,
    image: text,
    how: 'given',
    schematicAfter: given.installer?.schematic ?? null,
    extensionsAfter: extensionsAfter(given),
    notes: [...versionNotes(given), ...contentNotes(given)],
    refusals: givenRefusals(given),
  };
}

function versionNotes({ reference, version }: Given): readonly string[] {
  const { tag, digest } = reference;
  if (version === null || getTagVersion(reference) !== null) {
    return digest !== null && tag !== null ? ['the digest decides what is installed, not the tag'] : [];
  }
  const name = digest === null ? `tag ${tag ?? 'latest'}` : 'digest';
  return [`unknown from its ${name} whether the image is ${version}`];
}

/** Returns null for a custom image, because its name does not reveal its content. */
function contentNotes({ installer, version, running }: Given): readonly string[] {
  if (installer !== null) return [];
  const { secureBoot, platform, mayBootUki } = running;
  const carriesPlatform = mayBootUki && version !== null && isFrom('1.10', version) === true;
  return [
    'the extensions of this custom image are unknown',
    ...(secureBoot === false ? [] : ['unknown whether it is signed for secure boot']),
    ...(carriesPlatform && platform !== 'metal'
      ? [`unknown whether it is for the platform ${platform ?? 'of the node'}`]
      : []),
  ];
}
