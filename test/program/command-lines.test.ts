import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import { getHostEnv } from '../../source/config/paths.ts';
import type { SettingsFlags } from '../../source/config/settings.ts';
import { kubectlLine, talosctlLine, talosTuiLine } from '../../source/domain/base/command-line.ts';
import { configureCommandLines, formatPlannedCommand } from '../../source/program/command-lines.ts';
import type { TalosctlIdentity } from '../../source/talosctl/commands.ts';

const home = mkdtempSync(path.join(tmpdir(), 'shown-'));
const usual = path.join(home, '.talos', 'config');
const odd = path.join(home, "kim's talosconfig");

afterEach(() => configureCommandLines(null));
afterAll(() => rmSync(home, { recursive: true }));

interface Given extends Partial<TalosctlIdentity> {
  readonly flags?: SettingsFlags;
  readonly contextNames?: readonly string[];
  readonly talosctlPath?: string;
}

function open({ flags = {}, contextNames = ['lab'], talosctlPath = 'talosctl', ...given }: Given): TalosctlIdentity {
  const identity = { talosconfig: usual, context: 'lab', ...given };
  const endpoints = ['10.0.0.1'];
  const talosconfig = {
    path: identity.talosconfig,
    contextName: identity.context,
    contextNames,
    endpoints,
    nodes: [],
    roles: null,
    clusterKey: null,
    certificateNotAfter: null,
  };
  configureCommandLines({
    identity,
    flags,
    places: { ...getHostEnv(), homeDirectory: home, environment: {} },
    settings: {
      talosconfig,
      talosctlPath,
      endpoints: flags.endpoints ?? endpoints,
      configFile: '/etc/tui.json',
      configDirectory: null,
    },
  });
  return identity;
}

describe('a suggested command', () => {
  it('has no extra flags when the cluster is unambiguous', () => {
    open({});
    expect(talosctlLine('etcd', 'members')).toBe('talosctl etcd members');
    expect(talosTuiLine('logs', 'a b')).toBe("talos-tui logs 'a b'");
  });

  it('includes a non-default talosconfig, context and endpoints', () => {
    const flags = { endpoints: ['10.0.0.9'], config: 'tui.json' };
    open({ talosconfig: '/c/t', context: 'my lab', contextNames: ['my lab', 'work'], flags });
    const named = "--talosconfig /c/t --context 'my lab' --endpoints 10.0.0.9";
    expect(talosctlLine('health')).toBe(`talosctl health ${named}`);
    expect(talosTuiLine('doctor')).toBe(`talos-tui doctor ${named} --config /etc/tui.json`);
    expect(talosTuiLine('trust', '--folder')).toBe(`talos-tui trust ${named} --config /etc/tui.json --folder`);
  });
});

describe('a kubectl command', () => {
  const file = path.join(home, '.kube', 'config');
  function write(servers: Readonly<Record<string, string>>): void {
    const all = Object.entries(servers);
    const clusters = all.map(([name, host]) => ({ name, cluster: { server: `https://${host}:6443` } }));
    const contexts = all.map(([name]) => ({ name, context: { cluster: name } }));
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, JSON.stringify({ clusters, contexts, 'current-context': 'work' }));
  }
  afterEach(() => rmSync(file, { force: true }));

  it.each([
    [{}, 'admin@lab'],
    [{ work: '10.9.0.1' }, 'admin@lab'],
    [{ work: '10.9.0.1', 'my lab': '10.0.0.1' }, "'my lab'"],
    [{ reader: '10.0.0.1', 'admin@lab': '10.0.0.1' }, 'admin@lab'],
    [{ 'admin@lab': '10.9.0.1', 'admin@lab-1': '10.0.0.1' }, 'admin@lab-1'],
  ])('given the contexts %j, uses --context %s', (servers, context) => {
    write(servers);
    open({});
    expect(kubectlLine('cordon', 'a')).toBe(`kubectl cordon a --context ${context}`);
  });

  it('names the usual context if the kubeconfig is broken, or the addresses are behind a jump host', () => {
    write({ here: '10.0.0.1' });
    open({ jump: { mode: 'forward', ssh: ['bastion'] } });
    expect(kubectlLine('cordon', 'a')).toBe('kubectl cordon a --context admin@lab');
    writeFileSync(file, 'contexts: [');
    open({});
    expect(kubectlLine('cordon', 'a')).toBe('kubectl cordon a --context admin@lab');
  });

  it('uses --context practice for a practice cluster, so it cannot reach a real one', () => {
    configureCommandLines(null);
    expect(kubectlLine('cordon', 'a')).toBe('kubectl cordon a --context practice');
  });
});

describe('with a jump host', () => {
  const copy = '/tmp/talos-tui-x/talosconfig';
  const sent = {
    talosconfig: copy,
    jump: { mode: 'remote', ssh: ['-p', '2222', 'kim@bastion'], sentFrom: odd },
  } as const;
  const defragment = {
    program: 'talosctl',
    command: ['etcd', 'defrag'],
    endpoint: '10.0.0.1',
    node: '10.0.0.2',
  };

  it.each(['talosctl', '~/bin/talosctl'])('a command of %s there keeps the talosconfig on this machine', (program) => {
    const identity = open({ ...sent, jump: { ...sent.jump, sentFrom: '/c/t' }, talosctlPath: program });
    for (const line of [formatPlannedCommand({ ...defragment, program }, identity), talosctlLine('etcd', 'defrag')]) {
      expect(line).toMatch(/^ssh -fD 1080 -p 2222 kim@bastion sleep 60; HTTPS_PROXY=\S+ talosctl etcd defrag /);
      expect(line).toContain('--talosconfig /c/t');
    }
  });

  it('a talos-tui command includes --jump and the local talosconfig', () => {
    const identity = open({
      ...sent,
      jump: { ...sent.jump, sentFrom: '/c/t' },
      flags: { jump: 'kim@bastion:2222' },
    });
    expect(talosTuiLine('etcd')).toBe('talos-tui etcd --talosconfig /c/t --jump kim@bastion:2222');
    expect(formatPlannedCommand({ ...defragment, program: 'talos-tui' }, identity)).toBe(
      'talos-tui etcd defrag --talosconfig /c/t --context lab --jump kim@bastion:2222',
    );
  });

  it('a talosctl config command runs on the machine that stores the talosconfig', () => {
    open({ ...sent, jump: { ...sent.jump, sentFrom: '/c/t' } });
    expect(talosctlLine('config', 'node', 'a')).toBe('talosctl config node a --talosconfig /c/t');
    open({ talosconfig: '/there/t', jump: { mode: 'remote', ssh: ['bastion'] } });
    expect(talosctlLine('config', 'node', 'a')).toBe("ssh bastion 'talosctl config node a --talosconfig /there/t'");
    expect(talosTuiLine('etcd')).toBe('talos-tui etcd');
  });

  it('a local talosctl command includes an SSH tunnel', () => {
    open({ jump: { mode: 'forward', ssh: ['bastion'] } });
    expect(talosctlLine('health')).toBe(
      'ssh -fD 1080 bastion sleep 60; HTTPS_PROXY=socks5://127.0.0.1:1080 talosctl health',
    );
  });
});
