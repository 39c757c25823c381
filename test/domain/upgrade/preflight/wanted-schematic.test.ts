import { expect, it } from 'vitest';
import type { ImageChoice, PlanInput } from '../../../../source/domain/preflight/plan.ts';
import { vanillaSchematicId } from '../../../../source/domain/talos/image-reference.ts';
import { homelabNode, ok, schematic } from '../../../helpers/nodes.ts';
import { addresses, imageWith, makeDraft, makeInput, said, surveyWith } from './homelab.ts';
import { runUpgradeCheck } from './run-check.ts';

const other = 'ab'.repeat(32);
const [, intel] = addresses;
const imageOf = (id: string, tag: string): string => `factory.talos.dev/metal-installer/${id}:${tag}`;

interface Wishes {
  readonly folder?: PlanInput['survey']['folderSchematics'];
  /** The install image of intel, which runs v1.13.1. */
  readonly configured?: string;
  readonly choice?: Partial<ImageChoice>;
}

function check({ folder = {}, configured, choice = {} }: Wishes) {
  const rest = { extraKernelArguments: [], clusterEndpoint: null, virtualAddresses: [] };
  const survey = surveyWith(
    configured ? { [intel]: { configuration: ok({ installImage: configured, ...rest }) } } : {},
  );
  const input = makeInput({ survey: { ...survey, folderSchematics: folder } });
  return runUpgradeCheck(
    'images',
    input,
    makeDraft(input, () => ({ image: imageWith(choice) })),
  );
}

const listOmissions = (wishes: Wishes) => said(check(wishes)).filter((line) => line.includes('is not installed'));

it('says that a schematic of the folder is not installed, and how to install it on that node', () => {
  expect(check({ folder: { [intel]: other } })).toMatchObject({
    status: 'warning',
    findings: [
      {
        address: intel,
        reason: 'intel: schematic abababababab from your folder is not installed; the running one is kept',
        remedy: `correct your folder if it is outdated, or install that schematic: talos-tui upgrade --image ${imageOf(other, 'v1.13.9')} ${intel}`,
      },
    ],
  });
});

it('says it once for all nodes, with a command that names none', () => {
  const { findings } = check({ folder: Object.fromEntries(addresses.map((address) => [address, other])) });
  expect(findings).toMatchObject([{ address: null, concerns: addresses, remedy: expect.stringMatching(/:v1.13.9$/) }]);
});

it.each(['v1.13.9', 'v1.13.1', 'latest'])('takes the schematic of an install image with the tag %s', (tag) => {
  expect(listOmissions({ configured: imageOf(other, tag) })).toEqual([
    expect.stringContaining('abababababab from the machine configuration'),
  ]);
});

const stock = { how: 'stock', schematicBefore: null, schematicAfter: null } as const;
const forAll = (id: string) => Object.fromEntries(addresses.map((address) => [address, id]));

it('names a schematic that a node with the stock image does not get', () => {
  expect(listOmissions({ folder: forAll(other), choice: stock })).toHaveLength(1);
  const empty = { how: 'empty schematic', schematicBefore: null, schematicAfter: vanillaSchematicId } as const;
  expect(listOmissions({ folder: forAll(other), choice: empty })).toHaveLength(1);
});

it.each<[string, Wishes]>([
  ['the folder names the running schematic', { folder: { [intel]: schematic } }],
  ['only the node is outdated', { folder: { [intel]: schematic }, configured: imageOf(other, 'v1.13.1') }],
  ['the install image is from before an upgrade', { configured: imageOf(other, 'v1.13.0') }],
  ['the stock image stands for the empty schematic', { folder: forAll(vanillaSchematicId), choice: stock }],
  ['the node has no image at all', { folder: forAll(other), choice: { image: null } }],
  ['the user has given the image', { folder: forAll(other), choice: { how: 'given' } }],
  ['the user has edited the schematic', { folder: forAll(other), choice: { edits: [] } }],
  [
    'the node goes back to its former schematic',
    { folder: forAll(other), choice: { schematicAfter: 'cd'.repeat(32) } },
  ],
])('says nothing if %s', (_, wishes) => {
  expect(listOmissions(wishes)).toEqual([]);
});

it("names the image for each node's own platform", () => {
  const version = { talosVersion: 'v1.13.1', architecture: 'amd64', platform: 'nocloud' };
  const nodes = [homelabNode('ryzen'), homelabNode('intel', { version })];
  const input = makeInput({ nodes, survey: { ...surveyWith(), folderSchematics: forAll(other) } });
  expect(runUpgradeCheck('images', input, makeDraft(input)).findings).toMatchObject([
    { address: addresses[0], remedy: expect.stringContaining('/metal-installer/') },
    { address: intel, remedy: expect.stringContaining('/nocloud-installer/') },
  ]);
});

it('waits for the folder, unless no node has an image', () => {
  expect(check({ folder: null })).toMatchObject({ status: 'reading', summary: 'reading your folder' });
  expect(check({ folder: null, choice: { image: null } }).status).toBe('blocked');
});
