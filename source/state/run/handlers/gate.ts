import { minuteMs } from '../../../domain/base/duration.ts';
import { shortenText } from '../../../domain/logs/shorten-text.ts';
import type { RunPlan, RunPlanNode } from '../../../domain/run/types.ts';
import type { GateResult } from '../../../run-step/run-gate.ts';
import { explainErrorMessage } from '../../../text/file-text.ts';
import { sanitizeMessage } from '../../../text/sanitize.ts';
import { abortableDelay } from '../../pause.ts';
import type { HandlerOptions, StatusReporter } from '../effect-handlers.ts';
import { abortedMessage } from './read.ts';

const attemptTimeoutMs = 10 * minuteMs;
const retryDelayMs = 15_000;
/** The command's last line of output is truncated to this many characters. */
const maxOutputLength = 200;

function formatLastOutputLine(output: string): string {
  const last =
    output
      .trimEnd()
      .split(/\r?\n|\r/)
      .at(-1) ?? '';
  const text = shortenText(sanitizeMessage(last), maxOutputLength);
  return text === '' ? '' : `: ${text}`;
}

function describeGateFailure(end: GateResult): string | null {
  switch (end.kind) {
    case 'aborted':
      return abortedMessage;
    case 'not started':
      return `cannot be started: ${explainErrorMessage(end.reason)}`;
    case 'too long':
      return `not finished within ${attemptTimeoutMs / 60_000} min${formatLastOutputLine(end.lastOutput)}`;
    case 'code': {
      if (end.code === 0) return null;
      const how = end.code === null ? `killed by ${end.signal}` : `exit code ${end.code}`;
      return `${how}${formatLastOutputLine(end.lastOutput)}`;
    }
  }
}

async function waitForSoakTime(
  { soak: seconds }: RunPlan,
  { now }: HandlerOptions,
  report: StatusReporter,
  signal: AbortSignal,
) {
  if (seconds <= 0) return;
  const until = now() + seconds * 1000;
  report(`soaking until ${new Date(until).toTimeString().slice(0, 8)}`, until);
  await abortableDelay(seconds * 1000, signal);
}

async function retryGateCommand(
  options: HandlerOptions,
  command: readonly string[],
  { next, tries }: { readonly next: RunPlanNode | null; readonly tries: number },
  report: StatusReporter,
  signal: AbortSignal,
): Promise<string | null> {
  const environment = {
    TALOSCONFIG: options.talosconfig,
    TALOS_TUI_NEXT_NODE: next?.address ?? '',
    TALOS_TUI_NEXT_NAME: next?.name ?? '',
  };
  let last = '';
  for (let attempt = 1; attempt <= tries && !signal.aborted; attempt += 1) {
    report(`gate command: try ${attempt} of ${tries}${last === '' ? '' : `: ${last}`}`);
    const end = await options.runGate(command, { environment, signal, timeoutMs: attemptTimeoutMs });
    const reason = describeGateFailure(end);
    if (reason === null) return null;
    last = reason;
    // Waiting does not help if the program is missing.
    if (end.kind === 'not started') return `the gate command ${last}`;
    if (attempt < tries) await abortableDelay(retryDelayMs, signal);
  }
  if (signal.aborted) return abortedMessage;
  return `the gate command failed ${tries === 1 ? 'once' : `${tries} times`}: ${last}`;
}

export async function waitForGate(
  options: HandlerOptions,
  plan: RunPlan,
  next: RunPlanNode | null,
  report: StatusReporter,
  signal: AbortSignal,
): Promise<string | null> {
  await waitForSoakTime(plan, options, report, signal);
  if (signal.aborted) return abortedMessage;
  const { gateCommand, gateRetries } = plan;
  if (gateCommand === null) return null;
  return retryGateCommand(options, gateCommand, { next, tries: gateRetries + 1 }, report, signal);
}
