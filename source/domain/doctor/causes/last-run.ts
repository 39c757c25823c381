import type { Application } from '../../apps/types.ts';
import { getLastValue } from '../../base/loaded.ts';
import { getBootMarker, isUnresponsive, type NodeRecord, nodeName } from '../../cluster/nodes/node.ts';
import { type DiagnosedNode, hasJustBooted } from '../diagnosed-node.ts';
import { type DoctorFinding, withRemedy } from '../finding.ts';
import { getAppFindingKey } from '../pods/app-findings.ts';

/** What the latest run knows, and the cluster does not show. */
export interface LastRun {
  /** The nodes on which it has stopped. `bootMarker` is that of their last boot that it knew of. */
  readonly givenUp: readonly { readonly address: string; readonly bootMarker: string | null }[];
  /** The workloads that it has forecast to be down until the node with this address is back. */
  readonly announced: readonly {
    readonly workload: string;
    readonly address: string;
    readonly reason: string | null;
  }[];
}

/** After another boot, the node deserves its time to start again. */
export function isGivenUp(node: NodeRecord, lastRun: LastRun | undefined): boolean {
  const own = lastRun?.givenUp.find(({ address }) => address === node.address);
  return own !== undefined && [null, own.bootMarker].includes(getBootMarker(node));
}

function isAway(diagnosed: DiagnosedNode): boolean {
  const { node } = diagnosed;
  const status = getLastValue(node.facts.kubernetes);
  return isUnresponsive(node) || !status?.ready || status.cordoned === true || hasJustBooted(diagnosed);
}

interface AnnouncedCluster {
  readonly diagnosedNodes: readonly DiagnosedNode[];
  readonly problemApps?: readonly Application[];
  readonly lastRun?: LastRun | undefined;
}

/** An outage that the run has forecast has a known cause, for as long as its node is away. */
export function withAnnouncedOutages(
  findings: readonly DoctorFinding[],
  { diagnosedNodes, problemApps = [], lastRun }: AnnouncedCluster,
): readonly DoctorFinding[] {
  return findings.map((finding) => {
    const app =
      finding.name === 'application' &&
      problemApps.find(
        (troubled) =>
          finding.key === getAppFindingKey(troubled) ||
          (finding.pods?.length && finding.pods.every((id) => troubled.pods.some((pod) => pod.id === id))),
      );
    const announced = app && lastRun?.announced.find(({ workload }) => workload === app.key);
    const host = announced && diagnosedNodes.find(({ node }) => node.address === announced.address);
    if (!announced || !host || !isAway(host)) return finding;
    const why = announced.reason === null ? '' : ` (${announced.reason})`;
    const next = `As the run has announced, the app is down until ${nodeName(host.node)} is back${why}.`;
    return { ...withRemedy(finding, { next }), concerns: [announced.address] };
  });
}
