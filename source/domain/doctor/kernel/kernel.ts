import { formatNameList } from '../../base/count-text.ts';
import { minuteMs } from '../../base/duration.ts';
import { getLastList } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import { isContainerNode } from '../../cluster/nodes/node.ts';
import { listSymptoms } from '../../cluster/status/health.ts';
import { shortenText } from '../../logs/shorten-text.ts';
import { hasStopped, minQuietMs } from '../causes/bystanders.ts';
import { declareNodeCheck } from '../declaration.ts';
import { asOfReading, type DiagnosedNode } from '../diagnosed-node.ts';
import type { DoctorFinding, FindingDraft, Findings } from '../finding.ts';
import { asLongerDetails } from '../finding-facts.ts';
import { isHarmlessMessage } from '../logs/harmless-messages.ts';
import { isGoingDown } from '../machine/machine.ts';
import { shouldReadKernelLog } from '../node-filters.ts';
import { isDiskMessage } from './disk-events.ts';
import { findFailedDrivers, hasFailedDriver } from './failed-drivers.ts';
import { findKernelDiskProblems } from './kernel-disks.ts';
import { type KernelErrorRule, kernelErrorRules } from './kernel-error-rules.ts';
import {
  countOccurrences,
  filterLastMinutes,
  getKernelMessageSignature,
  getLatestEpisode,
  type KernelMessage,
  kernelEvidence,
  listKernelMessagesBefore,
  maxErrorAgeMinutes,
  memoizeByLog,
  parseKernelMessages,
} from './kernel-log.ts';

interface MemoryKill extends KernelMessage {
  readonly process: string;
  readonly podUid: string | undefined;
  /** This says whose memory limit was reached. */
  readonly limit: 'machine' | 'service' | 'pod';
}

const oomKillPattern = /^(Memory cgroup )?[Oo]ut of memory.*: Killed process \d+ \((.+?)\)/;

const isMemoryKill = ({ text }: KernelMessage): boolean => oomKillPattern.test(text);

/** The kernel cuts the name of a process to 15 characters. */
const talosProcessPattern = /^(?:apid|trustd|machined|dashboard|udevd|containerd|kubelet|etcd)$/;
const clusterProcessPattern = /^(?:kube-|cilium-|calico-|flanneld|coredns)/;

const parseMemoryKills = memoizeByLog((messages: readonly KernelMessage[]): readonly MemoryKill[] => {
  const kills: MemoryKill[] = [];
  /** The summary line before a kill names the cgroup that reached its limit. */
  let group: string | undefined;
  let podUid: string | undefined;
  for (const message of messages) {
    if (message.text.startsWith('oom-kill:')) {
      group = /oom_memcg=([^,]+)/.exec(message.text)?.[1];
      podUid = /\/pod([\da-f-]{36})/.exec(group ?? '')?.[1];
    }
    const [, inGroup, process] = oomKillPattern.exec(message.text) ?? [];
    if (process === undefined) continue;
    const isService = group === undefined ? talosProcessPattern.test(process) : !group.startsWith('/kubepods');
    // The limit of /kubepods is all the memory that the machine can spare, so it counts as the machine's limit.
    const limit = !inGroup || group === '/kubepods' ? 'machine' : isService ? 'service' : 'pod';
    kills.push({ ...message, process, limit, podUid });
  }
  return kills;
});

const formatProcessNames = (kills: readonly MemoryKill[]): string =>
  formatNameList([...new Set(kills.map(({ process }) => process).toReversed())]);

const textsByLimit = {
  machine: {
    describe: (names: string) => withDetails('ran out of memory', `the kernel killed ${names}`),
    next: 'Find what uses the memory, and set memory limits for those pods. If that is not enough, add memory.',
  },
  service: {
    describe: (names: string) => withDetails(`the kernel killed ${names}`, 'a Talos service reached its memory limit'),
    next: 'Check what sends the service so much work. A newer Talos release may have a higher limit or a fix.',
  },
  pod: {
    describe: (names: string) => withDetails(`the kernel killed ${names}`, 'its pod reached its memory limit'),
    next: 'Raise the memory limit of the killed pod, or find out why it needs more. The node itself did not run out.',
  },
};

const markIfOver = (messages: readonly KernelMessage[], { node, now }: DiagnosedNode) =>
  hasStopped(
    messages.map(({ at }) => at),
    now + node.clockDifferenceMs,
  ) && ({ isOver: true } as const);

const describeKilledPods = (kills: readonly MemoryKill[], { node }: DiagnosedNode) => ({
  podUids: [...new Set(kills.flatMap(({ podUid }) => podUid ?? []))],
  lastAt: Number(kills.at(-1)?.at) - node.clockDifferenceMs,
});

const applicationFindingFields = { name: 'application', severity: 'warning' } as const;

/** A pod that hit its own limit only once or twice is not a cluster problem, and is not reported. */
function findKernelOomKills(messages: readonly KernelMessage[], diagnosed: DiagnosedNode): Findings {
  const recent = filterLastMinutes(parseMemoryKills(messages), 6 * 60, diagnosed);
  const groups = Map.groupBy(recent, ({ limit, process }) => (limit === 'pod' ? `pod:${process}` : limit));
  return [...groups].map(([key, kills]): Findings => {
    const { limit = 'pod', process = '' } = kills[0] ?? {};
    const isEssential = limit !== 'pod' || clusterProcessPattern.test(process);
    const lately = filterLastMinutes(kills, 30, diagnosed);
    const isCurrent = lately.length > 0;
    if (limit !== 'machine' && countOccurrences(lately) < (isEssential ? 1 : 3)) return [];
    const { describe, next } = textsByLimit[limit];
    const classification = isEssential
      ? ({ name: 'out-of-memory', severity: 'bad' } as const)
      : applicationFindingFields;
    return {
      ...classification,
      ...(!isCurrent && { severity: 'notice', isAlone: true }),
      ...markIfOver(kills, diagnosed),
      ...(!isEssential && { topic: { kind: 'kills', ...describeKilledPods(kills, diagnosed) } }),
      key: `out-of-memory:${key}`,
      text: describe(formatProcessNames(kills)),
      next,
      ...kernelEvidence(kills, diagnosed),
    };
  });
}

interface MatchedKernelMessage extends KernelMessage {
  readonly rule: KernelErrorRule;
  readonly subject: string;
}

const warning = 3;
const error = 4;
const critical = 5;

const isKernelNoise = ({ text }: KernelMessage): boolean => isHarmlessMessage('kernel', text);

/** Returns a test for whether a later message has taken one back. */
function createRecoveryTest(messages: readonly KernelMessage[]): (message: MatchedKernelMessage) => boolean {
  const findRecoveries = ({ recoveryPattern }: KernelErrorRule): ReadonlyMap<string, number> =>
    new Map(
      messages.flatMap(({ text, at }) => {
        const match = recoveryPattern?.exec(text);
        return match ? [[match[1] ?? '', at]] : [];
      }),
    );
  const byRule = new Map<KernelErrorRule, ReadonlyMap<string, number>>();
  return ({ rule, subject, at }) => {
    const recoveredAt = byRule.getOrInsertComputed(rule, () => findRecoveries(rule));
    return at <= (recoveredAt.get(subject) ?? -Infinity);
  };
}

const getMatchKey = ({ rule, subject }: MatchedKernelMessage): string => `${rule.key}:${subject}`;

/** Groups known messages by rule and subject, and unknown messages by signature. */
const classifyMessages = memoizeByLog((messages: readonly KernelMessage[]) => {
  const known: MatchedKernelMessage[] = [];
  const unknown: KernelMessage[] = [];
  for (const message of messages) {
    const rule = kernelErrorRules.find(({ pattern }) => pattern.test(message.text));
    if (rule) {
      const subject = rule.pattern.exec(message.text)?.slice(1).find(Boolean) ?? '';
      if (rule.atBoot || !message.isDuringBoot) known.push({ ...message, rule, subject });
    } else if (message.level >= warning && !message.isDuringBoot) {
      if (![isKernelNoise, isDiskMessage, isMemoryKill].some((is) => is(message))) unknown.push(message);
    }
  }
  const hasRecovered = createRecoveryTest(messages);
  const open = known.filter((message) => !hasRecovered(message));
  return {
    known: Map.groupBy(open, getMatchKey),
    unknown: Map.groupBy(unknown, getKernelMessageSignature),
  };
});

/** A machine that is going down stops its services on purpose. */
const hasSymptoms = ({ node }: DiagnosedNode): boolean => listSymptoms(node).length > 0 && !isGoingDown(node);

/** Whether it was frequent enough to be a problem, and has come back after a pause of less than an hour. */
function keepsComingBack(all: readonly KernelMessage[], rule: KernelErrorRule, diagnosed: DiagnosedNode): boolean {
  const { comesBack, problemTimes = 1, minutes = 30 } = rule;
  if (!comesBack || filterLastMinutes(all, maxErrorAgeMinutes, diagnosed).length === 0) return false;
  const pausesMs = all.map(({ at }, index) => at - (all[index - 1]?.at ?? -Infinity));
  const start = pausesMs.findLastIndex((pauseMs) => pauseMs > maxErrorAgeMinutes * minuteMs);
  if (!pausesMs.slice(start + 1).some((pauseMs) => pauseMs > minQuietMs)) return false;
  const series = all.slice(start);
  const listFrom = (from: number) => series.filter(({ at }) => at >= from && at - from <= minutes * minuteMs);
  return series.some(({ at }) => countOccurrences(listFrom(at)) >= problemTimes);
}

function getSeverity(explainsSymptoms: boolean, isProblem: boolean): DoctorFinding['severity'] {
  if (explainsSymptoms) return 'bad';
  return isProblem ? 'warning' : 'notice';
}

/** A lost device outweighs the other errors about it, however long ago it was lost. */
function describeLostDevice(
  key: string,
  loss: MatchedKernelMessage,
  all: readonly KernelMessage[],
  diagnosed: DiagnosedNode,
): Findings {
  const { name, isAlone, text, next } = loss.rule;
  return {
    name,
    key: `kernel:${key}`,
    severity: getSeverity(!isAlone && hasSymptoms(diagnosed), true),
    ...(isAlone && { isAlone }),
    ...(name === 'network-card' && { topic: { kind: 'link', name: loss.subject } }),
    text: text(loss.subject),
    next,
    ...kernelEvidence(all.slice(all.indexOf(loss)), diagnosed),
  };
}

function evaluateKnownError(key: string, all: readonly MatchedKernelMessage[], diagnosed: DiagnosedNode): Findings {
  const [first] = all;
  if (!first) return [];
  const loss = all.find(({ rule }) => rule.lasts);
  if (loss) return describeLostDevice(key, loss, all, diagnosed);
  const { name, times = 1, problemTimes = times, minutes = 30, lingers, isAlone, text, next } = first.rule;
  const isUnhealthy = hasSymptoms(diagnosed);
  const recent = filterLastMinutes(all, lingers && isUnhealthy ? 24 * 60 : minutes, diagnosed);
  const isRecurring = keepsComingBack(all, first.rule, diagnosed);
  if (countOccurrences(recent) < times && !isRecurring) return [];
  const isCurrent = filterLastMinutes(all, maxErrorAgeMinutes, diagnosed).length > 0;
  const overMark = markIfOver(all, diagnosed);
  // Between two failures, it stays a problem but causes no other.
  const isPausing = isRecurring && overMark !== false;
  const explains = !isAlone && isCurrent && !isPausing;
  const isBroken = isCurrent && countOccurrences(filterLastMinutes(all, minutes, diagnosed)) >= problemTimes;
  return {
    name,
    key: `kernel:${key}`,
    severity: getSeverity(explains && isUnhealthy, isBroken || isRecurring),
    ...(first.rule.key === 'oops' && { topic: { kind: 'oops' } }),
    ...(!explains && { isAlone: true }),
    ...(!lingers && !isRecurring && overMark),
    ...(name === 'network-card' && { topic: { kind: 'link', name: first.subject } }),
    text: withDetails(text(first.subject), first.rule.details),
    next,
    ...kernelEvidence(getLatestEpisode(all), diagnosed),
  };
}

/** Checks whether a message is too severe or too frequent to be noise, whatever its text. */
function isMessageStorm(same: readonly KernelMessage[], diagnosed: DiagnosedNode): boolean {
  const level = same.at(-1)?.level ?? 0;
  if (level >= critical) return filterLastMinutes(same, maxErrorAgeMinutes, diagnosed).length > 0;
  if (filterLastMinutes(same, 10, diagnosed).length === 0) return false;
  const recent = filterLastMinutes(same, 30, diagnosed);
  if (level === error) return countOccurrences(recent) >= (hasSymptoms(diagnosed) ? 3 : 5) || recent.length >= 50;
  return countOccurrences(recent) >= 10 && recent.length >= (hasSymptoms(diagnosed) ? 10 : 30);
}

/** The full message is still shown in the evidence. */
const maxHeadlineLength = 140;

/** Returns one finding for all storms, because one fault usually logs several different lines. */
function findMessageStorms(patterns: Iterable<readonly KernelMessage[]>, diagnosed: DiagnosedNode): Findings {
  const storms = [...patterns]
    .filter((same) => isMessageStorm(same, diagnosed))
    .map(getLatestEpisode)
    .toSorted((a, b) => (b[0]?.level ?? 0) - (a[0]?.level ?? 0) || b.length - a.length);
  const [worst] = storms;
  // Quote the first message, because it stays the same from one reading to the next.
  const [first] = worst ?? [];
  if (!worst || !first) return [];
  const logged = kernelEvidence(storms.flat(), diagnosed, [first]);
  return {
    name: 'kernel',
    key: 'kernel:storm',
    variant: storms
      .flatMap((same) => same.slice(0, 1).map(getKernelMessageSignature))
      .toSorted()
      .join(),
    // The kernel reserves the critical level for real failures, such as a failed RAID disk.
    severity: first.level >= critical ? 'warning' : 'notice',
    isAlone: true,
    text: withDetails(
      `the kernel ${worst.length > 1 ? 'keeps reporting' : 'reported'}`,
      shortenText(first.text, maxHeadlineLength),
    ),
    next: 'If something does not work, check the device or driver that the message names.',
    ...logged,
    evidence: logged.evidence.map((quote, index) => (index === 0 ? asLongerDetails(quote) : quote)),
  };
}

function findKernelProblems(lines: readonly string[], diagnosed: DiagnosedNode): Findings {
  const messages = parseKernelMessages(lines);
  const { known, unknown } = classifyMessages(messages);
  return [
    findKernelDiskProblems(messages, diagnosed),
    findKernelOomKills(messages, diagnosed),
    [...known].map(([key, all]) => evaluateKnownError(key, all, diagnosed)),
    findFailedDrivers(messages, diagnosed),
    findMessageStorms(unknown.values(), diagnosed),
  ];
}

/** Quotes the kernel's errors just before `at` (by our clock), as they explain a program's bare error number. */
export function quoteKernelErrorsBefore(at: number, diagnosed: DiagnosedNode): NonNullable<FindingDraft['evidence']> {
  const errors = listKernelMessagesBefore(at, 10_000, diagnosed).filter(
    (message) => message.level >= error && !isKernelNoise(message),
  );
  return kernelEvidence(errors.slice(-2), diagnosed).evidence;
}

export const kernelLogCheck = declareNodeCheck({
  name: 'kernel log',
  command: 'dmesg',
  area: 'kernel log',
  reading: 'kernelLog',
  from: shouldReadKernelLog,
  scansWorkers: true,
  alsoReads: [
    {
      reading: 'cards',
      when: 'second pass',
      from: (_, { getReading }) => hasFailedDriver(getLastList(getReading('kernelLog'))),
    },
  ],
  // A container's kernel log belongs to its host.
  appliesTo: ({ node }) => !isContainerNode(node),
  findings: (lines, diagnosed) => findKernelProblems(lines, asOfReading(diagnosed, diagnosed.getReading('kernelLog'))),
  summary: () => 'no errors',
});
