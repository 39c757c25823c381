import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import {
  buildDesiredImage,
  formatSchematicYaml,
  getDefaultExtensions,
  listOtherCustomizations,
  proposeExtensions,
} from '../../../source/domain/deploy/extensions.ts';
import {
  describeDiskContents,
  getDiskId,
  guessArchitecture,
  listInstallDisks,
} from '../../../source/domain/deploy/machine.ts';
import { diskOf, imageOf, machineOf, partitionOf } from '../../helpers/machines.ts';

describe('extensions', () => {
  const processor = (product: string) => [{ socket: 'CPU-0', product, cores: 4, threads: 4, maxMegahertz: null }];

  it.each([
    [
      'an AMD card and processor',
      {
        cards: [
          {
            kind: 'Display controller',
            vendor: 'Advanced Micro Devices, Inc. [AMD/ATI]',
            product: 'Navi 22',
          },
          // A board is full of parts by the maker of its processor.
          { kind: 'Bridge', vendor: 'Intel Corporation', product: 'Root Complex' },
        ],
      },
      ['amd-ucode', 'amdgpu'],
    ],
    [
      'Intel graphics',
      {
        processors: processor('Intel(R) Core(TM) i5-8500'),
        cards: [{ kind: 'Display controller', vendor: 'Intel Corporation', product: 'Iris Xe' }],
      },
      ['i915', 'intel-ucode'],
    ],
    [
      'a virtual machine on a Mac',
      {
        architecture: 'arm64',
        processors: processor('Intel-like'),
        system: { manufacturer: 'QEMU', product: 'QEMU Virtual Machine', version: null, serial: null },
      },
      // Microcode and graphics would break an image for arm64, and the guest agent may hold up the boot.
      [],
    ],
  ])('are proposed for %s', (_, machine, names) => {
    expect(proposeExtensions(machineOf(machine)).map(({ extension }) => extension)).toEqual(
      names.map((name) => `siderolabs/${name}`),
    );
  });

  it.each([
    // IDs that the Image Factory gave.
    [[], '376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba'],
    [['siderolabs/amdgpu', 'siderolabs/amd-ucode'], '9c1d1b442d73f96dcd04e81463eb20000ab014062d22e1b083e1773336bc1dd5'],
  ])('%j produce the same schematic ID as the Image Factory', (extensions, id) => {
    expect(createHash('sha256').update(formatSchematicYaml(extensions)).digest('hex')).toBe(id);
  });
});

describe('the schematic of a machine', () => {
  const overlay = 'overlay:\n    image: siderolabs/sbc-raspberrypi\n    name: rpi_generic\n';
  const given = `${overlay}customization:\n    extraKernelArgs:\n        - console=ttyAMA0\n    bootloader: grub\n`;
  const image = imageOf({ schematic: 'ID', contents: given });

  it('keeps everything from the boot image except its extensions', () => {
    const [start, end] = given.split('    bootloader');
    const text = formatSchematicYaml(['siderolabs/b', 'siderolabs/a'], given);
    expect(text).toBe(
      `${start}    systemExtensions:\n        officialExtensions:\n            - siderolabs/a\n            - siderolabs/b\n    bootloader${end}`,
    );
    expect(formatSchematicYaml([], text)).toBe(given);
    expect(formatSchematicYaml(['siderolabs/b', 'siderolabs/a'], text)).toBe(text);
    expect(buildDesiredImage(machineOf({ image }), []).text).toBe(given);
    expect(listOtherCustomizations(text)).toEqual(['overlay', 'kernel arguments', 'boot loader']);
  });

  it("reuses the boot image's if only its ID is known, unless the user changes the extensions", () => {
    const machine = machineOf({ image: { ...image, contents: null, extensions: ['siderolabs/a'] } });
    expect(getDefaultExtensions(machine)).toEqual(['siderolabs/a']);
    expect(buildDesiredImage(machine, ['siderolabs/a']).text).toBeNull();
    expect(buildDesiredImage(machine, ['siderolabs/b']).text).toBe(formatSchematicYaml(['siderolabs/b']));
  });
});

describe('the architecture', () => {
  it.each([
    ['AMD Ryzen 9 5900X', null, 'amd64'],
    ['virt-9.1', null, 'arm64'],
    ['BCM2711', 'overlay:\n    name: rpi_generic\n', 'arm64'],
    ['something', null, null],
  ])('is guessed from the hardware: %s', (product, contents, expected) => {
    const processors = [{ socket: 'CPU-0', product, cores: 4, threads: 4, maxMegahertz: null }];
    expect(guessArchitecture(processors, null, contents)).toBe(expected);
  });

  it('has to be known before extensions are proposed', () => {
    expect(proposeExtensions(machineOf({ architecture: null }))).toEqual([]);
  });
});

describe('the install disk', () => {
  it('is preferably fast and empty, and never the USB boot stick', () => {
    const disks = [
      diskOf({ id: 'sda', transport: 'sata' }),
      diskOf({ id: 'sdb', transport: 'usb' }),
      diskOf({ id: 'sr0', transport: 'sata', readOnly: true }),
      diskOf({ id: 'loop0', transport: null }),
      diskOf({ id: 'mmcblk0', transport: 'mmc', bytes: 4e9 }),
      diskOf({ id: 'nvme1n1', volumes: [partitionOf('ntfs')] }),
      diskOf(),
    ];
    expect(listInstallDisks(machineOf({ disks })).map(({ id }) => id)).toEqual(['nvme0n1', 'sda', 'nvme1n1']);
  });

  it('is described by the data that would be lost', () => {
    expect(describeDiskContents(diskOf())).toBeNull();
    expect(describeDiskContents(diskOf({ volumes: [partitionOf('ntfs'), partitionOf(null)] }))).toBe(
      '2 partitions: ntfs',
    );
    expect(describeDiskContents(diskOf({ volumes: [partitionOf(null, 'META')] }))).toBe('Talos is installed on it');
  });

  it('is identified by a unique serial number, WWID or path', () => {
    const disk = diskOf();
    expect(getDiskId(disk, [disk])).toEqual({ by: 'serial', value: 'S5GXNF0R' });
    const twin = diskOf({ wwid: 'eui.2' });
    expect(getDiskId(twin, [disk, twin])).toEqual({ by: 'wwid', value: 'eui.2' });
    const odd = diskOf({ serial: 'A*', wwid: null });
    expect(getDiskId(odd, [odd])).toEqual({ by: 'path', value: '/dev/nvme0n1' });
  });
});
