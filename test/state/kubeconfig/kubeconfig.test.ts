import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { replaceFileAtomically } from '../../../source/config/private-file.ts';
import { createNodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { parseClusterKubeconfig } from '../../../source/kubernetes/kubeconfig/kubeconfig-merge.ts';
import { createFileWriters } from '../../../source/program/file-writers.ts';
import {
  createKubeconfigExporter,
  type ExporterOptions,
  type KubeconfigRequest,
} from '../../../source/state/kubeconfig/kubeconfig.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { describeFileError } from '../../../source/text/file-text.ts';
import { kubeconfigOf } from '../../helpers/api-server.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { failingContact } from '../../helpers/nodes.ts';

const secret = 'bm90LWEtc2VjcmV0';
const server = 'https://192.168.1.101:6443';
const text = kubeconfigOf({ server, client: null, authority: null, token: secret });

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'talos-tui-test-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const at = (name: string): string => path.join(folder, name);
const read = (name: string): string => readFileSync(at(name), 'utf8');
const modeOf = (name: string): number => statSync(at(name)).mode & 0o777;

function filesWith(changes: Partial<ExporterOptions> = {}) {
  return createKubeconfigExporter({
    cluster: createClusterStore(clusterOf(homelabNodes)),
    survey: { programVersion: async () => 'v1.13.3', readKubeconfig: async () => ({ value: text }) },
    openOffer: parseClusterKubeconfig,
    writers: createFileWriters(at('state')),
    listed: [],
    describeFileError,
    ...changes,
  });
}

function request(name: string, wishes: Partial<KubeconfigRequest> = {}): KubeconfigRequest {
  const standard = { mode: 'merge', contextName: null, makesCurrent: false, overwrites: false } as const;
  return { ...standard, path: at(name), ...wishes };
}

/** Read, looked at and written. */
async function write(name: string, wishes: Partial<KubeconfigRequest> = {}, changes: Partial<ExporterOptions> = {}) {
  const files = filesWith(changes);
  await files.open();
  await files.loadPreview(request(name, wishes));
  const { preview } = files.getState();
  return { look: preview, result: await files.write(), files };
}

const other = 'clusters:\n- name: work\n  cluster: {server: s}\n';

it('writes once for concurrent write() calls, and returns the same result to both', async () => {
  const files = filesWith();
  await files.open();
  await files.loadPreview(request('config'));
  const [first, second] = await Promise.all([files.write(), files.write()]);
  expect(first).toMatchObject({ path: at('config'), backup: null });
  expect(second).toEqual(first);
  expect(readdirSync(folder)).toEqual(['config']);
});

describe('writing a kubeconfig', () => {
  it('creates a private file and its missing folder', async () => {
    const { result } = await write('kube/config');
    expect(result).toMatchObject({ path: at('kube/config'), backup: null });
    expect(parseClusterKubeconfig(read('kube/config')).offered.context).toBe('admin@homelab');
    expect([modeOf('kube'), modeOf('kube/config')]).toEqual([0o700, 0o600]);
    expect(readdirSync(at('kube'))).toEqual(['config']);
  });

  it('merges into an existing file, without a backup if nothing is replaced', async () => {
    writeFileSync(at('config'), other, { mode: 0o644 });
    const { result } = await write('config');
    expect(result).toMatchObject({ backup: null });
    expect(read('config')).toContain('name: work');
    expect(modeOf('config')).toBe(0o600);
    expect(readdirSync(folder)).toEqual(['config']);
  });

  it('backs up the file if an entry is replaced', async () => {
    writeFileSync(at('config'), `${other}users:\n- name: admin@homelab\n  user: {token: old}\n`);
    const { result } = await write('config', { overwrites: true });
    const backup = `state/backups/${readdirSync(at('state/backups')).join()}`;
    expect(readdirSync(folder)).toEqual(['config', 'state']);
    expect(result).toMatchObject({ backup: at(backup) });
    expect(read(backup)).toContain('token: old');
    expect(modeOf(backup)).toBe(0o600);
    expect(read('config')).toContain(secret);
  });

  it('merges into a UTF-16 file from Windows, and backs it up byte for byte', async () => {
    const before = Buffer.from(`\ufeff${other}users:\n- name: admin@homelab\n  user: {token: old}\n`, 'utf16le');
    writeFileSync(at('config'), before);
    const { result } = await write('config', { overwrites: true });
    expect(read('config')).toMatch(/^clusters:.*name: work.*name: admin@homelab/s);
    expect(readFileSync((result as { backup: string }).backup)).toEqual(before);
  });

  it('replaces the entire file only on request, and keeps a backup', async () => {
    writeFileSync(at('config'), 'no: [yaml');
    expect((await write('config', { mode: 'own' })).result).toMatchObject({
      problem: expect.stringContaining('the file already exists'),
    });
    const { result } = await write('config', { mode: 'own', overwrites: true });
    expect(parseClusterKubeconfig(read('config')).offered.context).toBe('admin@homelab');
    expect(result).toMatchObject({ backup: expect.stringContaining('.bak-') });
  });

  it('writes to the target of a symlink', async () => {
    mkdirSync(at('real'));
    writeFileSync(at('real/config'), other);
    symlinkSync(at('real/config'), at('config'));
    const { look, result } = await write('config');
    expect(look?.path).toBe(realpathSync(at('real/config')));
    expect(result).toMatchObject({ path: realpathSync(at('real/config')) });
    expect(read('real/config')).toContain('admin@homelab');
    expect(readdirSync(folder)).toEqual(['config', 'real']);
  });
});

describe('several files in KUBECONFIG', () => {
  const work = `${other}contexts:\n- name: work\n  context: {cluster: work, user: kim}\ncurrent-context: work\n`;

  it('keep their current context, and no entry of another file is shadowed', async () => {
    writeFileSync(at('work'), `${work}users:\n- name: admin@homelab\n  user: {token: old}\n`);
    const { look, result } = await write('config', {}, { listed: [at('config'), at('gone'), at('work')] });
    expect(look?.plan).toMatchObject({ currentBefore: 'work', currentAfter: 'work' });
    expect(result).not.toHaveProperty('problem');
    expect(read('config')).toContain('current-context: ""');
    expect(read('config')).toContain('name: admin@homelab-1');
  });

  it('are named in the error if one conflicts or cannot be read', async () => {
    const taken = `contexts:\n- name: admin@homelab\n  context: {cluster: c, user: u}\n`;
    writeFileSync(at('work'), taken);
    const options = { listed: [at('config'), at('work')] };
    const { result } = await write('config', { overwrites: true }, options);
    expect(result).toEqual({
      problem: `${at('work')} already has a context admin@homelab: write to that file to replace it, or use another name, e.g. admin@homelab-1`,
    });
    writeFileSync(at('work'), 'a: [');
    expect((await write('config', {}, options)).look?.problem).toContain(`${at('work')} in KUBECONFIG: `);
    expect(existsSync(at('config'))).toBe(false);
    expect((await write('elsewhere', {}, options)).result).not.toHaveProperty('problem');
  });
});

it('an empty file gets a current context', async () => {
  writeFileSync(at('config'), '');
  const { look } = await write('config');
  expect(look?.plan).toMatchObject({ currentBefore: null, currentAfter: 'admin@homelab' });
  expect(read('config')).toContain('current-context: admin@homelab');
});

describe('nothing is written to', () => {
  it.each([
    ['a broken symbolic link', () => symlinkSync(at('gone'), at('config')), 'is a broken symbolic link'],
    ['a folder', () => mkdirSync(at('config')), 'the path is a directory'],
    ['what is no text', () => writeFileSync(at('config'), Buffer.from([0xff, 0xfe, 0])), 'is not valid UTF-8'],
    ['what is too big', () => writeFileSync(at('config'), Buffer.alloc(5 * 1024 * 1024)), 'larger than 4 MiB'],
    ['what is broken', () => writeFileSync(at('config'), `a: [${secret}`), 'is not valid YAML'],
  ])('%s', async (_, make, reason) => {
    make();
    const { look, result, files } = await write('config');
    expect(look).toMatchObject({ plan: null, problem: expect.stringContaining(reason) });
    expect(JSON.stringify([look, result, files.getState()])).not.toContain(secret);
    expect(result).toHaveProperty('problem');
    expect(existsSync(at('gone'))).toBe(false);
  });

  it('a file that has changed since the preview', async () => {
    writeFileSync(at('config'), other);
    const files = filesWith();
    await files.open();
    await files.loadPreview(request('config'));
    writeFileSync(at('config'), `${other}# later\n`);
    expect(await files.write()).toMatchObject({ problem: expect.stringContaining('has changed since') });
    expect(read('config')).toBe(`${other}# later\n`);
  });

  it('a file that kubectl has locked', async () => {
    writeFileSync(at('config.lock'), '');
    const { result } = await write('config');
    expect(result).toMatchObject({ problem: expect.stringContaining('another program is changing') });
    expect(readdirSync(folder)).toEqual(['config.lock']);
  });

  it('a full disk, and the old file stays intact', async () => {
    writeFileSync(at('config'), other);
    const full: typeof replaceFileAtomically = (file, fill) =>
      replaceFileAtomically(file, async (handle) => {
        await fill(handle);
        throw Object.assign(new Error('write'), { code: 'ENOSPC' });
      });
    const { result } = await write('config', {}, { writers: { ...createFileWriters(at('state')), replaceFile: full } });
    expect(result).toMatchObject({ problem: expect.stringContaining('the disk is full') });
    expect(read('config')).toBe(other);
    expect(readdirSync(folder)).toEqual(['config']);
  });

  it('a path without write permission', async () => {
    const denied = () => Promise.reject(Object.assign(new Error('open'), { code: 'EACCES' }));
    const writers = { createFile: denied, replaceFile: denied, saveBackup: denied };
    const { result } = await write('config', {}, { writers });
    expect(result).toMatchObject({ problem: expect.stringContaining('permission denied') });
    expect(readdirSync(folder)).toEqual([]);
  });

  it.skipIf(process.getuid?.() === 0)('a read-only folder', async () => {
    mkdirSync(at('kube'));
    chmodSync(at('kube'), 0o500);
    const { result } = await write('kube/config');
    expect(result).toMatchObject({ problem: expect.stringContaining('permission denied') });
  });
});

describe('fetching the kubeconfig', () => {
  it("reports the cluster's error and writes nothing", async () => {
    const failure = { kind: 'permission', message: 'not authorized', hint: null } as const;
    const survey = {
      programVersion: async () => 'v1.13.3',
      readKubeconfig: async () => ({ problem: failure }),
    };
    const { files, result } = await write('config', {}, { survey });
    expect(files.getState()).toMatchObject({ offered: null, failure });
    expect(result).toHaveProperty('problem');
    expect(readdirSync(folder)).toEqual([]);
  });

  it('rejects a response that is not a kubeconfig, without quoting it', async () => {
    const survey = {
      programVersion: async () => 'v1.13.3',
      readKubeconfig: async () => ({ value: `token: ${secret}` }),
    };
    const { files } = await write('config', {}, { survey });
    const { failure } = files.getState();
    expect(failure?.message).toContain('has a wrong format');
    expect(JSON.stringify(files.getState())).not.toContain(secret);
  });

  it('reads the talosctl version before calling a control plane', async () => {
    const order: string[] = [];
    const survey = {
      programVersion: vi.fn(async () => {
        order.push('version');
        return null;
      }),
      readKubeconfig: vi.fn(async (controlPlanes: readonly string[]) => {
        order.push(`kubeconfig of ${controlPlanes[0]}`);
        return { value: text };
      }),
    };
    await write('config', {}, { survey });
    expect(order).toEqual(['version', 'kubeconfig of 192.168.1.101']);
  });

  it('uses a control plane that responds, even if others fail', async () => {
    const [reset, ...others] = homelabNodes;
    const [intel, m1mac] = others.map((node) => node.address);
    const accessFailure = { kind: 'refused', message: 'no endpoint answers', hint: null } as const;
    const early = others.map((node) => ({ ...node, contact: createNodeRecord(node.address, []).contact }));
    const cluster = createClusterStore(
      clusterOf([{ ...reset, contact: failingContact(1) }, ...early], { accessFailure }),
    );
    const asked: (readonly string[])[] = [];
    const failure = { kind: 'unavailable', message: 'going down', hint: null } as const;
    const survey = {
      programVersion: async () => 'v1.13.3',
      async readKubeconfig(controlPlanes: readonly string[]) {
        asked.push(controlPlanes);
        if (asked.length > 1) return { value: text };
        cluster.setState(clusterOf([reset, ...others]));
        return { problem: failure };
      },
    };
    const files = filesWith({ cluster, survey });
    const opened = files.open();
    cluster.setState(clusterOf([reset, ...early]));
    await opened;
    expect(files.getState()).toMatchObject({ failure: null, offered: { cluster: 'homelab' } });
    expect(asked).toEqual([[reset.address], [intel, m1mac]]);
  });

  it('discards a response that arrives after close()', async () => {
    const { promise, resolve } = Promise.withResolvers<{ readonly value: string }>();
    const survey = { programVersion: async () => 'v1.13.3', readKubeconfig: () => promise };
    const files = filesWith({ survey });
    const opened = files.open();
    files.close();
    resolve({ value: text });
    await opened;
    expect(files.getState()).toMatchObject({ offered: null, isReading: false });
    expect(files.print(null)).toBeNull();
  });
});

it('prints the kubeconfig with a custom context name', async () => {
  const { files } = await write('config');
  expect(parseClusterKubeconfig(files.print('lab') ?? '').offered.context).toBe('lab');
});

it('keeps secrets out of the state and the preview', async () => {
  const { files, look } = await write('config');
  expect(JSON.stringify([files.getState(), look])).not.toContain(secret);
});

it('rethrows programming errors', async () => {
  const broken = () => {
    throw new TypeError('ours');
  };
  await expect(write('config', {}, { openOffer: broken })).rejects.toThrow('ours');
});
