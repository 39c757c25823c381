import { expect, it } from 'vitest';
import { parseToolFolder } from '../../../source/folder/forms/registry.ts';

const main = (classes: string): string => `nodes:
  - { host: ryzen, role: control-plane }
  - { host: intel, role: worker, classes: [${classes}] }
`;
const patch = 'machine: {}\n';
const read = (files: Readonly<Record<string, string>>) => parseToolFolder(new Map(Object.entries(files)));

it("merges a node's classes in their listed order, between its role and its own patches", () => {
  const files = ['node/intel/a.yaml', 'class/camera/a.yaml', 'class/gpu/a.yaml', 'worker/a.yaml', 'all/a.yaml'];
  const form = read({
    'topf.yaml': main('gpu, camera'),
    'class/gpu-old/a.yaml': patch,
    ...Object.fromEntries(files.map((file) => [file, patch])),
  });
  expect(form?.nodes.map(({ layers }) => layers.map(({ file }) => file))).toEqual([['all/a.yaml'], files.toReversed()]);
  expect(form?.notes).toEqual([]);
});

it('names a class without patches', () => {
  expect(read({ 'topf.yaml': main('gpus'), 'class/gpu/a.yaml': patch })?.notes).toMatchObject([
    { file: 'topf.yaml', line: 3, reason: 'no patch was found in class/gpus/' },
  ]);
});

it('says nothing of a class whose patches lie outside the folder', () => {
  expect(read({ 'topf.yaml': `patchesDir: ../shared\n${main('gpu')}` })?.notes).toEqual([]);
});

it.each([
  ['has "gpu" .Node.Classes', [false, true]],
  ['has "storage" .Node.Classes', [false, false]],
  ['not .Node.Classes', [true, false]],
])('decides the condition %s for each node', (condition, applies) => {
  const template = `machine: {}\n{{- if ${condition} }}\ndebug: true\n{{- end }}\n`;
  const layers = read({ 'topf.yaml': main('gpu'), 'all/a.yaml.tpl': template })?.nodes.flatMap((node) => node.layers);
  expect(layers?.map(({ documents }) => documents[0]?.value.debug === true)).toEqual(applies);
  expect(layers?.map(({ undecidedLine }) => undecidedLine)).toEqual([undefined, undefined]);
});

it("compares no editor's copy, and says that an older topf reads it", () => {
  const form = read({ 'topf.yaml': main(''), 'all/a.yaml.bak': patch, 'topf.yaml.bak': patch });
  expect(form?.nodes[0]?.layers).toEqual([]);
  expect(form?.notes).toMatchObject([{ file: 'all/a.yaml.bak', reason: expect.stringContaining('before 0.7') }]);
});
