import { talosctlSteps } from '../../health/talosctl-steps.ts';
import { getLoadError, lastValue } from '../../loaded.ts';
import { finding } from '../../preflight/finding.ts';
import { filterNodesWithFinding } from '../../preflight/kubernetes-state.ts';
import { type CheckRule, conclude } from './check.ts';

const remedy = 'look into what it reports; this check never blocks';

/** Reports the result of `talosctl health`, assessed as on the health page. This check never blocks. */
export const healthCheck: CheckRule = (input, draft) => {
  const { health } = input.survey.cluster;
  const report = lastValue(health);
  const errorMessage =
    getLoadError(health)?.message ?? (health.status === 'loading' ? (input.trouble?.message ?? null) : null);
  const cordoned = new Set(filterNodesWithFinding(draft.nodes, 'cordon', input).map(({ address }) => address));
  const steps = report
    ? talosctlSteps(
        report,
        input.nodes,
        input.nodes.filter(({ address }) => cordoned.has(address)),
      )
    : [];
  const waiting = steps.findLast(({ state }) => state === 'reading');
  const failed = steps.filter(({ state }) => state === 'failed');
  const reading = waiting ? `talosctl health: waiting for ${waiting.title}` : 'talosctl health';
  return conclude(
    {
      id: 'health',
      title: 'talosctl health',
      passed: steps.some(({ state }) => state === 'warning')
        ? 'every step passed, except for cordoned nodes'
        : 'every step passed',
      findings: [
        ...failed.map(({ id, title, summary }) =>
          finding('warning', `talosctl health: ${id === 'ended' ? '' : `${title}: `}${summary}`, remedy),
        ),
        ...(errorMessage === null ? [] : [finding('warning', `talosctl health has no result: ${errorMessage}`, null)]),
      ],
      reading: errorMessage === null && !report?.isOver ? reading : null,
    },
    input,
  );
};
