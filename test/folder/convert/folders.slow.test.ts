import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import type { Conversion } from '../../../source/domain/convert/conversion.ts';
import { planFolderConversion } from '../../../source/folder/convert/convert-folder.ts';
import { readSourceFolder, type SourceFolderOptions } from '../../../source/folder/convert/read-folder.ts';
import type { ConvertedNode, SourceFolder } from '../../../source/folder/convert/source-folder.ts';
import { findOldTalosctlPins } from '../../../source/folder/convert/talosctl-pins.ts';
import { findUncommittedFiles, writeConvertedFiles } from '../../../source/folder/write.ts';
import { type ProgramRunner, runLocalProgram } from '../../../source/talosctl/child-process.ts';
import { documentsOf, publicKeyOf, recorded } from '../../helpers/configurations.ts';
import { answer } from '../../helpers/fake-runner.ts';
import { copyOf } from '../../helpers/folders.ts';

let copy: ReturnType<typeof copyOf> | null = null;
afterEach(() => {
  copy?.remove();
  copy = null;
});

/** A talosctl that generates what the real one did, and takes every configuration without a typo. */
const run: ProgramRunner = async ({ arguments: words }) => {
  if (words[0] === 'validate') {
    const text = readFileSync(words.at(-1) ?? '', 'utf8');
    if (/^typo:/m.test(text)) {
      const stderr = 'error decoding document v1alpha1/ (line 1): unknown keys found during decoding:\ntypo: 1\n';
      return answer({ exitCode: 1, stderr });
    }
    return answer({});
  }
  if (words[1] === 'secrets') return answer({ stdout: 'certs: {}' });
  const version = words[words.indexOf('--talos-version') + 1]?.startsWith('v1.14') ? 'v1.14.0-rc.1' : 'v1.13.3';
  return answer({ stdout: recorded(version, `${words[words.indexOf('--output-types') + 1]}.yaml`) });
};

const talosctl = { file: 'talosctl', leadingArguments: [], environment: {} };
const { signal } = new AbortController();

const nodes: readonly ConvertedNode[] = ['ryzen', 'intel', 'm1mac'].map((hostname, index) => ({
  address: `127.0.0.2${index + 1}`,
  hostname,
  role: 'controlplane',
  addresses: [],
  version: 'v1.14.2',
}));

async function convertedFolder(
  folder: string,
  options: Partial<SourceFolderOptions> = {},
  only: readonly string[] | null = null,
): Promise<Conversion> {
  const readConfig = async () => ({ problem: 'not asked' });
  const source = await readSourceFolder(folder, { nodes, readConfig, tools: { talosctl, run, signal }, ...options });
  return planFolderConversion(source, only, {
    ...{ run, signal, publicKeyOf, isQuick: false },
    talosctlFor: () => talosctl,
  });
}

/** What happens to the parts of each file. */
const summary = ({ files }: Conversion) =>
  Object.fromEntries(
    files.map(({ file, moves, stays, byHand }) => [
      file,
      [
        ...moves.map(({ subsystem }) => subsystem),
        ...(byHand ? [`by hand: ${byHand.removes.join(', ')}`] : []),
        ...new Set(stays.map(({ reason }) => `stays: ${reason}`)),
      ],
    ]),
  );

const values = (talosVersion: string): string =>
  `clusterName: attic\nendpoint: https://127.0.0.24:6443\ntalosVersion: ${talosVersion}\nkubernetesVersion: v1.36.1\n`;

describe('converting each folder layout', () => {
  it('fully converts complete configurations, and changes nothing on a second run', async () => {
    copy = copyOf('whole-configurations');
    const { files, machines } = await convertedFolder(copy.top);
    expect(files.flatMap(({ stays }) => stays)).toEqual([]);
    expect(machines.map(({ name, refused }) => [name, refused])).toEqual([
      ['ryzen', null],
      ['intel', null],
      ['m1mac', null],
    ]);
    const changes = files.flatMap(({ change }) => change ?? []);
    expect(changes).toHaveLength(3);
    for (const { path, after } of changes) writeFileSync(path, after);
    const again = await convertedFolder(copy.top);
    expect(again.files.flatMap(({ change, moves, stays }) => [change, ...moves, ...stays])).toEqual([null, null, null]);
  });

  it('keeps patch settings in the old form if the generated v1.13 config uses it', async () => {
    copy = copyOf('plain-patches');
    copy.put('cluster.yaml', values('v1.13'));
    const reason =
      'stays: the configuration that is generated for Talos v1.13 has this in the old form, so its patches need the old form too';
    expect(summary(await convertedFolder(copy.top))).toEqual({
      'patches/all.yaml': ['sysctls', reason],
      'patches/controlplane.yaml': [reason],
      'patches/nodes/intel.yaml': [reason],
      'patches/nodes/m1mac.yaml': [reason],
      'patches/nodes/ryzen.yaml': ['sysctls', reason],
    });
  });

  it('converts patches when the config is generated for v1.14', async () => {
    copy = copyOf('plain-patches');
    copy.put('cluster.yaml', values('v1.14'));
    expect(summary(await convertedFolder(copy.top))).toEqual({
      'patches/all.yaml': ['sysctls', 'node'],
      'patches/controlplane.yaml': ['node', 'api-server'],
      'patches/nodes/intel.yaml': ['install', 'node'],
      'patches/nodes/m1mac.yaml': ['install', 'node'],
      'patches/nodes/ryzen.yaml': ['sysctls', 'install', 'node'],
    });
  });

  it('converts nothing while a patch that may apply to any node is unreadable', async () => {
    copy = copyOf('plain-patches');
    copy.put('cluster.yaml', values('v1.14'));
    copy.put('patches/cni.yaml', 'cluster: {network: [\n');
    const { files } = await convertedFolder(copy.top);
    expect(files.flatMap(({ moves }) => moves)).toEqual([]);
  });

  it.each(['topf', 'talhelper', 'talstomize', 'talm', 'just-jinja', 'grown'])(
    'gives manual instructions for a %s folder, and changes no file',
    async (name) => {
      copy = copyOf(name);
      const found = await convertedFolder(copy.top);
      expect(found.files.flatMap(({ change }) => change ?? [])).toEqual([]);
      expect(summary(found)).toMatchSnapshot();
    },
  );

  it("lists what to add to and remove from a tool's templates", async () => {
    copy = copyOf('topf');
    copy.put('topf.yaml', copy.text('topf.yaml').replace('talosVersion: 1.13.3', 'talosVersion: 1.14.2'));
    const { files } = await convertedFolder(copy.top);
    expect(files.find(({ file }) => file === 'all/30-machine.yaml.tpl')).toMatchObject({
      fixed: 'topf renders this file',
      byHand: {
        removes: ['machine.install', 'machine.nodeLabels'],
        adds: expect.stringContaining('labels:\n  attic.internal/graphics: {{ .Node.Data.graphics }}\n'),
      },
    });
  });
});

describe('an unstructured folder of patches', () => {
  const files = {
    'tuning.yaml': 'machine:\n  sysctls:\n    a: b\n',
    'extra.yaml': 'machine: {features: {kubernetesTalosAPIAccess: {enabled: true, allowedRoles: [os:reader]}}}',
  };
  function heap(more: Readonly<Record<string, string>> = {}): string {
    copy = copyOf('plain-patches');
    for (const [file, text] of Object.entries({ ...files, ...more })) copy.put(`heap/${file}`, text);
    return join(copy.top, 'heap');
  }
  const mixed = nodes.map((node, at) => ({ ...node, role: at === 0 ? node.role : ('worker' as const) }));
  const forWorkersToo = [expect.stringContaining('workers also use this file')];

  it('is assumed to apply to all nodes, unless config.json or the node configs show otherwise', async () => {
    const folder = heap({ 'cluster.yaml': values('v1.13') });
    const guessed = await convertedFolder(folder, { nodes: mixed });
    expect(summary(guessed)['extra.yaml']).toEqual(forWorkersToo);
    expect(guessed.guesses).toContain('extra.yaml: all nodes (a guess)');
    const readFromNodes = async () => new Map([['127.0.0.21', documentsOf(files['extra.yaml'])]]);
    for (const known of [{ readFromNodes }, { answers: { 'extra.yaml': 'controlplane' } } as const]) {
      const found = await convertedFolder(folder, { nodes: mixed, ...known });
      expect(summary(found)['extra.yaml']).toEqual(['talos-api-access']);
    }
  });

  it('is converted without a cluster, for every machine that it may be for', async () => {
    const folder = heap({ 'one.yaml': 'machine:\n  type: worker\n  network:\n    hostname: attic\n' });
    const found = await convertedFolder(folder, { nodes: { version: 'v1.14.0' } }, ['sysctls', 'talos-api-access']);
    expect(summary(found)).toMatchObject({ 'tuning.yaml': ['sysctls'], 'extra.yaml': forWorkersToo });
    expect(found.machines.map(({ name }) => name)).toEqual(['any control plane', 'attic', 'any worker']);
    expect(found.guesses[0]).toContain('created with Talos v1.11');
  });
});

describe('a folder of complete configurations', () => {
  it('has its patches considered in the conversion, whatever their names', async () => {
    copy = copyOf('whole-configurations');
    copy.put('patches/longhorn.yaml', 'machine:\n  kubelet:\n    extraMounts:\n      - source: /var/lib/longhorn\n');
    const found = summary(await convertedFolder(copy.top, {}, ['kubelet', 'sysctls']));
    const reason = 'stays: machine.kubelet.extraMounts has no equivalent in the new form';
    expect(found).toEqual({
      'intel.yaml': ['sysctls', `${reason} (patches/longhorn.yaml)`],
      'm1mac.yaml': ['sysctls', `${reason} (patches/longhorn.yaml)`],
      'ryzen.yaml': ['sysctls', `${reason} (patches/longhorn.yaml)`],
      'patches/longhorn.yaml': [reason],
    });
  });

  it('gets manual instructions for UTF-16 files', async () => {
    copy = copyOf('whole-configurations');
    const text = copy.text('ryzen.yaml');
    writeFileSync(join(copy.top, 'ryzen.yaml'), Buffer.from(`\uFEFF${text}`, 'utf16le'));
    const { files } = await convertedFolder(copy.top, {}, ['sysctls', 'secrets-encryption']);
    const ryzen = files.find(({ file }) => file === 'ryzen.yaml');
    expect(ryzen).toMatchObject({
      fixed: 'the file is not written in UTF-8',
      byHand: { adds: expect.stringContaining('kind: SysctlConfig') },
    });
    // Its keys keep their names.
    expect(ryzen?.byHand?.adds).toMatch(/- name: key2\n +secret: <secret /);
  });

  it('gets manual instructions for files with classic Mac (CR) line endings', async () => {
    copy = copyOf('whole-configurations');
    copy.put('ryzen.yaml', copy.text('ryzen.yaml').replaceAll('\n', '\r'));
    const { files } = await convertedFolder(copy.top, {}, ['sysctls']);
    expect(files.find(({ file }) => file === 'ryzen.yaml')).toMatchObject({
      fixed: 'the file has classic Mac (CR) line endings',
      byHand: { removes: ['machine.sysctls'], adds: expect.stringContaining('kind: SysctlConfig') },
    });
  });

  it('leaves a config unconverted if one of its patches is unreadable', async () => {
    copy = copyOf('whole-configurations');
    copy.put('patches/nodes/ryzen.yaml', 'machine:\n  sysctls: [\n');
    const found = await convertedFolder(copy.top, {}, ['sysctls']);
    expect(found.fileErrors).toHaveLength(1);
    expect(summary(found)).toEqual({
      'intel.yaml': ['sysctls'],
      'm1mac.yaml': ['sysctls'],
      'ryzen.yaml': ['stays: it cannot be read (patches/nodes/ryzen.yaml)'],
    });
  });

  it('gets manual instructions for files that contain template syntax', async () => {
    copy = copyOf('whole-configurations');
    const text = copy.text('ryzen.yaml').replace('machine:\n', 'machine:\n  time:\n    servers: [ {{ router }}, a ]\n');
    copy.put('ryzen.yaml', text);
    const { files } = await convertedFolder(copy.top, {}, ['time']);
    expect(files.find(({ file }) => file === 'ryzen.yaml')).toMatchObject({
      fixed: 'the file has {{ … }} without quotes',
      change: null,
      byHand: { removes: ['machine.time'], adds: expect.stringContaining('{{ router }}') },
    });
  });

  it('ignores files that belong to other programs', async () => {
    copy = copyOf('whole-configurations');
    copy.put('cilium-values.yaml', 'cluster:\n  name: attic\n  id: 1\nk8sServiceHost: localhost\n');
    const found = summary(await convertedFolder(copy.top));
    expect(Object.keys(found)).toEqual(['intel.yaml', 'm1mac.yaml', 'ryzen.yaml']);
  });

  it('is converted offline when the user gives the Talos version', async () => {
    copy = copyOf('whole-configurations');
    const old = await convertedFolder(copy.top, { nodes: { version: 'v1.13.3' } }, ['sysctls']);
    expect(summary(old)['ryzen.yaml']).toEqual(['stays: ryzen runs Talos 1.13, which does not know SysctlConfig']);
    const now = await convertedFolder(copy.top, { nodes: { version: 'v1.14.0' } }, ['sysctls']);
    expect(summary(now)['ryzen.yaml']).toEqual(['sysctls']);
  });

  it('reports a field that was already unknown before the conversion', async () => {
    copy = copyOf('whole-configurations');
    copy.put('ryzen.yaml', copy.text('ryzen.yaml').replace('machine:\n', 'typo: 1\nmachine:\n'));
    const found = summary(await convertedFolder(copy.top, {}, ['sysctls']));
    expect(found['ryzen.yaml']).toEqual([expect.stringContaining('before the conversion: unknown field typo')]);
  });
});

it('finds outdated talosctl version pins elsewhere in the repository', async () => {
  copy = copyOf('whole-configurations');
  copy.put('.git/HEAD', '');
  copy.put('talos/ryzen.yaml', '');
  copy.put('.mise.toml', '[tools]\nkubectl = "1.13.0"\ntalosctl = "1.14.2"\n');
  copy.put('.github/workflows/check.yaml', 'env:\n  TALOSCTL_VERSION: v1.13.3\n');
  expect(await findOldTalosctlPins(join(copy.top, 'talos'), '1.14')).toEqual([
    { file: join('..', '.github', 'workflows', 'check.yaml'), line: 2, minor: '1.13' },
  ]);
});

describe('writing', () => {
  const git = (...words: readonly string[]) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@b', ...words], {
      cwd: copy?.top,
      stdio: 'pipe',
    });

  it('backs up uncommitted files', async () => {
    copy = copyOf('whole-configurations');
    const { top } = copy;
    const { files } = await convertedFolder(top, {}, ['sysctls']);
    const changes = files.flatMap(({ change }) => change ?? []);
    const paths = changes.map(({ path }) => path);
    expect(await findUncommittedFiles(changes, runLocalProgram, signal)).toEqual(paths);
    git('init', '--quiet');
    git('add', 'intel.yaml', 'm1mac.yaml');
    git('commit', '--quiet', '-m', 'a');
    const open = [join(top, 'ryzen.yaml')];
    expect(await findUncommittedFiles(changes, runLocalProgram, signal)).toEqual(open);
    git('config', 'status.showUntrackedFiles', 'no');
    expect(await findUncommittedFiles(changes, runLocalProgram, signal)).toEqual(open);
    const before = copy.text('ryzen.yaml');
    const backups = await writeConvertedFiles(changes, open, join(top, 'state'));
    expect(backups).toEqual([expect.stringContaining(join(top, 'state', 'backups', 'ryzen.yaml.bak-'))]);
    expect(readFileSync(backups[0] ?? '', 'utf8')).toBe(before);
    expect(copy.text('ryzen.yaml')).toContain('kind: SysctlConfig');
  });

  it('writes nothing if a file has changed meanwhile', async () => {
    copy = copyOf('whole-configurations');
    const { files } = await convertedFolder(copy.top, {}, ['sysctls']);
    copy.put('ryzen.yaml', 'other: text');
    const changes = files.flatMap(({ change }) => change ?? []);
    await expect(writeConvertedFiles(changes, [], copy.top)).rejects.toThrow(
      'ryzen.yaml has changed since it was read',
    );
    expect(copy.text('intel.yaml')).not.toContain('kind: SysctlConfig');
  });
});

describe('reading a folder offline', () => {
  async function offline(files: Readonly<Record<string, string>>) {
    const top = mkdtempSync(join(tmpdir(), 'folder-'));
    onTestFinished(() => rmSync(top, { recursive: true }));
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(join(top, file)), { recursive: true });
      writeFileSync(join(top, file), text);
    }
    const readConfig = async () => ({ problem: 'not asked' });
    return readSourceFolder(top, { nodes: { version: 'v1.14.0' }, readConfig, tools: { talosctl, run, signal } });
  }
  const rolesOf = ({ machines }: SourceFolder, file: string) =>
    machines.filter(({ files }) => files.includes(file)).map(({ role }) => role);

  it('assigns a file that sets machine.type only to that role', async () => {
    const read = await offline({
      'nodes/a.yaml': 'machine: {type: controlplane}\n',
      'nodes/b.yaml': 'machine: {type: worker}\n',
    });
    expect([rolesOf(read, 'nodes/a.yaml'), rolesOf(read, 'nodes/b.yaml')]).toEqual([['controlplane'], ['worker']]);
  });

  it.each(['patches/controlplane.yaml', 'cp1.yaml'])('takes the role of a host from the path %s', async (file) => {
    const read = await offline({ [file]: 'machine: {network: {hostname: one}}\n' });
    expect(rolesOf(read, file)).toEqual(['controlplane']);
  });

  it('reports fully encrypted files, unless they are probably not machine configs', async () => {
    const sealed = '{"data": "ENC[AES256_GCM,data:AAAA]", "sops": {"version": "3.9.0"}}\n';
    const files = {
      'secrets.yaml': 'certs: {}\ntrustdinfo: {}\nsops: {}\n',
      'one.yaml': sealed,
      'worker.yaml': sealed,
    };
    const unread = async (more = {}) => (await offline({ ...files, ...more })).fileErrors.map(({ file }) => file);
    expect(await unread()).toEqual(['one.yaml', 'worker.yaml']);
    expect(await unread({ 'patches/all.yaml': 'machine: {sysctls: {a: b}}\n' })).toEqual(['worker.yaml']);
  });
});

describe('a folder that its tool has not rendered', () => {
  function folderOf(files: Readonly<Record<string, string>>): string {
    const top = mkdtempSync(join(tmpdir(), 'unrendered-'));
    onTestFinished(() => rmSync(top, { recursive: true }));
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(join(top, file)), { recursive: true });
      writeFileSync(join(top, file), text);
    }
    return top;
  }
  const listStaying = ({ files }: Conversion) => files.flatMap(({ stays }) => stays.map(({ subsystem }) => subsystem));
  const talconfig = (version: string): string =>
    `talosVersion: ${version}\nnodes:\n  - {hostname: ryzen, controlPlane: true}\npatches:\n  - "@./own.yaml"\n`;
  const sysctls = 'machine:\n  sysctls:\n    vm.swappiness: "10"\n';

  it.each([
    ['machine:\n  type: controlplane\n', []],
    ['machine:\n  udev:\n    rules: [a]\n', ['udev']],
    ['machine:\n  udev:\n    $patch: delete\n', []],
  ])('calls old only what an unparsed template sets in its main document: %j', async (main, old) => {
    const top = folderOf({
      'cluster.yaml.j2': 'version: v1alpha1\nmachine:\n  token: op://home/token\n',
      'controlplane.yaml.j2': `${main}---\napiVersion: v1alpha1\nkind: KubeAuditPolicyConfig\nrules: |\n{{ ENV.RULES }}\n  end: {\n`,
      'secrets.yaml.j2': 'cluster:\n  id: op://home/id\ntrustdinfo:\n  token: op://home/token\n',
      'nodes/controlplane/ryzen.yaml.j2': 'machine:\n  type: controlplane\n',
    });
    expect(listStaying(await convertedFolder(top))).toEqual(old);
  });

  it('judges a JSON patch by its paths', async () => {
    const patch = '- op: add\n  path: /cluster/apiServer/auditPolicy/rules\n  value: []\n';
    const top = folderOf({ 'talconfig.yaml': talconfig('v1.13.3'), 'own.yaml': patch });
    expect(listStaying(await convertedFolder(top))).toEqual(['api-server']);
  });

  it.each([
    ['v1.14.6', ['talhelper generates the old form, as for Talos v1.13']],
    ['v1.13.3', []],
  ])('says what it assumes of the base that talhelper generates for %s', async (version, guesses) => {
    const top = folderOf({ 'talconfig.yaml': talconfig(version), 'own.yaml': sysctls });
    expect((await convertedFolder(top)).guesses).toEqual(guesses);
  });

  it('does not say that talosctl refuses what only the tool can generate', async () => {
    const top = folderOf({ 'talconfig.yaml': talconfig('v1.13.3'), 'own.yaml': `${sysctls}typo: 1\n` });
    expect((await convertedFolder(top)).machines).toMatchObject([
      { refused: null, unchecked: expect.stringContaining('could not be rebuilt without talhelper') },
    ]);
  });
});
