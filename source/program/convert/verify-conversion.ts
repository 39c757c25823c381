import type { StepNode } from '../../domain/advice/steps.ts';
import { type Advise, openPlan } from '../../domain/advice/steps.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import { getBootMarker, type NodeRecord, nodeName, toStepNode } from '../../domain/cluster/nodes/node.ts';
import { diffDerivedValues } from '../../domain/convert/derived.ts';
import { selectAdvise } from '../../state/advice.ts';
import { AppError, exitCodes } from '../../text/errors.ts';
import { describeFileError } from '../../text/file-text.ts';
import type { Engine } from '../engine.ts';
import {
  type ConversionBaseline,
  type DerivedStateReading,
  readBaseline,
  readDerivedState,
  saveDerivedState,
} from './derived-state.ts';

interface VerificationResult {
  readonly lines: readonly string[];
  readonly exitCode: number;
  /** If true, the node has booted with its new configuration, so `lines` says whether it still behaves as before. */
  readonly isProof?: boolean;
}

/** A configuration that became active more than this long after the boot was applied later, not loaded from disk. */
const maxBootConfigDelayMs = 120_000;

/** Saves the node's current state. Returns the reason for a failure, or undefined on success. */
async function recordBaseline(engine: Engine, stateFolder: string, node: NodeRecord): Promise<string | undefined> {
  try {
    return (await saveDerivedState(engine, stateFolder, [node])).get(node.address);
  } catch (error) {
    if (error instanceof AppError) throw error;
    return `cannot be recorded in ${stateFolder}: ${describeFileError(error).reason}`;
  }
}

const createUnverifiedResult = (...lines: readonly string[]): VerificationResult => ({
  lines,
  exitCode: exitCodes.notHealthy,
});

function compareWithBaseline(
  node: StepNode,
  before: ConversionBaseline,
  now: DerivedStateReading,
  boot: string,
  advise: Advise,
): VerificationResult {
  const { name } = node;
  const since = new Date(before.at).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'short' });
  const isNewer = (now.updatedAt ?? 0) > Date.parse(boot) + maxBootConfigDelayMs;
  const next =
    now.configuration === before.configuration
      ? `still has its configuration of ${since}: ${advise(openPlan('apply', name))}`
      : boot === before.boot || isNewer
        ? `not rebooted with its new configuration yet, so it cannot be verified: ${advise({ action: 'reboot', node })}`
        : null;
  const changes = diffDerivedValues(before.derived, now.derived);
  const isProof = next === null;
  if (changes.length === 0) {
    const message = 'rebooted with its new configuration, and behaves as before';
    return isProof
      ? { lines: [`${name}: ${message}`], exitCode: exitCodes.healthy, isProof }
      : createUnverifiedResult(`${name}: ${next}`);
  }
  const lines = [
    `${name}: ${pluralize(changes.length, 'value')} not as on ${since}`,
    ...changes.map((change) => `  ${change.place}: ${change.before ?? 'nothing'} → ${change.after ?? 'nothing'}`),
    ...(isProof ? [] : [`  ${next}`]),
  ];
  return { ...createUnverifiedResult(...lines), isProof };
}

/** Compares the state that Talos derives from a node's configuration with the state before the conversion. */
export async function verifyNodeConversion(
  engine: Engine,
  stateFolder: string,
  node: NodeRecord,
): Promise<VerificationResult> {
  const name = nodeName(node);
  const before = await readBaseline(stateFolder, node);
  const unreadResult = (reason: string): VerificationResult => ({
    lines: [`${name}: ${reason}`],
    exitCode: exitCodes.nothingRead,
  });
  if (!before) {
    const reason = await recordBaseline(engine, stateFolder, node);
    if (reason !== undefined) return unreadResult(reason);
    return createUnverifiedResult(
      `${name}: recorded as it is now`,
      '  apply the new configuration, reboot it, and run this again',
    );
  }
  const now = (await readDerivedState(engine, [node])).get(node.address) ?? { problem: 'not responding' };
  if ('problem' in now) return unreadResult(now.problem);
  const boot = getBootMarker(node);
  return boot === null
    ? unreadResult('unknown whether it has rebooted')
    : compareWithBaseline(toStepNode(node), before, now, boot, selectAdvise(engine.store.getState()));
}

/** Prints each node's result, and returns the worst exit code. */
export async function verifyAllConversions(
  engine: Engine,
  stateFolder: string,
  nodes: readonly NodeRecord[],
  print: (lines: readonly string[]) => Promise<unknown>,
): Promise<number> {
  let worst = exitCodes.healthy as number;
  for (const node of nodes) {
    const { lines, exitCode } = await verifyNodeConversion(engine, stateFolder, node);
    await print(lines);
    worst = Math.max(worst, exitCode);
  }
  return worst;
}
