import { type Advise, openPlan } from '../../domain/advice/steps.ts';
import type { MessageLine } from '../../domain/base/lines.ts';
import { getNodeRole, type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import type { RecoveryResult } from '../../domain/recovery/guide.ts';
import {
  describeAwaitedMembers,
  emptyReplacementHistory,
  nextReplacementStep,
  type ReplacementHistory,
  type ReplacementStep,
  recordStep,
} from '../../domain/recovery/replacement.ts';
import { rankSnapshotSources } from '../../domain/recovery/snapshots.ts';
import { abortableDelay } from '../../state/pause.ts';
import { findNodeRemains, selectMembers, selectNodes } from '../../state/selectors.ts';
import { confirmAndApplyChange } from './apply-change.ts';
import { takeBackupFromAny } from './back-up.ts';
import {
  acceptsUntestedTalos,
  askToAcceptUntestedTalos,
  createStoppedResult,
  type RecoveryContext,
} from './recovery-context.ts';
import { describeSavedSnapshot, getSafetyBackupArgs, openSnapshotService } from './snapshots.ts';

/** Saves an etcd snapshot before etcd is changed, and returns whether that succeeded. */
async function saveSafetySnapshot({ engine, setup, guide }: RecoveryContext): Promise<boolean> {
  const sources = rankSnapshotSources(selectMembers(engine.store.getState()), []);
  const snapshots = openSnapshotService(engine, setup);
  guide.phase('snapshot');
  await guide.announce('saving an etcd snapshot first');
  const warn = (message: string): void => void guide.notify('warning', message);
  const taken = await takeBackupFromAny(sources, snapshots, warn, ...getSafetyBackupArgs('replace', setup));
  if ('snapshot' in taken) await guide.notify('done', ...describeSavedSnapshot(taken));
  else await guide.notify('blocked', 'no etcd snapshot could be saved');
  return 'snapshot' in taken;
}

const buildJoinInstructions = (
  node: NodeRecord,
  awaited: readonly string[],
  advise: Advise,
): readonly MessageLine[] => [
  `Nothing is left of ${nodeName(node)} in etcd and Kubernetes.`,
  ...(awaited.length === 0 ? [] : [describeAwaitedMembers(awaited)]),
  'Boot the new machine from the Talos image. This command asks for its address and adds it:',
  { command: advise(openPlan('deploy')) },
  ...(getNodeRole(node) === 'worker'
    ? []
    : ['Make it a control plane there. It counts for quorum once it is an etcd member.']),
  'Never run talosctl bootstrap for it: that would make a second cluster.',
  `If ${nodeName(node)} ever starts again, wipe its disk first.`,
];

/** The Kubernetes Node objects are read again at this interval. */
const nodePollIntervalMs = 3000;

/** Returns whether the step succeeded. */
async function runReplacementStep(
  work: RecoveryContext,
  node: NodeRecord,
  step: Extract<ReplacementStep, { readonly request: unknown }>,
): Promise<boolean> {
  const { guide } = work;
  switch (step.kind) {
    case 'wait':
      await guide.announce(step.message);
      await abortableDelay(nodePollIntervalMs);
      return true;
    case 'ask':
      await guide.notify('loss', step.message);
      await guide.confirm(nodeName(node), 'confirm that it is dead');
      return true;
    case 'snapshot':
      return saveSafetySnapshot(work);
    case 'remove':
      guide.phase(step.request.kind);
      return confirmAndApplyChange(work, step.request);
  }
}

/** Resolves with true if the step is blocked by an untested Talos, and the user has accepted that. */
async function askToOverride({ engine, guide }: RecoveryContext, step: ReplacementStep): Promise<boolean> {
  if (step.kind !== 'blocked' || step.cause !== 'untested') return false;
  return askToAcceptUntestedTalos(guide, selectNodes(engine.store.getState().nodes));
}

/** A removal that reported failure may still have taken effect. */
const describeWhatIsLeft = (
  { left }: RecoveryContext,
  { removed }: ReplacementHistory,
  step: ReplacementStep,
): string => (removed.length === 0 && step.kind !== 'remove' ? 'Nothing was changed.' : left);

/** Removes what is left of a dead machine, one confirmed step at a time. */
export async function replaceMachine(work: RecoveryContext, node: NodeRecord): Promise<RecoveryResult> {
  const { engine, actions, guide } = work;
  for (let history = { ...emptyReplacementHistory, acceptsUntestedTalos: acceptsUntestedTalos(work) }; ;) {
    await engine.kubernetesNodes.read();
    const now = Date.now();
    const step = nextReplacementStep(
      findNodeRemains(engine.store.getState(), node, actions.plan),
      history,
      now,
      work.setup.commandLines.formatStep,
    );
    if (await askToOverride(work, step)) {
      history = { ...history, acceptsUntestedTalos: true };
      continue;
    }
    // The etcd member is gone, so any blocker from here on concerns the Node object.
    if (step.kind !== 'join' && history.removed.length > 0) guide.phase('delete node');
    if (step.kind === 'join')
      return { kind: 'complete', lines: buildJoinInstructions(node, step.awaited, work.setup.commandLines.formatStep) };
    if (step.kind === 'blocked') await guide.notify('blocked', step.message);
    if (step.kind === 'blocked' || !(await runReplacementStep(work, node, step))) {
      return createStoppedResult(describeWhatIsLeft(work, history, step));
    }
    history = recordStep(history, step, now);
  }
}
