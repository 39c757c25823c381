import { isDaemonSetApp, listPendingReasons, listSurplusPods } from '../../apps/surplus.ts';
import type { Application } from '../../apps/types.ts';
import { formatNameList } from '../../base/count-text.ts';
import { withDetails } from '../../base/sentence.ts';
import type { KubernetesMachine } from '../../cluster/inventory/kubernetes-nodes.ts';
import { getAppName } from '../../kubernetes/workload.ts';
import { completeFindings, type DoctorFinding, type FindingDraft, getEarliestTime } from '../finding.ts';

const common = { name: 'application', severity: 'notice' } as const;

const buildReplicaNotice = ({ key, ready, wanted, since, pods }: Application): FindingDraft => ({
  ...common,
  key: `surplus-replicas:${key}`,
  text: withDetails(
    `${getAppName(key)} runs ${ready} of ${wanted} replicas`,
    'they must keep apart, and no node is left',
  ),
  next: `Lower the application’s replicas to ${ready}, or add a node.`,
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

/** @param apps - those that lack only surplus pods */
export function listSurplusNotices(
  apps: readonly Application[],
  machines: readonly KubernetesMachine[],
): readonly DoctorFinding[] {
  const daemonSets = apps.filter(isDaemonSetApp);
  return completeFindings([
    apps.filter((app) => !isDaemonSetApp(app)).map(buildReplicaNotice),
    daemonSets.length > 0 && buildVirtualNodeNotice(daemonSets, machines),
  ]);
}
