import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import type { FolderOptions } from '../../source/folder/open-folder.ts';
import { answer } from '../helpers/fake-runner.ts';
import { copyOf, expectedOf, openCompared } from '../helpers/folders.ts';

let copy: ReturnType<typeof copyOf> | null = null;
afterEach(() => copy?.remove());

const isTrusted = async () => false;
const untrusted = { isTrusted, add: async () => {} };

async function missingOf(name: string, options: Partial<FolderOptions>, files: Record<string, string> = {}) {
  copy = copyOf(name);
  for (const [file, text] of Object.entries(files)) copy.put(file, text);
  const { state } = await openCompared(copy.top, (node) => expectedOf('plain-patches', node), options).compare();
  const [one] = Object.values(state.nodes);
  return one?.kind === 'compared' ? one.missing : one;
}

describe('the reason for a partially read configuration', () => {
  it('names a generator that is not installed, is untrusted, or fails', async () => {
    expect(await missingOf('talstomize', { isInstalled: () => false })).toEqual({
      reason: 'talstomize is not installed here',
      next: expect.stringMatching(/^Install it/),
      reportedAt: 'talstomize.yaml',
    });
    expect(await missingOf('talstomize', { trust: untrusted })).toEqual({
      reason: 'talstomize is not allowed yet',
      next: 'Allow talstomize: press c, then t, or run talos-tui trust --folder.',
    });
    const run = async () => answer({ exitCode: 1, stderr: 'no network' });
    expect(await missingOf('talstomize', { run })).toMatchObject({
      reason: expect.stringContaining('no network'),
    });
  });

  it('names encrypted secrets, or a patch that talosctl rejects', async () => {
    const secrets = `certs: {}\ntrustdinfo: {}\nsops: {}\n`;
    expect(await missingOf('plain-patches', { trust: untrusted }, { 'secrets.yaml': secrets })).toEqual({
      reason: 'secrets.yaml is encrypted',
      next: expect.stringContaining('Allow sops'),
    });
    const run: FolderOptions['run'] = async ({ arguments: words }) =>
      words.some((word) => word.includes('all.yaml'))
        ? answer({ exitCode: 1, stderr: 'error parsing config JSON patch: (line 2): unknown keys found' })
        : answer({ stdout: expectedOf('plain-patches', 'ryzen') });
    expect(await missingOf('plain-patches', { run })).toMatchObject({
      reason: expect.stringMatching(/^patches\/all\.yaml, line 2: talosctl refuses it/),
    });
  });

  it('names only the secrets when all else is compared, including node-only settings', async () => {
    copy = copyOf('plain-patches');
    copy.put('secrets.yaml', 'certs: {}\ntrustdinfo: {}\nsops: {}\n');
    const made = expectedOf('plain-patches', 'ryzen');
    const run: FolderOptions['run'] = async ({ arguments: words }) =>
      answer({
        stdout: words.includes('secrets') ? 'certs: {}\n' : made.replace(/token: \S+/g, 'token: FAKE-SECRET.c'),
      });
    const own = `${made.trimEnd()}\n`.replace(/^nameservers:\n/m, '$&    - address: 127.0.0.27\n');
    const compared = await openCompared(copy.top, () => own, { run, trust: untrusted }).compare();
    expect(compared.of('ryzen')).toEqual([
      'ResolverConfig: nameservers[127.0.0.27]: – / {"address":"127.0.0.27"} (patches/all.yaml:13)',
    ]);
    expect(Object.values(compared.state.nodes)[0]).toMatchObject({
      missing: { reason: 'secrets.yaml is encrypted' },
    });
  });

  describe('patches that exist but cannot be used', () => {
    const sysctl = 'machine:\n  sysctls:\n    vm.swappiness: "10"\n';
    const run = async () => answer({ stdout: expectedOf('plain-patches', 'ryzen') });

    it.each(['patches/cni.yaml', 'patches/old/cni.yaml'])(
      'because it is unknown which nodes %s is for',
      async (file) => {
        const missing = await missingOf('plain-patches', { run }, { [file]: sysctl });
        expect(missing).toEqual({
          reason: `the folder does not say which nodes get ${file}`,
          next: 'Assign the patches: press c, then P, or let the command apply ask you.',
        });
      },
    );

    it('because a symlink is broken, e.g. by a missing submodule', async () => {
      copy = copyOf('plain-patches');
      symlinkSync('../../private/nodes', join(copy.top, 'patches/worker'));
      symlinkSync('../../private/ntp.yaml', join(copy.top, 'patches/nodes/ntp.yaml'));
      const compared = await openCompared(copy.top, (node) => expectedOf('plain-patches', node), {
        run,
      }).compare();
      expect(compared.states).toEqual({ ryzen: 'in part', intel: 'in part', m1mac: 'in part' });
      expect(compared.folder).toMatchObject({
        fileErrors: [
          { file: 'patches/worker', reason: 'a broken symbolic link' },
          { file: 'patches/nodes/ntp.yaml', reason: 'a broken symbolic link' },
        ],
      });
    });

    it('because the secrets are locked by git-crypt, even if old output exists', async () => {
      copy = copyOf('plain-patches');
      writeFileSync(join(copy.top, 'secrets.yaml'), Buffer.from('\0GITCRYPT\0\x8f\xff', 'latin1'));
      copy.put('controlplane.yaml', expectedOf('plain-patches', 'ryzen').replace('8192', '1'));
      const compared = await openCompared(copy.top, (node) => expectedOf('plain-patches', node), {
        run,
      }).compare();
      expect(compared.states.ryzen).toBe('in part');
    });

    it('because the complete configurations beside them lack their settings', async () => {
      expect(await missingOf('whole-configurations', {}, { 'patches/all.yaml': sysctl })).toMatchObject({
        reason: 'ryzen.yaml does not have what patches/all.yaml says',
      });
      expect(await missingOf('whole-configurations', {}, { 'worker.patch.yaml': sysctl })).toBeUndefined();
      expect(await missingOf('whole-configurations', {}, { 'patches/nodes/intel.yaml': sysctl })).toBeUndefined();
      expect(await missingOf('whole-configurations', {}, { 'patches/all.yaml': 'a: [' })).toMatchObject({
        reason: expect.stringMatching(/^patches\/all\.yaml, line 1: /),
      });
    });
  });

  it('is undefined if the configuration is complete', async () => {
    expect(await missingOf('whole-configurations', {})).toBeUndefined();
  });
});
