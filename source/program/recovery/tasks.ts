import { pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { nodeName } from '../../domain/cluster/nodes/node.ts';
import type { RecoveryResult } from '../../domain/recovery/guide.ts';
import type { RecoveryRequest } from '../../domain/recovery/session.ts';
import { isClusterFullyRead, waitUntilFullyRead } from '../../state/fully-read.ts';
import { openActions } from '../actions/actions.ts';
import { describeRestoreSecrets } from '../deploy/cluster-secrets.ts';
import { type Engine, startEngine } from '../engine.ts';
import { clusterReadTimeoutMs, withAllNodes } from '../whole-cluster.ts';
import { areSecretsUsable, type BackupRequest, backUpEtcd, buildBackupResult, canTakeBackup } from './back-up.ts';
import { createStoppedResult, prepareRecovery, type RecoveryContext } from './recovery-context.ts';
import { replaceMachine } from './replace.ts';
import { prepareRestoreSnapshot, restoreFromSnapshot } from './restore.ts';

interface RecoveryTaskContext extends Pick<RecoveryContext, 'engine' | 'setup' | 'guide'> {
  readonly getBusyReason: (address: string) => string | null;
  readonly signal: AbortSignal;
}

async function runBackupTask(
  request: BackupRequest,
  { engine, setup, guide }: RecoveryTaskContext,
): Promise<RecoveryResult> {
  await waitUntilFullyRead(
    engine.store,
    clusterReadTimeoutMs,
    (state) => canTakeBackup(state) || isClusterFullyRead(state),
  );
  if (request.keep !== null) {
    await guide.confirm('delete', `keep only the newest ${pluralize(request.keep, 'snapshot')}`);
  }
  guide.phase('snapshot');
  await guide.announce('saving an etcd snapshot');
  const saved = await backUpEtcd(engine, setup, request, (message) => void guide.notify('warning', message));
  if (!('snapshot' in saved)) return createStoppedResult('No snapshot was saved.');
  if (!areSecretsUsable(saved.secrets)) await guide.notify('warning', describeRestoreSecrets(saved.secrets));
  const source = engine.store.getState().nodes.byId[saved.node];
  return buildBackupResult(saved, source ? nodeName(source) : saved.node);
}

/** A view limited to some nodes would hide control planes, so a second engine then reads the whole cluster. */
function getFullClusterEngine({ engine, setup }: RecoveryTaskContext): Engine {
  if (setup.settings.nodesFrom !== 'configuration') return engine;
  const fullEngine = startEngine({ ...withAllNodes(setup), keepUpdated: true });
  engine.beforeStop(fullEngine.stop);
  return fullEngine;
}

/** The hint points to the node list, because the recovery page has no key that opens a log. */
const formatLogHint = (_service: string, node: string): string =>
  `for its log, select ${node} in the node list and press ${keyLabel('logs', 'L')}`;

/** Handles a request from the screen with the same steps that the commands use. */
export async function runRecoveryTask(request: RecoveryRequest, context: RecoveryTaskContext): Promise<RecoveryResult> {
  if (request.task === 'backup') return runBackupTask(request, context);
  const { setup, guide, getBusyReason, signal } = context;
  const engine = getFullClusterEngine(context);
  const warnings = await prepareRecovery(engine, setup, request.task);
  const actions = openActions(engine, setup, getBusyReason, formatLogHint);
  const work = { engine, setup, guide, actions, warnings, left: 'Completed steps are not undone.' };
  if (request.task === 'replace') {
    const node = engine.store.getState().nodes.byId[request.address];
    await guide.announce(`checking that ${request.name} is dead`);
    return node ? replaceMachine(work, node) : createStoppedResult(`The cluster no longer lists ${request.name}.`);
  }
  const named = { typed: request.path, ageIdentity: request.ageIdentity, keyHint: 'name its age key file' };
  const snapshot = await prepareRestoreSnapshot(work, named, signal);
  if (snapshot === null) return createStoppedResult('Nothing was changed.');
  guide.setActivity('checking the control planes');
  return restoreFromSnapshot(work, snapshot, signal);
}
