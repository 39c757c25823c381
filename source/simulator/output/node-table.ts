import { findNodeState, getTargetNodes, requestAllNodes, type TalosctlCall } from '../call.ts';
import { isTalosctlAtLeast } from '../cluster/scenario.ts';
import type { NodeState } from '../cluster/world-state.ts';
import { formatGoTable } from './go-format.ts';

const lateResponseMs = 650;

/**
 * Prints a table whose first column is NODE. From 1.14 on, talosctl prints what it has 500 ms after a response
 * (`outputFlushInterval`), so the rows of late nodes come last and are padded on their own.
 */
export async function printNodeTable(call: TalosctlCall, rows: readonly (readonly string[])[]): Promise<void> {
  const targets = getTargetNodes(call);
  const late = targets.filter((target) => findNodeState(call.world, target)?.declared.isLate);
  const isSplit = isTalosctlAtLeast(14, call.world.scenario) && late.length < targets.length;
  const isEarly = ([target = '']: readonly string[]): boolean => isSplit && !late.includes(target);
  if (late.length > 0) await call.wait(lateResponseMs);
  call.stdout(formatGoTable(rows.filter(isEarly)) + formatGoTable(rows.filter((row) => !isEarly(row))));
}

/** Asks every target node for its rows, and prints them after its name. Returns the exit code. */
export async function printRowsOfAllNodes(
  call: TalosctlCall,
  errorPrefix: string,
  header: readonly string[],
  buildRows: (state: NodeState) => readonly (readonly string[])[],
): Promise<number> {
  const responses = await requestAllNodes(call, errorPrefix, buildRows);
  if (!responses) return 1;
  const rows = responses.flatMap(({ target, value }) => value.map((row) => [target, ...row]));
  await printNodeTable(call, [header, ...rows]);
  return 0;
}
