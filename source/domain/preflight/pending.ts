import type { Pending } from '../drift/node-drift.ts';
import { errorOf, lastValue } from '../loaded.ts';
import { finding } from './finding.ts';
import type { Finding } from './plan.ts';
import { type Survey, surveyOf } from './survey.ts';

interface NamedNode {
  readonly name: string;
  readonly address: string;
}

const warnings: Readonly<Record<Pending, readonly [reason: string, remedy: string]>> = {
  staged: [
    'has a staged configuration, which takes effect when it boots',
    'to see both, run: talosctl get machineconfig -o yaml',
  ],
  trial: [
    'has a configuration on trial, which is lost when it boots',
    'keep it first, or wait until it reverts',
  ],
};

/** Warns that a node will boot with another configuration than it has now. Talos before 1.10 does not report that. */
export function pendingFindings(survey: Survey, { name, address }: NamedNode): readonly Finding[] {
  const pending = lastValue(surveyOf(survey, address).configuration)?.pending;
  if (pending === undefined) return [];
  const [reason, remedy] = warnings[pending];
  return [finding('warning', `${name} ${reason}`, remedy, { address })];
}

/** The same, and a warning if its configuration cannot be read. */
export function pendingOrUnknown(survey: Survey, node: NamedNode): readonly Finding[] {
  const { name, address } = node;
  const error = errorOf(surveyOf(survey, address).configuration);
  if (!error) return pendingFindings(survey, node);
  const reason = `unknown whether ${name} has a configuration staged or on trial: ${error.message}`;
  return [finding('warning', reason, null, { address })];
}
