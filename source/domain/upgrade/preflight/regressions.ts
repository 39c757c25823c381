import { describePendingRead, groupFact, groupSurvey } from '../../preflight/answers.ts';
import type { PlanInput } from '../../preflight/plan.ts';
import { createRegressionWarnings, listRegressionHits } from '../regressions.ts';
import type { PlanDraft } from './check.ts';

/** Waits for a node's readings only if a regression on the path depends on what is still unknown. */
export function checkRegressions(input: PlanInput, draft: PlanDraft) {
  const { survey, releases, choices } = input;
  const nodes = input.nodes.filter(({ address }) => !choices.leftOut.includes(address));
  const hits = listRegressionHits({ nodes, survey, releases, target: choices.target }, draft.path);
  const unknown = new Set(hits.filter(({ isCertain }) => !isCertain).map(({ node }) => node.address));
  const unsure = draft.nodes.filter(({ address }) => unknown.has(address));
  const reading =
    describePendingRead('the extensions', groupFact(unsure, input, 'extensions').reading) ??
    describePendingRead('the configuration', groupSurvey(unsure, input, 'configuration').reading);
  const shown = hits.filter(({ isCertain }) => isCertain || reading === null);
  return { findings: createRegressionWarnings(shown, releases), reading };
}
