import { listed } from '../words.ts';
import type { NodeFinding } from './finding.ts';
import { countOccurrences, type KernelMessage, ofLastMinutes, oncePerLog, quoteKernel } from './kernel-log.ts';
import type { DiagnosedNode } from './patient.ts';

interface MemoryKill extends KernelMessage {
  readonly process: string;
  /** This says whose memory limit was reached. */
  readonly limit: 'machine' | 'service' | 'pod';
}

const killed = /^(Memory cgroup )?[Oo]ut of memory.*: Killed process \d+ \((.+?)\)/;

export const isMemoryKill = ({ text }: KernelMessage): boolean => killed.test(text);

/** The kernel cuts the name of a process to 15 characters. */
const ofTalos = /^(?:apid|trustd|machined|dashboard|udevd|containerd|kubelet|etcd)$/;
const ofCluster = /^(?:kube-|cilium-|calico-|flanneld|coredns)/;

const parseMemoryKills = oncePerLog((messages: readonly KernelMessage[]): readonly MemoryKill[] => {
  const kills: MemoryKill[] = [];
  /** The summary line before a kill names the cgroup that reached its limit. */
  let group: string | undefined;
  for (const message of messages) {
    if (message.text.startsWith('oom-kill:')) group = /oom_memcg=([^,]+)/.exec(message.text)?.[1];
    const [, inGroup, process] = killed.exec(message.text) ?? [];
    if (process === undefined) continue;
    const isService = group === undefined ? ofTalos.test(process) : !group.startsWith('/kubepods');
    // All pods together are limited to what the machine can spare.
    const limit = !inGroup || group === '/kubepods' ? 'machine' : isService ? 'service' : 'pod';
    kills.push({ ...message, process, limit });
  }
  return kills;
});

const formatProcessNames = (kills: readonly MemoryKill[]): string =>
  listed([...new Set(kills.map(({ process }) => process).toReversed())]);

const wording = {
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

const ofApplication = { name: 'application', gravity: 'warning', isAlone: true } as const;

/** A pod that hit its own limit only once or twice is not a cluster problem, and is not reported. */
export function kernelMemoryFindings(
  messages: readonly KernelMessage[],
  diagnosed: DiagnosedNode,
): readonly NodeFinding[] {
  const recent = ofLastMinutes(parseMemoryKills(messages), 6 * 60, diagnosed);
  const groups = Map.groupBy(recent, ({ limit, process }) => (limit === 'pod' ? `pod:${process}` : limit));
  return [...groups].flatMap(([key, kills]): readonly NodeFinding[] => {
    const { limit = 'pod', process = '' } = kills[0] ?? {};
    const isNeeded = limit !== 'pod' || ofCluster.test(process);
    const lately = ofLastMinutes(kills, 30, diagnosed);
    const isCurrent = lately.length > 0;
    if (limit !== 'machine' && countOccurrences(lately) < (isNeeded ? 1 : 3)) return [];
    const { text, next } = wording[limit];
    const grave = isNeeded ? ({ name: 'out-of-memory', gravity: 'bad' } as const) : ofApplication;
    return [
      {
        ...grave,
        ...(!isCurrent && { gravity: 'notice', isAlone: true }),
        key: `out-of-memory:${key}`,
        text: text(formatProcessNames(kills)),
        next,
        ...quoteKernel(kills, diagnosed),
      },
    ];
  });
}
