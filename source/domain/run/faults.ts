import { runAllNodeChecks } from '../doctor/diagnose.ts';
import type { DiagnosedNode } from '../doctor/diagnosed-node.ts';
import { type DoctorCheck, type DoctorFinding, toLocalClock } from '../doctor/finding.ts';
import { parseKernelMessages } from '../doctor/kernel-log.ts';
import { findingRulesByName, hasTrait, isProblemFinding } from '../finding-kinds.ts';
import { getLastList } from '../loaded.ts';
import { getBootTime } from '../transitions.ts';
import type { FindingsBaseline, WorkloadReport } from './types.ts';

/** The doctor's rules need these node details to find the faults that stop a run. */
export const faultCheckParts = ['kernelLog', 'volumes', 'links', 'wantedLinks', 'diskHealth'] as const;
/** These distinguish a real disk from a pod's volume. They are read only if the kernel log names a disk. */
export const diskDetailParts = ['disks', 'systemDisk', 'mounts'] as const;

const faultCheckCommands = ['dmesg', 'get volumestatus', 'get links', 'get smartstatuses'];

const runFaultChecks = (diagnosed: DiagnosedNode): readonly DoctorCheck[] =>
  runAllNodeChecks(diagnosed, [diagnosed.node], []).filter(({ command }) => faultCheckCommands.includes(command));

const getFaultId = ({ key, subject = '' }: DoctorFinding): string => `${key} ${subject}`.trim();

const shouldStopRun = ({ name }: DoctorFinding): boolean => findingRulesByName[name].afterStep === 'stop';

const getKernelLogLines = ({ getDetail }: DiagnosedNode): readonly string[] => getLastList(getDetail('kernelLog'));

const findLastBootMessage = (diagnosed: DiagnosedNode) =>
  parseKernelMessages(getKernelLogLines(diagnosed)).findLast(({ isDuringBoot }) => isDuringBoot);

/** Checks whether this may be an error that the kernel logs once at every boot. An oops is too serious to excuse. */
function isBootError({ name, since, cannotBeMuted }: DoctorFinding, diagnosed: DiagnosedNode): boolean {
  const bootEnd = toLocalClock(diagnosed.node, findLastBootMessage(diagnosed)?.at);
  const isLoggedOnce = hasTrait(name, 'logged once') && !cannotBeMuted;
  return isLoggedOnce && since != null && bootEnd != null && since <= bootEnd;
}

/** Records a machine's faults before it goes down, so that they are not blamed on the step. */
export function recordExistingFaults(diagnosed: DiagnosedNode): FindingsBaseline {
  // Checking as of the boot time also catches old log entries, which the next boot will probably repeat.
  const checks = [diagnosed, { ...diagnosed, now: getBootTime(diagnosed.node) ?? diagnosed.now }].flatMap(
    runFaultChecks,
  );
  return {
    read: [...new Set(checks.filter(({ state }) => state === 'read').map(({ command }) => command))],
    found: [...new Set(checks.flatMap(({ findings }) => findings.filter(shouldStopRun).map(getFaultId)))],
    ...(getKernelLogLines(diagnosed).length > 0 && !findLastBootMessage(diagnosed) && { isLogWrapped: true }),
  };
}

/**
 * Reports the faults that a machine has after its reboot but did not have before. They keep it from being done.
 * @param isLate - true once the time allowed for a volume or link to come up has passed
 */
export function assessNewFaults(existing: FindingsBaseline, diagnosed: DiagnosedNode, isLate: boolean): WorkloadReport {
  const checks = runFaultChecks(diagnosed).filter(({ command }) => existing.read.includes(command));
  const faults = checks
    .flatMap(({ findings }) => findings)
    .filter((one) => isProblemFinding(one) && shouldStopRun(one) && !existing.found.includes(getFaultId(one)))
    .filter((one) => !(existing.isLogWrapped && isBootError(one, diagnosed)));
  // After a rollback, Talos may be too old for a check.
  const unread = checks.flatMap(({ command, error }) =>
    error === null || error.kind === 'unimplemented' ? [] : `talosctl ${command} failed: ${error.message}`,
  );
  const problems = [...faults.map(({ text }) => `new since its reboot: ${text}`), ...new Set(unread)];
  if (problems.length === 0) return { state: 'steady', problems };
  // A fault in the kernel log does not go away, so there is no point in waiting.
  const isFinal = isLate || faults.some(({ opens }) => 'log' in opens);
  return { state: isFinal ? 'broken' : 'starting', problems };
}
