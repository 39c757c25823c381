import { talosChecks } from '../../domain/health/talos-checks.ts';
import type { HealthCheck } from '../../domain/health/types.ts';
import type { ClusterState } from '../cluster.ts';
import { memoizeSteady, selectEtcd, selectNodes } from '../selectors.ts';

/** The cluster's health as Talos reports it, from the current data. */
export const selectTalosChecks: (state: ClusterState) => readonly HealthCheck[] = memoizeSteady((state) =>
  talosChecks({
    now: state.clock,
    nodes: selectNodes(state.nodes),
    etcd: selectEtcd(state),
    trouble: state.trouble,
    certificateNotAfter: state.certificateNotAfter,
  }),
);
