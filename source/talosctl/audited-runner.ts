import { auditOutcomes } from '../domain/cluster/history/history.ts';
import { isDisruptiveCommand, isMutatingCommand } from './commands.ts';
import type { CallResult, RunnerCall, TalosctlRunner } from './runner.ts';
import { toUnstartedResult } from './runner.ts';

/** A command that may change something gets one audit log entry before it runs, and one after. */
export interface AuditedCall {
  /** Null for a command that contacts no node. */
  readonly node: string | null;
  /** The command line, starting with talosctl, without the talosconfig and context. */
  readonly what: readonly string[];
  /** One of `auditOutcomes`, or a message. */
  readonly outcome: string;
}

function describeOutcome({ exitCode, failure }: CallResult): string {
  if (exitCode !== null) return auditOutcomes.exited(exitCode);
  return failure === null ? 'how it ended is not known' : failure.message;
}

function toNotRunResponse(error: unknown): CallResult {
  const reason = error instanceof Error ? error.message : String(error);
  return toUnstartedResult({
    kind: 'other',
    message: `not run: ${reason}`,
    hint: 'Every change must be in the audit log. Free some space, then try again.',
  });
}

/**
 * Logs every command that may change something, and does not run one that cannot be logged first. `note` must write
 * durably, and throw if it cannot.
 */
export function createAuditedRunner(runner: TalosctlRunner, note: (call: AuditedCall) => void): TalosctlRunner {
  const run = async ({ permit, ...call }: RunnerCall): Promise<CallResult> => {
    if (!permit && isDisruptiveCommand(call.command))
      throw new Error(`talosctl ${call.command[0]} has not passed the gate`);
    const node = call.nodes.length === 0 ? null : call.nodes.join(',');
    const endpoint = call.endpoint === null ? [] : ['-e', call.endpoint];
    const words = ['talosctl', ...endpoint, ...(node === null ? [] : ['-n', node]), ...call.command];
    const log = (outcome: string): void => note({ node, what: words, outcome });
    try {
      log(auditOutcomes.begun);
    } catch (error) {
      return toNotRunResponse(error);
    }
    let outcome = 'refused: it must not be made';
    try {
      const response = await runner.run(call);
      outcome = describeOutcome(response);
      return response;
    } finally {
      try {
        log(outcome);
      } catch {
        // The command has already run, and its start is logged.
      }
    }
  };
  return { ...runner, run: (call) => (isMutatingCommand(call.command) ? run(call) : runner.run(call)) };
}
