import type { Settings } from '../../config/settings.ts';
import type { UpgradeTarget } from '../../domain/image-reference.ts';
import { parseImage } from '../../domain/image-reference.ts';
import { isFullVersion } from '../../domain/minors.ts';
import { parseVersionInput, type ReleaseTable } from '../../domain/releases.ts';
import { AppError } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';

/** Holds `--to` and `--image`. Each is null if the flag was not given. */
export interface TypedTarget {
  readonly to: string | null;
  readonly image: string | null;
}

/** Adds the "v" to "1.13.9", and expands "1.13" to the latest known patch. */
function versionFrom(text: string, source: string, releases: ReleaseTable): string {
  const meant = parseVersionInput(text, releases);
  const input = sanitizeLine(text);
  if (meant === 'no version') {
    const remedy = text.includes('/') ? 'give an image with --image' : 'use e.g. v1.13.9, or 1.13';
    throw new AppError('configuration', `${source}: ${JSON.stringify(input)} is not a Talos version`, remedy);
  }
  if (meant !== 'no release') return meant.version;
  const message = `${source}: no known release of Talos ${input} (release list from ${releases.date})`;
  throw new AppError('configuration', message, 'give a full version, e.g. v1.13.9');
}

function taggedVersion(image: string | null): string | null {
  const tag = image === null ? null : (parseImage(image)?.tag ?? null);
  return tag !== null && isFullVersion(tag) ? tag : null;
}

function checkImage(image: string): void {
  if (image.includes('/') && parseImage(image) !== null) return;
  const message = `--image: ${JSON.stringify(sanitizeLine(image))} is not an installer image`;
  throw new AppError('configuration', message, 'use e.g. factory.talos.dev/metal-installer/SCHEMATIC:v1.13.9');
}

/**
 * The command line takes precedence over the configuration. Version and image are null if neither sets them. A
 * configured image is ignored if its tag differs from the typed version, and `note` says so.
 * @throws AppError `configuration` for an invalid version or image, or a minor without a known release
 */
export function readTarget(
  typed: TypedTarget,
  configured: Pick<Settings['upgrade'], 'to' | 'installerImage'>,
  releases: ReleaseTable,
): { readonly target: UpgradeTarget; readonly note: string | null } {
  if (typed.image !== null) checkImage(typed.image);
  const named = typed.to === null ? null : versionFrom(typed.to, '--to', releases);
  const fromTag = taggedVersion(typed.image ?? configured.installerImage);
  if (named !== null && typed.image === null && fromTag !== null && fromTag !== named) {
    const note = `upgrade.installerImage in config.json is ${fromTag}, so it is not used for ${named}`;
    return { target: { version: named, image: null }, note };
  }
  const image = typed.image ?? configured.installerImage;
  if (named !== null) return { target: { version: named, image }, note: null };
  if (typed.image !== null && fromTag !== null) return { target: { version: fromTag, image }, note: null };
  const configuredVersion =
    configured.to === null ? null : versionFrom(configured.to, 'upgrade.to in config.json', releases);
  return { target: { version: configuredVersion ?? fromTag, image }, note: null };
}
