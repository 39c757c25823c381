import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import { getHostEnv } from '../../source/config/paths.ts';
import type { SettingsFlags } from '../../source/config/settings.ts';
import { lookWithTalosctl, lookWithTalosTui } from '../../source/domain/advice/steps.ts';
import {
  type CommandLines,
  createCommandLines,
  createPracticeCommandLines,
} from '../../source/program/command-lines.ts';
import type { TalosctlIdentity } from '../../source/talosctl/commands.ts';

const home = mkdtempSync(path.join(tmpdir(), 'shown-'));
const usual = path.join(home, '.talos', 'config');
const odd = path.join(home, "kim's talosconfig");

afterAll(() => rmSync(home, { recursive: true }));

interface Given extends Partial<TalosctlIdentity> {
  readonly flags?: SettingsFlags;
  readonly contextNames?: readonly string[];
  readonly talosctlPath?: string;
  readonly clusterKey?: string | null;
  readonly environment?: Readonly<Record<string, string>>;
}

function open({
  flags = {},
  contextNames = ['lab'],
  talosctlPath = 'talosctl',
  clusterKey = '3f9a1c2e00000000',
  environment = {},
  ...given
}: Given): CommandLines {
  const identity = { talosconfig: usual, context: 'lab', ...given };
  const endpoints = ['10.0.0.1'];
  const talosconfig = {
    path: identity.talosconfig,
    contextName: identity.context,
    contextNames,
    currentContext: '',
    aliases: [],
    endpoints,
    nodes: [],
    roles: null,
    clusterKey,
    certificateNotAfter: null,
  };
  return createCommandLines({
    identity,
    flags,
    places: { ...getHostEnv(), homeDirectory: home, environment },
    settings: {
      talosconfig,
      talosctlPath,
      endpoints: flags.endpoints ?? endpoints,
      configFile: '/etc/tui.json',
      configDirectory: null,
    },
  });
}

const members = lookWithTalosctl(null, 'etcd', 'members');
const doctor = lookWithTalosTui('doctor');
const uncordon = { action: 'uncordon', name: 'a' } as const;

describe('a talos-tui command', () => {
  it('needs only the CA for the default talosconfig with one context', () => {
    expect(open({}).formatStep(lookWithTalosTui('logs', 'a b'))).toBe("talos-tui logs 'a b' --ca 3f9a1c2e");
  });

  it('names a talosconfig that only this terminal’s environment has chosen', () => {
    const { formatStep } = open({ talosconfig: '/c/t', environment: { TALOSCONFIG: '/c/t' } });
    expect(formatStep(doctor)).toBe('talos-tui doctor --talosconfig /c/t --ca 3f9a1c2e');
  });

  it('relies on no default without a CA', () => {
    expect(open({ clusterKey: null }).formatStep(doctor)).toBe(`talos-tui doctor --talosconfig ${usual} --context lab`);
  });

  it('includes the context, the endpoints and config.json', () => {
    const flags = { endpoints: ['10.0.0.9'], config: 'tui.json' };
    const { formatStep } = open({ talosconfig: '/c/t', context: 'my lab', contextNames: ['my lab', 'work'], flags });
    const named = "--talosconfig /c/t --context 'my lab' --endpoints 10.0.0.9";
    expect(formatStep(members)).toBe(`talosctl etcd members ${named}`);
    expect(formatStep(doctor)).toBe(`talos-tui doctor ${named} --config /etc/tui.json --ca 3f9a1c2e`);
    expect(formatStep(lookWithTalosTui('trust', '--folder'))).toBe(
      `talos-tui trust ${named} --config /etc/tui.json --ca 3f9a1c2e --folder`,
    );
  });
});

it('a talosctl command names even the default talosconfig and its only context', () => {
  expect(open({}).formatStep(members)).toBe(`talosctl etcd members --talosconfig ${usual} --context lab`);
});

it('no command of a practice cluster uses the user’s configuration', () => {
  const { formatStep } = createPracticeCommandLines({ snapshot: 'mine.json' }, () => expect.unreachable());
  expect(formatStep(doctor)).toBe('talos-tui doctor --demo=mine.json');
  expect(formatStep(members)).toBe('talosctl etcd members --talosconfig /dev/null');
  expect(formatStep(uncordon)).toBe('kubectl uncordon a --kubeconfig /dev/null');
});

describe('a kubectl command', () => {
  const file = path.join(home, '.kube', 'config');
  function toKubeconfig(authorities: Readonly<Record<string, string>>, more: object = {}): string {
    const all = Object.entries(authorities);
    const clusters = all.map(([name, authority]) => ({
      name,
      cluster: { server: 'https://10.0.0.1:6443', 'certificate-authority-data': btoa(authority), ...more },
    }));
    return JSON.stringify({ clusters, contexts: all.map(([name]) => ({ name, context: { cluster: name } })) });
  }
  function formatWith(text: string): string {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text);
    return open({}).withKubeconfig(toKubeconfig({ 'admin@lab': 'our CA' }))(uncordon);
  }
  afterEach(() => rmSync(file, { force: true }));

  it.each([
    [{ work: 'other CA', 'my lab': 'our CA' }, "'my lab'"],
    [{ reader: 'our CA', 'admin@lab': 'our CA\r\n' }, 'admin@lab'],
    [{ 'admin@lab': 'other CA', 'admin@lab-1': 'our CA' }, 'admin@lab-1'],
  ])('given the contexts %j, uses %s', (authorities, context) => {
    expect(formatWith(toKubeconfig(authorities))).toBe(`kubectl uncordon a --kubeconfig ${file} --context ${context}`);
  });

  it('reads a CA from a file beside the kubeconfig', () => {
    writeFileSync(path.join(home, 'ca.crt'), 'our CA');
    expect(formatWith(toKubeconfig({ lab: '' }, { 'certificate-authority': '../ca.crt' }))).toMatch(/--context lab$/);
  });

  it.each([
    ['another cluster has its name and address', toKubeconfig({ 'admin@lab': 'other CA' })],
    ['the context checks no CA', toKubeconfig({ 'admin@lab': 'our CA' }, { 'insecure-skip-tls-verify': true })],
    ['the kubeconfig is broken', 'contexts: ['],
  ])('has a placeholder if %s', (_, text) => {
    expect(formatWith(text)).toBe('kubectl uncordon a --context CONTEXT');
  });

  it('has a placeholder until the cluster has sent its kubeconfig', () => {
    expect(open({}).formatStep(uncordon)).toBe('kubectl uncordon a --context CONTEXT');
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
    const { formatPlanned, formatStep } = open({
      ...sent,
      jump: { ...sent.jump, sentFrom: '/c/t' },
      talosctlPath: program,
    });
    for (const line of [formatPlanned({ ...defragment, program }), formatStep(members)]) {
      expect(line).toMatch(/^ssh -fD 1080 -p 2222 kim@bastion sleep 60; HTTPS_PROXY=\S+ talosctl etcd /);
      expect(line).toContain('--talosconfig /c/t');
    }
  });

  it('a talos-tui command includes --jump and the local talosconfig', () => {
    const { formatPlanned, formatStep } = open({
      ...sent,
      jump: { ...sent.jump, sentFrom: '/c/t' },
      flags: { jump: 'kim@bastion:2222' },
    });
    const flags = '--talosconfig /c/t --jump kim@bastion:2222 --ca 3f9a1c2e';
    expect(formatStep(doctor)).toBe(`talos-tui doctor ${flags}`);
    expect(formatPlanned({ ...defragment, program: 'talos-tui' })).toBe(`talos-tui etcd defrag ${flags}`);
  });

  it('a talosctl config command runs on the machine that stores the talosconfig', () => {
    const step = { action: 'set endpoints', endpoints: ['a'] } as const;
    const here = open({ ...sent, jump: { ...sent.jump, sentFrom: '/c/t' } });
    expect(here.formatStep(step)).toBe('talosctl config endpoint a --talosconfig /c/t --context lab');
    const there = open({ talosconfig: '/there/t', jump: { mode: 'remote', ssh: ['bastion'] } });
    expect(there.formatStep(step)).toBe(
      "ssh bastion 'talosctl config endpoint a --talosconfig /there/t --context lab'",
    );
    expect(there.formatStep(doctor)).toBe('talos-tui doctor --ca 3f9a1c2e');
  });

  it('a local talosctl command includes an SSH tunnel', () => {
    expect(open({ jump: { mode: 'forward', ssh: ['bastion'] } }).formatStep(members)).toBe(
      `ssh -fD 1080 bastion sleep 60; HTTPS_PROXY=socks5://127.0.0.1:1080 talosctl etcd members --talosconfig ${usual} --context lab`,
    );
  });
});
