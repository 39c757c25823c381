import { describe, expect, it } from 'vitest';
import { readArguments } from '../../../source/commands/all.ts';
import { tabCommandList } from '../../../source/commands/tabs/command.ts';
import type { TabRequest } from '../../../source/commands/tabs/request.ts';

const tabOf = (...argv: readonly string[]) => readArguments(argv).request as TabRequest;

describe('the tabs of the node screen as commands', () => {
  it.each(tabCommandList.map(({ name }) => name))('%s is a command and accepts --json', (name) => {
    const { command, program } = readArguments([name, '--json']);
    expect([command.name, program.json]).toEqual([name, true]);
    expect(tabOf(name).nodes).toEqual([]);
  });

  it('accept nodes as arguments', () => {
    expect(tabOf('processes', 'ryzen,intel', 'm1mac')).toMatchObject({
      tab: 'processes',
      section: null,
      nodes: ['ryzen', 'intel', 'm1mac'],
    });
    expect(tabOf('links', 'ryzen')).toMatchObject({ tab: 'network', section: 'links', nodes: ['ryzen'] });
  });

  it('accept one absolute path for files and usage', () => {
    expect(tabOf('files', '/etc').choices.files).toMatchObject({ path: '/etc', mode: 'list' });
    expect(tabOf('usage').choices.files).toMatchObject({ path: '/var', mode: 'usage' });
    expect(() => tabOf('files', 'etc')).toThrow('the path on the node must start with /');
    expect(tabOf('files', 'ryzen', '/etc')).toMatchObject({
      nodes: ['ryzen'],
      choices: { files: { path: '/etc' } },
    });
    expect(() => tabOf('files', '/etc', '/var')).toThrow('only one path');
  });

  it('accept a resource type and ID for get', () => {
    expect(tabOf('get', 'members', 'ryzen').choices.resources).toMatchObject({
      type: 'members',
      id: 'ryzen',
      showsSecrets: false,
    });
    expect(tabOf('get').choices.resources.type).toBeNull();
    expect(() => tabOf('get', 'a', 'b', 'c')).toThrow('get takes a type and an ID');
    expect(() => tabOf('get', '')).toThrow('an argument of get is empty');
    expect(() => tabOf('get', '--', '-o')).toThrow('get does not take "-o"');
  });

  it('hide secrets unless --show-secrets is given', () => {
    expect(tabOf('config').choices.configuration.showsSecrets).toBe(false);
    expect(tabOf('config', '--show-secrets').choices.configuration.showsSecrets).toBe(true);
    expect(tabOf('get', 'mc', '--show-secrets').choices.resources.showsSecrets).toBe(true);
    expect(() => tabOf('processes', '--show-secrets')).toThrow('--show-secrets works only with the command config');
  });

  it('reject options of other commands', () => {
    expect(tabOf('processes', '--sort', 'memory').choices.processes.sort).toBe('memory');
    expect(() => tabOf('processes', '--sort', 'size')).toThrow('--sort takes cpu, memory, pid, command');
    expect(() => tabOf('containers', '--sort', 'cpu')).toThrow(
      '--sort works only with the command apps, logs or processes',
    );
    expect(tabOf('images', '--namespace', 'system').choices.images.namespace).toBe('system');
    expect(() => tabOf('images', '--once')).toThrow('--once does not work with images');
  });
});
