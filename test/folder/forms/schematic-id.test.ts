import { expect, it } from 'vitest';
import { computeSchematicId } from '../../../source/folder/forms/schematic-id.ts';

const extensions = (...names: string[]) => ({ systemExtensions: { officialExtensions: names } });

it.each([
  ['nothing', { customization: {} }, '376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba'],
  [
    'extensions',
    { customization: extensions('siderolabs/i915', 'siderolabs/intel-ucode') },
    '4b3cd373a192c8469e859b7a0cfbed3ecc3577c4a2d346a37b0aeff9cd17cdb0',
  ],
  [
    'kernel arguments',
    { customization: { extraKernelArgs: ['net.ifnames=0'], ...extensions('siderolabs/tailscale') } },
    '104c23dfe7c5bfeff6a4cc7e166d8b3bba0f371760592c7677c90c822bb1d109',
  ],
  ['a field that is not known here', { customization: { meta: [{ key: 10, value: 'x' }] } }, null],
])('computes the Image Factory id, or null if unsupported, for a schematic with %s', (_, schematic, id) => {
  expect(computeSchematicId(schematic)).toBe(id);
});

it('the schematic id does not depend on field order', () => {
  const args = { extraKernelArgs: ['-selinux', 'net.ifnames=0'] };
  const overlay = { name: 'turingrk1', image: 'siderolabs/sbc-rockchip' };
  expect(computeSchematicId({ customization: { ...args, ...extensions('a/b') }, overlay })).toBe(
    computeSchematicId({ overlay, customization: { ...extensions('a/b'), ...args } }),
  );
});
