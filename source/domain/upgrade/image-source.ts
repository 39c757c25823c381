import type { ImageRefusal } from '../preflight/plan.ts';
import {
  findSchematicId,
  formatImage,
  getFactoryLocation,
  type ImageReference,
  parseImage,
  parseInstallerName,
  publicFactoryHost,
} from '../talos/image-reference.ts';
import { formatFactoryImage, type RunningImage } from './running-image.ts';

const isPublicImage = (reference: ImageReference): boolean =>
  reference.registry === publicFactoryHost ||
  (reference.registry === 'ghcr.io' && reference.repository.startsWith('siderolabs/'));

/**
 * Returns the configured install image if it shows where schematic images are hosted. The schematic in its name may be
 * outdated, because an upgrade does not change the configuration.
 */
function findSchematicImageSource({ configured, factoryHost }: RunningImage): ImageReference | null {
  const reference = configured?.reference;
  if (!reference || findSchematicId(reference) === null) return null;
  // An install image on the public factory is ignored if another factory built the running image.
  const isBuiltElsewhere = factoryHost !== null && factoryHost !== publicFactoryHost;
  return isPublicImage(reference) && isBuiltElsewhere ? null : reference;
}

/** Returns the schematic's image on the registry of the running image, or null if the name is invalid. */
export function resolveSchematicImage(running: RunningImage, schematic: string, version: string): string | null {
  const template = findSchematicImageSource(running);
  if (template === null)
    return formatFactoryImage(running.factoryHost ?? publicFactoryHost, schematic, running, version);
  if (parseInstallerName(template))
    return formatFactoryImage(getFactoryLocation(template), schematic, running, version);
  const repository = template.repository.replace(/[^/]+$/, schematic);
  return formatImage({ ...template, repository, tag: version, digest: null });
}

/** Each factory has its own signing keys, and a node only boots images that are signed with keys that it trusts. */
const isSignerUnknown = (running: RunningImage): boolean =>
  running.secureBoot === true && running.factoryHost === null && findSchematicImageSource(running) === null;

/** Returns notes on where the image is pulled from, if the configured install image does not show its source. */
export function listImageSourceNotes(running: RunningImage): readonly string[] {
  const { configured, factoryHost } = running;
  if (configured === null || findSchematicImageSource(running) !== null) return [];
  return [
    `the install image in its configuration, ${configured.text}, is not the running one, so its schematic is pulled from ${factoryHost ?? publicFactoryHost}`,
    ...(isSignerUnknown(running) ? [`unknown whether ${publicFactoryHost} signed its current image`] : []),
  ];
}

/** Explains why this registry may not be the running image's source. Returns null if nothing suggests that. */
function findRegistryWarning(running: RunningImage, registry: string | null): string | null {
  const { configured, isConfigurationRead } = running;
  if (!isConfigurationRead) return 'its machine configuration could not be read';
  if (configured?.reference && !isPublicImage(configured.reference) && configured.reference.registry !== registry) {
    return `the install image in its configuration is ${configured.text}`;
  }
  // An unknown signer is reported only without an install image. An image on Sidero Labs' registry just gets a note.
  return isSignerUnknown(running) && !configured?.reference
    ? 'it is unknown which factory signed its current image'
    : null;
}

/** Returns a refusal, which the user can override, if the registry may not be the one the node uses. */
export function checkImageSource(running: RunningImage, image: string): ImageRefusal | null {
  const registry = parseImage(image)?.registry ?? null;
  const warning = findRegistryWarning(running, registry);
  if (warning === null) return null;
  return {
    reason: `would pull from ${registry}, but ${warning}`,
    remedy: 'set the image with --image, or put the image that it runs into its machine configuration',
    canOverride: true,
    key: 'registry',
  };
}
