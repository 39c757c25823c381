import { describe, expect, it } from 'vitest';
import {
  isLocalCommand,
  isMutatingCommand,
  isReadOnlyCommand,
  isSingleNodeCommand,
} from '../../source/talosctl/commands.ts';

describe('classifying commands', () => {
  it.each([
    ['get', 'members', '-o', 'json'],
    ['version', '--json'],
    ['service'],
    ['service', 'kubelet'],
    ['services', '--tail'],
    ['etcd', 'status'],
    ['etcd', 'alarm', 'list'],
    ['memory'],
    ['logs', '-f', 'kubelet'],
    ['list', '-l', '/var'],
  ])('%s is read-only', (...command) => {
    expect(isReadOnlyCommand(command)).toBe(true);
    expect(isSingleNodeCommand(command)).toBe(false);
    expect(isMutatingCommand(command)).toBe(false);
  });

  it.each([
    ['upgrade', '-i', 'image'],
    ['reset'],
    ['reboot'],
    ['service', 'kubelet', 'restart'],
    ['service', 'etcd', 'stop'],
    ['etcd', 'defrag'],
    ['etcd', 'alarm', 'disarm'],
    ['etcd', 'remove-member', 'f629db32dffa6e3a'],
    ['apply-config'],
    ['bootstrap'],
    ['config', 'remove', 'homelab'],
    ['image', 'remove', 'x'],
    ['image', 'pull', '--namespace', 'system', 'x'],
    ['a-command-of-the-future'],
  ])('%s is mutating, and needs exactly one node', (...command) => {
    expect(isReadOnlyCommand(command)).toBe(false);
    expect(isSingleNodeCommand(command)).toBe(true);
    expect(isMutatingCommand(command)).toBe(true);
  });

  it.each([['read', '/proc/uptime'], ['kubeconfig', '-'], ['health']])(
    '%s is not mutating, but needs exactly one node',
    (...command) => {
      expect(isSingleNodeCommand(command)).toBe(true);
      expect(isMutatingCommand(command)).toBe(false);
    },
  );

  it('recognizes local commands, which contact no node', () => {
    expect(isLocalCommand(['config', 'info'])).toBe(true);
    expect(isLocalCommand(['version', '--client'])).toBe(true);
    expect(isLocalCommand(['version', '--json'])).toBe(false);
    expect(isMutatingCommand(['version', '--client'])).toBe(false);
  });
});
