import { lookWithTalosTui } from '../../domain/advice/steps.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { describeRestoreSecrets } from '../../program/deploy/cluster-secrets.ts';
import type { Engine } from '../../program/engine.ts';
import { type BackupRequest, backUpEtcd, describeBackup } from '../../program/recovery/back-up.ts';
import { selectAdvise } from '../../state/advice.ts';
import { exitCodes } from '../../text/errors.ts';
import { etcdView } from '../../views/etcd.ts';
import { type CommandOutput, printWarning } from '../shared/print.ts';

export type EtcdSnapshotRequest = BackupRequest;

/** Saves a snapshot for `talos-tui etcd snapshot`, and reports it as one line of JSON or as text. */
export async function runEtcdSnapshot(
  engine: Engine,
  setup: ClusterSetup,
  request: EtcdSnapshotRequest,
  isJson: boolean,
): Promise<CommandOutput> {
  const cluster = engine.store.getState();
  const isUnread =
    etcdView.exitCode({ cluster, viewState: null, nodes: [], now: Date.now() }) === exitCodes.nothingRead;
  if (process.stderr.isTTY) printWarning('saving an etcd snapshot');
  const saved = await backUpEtcd(engine, setup, request, printWarning);
  if (!('snapshot' in saved)) {
    if (saved.nodeError !== undefined) {
      printWarning('nothing was saved: no control plane sent a snapshot');
      printWarning(
        `→ try again, or look for the cause: ${selectAdvise(engine.store.getState())(lookWithTalosTui('doctor'))}`,
      );
    }
    return { text: '', exitCode: isUnread ? exitCodes.nothingRead : exitCodes.notHealthy };
  }
  const { node, snapshot, info, decrypted, deleted, earlier, unproven, secrets } = saved;
  if (isJson && secrets?.isOfCluster === false) printWarning(describeRestoreSecrets(secrets));
  if (!isJson) return { text: `${describeBackup(saved).join('\n')}\n`, exitCode: exitCodes.healthy };
  const { certificateNotAfter } = setup.settings;
  const report = {
    schema: 1,
    snapshot: { node, ...snapshot, etcd: info, decrypted, deleted, earlier, unproven },
    secrets,
    certificateNotAfter: certificateNotAfter === null ? null : new Date(certificateNotAfter).toISOString(),
  };
  // The JSON stays on one line to suit the log of a scheduled job.
  return { text: `${JSON.stringify(report)}\n`, exitCode: exitCodes.healthy };
}
