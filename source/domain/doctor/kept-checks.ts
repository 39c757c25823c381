import type { NodeRecord } from '../cluster/nodes/node.ts';
import type { DiagnosedNode } from './diagnosed-node.ts';
import type { DoctorCheck } from './finding.ts';

// A reading should cost in proportion to its node, so the checks of the other nodes do not run again.

interface KeptChecks {
  readonly inputs: readonly unknown[];
  readonly checks: readonly DoctorCheck[];
}

/** The same node is checked with the doctor's readings and without them, so both have a place. */
const keptByReadings = new WeakMap<DiagnosedNode['getReading'], WeakMap<NodeRecord, KeptChecks>>();

const areSame = (a: readonly unknown[], b: readonly unknown[]): boolean =>
  a.length === b.length && a.every((input, index) => input === b[index]);

/**
 * Returns the node's last checks, or runs them if anything that they read has changed.
 * @param otherInputs - all that `run` reads besides `diagnosed`, compared by identity
 */
export function keepChecks(
  diagnosed: DiagnosedNode,
  otherInputs: readonly unknown[],
  run: () => readonly DoctorCheck[],
): readonly DoctorCheck[] {
  const { node, getReading } = diagnosed;
  const byNode = keptByReadings.getOrInsertComputed(getReading, () => new WeakMap<NodeRecord, KeptChecks>());
  const inputs = [...Object.entries(diagnosed).flat(), ...otherInputs];
  const kept = byNode.get(node);
  if (kept && areSame(kept.inputs, inputs)) return kept.checks;
  const checks = run();
  byNode.set(node, { inputs, checks });
  return checks;
}
