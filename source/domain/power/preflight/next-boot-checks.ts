import type { HostedWorkload } from '../../cluster/nodes/hosted.ts';
import { isUnresponsive, type NodeRecord } from '../../cluster/nodes/node.ts';
import { type ComingBoot, checkAwaitedVolumes, getRebootVersion, isReadingVolumes } from '../../preflight/held-boot.ts';
import { isReadingHosted, listHostedWorkloads, warnOfLossesBesidePods } from '../../preflight/hosted.ts';
import { findRollbackTarget } from '../../preflight/next-boot.ts';
import type { PlanInput } from '../../preflight/plan.ts';
import type { Finding } from '../../preflight/survey.ts';
import { getChangeStatus, isRebootFree, listRemovals } from '../apply.ts';
import { isStateWiped, type PowerTask } from '../types.ts';

/** Returns null if the node stays up, or never boots with its configuration again. */
export function findBootAfterTask(input: PlanInput, task: PowerTask, record: NodeRecord): ComingBoot | null {
  const version = getRebootVersion(input, record);
  switch (task.kind) {
    case 'reboot':
      return { version, mayBlock: true };
    case 'shutdown':
      return { version, mayBlock: false };
    case 'rollback':
      return { version: findRollbackTarget(input, record)?.version ?? null, mayBlock: true };
    case 'reset':
      // A wiped disk may be just what the volume needs.
      return isStateWiped(task) ? null : { version, mayBlock: task.reboot && task.userDisks.length === 0 };
    case 'apply': {
      const status = getChangeStatus(input, record.address);
      if (status.kind !== 'ready' || status.change.method !== 'staged') return null;
      return { version, mayBlock: true, removed: listRemovals(status.change).filter(({ path }) => path.length === 0) };
    }
  }
}

/** Lists what Talos runs on the node, if the task takes it down. */
export function listStoppedWorkloads(input: PlanInput, task: PowerTask, address: string): readonly HostedWorkload[] {
  if (isRebootFree(input, task, address)) return [];
  const hosted = listHostedWorkloads(input.survey, address);
  return task.kind === 'reset' && isStateWiped(task)
    ? hosted.map((workload) => ({ ...workload, isLost: true }))
    : hosted;
}

/** Checks what stops with the node, and that no volume holds up its next boot. */
export function checkStopAndBoot(input: PlanInput, task: PowerTask, record: NodeRecord): readonly Finding[] {
  if (isUnresponsive(record) || isRebootFree(input, task, record.address)) return [];
  const boot = findBootAfterTask(input, task, record);
  return [...(boot ? checkAwaitedVolumes(input, record, boot) : []), ...warnOfLossesBesidePods(input.survey, record)];
}

export function isReadingStopOrBoot(input: PlanInput, task: PowerTask, record: NodeRecord): boolean {
  if (isRebootFree(input, task, record.address)) return false;
  const boot = findBootAfterTask(input, task, record);
  return isReadingHosted(input.survey, record) || (boot !== null && isReadingVolumes(input, record, boot));
}
