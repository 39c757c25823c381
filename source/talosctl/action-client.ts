import type { Failure, FailureKind } from '../domain/base/failure.ts';
import type { ChangePermit } from '../domain/cluster/history/change-permit.ts';
import { parseErrorReport } from './failures.ts';
import type { ClientOptions, RequestOptions } from './reading.ts';
import type { CallResult } from './runner.ts';

export type ActionOutcome =
  | { readonly kind: 'taken' }
  | { readonly kind: 'refused'; readonly failure: Failure }
  /** The connection broke or timed out, so the change may or may not have been made. */
  | { readonly kind: 'lost'; readonly failure: Failure };

type PermittedRequest = RequestOptions & { readonly permit: ChangePermit };

/** This part of the client runs short commands that change something. */
export interface ActionClient {
  /** Runs a command on one node and waits until it ends. The runner refuses unsafe commands. */
  act(node: string, command: readonly string[], via: PermittedRequest): Promise<ActionOutcome>;
  /** Works like `act`, for a command that prints what it changes. */
  actWithOutput(node: string, command: readonly string[], via: PermittedRequest): Promise<ActionOutcomeWithOutput>;
  /** Starts the etcd of a new cluster. */
  bootstrap(node: string, via: RequestOptions): Promise<ActionOutcome>;
}

export interface ActionOutcomeWithOutput {
  readonly end: ActionOutcome;
  /** The command's raw standard output. */
  readonly printed: string;
}

/** After these failures, it is unknown whether the change was made. */
const uncertainFailureKinds: readonly FailureKind[] = ['timeout', 'unavailable', 'cancelled', 'output-limit'];

/** This matches a redundant prefix like `"192.168.1.101": rpc error: code = PermissionDenied desc = `. */
const nodePrefixPattern = /^"[^"]*": (?:rpc error: code = \w+ desc = )?/;

/** An error code other than those of a connection means that Talos itself rejected the request. */
const talosRejectionPattern = /rpc error: code = (?!Unavailable|DeadlineExceeded|Canceled)\w+ desc/;

/** A control plane refuses `bootstrap` with these messages (machined's v1alpha1_server.go). */
const bootstrapErrorPatterns: readonly (readonly [RegExp, FailureKind])[] = [
  [
    /bootstrap is not available yet|time is not in sync yet|not ready for recovery yet|etcd is not ready yet|not allowed during unattended install/,
    'too-early',
  ],
  [/etcd data directory is not empty/, 'bootstrapped'],
];

const noMessageFailure: Failure = { kind: 'other', message: 'talosctl failed without an error message', hint: null };

/** Returns the failure of the call's only node, or null on success. */
function findActionFailure({ exitCode, stderr, failure }: CallResult): Failure | null {
  if (failure !== null) return failure;
  const { byNode, unnamed } = parseErrorReport(stderr);
  const [named] = byNode.values();
  // Some commands exit 0 although their node has failed, and only print a warning.
  const reported = exitCode === 0 ? named : (named ?? unnamed[0] ?? noMessageFailure);
  if (reported === undefined) return null;
  const { message, hint } = reported;
  const kind = bootstrapErrorPatterns.find(([pattern]) => pattern.test(message))?.[1] ?? reported.kind;
  return { kind, message: message.replace(nodePrefixPattern, ''), hint };
}

export function toActionOutcome(response: CallResult): ActionOutcome {
  const failure = findActionFailure(response);
  if (failure === null) return { kind: 'taken' };
  const isServerError = response.failure === null && talosRejectionPattern.test(response.stderr);
  const isLost = uncertainFailureKinds.includes(failure.kind) || response.isKilled === true;
  return { kind: isLost && !isServerError ? 'lost' : 'refused', failure };
}

export function createActionClient({ run }: ClientOptions): ActionClient {
  const actWithOutput = async (node: string, command: readonly string[], via: RequestOptions) => {
    const response = await run({ command, nodes: [node], ...via });
    return { end: toActionOutcome(response), printed: response.stdout };
  };
  return {
    actWithOutput,
    act: async (...args) => (await actWithOutput(...args)).end,
    bootstrap: async (node, via) => (await actWithOutput(node, ['bootstrap'], via)).end,
  };
}
