import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { findVersionEdits, writeVersionEdits } from '../../source/folder/version-edits.ts';
import { planVersionEdits } from '../../source/program/drift/drift-source.ts';
import { copyOf, expectedOf, openCompared } from '../helpers/folders.ts';

let copy: ReturnType<typeof copyOf> | null = null;
const open = (name: string) => {
  copy = copyOf(name);
  return copy;
};
afterEach(() => {
  copy?.remove();
  copy = null;
});

const untrusted = { trust: { isTrusted: async () => false, add: async () => {} } };

/** The nodes after an upgrade to Talos 1.13.4 and Kubernetes 1.36.2. */
const upgraded = (text: string): string => text.replaceAll('v1.13.3', 'v1.13.4').replaceAll('v1.36.1', 'v1.36.2');

async function find(top: string, onNode: (node: string) => string) {
  const { compare, folder } = openCompared(top, onNode, untrusted);
  const compared = await compare();
  return planVersionEdits(compared.state, folder.written());
}

const shown = (found: Awaited<ReturnType<typeof find>>): unknown =>
  typeof found === 'string'
    ? found
    : found.edits.map(({ file, line, before, after }) => `${file}:${line} ${before.trim()} → ${after.trim()}`);

it('after an upgrade, only the lines with the old versions are written', async () => {
  const { top, text } = open('talhelper');
  const before = text('talenv.yaml');
  chmodSync(`${top}/talenv.yaml`, 0o640);
  const found = await find(top, (node) => upgraded(expectedOf('talhelper', node)));
  expect(shown(found)).toEqual([
    'talenv.yaml:2 talosVersion: v1.13.3 → talosVersion: v1.13.4',
    'talenv.yaml:4 kubernetesVersion: v1.36.1 → kubernetesVersion: v1.36.2',
  ]);
  if (typeof found === 'string') throw new Error(found);
  expect(await writeVersionEdits(found)).toEqual(['talenv.yaml']);
  expect(text('talenv.yaml')).toBe(upgraded(before));
  expect(statSync(`${top}/talenv.yaml`).mode & 0o777).toBe(0o640);
});

it('does not write a file that has changed since it was read', async () => {
  const { top, put, text } = open('topf');
  const found = await find(top, (node) => upgraded(expectedOf('plain-patches', node)));
  expect(shown(found)).toEqual([
    'topf.yaml:6 talosVersion: 1.13.3 → talosVersion: 1.13.4',
    'topf.yaml:4 kubernetesVersion: 1.36.1 → kubernetesVersion: 1.36.2',
  ]);
  put('topf.yaml', `${text('topf.yaml')}# mine\n`);
  if (typeof found === 'string') throw new Error(found);
  await expect(writeVersionEdits(found)).rejects.toThrow('topf.yaml was changed since');
  expect(text('topf.yaml')).toContain('talosVersion: 1.13.3');
});

it.each([
  [
    'just-jinja',
    [
      '.env:2 KUBERNETES_VERSION=v1.36.1 → KUBERNETES_VERSION=v1.36.2',
      '.env:1 TALOS_VERSION=v1.13.3 → TALOS_VERSION=v1.13.4',
    ],
  ],
  [
    'talm',
    [
      expect.stringMatching(/^nodes\/ryzen.yaml:5 /),
      'Chart.yaml:13 kubernetesVersion: 1.36.1 → kubernetesVersion: 1.36.2',
      expect.stringMatching(/^nodes\/intel.yaml:5 /),
      expect.stringMatching(/^nodes\/m1mac.yaml:5 /),
    ],
  ],
  [
    'talstomize',
    [
      expect.stringMatching(/^talstomize.yaml:31 /),
      'talstomize.yaml:5 kubernetesVersion: v1.36.1 → kubernetesVersion: v1.36.2',
      expect.stringMatching(/^talstomize.yaml:38 /),
      expect.stringMatching(/^talstomize.yaml:45 /),
    ],
  ],
])('finds the version lines in a %s folder', async (name, lines) => {
  const { top } = open(name);
  const made = (node: string): string =>
    name === 'talm'
      ? readFileSync(`test/fixtures/folders/talm/expected/with-node-file/${node}.yaml`, 'utf8')
      : expectedOf(name, node);
  expect(shown(await find(top, (node) => upgraded(made(node))))).toEqual(lines);
});

it('updates a shared line only once all nodes are upgraded, but a per-node file right away', async () => {
  const { top, remove } = open('talhelper');
  const first = (node: string, text: string): string => (node === 'ryzen' ? upgraded(text) : text);
  expect(shown(await find(top, (node) => first(node, expectedOf('talhelper', node))))).toMatch(
    /^not all nodes run 1\.13\.4 yet/,
  );
  remove();
  const whole = open('whole-configurations');
  const lines = shown(await find(whole.top, (node) => first(node, whole.text(`${node}.yaml`))));
  expect(lines).toHaveLength(6);
  expect(lines).toContainEqual(expect.stringMatching(/^ryzen.yaml:\d+ image: .*kubelet:v1.36.1 → .*v1.36.2/));
});

it('changes no line of a file that is not UTF-8: its other bytes would be lost', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'edits-'));
  const file = path.join(folder, '.env');
  const version = { place: { file, line: 2 }, from: '1.36.1', to: '1.36.2' };
  const edits = async (comment: string, encoding: 'latin1' | 'utf8') => {
    writeFileSync(file, `# ${comment}\nversion=v1.36.1\n`, encoding);
    return (await findVersionEdits(folder, [version])).edits.map(({ after }) => after);
  };
  expect(await edits('für alle', 'utf8')).toEqual(['version=v1.36.2']);
  expect(await edits('für alle', 'latin1')).toEqual([]);
  rmSync(folder, { recursive: true });
});

it('preserves line endings', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'edits-'));
  const file = path.join(folder, 'a.yaml');
  for (const end of ['\n', '\r\n', '\r']) {
    writeFileSync(file, `# for all${end}version: v1.36.1${end}`);
    const found = await findVersionEdits(folder, [{ place: { file, line: 2 }, from: '1.36.1', to: '1.36.2' }]);
    expect(found.edits.map(({ after }) => after)).toEqual(['version: v1.36.2']);
    await writeVersionEdits(found);
    expect(readFileSync(file, 'utf8')).toBe(`# for all${end}version: v1.36.2${end}`);
  }
  rmSync(folder, { recursive: true });
});

it('after a change of extensions, the image gets the new schematic together with the new version', async () => {
  const { top, text } = open('whole-configurations');
  const before = text('ryzen.yaml');
  const changed = (yaml: string) => yaml.replace(/\/[0-9a-f]{64}:v[\d.]+/, `/${'ab'.repeat(32)}:v1.13.14`);
  const found = await find(top, (node) => (node === 'ryzen' ? changed(before) : text(`${node}.yaml`)));
  if (typeof found === 'string') throw new Error(found);
  expect(await writeVersionEdits(found)).toEqual(['ryzen.yaml']);
  expect(text('ryzen.yaml')).toBe(changed(before));
});
