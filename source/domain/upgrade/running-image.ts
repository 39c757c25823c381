import { getLastValue, type Loaded } from '../base/loaded.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import type { NodeSurvey } from '../preflight/survey.ts';
import { isBootedWithUki } from '../talos/boot-entries.ts';
import { type ImageReference, parseImage, parseInstallerName, vanillaSchematicId } from '../talos/image-reference.ts';
import { hasFeature } from '../talos/talos-features.ts';

/** Holds the properties of a node's running installation that determine its next image. */
export interface RunningImage {
  /** The version has the form "v1.13.3". */
  readonly version: string | null;
  readonly platform: string | null;
  readonly schematic: string | null;
  /** Each entry has the form "amd-ucode 20251125". The list is null if it could not be read. */
  readonly extensions: readonly string[] | null;
  /** True if the image has extensions but no schematic, so the factory cannot rebuild it. */
  readonly isCustomImage: boolean;
  /** True if the node needs the secure boot variant, and null if that is unknown. */
  readonly secureBoot: boolean | null;
  /** False if the node boots with GRUB. A UKI contains its platform (siderolabs/talos, 1.10 and newer). */
  readonly mayBootUki: boolean;
  /**
   * The board name that Talos 1.6 and older report, e.g. "rpi_generic", `unknownBoard` if unclear, or null for
   * none.
   */
  readonly board: string | null;
  /** The install image in the machine configuration. It is null if there is none or it was not read. */
  readonly configured: { readonly text: string; readonly reference: ImageReference | null } | null;
  readonly isConfigurationRead: boolean;
  /** The host of the factory that built the image, or null if the node does not report it. */
  readonly factoryHost: string | null;
}

/** This value is used if the node may be a board but its kernel command line could not be read. */
export const unknownBoard = 'not known';

/** Lists the readings that {@link getRunningImage} needs from this node, each with a display name. */
function listImageReadings(
  node: NodeRecord,
  survey: NodeSurvey,
): readonly (readonly [name: string, reading: Loaded<unknown>])[] {
  const version = getLastValue(node.facts.version)?.talosVersion ?? null;
  const readings: readonly (readonly [string, Loaded<unknown>, boolean])[] = [
    ['the version', node.facts.version, true],
    ['the extensions', node.facts.extensions, true],
    ['the security state', survey.security, true],
    ['the machine configuration', survey.configuration, true],
    ['the kernel arguments', survey.kernelArguments, hasFeature('boardOverlays', version) === false],
    ['the Image Factory in use', survey.factory, hasFeature('factoryResource', version) === true],
  ];
  return readings.flatMap(([name, reading, isNeeded]) => (isNeeded ? [[name, reading] as const] : []));
}

/** Returns the name of a reading that {@link getRunningImage} is still waiting for, if any. */
export function findPendingImageFact(node: NodeRecord, survey: NodeSurvey): string | null {
  const pending = listImageReadings(node, survey).find(([, { status }]) => status === 'loading');
  return pending?.[0] ?? null;
}

/** Lists the outdated readings that {@link getRunningImage} uses, each with the error of its last read. */
export function listStaleImageFacts(
  node: NodeRecord,
  survey: NodeSurvey,
): readonly { readonly name: string; readonly reason: string }[] {
  return listImageReadings(node, survey).flatMap(([name, reading]) =>
    reading.status === 'stale' ? [{ name, reason: reading.error.message }] : [],
  );
}

export function getRunningImage(node: NodeRecord, survey: NodeSurvey): RunningImage {
  const info = getLastValue(node.facts.version);
  const read = getLastValue(node.facts.extensions);
  const factory = getLastValue(survey.factory);
  const security = getLastValue(survey.security);
  const configuration = getLastValue(survey.configuration);
  const version = info?.talosVersion ?? null;
  const schematic = read?.schematic ?? factory?.id ?? null;
  const configured = parseConfiguredImage(configuration?.installImage ?? null);
  return {
    version,
    platform: info?.platform ?? null,
    schematic,
    extensions: read?.list.map((extension) => `${extension.name} ${extension.version}`.trim()) ?? null,
    isCustomImage: isCustomImage(read?.list.length ?? 0, schematic),
    secureBoot: needsSecureBootImage(security?.secureBoot ?? null, schematic, configured?.reference ?? null),
    mayBootUki: canBootUki(survey, version),
    board: detectBoard(getLastValue(survey.kernelArguments), version, info?.architecture ?? null),
    configured,
    isConfigurationRead: configuration !== null,
    factoryHost: parseHostAndPort(factory?.apiUrl ?? '') ?? read?.factory ?? null,
  };
}

/**
 * Before 1.10, only secure boot used a UKI. Later, Talos omits `bootedWithUKI` with GRUB, but also if the default entry
 * was set in the boot menu, so GRUB's partition must confirm it.
 */
function canBootUki({ security, bootVolumes }: NodeSurvey, version: string | null): boolean {
  const reported = getLastValue(security);
  const hasGrubVolume = getLastValue(bootVolumes)?.some(({ label }) => label === 'BOOT');
  if (hasGrubVolume && isBootedWithUki(reported, version) === false) return false;
  return reported?.bootedWithUki ?? hasFeature('ukiBoot', version) !== false;
}

function parseConfiguredImage(text: string | null): RunningImage['configured'] {
  return text === null ? null : { text, reference: parseImage(text) };
}

function isCustomImage(extensions: number, schematic: string | null): boolean {
  return extensions > 0 && (schematic === null || schematic === vanillaSchematicId);
}

/**
 * A node installed with the secure boot variant keeps it even if secure boot is off: its disk has that layout, and the
 * other variant lacks files that its boot loader needs (siderolabs/talos#9245).
 */
function needsSecureBootImage(
  running: boolean | null,
  schematic: string | null,
  installImage: ImageReference | null,
): boolean | null {
  const installer = installImage && schematic !== null ? parseInstallerName(installImage) : null;
  // The configured install image shows the original disk layout, even after an upgrade to another schematic.
  const installed = installer && (running === false || installer.schematic === schematic) ? installer.secureBoot : null;
  return running === false ? (installed ?? false) : (running ?? installed);
}

/** Talos 1.6 and older report the board they were built for. Since 1.7, board support is an overlay in the schematic. */
function detectBoard(
  kernelArguments: readonly string[] | null,
  version: string | null,
  architecture: string | null,
): string | null {
  if (hasFeature('boardOverlays', version) !== false) return null;
  // All boards are arm64.
  if (kernelArguments === null) return architecture === 'amd64' ? null : unknownBoard;
  const argument = kernelArguments.findLast((candidate) => candidate.startsWith('talos.board='));
  const board = argument?.slice('talos.board='.length) ?? '';
  return board === '' || board === 'none' ? null : board;
}

function parseHostAndPort(url: string): string | null {
  return /^https?:\/\/([^/\s@]+)\/?/.exec(url)?.[1] ?? null;
}

/**
 * Returns the factory image of a schematic for a node, or null if the result is not a valid reference. The factory's
 * image name is "installer[-secureboot]" before 1.10 and "PLATFORM-installer[-secureboot]" since then.
 * @param location - the part before the name, e.g. "factory.talos.dev" or "harbor.lan/talos"
 */
export function formatFactoryImage(
  location: string,
  schematic: string,
  { platform, secureBoot }: RunningImage,
  version: string,
): string | null {
  const prefix = hasFeature('platformInstallers', version) ? `${platform}-` : '';
  const name = `${prefix}installer${secureBoot ? '-secureboot' : ''}`;
  const image = `${location === '' ? '' : `${location}/`}${name}/${schematic}:${version}`;
  const reference = parseImage(image);
  return reference && parseInstallerName(reference)?.schematic === schematic ? image : null;
}
