import { readdirSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { RunNodeState, RunState } from '../../../../source/domain/run/types.ts';
import { sharingWarningText } from '../../../../source/domain/support/bundle-texts.ts';
import { createZipArchive } from '../../../../source/simulator/output/zip.ts';
import type { HandlerOptions } from '../../../../source/state/run/effect-handlers.ts';
import { updateStore } from '../../../../source/state/store.ts';
import { AppError } from '../../../../source/text/errors.ts';
import { beforeTry } from '../../../domain/run/preflight/recheck-lab.ts';
import { answer } from '../../../helpers/fake-runner.ts';
import { type HandlerLab, nodeNamed, passUntil, startHandlerLab } from '../../../helpers/handler-lab.ts';

beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
afterEach(() => vi.useRealTimers());

const never = new AbortController().signal;
const intel = '192.168.1.102';

describe('a cordon', () => {
  const setCordon = (lab: HandlerLab, cordoned: boolean) =>
    passUntil(lab.handlers.setCordon(nodeNamed(lab.begin(), 'intel'), cordoned, never));

  it('is set and removed using the Kubernetes node name, and written to the audit log', async () => {
    const lab = await startHandlerLab();
    expect(await setCordon(lab, true)).toBeNull();
    expect(await setCordon(lab, false)).toBeNull();
    expect(lab.setCordon.mock.calls.map(([access, ...rest]) => [access.kubeconfig(), ...rest])).toEqual([
      ['kind: Config\n', 'intel', true],
      ['kind: Config\n', 'intel', false],
    ]);
    const what = ['PATCH', '/api/v1/nodes/intel', expect.stringContaining('"spec":{"unschedulable":true}')];
    expect(lab.notes.slice(0, 2)).toEqual([
      { node: intel, what, outcome: 'begun' },
      { node: intel, what, outcome: 'done' },
    ]);
    expect(lab.calls.filter(({ text }) => text.startsWith('kubeconfig'))).toEqual([]);
  });

  it('is listed from a fresh read of the nodes', async () => {
    const lab = await startHandlerLab();
    expect(await passUntil(lab.handlers.listCordons(never))).toEqual([]);
    lab.runner.fault({ name: 'cordoned', node: intel });
    expect(await passUntil(lab.handlers.listCordons(never))).toEqual([{ address: intel, name: 'intel' }]);
  });

  it('reports a rejected change with the kubectl command to run manually', async () => {
    const lab = await startHandlerLab();
    lab.setCordon.mockRejectedValueOnce(new AppError('permission', 'the API does not allow changes to it'));
    expect(await setCordon(lab, false)).toBe(
      'intel could not be uncordoned: the API does not allow changes to it; by hand: kubectl uncordon intel',
    );
    expect(lab.notes.at(-1)?.outcome).toBe('the API does not allow changes to it');
  });

  it('is not attempted if the audit log cannot be written', async () => {
    const note = () => {
      throw new AppError('other', 'the audit log cannot be written');
    };
    const lab = await startHandlerLab({ note });
    expect(await setCordon(lab, true)).toMatch(/audit log cannot be written$/);
    expect(lab.setCordon).not.toHaveBeenCalled();
  });

  it('is not attempted without a kubeconfig, a node name, or permission to make changes', async () => {
    const lab = await startHandlerLab();
    const state = lab.begin();
    const node = nodeNamed(state, 'intel');
    const attempt = () => passUntil(lab.handlers.setCordon(node, false, never));
    lab.intercept = ({ command }) =>
      command[0] === 'kubeconfig'
        ? Promise.resolve(answer({ exitCode: 1, stderr: 'rpc error: code = PermissionDenied desc = no\n' }))
        : undefined;
    await vi.advanceTimersByTimeAsync(60_000);
    lab.survey.doubtKubeconfig();
    expect(await attempt()).toMatch(/^intel could not be uncordoned: no kubeconfig: /);
    lab.intercept = () => undefined;
    updateStore(lab.store, (cluster) => ({ ...cluster, readOnly: true }));
    expect(await attempt()).toContain('read-only');
    const nameless = {
      ...lab.node(intel),
      facts: { ...lab.node(intel).facts, kubernetes: { status: 'loading' as const } },
    };
    updateStore(lab.store, (cluster) => ({
      ...cluster,
      readOnly: false,
      nodes: { ...cluster.nodes, byId: { ...cluster.nodes.byId, [intel]: nameless } },
    }));
    expect(await attempt()).toBeNull();
    updateStore(lab.surveyStore, (survey) => ({
      ...survey,
      cluster: { ...survey.cluster, kubernetes: { status: 'loading' } },
    }));
    expect(await attempt()).toContain('its name in Kubernetes is unknown');
    expect(lab.setCordon).toHaveBeenCalledTimes(1);
  });
});

it('compares the configuration at the address that the command will be sent to', async () => {
  const digests = vi.fn(async () => ({ active: 'theirs', disk: 'theirs' }));
  const configurations = { digests } as unknown as HandlerOptions['configurations'];
  const lab = await startHandlerLab({ configurations });
  const state = lab.begin();
  const configuration = { method: 'trial', from: 'old', to: 'new' } as const;
  const command = { program: 'talosctl', command: ['apply-config'], endpoint: intel, node: '192.168.1.202' };
  const prior = { step: null, node: state.nodes[0] as RunNodeState };
  const run: RunState = {
    ...state,
    nodes: state.nodes.map((own) => ({ ...own, before: { ...beforeTry, configuration } })),
    step: {
      ticket: 1,
      action: 'apply',
      command,
      isStarted: false,
      end: null,
      installed: 'not known',
      isSequenceDone: false,
      prior,
    },
  };
  const node = nodeNamed(run, 'intel');
  expect(await lab.handlers.findConfigMismatch(run, node, 'apply', never)).not.toBeNull();
  expect(digests.mock.calls[0]).toEqual(['192.168.1.202', configuration, never]);
});

it('reports components on any node that are older than the manifests bundled with Talos', async () => {
  const lab = await startHandlerLab();
  const image = 'registry.k8s.io/coredns/coredns';
  lab.intercept = ({ command, nodes }) => {
    if (command[1] === 'bootstrapmanifestsconfigs') {
      const spec = { coreDNSEnabled: true, coreDNSImage: `${image}:v1.14.6`, flannelEnabled: false };
      const all = nodes.map((node) => JSON.stringify({ metadata: { id: 'manifests', version: 1 }, node, spec }));
      return Promise.resolve(answer({ stdout: all.join('\n') }));
    }
    if (command[0] !== 'containers') return undefined;
    const pod = 'kube-system/coredns-7859998f6-hr8kw';
    const rows = [
      'NODE            NAMESPACE   ID                                                     IMAGE                                     PID    STATUS',
      `${intel}   k8s.io      ${pod}                    registry.k8s.io/pause:3.10                3000   SANDBOX_READY`,
      `${intel}   k8s.io      └─ ${pod}:coredns:8e86    ${image}:v1.12.4   3001   CONTAINER_RUNNING`,
    ];
    return Promise.resolve(answer({ stdout: `${rows.join('\n')}\n` }));
  };
  expect(await passUntil(lab.handlers.manifestsLeft(never))).toEqual([
    'this Talos has newer manifests (CoreDNS v1.12.4 → v1.14.6); to update them, run: talos-tui upgrade-k8s --to v1.34.1',
  ]);
});

describe('the gate', () => {
  const command = ['make', 'smoke-test'];
  async function gate(lab: HandlerLab, plan: { soak?: number; gateCommand?: readonly string[] | null }) {
    const state = lab.begin(plan);
    const at = Date.now();
    const reason = await passUntil(lab.handlers.gate(state.plan, nodeNamed(state, 'intel'), lab.notify, never));
    return { reason, seconds: (Date.now() - at) / 1000 };
  }

  it('waits for the soak time', async () => {
    const lab = await startHandlerLab();
    const { reason, seconds } = await gate(lab, { soak: 120 });
    expect(reason).toBeNull();
    expect(seconds).toBeCloseTo(120, 0);
    expect(lab.told).toEqual([expect.stringMatching(/^soaking until \d\d:\d\d:\d\d$/)]);
    expect(lab.gateCalls).toEqual([]);
  });

  it('runs its command with the next node in the environment, and passes on success', async () => {
    const lab = await startHandlerLab();
    expect((await gate(lab, { gateCommand: command })).reason).toBeNull();
    expect(lab.gateCalls).toMatchObject([
      {
        command,
        options: {
          environment: {
            TALOSCONFIG: '/home/me/.talos/config',
            TALOS_TUI_NEXT_NODE: intel,
            TALOS_TUI_NEXT_NAME: 'intel',
          },
          timeoutMs: 600_000,
        },
      },
    ]);
  });

  it('fails after three attempts, 15 s apart', async () => {
    const lab = await startHandlerLab();
    const failed = { kind: 'code', code: 1, signal: null, lastOutput: 'one\n\u001b[31mnot yet\n' } as const;
    lab.gateEnds.push(failed, { kind: 'too long', lastOutput: '' }, { ...failed, code: null, signal: 'SIGKILL' });
    const { reason } = await gate(lab, { gateCommand: command });
    expect(reason).toBe('the gate command failed 3 times: killed by SIGKILL: not yet');
    expect(lab.told).toEqual([
      'gate command: try 1 of 3',
      'gate command: try 2 of 3: exit code 1: not yet',
      'gate command: try 3 of 3: not finished within 10 min',
    ]);
    const [first, second, third] = lab.gateCalls.map(({ at }) => at);
    expect([(second ?? 0) - (first ?? 0), (third ?? 0) - (second ?? 0)]).toEqual([15_000, 15_000]);
  });

  it('passes if a retry succeeds', async () => {
    const lab = await startHandlerLab();
    lab.gateEnds.push({ kind: 'code', code: 7, signal: null, lastOutput: '' });
    expect((await gate(lab, { gateCommand: command })).reason).toBeNull();
    expect(lab.gateCalls).toHaveLength(2);
  });

  it('does not retry a command that cannot be started', async () => {
    const lab = await startHandlerLab();
    lab.gateEnds.push({ kind: 'not started', reason: 'spawn make ENOENT' });
    expect((await gate(lab, { gateCommand: command })).reason).toBe(
      'the gate command cannot be started: make: no such file or directory',
    );
    expect(lab.gateCalls).toHaveLength(1);
  });

  it('does not pass if it is aborted', async () => {
    const lab = await startHandlerLab();
    const state = lab.begin({ soak: 3600, gateCommand: command });
    const abort = new AbortController();
    const work = lab.handlers.gate(state.plan, nodeNamed(state, 'intel'), lab.notify, abort.signal);
    await vi.advanceTimersByTimeAsync(1000);
    abort.abort();
    expect(await work).not.toBeNull();
    expect(lab.gateCalls).toEqual([]);
  });
});

const archive = await createZipArchive([{ name: 'dmesg.log', text: 'up' }]);

describe('a support bundle', () => {
  const collect = (lab: HandlerLab) =>
    passUntil(lab.handlers.collectSupport({ ...nodeNamed(lab.begin(), 'intel'), name: '../in tel' }, never));
  const files = (lab: HandlerLab) => readdirSync(path.join(lab.folder, 'support'));

  it('is a private file', async () => {
    const lab = await startHandlerLab();
    lab.intercept = ({ command }) => {
      if (command[0] !== 'support') return undefined;
      expect(command).not.toContain('--no-encryption');
      writeFileSync(command[2] ?? '', archive);
      return Promise.resolve(answer({}));
    };
    const words = await collect(lab);
    const [file = ''] = files(lab);
    expect(file).toMatch(/^support-..-in-tel-2026-11-23T05-.*Z\.zip$/);
    expect(words).toBe(
      `the support bundle of ../in tel is in ${path.join(lab.folder, 'support', file)}. ${sharingWarningText}`,
    );
    expect(statSync(path.join(lab.folder, 'support', file)).mode & 0o777).toBe(0o600);
    expect(lab.calls.find(({ text }) => text.startsWith('support'))?.timeoutMs).toBe(600_000);
  });

  it('is unencrypted with talosctl 1.14, and comes with a warning if it may be incomplete', async () => {
    const lab = await startHandlerLab();
    updateStore(lab.surveyStore, (survey) => ({
      ...survey,
      cluster: {
        ...survey.cluster,
        programs: [{ path: 'talosctl', minor: null, version: { status: 'ok', value: 'v1.14.0', at: 0 } }],
      },
    }));
    lab.intercept = ({ command }) => {
      if (command[0] !== 'support') return undefined;
      expect(command).toContain('--no-encryption');
      writeFileSync(command[2] ?? '', archive);
      return Promise.resolve(answer({ exitCode: 1, stderr: 'error: one of them is away\n' }));
    };
    const node = { ...lab.begin().plan.nodes[0], name: 'intel', address: intel };
    const words = await passUntil(lab.handlers.collectSupport(node as never, never));
    expect(words).toMatch(/is in .*; it may be incomplete: .*one of them is away/);
  });

  it('is reported as failed if talosctl wrote no file', async () => {
    const lab = await startHandlerLab();
    lab.intercept = ({ command }) =>
      command[0] === 'support' ? Promise.resolve(answer({ exitCode: 1, stderr: 'error: full\n' })) : undefined;
    expect(await collect(lab)).toMatch(/^no support bundle from .*full/);
    expect(files(lab)).toEqual([]);
  });
});

describe('the configured install images', () => {
  it('are reread from the responding nodes in one call', async () => {
    const lab = await startHandlerLab();
    const { plan } = lab.begin();
    lab.runner.fault({ name: 'node-down', node: intel });
    await vi.advanceTimersByTimeAsync(60_000);
    lab.calls.splice(0);
    const images = await passUntil(lab.handlers.installImages(plan, never));
    expect(Object.keys(images).sort()).toEqual(['192.168.1.101', '192.168.1.103']);
    const named = { image: expect.stringMatching(/installer.*:v1\.13\.1$/), document: 'v1alpha1' };
    expect(Object.values(images)).toEqual([named, named]);
    expect(lab.calls).toHaveLength(1);
  });
});
