import { formatNameList } from '../count-text.ts';
import type { DiagnosedNode } from './diagnosed-node.ts';
import type { Findings } from './finding.ts';
import { countOccurrences, filterLastMinutes, type KernelMessage, kernelEvidence, memoizeByLog } from './kernel-log.ts';

interface MemoryKill extends KernelMessage {
  readonly process: string;
  /** This says whose memory limit was reached. */
  readonly limit: 'machine' | 'service' | 'pod';
}

const oomKillPattern = /^(Memory cgroup )?[Oo]ut of memory.*: Killed process \d+ \((.+?)\)/;

export const isMemoryKill = ({ text }: KernelMessage): boolean => oomKillPattern.test(text);

/** The kernel cuts the name of a process to 15 characters. */
const talosProcessPattern = /^(?:apid|trustd|machined|dashboard|udevd|containerd|kubelet|etcd)$/;
const clusterProcessPattern = /^(?:kube-|cilium-|calico-|flanneld|coredns)/;

const parseMemoryKills = memoizeByLog((messages: readonly KernelMessage[]): readonly MemoryKill[] => {
  const kills: MemoryKill[] = [];
  /** The summary line before a kill names the cgroup that reached its limit. */
  let group: string | undefined;
  for (const message of messages) {
    if (message.text.startsWith('oom-kill:')) group = /oom_memcg=([^,]+)/.exec(message.text)?.[1];
    const [, inGroup, process] = oomKillPattern.exec(message.text) ?? [];
    if (process === undefined) continue;
    const isService = group === undefined ? talosProcessPattern.test(process) : !group.startsWith('/kubepods');
    // The limit of /kubepods is all the memory that the machine can spare, so it counts as the machine's limit.
    const limit = !inGroup || group === '/kubepods' ? 'machine' : isService ? 'service' : 'pod';
    kills.push({ ...message, process, limit });
  }
  return kills;
});

const formatProcessNames = (kills: readonly MemoryKill[]): string =>
  formatNameList([...new Set(kills.map(({ process }) => process).toReversed())]);

const textsByLimit = {
  machine: {
    text: (names: string) => `ran out of memory: the kernel killed ${names}`,
    next: 'Find what uses the memory, and set memory limits for those pods. If that is not enough, add memory.',
  },
  service: {
    text: (names: string) => `the kernel killed ${names}: a Talos service reached its memory limit`,
    next: 'Check what sends the service so much work. A newer Talos release may have a higher limit or a fix.',
  },
  pod: {
    text: (names: string) => `the kernel killed ${names}: its pod reached its memory limit`,
    next: 'Raise the memory limit of that pod, or find out why it needs more. The node itself did not run out.',
  },
};

const applicationFindingFields = { name: 'application', severity: 'warning', isAlone: true } as const;

/** A pod that hit its own limit only once or twice is not a cluster problem, and is not reported. */
export function findKernelOomKills(messages: readonly KernelMessage[], diagnosed: DiagnosedNode): Findings {
  const recent = filterLastMinutes(parseMemoryKills(messages), 6 * 60, diagnosed);
  const groups = Map.groupBy(recent, ({ limit, process }) => (limit === 'pod' ? `pod:${process}` : limit));
  return [...groups].map(([key, kills]): Findings => {
    const { limit = 'pod', process = '' } = kills[0] ?? {};
    const isEssential = limit !== 'pod' || clusterProcessPattern.test(process);
    const lately = filterLastMinutes(kills, 30, diagnosed);
    const isCurrent = lately.length > 0;
    if (limit !== 'machine' && countOccurrences(lately) < (isEssential ? 1 : 3)) return [];
    const { text, next } = textsByLimit[limit];
    const classification = isEssential
      ? ({ name: 'out-of-memory', severity: 'bad' } as const)
      : applicationFindingFields;
    return {
      ...classification,
      ...(!isCurrent && { severity: 'notice', isAlone: true }),
      key: `out-of-memory:${key}`,
      text: text(formatProcessNames(kills)),
      next,
      ...kernelEvidence(kills, diagnosed),
    };
  });
}
