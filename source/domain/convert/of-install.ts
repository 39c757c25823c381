import { type Fields, isFields } from '../fields.ts';
import type { OldForm } from './old-form.ts';
import { type Context, document, given, group, refuseSplit, type Subsystem } from './subsystem.ts';

const install = 'machine.install';

/** The fields of a disk that the old selector compares with a pattern (InstallConfig.DiskMatchExpression). */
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

/** A condition such as ">= 1TB". */
function sizeFor(old: OldForm, size: unknown): string {
  if (size === undefined || size === null) return '';
  const [, operator = '==', amount, unit = '', binary] =
    /^([<>]=?|==)?\s*(\d+(?:\.\d+)?)\s*(?:([kmgt])(i)?)?b?$/i.exec(String(size).trim()) ?? [];
  if (amount === undefined) old.refuse(`${install}.diskSelector.size is not a size such as ">= 100GB"`);
  const bytes = Number(amount) * (binary ? 1024 : 1000) ** ' kmgt'.indexOf(unit.toLowerCase());
  return `disk.size ${operator} ${Math.floor(bytes)}u`;
}

/** The old selector as an expression, with the conditions that Talos adds to it. */
function selectorFor(old: OldForm, selector: Fields): string {
  const found = Object.entries(patterns).map(([name, field]) =>
    selector[name] ? `glob(${JSON.stringify(String(selector[name]))}, disk.${field})` : '',
  );
  const usual = ['disk.transport != ""', '!disk.readonly', '!disk.cdrom'];
  return [sizeFor(old, selector.size), ...found, types[String(selector.type)], ...usual].filter(Boolean).join(' && ');
}

/** A link such as /dev/disk/by-id/… is not the device's own path. What a template puts there may be either. */
function diskFor(disk: unknown): string | undefined {
  if (typeof disk !== 'string') return undefined;
  const text = JSON.stringify(disk);
  const [device, link] = [`disk.dev_path == ${text}`, `${text} in disk.symlinks`];
  if (!disk.startsWith('/dev/')) return `${device} || ${link}`;
  return /^\/dev\/[^/]+$/.test(disk) ? device : link;
}

/** A patch without the selector erases it when Talos merges the documents, so every file repeats it. A selector wins over a disk. */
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
 * With the new document, GRUB always takes the kernel arguments from the image (installer/install.go), including its platform.
 * systemd-boot always does (only bootloader/grub reads the switch), and Secure Boot has no other boot loader.
 */
function keepsKernelArguments(old: OldForm, { others, bootsWithUki }: Context): boolean {
  const all = (name: string): readonly unknown[] =>
    [old.at(install).read(name), ...others.values(`${install}.${name}`)].filter((one) => one !== undefined);
  const [switches, images] = [all('grubUseUKICmdline'), all('image')];
  const isTrue = switches.length > 0 && switches.every((one) => one === true);
  const isSecureBoot = images.length > 0 && images.every((one) => /installer-secureboot\//.test(String(one)));
  return isTrue || isSecureBoot || bootsWithUki === true || others.has('UnattendedInstallConfig');
}

/** types/runtime/unattended_install.go */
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
    // Talos ignores it.
    section.read('bootloader');
    if (section.read('legacyBIOSSupport') === true)
      old.refuse(`${install}.legacyBIOSSupport has no equivalent in the new form`);
    const match = matchFor(old, context);
    // Nothing is wiped by default in the old form, everything in the new one.
    const wipe = section.take('wipe') ?? (context.isFirst ? false : undefined);
    return document('UnattendedInstallConfig', {
      installer: group({ image: given(section.take('image')) }),
      provisioning: group({ diskSelector: group({ match }), wipe }),
    });
  },
};
