import { getLastValue } from '../../domain/base/loaded.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { RecoveryResult, RecoveryTask, RecoveryUi } from '../../domain/recovery/guide.ts';
import { explainUntestedTalos } from '../../domain/recovery/untested-talos.ts';
import { untestedTalosKey } from '../../domain/talos/tested-minor.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { isClusterFullyRead, waitUntilFullyRead } from '../../state/fully-read.ts';
import { describeUnfinishedRun } from '../../state/run/find-run.ts';
import type { ActionsSource } from '../../ui/core/data-sources.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import { type Engine, waitForAllNodesRead } from '../engine.ts';
import { findClusterId } from '../run/unfinished-run.ts';
import { clusterReadTimeoutMs } from '../whole-cluster.ts';

/** Restores and replacements use this context, whether they run as a CLI command or on the screen. */
export interface RecoveryContext {
  readonly engine: Engine;
  readonly setup: ClusterSetup;
  readonly guide: RecoveryUi;
  readonly actions: ActionsSource;
  /** These warn of what an unfinished talos-tui run may still do to the nodes. */
  readonly warnings: readonly string[];
  /** This message says what remains if the recovery stops early, and how to continue. */
  readonly left: string;
  /** The keys that the user gave with `--override`. */
  readonly overrides?: readonly string[];
}

export const acceptsUntestedTalos = ({ overrides = [] }: Pick<RecoveryContext, 'overrides'>): boolean =>
  overrides.includes(untestedTalosKey);

/** The screen has no `--override`, so the user types the key there. Resolves with false in a shell. */
export async function askToAcceptUntestedTalos(guide: RecoveryUi, nodes: readonly NodeRecord[]): Promise<boolean> {
  if (guide.place !== 'screen') return false;
  await guide.notify('warning', explainUntestedTalos(nodes, 'screen'));
  await guide.confirm(untestedTalosKey, 'continue anyway');
  return true;
}

export const createStoppedResult = (...lines: readonly string[]): RecoveryResult => ({ kind: 'stopped', lines });

/** A restore waits only for the cluster name, because neither etcd nor Kubernetes responds without quorum. */
export const isReadyForRestore = (state: ClusterState): boolean =>
  isClusterFullyRead(state) || state.clusterName.status === 'ok';

/** Waits until enough of the cluster is known, and returns the warnings to show with every change. */
export async function prepareRecovery(
  engine: Engine,
  setup: ClusterSetup,
  task: Exclude<RecoveryTask, 'backup'>,
): Promise<readonly string[]> {
  if (task === 'restore') await waitUntilFullyRead(engine.store, clusterReadTimeoutMs, isReadyForRestore);
  else await waitForAllNodesRead(engine, clusterReadTimeoutMs);
  const { clusterName, context } = engine.store.getState();
  const run = describeUnfinishedRun(
    setup.stateFolder,
    getLastValue(clusterName) ?? context,
    await findClusterId(engine),
  );
  return run === null ? [] : [run];
}
