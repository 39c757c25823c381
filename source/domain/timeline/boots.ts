import { minuteMs } from '../base/duration.ts';
import { type BootLog, type KernelLogLine, splitKernelLogByBoot } from './boot-log.ts';
import type { MemoryKill, PastBoot } from './types.ts';

/*
 * test/fixtures/matched-words.txt gives the source of each log message that this file matches. Only text that a pattern
 * has matched is passed on, never arbitrary log text.
 */

type BootReason = Pick<PastBoot, 'cause' | 'detail'>;

const createRequestedReason = (detail: string): BootReason => ({ cause: 'requested', detail });

const shutdownRequestPatterns: readonly (readonly [RegExp, BootReason])[] = [
  [/^reboot via API received/, createRequestedReason('reboot')],
  [/^shutdown via API received/, createRequestedReason('shutdown')],
  [/^rollback via API received/, createRequestedReason('rollback')],
  [/^reset request received/, createRequestedReason('reset')],
  [/^reboot via SIGINT received/, createRequestedReason('Ctrl+Alt+Del')],
  [/^shutdown via SIGTERM received/, createRequestedReason('shutdown')],
  [/^shutdown via ACPI received/, { cause: 'power-button', detail: null }],
  [/^upgrade request received/, { cause: 'upgrade', detail: null }],
];

const shutdownSequencePattern = /^(reboot|shutdown|reset|upgrade|stageUpgrade) sequence: \d/;

/**
 * Talos may refuse a request, so a request counts only if the machine goes down within this time. The limit allows for
 * an upgrade, which pulls its image first.
 */
const maxRequestAgeMs = 15 * minuteMs;

const isWithinMaxRequestAge = (from: number | null, to: number | null): boolean =>
  from === null || to === null || to - from <= maxRequestAgeMs;

/** Returns the last reboot or shutdown request in the lines, or null if it was already too old at the time `at`. */
function findShutdownRequest(lines: readonly KernelLogLine[], at: number | null): BootReason | null {
  for (const line of lines.toReversed()) {
    const reason = shutdownRequestPatterns.find(([pattern]) => pattern.test(line.message))?.[1];
    if (reason) return isWithinMaxRequestAge(line.at, at) ? reason : null;
  }
  return null;
}

/** Talos reboots itself after these failures. A boot cancelled by a request also fails, but a shutdown sequence follows. */
const fatalFailurePattern = /^(boot|upgrade) sequence: failed|^controller runtime goroutine error/;

function findFatalFailure(own: readonly KernelLogLine[], nextStart: number | null): BootReason | null {
  const index = own.findLastIndex(({ message }) => fatalFailurePattern.test(message));
  const line = own[index];
  if (!line || own.slice(index).some(({ message }) => shutdownSequencePattern.test(message))) return null;
  const what = fatalFailurePattern.exec(line.message)?.[1] ?? 'controller runtime';
  // A failure right after a shutdown request is only the cancelled boot, even if no later line reached the disk.
  if (what !== 'upgrade' && findShutdownRequest(own, line.at)) return null;
  const task = own.slice(0, index).findLast(({ message }) => /^(?:task|phase) \w{1,40} \S+ failed/.test(message));
  const step = task && isWithinMaxRequestAge(task.at, line.at) ? `, at ${task.message.split(' ')[1]}` : '';
  return isWithinMaxRequestAge(own.at(-1)?.at ?? null, nextStart)
    ? { cause: 'failed', detail: `its ${what} failed${step}` }
    : null;
}

/** Returns null if the log does not show how the boot ended. */
function findShutdownReason({ lines }: BootLog, nextStart: number | null): BootReason | null {
  const own = lines.filter(({ writer }) => writer === 'talos');
  const failed = findFatalFailure(own, nextStart);
  if (failed) return failed;
  const index = own.findLastIndex(({ message }) => shutdownSequencePattern.test(message));
  const sequenceStart = own[index];
  if (!sequenceStart) return findShutdownRequest(own, nextStart);
  const name = shutdownSequencePattern.exec(sequenceStart.message)?.[1] ?? '';
  if (name === 'upgrade' || name === 'stageUpgrade') return { cause: 'upgrade', detail: null };
  const request = findShutdownRequest(own.slice(0, index), sequenceStart.at);
  return request && request.cause !== 'upgrade' ? request : createRequestedReason(name);
}

function findBootedTalosVersion({ lines }: BootLog): string | null {
  for (const { writer, message } of lines) {
    const match = writer === 'talos' ? /booting Talos (v\d[\w.+-]{1,40})/.exec(message) : null;
    if (match) return match[1] ?? null;
  }
  return null;
}

/** Talos 1.13 logs that it has installed an image, and then waits for an ordinary reboot. */
function hasInstalledUpgrade({ lines }: BootLog): boolean {
  const last = lines.findLast(
    ({ writer, message }) => writer === 'talos' && /^(?:starting upgrade|upgrade failed): /.test(message),
  );
  return last?.message.startsWith('starting upgrade') === true;
}

const maxCallTraceLines = 80;

/** A panic is rarely saved in the log, so this also looks for a "kernel BUG" line near the log's end. */
function findKernelCrash({ lines }: BootLog): string | null {
  const kernelLines = lines.filter(({ writer }) => writer === 'kernel').map(({ message }) => message);
  const [bug] = kernelLines
    .slice(-maxCallTraceLines)
    .flatMap((line) => /^kernel BUG at [\w./-]{1,80}:\d+/.exec(line) ?? []);
  return bug ?? (kernelLines.some((line) => line.startsWith('Kernel panic')) ? 'kernel panic' : null);
}

function determineBootReason(before: BootLog | undefined, boot: BootLog): BootReason {
  if (!before) return { cause: 'unknown', detail: 'the kernel log has no earlier boot' };
  const reason = findShutdownReason(before, boot.startedAt);
  if (reason === null) return { cause: 'unexpected', detail: findKernelCrash(before) };
  const from = findBootedTalosVersion(before);
  const to = findBootedTalosVersion(boot);
  // Talos 1.14 writes nothing about an upgrade to this log, so only the version reveals it.
  const isNewVersion = from !== null && to !== null && from !== to;
  const isUpgrade =
    reason.cause === 'upgrade' ||
    (reason.cause === 'requested' && reason.detail === 'reboot' && (isNewVersion || hasInstalledUpgrade(before)));
  return isUpgrade ? { cause: 'upgrade', detail: to } : reason;
}

/** A processor may report several reasons, so the most informative ones come first. */
const resetReasonPatterns: readonly (readonly [RegExp, string])[] = [
  [/thermal/, 'the CPU reached its thermal limit'],
  [/uncorrected error|parity error/, 'an uncorrectable hardware error reset the machine'],
  [/watchdog timer expired/, 'the hardware watchdog reset the machine'],
  [/power button was pressed/, 'the power button was held down'],
  [/remote ASF/, 'remote management reset the machine or turned it off'],
  [/internal CPU shutdown/, 'the CPU shut down after an internal fault'],
  [/failed boot timer/, 'an earlier attempt to boot timed out'],
  [/sync flood|failed warm reset/, 'a hardware fault reset the machine'],
  [/shutdown pin/, 'the mainboard turned the machine off'],
  [/software wrote|software issued|keyboard reset pin/, 'software reset the machine, e.g. after a kernel panic'],
  [/system reset pin/, 'the reset button or the mainboard reset the machine'],
];

function findHardwareResetReason({ lines }: BootLog): string | null {
  const kernelLines = lines.filter(
    ({ writer, message }) => writer === 'kernel' && message.includes('Previous system reset reason'),
  );
  return resetReasonPatterns.find(([pattern]) => kernelLines.some(({ message }) => pattern.test(message)))?.[1] ?? null;
}

const extractPodUid = (cgroup: string): string | null => /\/pod([\da-f-]{32,36})/.exec(cgroup)?.[1] ?? null;

/** The kernel logs each killed process of a container separately. Lines within this time count as one kill. */
const killGroupWindowMs = 2000;

const oomKillPattern = /^(?:Memory cgroup )?[Oo]ut of memory[^:]*: Killed process \d+ \(([ -~]{1,16}?)\) /;

/** @param summary - the kernel's last `oom-kill:` line before the kill, which names the victim's cgroup */
function parseMemoryKill({ writer, message, at }: KernelLogLine, summary: KernelLogLine | null): MemoryKill | null {
  if (at === null) return null;
  if (writer === 'talos' && message.startsWith('Sending SIGKILL to cgroup')) {
    return { at, podUid: extractPodUid(message), process: null };
  }
  const process = writer === 'kernel' ? oomKillPattern.exec(message)?.[1] : undefined;
  if (process === undefined) return null;
  const cgroup = at - (summary?.at ?? 0) <= killGroupWindowMs ? summary?.message.split('task_memcg=')[1] : '';
  return { at, podUid: extractPodUid(cgroup ?? ''), process };
}

function findMemoryKills(lines: readonly KernelLogLine[]): readonly MemoryKill[] {
  const kills: MemoryKill[] = [];
  let summary: KernelLogLine | null = null;
  for (const line of lines) {
    if (line.writer === 'kernel' && line.message.startsWith('oom-kill:')) summary = line;
    const kill = parseMemoryKill(line, summary);
    if (kill === null) continue;
    const last = kills.at(-1);
    const isSame = last?.podUid && last.podUid === kill.podUid && kill.at - last.at <= killGroupWindowMs;
    if (!isSame) kills.push(kill);
  }
  return kills;
}

/** Parses the content of /var/log/kernel.log. The oldest boot comes first, and the current one last. */
export function parseBoots(text: string): readonly PastBoot[] {
  const logs = splitKernelLogByBoot(text);
  return logs.map((log, index) => {
    const before = logs[index - 1];
    const reason = determineBootReason(before, log);
    const loggedVersion = findBootedTalosVersion(log);
    return {
      startedAt: log.startedAt,
      previousEndedAt: before?.lines.findLast(({ at }) => at !== null)?.at ?? null,
      ...reason,
      // An orderly reboot with kexec does not reset the hardware, so the reset reason may be stale.
      hardware: reason.cause === 'unexpected' ? findHardwareResetReason(log) : null,
      memoryKills: findMemoryKills(log.lines),
      ...(loggedVersion && { loggedVersion }),
    };
  });
}

/** `dmesg` covers only the current boot, but any role may read it on any Talos version. */
export function parseDmesg(lines: readonly string[]): Pick<PastBoot, 'hardware' | 'memoryKills'> {
  const log = splitKernelLogByBoot(lines.join('\n')).at(-1);
  return { hardware: log ? findHardwareResetReason(log) : null, memoryKills: findMemoryKills(log?.lines ?? []) };
}
