import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { describeDiskContents } from '../../source/domain/deploy/machine.ts';
import type { LocalProgram } from '../../source/talosctl/child-process.ts';
import { createMaintenanceClient } from '../../source/talosctl/maintenance.ts';
import { readRecordings } from '../helpers/recordings.ts';

const program = { file: 'talosctl', leadingArguments: [], environment: {} };
const { signal } = new AbortController();

const answer = (change: object) => ({
  stdout: '',
  stderr: '',
  exitCode: 1,
  durationMs: 1,
  failure: null,
  ...change,
});

/** Answers as the real talosctl did; what was not recorded is refused as by a machine that does not know it. */
function recorded(version: string) {
  const all = readRecordings(version, 'maintenance');
  return async ({ arguments: words }: LocalProgram) => {
    const found = all.find(({ argv }) => {
      // Two machines were asked, each for a part.
      const same = (one: readonly string[]) =>
        one
          .map((word) => word.replace('.22', '.21').replace('processors.hardware.talos.dev', 'processors'))
          .toSorted()
          .join(' ');
      return same(argv) === same(words);
    });
    return answer(found ?? { stderr: 'rpc error: code = NotFound desc = resource "x" is not registered' });
  };
}

describe('the maintenance mode client', () => {
  it.each(['v1.13.3', 'v1.14.9', 'v1.15.0'])("reads a machine's hardware with talosctl %s", async (version) => {
    const client = createMaintenanceClient(program, recorded(version));
    expect(await client.probe('127.0.0.21', signal)).toBe('answers');
    const machine = await client.read('127.0.0.21', signal);
    expect(machine).toMatchObject({
      talos: version,
      architecture: 'amd64',
      hostname: null,
      unread: [],
      system: { manufacturer: 'ASUS' },
      image: { extensions: ['siderolabs/amd-ucode'], contents: null },
    });
    expect(machine.processors.map(({ product }) => product)).toEqual(['AMD Ryzen 9 5900X 12-Core Processor']);
    expect(machine.disks.map(({ id }) => id)).toEqual(['nvme0n1']);
    expect(machine.addresses.map(({ address }) => address)).toContain('127.0.0.21/24');
    expect(machine.cards.map(({ kind }) => kind)).toContain('Network controller');
  });

  /** Answers with these resources, each by its type; all else is refused, as Talos 1.12 refuses `version`. */
  const answering = (specs: Readonly<Record<string, readonly object[]>>) => async (call: LocalProgram) => {
    const found = specs[call.arguments[1] ?? ''];
    const metadata = { id: 'x', version: 1 };
    return found
      ? answer({ exitCode: 0, stdout: found.map((spec) => JSON.stringify({ metadata, spec })).join('\n') })
      : answer({ stderr: 'code = Unimplemented desc = API is not implemented in maintenance mode' });
  };

  it('also reads the version and architecture of a machine booted from Talos 1.12', async () => {
    const run = answering({
      'versions.runtime.talos.dev': [{ version: 'v1.12.4' }],
      'processors.hardware.talos.dev': [{ manufacturer: 'GenuineIntel', productName: 'Intel(R) Core(TM) i5' }],
    });
    const machine = await createMaintenanceClient(program, run).read('10.0.0.1', signal);
    expect(machine).toMatchObject({ talos: 'v1.12.4', architecture: 'amd64', unread: [] });
  });

  /** As recorded, but for the reads whose type matches. */
  const readWith = (type: RegExp, change: (stdout: string) => object) =>
    createMaintenanceClient(program, async (call) => {
      const real = await recorded('v1.13.3')(call);
      const isMeant = call.arguments[0] === 'get' && type.test(call.arguments[1] ?? '');
      return isMeant ? answer({ exitCode: 0, ...change(real.stdout) }) : real;
    }).read('127.0.0.21', signal);

  it.each<[string, (stdout: string) => object, string]>([
    ['a table', () => ({ stdout: 'NODE   ID\n       sda\n' }), '"NODE ID"'],
    ['half an answer', (stdout) => ({ stdout: stdout.slice(0, -20) }), 'unreadable output'],
    ['an unknown object', (stdout) => ({ stdout: `${stdout}{"more": 1}` }), 'unreadable output'],
    ['other fields', () => ({ stdout: '{"metadata": {"id": "a", "version": 1}, "spec": 1}' }), 'not understood'],
    ['an error', () => ({ exitCode: 1, stderr: 'read: connection reset by peer' }), 'connection reset'],
    ['a timeout', () => ({ failure: { kind: 'timeout', message: 'no response', hint: null } }), 'no response'],
  ])('does not take %s for a machine without disks', async (_, change, problem) => {
    const { unread } = await readWith(/^disks/, change);
    expect(unread).toEqual([{ part: 'disks', problem: expect.stringContaining(problem) }]);
  });

  it('reports the contents of a disk as unknown if its partitions cannot be read', async () => {
    const { disks, unread } = await readWith(/^discoveredvolumes/, () => ({ stdout: 'what?' }));
    expect(unread.map(({ part }) => part)).toEqual(['partitions']);
    expect(disks.map(describeDiskContents)).toEqual(['contents unknown']);
  });

  it('lists unparsable parts as unread, but not empty ones', async () => {
    expect((await readWith(/./, () => ({ stdout: 'what?' }))).unread).toHaveLength(14);
    expect((await readWith(/./, () => ({ stdout: '' }))).unread).toEqual([]);
  });

  it('reads the schematic of the boot image, and whether the image is signed', async () => {
    const contents = 'overlay:\n    image: x\n    name: rpi_generic\ncustomization: {}\n';
    const version = createHash('sha256').update(contents).digest('hex');
    const author = 'Image Factory (https://factory.lan:8080)';
    const read = async (extraInfo: string) => {
      const run = answering({
        extensionstatuses: [{ metadata: { name: 'schematic', version, author, extraInfo } }],
        securitystate: [{ secureBoot: false, pcrSigningKeyFingerprint: 'AB:CD' }],
        platformmetadata: [{ platform: 'nocloud' }],
      });
      return (await createMaintenanceClient(program, run).read('10.0.0.1', signal)).image;
    };
    expect(await read(contents)).toEqual({
      schematic: version,
      contents,
      factory: 'factory.lan:8080',
      extensions: [],
      platform: 'nocloud',
      isSigned: true,
    });
    // Not what the ID stands for.
    expect((await read(`${contents}# more`)).contents).toBeNull();
  });

  it.each([
    ['desc = "error reading server preface: remote error: tls: certificate required"', 'configured'],
    ['desc = write tcp 10.77.0.1:55170->10.77.0.11:50000: write: broken pipe', 'configured'],
    ['rpc error: code = Unimplemented desc = API is not implemented in maintenance mode', 'too old'],
    ['dial tcp 10.0.0.1:50000: connect: connection refused', 'refused'],
    ['transport: authentication handshake failed: tls: first record does not look like a TLS handshake', 'occupied'],
    ['dial tcp 10.0.0.1:50000: connect: no route to host', 'silent'],
  ])('classifies the probe error %s as %s', async (stderr, standing) => {
    const client = createMaintenanceClient(program, async () => answer({ stderr }));
    expect(await client.probe('10.0.0.1', signal)).toBe(standing);
  });

  it('applies a configuration file with the certificate fingerprint pinned', async () => {
    const calls: LocalProgram[] = [];
    const client = createMaintenanceClient(program, async (call) => {
      calls.push(call);
      return answer({ exitCode: 0 });
    });
    const end = await client.configure('10.0.0.1', '/run/x/ryzen.yaml', 'PRINT=', signal);
    expect(end).toEqual({ kind: 'taken' });
    expect(calls.map((call) => call.arguments.join(' '))).toEqual([
      'apply-config -f /run/x/ryzen.yaml --insecure --cert-fingerprint PRINT= -n 10.0.0.1',
    ]);
  });

  it('reports a configuration as refused only on an explicit rejection, not on a lost connection', async () => {
    const recordings = readRecordings('v1.13.3', 'deploy').filter(({ argv }) => argv.includes('--insecure'));
    const ends = recordings.map(async ({ argv, ...recording }) => {
      const client = createMaintenanceClient(program, async () => answer(recording));
      return `${argv.at(-1)} ${(await client.configure('10.0.0.1', 'x', null, signal)).kind}`;
    });
    expect(await Promise.all(ends)).toEqual([
      'bad.yaml refused',
      '--dry-run taken',
      'ryzen.yaml taken',
      'intel.yaml refused',
      'm1mac.yaml taken',
    ]);
    const broken = answer({ stderr: 'rpc error: code = Unavailable desc = error reading from server: EOF' });
    const client = createMaintenanceClient(program, async () => broken);
    expect(await client.configure('10.0.0.1', 'x', null, signal)).toMatchObject({ kind: 'lost' });
  });
});
