import type { Application, AppPod, AppRecord } from '../../apps/types.ts';
import { formatNameList } from '../../base/count-text.ts';
import { getLastList, type Loaded } from '../../base/loaded.ts';
import type { KubernetesMachine } from '../../cluster/inventory/kubernetes-nodes.ts';
import { getAppName, isOfKind } from '../../kubernetes/workload.ts';
import type { PodWarning } from '../../tabs/pods.ts';
import { completeFindings, type DoctorFinding, type FindingDraft, getEarliestTime } from '../finding.ts';
import { isInService, listSchedulerReasons } from '../kubernetes/taints.ts';

// Pods that can never run in this cluster, and that their application does without. They are notices.

interface SurplusSources {
  readonly machines: Loaded<readonly KubernetesMachine[]>;
  readonly apps?: AppRecord | null;
}

/** The scheduler's reasons for a node that has a replica already. */
const keptApartPattern = /anti-affinity rules|topology spread constraints|didn't have free ports/;
/** Its reasons for a node that is not meant for the pod. */
const otherNodePattern = /untolerated taint|Pod's node affinity/;

const listPendingReasons = ({ warnings }: AppPod): readonly string[] =>
  listSchedulerReasons(warnings.find(({ held }) => held?.state === 'Pending')?.message ?? '');

function isKeptApart(pod: AppPod): boolean {
  const reasons = listPendingReasons(pod).filter((one) => !otherNodePattern.test(one));
  return reasons.length > 0 && reasons.every((one) => keptApartPattern.test(one));
}

/** While a node is away, its return is the cure. With more pods than are wanted, a rollout is stuck. */
function listSurplusReplicas(app: Application, machines: readonly KubernetesMachine[]): readonly AppPod[] {
  if (app.state !== 'short' || app.pods.length > app.wanted) return [];
  return machines.length > 0 && machines.every(isInService) ? app.pods.filter(isKeptApart) : [];
}

const isDaemonSet = ({ key }: Application): boolean => isOfKind(key, 'DaemonSet');

function listSurplusPods(app: Application, machines: readonly KubernetesMachine[]): readonly AppPod[] {
  if (!isDaemonSet(app)) return listSurplusReplicas(app, machines);
  return app.pods.filter(
    ({ node, problem }) => problem !== null && machines.some(({ name, isVirtual }) => isVirtual && name === node),
  );
}

/** Leaves out what Kubernetes says about surplus pods. */
export function withoutSurplusPods(warnings: readonly PodWarning[], sources: SurplusSources): readonly PodWarning[] {
  const machines = getLastList(sources.machines);
  const apps = [...(sources.apps?.values() ?? [])];
  const surplus = new Set(apps.flatMap((app) => listSurplusPods(app, machines)).map(({ id }) => id));
  return warnings.filter(({ namespace, object }) => !surplus.has(object.replace('Pod', namespace)));
}

const common = { name: 'application', severity: 'notice', isAlone: true } as const;

const buildReplicaNotice = ({ key, ready, wanted, since, pods }: Application): FindingDraft => ({
  ...common,
  key: `surplus-replicas:${key}`,
  text: `${getAppName(key)} runs ${ready} of ${wanted} replicas: they must keep apart, and no node is left`,
  next: `Lower its replicas to ${ready}, or add a node.`,
  since,
  evidence: [{ label: 'scheduler', text: [...new Set(pods.flatMap(listPendingReasons))].join(', ') }],
});

function buildVirtualNodeNotice(apps: readonly Application[], machines: readonly KubernetesMachine[]): FindingDraft {
  const nodes = [...new Set(apps.flatMap((app) => listSurplusPods(app, machines)).map(({ node }) => node))];
  const names = formatNameList(apps.map(({ key }) => getAppName(key)));
  return {
    ...common,
    key: 'surplus-daemons',
    text: `the virtual ${nodes.length === 1 ? 'Node' : 'Nodes'} ${formatNameList(nodes)} cannot run the pods of ${names}`,
    next: 'Give each DaemonSet a node affinity that excludes virtual Nodes, or ignore this.',
    since: getEarliestTime(apps.map(({ since }) => since)),
  };
}

/** Returns notices for the applications that lack only surplus pods, and the applications that really fail. */
export function splitOffSurplus(
  troubled: readonly Application[],
  sources: SurplusSources,
): { readonly notices: readonly DoctorFinding[]; readonly failing: readonly Application[] } {
  const machines = getLastList(sources.machines);
  function lacksOnlySurplus(app: Application): boolean {
    const count = listSurplusPods(app, machines).length;
    return app.state === 'short' && app.ready + count >= Math.max(app.wanted, app.pods.length);
  }
  const calm = troubled.filter(lacksOnlySurplus);
  const daemonSets = calm.filter(isDaemonSet);
  return {
    notices: completeFindings([
      calm.filter((app) => !isDaemonSet(app)).map(buildReplicaNotice),
      daemonSets.length > 0 && buildVirtualNodeNotice(daemonSets, machines),
    ]),
    failing: troubled.filter((app) => !calm.includes(app)),
  };
}
