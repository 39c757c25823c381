import { findFaultIntervals } from '../cluster/periods.ts';
import type { World } from '../cluster/world-state.ts';
import { toKubernetesTimestamp } from '../storage/workloads.ts';

// The CronJob comes with the fault `cron-job-fails`. A run fails when the fault begins, and succeeds when it ends.

const cronJob = { name: 'backup', uid: 'practice-backup' };
const namespace = 'default';

const findLastFault = ({ history }: World) => findFaultIntervals(history, 'cron-job-fails', '').at(-1);

export function listCronJobObjects(world: World): readonly object[] {
  const fault = findLastFault(world);
  if (!fault) return [];
  const status = fault.to <= world.now ? { lastSuccessfulTime: toKubernetesTimestamp(fault.to) } : {};
  return [{ metadata: { namespace, ...cronJob }, spec: { schedule: '0 * * * *' }, status }];
}

export function listJobObjects(world: World): readonly object[] {
  const fault = findLastFault(world);
  if (!fault) return [];
  const at = Math.max(fault.from, world.scenario.startedAt);
  const time = toKubernetesTimestamp(at);
  const metadata = {
    namespace,
    name: `${cronJob.name}-${Math.floor(at / 60_000)}`,
    creationTimestamp: time,
    ownerReferences: [{ kind: 'CronJob', ...cronJob, controller: true }],
  };
  const failed = { type: 'Failed', status: 'True', reason: 'BackoffLimitExceeded', lastTransitionTime: time };
  return [{ metadata, status: { conditions: [failed] } }];
}
