import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { buildUpgradePlanJson } from '../../../source/commands/upgrade/plan-json.ts';
import { buildUpgradePlan } from '../../../source/domain/upgrade/make-plan.ts';
import { commandLinesFor } from '../../helpers/advice.ts';
import { homelabNode } from '../../helpers/nodes.ts';
import { type InputOptions, makeInput } from '../../helpers/plans.ts';

const identity = { talosconfig: '/home/kim/my talos/config', context: 'homelab' };
const heading = {
  clusterName: 'homelab',
  identity,
  commandLines: commandLinesFor(identity),
  isPractice: false,
};

function objectFor(options: InputOptions = {}, isAnswered = true) {
  const input = makeInput(options);
  const { text, exitCode } = buildUpgradePlanJson(
    { plan: buildUpgradePlan(input), isAnswered },
    heading,
    input.releases,
  );
  return { object: JSON.parse(text), exitCode };
}

describe('the plan as JSON', () => {
  it('has the documented fields, and no others', () => {
    const { object } = objectFor({ choices: { leftOut: ['192.168.1.102'] } });
    const documentation = readFileSync('docs/json-fields.md', 'utf8');
    const section = documentation.slice(documentation.indexOf('## `talos-tui upgrade'));
    const names = (value: unknown): readonly string[] => {
      if (Array.isArray(value)) return value.flatMap(names);
      if (typeof value !== 'object' || value === null) return [];
      return Object.entries(value).flatMap(([name, inner]) => [name, ...names(inner)]);
    };
    const unknown = [...new Set(names(object))].filter((name) => !new RegExp(`\\b${name}\\b`).test(section));
    expect(unknown).toEqual([]);
    expect(Object.keys(object)).toEqual([
      'schema',
      'cluster',
      'releasesDate',
      'verdict',
      'target',
      'path',
      'step',
      'nodes',
      'checks',
      'steps',
      'costs',
    ]);
  });

  it('gives each command as argv and as a quoted shell line', () => {
    const { object } = objectFor();
    const [snapshot] = object.steps[0].commands;
    const identity = ['--talosconfig', '/home/kim/my talos/config', '--context', 'homelab'];
    const words = ['talosctl', 'etcd', 'snapshot', 'etcd-homelab-v1.13.1.db', '-e', snapshot.endpoint];
    expect(snapshot.argv).toEqual([...words, '-n', snapshot.node, ...identity]);
    expect(snapshot.shell).toContain("--talosconfig '/home/kim/my talos/config' --context homelab");
    const [first] = object.nodes;
    expect(object.steps[1].commands).toEqual([first.command]);
    expect(first.command.argv.slice(0, 3)).toEqual(['talosctl', 'upgrade', '--image']);
  });

  it('gives a talos-tui command without node or endpoint flags', () => {
    const version = { talosVersion: 'v1.11.6', architecture: 'amd64', platform: 'metal' };
    const old = homelabNode('ryzen', { version, kubernetesVersion: 'v1.29.7' });
    const [command] = objectFor({ nodes: [old] }).object.steps[0].commands;
    const words = ['talos-tui', 'upgrade-k8s', '--to', '1.30.5'];
    expect(command.argv).toEqual([...words, '--talosconfig', '/home/kim/my talos/config', '--context', 'homelab']);
    expect(command.shell).toBe(`${words.join(' ')} --talosconfig '/home/kim/my talos/config' --context homelab`);
  });

  it('keeps --context in a talos-tui command when the talosconfig is on a jump host', () => {
    const command = {
      program: 'talos-tui',
      command: ['upgrade-k8s'],
      endpoint: '10.0.0.1',
      node: '10.0.0.1',
    };
    const there = { ...heading.identity, jump: { mode: 'remote', ssh: ['jump.lan'] } } as const;
    expect(commandLinesFor(there).formatPlanned(command)).toBe('talos-tui upgrade-k8s --context homelab');
  });

  it("gives each node's confirmation type, or null if it is left out", () => {
    const { object } = objectFor({ choices: { leftOut: ['192.168.1.102'] } });
    const said = object.nodes.map(({ name, part, confirmation }: Record<string, string>) => [name, part, confirmation]);
    expect(said).toEqual([
      ['m1mac', 'upgrade', 'name'],
      ['ryzen', 'upgrade', 'name'],
      ['intel', 'left out', null],
    ]);
  });

  it('marks checks with nothing to examine as skipped', () => {
    const { object } = objectFor({ choices: { target: { version: 'v1.13.1', image: null } } });
    const space = object.checks.find(({ id }: Record<string, string>) => id === 'space');
    expect(space).toEqual({
      id: 'space',
      title: 'Space',
      status: 'skipped',
      summary: 'no node to upgrade',
      findings: [],
    });
  });

  it.each([
    ['ready', {}, true, 0],
    ['nothing to do', { choices: { target: { version: 'v1.13.1', image: null } } }, true, 0],
    ['blocked', { roles: ['os:reader'] }, true, 1],
    ['reading', { survey: { ephemeral: { status: 'loading' } } }, true, 1],
    ['blocked', { nodes: [] }, false, 2],
  ] as const)('has the documented exit code for the verdict %s (case %#)', (verdict, options, isAnswered, code) => {
    const { object, exitCode } = objectFor(options as InputOptions, isAnswered);
    expect({ verdict: object.verdict, answers: object.cluster.answers, exitCode }).toEqual({
      verdict,
      answers: isAnswered,
      exitCode: code,
    });
  });
});
