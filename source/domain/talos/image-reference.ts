import type { SchematicChange } from './schematic-change.ts';

/** The parts of a reference, e.g. "harbor.lan:8443/talos/metal-installer/ID:v1.13.9@sha256:…". */
export interface ImageReference {
  /** The registry includes its port. If it is null, containerd uses docker.io. */
  readonly registry: string | null;
  /** An example is "siderolabs/installer". */
  readonly repository: string;
  /** If this is null and there is no digest, containerd uses "latest". */
  readonly tag: string | null;
  /** The digest includes its algorithm, e.g. "sha256:…". If there is one, the tag is ignored. */
  readonly digest: string | null;
}

/** Describes an installer whose name reveals its content: an Image Factory image or Sidero Labs' default one. */
export interface InstallerImageInfo {
  /** The schematic ID, or null for the default image. */
  readonly schematic: string | null;
  /** An example is "metal-installer-secureboot". */
  readonly name: string;
  /** The platform, e.g. "metal". It is null for plain "installer", which the factory treats as metal. */
  readonly platform: string | null;
  readonly secureBoot: boolean;
  readonly isStock: boolean;
}

/** The hash of the schematic without extensions, kernel arguments or overlay. */
export const vanillaSchematicId = '376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba';

const maxReferenceLength = 512;
/** These patterns follow the grammar in reference.go of the distribution project. */
const pathComponentRegexSource = /[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*/.source;
const hostRegexSource =
  /(?:[A-Za-z0-9](?:[A-Za-z0-9-]*[A-Za-z0-9])?(?:\.[A-Za-z0-9](?:[A-Za-z0-9-]*[A-Za-z0-9])?)*|\[[0-9a-fA-F:]+\])(?::\d+)?/
    .source;
const registryPattern = new RegExp(`^${hostRegexSource}$`);
const repositoryTagPattern = new RegExp(
  `^(${pathComponentRegexSource}(?:/${pathComponentRegexSource})*)(?::([A-Za-z0-9_][A-Za-z0-9_.-]{0,127}))?(?:@([a-z0-9]+(?:[+._-][a-z0-9]+)*:[0-9a-f]{32,128}))?$`,
);

/** Returns null for an invalid reference, e.g. one with a URL scheme, spaces or capitals in its path. */
export function parseImage(text: string): ImageReference | null {
  if (text.length > maxReferenceLength) return null;
  const slash = text.indexOf('/');
  const first = text.slice(0, Math.max(0, slash));
  // As in Docker, the first part is a registry if it has a dot or a port, or is "localhost".
  const hasRegistry = /[.:]/.test(first) || first === 'localhost';
  if (hasRegistry && !registryPattern.test(first)) return null;
  const [, repository, tag = null, digest = null] =
    repositoryTagPattern.exec(hasRegistry ? text.slice(slash + 1) : text) ?? [];
  if (repository === undefined) return null;
  return { registry: hasRegistry ? first : null, repository, tag, digest };
}

/** The inverse of {@link parseImage}. */
export function formatImage({ registry, repository, tag, digest }: ImageReference): string {
  const name = registry === null ? repository : `${registry}/${repository}`;
  return `${name}${tag === null ? '' : `:${tag}`}${digest === null ? '' : `@${digest}`}`;
}

const installerNamePattern = /^(?:([a-z0-9-]+)-)?installer(-secureboot)?$/;
const schematicIdPattern = /^[0-9a-f]{64}$/;

/**
 * Returns null for a custom image. Factory images are named ".../NAME/SCHEMATIC", and the default image and its mirrors
 * ".../siderolabs/installer".
 */
export function parseInstallerName({ repository }: ImageReference): InstallerImageInfo | null {
  const parts = repository.split('/');
  const [last = '', before = ''] = parts.reverse();
  if (before === 'siderolabs' && last === 'installer') {
    return { schematic: null, name: last, platform: null, secureBoot: false, isStock: true };
  }
  const match = schematicIdPattern.test(last) ? installerNamePattern.exec(before) : null;
  if (!match) return null;
  const [name, platform = null, suffix] = match;
  return { schematic: last, name, platform, secureBoot: suffix !== undefined, isStock: false };
}

/** Returns the schematic ID that ends the repository, even in a copy such as "registry.lan/talos/ID", or null. */
export function findSchematicId({ repository }: ImageReference): string | null {
  const last = repository.split('/').at(-1) ?? '';
  return schematicIdPattern.test(last) ? last : null;
}

/** Returns everything before NAME/SCHEMATIC, e.g. "harbor.lan:8443/talos". */
export function getFactoryLocation({ registry, repository }: ImageReference): string {
  const path = repository.split('/').slice(0, -2);
  return [...(registry === null ? [] : [registry]), ...path].join('/');
}

export const publicFactoryHost = 'factory.talos.dev';

/** At least one of `version` and `image` is set. */
export interface UpgradeTarget {
  /** The version has a leading v, e.g. "v1.13.9". It is null if only an image without a version is given. */
  readonly version: string | null;
  /** The image from `--image` or config.json. If it is null, the image is derived from what each node runs. */
  readonly image: string | null;
  /** The new schematics after extensions or kernel arguments changed. This is never set together with `image`. */
  readonly schematics?: readonly SchematicChange[] | undefined;
  /** Kubernetes is upgraded to this version afterwards. */
  readonly kubernetes?: string | undefined;
  /** The way leaves the running minor without installing its latest patch first. */
  readonly skipsPatchRound?: boolean | undefined;
}
