import type { Settings } from '../../config/settings.ts';
import { parseImage, type UpgradeTarget } from '../../domain/talos/image-reference.ts';
import { isFullVersion } from '../../domain/talos/minor-versions.ts';
import { parseVersionInput, type ReleaseTable } from '../../domain/talos/releases.ts';
import { AppError } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';

/** Holds `--to` and `--image`. Each is null if the flag was not given. */
export interface TargetArguments {
  readonly to: string | null;
  readonly image: string | null;
}

/** Adds the "v" to "1.13.9", and expands "1.13" to the latest known patch. */
function resolveTalosVersion(text: string, source: string, releases: ReleaseTable): string {
  const resolved = parseVersionInput(text, releases);
  const input = sanitizeLine(text);
  if (resolved === 'no version') {
    const remedy = text.includes('/') ? 'give an image with --image' : 'use e.g. v1.13.9, or 1.13';
    throw new AppError('configuration', `${source}: ${JSON.stringify(input)} is not a Talos version`, remedy);
  }
  if (resolved !== 'no release') return resolved.version;
  const message = `${source}: no known release of Talos ${input} (release list from ${releases.date})`;
  throw new AppError('configuration', message, 'give a full version, e.g. v1.13.9');
}

function getImageTagVersion(image: string | null): string | null {
  const tag = image === null ? null : (parseImage(image)?.tag ?? null);
  return tag !== null && isFullVersion(tag) ? tag : null;
}

function assertInstallerImage(image: string): void {
  if (image.includes('/') && parseImage(image) !== null) return;
  const message = `--image: ${JSON.stringify(sanitizeLine(image))} is not an installer image`;
  throw new AppError('configuration', message, 'use e.g. factory.talos.dev/metal-installer/SCHEMATIC:v1.13.9');
}

/**
 * The command line takes precedence over the configuration. Version and image are null if neither sets them. A
 * configured image is ignored if its tag differs from the typed version, and `note` says so.
 * @throws AppError `configuration` for an invalid version or image, or a minor without a known release
 */
export function resolveUpgradeTarget(
  typed: TargetArguments,
  configured: Pick<Settings['upgrade'], 'to' | 'installerImage'>,
  releases: ReleaseTable,
): { readonly target: UpgradeTarget; readonly note: string | null } {
  if (typed.image !== null) assertInstallerImage(typed.image);
  const named = typed.to === null ? null : resolveTalosVersion(typed.to, '--to', releases);
  const fromTag = getImageTagVersion(typed.image ?? configured.installerImage);
  if (named !== null && typed.image === null && fromTag !== null && fromTag !== named) {
    const note = `upgrade.installerImage in config.json is ${fromTag}, so it is not used for ${named}`;
    return { target: { version: named, image: null }, note };
  }
  const image = typed.image ?? configured.installerImage;
  if (named !== null) return { target: { version: named, image }, note: null };
  if (typed.image !== null && fromTag !== null) return { target: { version: fromTag, image }, note: null };
  const configuredVersion =
    configured.to === null ? null : resolveTalosVersion(configured.to, 'upgrade.to in config.json', releases);
  return { target: { version: configuredVersion ?? fromTag, image }, note: null };
}
