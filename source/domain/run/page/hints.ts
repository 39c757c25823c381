import type { ReportedProblem } from '../machine/progress.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import type { RunPageInput } from './types.ts';

/** Fills the placeholder in the hints' commands, so that the user can run them as they stand. */
export function withFilledHints(input: RunPageInput): RunPageInput {
  const { state, reported } = input;
  const turn = getCurrentStep(state);
  if (!turn || !reported?.problems.length) return input;
  const { name, address } = turn.node;
  const kubernetesName = turn.nodeState.before?.workloads?.baseline?.kubernetesName ?? name;
  const fill = ({ kind, hint }: ReportedProblem): string | null =>
    hint?.replace(/\bNODE\b/, kind === 'uncordon' ? kubernetesName : address) ?? null;
  const problems = reported.problems.map((problem) => ({ ...problem, hint: fill(problem) }));
  return { ...input, reported: { ...reported, problems } };
}
