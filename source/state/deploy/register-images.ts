import * as z from 'zod';
import type { BareMachine } from '../../domain/deploy/machine.ts';
import { AppError } from '../../text/errors.ts';
import { fetchFactoryJson, type ImageFactoryClient } from '../releases/read-lists.ts';

export interface FactoryImage {
  readonly machine: Pick<BareMachine, 'image'>;
  readonly hostname: string;
  readonly extensions: readonly string[];
  readonly id: string;
  /** The schematic's text, or null if only its ID is known. */
  readonly text: string | null;
}

const extensionListSchema = z.array(z.object({ name: z.string() }));

/**
 * Returns the requested extensions that the factory lacks for this Talos version, or [] if it has no list.
 * The factory accepts such extensions in a schematic, but the installer then cannot be downloaded.
 */
export async function findUnavailableExtensions(
  factory: ImageFactoryClient,
  talos: string,
  requested: readonly string[],
): Promise<readonly string[]> {
  if (requested.length === 0) return [];
  const response = await fetchFactoryJson(factory, `version/${talos}/extensions/official`);
  const official = extensionListSchema.safeParse('value' in response ? response.value : null).data;
  return official
    ? [...new Set(requested)].filter((name) => !official.some((officialExtension) => officialExtension.name === name))
    : [];
}

/**
 * Registers a schematic with an Image Factory, which only builds images of registered schematics.
 * @throws AppError if the factory cannot be reached, or returns an ID other than `id`.
 */
export async function registerSchematic(factory: ImageFactoryClient, text: string, id: string): Promise<void> {
  const host = new URL(factory.url).host;
  const refused = (reason: string): AppError =>
    new AppError(
      'other',
      `${host} did not accept the schematic of an image: ${reason}`,
      'Without it, the machines cannot download their installer. Check the network, and try again.',
    );
  const response = await fetchFactoryJson(factory, 'schematics', text);
  if ('problem' in response) throw refused(response.problem);
  if ((response.value as { readonly id?: unknown } | null)?.id !== id) throw refused('it returned another ID');
}

/** A signed image, or one with an unknown schematic, can only come from the factory that built it. */
function assertSameFactory(images: readonly FactoryImage[], host: string): void {
  const other = images.find(
    ({ machine: { image }, text }) =>
      image.factory !== null && image.factory !== host && (image.isSigned || text === null),
  );
  if (!other) return;
  const { factory, isSigned } = other.machine.image;
  const reason = isSigned
    ? `and trusts only its Secure Boot keys, not those of ${host}`
    : `and ${host} does not know it`;
  throw new AppError(
    'configuration',
    `${other.hostname} was booted from an image of ${factory}, ${reason}`,
    `Set upgrade.imageFactory in config.json to the address of ${factory}, and start again.`,
  );
}

/** Lists the extensions that each machine's boot image lacks, such as "i915 (intel)". */
const describeAddedExtensions = (images: readonly FactoryImage[]): string =>
  images
    .flatMap(({ machine: { image }, hostname, extensions }) =>
      extensions
        .filter((name) => !image.extensions.includes(name))
        .map((name) => `${name.replace('siderolabs/', '')} (${hostname})`),
    )
    .join(', ');

/**
 * Registers the schematics that the factory may not know yet. `talos` is the version to install.
 * @throws AppError if the factory cannot be reached, or cannot build one of the images.
 */
export async function registerImageSchematics(
  factory: ImageFactoryClient,
  talos: string,
  images: readonly FactoryImage[],
): Promise<void> {
  const { host } = new URL(factory.url);
  assertSameFactory(images, host);
  const missing = await findUnavailableExtensions(
    factory,
    talos,
    images.flatMap(({ extensions }) => extensions),
  );
  if (missing.length > 0) {
    const message = `${host} has no extension ${missing.join(', ')} for Talos ${talos}`;
    throw new AppError('configuration', message, 'Press Esc, and correct the extensions or the version.');
  }
  const unknown = images.filter(
    ({ id, machine: { image } }) => id !== image.schematic || (image.factory ?? host) !== host,
  );
  const requested = new Map(unknown.flatMap(({ id, text }) => (text === null ? [] : [[id, text]])));
  try {
    for (const [id, text] of requested) await registerSchematic(factory, text, id);
  } catch (error) {
    const added = describeAddedExtensions(unknown);
    if (!(error instanceof AppError) || added === '') throw error;
    const alternativeHint = `Or press Esc, and remove what the images do not have yet: ${added}. An upgrade can add it later.`;
    throw new AppError(error.kind, error.message, `${error.hint ?? ''} ${alternativeHint}`.trim());
  }
}
