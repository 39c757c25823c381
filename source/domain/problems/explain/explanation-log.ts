import type { AppPod } from '../../apps/types.ts';
import { findingRulesByName } from '../../cluster/status/finding-kinds.ts';
import { type DoctorFinding, getMainNode } from '../../doctor/finding.ts';
import { splitPodId } from '../../doctor/pods/app-facts.ts';
import {
  createContainerLogSource,
  createKernelLogSource,
  createServiceLogSource,
  hasContainerHash,
  isSafeLogName,
  type LogSource,
} from '../../logs/source.ts';

/** The log that shows why a problem has happened. */
export interface ExplanationLog {
  readonly source: LogSource;
  /** The process has exited, so the reason is near the end. */
  readonly hasExited: boolean;
  /** These texts may quote the deciding line. */
  readonly quotes: readonly string[];
  /** Replaces the usual title, which would be mostly a container's ID. */
  readonly title?: string;
}

/** A shorter message is part of many quotes, and the words of a shorter quote are in many messages. */
const minLengths = { message: 12, quote: 40 };

const toWords = (text: string): readonly string[] => text.toLowerCase().match(/[\p{L}\d]+/gu) ?? [];

/** A service's status has the error of its log line, but without that line's prefix. */
export function isQuoteOf(quote: string, message: string): boolean {
  if (message.length < minLengths.message) return false;
  if (quote.includes(message)) return true;
  return quote.length >= minLengths.quote && new Set(toWords(quote)).isSubsetOf(new Set(toWords(message)));
}

function findLogName({ name, opens, source }: DoctorFinding): string | null {
  if (opens && 'log' in opens) return opens.log;
  return source?.reading === 'kernelLog' ? 'kernel' : (findingRulesByName[name].log ?? null);
}

export function findFindingLog(finding: DoctorFinding): ExplanationLog | null {
  const address = getMainNode(finding);
  if (!address) return null;
  const quotes = [finding.text, ...(finding.evidence ?? []).map(({ text }) => text)];
  const container = finding.evidenceLogs?.find(({ kind }) => kind === 'container');
  if (container) {
    const hasExited = container.hasExited === true && !container.wasKilled;
    // A container's ID is NAMESPACE/POD:NAME:HASH.
    const title = `${container.name.split(':')[1] ?? container.name} · ${hasExited ? 'before its last crash' : 'at the error'}`;
    return { source: createContainerLogSource(address, container.name), hasExited, quotes, title };
  }
  const name = findLogName(finding);
  if (name === null) return null;
  // Before Talos 1.12, only dmesg has the kernel's log.
  const source = name === 'kernel' ? createKernelLogSource(address) : createServiceLogSource(address, name);
  return { source, hasExited: false, quotes };
}

/** A container that has never started has no log. Talos finds one that has ended only by its hash. */
export function findPodLog(pod: AppPod, host: string): ExplanationLog | null {
  const { name } = splitPodId(pod);
  const crashed = `${pod.id}:${pod.crash?.container}`;
  if (pod.crash && hasContainerHash(crashed) && isSafeLogName(crashed)) {
    const title = `${name} · ${pod.phase === 'Failed' ? 'its last lines' : 'before its last crash'}`;
    return { source: createContainerLogSource(host, crashed), hasExited: true, quotes: [], title };
  }
  const running = `${pod.id}:${pod.failing?.name}`;
  if (!pod.failing?.isRunning || !isSafeLogName(running)) return null;
  return { source: createContainerLogSource(host, running), hasExited: false, quotes: [] };
}
