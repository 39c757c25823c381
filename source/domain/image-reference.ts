import type { SchematicChange } from './schematic-change.ts';

/** The parts of a reference, e.g. "harbor.lan:8443/talos/metal-installer/ID:v1.13.9@sha256:…". */
export interface ImageReference {
  /** With its port; null if missing (containerd then uses docker.io). */
  readonly registry: string | null;
  /** E.g. "siderolabs/installer". */
  readonly repository: string;
  /** null if missing (containerd then uses "latest", unless there is a digest). */
  readonly tag: string | null;
  /** With its algorithm, e.g. "sha256:…". If there is a digest, the tag is ignored. */
  readonly digest: string | null;
}

/** An installer whose name shows its content: from an Image Factory, or Sidero Labs' stock image. */
export interface Installer {
  /** The schematic id; null for the stock image. */
  readonly schematic: string | null;
  /** E.g. "metal-installer-secureboot". */
  readonly name: string;
  /** E.g. "metal"; null if not in the name ("installer", which the factory treats as metal). */
  readonly platform: string | null;
  readonly secureBoot: boolean;
  readonly isStock: boolean;
}

/** The schematic without extensions, kernel arguments or overlay (the id is a hash of its content). */
export const emptySchematic = '376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba';

const longest = 512;
/** The grammar of the distribution project (reference.go). */
const component = /[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*/.source;
const host =
  /(?:[A-Za-z0-9](?:[A-Za-z0-9-]*[A-Za-z0-9])?(?:\.[A-Za-z0-9](?:[A-Za-z0-9-]*[A-Za-z0-9])?)*|\[[0-9a-fA-F:]+\])(?::\d+)?/
    .source;
const registryPattern = new RegExp(`^${host}$`);
const remainder = new RegExp(
  `^(${component}(?:/${component})*)(?::([A-Za-z0-9_][A-Za-z0-9_.-]{0,127}))?(?:@([a-z0-9]+(?:[+._-][a-z0-9]+)*:[0-9a-f]{32,128}))?$`,
);

/** Parses an image reference; null if it is not valid (a URL with a scheme, spaces, capital letters in the path). */
export function parseImage(text: string): ImageReference | null {
  if (text.length > longest) return null;
  const slash = text.indexOf('/');
  const first = text.slice(0, Math.max(0, slash));
  // Docker's rule: a first part with a dot or a port, or "localhost", is a registry.
  const hasRegistry = /[.:]/.test(first) || first === 'localhost';
  if (hasRegistry && !registryPattern.test(first)) return null;
  const [, repository, tag = null, digest = null] = remainder.exec(hasRegistry ? text.slice(slash + 1) : text) ?? [];
  if (repository === undefined) return null;
  return { registry: hasRegistry ? first : null, repository, tag, digest };
}

/** The text of a reference: the inverse of {@link parseImage}. */
export function formatImage({ registry, repository, tag, digest }: ImageReference): string {
  const name = registry === null ? repository : `${registry}/${repository}`;
  return `${name}${tag === null ? '' : `:${tag}`}${digest === null ? '' : `@${digest}`}`;
}

const installerName = /^(?:([a-z0-9-]+)-)?installer(-secureboot)?$/;
const schematicPattern = /^[0-9a-f]{64}$/;

/**
 * What the name of an installer shows; null for a custom image. Factory images are ".../NAME/SCHEMATIC"; the stock
 * image and its mirrors are ".../siderolabs/installer".
 */
export function installerOf({ repository }: ImageReference): Installer | null {
  const parts = repository.split('/');
  const [last = '', before = ''] = parts.reverse();
  if (before === 'siderolabs' && last === 'installer') {
    return { schematic: null, name: last, platform: null, secureBoot: false, isStock: true };
  }
  const match = schematicPattern.test(last) ? installerName.exec(before) : null;
  if (!match) return null;
  const [name, platform = null, suffix] = match;
  return { schematic: last, name, platform, secureBoot: suffix !== undefined, isStock: false };
}

/** The schematic that a repository is named after, also in a copy such as "registry.lan/talos/ID"; null if there is none. */
export function schematicIn({ repository }: ImageReference): string | null {
  const last = repository.split('/').at(-1) ?? '';
  return schematicPattern.test(last) ? last : null;
}

/** The location of a factory's images: everything before NAME/SCHEMATIC, e.g. "harbor.lan:8443/talos". */
export function factoryOf({ registry, repository }: ImageReference): string {
  const path = repository.split('/').slice(0, -2);
  return [...(registry === null ? [] : [registry]), ...path].join('/');
}

/** Sidero Labs' public Image Factory. */
export const publicFactory = 'factory.talos.dev';

/** The target of the upgrade. At least one of the two is set. */
export interface UpgradeTarget {
  /** With the leading v, e.g. "v1.13.9"; null if only an image without a version is given. */
  readonly version: string | null;
  /** An image given by the user (`--image`, config.json); null: derived from what each node runs. */
  readonly image: string | null;
  /** The new schematics after a change of extensions or kernel arguments. It is never set together with `image`. */
  readonly schematics?: readonly SchematicChange[] | undefined;
}
