import { getKubernetesName } from '../kubernetes-nodes.ts';
import { getLastValue } from '../loaded.ts';
import { isContainerNode } from '../node.ts';
import type { PodWarning } from '../tabs/pods.ts';
import type { DiagnosedNode } from './diagnosed-node.ts';
import { cleanMessage, formatWholeLogLine, parseEvidenceLine } from './evidence-line.ts';
import type { DoctorFinding } from './finding.ts';
import { memoizeByLog } from './kernel-log.ts';
import { joinMultilineValues } from './log-errors.ts';
import { coreServices, isPastStartup, listRunningComponents } from './log-storm.ts';
import { formatTalosMessage, listTalosMessages } from './talos-log.ts';

export interface JobLine {
  /** The time by our clock. */
  readonly at: number;
  readonly text: string;
}

/** What one replica of a component has logged, or what Kubernetes reports about one object. */
export interface JobLog extends Pick<DoctorFinding, 'node' | 'opens' | 'command'> {
  /** This is "Talos", "event", or the name of a service or workload. */
  readonly component: string;
  readonly lines: readonly JobLine[];
}

/** Lines of every level count, as CoreDNS and client-go log some failures as information. */
const parseLines = memoizeByLog((lines: readonly string[]): readonly JobLine[] =>
  joinMultilineValues(lines).flatMap((text) => {
    const line = parseEvidenceLine(text, 0);
    return line.time === null ? [] : { at: line.time, text: formatWholeLogLine(line) };
  }),
);

/** A kernel log can be very long, and only its end shows what goes on now. */
const maxTalosLines = 300;

function listNodeLogs(diagnosed: DiagnosedNode): readonly JobLog[] {
  const { node, getDetail } = diagnosed;
  const talos: JobLog = {
    component: 'Talos',
    node: node.address,
    opens: { log: isContainerNode(node) ? 'controller-runtime' : 'kernel' },
    lines: listTalosMessages(diagnosed)
      .slice(-maxTalosLines)
      .map((one) => ({ at: one.at, text: formatTalosMessage(one) })),
  };
  const others = [...coreServices, ...listRunningComponents(diagnosed)].flatMap(({ id, part, name }): JobLog[] => {
    const log = getLastValue(getDetail(part, name));
    if (!log) return [];
    const lines = parseLines(log).map(({ at, text }) => ({ at: at - node.clockDifferenceMs, text }));
    const common = { component: id, node: node.address, lines };
    return part === 'serviceLog'
      ? [{ ...common, opens: { log: id }, command: `logs ${id}` }]
      : [{ ...common, opens: { tab: 'containers' }, command: `logs -k ${name}` }];
  });
  return [talos, ...others];
}

export const listJobLogs = (diagnosedNodes: readonly DiagnosedNode[]): readonly JobLog[] =>
  diagnosedNodes.filter(isPastStartup).flatMap(listNodeLogs);

const getObjectId = ({ namespace, object }: PodWarning): string => `${namespace} ${object}`;

/** Gives each warning two lines, for its first and last time. An event of a pod lasts as long as the pod is not ready. */
export function listEventLogs(
  warnings: readonly PodWarning[],
  diagnosedNodes: readonly DiagnosedNode[],
  now: number,
): readonly JobLog[] {
  const addresses = new Map(diagnosedNodes.map(({ node }) => [getKubernetesName(node), node.address]));
  const waiting = warnings.filter(({ lastAt, pod }) => lastAt == null && !pod?.isReady && !pod?.running);
  const statuses = new Map(waiting.map((one) => [getObjectId(one), one]));
  return warnings.flatMap((one): JobLog[] => {
    const status = statuses.get(getObjectId(one));
    if (!status && one.object.startsWith('Pod/')) return [];
    const text = cleanMessage(one.message);
    // The kubelet soon stops repeating why a pull fails, and then only reports its back-off.
    const lastAt = /Image/.test(status?.reason ?? '') && /image/.test(text) ? now : (one.lastAt ?? now);
    const lines = [one.at ?? lastAt, lastAt].map((at) => ({ at, text }));
    const node = addresses.get(status?.pod?.node ?? '') ?? null;
    return [{ component: 'event', node, opens: { tab: 'containers' }, command: 'kubectl get events -A', lines }];
  });
}
