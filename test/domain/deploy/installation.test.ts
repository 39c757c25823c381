import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { describeInstallation } from '../../../source/domain/deploy/installation.ts';
import { readUnattendedInstall } from '../../../source/talosctl/parse/unattended-install.ts';

const readSpec = (spec: object) =>
  readUnattendedInstall([{ metadata: { id: 'unattended-install', version: 1 }, spec }]);

it('a real machine of Talos 1.15 installs while its stage is booting', () => {
  const resource = parse(readFileSync('test/fixtures/real-etcd-1.15/installing.yaml', 'utf8'));
  expect(describeInstallation('booting', readUnattendedInstall([resource]))).toEqual({ kind: 'installing' });
});

it.each([
  [{}, { kind: 'installing' }],
  [{ phase: 'waiting-for-reboot' }, { kind: 'installing' }],
  [{ phase: 'installing', error: 'failed to finish the install' }, { kind: 'installing' }],
  [{ phase: 'installed' }, { kind: 'installed' }],
  [{ error: 'no disk matched the selector' }, { kind: 'failed', error: 'no disk matched the selector' }],
  [
    { phase: 'failed', error: 'exit code 1' },
    { kind: 'failed', error: 'exit code 1' },
  ],
  [{ phase: 'failed' }, { kind: 'failed', error: 'Talos gives no reason' }],
])('%j means %j', (spec, expected) => {
  expect(describeInstallation('booting', readSpec(spec))).toEqual(expected);
});

it('without the resource, the stage decides', () => {
  expect(describeInstallation('installing', readUnattendedInstall([])).kind).toBe('installing');
  expect(describeInstallation('booting', readUnattendedInstall([])).kind).toBe('installed');
});

it('an unread status leaves a booting machine in doubt, but not one that runs', () => {
  expect(describeInstallation('booting', undefined).kind).toBe('unknown');
  expect(describeInstallation('running', undefined).kind).toBe('installed');
});
