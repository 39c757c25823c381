import { nodeName } from '../../domain/node.ts';
import { actionKeyLabel } from '../../domain/own-keys.ts';
import type { RecoveryResult } from '../../domain/recovery/guide.ts';
import type { RecoveryRequest } from '../../domain/recovery/session.ts';
import { pluralize } from '../../domain/words.ts';
import { isClusterFullyRead, waitUntilFullyRead } from '../../state/settled.ts';
import { openActions } from '../actions/actions.ts';
import { secretsSentence } from '../deploy/cluster-secrets.ts';
import { type Engine, startEngine } from '../engine.ts';
import { readDeadlineMs, withAllNodes } from '../whole-cluster.ts';
import { areSecretsUsable, type BackupWanted, backUp, backupResult, canSave } from './back-up.ts';
import { replaceMachine } from './replace.ts';
import { checkSnapshot, restoreFrom } from './restore.ts';
import { type RecoveryWork, readForRecovery, stoppedWith } from './work.ts';

interface TaskTools extends Pick<RecoveryWork, 'engine' | 'setup' | 'guide'> {
  readonly getBusyReason: (address: string) => string | null;
  readonly signal: AbortSignal;
}

async function doBackup(wanted: BackupWanted, { engine, setup, guide }: TaskTools): Promise<RecoveryResult> {
  await waitUntilFullyRead(engine.store, readDeadlineMs, (state) => canSave(state) || isClusterFullyRead(state));
  if (wanted.keep !== null) {
    await guide.confirm('delete', `keep only the newest ${pluralize(wanted.keep, 'snapshot')}`);
  }
  guide.phase('snapshot');
  await guide.announce('saving an etcd snapshot');
  const saved = await backUp(engine, setup, wanted, (message) => void guide.notify('warning', message));
  if (!saved) return stoppedWith('No snapshot was saved.');
  if (!areSecretsUsable(saved.secrets)) await guide.notify('warning', secretsSentence(saved.secrets));
  const source = engine.store.getState().nodes.byId[saved.node];
  return backupResult(saved, source ? nodeName(source) : saved.node);
}

/** A view limited to some nodes would hide control planes, so a second engine then reads the whole cluster. */
function wholeEngine({ engine, setup }: TaskTools): Engine {
  if (setup.settings.nodesFrom !== 'configuration') return engine;
  const own = startEngine({ ...withAllNodes(setup), keepUpdated: true });
  engine.beforeStop(own.stop);
  return own;
}

/** The recovery page has no key that opens a log. */
const logHint = (_service: string, node: string): string =>
  `for its log, select ${node} in the node list and press ${actionKeyLabel('logs', 'L')}`;

/** Handles a request from the screen with the same steps that the commands use. */
export async function doRecovery(request: RecoveryRequest, tools: TaskTools): Promise<RecoveryResult> {
  if (request.task === 'backup') return doBackup(request, tools);
  const { setup, guide, getBusyReason, signal } = tools;
  const engine = wholeEngine(tools);
  const warnings = await readForRecovery(engine, setup, request.task);
  const actions = openActions(engine, setup, getBusyReason, logHint);
  const work = { engine, setup, guide, actions, warnings, left: 'Completed steps are not undone.' };
  if (request.task === 'replace') {
    const node = engine.store.getState().nodes.byId[request.address];
    await guide.announce(`checking that ${request.name} is dead`);
    return node ? replaceMachine(work, node) : stoppedWith(`The cluster no longer lists ${request.name}.`);
  }
  const named = { typed: request.path, ageIdentity: request.ageIdentity, keyHint: 'name its age key file' };
  const snapshot = await checkSnapshot(work, named, signal);
  if (snapshot === null) return stoppedWith('Nothing was changed.');
  guide.doing('checking the control planes');
  return restoreFrom(work, snapshot, signal);
}
