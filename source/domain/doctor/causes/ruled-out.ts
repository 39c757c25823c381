import { formatNameList } from '../../base/count-text.ts';
import { isProblemFinding } from '../../cluster/status/finding-kinds.ts';
import type { CheckArea, DoctorCheck, DoctorFinding } from '../finding.ts';
import { checkAreas } from '../finding.ts';
import { type PodReach, podNetworkCheckName } from '../jobs/pod-network.ts';

/** What the doctor can say about a problem whose cause it has not found. */
export interface RuledOut {
  /** E.g. "the network, disks and services of intel". */
  readonly fine: readonly string[];
  readonly notChecked: readonly string[];
}

/** The doctor never sees these. */
const blindSpots = {
  appLogs: 'the logs of applications',
  outside: 'traffic into and out of the cluster',
} as const;

/** What "nothing is wrong" does not cover. */
export const listUnchecked = (checks: readonly DoctorCheck[]): readonly string[] => [
  ...Object.values(blindSpots),
  ...checks
    .filter(({ name, state }) => name === podNetworkCheckName && state === 'not read')
    .map(({ summary }) => `the pod network (${summary})`),
];

function assessArea(area: CheckArea, checks: readonly DoctorCheck[]): 'fine' | 'unread' | 'faulty' {
  const own = checks.filter((check) => check.area === area);
  if (own.some(({ findings }) => findings.some(isProblemFinding))) return 'faulty';
  return own.length > 0 && own.every(({ state }) => state === 'read') ? 'fine' : 'unread';
}

/** @param checks - those of one node */
const formatAreas = (state: 'fine' | 'unread', checks: readonly DoctorCheck[]): string =>
  new Intl.ListFormat('en-GB').format(checkAreas.filter((area) => assessArea(area, checks) === state));

export interface CheckResults {
  readonly checks: readonly DoctorCheck[];
  /** The key is the node's address. */
  readonly podReach: ReadonlyMap<string, PodReach>;
}

/** @param hosts - the names of the nodes on which the problem shows, by address; all nodes if it has none */
export function listRuledOut(
  finding: DoctorFinding,
  hosts: ReadonlyMap<string, string>,
  { checks, podReach }: CheckResults,
): RuledOut {
  const checksByNode = Map.groupBy(checks, ({ node }) => node);
  const describe = (state: 'fine' | 'unread'): readonly string[] => {
    const hostsByAreas = Map.groupBy(hosts, ([address]) => formatAreas(state, checksByNode.get(address) ?? []));
    return [...hostsByAreas].flatMap(([areas, own]) =>
      areas === '' ? [] : `the ${areas} of ${formatNameList(own.map(([, name]) => name))}`,
    );
  };
  if (!finding.pods) return { fine: describe('fine'), notChecked: describe('unread') };
  const describeReach = (reach: PodReach): readonly string[] => {
    const names = [...hosts].flatMap(([address, name]) => (podReach.get(address) === reach ? name : []));
    return names.length > 0 ? [`traffic from other nodes to pods on ${formatNameList(names)}`] : [];
  };
  return {
    fine: [...describe('fine'), ...describeReach('reachable')],
    notChecked: [
      'the application’s own log',
      blindSpots.outside,
      ...describe('unread'),
      ...describeReach('not tested'),
    ],
  };
}
