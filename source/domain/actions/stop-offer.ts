import { forecastInterruptions, type Interruption } from '../forecast/interruptions.ts';
import { listAllStoppablePods } from '../preflight/stop-pods.ts';
import type { KubernetesReport } from '../preflight/survey.ts';
import type { ActionRequest, ActionStep, StopAnswers, StopOffer } from './types.ts';

// Before a drain is confirmed, the user is asked about each pod that its budget never lets go. An answer changes
// nothing but the request, which is then checked again. Without an answer, the pod is only evicted.

/**
 * The pods that the user has confirmed, as long as they may still be stopped.
 * @param node - its name in Kubernetes
 */
export const listConfirmedPods = (
  { stoppedPods = [] }: StopAnswers,
  report: KubernetesReport | null,
  node: string,
): readonly string[] =>
  (report ? listAllStoppablePods(report, node) : []).flatMap(({ pod }) => (stoppedPods.includes(pod) ? pod : []));

/** The next pod to ask about. */
export function findStopOffer(answers: StopAnswers, report: KubernetesReport, node: string): StopOffer | undefined {
  const { stoppedPods = [], keptPods = [] } = answers;
  const next = listAllStoppablePods(report, node).find(({ pod }) => ![...stoppedPods, ...keptPods].includes(pod));
  return (
    next && {
      pod: next.pod,
      text: `Disruption budget ${next.budget} never allows the eviction of ${next.pod}. The drain can delete that pod instead, which stops it just as gracefully.${next.stopNote ? ` It ${next.stopNote}.` : ''}`,
      word: 'delete',
      purpose: `stop ${next.pod} anyway`,
    }
  );
}

/** While a pod is asked about, only its workload counts. */
export function forecastForQuestion({ forecastRequest, stopOffer }: ActionStep): readonly Interruption[] | null {
  const all = forecastInterruptions(forecastRequest);
  return all && stopOffer ? all.filter(({ pods }) => pods.some(({ name }) => name === stopOffer.pod)) : all;
}

export function withStopAnswer(request: ActionRequest, { pod }: StopOffer, isStopped: boolean): ActionRequest {
  if (request.kind !== 'drain') return request;
  const list = isStopped ? 'stoppedPods' : 'keptPods';
  return { ...request, [list]: [...(request[list] ?? []), pod] };
}
