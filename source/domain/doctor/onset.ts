import { minuteMs } from '../duration.ts';
import { hasTrait } from '../finding-kinds.ts';
import { getLastList } from '../loaded.ts';
import { parseTimeAndLevel } from '../logs/line.ts';
import type { DiagnosedNode } from './diagnosed-node.ts';
import { type DoctorFinding, type FindingPass, isPermanentFailure } from './finding.ts';

/** A cause may show only after some timeouts and retries. */
const maxReportDelayMs = 5 * minuteMs;

/** A volume that cannot be closed keeps the time of its last phase change. */
export const beganBefore = (effect: DoctorFinding, { since }: DoctorFinding): boolean =>
  effect.name !== 'volume' && effect.since != null && since != null && since - effect.since > maxReportDelayMs;

/** Logs lose their oldest lines, and start anew with each boot. */
function isAtStartOfLog(since: number, { node, getDetail }: DiagnosedNode): boolean {
  return [getDetail('kernelLog'), getDetail('serviceLog', 'controller-runtime'), getDetail('etcdLog')].some((log) => {
    const start = parseTimeAndLevel(getLastList(log)[0] ?? '', 0).time;
    return start !== null && Math.abs(since + node.clockDifferenceMs - start) < maxReportDelayMs;
  });
}

/** Talos and the kubelet keep only the last restarts, and the last update of a diagnostic. */
const isDatedByLastAttempt = (finding: DoctorFinding): boolean =>
  isPermanentFailure(finding) || ['network-pod', 'system-pod', 'diagnostic', 'address-overlap'].includes(finding.name);

/** Marks the findings whose real start may be out of sight, unless their check knows. */
export const markUnseenStarts: FindingPass = (findings, nodes) => {
  const byAddress = new Map<string | null, DiagnosedNode>(nodes.map((one) => [one.node.address, one]));
  return findings.map((finding) => {
    const { name, since, node } = finding;
    const diagnosed = byAddress.get(node);
    if (since == null || finding.mayBeOlder !== undefined || hasTrait(name, 'dated')) return finding;
    // Kubernetes' events tell only when they last occurred.
    const mayBeOlder = isDatedByLastAttempt(finding) || !diagnosed || isAtStartOfLog(since, diagnosed);
    return mayBeOlder ? { ...finding, mayBeOlder } : finding;
  });
};

/** An earlier effect shows that the cause's time is not its start. */
export const withoutRefutedStart = (cause: DoctorFinding, effects: readonly DoctorFinding[]): DoctorFinding =>
  !hasTrait(cause.name, 'incident') && effects.some((one) => beganBefore(one, cause))
    ? { ...cause, since: null }
    : cause;
