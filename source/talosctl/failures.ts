import { hostOf } from '../domain/address.ts';
import { talosctlLine } from '../domain/command-line.ts';
import type { Failure, FailureKind } from '../domain/failure.ts';
import { talosconfigFromSecrets } from '../domain/talosconfig.ts';
import { sanitizeMessage } from '../text/sanitize.ts';

/** A failure as read from talosctl's standard error. */
export interface ClassifiedFailure extends Failure {
  /** True when the machine could not be reached at all, rather than answering with an error. */
  readonly connection: boolean;
  /** The host in "dial tcp HOST:PORT" or "lookup HOST", where the text names one: endpoint or node. */
  readonly dialled: string | null;
  /** True when a connection was made, and then no session: it may be that of the endpoint with a node. */
  readonly handshake: boolean;
  /** True when a server said it, rather than talosctl on this side. */
  readonly remote: boolean;
}

interface Rule {
  readonly pattern: RegExp;
  readonly kind: FailureKind;
  readonly connection: boolean;
  /** A function if it has a command that names the cluster. */
  readonly hint: string | (() => string) | null;
  /** Replacements for misleading messages of talosctl. */
  readonly message?: string;
}

/**
 * A node responds, but its etcd or containerd does not: what it says of its own connection there is not about the node.
 * talosctl never connects to them itself.
 */
const ofOwnService = /failed to (?:create etcd client|query etcd status)|dial tcp \S+:2379\b|dial unix \S*containerd/;

/** In a shutdown apid outlives machined. It still forwards requests, so only the node that was asked is affected. */
const ofMachined = /dial unix \S*machine\.sock/;

/** A node cannot pull an image. Its trouble with the registry says nothing about our connection to the node. */
const ofRegistry = /error pulling image|failed to pull image/;

/**
 * What comes from a server that does not speak gRPC: plain text, e.g. of a web server or an SSH server, or TLS without HTTP/2
 * (credentials/tls.go and internal/transport/http2_client.go of grpc-go).
 */
const ofOtherService =
  /first record does not look like a TLS handshake|missing selected ALPN property|no application protocol|http2: frame too large|looked like an HTTP\/1/;

/** Whether talosctl has connected to a program that is not Talos. */
export const isOtherService = (stderr: string): boolean => ofOtherService.test(stderr);

/** In the order in which they are tried. test/fixtures/matched-words.txt has the source of each wording. */
const rules: readonly Rule[] = [
  {
    pattern: /create etcd client.*context deadline exceeded/,
    kind: 'unavailable',
    connection: false,
    hint: null,
    message: 'the etcd service is not responding',
  },
  { pattern: ofOwnService, kind: 'unavailable', connection: false, hint: null },
  { pattern: ofRegistry, kind: 'other', connection: false, hint: null },
  {
    pattern: ofMachined,
    kind: 'unavailable',
    connection: true,
    hint: null,
    message: 'machined is not responding; the node may be shutting down',
  },
  {
    pattern: ofOtherService,
    kind: 'unavailable',
    connection: true,
    hint: 'check the address: it may be that of another machine, or of a load balancer that forwards to another port',
    message: 'something other than Talos uses port 50000',
  },
  {
    pattern: /tls: expired certificate|certificate has expired/,
    kind: 'certificate-expired',
    connection: true,
    hint: talosconfigFromSecrets,
  },
  {
    pattern: /certificate signed by unknown authority/,
    kind: 'certificate',
    connection: true,
    hint: () =>
      `the machine may be waiting for its configuration (maintenance mode): apply one with \`talosctl apply-config --insecure -n ADDRESS -f FILE\`; or the talosconfig belongs to another cluster: compare with \`${talosctlLine('config', 'info')}\``,
  },
  {
    // A server that is going down or starting cuts the handshake off, or has no certificate yet: see below.
    pattern: /x509:|tls: (?!internal error)/,
    kind: 'certificate',
    connection: true,
    hint: () =>
      `the talosconfig belongs to another cluster, or the endpoint is not in the certificate: compare with \`${talosctlLine('config', 'info')}\``,
  },
  {
    // Before the next ones: a name server that can't be reached fails with their words.
    pattern: /no such host|server misbehaving|lookup \S+ on \S+: /,
    kind: 'name',
    connection: true,
    hint: null,
  },
  {
    // All that gRPC says if a single endpoint has a name that does not exist.
    pattern: /produced zero addresses/,
    kind: 'name',
    connection: true,
    hint: null,
    message: 'the host name cannot be resolved',
  },
  { pattern: /connection refused/, kind: 'refused', connection: true, hint: null },
  {
    pattern: /no route to host|network is unreachable|host is down/,
    kind: 'no-route',
    connection: true,
    hint: null,
  },
  { pattern: /i\/o timeout|connection timed out/, kind: 'timeout', connection: true, hint: null },
  {
    pattern: /code = PermissionDenied|not authorized/,
    kind: 'permission',
    connection: false,
    hint: () =>
      `the role of this talosconfig does not allow it: \`${talosctlLine('config', 'info')}\` shows the role; os:admin allows it`,
  },
  {
    pattern: /resource "?[^"\s]*"? is not registered/,
    kind: 'unimplemented',
    connection: false,
    hint: () => `\`${talosctlLine('get', 'rd')}\` lists the types of resources that its Talos knows`,
  },
  {
    pattern: /resource \S+ doesn't exist/,
    kind: 'other',
    connection: false,
    hint: 'no resource has this ID; without an ID, all of this type are listed',
  },
  {
    pattern: /unknown (command|flag|shorthand)/,
    kind: 'unimplemented',
    connection: false,
    hint: 'this talosctl is too old or too new for this request: set one that matches the nodes with --talosctl PATH',
  },
  {
    // E.g. `image list` of talosctl 1.15, asked of a Talos before 1.13.
    pattern: /unknown (service|method) /,
    kind: 'unimplemented',
    connection: false,
    hint: 'the Talos version of this node is too old or too new for this talosctl: set one that matches with --talosctl PATH',
  },
  {
    pattern: /only available on control plane|is not registered on any nodes/,
    kind: 'unimplemented',
    connection: false,
    hint: null,
  },
  {
    pattern: /code = Unimplemented/,
    kind: 'unimplemented',
    connection: false,
    hint: 'the Talos version of this node is too old or too new for this request',
  },
  {
    pattern: /failed to determine endpoints|no context is set/,
    kind: 'configuration',
    connection: false,
    hint: () => `set the endpoints: \`${talosctlLine('config', 'endpoint', 'ADDRESS…')}\``,
  },
  {
    pattern: /failed to resolve configuration context|context .* is not defined/,
    kind: 'configuration',
    connection: false,
    hint: 'check the talosconfig: `talosctl config contexts` lists its contexts',
  },
  {
    // From 1.9 on it names resources instead, which a Talos that is asked for its table does not have.
    pattern: /`talosctl disks` is deprecated/,
    kind: 'configuration',
    connection: false,
    hint: null,
    message: 'this talosctl cannot read the disks of Talos before 1.8: set a talosctl before 1.9 with --talosctl PATH',
  },
  {
    pattern:
      /broken pipe|connection reset|error reading from server|transport is closing|connection error|handshake failed/,
    kind: 'unavailable',
    connection: true,
    hint: null,
  },
  {
    pattern: /code = Unavailable/,
    kind: 'unavailable',
    connection: false,
    hint: null,
  },
  {
    pattern: /code = DeadlineExceeded|context deadline exceeded/,
    kind: 'timeout',
    connection: false,
    hint: null,
  },
];

/**
 * A client certificate that has expired, as the talosconfig says.
 *
 * @param notAfter - when it expired, in ms since the epoch
 */
export function expiredCertificate(notAfter: number): Failure {
  const day = new Date(notAfter).toISOString().slice(0, 10);
  return {
    kind: 'certificate-expired',
    message: `the client certificate in the talosconfig expired on ${day}`,
    hint: talosconfigFromSecrets(),
  };
}

/** The useful part of an error, without the prefixes of gRPC and talosctl. */
export function essence(text: string): string {
  const line = sanitizeMessage(text)
    .replace(/^(ERROR|WARNING): /, '')
    // From 1.14 on each node's error is wrapped with its name.
    .replace(/^(error|failed)[a-z ]{0,60} (from|on|for|to) node \S+: /, '')
    .replace(/^\S+: error ((getting|parsing) server version|applying configuration): /, '')
    .replace(/^error constructing client: /, '')
    .replace(/(?<=^|[:=] )\d+ error(s|\(s\))? occurred: (\* )?/g, '')
    .replace(/^rpc error: code = \w+ desc = /, '')
    .replace(/^error [a-z ]+: rpc error: code = \w+ desc = /, '')
    .replace(/^error pulling image: failed to pull image "(\S+)": (failed to resolve reference "\1": )?(\1: )?/, '')
    .replace(/^connection error: desc = "(.*)"$/, '$1')
    .replace(/^transport: Error while dialing: /, '')
    .replace(/^transport: /, '')
    .replace(/^error reading server preface: /, '')
    .replace(/^authentication handshake failed: /, '')
    .replace(/^tls: failed to verify certificate: /, '')
    .replace(/^(x509: .*) \(possibly because of .*$/, '$1')
    .trim();
  return line === '' ? 'talosctl failed without an error message' : line;
}

/** Some of what is looked for takes time that grows with the square of the length. In characters. */
const longest = 8192;

/** What went wrong stands at the beginning of an error, or at its end. */
function shortened(text: string): string {
  return text.length <= longest ? text : `${text.slice(0, longest / 2)} … ${text.slice(-longest / 2)}`;
}

/** Reads one error text (a line, or a few) of talosctl. */
export function classify(said: string): ClassifiedFailure {
  const text = shortened(said);
  const rule = rules.find(({ pattern }) => pattern.test(text));
  const dial =
    ofOwnService.test(text) || ofRegistry.test(text)
      ? null
      : /dial tcp (\[[^\]]+\]|[^\s:]+):\d+|lookup ([^\s:]+)/.exec(text);
  const dialled = dial?.[1] ?? dial?.[2];
  return {
    kind: rule?.kind ?? 'other',
    message: rule?.message ?? essence(text),
    hint: typeof rule?.hint === 'function' ? rule.hint() : (rule?.hint ?? null),
    connection: rule?.connection ?? false,
    dialled: dialled === undefined ? null : hostOf(dialled),
    handshake: rule?.kind !== 'certificate-expired' && /x509:|tls: |authentication handshake failed/.test(text),
    remote: /rpc error: code = /.test(text),
  };
}

/** The errors on talosctl's standard error, by node if it names them. */
export interface ErrorReport {
  /** Keyed by the node as it stands in the text ("* 192.168.1.103: rpc error …"). */
  readonly byNode: ReadonlyMap<string, ClassifiedFailure>;
  /** Errors that name no node, in the order in which they were printed. */
  readonly unnamed: readonly ClassifiedFailure[];
  /**
   * Those that may be the endpoint's failure: the unnamed ones, and all of 1.14, which puts the node's name before
   * whatever went wrong on the way. Before, the endpoint named the nodes behind it that failed.
   */
  readonly ofEndpoint: readonly ClassifiedFailure[];
  /** 1.14 asks all nodes for their version first. Where one fails, none is asked for anything else. */
  readonly isNotBegun: boolean;
}

const namedLine = /^\s*\* ([^\s"]+): (rpc error: .*|service ".*|.*error.*)$/;
/** As 1.14 has them: "error from node X: …", "error getting version from node X: …", "error listing resources on node X: …". */
const clientLine = /^(?:[a-z ]{1,60}: )?(?:error|failed)[a-z ]{0,60} (?:from|on|for|to) node ([^\s"]+): (.*)$/;
const versionCheck = /^([^\s":]\S*): error (?:getting|parsing) server version: (.*)$/;
const starLine = /^\s*\* (rpc error: .*)$/;

/** More lines than a fleet has nodes are no error report. */
const mostLines = 2000;

/** Lines that are no error: version skew, deprecated flags, counts of errors that follow, what we have ended ourselves (1.14 says it of each node). */
function isNoise(line: string): boolean {
  return (
    line.trim() === '' ||
    line.endsWith('rpc error: code = Canceled desc = context canceled') ||
    /^(WARNING: |error [a-z ]+: )?\d+ error(s|\(s\))? occurred:$/.test(line.trim()) ||
    /^Flag --\S+ has been deprecated, /.test(line) ||
    (/^WARNING: /.test(line) && !/rpc error/.test(line))
  );
}

/** One text for each error. After a line that ends with a colon, the reasons follow on lines that begin with a tab. */
function errorTexts(stderr: string): readonly string[] {
  const errors: [head: string, ...reasons: string[]][] = [];
  let open: string[] | null = null;
  for (const line of stderr.split('\n', mostLines)) {
    if (open && /^\t+\S/.test(line) && !namedLine.test(line) && !starLine.test(line)) {
      open.push(line.replace(/^\t+(\* )?/, ''));
    } else if (isNoise(line)) open = null;
    else {
      const error: [string] = [line];
      errors.push(error);
      open = line.endsWith(':') ? error : null;
    }
  }
  return errors.map(([head, ...reasons]) => (reasons.length === 0 ? head : `${head} ${reasons.join('; ')}`));
}

/**
 * Splits standard error into one failure a node. The forms, all recorded: `\t* NODE: rpc error …` (version,
 * service, memory, etcd), `\t* rpc error …` (get: the node stands only in the dial text), one bare line, and from 1.14 on
 * a line a node.
 */
export function readErrors(stderr: string): ErrorReport {
  const byNode = new Map<string, ClassifiedFailure>();
  const unnamed: ClassifiedFailure[] = [];
  const byClient: ClassifiedFailure[] = [];
  const behindEndpoint = new Set<ClassifiedFailure>();
  let isNotBegun = false;
  for (const line of errorTexts(stderr)) {
    const check = versionCheck.exec(line);
    const own = check ?? clientLine.exec(line);
    const named = own ?? namedLine.exec(line);
    const failure = classify(named?.[2] || (starLine.exec(line)?.[1] ?? line));
    if (ofMachined.test(line)) behindEndpoint.add(failure);
    isNotBegun ||= check !== null;
    if (named?.[1] && named[2]) {
      byNode.set(named[1], failure);
      if (own) byClient.push(failure);
    } else unnamed.push(failure);
  }
  const ofEndpoint = [...unnamed, ...byClient].filter((failure) => !behindEndpoint.has(failure));
  return { byNode, unnamed, ofEndpoint, isNotBegun };
}
