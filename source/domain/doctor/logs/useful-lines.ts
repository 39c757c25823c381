import { minuteMs } from '../../base/duration.ts';
import { errorLevel, warningLevel } from '../../logs/level.ts';
import { parseLogLine } from '../../logs/line.ts';
import { getPatternPrefix } from '../../logs/pattern-key.ts';
import { findDiskEvent } from '../kernel/disk-events.ts';
import { kernelErrorRules } from '../kernel/kernel-error-rules.ts';
import { parseEvidenceLine } from './evidence-line.ts';
import type { LineClassifier, LineUse } from './kept-log.ts';

// A rule that reads a line below the level of a warning must be known here, or it sees only the newest lines of a log.

const podLinkPattern = /^kern: +info: \S+ (?:\w+: port \d+\()?(?:veth|lxc|cali)[\da-f]{6,}[:)]/;

/** Pods that come and go fill the kernel's log with these lines. */
export const isPodLinkLine = (line: string): boolean => podLinkPattern.test(line);

export const isKernelBootLine = (line: string): boolean => line.includes(']: Linux version');

/** These say how a disk is attached, which decides whose fault its errors are. */
const attachmentPattern = /^(?:scsi host\d+: iSCSI|nvme (nvme\d+): |sd [\d:]+ \[\w+\])/;
const kernelContextPattern = /^oom-kill:|Link (?:is )?up/i;

const classifyKernelLine: LineClassifier = (line) => {
  if (isKernelBootLine(line)) return { kind: 'boot', isLasting: true };
  const { level, message } = parseLogLine(line, 0);
  if (!line.startsWith('kern:')) return line.includes('(slew)') ? null : { kind: getPatternPrefix(message) };
  const disk = findDiskEvent(message);
  if (disk) return { kind: `${disk.event} ${disk.device}`, isLasting: true };
  const [attachment] = attachmentPattern.exec(message) ?? [];
  if (attachment) return { kind: attachment };
  const hasRule = kernelErrorRules.some((rule) => rule.pattern.test(message) || rule.recoveryPattern?.test(message));
  if (!hasRule && level < warningLevel && !kernelContextPattern.test(message)) return null;
  return { kind: getPatternPrefix(message), isLasting: hasRule || level >= errorLevel };
};

const kernelTimePattern = /^(\w+: +\w+: )\[\d[^\]]+\]/;

/** Machines of one kind log the same lines, at other times. The result remembers each, so use it for one read only. */
export function createKernelLineClassifier(): LineClassifier {
  const uses = new Map<string, LineUse | null>();
  return (line) => uses.getOrInsertComputed(line.replace(kernelTimePattern, '$1[]'), () => classifyKernelLine(line));
}

const etcdEventPattern = /elected leader|peer became active|sent Msg(?:Pre)?Vote request to/;

/** No rule about a running service looks further back than ten minutes. */
const maxServiceLineAgeMs = 15 * minuteMs;
/** Rules count how often an error comes back, so a flood is thinned out within periods of this length. */
const floodPeriodMs = 10_000;

/** For the logs of etcd, the kubelet and the container runtime. */
export const classifyServiceLine: LineClassifier = (line) => {
  const { level, time, message } = parseEvidenceLine(line, 0);
  if (level > errorLevel || message.includes('ready to serve client requests'))
    return { kind: getPatternPrefix(message), isLasting: true };
  if (time === null) return { kind: 'untimed' };
  if (level < warningLevel && !etcdEventPattern.test(message)) return null;
  return {
    kind: `${Math.floor(time / floodPeriodMs)} ${getPatternPrefix(message)}`,
    expiresAt: time + maxServiceLineAgeMs,
  };
};
