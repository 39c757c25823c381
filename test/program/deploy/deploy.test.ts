import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import type { ClusterSetup } from '../../../source/program/cluster-setup.ts';
import { isNewFolder, openDeployment, withFolderErrors } from '../../../source/program/deploy/deploy.ts';
import { openSandbox } from '../../helpers/sandbox.ts';

it('says at once that talosctl is missing, not that no machine responds', async () => {
  const found = { settings: { readOnly: false }, program: { file: '/nowhere/talosctl' } };
  await expect(openDeployment(found as unknown as ClusterSetup, { deploy: [] })).rejects.toMatchObject({
    message: 'talosctl was not found: /nowhere/talosctl',
    hint: expect.stringContaining('--talosctl PATH'),
  });
});

it('says why a folder cannot be written, and how to choose another', async () => {
  const file = path.join(openSandbox().workingDirectory, 'talos');
  writeFileSync(file, '');
  const write = async (): Promise<void> => writeFileSync(path.join(file, 'cluster.yaml'), '');
  await expect(withFolderErrors(file, write)).rejects.toMatchObject({
    message: `${path.join(file, 'cluster.yaml')}: part of the path is a file, not a directory`,
    hint: expect.stringContaining('--folder DIR'),
  });
});

it('treats a folder with only repository boilerplate as new', () => {
  expect(isNewFolder(['.git', '.gitignore', 'README.md', 'LICENSE'])).toBe(true);
  expect(isNewFolder(['README.md', 'talconfig.yaml'])).toBe(false);
});

it('refuses a second concurrent deployment, which could bootstrap two machines', async () => {
  const { workingDirectory, temporary } = openSandbox();
  const found = {
    settings: {
      poll: { probeTimeout: 5000 },
      ...{
        readOnly: false,
        talosconfig: null,
        context: null,
        configDirectory: path.join(workingDirectory, 'talos'),
      },
      upgrade: { imageFactory: 'https://factory.lan', releases: [] },
    },
    program: { file: process.execPath, leadingArguments: [], environment: {} },
    ...{ practiceConfiguration: null, practiceFingerprint: () => null, faults: null, stateFolder: temporary },
  } as unknown as ClusterSetup;
  const open = () => openDeployment(found, { deploy: [] });
  const first = await open();
  await expect(open()).rejects.toThrow(`pid ${process.pid}`);
  first.stop();
  (await open()).stop();
});
