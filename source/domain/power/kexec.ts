import { type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { warnAbout } from '../preflight/finding.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { shouldPowercycle } from '../preflight/planned-commands.ts';
import type { Finding } from '../preflight/survey.ts';
import type { PowerTask } from './types.ts';

/** A reset uses kexec only if it wipes single partitions (Sequencer.Reset in the Talos source). */
const mayUseKexecAnyway = (task: PowerTask): boolean =>
  task.kind === 'rollback' || (task.kind === 'reset' && task.reboot && task.labels.length > 0);

/** Warns if a node that should power cycle gets a command that has no reboot mode. */
export function checkKexec(input: PlanInput, task: PowerTask, record: NodeRecord): readonly Finding[] {
  if (!mayUseKexecAnyway(task) || !shouldPowercycle(input, record)) return [];
  const reason = `${nodeName(record)} may reboot with kexec, because a ${task.kind} has no mode powercycle`;
  return warnAbout(record.address, 'kexec', reason, 'if it hangs, power it off and on');
}
