import type { ClusterState } from '../../state/cluster.ts';
import type { DoctorOptions } from '../../state/doctor/doctor.ts';
import { readSingleRound, withSingleRound } from '../../state/doctor/single-round.ts';
import { outwaitHealthTimeouts } from '../../state/health/outwait-timeouts.ts';
import { AppError } from '../../text/errors.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import { openDoctor } from '../doctor/doctor.ts';
import type { Engine } from '../engine.ts';
import { withChangeHistory } from '../history.ts';
import { markMaintenanceModeOnce } from '../maintenance-mode.ts';
import { readUnfinishedRun } from '../run/watch-unfinished-run.ts';

/** Each further request to a Kubernetes API that has just failed would wait for a timeout of its own. */
function skipFailedKubernetes({ kubernetesNodes }: ClusterState): Partial<DoctorOptions> {
  if (!('error' in kubernetesNodes)) return {};
  const { kind, message, hint } = kubernetesNodes.error;
  return { readWarnings: () => Promise.reject(new AppError(kind, message, hint)) };
}

/** Once the nodes have been read, adds all else that a live view would know, for `health`, `--once` and `--json`. */
export async function takeSnapshot(
  engine: Engine,
  setup: ClusterSetup,
  more: Partial<DoctorOptions> = {},
): Promise<ClusterState> {
  const { store } = engine;
  store.setState({ isReport: true });
  const doctor = openDoctor(engine, setup, undefined, {
    comparesPeers: false,
    ...skipFailedKubernetes(store.getState()),
    ...more,
  });
  await Promise.all([
    readSingleRound(store, doctor),
    readUnfinishedRun(engine, setup.stateFolder),
    markMaintenanceModeOnce(engine, setup),
  ]);
  await outwaitHealthTimeouts(engine);
  const read = { ...doctor.store.getState(), ownLoadSince: performance.timeOrigin };
  return withSingleRound(withChangeHistory(setup, store.getState()), read);
}
