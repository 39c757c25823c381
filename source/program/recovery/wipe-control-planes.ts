import type { ActionRequest } from '../../domain/actions/types.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import {
  type CheckedWipe,
  isWipeConfirmed,
  joinWipes,
  withoutConfirmedWipe,
} from '../../domain/recovery/confirmed-wipes.ts';
import { hasOwnEtcdVolume } from '../../domain/recovery/control-plane-state.ts';
import type { RestoreObservation, RestoreProgress, WipeStep } from '../../domain/recovery/restore-state.ts';
import { explainWipe } from '../../domain/recovery/restore-text.ts';
import { describeWipeLosses } from '../../domain/recovery/wipe-loss.ts';
import { applyChange, checkChange } from './apply-change.ts';
import type { RecoveryContext } from './recovery-context.ts';

interface WipeContext {
  readonly observation: RestoreObservation;
  readonly work: RecoveryContext;
  readonly memory: RestoreProgress;
}

function toRequest({ observation, memory }: WipeContext, { hasLeader }: WipeStep, node: NodeRecord): ActionRequest {
  const { address } = node;
  const isApart = hasOwnEtcdVolume(observation, node) === true;
  return { kind: 'wipe etcd', address, isApart, isCorrupt: hasLeader, savedIndex: memory.savedIndexes.get(address) };
}

function withUnsavedWarning({ work, memory }: WipeContext, node: NodeRecord): RecoveryContext {
  if (memory.saved.get(node.address) !== false) return work;
  return { ...work, warnings: [`${nodeName(node)}: nothing of its data was saved`, ...work.warnings] };
}

const explainLosses = ({ work, observation, memory }: WipeContext, step: WipeStep): Promise<void> =>
  work.guide.notify(
    'loss',
    ...explainWipe(observation, step),
    ...describeWipeLosses(observation, memory, step.controlPlanes),
  );

/** Checks every wipe, and asks once for them all. Returns null if one is blocked. */
async function confirmWipes(context: WipeContext, step: WipeStep): Promise<RestoreProgress | null> {
  const { work, memory } = context;
  await explainLosses(context, step);
  const wipes: CheckedWipe[] = [];
  for (const node of step.controlPlanes) {
    work.guide.setActivity(`checking the wipe of ${nodeName(node)}`);
    const checked = await checkChange(withUnsavedWarning(context, node), toRequest(context, step, node));
    if (!checked) return null;
    wipes.push({ ...checked, address: node.address });
  }
  const { clusterName, context: contextName } = work.engine.store.getState();
  await work.guide.confirmChange(joinWipes(wipes, getLastValue(clusterName) ?? contextName));
  return { ...memory, confirmedWipes: { at: Date.now(), wipes } };
}

/** Wipes the next control plane, after a check of its own. Returns null if that is blocked or fails. */
async function wipeNext(context: WipeContext, step: WipeStep): Promise<RestoreProgress | null> {
  const { work, memory } = context;
  const { controlPlane, controlPlanes } = step;
  const { address } = controlPlane;
  work.guide.setActivity(`checking the wipe of ${nodeName(controlPlane)}`);
  const wiping = `working on the wipe of ${nodeName(controlPlane)}`;
  let isPutOff = false;
  const request = toRequest(context, step, controlPlane);
  const isDone = await applyChange(withUnsavedWarning(context, controlPlane), request, async (checked) => {
    if (isWipeConfirmed(memory.confirmedWipes, { ...checked, address }, Date.now())) {
      await work.guide.startChange(checked.change);
      work.guide.setActivity(wiping);
      return true;
    }
    isPutOff = controlPlanes.length > 1;
    if (isPutOff) return false;
    await explainLosses(context, step);
    await work.guide.confirmChange(checked.change);
    work.guide.setActivity(wiping);
    return true;
  });
  if (isPutOff) return { ...memory, confirmedWipes: null };
  return isDone ? { ...memory, confirmedWipes: withoutConfirmedWipe(memory.confirmedWipes, address) } : null;
}

/**
 * While a damaged etcd has a leader, a wiped machine rejoins it. So no wipe waits for the user once the first has run.
 * Returns null if a wipe is blocked or fails.
 */
export function wipeControlPlanes(context: WipeContext, step: WipeStep): Promise<RestoreProgress | null> {
  const confirmed = context.memory.confirmedWipes?.wipes ?? [];
  const needsQuestion = !confirmed.some(({ address }) => address === step.controlPlane.address);
  return needsQuestion && step.controlPlanes.length > 1 ? confirmWipes(context, step) : wipeNext(context, step);
}
