import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import { vanillaSchematicId } from '../../../source/domain/talos/image-reference.ts';
import { denied } from '../../helpers/nodes.ts';
import { choose, other, own, type Runs } from './image-lab.ts';

const stock: Runs = { schematic: null, extensions: [] };

describe('the image of the running schematic', () => {
  const factory = 'factory.talos.dev';
  it.each<[string, Runs, string, string]>([
    ['below 1.10', { version: 'v1.8.4' }, 'v1.9.6', `${factory}/installer/${own}:v1.9.6`],
    ['to 1.10', { version: 'v1.9.6' }, 'v1.10.9', `${factory}/metal-installer/${own}:v1.10.9`],
    ['on a platform', { platform: 'nocloud' }, 'v1.13.9', `${factory}/nocloud-installer/${own}:v1.13.9`],
    ['to 1.14', {}, 'v1.14.0', `${factory}/metal-installer/${own}:v1.14.0`],
    [
      'with secure boot below 1.10',
      { version: 'v1.8.4', secureBoot: true, configured: `${factory}/installer-secureboot/${own}:v1.8.0` },
      'v1.9.6',
      `${factory}/installer-secureboot/${own}:v1.9.6`,
    ],
    [
      'with secure boot',
      { secureBoot: true, configured: `${factory}/metal-installer-secureboot/${own}:v1.12.0` },
      'v1.13.9',
      `${factory}/metal-installer-secureboot/${own}:v1.13.9`,
    ],
    [
      'without a platform below 1.10',
      { version: 'v1.8.4', platform: null },
      'v1.9.6',
      `${factory}/installer/${own}:v1.9.6`,
    ],
    [
      'at a factory of one’s own',
      { configured: `factory.lan:8443/metal-installer/${own}:v1.12.0` },
      'v1.13.9',
      `factory.lan:8443/metal-installer/${own}:v1.13.9`,
    ],
    [
      'at a mirror with a path',
      { configured: `harbor.lan/talos/proxy/installer/${own}:v1.9.0` },
      'v1.13.9',
      `harbor.lan/talos/proxy/metal-installer/${own}:v1.13.9`,
    ],
    [
      'at a mirror, by digest',
      { configured: `harbor.lan/installer/${own}@sha256:${'ab'.repeat(32)}` },
      'v1.13.9',
      `harbor.lan/metal-installer/${own}:v1.13.9`,
    ],
    [
      'at a copy that is only named after the schematic',
      { configured: `registry.lan/talos/${own}:v1.13.3` },
      'v1.13.9',
      `registry.lan/talos/${own}:v1.13.9`,
    ],
    [
      'at such a copy after the schematic has changed',
      { configured: `registry.lan/talos/${other}:v1.13.3` },
      'v1.13.9',
      `registry.lan/talos/${own}:v1.13.9`,
    ],
    [
      'at a factory of one’s own after the schematic has changed, with its variant',
      { configured: `factory.lan/metal-installer-secureboot/${other}:v1.12.0` },
      'v1.13.9',
      `factory.lan/metal-installer-secureboot/${own}:v1.13.9`,
    ],
    [
      'without a registry',
      { configured: `talos/metal-installer/${own}:v1.9.0` },
      'v1.13.9',
      `talos/metal-installer/${own}:v1.13.9`,
    ],
    [
      'at the factory that 1.14 tells',
      { version: 'v1.14.0', factory: { apiUrl: 'https://factory.lan:8443/' } },
      'v1.14.1',
      `factory.lan:8443/metal-installer/${own}:v1.14.1`,
    ],
    [
      'where the configuration knows better than 1.14',
      {
        version: 'v1.14.0',
        factory: { apiUrl: 'https://factory.lan' },
        configured: `harbor.lan/x/metal-installer/${own}:v1.14.0`,
      },
      'v1.14.1',
      `harbor.lan/x/metal-installer/${own}:v1.14.1`,
    ],
    [
      'where 1.14 tells no factory',
      { version: 'v1.14.0', factory: { apiUrl: null } },
      'v1.14.1',
      `${factory}/metal-installer/${own}:v1.14.1`,
    ],
    [
      'that only 1.14 tells',
      { version: 'v1.14.0', schematic: null, factory: { apiUrl: null } },
      'v1.14.1',
      `${factory}/metal-installer/${own}:v1.14.1`,
    ],
    // The flavour is what the factory calls itself (siderolabs/talos: image_factory_schematic_test.go), no image's name.
    [
      'whatever the factory calls itself',
      { version: 'v1.14.0', factory: { apiUrl: null, flavor: 'aws-installer' } },
      'v1.14.1',
      `${factory}/metal-installer/${own}:v1.14.1`,
    ],
  ])('is derived correctly: %s', (_, runs, version, image) => {
    expect(choose(runs, version)).toEqual({
      image,
      how: 'schematic',
      schematicBefore: own,
      schematicAfter: own,
      extensions: ['amd-ucode 20251125'],
      extensionsAfter: 'kept',
      notes: [],
      refusals: [],
    });
  });

  it('treats the empty schematic like any other', () => {
    const choice = choose({ schematic: vanillaSchematicId, extensions: [] }, 'v1.13.9');
    expect(choice).toMatchObject({
      image: `factory.talos.dev/metal-installer/${vanillaSchematicId}:v1.13.9`,
      how: 'schematic',
      schematicAfter: vanillaSchematicId,
      extensionsAfter: 'none',
      notes: [],
    });
  });

  it.each<[string, Runs, string]>([
    [
      'of the stock',
      { configured: 'ghcr.io/siderolabs/installer:v1.9.0' },
      'the install image in its configuration, ghcr.io/siderolabs/installer:v1.9.0, is not the running one, so its schematic is pulled from factory.talos.dev',
    ],
    [
      'that is none',
      { configured: 'no image' },
      'the install image in its configuration, no image, is not the running one, so its schematic is pulled from factory.talos.dev',
    ],
  ])('uses the default factory, with a note, for an install image %s', (_, runs, note) => {
    const choice = choose(runs, 'v1.13.9');
    expect(choice.image).toBe(`factory.talos.dev/metal-installer/${own}:v1.13.9`);
    expect([choice.notes, choice.refusals]).toEqual([[note], []]);
  });

  it('says that another factory may have signed it if the configuration names the stock image', () => {
    const { notes, refusals } = choose(
      { secureBoot: true, configured: 'ghcr.io/siderolabs/installer:v1.9.0' },
      'v1.13.9',
    );
    expect([notes.at(-1), refusals]).toEqual(['unknown whether factory.talos.dev signed its current image', []]);
  });

  it('uses the factory that built the running image, even if the configuration names the public one', () => {
    const configured = `factory.talos.dev/metal-installer/${own}:v1.14.0`;
    const runs = { version: 'v1.14.0', configured, factory: { apiUrl: 'https://factory.lan' } };
    expect(choose(runs, 'v1.14.1').image).toBe(`factory.lan/metal-installer/${own}:v1.14.1`);
  });

  it.each<[string, Runs, string]>([
    ['the configuration was not read', { configured: denied }, 'v1.13.9'],
    ['the install image is in another registry', { configured: 'registry.lan/installer:v1.13.3' }, 'v1.13.9'],
    ['it is unknown who signed the image', { secureBoot: true }, 'v1.13.9'],
    ['a mirrored stock image ends', { ...stock, configured: 'registry.lan/siderolabs/installer:v1.13.3' }, 'v1.14.0'],
    ['a stock image has another source', { ...stock, configured: `registry.lan/talos/${own}:v1.13.3` }, 'v1.13.9'],
  ])('needs an override to use a public registry if %s', (_, runs, version) => {
    expect(choose(runs, version).refusals).toMatchObject([{ key: 'registry', canOverride: true }]);
  });

  it('keeps the configured secureboot variant even if Secure Boot is off or unknown', () => {
    const configured = `factory.talos.dev/metal-installer-secureboot/${own}:v1.12.0`;
    for (const secureBoot of [false, denied]) {
      expect(choose({ configured, secureBoot }, 'v1.13.9').image).toBe(
        `factory.talos.dev/metal-installer-secureboot/${own}:v1.13.9`,
      );
    }
  });
});

describe('the stock image', () => {
  it.each<[string, Runs, string, string]>([
    ['without an install image', {}, 'v1.13.9', 'ghcr.io/siderolabs/installer:v1.13.9'],
    [
      'from ghcr',
      { configured: 'ghcr.io/siderolabs/installer:v1.9.0' },
      'v1.13.9',
      'ghcr.io/siderolabs/installer:v1.13.9',
    ],
    [
      'from a mirror',
      { configured: 'registry.lan:5000/siderolabs/installer:v1.9.0' },
      'v1.13.9',
      'registry.lan:5000/siderolabs/installer:v1.13.9',
    ],
    [
      'from a mirror by another name',
      { configured: 'registry.lan:5000/talos:v1.9.0' },
      'v1.13.9',
      'registry.lan:5000/talos:v1.13.9',
    ],
    ['with GRUB on a platform', { platform: 'aws', uki: false }, 'v1.13.9', 'ghcr.io/siderolabs/installer:v1.13.9'],
    [
      'with GRUB on an unknown platform',
      { platform: null, uki: false },
      'v1.13.9',
      'ghcr.io/siderolabs/installer:v1.13.9',
    ],
    [
      'on a platform, to below 1.10',
      { platform: 'aws', version: 'v1.8.4', uki: null },
      'v1.9.6',
      'ghcr.io/siderolabs/installer:v1.9.6',
    ],
    [
      'on a platform, from below 1.10',
      { platform: 'aws', version: 'v1.9.6', uki: null },
      'v1.10.9',
      'ghcr.io/siderolabs/installer:v1.10.9',
    ],
  ])('is chosen: %s', (_, runs, version, image) => {
    expect(choose({ ...stock, ...runs }, version)).toMatchObject({
      image,
      how: 'stock',
      schematicAfter: null,
      extensionsAfter: 'none',
      notes: [],
      refusals: [],
    });
  });

  it.each<[string, Runs, string]>([
    [
      'of a factory',
      { configured: `factory.lan/metal-installer/${own}:v1.9.0` },
      `the install image in its configuration, factory.lan/metal-installer/${own}:v1.9.0, is not the running one`,
    ],
    [
      'that is none',
      { configured: 'No Image' },
      'the install image in its configuration, No Image, is not the running one',
    ],
    [
      'that was not read',
      { configured: denied },
      'its machine configuration could not be read, so the stock image is pulled from ghcr.io',
    ],
  ])('comes from ghcr.io, with a note, for an install image %s', (_, runs, note) => {
    const { image, notes } = choose({ ...stock, ...runs }, 'v1.13.9');
    expect([image, notes]).toEqual(['ghcr.io/siderolabs/installer:v1.13.9', [note]]);
  });

  it.each<[string, Runs, string, string, readonly string[]]>([
    [
      'from 1.14 on',
      {},
      'v1.14.0',
      'metal-installer',
      [
        'the stock image ghcr.io/siderolabs/installer is not published after 1.13, so the Image Factory image without extensions is used',
      ],
    ],
    [
      'for a pre-release of 1.14',
      {},
      'v1.14.0-rc.1',
      'metal-installer',
      [
        'the stock image ghcr.io/siderolabs/installer is not published after 1.13, so the Image Factory image without extensions is used',
      ],
    ],
    [
      'from 1.14 on, with a mirror',
      { configured: 'registry.lan/siderolabs/installer:v1.13.0' },
      'v1.14.0',
      'metal-installer',
      [
        'the stock image ghcr.io/siderolabs/installer is not published after 1.13, so the Image Factory image without extensions is used',
        'the install image in its configuration, registry.lan/siderolabs/installer:v1.13.0, is not used',
      ],
    ],
    [
      'on a platform booted with a UKI',
      { platform: 'hcloud' },
      'v1.13.9',
      'hcloud-installer',
      [
        'the stock image would change the platform from hcloud to metal, so the Image Factory image without extensions is used',
      ],
    ],
    [
      'on a platform, where UKI or GRUB is not told',
      { platform: 'hcloud', uki: null },
      'v1.13.9',
      'hcloud-installer',
      [
        'the stock image would change the platform from hcloud to metal, so the Image Factory image without extensions is used',
      ],
    ],
  ])('is replaced by the empty schematic %s', (_, runs, version, name, notes) => {
    expect(choose({ ...stock, ...runs }, version)).toMatchObject({
      image: `factory.talos.dev/${name}/${vanillaSchematicId}:${version}`,
      how: 'empty schematic',
      schematicBefore: null,
      schematicAfter: vanillaSchematicId,
      notes,
      refusals: runs.configured?.toString().startsWith('registry.lan') ? [{ key: 'registry' }] : [],
    });
  });
});

describe('automatic image selection', () => {
  const unknown = 'could not be read';
  it.each<[string, Runs, string | null, string]>([
    ['from no version', {}, null, 'the target version is unknown'],
    [
      'from an own build',
      { schematic: null },
      'v1.13.9',
      'runs extensions that are not from an Image Factory schematic (a custom image): amd-ucode 20251125',
    ],
    [
      'from extensions on the empty schematic',
      { schematic: vanillaSchematicId },
      'v1.13.9',
      'runs extensions that are not from an Image Factory schematic (a custom image): amd-ucode 20251125',
    ],
    ['from extensions that were not read', { extensions: denied }, 'v1.13.9', `its extensions ${unknown}`],
    ['from secure boot that was not read', { secureBoot: denied }, 'v1.13.9', 'unknown whether it uses secure boot'],
    [
      'from secure boot without a schematic',
      { ...stock, secureBoot: true },
      'v1.13.9',
      'uses secure boot, but its image is not from Image Factory (a custom image)',
    ],
    [
      'from an unknown platform',
      { platform: null },
      'v1.10.9',
      'its platform is unknown, but is part of the image name since 1.10',
    ],
    [
      'from an unknown platform, stock from 1.14 on',
      { ...stock, platform: null, uki: false },
      'v1.14.0',
      'its platform is unknown, but is part of the image name since 1.10',
    ],
    [
      'from an unknown platform, stock with a UKI',
      { ...stock, platform: null },
      'v1.13.9',
      'its platform is unknown, but is part of the image name since 1.10',
    ],
    ['from a container', { platform: 'container' }, 'v1.13.9', 'Talos in a container cannot be upgraded'],
    [
      'from a platform that fits into no name',
      { platform: 'equinixMetal' },
      'v1.13.9',
      `no image can be determined from the schematic ${own} and the platform equinixMetal`,
    ],
    [
      'from a schematic that is no id',
      { schematic: '../x:y' },
      'v1.13.9',
      'no image can be determined from the schematic ../x:y and the platform metal',
    ],
    [
      'for a board',
      { version: 'v1.6.8', architecture: 'arm64', kernelArguments: ['quiet', 'talos.board=rpi_generic'] },
      'v1.7.7',
      'runs on the board rpi_generic, which needs an overlay since 1.7',
    ],
    [
      'for a board with the stock image',
      { ...stock, version: 'v1.6.8', architecture: 'arm64', kernelArguments: ['talos.board=rpi_4'] },
      'v1.7.7',
      'runs on the board rpi_4, which needs an overlay since 1.7',
    ],
    [
      'for what may be a board',
      { version: 'v1.6.8', architecture: 'arm64', kernelArguments: denied },
      'v1.7.7',
      'unknown whether it is a board, which needs an overlay since 1.7',
    ],
  ])('refuses to derive an image: %s', (_, runs, version, reason) => {
    const { refusals, ...choice } = choose(runs, version);
    expect(choice).toMatchObject({
      image: null,
      how: 'none',
      schematicAfter: null,
      extensionsAfter: 'unknown',
      notes: [],
    });
    expect(refusals).toEqual([{ reason, remedy: expect.stringMatching(/^[a-z]+ /), canOverride: false }]);
  });

  it.each<[string, Runs, string]>([
    ['stays below 1.7', { version: 'v1.6.4', architecture: 'arm64', kernelArguments: ['talos.board=rpi_4'] }, 'v1.6.8'],
    [
      'is one of 1.7 and newer',
      { version: 'v1.7.0', architecture: 'arm64', kernelArguments: ['talos.board=rpi_4'] },
      'v1.8.4',
    ],
    ['is amd64', { version: 'v1.6.8', kernelArguments: denied }, 'v1.7.7'],
    [
      'names none',
      {
        version: 'v1.6.8',
        architecture: 'arm64',
        kernelArguments: ['talos.platform=metal', 'talos.board=none'],
      },
      'v1.7.7',
    ],
  ])('needs no board overlay if the node %s', (_, runs, version) => {
    const { image, refusals } = choose(runs, version);
    expect([image, refusals]).toEqual([`factory.talos.dev/installer/${own}:${version}`, []]);
  });

  it.each<[string, Runs]>([
    ['the extensions', { extensions: loadingState }],
    ['the security state', { secureBoot: loadingState }],
    ['the machine configuration', { configured: loadingState }],
    ['the kernel arguments', { version: 'v1.6.8', kernelArguments: loadingState }],
    ['the Image Factory in use', { version: 'v1.14.0', factory: loadingState }],
  ])('returns neither an image nor a refusal while reading %s', (what, runs) => {
    const { image, refusals, notes } = choose(runs, 'v1.14.1');
    expect([image, refusals, notes]).toEqual([null, [], [`reading ${what}`]]);
  });

  it('does not wait for irrelevant data', () => {
    const { image } = choose({ kernelArguments: loadingState, factory: loadingState }, 'v1.13.9');
    expect(image).toBe(`factory.talos.dev/metal-installer/${own}:v1.13.9`);
  });
});

describe('a suspected custom image without extensions', () => {
  const configured = 'registry.lan/boards/rk1:v1.13.0';
  it.each<[string, Runs, string]>([
    ['from 1.14 on', { configured }, 'v1.14.0'],
    ['where the stock image would change the platform', { configured, platform: 'hcloud' }, 'v1.13.9'],
  ])('is not replaced by the empty schematic %s', (_, runs, version) => {
    const { image, refusals } = choose({ ...stock, ...runs }, version);
    expect(image).toBeNull();
    expect(refusals).toEqual([
      {
        reason: `may run a custom image (the install image in its configuration is ${configured}); unknown whether the Image Factory image has the same content`,
        remedy: expect.stringMatching(/^set the image with --image/),
        canOverride: false,
      },
    ]);
  });

  it.each([['registry.lan/siderolabs/installer:v1.13.0'], [null], [`factory.lan/installer/${own}:v1.9.0`]])(
    'is not assumed for the install image %s',
    (name) => {
      expect(choose({ ...stock, configured: name }, 'v1.14.0').how).toBe('empty schematic');
    },
  );
});
