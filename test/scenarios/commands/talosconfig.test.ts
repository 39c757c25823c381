import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { openLab } from '../../helpers/lab.ts';
import { authorities, recordedSecretsFile } from '../../helpers/talos-authority.ts';

it('a new talosconfig is made from the secrets in the folder, and the old contexts stay', async () => {
  const lab = openLab();
  const { talosconfigPath } = lab.practice;
  const read = () => parse(readFileSync(talosconfigPath, 'utf8'));
  expect(await lab.run('talosconfig')).toMatchObject({
    exitCode: 64,
    stderr: expect.stringContaining('no secrets of a cluster were found'),
  });

  copyFileSync(recordedSecretsFile, path.join(lab.sandbox.workingDirectory, 'secrets.yaml'));
  const before = read();
  const words = ['talosconfig', '--context', 'again', '--endpoints', '192.168.1.101', '--roles', 'os:reader'];
  expect(await lab.run(...words, '--read-only')).toMatchObject({
    exitCode: 64,
    stderr: expect.stringContaining('--read-only is set'),
  });
  expect(read()).toEqual(before);

  const made = await lab.run(...words, '--json');
  expect(JSON.parse(made.stdout).talosconfig).toMatchObject({ context: 'again', isNew: true });
  expect(read()).toMatchObject({
    context: before.context,
    contexts: { ...before.contexts, again: { endpoints: ['192.168.1.101'] } },
  });

  // Now it is known by its CA.
  const { stdout } = await lab.run('talosconfig');
  expect(stdout).toContain('Renewed the certificate of the context again');
  expect(stdout).toContain('It grants os:reader');
  expect(stdout).toContain('It is not the current context');
  const files = readdirSync(path.dirname(talosconfigPath)).filter((name) => name.includes('.bak-'));
  expect(files).toEqual([]);
  expect(readdirSync(`${lab.sandbox.environment.XDG_STATE_HOME}/talos-tui/backups`)).toHaveLength(2);
});

it('uses only the Talos CA from a control plane config to renew the certificate', async () => {
  const lab = openLab();
  const from = path.join(lab.sandbox.workingDirectory, 'controlplane.yaml');
  const { talosconfigPath } = lab.practice;
  const old = parse(readFileSync(talosconfigPath, 'utf8'));
  old.contexts.homelab.ca = authorities.os.crt;
  writeFileSync(talosconfigPath, stringify(old));
  const machine = { type: 'controlplane', ca: authorities.os };
  const cluster = { aescbcEncryptionSecret: 'YQ==', secretboxEncryptionSecret: 'Yg==' };
  writeFileSync(from, stringify({ version: 'v1alpha1', machine, cluster }));
  const made = await lab.run('talosconfig', '--from', from, '--roles', 'os:admin');
  expect(made).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('3 of 3 nodes respond') });
  expect(made.stdout).toContain('Renewed the certificate of the context homelab');
});
