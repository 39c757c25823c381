import { openPlan } from '../../domain/advice/steps.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { KeyChoice } from '../../domain/base/frame.ts';
import type { EtcdMemberView } from '../../domain/cluster/etcd/etcd-members.ts';
import { type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import { guardedCommandByTask, type RecoveryTask } from '../../domain/recovery/guide.ts';
import { emptyReplacementHistory, nextReplacementStep } from '../../domain/recovery/replacement.ts';
import { getRecoveryKeyLabel } from '../../domain/recovery/session.ts';
import { findPermissionBlocker } from '../../domain/talos/roles.ts';
import { selectAdvise } from '../../state/advice.ts';
import { findNodeRemains, selectEtcd } from '../../state/selectors.ts';
import { findRunningActionBlocker } from '../actions/commands.ts';
import type { Screen } from '../core/screen.ts';
import { getViewRowAtCursor } from '../pages/view-table.ts';
import { toKeyChoice } from '../text/frame-lines.ts';
import { getRecoverySession, startRecovery } from './commands.ts';

/** Reports at once any blocker that the live view knows of. The session checks everything again. */
export function planReplacement(screen: Screen, node: NodeRecord | string): string | (() => void) {
  const cluster = screen.cluster();
  const reason =
    findRunningActionBlocker(screen) ?? (cluster.accessFailure === null ? null : 'the cluster cannot be read now');
  if (reason !== null) return reason;
  if (typeof node === 'string') return node;
  const name = nodeName(node);
  const step = nextReplacementStep(
    findNodeRemains(cluster, node, screen.sources.actions.plan),
    // The session asks for this override.
    { ...emptyReplacementHistory, acceptsUntestedTalos: true },
    cluster.clock,
    selectAdvise(screen.cluster()),
  );
  if (step.kind === 'blocked') return step.message;
  if (step.kind === 'join') {
    return `nothing is left of ${name}; to add the new machine, run: ${selectAdvise(screen.cluster())(openPlan('deploy', 'ADDRESS'))}`;
  }
  return () => startRecovery(screen, { task: 'replace', address: node.address, name });
}

export function getMemberNodeOrError(screen: Screen): NodeRecord | string {
  const member = getViewRowAtCursor(screen, 'etcd') as EtcdMemberView | undefined;
  return screen.cluster().nodes.byId[member?.address ?? ''] ?? 'no node is known for this row';
}

function suggestTask(screen: Screen): readonly [RecoveryTask, KeyChoice] {
  if (selectEtcd(screen.cluster()).quorum?.held === false) {
    const cost = 'only if the lost members cannot come back';
    return ['restore', toKeyChoice(getRecoveryKeyLabel('restore'), 'restore a snapshot', cost)];
  }
  const node = getMemberNodeOrError(screen);
  const isDown = typeof node !== 'string' && node.contact.state === 'failing';
  if (isDown && typeof planReplacement(screen, node) !== 'string') {
    const cost = 'only if it cannot come back';
    return ['replace', toKeyChoice(keyLabel('replace-member', 'P'), 'replace its machine', cost)];
  }
  return ['backup', toKeyChoice(getRecoveryKeyLabel('backup'), 'back up etcd')];
}

/** The etcd page offers the one task that fits. The footer leads back to a session that is open. */
export function listRecoveryChoices(screen: Screen): readonly KeyChoice[] {
  if (getRecoverySession(screen) !== null) return [];
  const [task, choice] = suggestTask(screen);
  return findPermissionBlocker(screen.cluster(), guardedCommandByTask[task]) === null ? [choice] : [];
}
