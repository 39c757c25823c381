/**
 * The reason why a read failed, as plain data for the store, the tables and `--json`. Code that throws uses `AppError`
 * (text/errors.ts), which carries the same information.
 */
export type FailureKind =
  /** talosctl cannot be started. */
  | 'talosctl-missing'
  /** There was no response within the time limit, or the connection attempt timed out. */
  | 'timeout'
  | 'refused'
  /** There is no route to the machine ("no route", "network unreachable" or "host is down"). */
  | 'no-route'
  /** A host name did not resolve. */
  | 'name'
  | 'certificate-expired'
  /** The TLS handshake failed for another reason, such as an unknown authority or a wrong name. */
  | 'certificate'
  /** The talosconfig's role does not allow this. */
  | 'permission'
  /** The node's Talos version does not know this call or resource. */
  | 'unimplemented'
  /** The connection broke, or the service behind it is down. */
  | 'unavailable'
  /** talosctl's output could not be parsed. */
  | 'parse'
  /** talosctl printed more than the limit. */
  | 'output-limit'
  /** The call was cancelled because the program is quitting or a newer call replaced it. */
  | 'cancelled'
  /** The configuration does not allow the call, e.g. it has no endpoint or context, or the command is unsafe. */
  | 'configuration'
  /** No endpoint works. This implies nothing about the nodes behind them. */
  | 'endpoint'
  /** The jump host is unreachable or refuses the connection. This implies nothing about the nodes. */
  | 'jump-host'
  /** A control plane refuses a bootstrap because it is still starting; it can be sent again. */
  | 'too-early'
  /** A control plane refuses a bootstrap because its etcd has data. */
  | 'bootstrapped'
  /** For any other failure, the message quotes talosctl. */
  | 'other';

export interface Failure {
  readonly kind: FailureKind;
  /** The message is one line without control characters, and includes talosctl's last output, if any. */
  readonly message: string;
  /** The suggested fix, or null if waiting is the best option. */
  readonly hint: string | null;
  /** This computer was too slow, so it says nothing about the other side. */
  readonly isLocal?: true;
}

/**
 * Shortens Go's "dial tcp ADDRESS:50000: connect: no route to host" to "no route to host", for text that already names
 * the node. Any other address belongs to an endpoint and is kept.
 */
export function withoutDialPrefix(message: string, address: string): string {
  const dial = `dial tcp ${address.includes(':') ? `[${address}]` : address}:50000: `;
  return message.replace(`${dial}connect: `, '').replace(dial, '');
}

/** A timeout that says nothing about the cluster. */
export const busyComputerFailure: Failure = {
  kind: 'timeout',
  isLocal: true,
  message: 'this computer is too busy: talosctl got too little processor time to finish',
  hint: 'close other programs, or raise poll.probeTimeout in config.json',
};

export const isComputerBusy = (failure: Failure | null): boolean => failure?.isLocal === true;

/** These failures are on the client's side, so the nodes may be fine. */
const clientSideFailureKinds: readonly FailureKind[] = [
  'talosctl-missing',
  'jump-host',
  'endpoint',
  'certificate-expired',
  'configuration',
];

/** Returns true if the failure prevents reading any node, whatever its state. */
export function isClientSideFailure({ kind }: Failure): boolean {
  return clientSideFailureKinds.includes(kind);
}
