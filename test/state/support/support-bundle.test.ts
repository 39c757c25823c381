import { existsSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createZipArchive } from '../../../source/simulator/output/zip.ts';
import { createFailoverChannel } from '../../../source/state/reader/channel.ts';
import { createEndpointSelector } from '../../../source/state/reader/endpoints.ts';
import {
  canEncryptBundles,
  collectBundle,
  createBundleCollector,
} from '../../../source/state/support/support-bundle.ts';
import { readZipFiles } from '../../../source/state/support/zip.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import type { CallResult, RunnerCall } from '../../../source/talosctl/runner.ts';
import { answer } from '../../helpers/fake-runner.ts';

const intel = '192.168.1.102';
const m1mac = '192.168.1.103';

let folder = '';
let supportFolder = '';
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'talos-tui-test-'));
  supportFolder = mkdtempSync(path.join(tmpdir(), 'talos-tui-test-'));
});
afterEach(() => {
  const unfiltered = readdirSync(supportFolder);
  for (const one of [folder, supportFolder]) rmSync(one, { recursive: true });
  expect(unfiltered).toEqual([]);
});

const table = `Processed with errors:
   SOURCE          ERROR
   ${intel}   rpc error: code = PermissionDenied desc = not authorized
              on two lines
   cluster         no kubeconfig
Support bundle is written to x
`;

const archive = await createZipArchive([{ name: 'dmesg.log', text: 'up' }]);
const emptyArchive = await createZipArchive([]);

/** A talosctl that does this at its one call, or at each, through endpoints in turn. */
function talosctl(run: (call: RunnerCall) => CallResult | Promise<CallResult>, endpoints: readonly string[] = ['e']) {
  const calls: RunnerCall[] = [];
  const client = createTalosClient({
    async run(call) {
      calls.push(call);
      return run(call);
    },
    follow: () => Promise.reject(new Error('no stream')),
    stop: async () => {},
  });
  const unheard = { onAnswer: () => {}, onFailure: () => {} };
  const channel = createFailoverChannel(client, createEndpointSelector(endpoints), unheard);
  return { calls, options: { client, channel, supportFolder } };
}

const fileOf = ({ command }: RunnerCall): string => command[2] ?? '';
const at = (name: string): string => path.join(folder, name);

function job(changes: Partial<Parameters<typeof collectBundle>[1]> = {}) {
  const { signal } = new AbortController();
  return { address: intel, file: at('b.zip'), isPlain: false, signal, notify: () => {}, ...changes };
}

describe('a bundle', () => {
  it('is saved as a private file, and reports progress and collection errors', async () => {
    const { calls, options } = talosctl((call) => {
      writeFileSync(fileOf(call), archive, { mode: 0o644 });
      call.onOutput?.('   1s [=>------]   9% 192.168.1.102: collect dme');
      call.onOutput?.('sg.log\n\u001b[1A\u001b[2K   2s [====] 100% 192.168.1.102: done\n');
      return answer({ stderr: table });
    });
    const reported: string[] = [];
    const collected = await collectBundle(options, job({ notify: (words) => reported.push(words) }));
    expect(collected).toEqual({
      bundle: {
        file: at('b.zip'),
        bytes: statSync(at('b.zip')).size,
        entries: [{ name: 'dmesg.log', size: 2 }],
        problems: [
          {
            source: intel,
            message: 'rpc error: code = PermissionDenied desc = not authorized on two lines',
          },
          { source: 'cluster', message: 'no kubeconfig' },
        ],
      },
    });
    expect(reported).toEqual(['100 % · 192.168.1.102: done']);
    expect(statSync(at('b.zip')).mode & 0o777).toBe(0o600);
    expect(calls[0]).toMatchObject({ nodes: [intel], timeoutMs: 600_000 });
  });

  it('loses the secrets of manifests, resources, pods, processes and logs, and keeps the rest', async () => {
    const longName = 'kube-controller-manager-control-plane-number-one';
    const pod =
      'spec: {env: [{name: DB, value: sunflower}], command: [mqtt, -P, sunflower, --user=sunflower], image: mqtt:2}';
    const textsByName = {
      'resources/manifests.kubernetes.talos.dev.yaml': 'spec: [{kind: ConfigMap, data: {a: sunflower}}]',
      'resources/extramanifestsconfigs.kubernetes.talos.dev.yaml': 'spec: {extraManifests: [{url: sunflower}]}',
      'resources/uniquemachinetokens.runtime.talos.dev.yaml':
        'spec: {token: sunflower}\n---\nspec: {size: 9007199254740993}',
      'resources/broken.yaml': 'a: [sunflower',
      'kubernetesResources/systemPods.yaml': `items:\n- metadata: {name: ${longName}}\n  ${pod}`,
      processes: 'PID      STATE   COMMAND\n   412   S       /bin/mqtt -P sunflower\nsunflower\n',
      'service-logs/kubelet.log':
        'up\nlogin with password=sunflower\n-----BEGIN EC PRIVATE KEY-----\nsunflower\n-----END\n-----BEGIN ED25519 PRIVATE KEY-----\nsunflower\n-----END',
    };
    const { options } = talosctl(async (call) => {
      const files = Object.entries(textsByName).map(([name, text]) => ({ name: `${intel}/${name}`, text }));
      writeFileSync(fileOf(call), await createZipArchive(files));
      return answer({});
    });
    await collectBundle(options, job());
    const files = await Array.fromAsync(readZipFiles(at('b.zip')));
    const text = files.map(({ content }) => content.toString()).join('\n');
    expect(files).toHaveLength(7);
    expect(text).not.toContain('sunflower');
    for (const kept of [
      'size: 9007199254740993',
      'name: DB',
      longName,
      '--user=',
      'image: mqtt:2',
      '412   S       /bin/mqtt\n',
      'up\n',
    ])
      expect(text).toContain(kept);
  });

  it('never overwrites an existing file', async () => {
    writeFileSync(at('b.zip'), 'mine');
    const { calls, options } = talosctl(() => answer({}));
    expect(await collectBundle(options, job())).toEqual({
      problem: `the file already exists: ${at('b.zip')}`,
    });
    expect(calls).toEqual([]);
  });

  it('is retried through another endpoint, after the partial file is removed', async () => {
    const { calls, options } = talosctl(
      (call) => {
        expect(existsSync(fileOf(call))).toBe(false);
        writeFileSync(fileOf(call), archive);
        const dial = 'transport: Error while dialing: dial tcp 192.168.1.101:50000: connect: no route to host';
        const stderr = `error: rpc error: code = Unavailable desc = connection error: desc = "${dial}"\n`;
        return call.endpoint === '192.168.1.101' ? answer({ exitCode: 1, stderr }) : answer({});
      },
      ['192.168.1.101', '192.168.1.103'],
    );
    expect(await collectBundle(options, job())).toHaveProperty('bundle');
    expect(calls.map(({ endpoint }) => endpoint)).toEqual(['192.168.1.101', '192.168.1.103']);
  });

  it('fails if talosctl wrote no file or an empty one', async () => {
    const failed = talosctl(() => answer({ exitCode: 1, stderr: 'error: full\n' }));
    expect(await collectBundle(failed.options, job())).toEqual({ problem: expect.stringContaining('full') });
    const empty = talosctl((call) => {
      writeFileSync(fileOf(call), '');
      return answer({});
    });
    expect(await collectBundle(empty.options, job())).toHaveProperty('problem');
    expect(readdirSync(folder)).toEqual([]);
  });

  it('fails if the archive has no entries, as for an unresponsive node', async () => {
    const { options } = talosctl((call) => {
      writeFileSync(fileOf(call), emptyArchive);
      return answer({ stderr: table.replace(/^ {3}cluster .*\n/m, '$&$&') });
    });
    expect(await collectBundle(options, job())).toEqual({
      problem: 'not authorized on two lines; no kubeconfig',
    });
    expect(readdirSync(folder)).toEqual([]);
  });

  it('reports a connection error once, although talosctl 1.14 repeats it', async () => {
    const dial = 'dial tcp 10.0.0.4:50000: connect: no route to host';
    const reason = `rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: ${dial}"`;
    const rows = [reason, `failed to create kubernetes client: ${reason}`, `error creating collectors: ${reason}`];
    const { options } = talosctl((call) => {
      writeFileSync(fileOf(call), emptyArchive);
      return answer({
        stderr: `Processed with errors:\n   SOURCE   ERROR\n${rows.map((row) => `   10.0.0.4   ${row}\n`).join('')}`,
      });
    });
    expect(await collectBundle(options, job())).toEqual({ problem: dial });
  });

  /** As talosctl 1.14 writes it, with so many bytes in it. */
  const encrypted = (bytes: number) =>
    Buffer.concat([
      Buffer.from(`age-encryption.org/v1\n-> X25519 ${'A'.repeat(43)}\n${'B'.repeat(43)}\n--- ${'C'.repeat(43)}\n`),
      Buffer.alloc(16 + bytes + 16),
    ]);
  const withoutKubernetes = answer({
    exitCode: 1,
    stderr: 'Support bundle is written to b.zip\nfailed to create kubernetes client: no route to host\n',
  });

  it.each([
    ['open', archive],
    ['encrypted', encrypted(archive.length)],
  ])('is kept if talosctl 1.14 fails only because Kubernetes is unavailable: %s', async (_, content) => {
    const { options } = talosctl((call) => {
      writeFileSync(fileOf(call), content);
      return withoutKubernetes;
    });
    const collected = await collectBundle(options, job());
    expect(collected).toMatchObject({
      bundle: { bytes: statSync(at('b.zip')).size, problems: [{ source: 'cluster' }] },
    });
  });

  it.each([
    ['encrypted without a file', encrypted(emptyArchive.length)],
    ['cut off', archive.subarray(0, -10)],
  ])('is discarded if it is %s', async (_, content) => {
    const { options } = talosctl((call) => {
      writeFileSync(fileOf(call), content);
      return withoutKubernetes;
    });
    expect(await collectBundle(options, job())).toEqual({ problem: expect.stringContaining('kubernetes') });
    expect(readdirSync(folder)).toEqual([]);
  });

  it('is discarded if talosctl failed and left an incomplete archive', async () => {
    const failure = { kind: 'timeout', message: 'no response within 600 s', hint: null } as const;
    const { options } = talosctl((call) => {
      writeFileSync(fileOf(call), 'PK, and then nothing');
      return answer({ exitCode: null, failure });
    });
    expect(await collectBundle(options, job())).toEqual({ problem: 'no response within 600 s' });
    expect(readdirSync(folder)).toEqual([]);
  });

  it('leaves no partial file when aborted', async () => {
    const ending = new AbortController();
    const { options } = talosctl((call) => {
      writeFileSync(fileOf(call), 'half');
      ending.abort();
      return answer({ exitCode: null, failure: { kind: 'cancelled', message: 'ended', hint: null } });
    });
    expect(await collectBundle(options, job({ signal: ending.signal }))).toHaveProperty('problem');
    expect(readdirSync(folder)).toEqual([]);
  });

  it('can be requested with --no-encryption, which needs talosctl 1.14', async () => {
    expect([null, 'v1.13.9', 'v1.14.0'].map(canEncryptBundles)).toEqual([false, false, true]);
    const { calls, options } = talosctl(() => answer({}));
    await collectBundle(options, job({ isPlain: true }));
    expect(calls[0]?.command).toEqual([
      'support',
      '-O',
      expect.stringContaining(supportFolder),
      '-w',
      '4',
      '--no-encryption',
    ]);
  });

  it('fails if its parent path is a file', async () => {
    writeFileSync(at('x'), '');
    const { options } = talosctl(() => answer({}));
    expect(await collectBundle(options, job({ file: at('x/b.zip') }))).toHaveProperty('problem');
  });
});

describe('bundles of several nodes', () => {
  const targets = [intel, m1mac].map((address) => ({ address, name: address, file: '' }));
  const withFiles = () => targets.map((target) => ({ ...target, file: at(`${target.address}.zip`) }));
  const survey = (version: string | null) => ({ programVersion: async () => version });

  it('are collected sequentially, with one call per node', async () => {
    let running = 0;
    const { calls, options } = talosctl(async (call) => {
      running += 1;
      expect(running).toBe(1);
      await Promise.resolve();
      writeFileSync(fileOf(call), archive);
      running -= 1;
      return call.nodes[0] === intel ? answer({}) : answer({ exitCode: 1, stderr: 'error: away\n' });
    });
    const files = createBundleCollector({ ...options, survey: survey('v1.14.0') });
    const states: string[] = [];
    files.subscribe(() =>
      states.push(
        files
          .getState()
          .parts.map(({ state }) => state)
          .join(' '),
      ),
    );
    await files.start({ targets: withFiles(), encrypts: false });
    expect(calls.map(({ nodes }) => nodes)).toEqual([[intel], [m1mac]]);
    expect(calls.every(({ command }) => command.includes('--no-encryption'))).toBe(true);
    expect([...new Set(states)]).toEqual([
      'waiting waiting',
      'collecting waiting',
      'done waiting',
      'done collecting',
      'done done',
    ]);
    const [first, second] = files.getState().parts;
    expect(first?.collected).toMatchObject({ bundle: { problems: [] } });
    expect(second?.collected).toMatchObject({
      bundle: { problems: [{ message: expect.stringContaining('away') }] },
    });
    expect(files.getState()).toMatchObject({ isRunning: false, version: 'v1.14.0' });
  });

  it("use talosctl's default encryption if encryption is chosen", async () => {
    const { calls, options } = talosctl(() => answer({}));
    const files = createBundleCollector({ ...options, survey: survey('v1.14.0') });
    await files.start({ targets: withFiles(), encrypts: true });
    expect(calls.some(({ command }) => command.includes('--no-encryption'))).toBe(false);
  });

  it('are canceled by close(), which starts no more calls and leaves no partial file', async () => {
    const begun = Promise.withResolvers<void>();
    const { calls, options } = talosctl(async (call) => {
      writeFileSync(fileOf(call), 'half');
      begun.resolve();
      await new Promise<void>((resolve) => call.signal?.addEventListener('abort', () => resolve()));
      return answer({ exitCode: null, failure: { kind: 'cancelled', message: 'ended', hint: null } });
    });
    const files = createBundleCollector({ ...options, survey: survey(null) });
    const work = files.start({ targets: withFiles(), encrypts: false });
    await begun.promise;
    await files.close();
    await work;
    expect(calls).toHaveLength(1);
    expect(readdirSync(folder)).toEqual([]);
    expect(files.getState()).toEqual({ version: null, parts: [], isRunning: false });
  });
});
