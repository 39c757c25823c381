import { describe, expect, it } from 'vitest';
import { splitResponseByNode } from '../../source/talosctl/attribute-response.ts';
import { classifyFailure, parseErrorReport, stripErrorPrefixes } from '../../source/talosctl/failures.ts';
import { parseServices } from '../../source/talosctl/parsers.ts';
import { answer } from '../helpers/fake-runner.ts';
import { readRecordings, recordedScenarios, recordedVersions } from '../helpers/recordings.ts';

describe('classifying talosctl errors', () => {
  it.each([
    ['… dial tcp 192.168.1.103:50000: connect: no route to host"', 'no-route', true, '192.168.1.103'],
    ['… dial tcp 127.0.0.9:50000: connect: connection refused"', 'refused', true, '127.0.0.9'],
    ['… dial tcp 192.168.1.103:50000: i/o timeout"', 'timeout', true, '192.168.1.103'],
    ['… dial tcp [fd00::3]:50000: connect: network is unreachable"', 'no-route', true, 'fd00::3'],
    ['… dial tcp: lookup m1mac on 10.0.0.1:53: no such host"', 'name', true, 'm1mac'],
    ['"error reading server preface: remote error: tls: expired certificate"', 'certificate-expired', true, null],
    ['x509: certificate signed by unknown authority', 'certificate', true, null],
    // talosctl 1.14.0-rc.1, while what it calls accepts connections and cuts them off.
    [
      'code = Unavailable desc = connection error: desc = "transport: authentication handshake failed: EOF"',
      'unavailable',
      true,
      null,
    ],
    ['authentication handshake failed: remote error: tls: internal error', 'unavailable', true, null],
    ['write tcp 127.0.0.1:59148->127.0.0.1:50000: write: broken pipe', 'unavailable', true, null],
    // Of a node that responds, before `talosctl bootstrap`: 1.14.0-rc.1.
    [
      'error from node 10.0.0.2: rpc error: code = Unavailable desc = failed to query etcd status: rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp 127.0.0.1:2379: connect: connection refused"',
      'unavailable',
      false,
      null,
    ],
    [
      'code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial unix /run/containerd/containerd.sock: connect: connection refused"',
      'unavailable',
      false,
      null,
    ],
    ['rpc error: code = PermissionDenied desc = not authorized', 'permission', false, null],
    ['rpc error: code = Unimplemented desc = unknown method X', 'unimplemented', false, null],
    ['rpc error: code = NotFound desc = resource "version" is not registered', 'unimplemented', false, null],
    ['error constructing client: failed to determine endpoints', 'configuration', false, null],
    ['code = Unavailable desc = failed to create etcd client: … context deadline exceeded', 'unavailable', false, null],
    ['rpc error: code = DeadlineExceeded desc = context deadline exceeded', 'timeout', false, null],
    ['something nobody has ever seen', 'other', false, null],
  ])('%s', (text, kind, connection, dialled) => {
    expect(classifyFailure(text)).toMatchObject({ kind, connection, dialled });
  });

  it('says plainly that etcd does not respond, and keeps any other cause', () => {
    const said = 'code = Unavailable desc = failed to create etcd client: error building etcd client:';
    expect(classifyFailure(`${said} context deadline exceeded`).message).toBe('the etcd service is not responding');
    expect(classifyFailure(`${said} no certificate`).message).toContain('no certificate');
  });

  it('keeps the innermost error message, without wrappers or control sequences', () => {
    const text =
      'rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp 1.2.3.4:50000: connect: no route to host"';
    expect(classifyFailure(text).message).toBe('dial tcp 1.2.3.4:50000: connect: no route to host');
    expect(classifyFailure(`1 error occurred:\n ${text}\n`).message).toBe(
      'dial tcp 1.2.3.4:50000: connect: no route to host',
    );
    // The words of `upgrade-k8s`, whose library counts in another form.
    const refused = 'DaemonSet.apps "kube-proxy" is invalid: spec.selector: field is immutable';
    const said = `1 error(s) occurred:\n\t${refused}`;
    expect([classifyFailure(said), ...parseErrorReport(said).unnamed].map(({ message }) => message)).toEqual([
      refused,
      refused,
    ]);
    const foreign =
      'rpc error: code = Unavailable desc = connection error: desc = "transport: authentication handshake failed: tls: failed to verify certificate: x509: certificate signed by unknown authority (possibly because of \\"x509: Ed25519 verification failure\\" while trying to verify candidate authority certificate \\"talos\\")"';
    expect(classifyFailure(foreign).message).toBe('x509: certificate signed by unknown authority');
    expect(classifyFailure('\u001b[31mred\u001b[0m \u001b]52;c;Zm9v\u0007words').message).toBe('red words');
  });
});

it.each([
  'tls: first record does not look like a TLS handshake',
  'credentials: cannot check peer: missing selected ALPN property. If you upgraded from a grpc-go version earlier than 1.67, your TLS connections may have stopped working due to ALPN enforcement.',
  'remote error: tls: no application protocol',
])('reports that something other than Talos uses the port: %s', (words) => {
  const said = `rpc error: code = Unavailable desc = connection error: desc = "transport: authentication handshake failed: ${words}"`;
  expect(classifyFailure(said)).toMatchObject({
    message: 'something other than Talos uses port 50000',
    connection: true,
    hint: expect.stringMatching(/^check the address/),
  });
});

it('suggests maintenance mode first for an "unknown authority" certificate error', () => {
  const { kind, hint } = classifyFailure(
    'tls: failed to verify certificate: x509: certificate signed by unknown authority',
  );
  expect(kind).toBe('certificate');
  expect(hint).toMatch(/^the machine may be waiting for its configuration \(maintenance mode\)/);
});

it('suggests --talosctl PATH if talosctl no longer has the `disks` command an old Talos needs', () => {
  const reported = readRecordings('v1.9.5', 'healthy').find(({ argv }) => argv[0] === 'disks');
  const { unnamed } = parseErrorReport(reported?.stderr ?? '');
  expect(unnamed).toMatchObject([{ kind: 'configuration', message: expect.stringMatching(/--talosctl PATH$/) }]);
});

it.each([
  ['rpc error: code = NotFound desc = resource "nosuch" is not registered', /^the resource type rd lists/],
  [
    "rpc error: code = NotFound desc = resource LinkStatuses.net.talos.dev(network/x@undefined) doesn't exist",
    /^no resource has this ID/,
  ],
  ['unknown flag: --programs', /--talosctl PATH$/],
  ['unknown command "time" for "talosctl"', /--talosctl PATH$/],
  ['rpc error: code = Unimplemented desc = unknown method Netstat', /^the Talos version of this node/],
  ['rpc error: code = PermissionDenied desc = not authorized', /os:admin allows it$/],
  ['tls: failed to verify certificate: x509: certificate signed by unknown authority', /maintenance mode/],
])('gives a hint for %s', (text, next) => {
  expect(classifyFailure(text).hint).toMatch(next);
});

describe('errors by node', () => {
  it('are read from a WARNING that names the nodes', () => {
    const report = parseErrorReport(
      'WARNING: 2 errors occurred:\n\t* 192.168.1.102: rpc error: code = Unavailable desc = x\n\t* 192.168.1.103: rpc error: code = PermissionDenied desc = not authorized\n\n\n',
    );
    expect([...report.byNode.keys()]).toEqual(['192.168.1.102', '192.168.1.103']);
    expect(report.byNode.get('192.168.1.103')?.kind).toBe('permission');
    expect(report.unnamed).toEqual([]);
  });

  it('exclude version skew warnings and empty lines', () => {
    const skew = 'WARNING: 192.168.1.101: server version 1.13.1 is older than client version 1.13.3\n\n';
    expect(parseErrorReport(skew)).toMatchObject({ byNode: new Map(), unnamed: [] });
  });

  it('exclude the "context canceled" that talosctl 1.14 prints for each node when stopped', () => {
    const canceled = 'rpc error: code = Canceled desc = context canceled';
    const stderr = `192.168.1.101: error getting server version: ${canceled}\nerror from node 192.168.1.102: ${canceled}\n`;
    expect(parseErrorReport(stderr)).toMatchObject({ byNode: new Map(), unnamed: [], hasVersionCheckFailed: false });
  });

  it.each(recordedVersions())('are found, named or unnamed, in every recorded failure of %s', (version) => {
    const failed = recordedScenarios(version)
      .flatMap((scenario) => readRecordings(version, scenario))
      .filter(({ exitCode, stderr, argv }) => exitCode === 1 && stderr !== '' && argv[0] !== 'disks');
    expect(failed.length).toBeGreaterThan(10);
    for (const { stderr, argv } of failed) {
      const report = parseErrorReport(stderr);
      expect(report.byNode.size + report.unnamed.length, argv.join(' ')).toBeGreaterThan(0);
      expect(
        [...report.byNode.values(), ...report.unnamed].filter(({ kind }) => kind === 'parse'),
        argv.join(' '),
      ).toEqual([]);
    }
  });
});

it.each(['context ', 'dial tcp [', 'lookup ', 'error a: '])(
  'classifies a megabyte of repeated %j quickly, with a bounded message',
  (word) => {
    expect(classifyFailure(word.repeat(1_000_000 / word.length)).message.length).toBeLessThan(10_000);
  },
  10_000,
);

describe('classifying errors of talosctl 1.13.3', () => {
  it.each([
    [
      'error constructing client: failed to create client connection: failed to resolve configuration context: context "x" not found in config',
      'configuration',
    ],
    [
      'error listing services: rpc error: code = Unavailable desc = dns: A record lookup error: lookup cp.example on 10.0.0.1:53: dial udp 10.0.0.1:53: connect: network is unreachable',
      'name',
    ],
  ])('%s', (text, kind) => {
    expect(classifyFailure(text).kind).toBe(kind);
  });

  it.each([
    ['cp.example', '10.0.0.1', { kind: 'name', certain: true }],
    ['cp.example', 'worker.example', { kind: 'name', certain: false }],
    ['10.0.0.1', 'worker.example', null],
  ])('a name that does not exist, with the endpoint %s and the node %s', (endpoint, node, ofEndpoint) => {
    const stderr =
      'error listing services: rpc error: code = Unavailable desc = name resolver error: produced zero addresses\n';
    const reader = { fanOut: 'proxied', parse: parseServices } as const;
    const { reading } = splitResponseByNode(answer({ stderr, exitCode: 1 }), [node], endpoint, reader, 0);
    expect(reading.endpointFailure).toEqual(ofEndpoint && expect.objectContaining(ofEndpoint));
    expect(reading.errors.get(node)).toMatchObject({ kind: 'name', isFromNode: false });
  });
});

it('says why Talos 1.14 refused a configuration, without the prefixes of talosctl and gRPC', () => {
  const said = '192.168.1.101: error applying configuration: rpc error: code = InvalidArgument desc = decode error';
  expect(classifyFailure(said).message).toBe('decode error');
});

describe('an error of several lines', () => {
  it('keeps the reason of a failed pull', () => {
    const pull = readRecordings('v1.13.3', 'real-vm-commands').find(({ argv }) => argv[0] === 'image');
    const { byNode, unnamed } = parseErrorReport(pull?.stderr ?? '');
    expect([byNode.get('10.77.0.12')?.message, unnamed]).toEqual(['not found', []]);
  });

  it('keeps each reason with its node', () => {
    const own = 'rpc error: code = Unknown desc = 2 errors occurred:\n\t* one\n\t* two\n\n';
    const { byNode, unnamed } = parseErrorReport(`2 errors occurred:\n\t* 10.0.0.1: ${own}\t* 10.0.0.2: ${own}`);
    expect([...byNode.values(), ...unnamed].map(({ message }) => message)).toEqual(['one; two', 'one; two']);
  });

  it.each(['', 'error pulling image: '])('keeps only the cause of a failed pull that begins with "%s"', (prefix) => {
    const chain = 'failed to pull image "r/a:v1": failed to resolve reference "r/a:v1": failed to do request';
    const { byNode } = parseErrorReport(
      `error from node 10.0.0.1: rpc error: code = Unknown desc = ${prefix}${chain}: Head "https://r/v2/": dial tcp: lookup r: no such host\n`,
    );
    expect(byNode.get('10.0.0.1')?.message).toBe('dial tcp: lookup r: no such host');
  });

  it('keeps only the reason why a node refuses a configuration', () => {
    const text = 'error applying new configuration: 10.0.0.1: rpc error: code = Unknown desc = no';
    expect(stripErrorPrefixes(text)).toBe('no');
  });

  it('does not mistake an unreachable registry for an unreachable node', () => {
    const { byNode } = parseErrorReport(
      'error from node 10.0.0.1: rpc error: code = Unknown desc = error pulling image: 1 error(s) occurred:\n\tdial tcp 10.0.0.9:443: connect: connection refused\n',
    );
    expect(byNode.get('10.0.0.1')).toMatchObject({ connection: false, dialled: null });
  });
});

describe('a node whose apid has outlived machined', () => {
  const error =
    'rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial unix /system/run/machined/machine.sock: connect: no such file or directory"';

  it.each([error, `1 error occurred:\n\t* ${error}`, `error from node 10.0.0.2: ${error}`])(
    'is not responding, and the endpoint is fine: %#',
    (stderr) => {
      const reader = { fanOut: 'proxied', parse: parseServices } as const;
      const { reading } = splitResponseByNode(answer({ exitCode: 1, stderr }), ['10.0.0.2'], '10.0.0.1', reader, 0);
      expect(reading).toMatchObject({ endpointFailure: null, endpointAnswered: true });
      expect(reading.errors.get('10.0.0.2')).toMatchObject({ connection: true, isFromNode: false });
    },
  );
});
