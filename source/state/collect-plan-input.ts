import type { Advise } from '../domain/advice/steps.ts';
import { listAllProblemApps } from '../domain/apps/summary.ts';
import { getLastList, getLastValue } from '../domain/base/loaded.ts';
import { keepLastByKey } from '../domain/base/order.ts';
import { getFindingId } from '../domain/doctor/finding.ts';
import { listLastingFindings } from '../domain/preflight/dated-findings.ts';
import { type PlanInput, type UpgradeChoices, withNewNodesLeftOut } from '../domain/preflight/plan.ts';
import type { PlanSurvey } from '../domain/preflight/survey.ts';
import { withoutOwnCordons } from '../domain/run/preflight/cordons.ts';
import type { ReleaseTable } from '../domain/talos/releases.ts';
import type { ClusterState } from './cluster.ts';
import { selectFindings } from './findings.ts';
import { markHangingAsFailed } from './hanging-nodes.ts';
import { selectEtcd, selectNodes } from './selectors.ts';

/** Collects everything that a plan is derived from. `now` is in ms since the epoch. */
export function collectPlanInput(
  state: ClusterState,
  survey: PlanSurvey,
  choices: UpgradeChoices,
  releases: ReleaseTable,
  now: number,
  advise: Advise,
): PlanInput {
  const cluster = markHangingAsFailed(state, now);
  return withoutOwnCordons({
    now,
    clusterName: getLastValue(cluster.clusterName) ?? cluster.context,
    nodes: selectNodes(cluster.nodes),
    etcd: selectEtcd(cluster),
    endpoints: cluster.endpoints,
    endpoint: cluster.endpoint,
    isForwarded: cluster.isForwarded,
    remoteHost: cluster.isForwarded ? undefined : cluster.jump?.destination,
    hasProxyUrl: cluster.route?.kind === 'proxy' && cluster.route.setIn === 'talosconfig',
    memberAddresses: getLastList(cluster.members).map(({ addresses }) => addresses),
    roles: cluster.roles,
    certificateNotAfter: cluster.certificateNotAfter,
    readOnly: cluster.readOnly,
    production: cluster.production,
    accessFailure: cluster.accessFailure,
    problems: keepLastByKey(
      [...listLastingFindings(survey.diagnosed ?? [], state.nodes.byId, now), ...selectFindings(state)],
      getFindingId,
    ),
    blamedApps: listAllProblemApps(cluster).filter(({ blame }) => blame?.isProven),
    advise,
    survey,
    releases,
    choices: choices.chosenAmong ? withNewNodesLeftOut(choices, cluster.nodes.ids) : choices,
  });
}
