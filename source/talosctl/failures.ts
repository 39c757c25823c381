import { adviseNewTalosconfig } from '../domain/advice/actions.ts';
import type { Advise } from '../domain/advice/steps.ts';
import { toCanonicalHost } from '../domain/base/address.ts';
import type { Failure, FailureKind } from '../domain/base/failure.ts';
import { shortenText } from '../domain/logs/shorten-text.ts';
import { expiredCertRemedy } from '../domain/talos/talosconfig.ts';
import { sanitizeMessage } from '../text/sanitize.ts';

/** Describes a failure that was parsed from talosctl's standard error. */
export interface ClassifiedFailure extends Failure {
  /** True if the machine could not be reached at all, rather than responding with an error. */
  readonly connection: boolean;
  /** The endpoint or node in "dial tcp HOST:PORT" or "lookup HOST", if the text names one. */
  readonly dialled: string | null;
  /** True if the TLS handshake failed, which may also be the one between the endpoint and a node. */
  readonly handshake: boolean;
  /** True if the error came from a server, rather than from the local talosctl. */
  readonly remote: boolean;
}

interface FailureRule {
  readonly pattern: RegExp;
  readonly kind: FailureKind;
  readonly connection?: true;
  readonly hint?: string;
  /** This replaces a misleading message from talosctl. */
  readonly message?: string;
}

/**
 * These errors mean that the node responds but its etcd or containerd does not. They are not about our connection,
 * because talosctl never connects to those services itself.
 */
const nodeServiceErrorPattern =
  /failed to (?:create etcd client|query etcd status)|dial tcp \S+:2379\b|dial unix \S*containerd/;

/** In a shutdown, apid outlives machined and still forwards requests, so only the target node is affected. */
const machinedErrorPattern = /dial unix \S*machine\.sock/;

/** A node's failure to reach a registry says nothing about our connection to the node. */
const registryErrorPattern = /error pulling image|failed to pull image/;

/**
 * These errors come from a server that does not speak gRPC: plain text, as from a web or SSH server, or TLS without
 * HTTP/2 (credentials/tls.go and internal/transport/http2_client.go in grpc-go).
 */
const nonTalosServerPattern =
  /first record does not look like a TLS handshake|missing selected ALPN property|no application protocol|http2: frame too large|looked like an HTTP\/1/;

export const isNonTalosServerError = (stderr: string): boolean => nonTalosServerPattern.test(stderr);

/** The first matching rule wins. test/fixtures/matched-words.txt lists the source of each wording. */
const failureRules: readonly FailureRule[] = [
  {
    pattern: /create etcd client.*context deadline exceeded/,
    kind: 'unavailable',
    message: 'the etcd service is not responding',
  },
  { pattern: nodeServiceErrorPattern, kind: 'unavailable' },
  { pattern: registryErrorPattern, kind: 'other' },
  {
    pattern: machinedErrorPattern,
    kind: 'unavailable',
    connection: true,
    message: 'machined is not responding; the node may be shutting down',
  },
  {
    pattern: nonTalosServerPattern,
    kind: 'unavailable',
    connection: true,
    hint: 'check the address: it may be that of another machine, or of a load balancer that forwards to another port',
    message: 'something other than Talos uses port 50000',
  },
  {
    pattern: /tls: expired certificate|certificate has expired/,
    kind: 'certificate-expired',
    connection: true,
    hint: expiredCertRemedy,
  },
  {
    pattern: /certificate signed by unknown authority/,
    kind: 'certificate',
    connection: true,
    hint: `the machine may be waiting for its configuration (maintenance mode) and needs to be deployed; or the talosconfig belongs to another cluster: check --talosconfig and --context`,
  },
  {
    // The node has its own alerts for an expired certificate and for another cluster's (handshake_server.go in Go).
    pattern: /remote error: tls: bad certificate/,
    kind: 'certificate',
    connection: true,
    hint: expiredCertRemedy,
    message: 'the node refuses the client certificate in the talosconfig',
  },
  {
    // "internal error" comes from a server that is stopping or has no certificate yet. A later rule handles it.
    pattern: /x509:|tls: (?!internal error)/,
    kind: 'certificate',
    connection: true,
    hint: `the talosconfig belongs to another cluster, or the endpoint is not in the certificate: check --talosconfig and --context`,
  },
  {
    // This must precede the connection rules below, because an unreachable name server produces their wording too.
    pattern: /no such host|server misbehaving|lookup \S+ on \S+: /,
    kind: 'name',
    connection: true,
  },
  {
    // This is all that gRPC reports if the only endpoint has a name that does not exist.
    pattern: /produced zero addresses/,
    kind: 'name',
    connection: true,
    message: 'the host name cannot be resolved',
  },
  { pattern: /connection refused/, kind: 'refused', connection: true },
  { pattern: /no route to host|network is unreachable|host is down/, kind: 'no-route', connection: true },
  { pattern: /i\/o timeout|connection timed out/, kind: 'timeout', connection: true },
  {
    // Talos gives this the code of a missing permission, but another endpoint may work.
    pattern: /no request forwarding/,
    kind: 'endpoint',
    connection: true,
    hint: 'set the control planes as endpoints, in the talosconfig or with --endpoints',
    message: 'the endpoint is a worker, which forwards no requests',
  },
  {
    pattern: /code = PermissionDenied|not authorized/,
    kind: 'permission',
    hint: `the role of this talosconfig does not allow it; os:admin allows it`,
  },
  {
    pattern: /resource "?[^"\s]*"? is not registered/,
    kind: 'unimplemented',
    hint: 'the resource type rd lists the types that its Talos knows',
  },
  {
    pattern: /resource \S+ doesn't exist/,
    kind: 'other',
    hint: 'no resource has this ID; without an ID, all of this type are listed',
  },
  {
    pattern: /unknown (command|flag|shorthand)/,
    kind: 'unimplemented',
    hint: 'this talosctl is too old or too new for this request: set one that matches the nodes with --talosctl PATH',
  },
  {
    // This happens, for example, when talosctl 1.15 runs `image list` against Talos before 1.13.
    pattern: /unknown (service|method) /,
    kind: 'unimplemented',
    hint: 'the Talos version of this node is too old or too new for this talosctl: set one that matches with --talosctl PATH',
  },
  { pattern: /only available on control plane|is not registered on any nodes/, kind: 'unimplemented' },
  {
    pattern: /code = Unimplemented/,
    kind: 'unimplemented',
    hint: 'the Talos version of this node is too old or too new for this request',
  },
  {
    pattern: /failed to determine endpoints|no context is set/,
    kind: 'configuration',
    hint: 'set the endpoints, in the talosconfig or with --endpoints',
  },
  {
    pattern: /failed to resolve configuration context|context .* is not defined/,
    kind: 'configuration',
    hint: 'check the talosconfig: `talosctl config contexts` lists its contexts',
  },
  {
    // talosctl 1.9 and newer replace `disks` with resources, which Talos before 1.8 does not have.
    pattern: /`talosctl disks` is deprecated/,
    kind: 'configuration',
    message: 'this talosctl cannot read the disks of Talos before 1.8: set a talosctl before 1.9 with --talosctl PATH',
  },
  {
    pattern:
      /broken pipe|connection reset|error reading from server|transport is closing|connection error|handshake failed/,
    kind: 'unavailable',
    connection: true,
  },
  { pattern: /code = Unavailable/, kind: 'unavailable' },
  { pattern: /code = DeadlineExceeded|context deadline exceeded/, kind: 'timeout' },
];

/** `notAfter` is the expiry of the talosconfig's client certificate, in ms since the epoch. */
export function createExpiredCertFailure(notAfter: number, advise: Advise): Failure {
  const day = new Date(notAfter).toISOString().slice(0, 10);
  return {
    kind: 'certificate-expired',
    message: `the client certificate in the talosconfig expired on ${day}`,
    hint: adviseNewTalosconfig(advise),
  };
}

/** containerd repeats the image at each level of its error. Whoever has asked for the pull knows the image. */
const pullChainPattern =
  /^(?:error pulling image: )?failed to pull image "(\S+)": (?:failed to resolve reference "\1": )?(?:\1: |failed to do request: Head "\S+": )?/;

/** Returns the useful part of an error, without the prefixes that gRPC and talosctl add. */
export function stripErrorPrefixes(text: string): string {
  const line = sanitizeMessage(text)
    .replace(/^(ERROR|WARNING): /, '')
    // From 1.14 on, each node's error is wrapped with the node's name.
    .replace(/^(error|failed)[a-z ]{0,60} (from|on|for|to) node \S+: /, '')
    .replace(/^\S+: error ((getting|parsing) server version|applying configuration): /, '')
    .replace(/^error constructing client: /, '')
    .replace(/(?<=^|[:=] )\d+ error(s|\(s\))? occurred: (\* )?/g, '')
    .replace(/^error applying new configuration: \S+: (?=rpc error: )/, '')
    .replace(/^rpc error: code = \w+ desc = /, '')
    .replace(/^error [a-z ]+: rpc error: code = \w+ desc = /, '')
    .replace(pullChainPattern, '')
    .replace(/^connection error: desc = "(.*)"$/, '$1')
    .replace(/^transport: Error while dialing: /, '')
    .replace(/^transport: /, '')
    .replace(/^failed to do connect handshake, response: \W*HTTP\S+ ([^\\]*).*/, 'the proxy returned $1')
    .replace(/^error reading server preface: /, '')
    .replace(/^authentication handshake failed: /, '')
    .replace(/^tls: failed to verify certificate: /, '')
    .replace(/^(x509: .*) \(possibly because of .*$/, '$1')
    .trim();
  return line === '' ? 'talosctl failed without an error message' : line;
}

/** The length is limited, in characters, because some patterns take quadratic time. */
const maxErrorLength = 8192;

export function classifyFailure(errorText: string): ClassifiedFailure {
  const text = shortenText(errorText, maxErrorLength, 'middle');
  const rule = failureRules.find(({ pattern }) => pattern.test(text));
  const dial =
    nodeServiceErrorPattern.test(text) || registryErrorPattern.test(text)
      ? null
      : /dial tcp (\[[^\]]+\]|[^\s:]+):\d+|lookup ([^\s:]+)/.exec(text);
  const dialled = dial?.[1] ?? dial?.[2];
  return {
    kind: rule?.kind ?? 'other',
    message: rule?.message ?? stripErrorPrefixes(text),
    hint: rule?.hint ?? null,
    connection: rule?.connection ?? false,
    dialled: dialled === undefined ? null : toCanonicalHost(dialled),
    handshake: rule?.kind !== 'certificate-expired' && /x509:|tls: |authentication handshake failed/.test(text),
    remote: /rpc error: code = /.test(text),
  };
}

/** Holds the errors from talosctl's standard error, by node if they name one. */
export interface ErrorReport {
  /** The key is the node as it appears in the text ("* 192.168.1.103: rpc error …"). */
  readonly byNode: ReadonlyMap<string, ClassifiedFailure>;
  /** These errors name no node, and are in the order in which they were printed. */
  readonly unnamed: readonly ClassifiedFailure[];
  /**
   * These errors may be the endpoint's fault: those that name no node, and all errors from talosctl 1.14, which
   * prefixes every failure with the node's name. In earlier versions, a named node meant that the endpoint worked.
   */
  readonly endpointCandidates: readonly ClassifiedFailure[];
  /** talosctl 1.14 first requests every node's version. If one fails, it sends no node the real request. */
  readonly hasVersionCheckFailed: boolean;
}

const nodeBulletPattern = /^\s*\* ([^\s"]+): (rpc error: .*|service ".*|.*error.*)$/;
/** talosctl 1.14 prints "error from node X: …", "error listing resources on node X: …" and the like. */
const nodeErrorPattern = /^(?:[a-z ]{1,60}: )?(?:error|failed)[a-z ]{0,60} (?:from|on|for|to) node ([^\s"]+): (.*)$/;
const versionCheckErrorPattern = /^([^\s":]\S*): error (?:getting|parsing) server version: (.*)$/;
const unnamedBulletPattern = /^\s*\* (rpc error: .*)$/;

/** A real error report has no more lines than a cluster has nodes. */
const maxErrorLines = 2000;

/** Noise is version skew, deprecated flags, error counts, and our own cancellations (one per node in 1.14). */
function isNoiseLine(line: string): boolean {
  return (
    line.trim() === '' ||
    line.endsWith('rpc error: code = Canceled desc = context canceled') ||
    /^(WARNING: |error [a-z ]+: )?\d+ error(s|\(s\))? occurred:$/.test(line.trim()) ||
    /^Flag --\S+ has been deprecated, /.test(line) ||
    (/^WARNING: /.test(line) && !/rpc error/.test(line))
  );
}

/** Returns one text per error. A line that ends with a colon is followed by its reasons, indented by tabs, or YAML's by spaces. */
function splitErrors(stderr: string): readonly string[] {
  const errors: [head: string, ...reasons: string[]][] = [];
  let open: string[] | null = null;
  for (const line of stderr.split('\n', maxErrorLines)) {
    if (
      open &&
      /^\t+\S|^\s+line \d+: /.test(line) &&
      !nodeBulletPattern.test(line) &&
      !unnamedBulletPattern.test(line)
    ) {
      open.push(line.replace(/^\s+(\* )?/, ''));
    } else if (isNoiseLine(line)) open = null;
    else {
      const error: [string] = [line];
      errors.push(error);
      open = line.endsWith(':') ? error : null;
    }
  }
  return errors.map(([head, ...reasons]) => (reasons.length === 0 ? head : `${head} ${reasons.join('; ')}`));
}

/**
 * Splits standard error into one failure per node. The recorded forms are `\t* NODE: rpc error …` (version, service,
 * memory, etcd), `\t* rpc error …` (get, where only the dial text names the node), one bare line, and from 1.14 on one
 * line per node.
 */
export function parseErrorReport(stderr: string): ErrorReport {
  const byNode = new Map<string, ClassifiedFailure>();
  const unnamed: ClassifiedFailure[] = [];
  const byClient: ClassifiedFailure[] = [];
  const behindEndpoint = new Set<ClassifiedFailure>();
  let hasVersionCheckFailed = false;
  for (const line of splitErrors(stderr)) {
    const check = versionCheckErrorPattern.exec(line);
    const own = check ?? nodeErrorPattern.exec(line);
    const named = own ?? nodeBulletPattern.exec(line);
    const failure = classifyFailure(named?.[2] || (unnamedBulletPattern.exec(line)?.[1] ?? line));
    if (machinedErrorPattern.test(line)) behindEndpoint.add(failure);
    hasVersionCheckFailed ||= check !== null;
    if (named?.[1] && named[2]) {
      byNode.set(named[1], failure);
      if (own) byClient.push(failure);
    } else unnamed.push(failure);
  }
  const endpointCandidates = [...unnamed, ...byClient].filter((failure) => !behindEndpoint.has(failure));
  return { byNode, unnamed, endpointCandidates, hasVersionCheckFailed };
}
