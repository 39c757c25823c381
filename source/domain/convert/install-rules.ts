import { parseSize } from '../base/bytes.ts';
import { isPlainObject, type PlainObject } from '../base/plain-object.ts';
import type { OldFormReader } from './old-form.ts';
import {
  buildDocument,
  type ConversionContext,
  groupFields,
  omitIfUnset,
  refuseSplitSetting,
  type Subsystem,
} from './subsystem.ts';

const installPath = 'machine.install';

/** The old selector matches these disk fields against a glob (InstallConfig.DiskMatchExpression). */
const diskGlobFields = {
  uuid: 'uuid',
  wwid: 'wwid',
  model: 'model',
  serial: 'serial',
  modalias: 'modalias',
  busPath: 'bus_path',
} as const;

const conditionsByDiskType: Readonly<Record<string, string>> = {
  nvme: 'disk.transport == "nvme"',
  sd: 'disk.transport == "mmc"',
  hdd: 'disk.rotational',
  ssd: '!disk.rotational',
};

/** Converts a size such as ">= 1TB" to a CEL condition. */
function convertSizeCondition(old: OldFormReader, size: unknown): string {
  if (size === undefined || size === null) return '';
  const [, operator = '==', amount = ''] = /^([<>]=?|==)?(.*)$/.exec(String(size).replaceAll(/\s/g, '')) ?? [];
  const bytes = parseSize(amount);
  if (bytes === null) old.refuse(`${installPath}.diskSelector.size is not a size such as ">= 100GB"`);
  return `disk.size ${operator} ${Math.floor(bytes ?? 0)}u`;
}

/** Builds a CEL expression that includes the conditions that Talos adds to the old selector. */
function convertDiskSelector(old: OldFormReader, selector: PlainObject): string {
  const globs = Object.entries(diskGlobFields).map(([name, field]) =>
    selector[name] ? `glob(${JSON.stringify(String(selector[name]))}, disk.${field})` : '',
  );
  const defaults = ['disk.transport != ""', '!disk.readonly', '!disk.cdrom'];
  return [convertSizeCondition(old, selector.size), ...globs, conditionsByDiskType[String(selector.type)], ...defaults]
    .filter(Boolean)
    .join(' && ');
}

/** Matches a disk by its device path or by a symlink such as /dev/disk/by-id/…. A template value may be either. */
function convertDiskPath(disk: unknown): string | undefined {
  if (typeof disk !== 'string') return undefined;
  const text = JSON.stringify(disk);
  const device = `disk.dev_path == ${text}`;
  const link = `${text} in disk.symlinks`;
  if (!disk.startsWith('/dev/')) return `${device} || ${link}`;
  return /^\/dev\/[^/]+$/.test(disk) ? device : link;
}

/** Every file repeats the disk selector, because merging a patch without one erases it. `diskSelector` overrides `disk`. */
function buildDiskMatch(old: OldFormReader, { earlier, isFirst }: ConversionContext): string | undefined {
  const own = old.at(`${installPath}.diskSelector`);
  for (const name of ['size', 'type', ...Object.keys(diskGlobFields)]) own.read(name);
  const [selector, ...more] = [...earlier.values(`${installPath}.diskSelector`), own.value].filter(isPlainObject);
  if (more.length > 0) refuseSplitSetting(old, `${installPath}.diskSelector`);
  const disk = old.at(installPath).read('disk') || earlier.values(`${installPath}.disk`).findLast(Boolean);
  if (!selector && !disk && !isFirst && earlier.has('UnattendedInstallConfig')) refuseSplitSetting(old, installPath);
  return selector ? convertDiskSelector(old, selector) : convertDiskPath(disk);
}

/**
 * Returns true if converting leaves the kernel arguments unchanged. The new form makes GRUB take them from the image
 * (installer/install.go). That changes nothing if `grubUseUKICmdline` is already set, or with systemd-boot, which
 * always takes them from the image. Secure Boot always uses systemd-boot.
 */
function canKeepKernelArguments(old: OldFormReader, { others, bootsWithUki }: ConversionContext): boolean {
  const all = (name: string): readonly unknown[] =>
    [old.at(installPath).read(name), ...others.values(`${installPath}.${name}`)].filter(
      (setting) => setting !== undefined,
    );
  const switches = all('grubUseUKICmdline');
  const images = all('image');
  const isTrue = switches.length > 0 && switches.every((setting) => setting === true);
  const isSecureBoot = images.length > 0 && images.every((image) => /installer-secureboot\//.test(String(image)));
  return isTrue || isSecureBoot || bootsWithUki === true || others.has('UnattendedInstallConfig');
}

/** This rule follows types/runtime/unattended_install.go in the Talos source. */
export const installSubsystem: Subsystem = {
  name: 'install',
  fieldPaths: [installPath],
  createDocuments(old, context) {
    const section = old.at(installPath);
    if (section.in('extraKernelArgs').entries().length > 0) {
      old.refuse(
        `the new form has no ${installPath}.extraKernelArgs: put them in the schematic of your installer image first`,
      );
    }
    if (!canKeepKernelArguments(old, context)) {
      const other =
        context.bootsWithUki === null ? ', or run convert against the cluster, which detects systemd-boot' : '';
      old.refuse(
        `a machine that boots with GRUB would get the kernel arguments of the installer image at its next upgrade: to accept that, set ${installPath}.grubUseUKICmdline to true${other}`,
      );
    }
    // Talos ignores this field, so it is dropped.
    section.read('bootloader');
    if (section.read('legacyBIOSSupport') === true)
      old.refuse(`${installPath}.legacyBIOSSupport has no equivalent in the new form`);
    const match = buildDiskMatch(old, context);
    // The old form does not wipe the disk by default, but the new form does.
    const wipe = section.take('wipe') ?? (context.isFirst ? false : undefined);
    return buildDocument('UnattendedInstallConfig', {
      installer: groupFields({ image: omitIfUnset(section.take('image')) }),
      provisioning: groupFields({ diskSelector: groupFields({ match }), wipe }),
    });
  },
};
