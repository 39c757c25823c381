import { formatNameList } from '../../base/count-text.ts';
import { isProblemFinding } from '../../cluster/status/finding-kinds.ts';
import type { DoctorCheck, DoctorFinding } from '../finding.ts';
import { type PodReach, podNetworkCheckName } from '../jobs/pod-network.ts';

/** What the doctor can say about a problem whose cause it has not found. */
export interface RuledOut {
  /** E.g. "the network, disks and services of intel". */
  readonly fine: readonly string[];
  readonly notChecked: readonly string[];
}

/** The parts of a node, with the commands of their checks. */
const commandsByPart: Readonly<Record<string, readonly string[]>> = {
  network: ['get links', 'get dnsupstreams'],
  disks: ['mounts', 'get volumestatus'],
  memory: ['memory', 'get oomactions'],
  services: ['service', 'get machinestatus'],
  'kernel log': ['dmesg'],
};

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

function assessPart(commands: readonly string[], checks: readonly DoctorCheck[]): 'fine' | 'unread' | 'faulty' {
  const own = checks.filter(({ command }) => commands.includes(command));
  if (own.some(({ findings }) => findings.some(isProblemFinding))) return 'faulty';
  const isRead =
    commands.every((command) => own.some((one) => one.command === command)) &&
    own.every(({ state }) => state === 'read');
  return isRead ? 'fine' : 'unread';
}

/** @param checks - those of one node */
const formatParts = (state: 'fine' | 'unread', checks: readonly DoctorCheck[]): string =>
  new Intl.ListFormat('en-GB').format(
    Object.entries(commandsByPart).flatMap(([name, commands]) => (assessPart(commands, checks) === state ? name : [])),
  );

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
    const hostsByParts = Map.groupBy(hosts, ([address]) => formatParts(state, checksByNode.get(address) ?? []));
    return [...hostsByParts].flatMap(([parts, own]) =>
      parts === '' ? [] : `the ${parts} of ${formatNameList(own.map(([, name]) => name))}`,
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
