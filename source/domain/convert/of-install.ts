import { type Fields, isFields } from '../fields.ts';
import type { OldForm } from './old-form.ts';
import { type Context, document, given, group, refuseSplit, type Subsystem } from './subsystem.ts';

const install = 'machine.install';

/** The old selector matches these disk fields against a glob (InstallConfig.DiskMatchExpression). */
const patterns = {
  uuid: 'uuid',
  wwid: 'wwid',
  model: 'model',
  serial: 'serial',
  modalias: 'modalias',
  busPath: 'bus_path',
} as const;

const types: Readonly<Record<string, string>> = {
  nvme: 'disk.transport == "nvme"',
  sd: 'disk.transport == "mmc"',
  hdd: 'disk.rotational',
  ssd: '!disk.rotational',
};

/** Converts a size such as ">= 1TB" to a CEL condition. */
function sizeFor(old: OldForm, size: unknown): string {
  if (size === undefined || size === null) return '';
  const [, operator = '==', amount, unit = '', binary] =
    /^([<>]=?|==)?\s*(\d+(?:\.\d+)?)\s*(?:([kmgt])(i)?)?b?$/i.exec(String(size).trim()) ?? [];
  if (amount === undefined) old.refuse(`${install}.diskSelector.size is not a size such as ">= 100GB"`);
  const bytes = Number(amount) * (binary ? 1024 : 1000) ** ' kmgt'.indexOf(unit.toLowerCase());
  return `disk.size ${operator} ${Math.floor(bytes)}u`;
}

/** Builds a CEL expression that includes the conditions that Talos adds to the old selector. */
function selectorFor(old: OldForm, selector: Fields): string {
  const globs = Object.entries(patterns).map(([name, field]) =>
    selector[name] ? `glob(${JSON.stringify(String(selector[name]))}, disk.${field})` : '',
  );
  const usual = ['disk.transport != ""', '!disk.readonly', '!disk.cdrom'];
  return [sizeFor(old, selector.size), ...globs, types[String(selector.type)], ...usual].filter(Boolean).join(' && ');
}

/** A symlink such as /dev/disk/by-id/… is not the device path, and a template value may be either of them. */
function diskFor(disk: unknown): string | undefined {
  if (typeof disk !== 'string') return undefined;
  const text = JSON.stringify(disk);
  const [device, link] = [`disk.dev_path == ${text}`, `${text} in disk.symlinks`];
  if (!disk.startsWith('/dev/')) return `${device} || ${link}`;
  return /^\/dev\/[^/]+$/.test(disk) ? device : link;
}

/** Every file repeats the selector, because merging a patch without one erases it. A selector overrides a disk. */
function matchFor(old: OldForm, { earlier, isFirst }: Context): string | undefined {
  const own = old.at(`${install}.diskSelector`);
  for (const name of ['size', 'type', ...Object.keys(patterns)]) own.read(name);
  const [selector, ...more] = [...earlier.values(`${install}.diskSelector`), own.value].filter(isFields);
  if (more.length > 0) refuseSplit(old, `${install}.diskSelector`);
  const disk = old.at(install).read('disk') || earlier.values(`${install}.disk`).findLast(Boolean);
  if (!selector && !disk && !isFirst && earlier.has('UnattendedInstallConfig')) refuseSplit(old, install);
  return selector ? selectorFor(old, selector) : diskFor(disk);
}

/**
 * With the new document, GRUB takes its kernel arguments, including the platform, from the image
 * (installer/install.go). systemd-boot always does so (only bootloader/grub reads the flag), and Secure Boot always
 * uses systemd-boot.
 */
function keepsKernelArguments(old: OldForm, { others, bootsWithUki }: Context): boolean {
  const all = (name: string): readonly unknown[] =>
    [old.at(install).read(name), ...others.values(`${install}.${name}`)].filter((one) => one !== undefined);
  const [switches, images] = [all('grubUseUKICmdline'), all('image')];
  const isTrue = switches.length > 0 && switches.every((one) => one === true);
  const isSecureBoot = images.length > 0 && images.every((one) => /installer-secureboot\//.test(String(one)));
  return isTrue || isSecureBoot || bootsWithUki === true || others.has('UnattendedInstallConfig');
}

/** This rule follows types/runtime/unattended_install.go in the Talos source. */
export const ofInstall: Subsystem = {
  name: 'install',
  takes: [install],
  makes(old, context) {
    const section = old.at(install);
    if (section.in('extraKernelArgs').entries().length > 0) {
      old.refuse(
        `the new form has no ${install}.extraKernelArgs: put them in the schematic of your installer image first`,
      );
    }
    if (!keepsKernelArguments(old, context)) {
      const other =
        context.bootsWithUki === null ? ', or run convert against the cluster, which detects systemd-boot' : '';
      old.refuse(
        `a machine that boots with GRUB would get the kernel arguments of the installer image at its next upgrade: to accept that, set ${install}.grubUseUKICmdline to true${other}`,
      );
    }
    // Talos ignores this field, so it is dropped.
    section.read('bootloader');
    if (section.read('legacyBIOSSupport') === true)
      old.refuse(`${install}.legacyBIOSSupport has no equivalent in the new form`);
    const match = matchFor(old, context);
    // The old form does not wipe the disk by default, but the new form does.
    const wipe = section.take('wipe') ?? (context.isFirst ? false : undefined);
    return document('UnattendedInstallConfig', {
      installer: group({ image: given(section.take('image')) }),
      provisioning: group({ diskSelector: group({ match }), wipe }),
    });
  },
};
