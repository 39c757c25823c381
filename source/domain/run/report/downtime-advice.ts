import { formatNameList } from '../../base/count-text.ts';
import { getShownReason } from '../../forecast/text.ts';
import { isInterruptedByDrain, type SurgeBlocker, type WorkloadForecast } from '../../forecast/types.ts';
import { startFirstAnnotation, templateHashLabel } from '../../kubernetes/drain-marks.ts';
import { getAppName } from '../../kubernetes/workload.ts';

const annotate = `if two copies may run, annotate its Deployment with ${startFirstAnnotation}: "true"`;

/** What would let a workload stay up, by the reason why its new pod could not start first. */
const adviceByBlocker: Readonly<Partial<Record<SurgeBlocker, string>>> = {
  Recreate: annotate,
  'maxSurge is 0': annotate,
  'its rollout stops it first': annotate,
  'another controller would adopt it': 'narrow the selector of the DaemonSet or ReplicaSet that also matches its pods',
  'a policy refuses its relabeling': `let your admission policies allow the removal of the label ${templateHashLabel}`,
  'paused rollout': 'resume its rollout before the run',
  'rollout in progress': 'let its rollout finish before the run',
  'not all its pods are ready': 'wait until all its pods are ready',
  'no quota for one more': 'leave quota for one more pod',
  'writable volume': 'if it only reads the volume, mount it read-only; otherwise it needs a second replica',
  'writable hostPath': 'if it only reads the path, mount it read-only; otherwise it needs a second replica',
};

export interface DowntimeCause {
  /** Why it went down, e.g. "its pod could not move (local volume)". */
  readonly cause: string;
  /** What would avoid that next time. */
  readonly advice: string;
}

const addReplica = 'run a second replica on another node';

/**
 * @param forecasts - what was forecast for the workload before each drain that took place
 * @param downWith - the keys of the workloads that it has failed with
 */
export function explainDowntime(
  forecasts: readonly WorkloadForecast[],
  downWith: readonly string[] = [],
): DowntimeCause {
  const [worst] = forecasts.filter(isInterruptedByDrain);
  if (!worst && downWith.length > 0) {
    const servers = formatNameList(downWith.map(getAppName));
    return { cause: `it went down with ${servers}, which it probably needs`, advice: `keep ${servers} up` };
  }
  if (!worst && forecasts.some(({ startsFirst, caveat }) => startsFirst && caveat))
    return { cause: 'nothing showed whether its new pod was serving', advice: 'give it a readiness probe' };
  if (!worst)
    return { cause: 'it failed although a pod of it kept running', advice: 'look in its log for what it was missing' };
  const { outcome, blocker } = worst;
  const reason = getShownReason(worst);
  const why = reason === null ? '' : ` (${reason})`;
  if (outcome === 'lost') return { cause: 'its pod had no owner', advice: 'run it as a Deployment' };
  if (outcome === 'down')
    return { cause: `its pod could not move${why}`, advice: 'let it run on other nodes too, or add a replica there' };
  return {
    cause: `its pod was evicted before a new one ran${why}`,
    advice: (blocker && adviceByBlocker[blocker]) ?? addReplica,
  };
}
