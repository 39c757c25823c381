import { hasFeature } from './talos-features.ts';
import { compareVersions } from './versions.ts';

/** A second image of one version gets a number: "Talos-v1.13.4~1.efi". The boot menu reports names in lower case. */
const entryNamePattern = /^talos-(v\d+\.\d+\.\d+[\w.-]*?)(?:[~+]\d+)?\.efi$/i;

export const isBootEntryName = (text: string): boolean => entryNamePattern.test(text);

/** Accepts the name of an entry, or a version. */
export const getBootEntryVersion = (entry: string): string => entryNamePattern.exec(entry)?.[1] ?? entry;

/**
 * Returns the version of the default entry, or its whole name if another entry of that version was booted. So the
 * result equals the running version only if the next boot starts the running image.
 */
export function identifyDefaultEntry(entry: string, booted: string | null): string {
  const version = getBootEntryVersion(entry);
  const hasBootedVersion = booted !== null && getBootEntryVersion(booted) === version;
  return hasBootedVersion && booted.toLowerCase() !== entry.toLowerCase() ? entry : version;
}

/** Names the running installation so that it cannot be taken for the default one. */
export const describeRunningEntry = (running: string, defaultEntry: string): string =>
  isBootEntryName(defaultEntry) || defaultEntry === running ? 'the current image' : running;

/** The firmware keeps the default if a newer disk image is flashed, which is likelier than a downgrade. */
export const isLikelyFlashed = (defaultEntry: string, running: string): boolean =>
  compareVersions(getBootEntryVersion(defaultEntry), running) < 0;

interface ReportedBoot {
  readonly secureBoot: boolean;
  readonly bootedWithUki: boolean | null;
}

/** Returns null if that is unknown. Talos reports it from 1.10 on, but omits the field if it is false. */
export function isBootedWithUki(security: ReportedBoot | null, version: string | null): boolean | null {
  if (security === null) return null;
  return security.bootedWithUki ?? (security.secureBoot || (hasFeature('ukiBoot', version) ? false : null));
}

/** Before 1.11, a UKI is named after its version alone, and an upgrade deletes all others. */
export const isImageOverwritten = (security: ReportedBoot | null, from: string | null, to: string | null): boolean =>
  from === to && hasFeature('numberedBootEntries', to) === false && isBootedWithUki(security, from) === true;

/** Older installers keep the default entry instead of one chosen in the boot menu (siderolabs/talos#14003). */
export const isChosenEntryKept = (installerVersion: string): boolean =>
  compareVersions(installerVersion, 'v1.14.0-rc.2') >= 0;
