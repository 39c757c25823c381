import type { NodeRecord } from '../../cluster/nodes/node.ts';
import { stagedRebootTask } from '../../power/apply.ts';
import { findBootAfterTask } from '../../power/preflight/next-boot-checks.ts';
import { type ComingBoot, checkUnreadyVolumes, getRebootVersion } from '../../preflight/held-boot.ts';
import { isCriDown } from '../../preflight/installer-namespace.ts';
import type { PlanInput } from '../../preflight/plan.ts';
import type { Finding } from '../../preflight/survey.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { infoByAction, isPowerTask } from '../kinds.ts';
import { getCurrentStep, isFinishingUpgrade } from '../machine/transitions.ts';
import type { RunAction, RunState } from '../types.ts';
import { isRollbackOfDowngrade } from '../undo/downgrade.ts';
import { getActiveOverrides } from './overrides.ts';

function findComingBoot(
  run: RunState,
  { node, task }: CurrentStep,
  action: RunAction,
  input: PlanInput,
  record: NodeRecord,
): ComingBoot | null {
  if (isPowerTask(task) && !isRollbackOfDowngrade(node))
    return findBootAfterTask(input, task.kind === 'apply' ? stagedRebootTask : task, record);
  if (action === task.kind) return { version: node.toVersion, mayBlock: true };
  // A repair cannot be overridden, and a node whose boot is held up already has nothing more to lose.
  const mayBlock = !isCriDown(record);
  if (action === 'rollback') return { version: node.fromVersion, mayBlock };
  return { version: isFinishingUpgrade(run) ? node.toVersion : getRebootVersion(input, record), mayBlock };
}

/** The volumes that would hold up the boot after this action. What the user has overridden is only a warning. */
export function checkVolumesOfStep(run: RunState, action: RunAction, input: PlanInput): readonly Finding[] {
  const turn = getCurrentStep(run);
  const record = input.nodes.find(({ address }) => address === turn?.node.address);
  const boot = turn && record && infoByAction[action].takesDown && findComingBoot(run, turn, action, input, record);
  if (!boot) return [];
  const overrides = getActiveOverrides(run.plan).filter(({ check }) => check === 'nodes');
  return checkUnreadyVolumes(input, record, boot).map((finding) => ({
    ...finding,
    remedy: finding.fix ?? finding.remedy,
    isOverridden: overrides.some(({ address, key }) => address === finding.address && key === finding.key),
  }));
}
