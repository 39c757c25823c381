import { getLastValue, getLoadError } from '../../base/loaded.ts';
import { evaluateHealthSteps } from '../../health/talosctl-steps.ts';
import { makeWarning } from '../../preflight/finding.ts';
import { filterNodesWithFinding } from '../../preflight/kubernetes-state.ts';
import type { UpgradeRule } from './check.ts';

const failedStepRemedy = 'look into what it reports; this check never blocks';

/** Reports the result of `talosctl health`, assessed as on the health page. This check never blocks. */
export const healthCheck: UpgradeRule = (input, draft) => {
  const { health } = input.survey.cluster;
  const report = getLastValue(health);
  const errorMessage =
    getLoadError(health)?.message ?? (health.status === 'loading' ? (input.accessFailure?.message ?? null) : null);
  const cordoned = new Set(filterNodesWithFinding(draft.nodes, 'cordon', input).map(({ address }) => address));
  const steps = report
    ? evaluateHealthSteps(
        input.advise,
        report,
        input.nodes,
        input.nodes.filter(({ address }) => cordoned.has(address)),
      )
    : [];
  const waiting = steps.findLast(({ state }) => state === 'reading');
  const failed = steps.filter(({ state }) => state === 'failed');
  const reading = waiting ? `talosctl health: waiting for ${waiting.title}` : 'talosctl health';
  return {
    passed: steps.some(({ state }) => state === 'warning')
      ? 'every step passed, except for cordoned nodes'
      : 'every step passed',
    findings: [
      ...failed.map(({ id, title, summary }) =>
        makeWarning(`step/${id}`, `talosctl health: ${id === 'ended' ? '' : `${title}: `}${summary}`, failedStepRemedy),
      ),
      ...(errorMessage === null
        ? []
        : [makeWarning('no-result', `talosctl health has no result: ${errorMessage}`, null)]),
    ],
    reading: errorMessage === null && !report?.isOver ? reading : null,
  };
};
