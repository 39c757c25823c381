import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isChosenAtFirst, type VersionLine } from '../../source/domain/drift/version-lines/judge.ts';
import { formatLinePlace } from '../../source/domain/drift/version-lines/line-text.ts';
import { writeVersionLines } from '../../source/folder/version-edits.ts';
import { createVersionSearch } from '../../source/folder/version-search.ts';
import { answer } from '../helpers/fake-runner.ts';
import { copyOf, expectedOf, openCompared } from '../helpers/folders.ts';

function open(name: string) {
  const copy = copyOf(name);
  onTestFinished(copy.remove);
  return copy;
}

const untrusted = { trust: { isTrusted: async () => false, add: async () => {} } };

/** The nodes after an upgrade to Talos 1.13.4 and Kubernetes 1.36.2. */
const upgraded = (text: string): string => text.replaceAll('v1.13.3', 'v1.13.4').replaceAll('v1.36.1', 'v1.36.2');

async function find(top: string, onNode: (node: string) => string) {
  const { state, states } = await openCompared(top, onNode, untrusted).compare();
  const lines = state.versionLines ?? [];
  return { states, lines, chosen: lines.filter(isChosenAtFirst) };
}

const places = (lines: readonly VersionLine[]) => lines.map(formatLinePlace).sort();

it('after an upgrade, only the lines with the old versions are written', async () => {
  const { top, text } = open('talhelper');
  const before = text('talenv.yaml');
  chmodSync(`${top}/talenv.yaml`, 0o640);
  const { chosen } = await find(top, (node) => upgraded(expectedOf('talhelper', node)));
  expect(await writeVersionLines(top, chosen)).toEqual(['talenv.yaml']);
  expect(text('talenv.yaml')).toBe(upgraded(before));
  expect(statSync(`${top}/talenv.yaml`).mode & 0o777).toBe(0o640);
});

it.each([
  ['topf', 'plain-patches/expected', ['topf.yaml:4', 'topf.yaml:6']],
  ['just-jinja', 'just-jinja/expected', ['.env:1', '.env:2']],
  [
    'talm',
    'talm/expected/with-node-file',
    ['Chart.yaml:13', 'nodes/intel.yaml:5', 'nodes/m1mac.yaml:5', 'nodes/ryzen.yaml:5'],
  ],
  [
    'talstomize',
    'talstomize/expected',
    ['talstomize.yaml:31', 'talstomize.yaml:38', 'talstomize.yaml:45', 'talstomize.yaml:5'],
  ],
])('finds the version lines in a %s folder, and none before the upgrade', async (name, output, expected) => {
  const { top } = open(name);
  const made = (node: string): string => readFileSync(`test/fixtures/folders/${output}/${node}.yaml`, 'utf8');
  expect((await find(top, made)).lines).toEqual([]);
  const { lines, chosen } = await find(top, (node) => upgraded(made(node)));
  expect(places(chosen)).toEqual(expected);
  expect(lines).toEqual(chosen);
});

it('chooses a shared line only once all nodes are upgraded, but a node’s own file right away', async () => {
  const first = (node: string, text: string): string => (node === 'ryzen' ? upgraded(text) : text);
  const shared = await find(open('talhelper').top, (node) => first(node, expectedOf('talhelper', node)));
  expect(shared.lines.map(({ caution }) => caution)).toEqual(['mixed', 'mixed']);
  const whole = open('whole-configurations');
  const { lines, chosen } = await find(whole.top, (node) => first(node, whole.text(`${node}.yaml`)));
  expect(chosen.map(({ file }) => file)).toEqual(Array(6).fill('ryzen.yaml'));
  expect(lines).toEqual(chosen);
});

it('an image gets a new schematic together with the new version', async () => {
  const { top, text } = open('whole-configurations');
  const before = text('ryzen.yaml');
  const changed = before.replace(/\/[0-9a-f]{64}:v[\d.]+/, `/${'ab'.repeat(32)}:v1.13.14`);
  const { lines } = await find(top, (node) => (node === 'ryzen' ? changed : text(`${node}.yaml`)));
  expect(await writeVersionLines(top, lines)).toEqual(['ryzen.yaml']);
  expect(text('ryzen.yaml')).toBe(changed);
});

describe('in a git repository', () => {
  const oldLine = 'KUBERNETES_VERSION := v1.34.1\n';

  /** The folder talos/ matches the nodes, which run Kubernetes 1.36.1. */
  function createRepository(files: Readonly<Record<string, string | Buffer>>) {
    const { top, put, text } = open('whole-configurations');
    const folder = path.join(top, 'talos');
    mkdirSync(folder);
    for (const node of ['ryzen', 'intel', 'm1mac']) renameSync(`${top}/${node}.yaml`, `${folder}/${node}.yaml`);
    for (const [file, content] of Object.entries(files)) put(file, content as string);
    const git = (...words: string[]) => execFileSync('git', words, { cwd: top, stdio: 'pipe' });
    git('init');
    git('add', '.');
    return { top, folder, put, text, git, search: () => find(folder, (node) => text(`talos/${node}.yaml`)) };
  }

  it('no node is in sync until the Makefile has its version', async () => {
    const { folder, search } = createRepository({ Makefile: oldLine });
    const { states, chosen } = await search();
    expect(Object.values(states)).toEqual(Array(3).fill('1 difference'));
    expect(await writeVersionLines(folder, chosen)).toEqual(['../Makefile']);
    expect(Object.values((await search()).states)).toEqual(Array(3).fill('in sync'));
  });

  it('a line that is not sure is offered, and leaves the nodes in sync', async () => {
    const { states, lines, chosen } = await createRepository({ Makefile: 'KUBECTL_VERSION := v1.34.1\n' }).search();
    expect([places(lines), chosen, states.ryzen]).toEqual([['../Makefile:1'], [], 'in sync']);
  });

  it('reads untracked files only in the folder, and no link, changelog, binary or huge file', async () => {
    const { top, put, git, search } = createRepository({
      'CHANGELOG.md': oldLine,
      'talos/disk.img': `\0\n${oldLine}`,
      'talos/huge.env': oldLine + '\n'.repeat(1024 * 1024),
      'gone.mk': oldLine,
    });
    rmSync(`${top}/gone.mk`);
    put('scratch.mk', oldLine);
    put('talos/versions.mk', oldLine);
    symlinkSync('../scratch.mk', `${top}/talos/link.mk`);
    git('add', 'talos/link.mk');
    expect(places((await search()).lines)).toEqual(['versions.mk:1']);
  });

  it('runs no program that the repository’s settings name', async () => {
    const { top, git, search } = createRepository({ Makefile: oldLine });
    git('config', 'core.fsmonitor', 'touch ran #');
    expect((await search()).lines).toHaveLength(1);
    expect(existsSync(`${top}/ran`)).toBe(false);
  });

  it('says so if git fails, and still searches the folder', async () => {
    const { folder } = createRepository({ Makefile: oldLine, 'talos/Makefile': oldLine });
    const search = createVersionSearch(async () => answer({ exitCode: 128, stderr: 'fatal: dubious ownership\nmore' }));
    const { mentions, notes } = await search(folder, [], new AbortController().signal);
    expect(mentions.filter(({ value }) => value === '1.34.1').map(({ file }) => file)).toEqual(['Makefile']);
    expect(notes).toMatchObject([{ reason: 'only the folder was searched for versions: fatal: dubious ownership' }]);
  });

  it.each([
    ['utf8', '\ufeff', '\r\n'],
    ['utf8', '# für alle\n', '\r'],
    ['latin1', '# für alle\r\n', '\n'],
  ] as const)('keeps every other byte (%s, %j, %j)', async (encoding, start, end) => {
    const toBytes = (version: string) =>
      Buffer.from(`${start}K8S_VERSION=${version} # größer${end}OTHER=1.34.1`, encoding);
    const { top, folder, search } = createRepository({ 'cluster.env': toBytes('1.34.1') });
    await writeVersionLines(folder, (await search()).chosen);
    expect(readFileSync(`${top}/cluster.env`)).toEqual(toBytes('1.36.1'));
  });

  it.each<[string, (file: string) => void]>([
    ['has moved', (file) => writeFileSync(file, `# mine\n${oldLine}`)],
    ['was encrypted', (file) => writeFileSync(file, `${oldLine}sops_mac=x\n`)],
    [
      'is now behind a link',
      (file) => {
        renameSync(file, `${file}.real`);
        symlinkSync(`${file}.real`, file);
      },
    ],
  ])('writes no file if a line %s', async (_, change) => {
    const { top, folder, text, search } = createRepository({ 'a.mk': oldLine, 'b.mk': oldLine });
    const { chosen } = await search();
    change(`${top}/b.mk`);
    await expect(writeVersionLines(folder, chosen)).rejects.toThrow('b.mk was changed since');
    expect(text('a.mk')).toBe(oldLine);
  });

  it('keeps what was added elsewhere in the file since', async () => {
    const { folder, put, text, search } = createRepository({ Makefile: oldLine });
    const { chosen } = await search();
    put('Makefile', `${oldLine}# mine\n`);
    await writeVersionLines(folder, chosen);
    expect(text('Makefile')).toBe('KUBERNETES_VERSION := v1.36.1\n# mine\n');
  });
});
