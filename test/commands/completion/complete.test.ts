import { describe, expect, it } from 'vitest';
import { allCommands } from '../../../source/commands/all.ts';
import { type CompletionNameSource, listCompletions } from '../../../source/commands/completion/run.ts';

const known: CompletionNameSource = {
  contexts: async ({ talosconfig }) => (talosconfig === 'other' ? ['work'] : ['admin@homelab', 'admin@work']),
  nodes: async ({ context }) => (context === 'work' ? ['10.0.0.1'] : ['192.168.1.101', '192.168.1.102']),
};
const words = async (...line: readonly string[]) => (await listCompletions(line, known)).map(({ word }) => word);

describe('shell completion', () => {
  it.each([
    [['lo'], ['logs']],
    [['--context', 'work', 'lo'], ['logs']],
    [['--demo', 'lo'], ['logs']],
    [['logs', '--lev'], ['--level']],
    [['disks', '--lev'], []],
    [['--con'], ['--context', '--config']],
    [['logs', '--level', 'w'], ['warn']],
    [['logs', '--level=w'], ['--level=warn']],
    [['logs', '-s', 'etcd,k'], ['etcd,kubelet']],
    [
      ['logs', '-s', 'c'],
      ['containerd', 'cri'],
    ],
    [['--context', 'admin@h'], ['admin@homelab']],
    [['--context=admin@h'], ['--context=admin@homelab']],
    [['--talosconfig', 'other', '--context', ''], ['work']],
    [
      ['disks', ''],
      ['192.168.1.101', '192.168.1.102'],
    ],
    [['--context', 'work', 'logs', '-n', ''], ['10.0.0.1']],
    [['logs', '192.168.1.101,'], ['192.168.1.101,192.168.1.102']],
    [
      ['etcd', 's'],
      ['status', 'snapshot'],
    ],
    [['etcd', 'snapshot', ''], []],
    [['restart', '192.168.1.102', 'k'], ['kubelet']],
    [['--demo=f'], ['--demo=fleet']],
    [['completion', 'z'], ['zsh']],
    [['--talosconfig', ''], []],
    [['frobnicate', ''], []],
  ])('completes %j to %j', async (line, expected) => {
    expect(await words(...line)).toEqual(expected);
  });

  it('offers every command with its summary on an empty line', async () => {
    const all = allCommands.map(({ name, summary }) => ({ word: name, help: summary }));
    expect(await listCompletions([''], known)).toEqual(all);
    expect(await listCompletions([], known)).toEqual(all);
  });
});
