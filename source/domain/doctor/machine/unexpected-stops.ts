import { lookWithTalosTui } from '../../advice/steps.ts';
import { formatTimeSince } from '../../base/age.ts';
import { pluralize } from '../../base/count-text.ts';
import { hourMs, minuteMs } from '../../base/duration.ts';
import { getLastValue } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import { isInstallationOnly, type PastChange } from '../../cluster/history/history.ts';
import { getKubernetesName } from '../../cluster/inventory/kubernetes-nodes.ts';
import type { NodeRecord } from '../../cluster/nodes/node.ts';
import type { PodWarning } from '../../tabs/pods.ts';
import { compareVersions } from '../../talos/versions.ts';
import { captureKernelLogHint, failedBootHint } from '../../timeline/absence-entries.ts';
import type { KnownBoot } from '../../timeline/known-boots.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { buildCheckIfFound, type DoctorCheck, type Findings } from '../finding.ts';
import { listKernelMessagesBefore } from '../kernel/kernel-log.ts';

const stopHistoryDays = 7;
export const maxStopAgeMs = stopHistoryDays * 24 * hourMs;
/** One or two stops may be a power cut or a pulled plug, so they are only shown for an hour. */
const minRepeatedStops = 3;

const rebootFindingFields = { name: 'reboots', key: 'reboots', opens: { log: 'kernel' }, evidenceLogs: [] } as const;

const singleStopTemplate = {
  severity: 'notice',
  text: 'stopped unexpectedly in the last hour',
  next: `If nobody cut the machine’s power or reset it, check its power supply, cooling and memory. ${captureKernelLogHint}`,
} as const;

/** Talos gives up on a boot after 70 minutes, so a machine in such a loop reboots within this time. */
const bootTimeoutMs = 75 * minuteMs;

/** After a failed upgrade, Talos boots its other installation, which may be older than the one that ran. */
function describeFallback({ versionChange }: NodeRecord, boot: KnownBoot) {
  const { from = null, to = '', at = 0 } = versionChange ?? {};
  const isSameBoot = Math.abs(at - boot.at) < bootTimeoutMs && to === (boot.version ?? to);
  if (from === null || !isSameBoot || compareVersions(to, from) >= 0) return null;
  return {
    severity: 'warning',
    text: withDetails(`Talos fell back from ${from} to ${to}`, boot.detail),
    next: `${failedBootHint} Then upgrade it again.`,
  } as const;
}

function findFailedBoots({ node, now }: DiagnosedNode, boots: readonly KnownBoot[]): Findings {
  const last = boots.at(-1);
  if (!last || now - last.at > bootTimeoutMs) return [];
  const times = boots.filter(({ at }) => now - at < 24 * hourMs).length;
  const isUp = getLastValue(node.facts.machineStatus)?.stage === 'running';
  return {
    ...rebootFindingFields,
    key: 'reboots:failed',
    node: node.address,
    ...(isUp ? { severity: 'notice' } : { severity: 'warning', hasFailed: true }),
    text: withDetails(`Talos rebooted itself${times > 1 ? ` ${times} times` : ''}`, last.detail),
    next: failedBootHint,
    steps: [lookWithTalosTui('logs', node.address, '--previous')],
    since: last.at,
    ...describeFallback(node, last),
  };
}

/** @param boots - the boots that followed an unexpected stop or a Talos failure, oldest first */
export function checkUnexpectedStops(
  diagnosed: DiagnosedNode,
  boots: readonly KnownBoot[] = [],
): readonly DoctorCheck[] {
  const { failed = [], stopped = [] } = Object.groupBy(boots, ({ cause }) => (cause === 'failed' ? cause : 'stopped'));
  const findings = [findFailedBoots(diagnosed, failed), findUnexpectedStops(diagnosed, stopped)];
  return buildCheckIfFound('earlier boots', 'read /var/log/kernel.log', findings);
}

function findUnexpectedStops({ node, now }: DiagnosedNode, boots: readonly KnownBoot[]): Findings {
  const recent = boots.filter(({ at }) => now - at < maxStopAgeMs);
  const first = recent[0];
  const last = recent.at(-1);
  const isRare = recent.length < minRepeatedStops;
  if (!first || !last || (isRare && now - last.at >= hourMs)) return [];
  const reasons = [...new Set(recent.flatMap(({ hardware, detail }) => hardware ?? detail ?? []))];
  return {
    ...rebootFindingFields,
    node: node.address,
    severity: now - last.at < 24 * hourMs ? 'bad' : 'notice',
    text: `stopped unexpectedly ${recent.length} times in ${stopHistoryDays} days`,
    next: `Check the machine’s power supply, cooling and memory.${reasons.length === 0 ? ` ${captureKernelLogHint}` : ''}`,
    ...(isRare && singleStopTemplate),
    ...(recent.some(({ detail }) => detail !== null) && {
      next: 'The node’s kernel crashed. It may have a bug: try another Talos release. Otherwise test the machine’s memory.',
    }),
    // Once the machine has been up for a while, its stops no longer explain its other problems.
    ...(!isRare && now - last.at < hourMs / 2 ? { hasFailed: true } : { isAlone: true }),
    since: isRare ? last.at : first.at,
    evidence: [
      {
        label: 'last stop',
        text: `${formatTimeSince(last.at, now)} ago, with no clean shutdown in its kernel log`,
      },
      ...reasons.map((text) => ({ label: 'reason', text })),
    ],
  };
}

/**
 * XFS logs a recovery if a volume was not unmounted cleanly. Pod volumes do not count, as they mount after the kubelet
 * starts.
 */
const findXfsRecoveryMessage = (kubeletAt: number, diagnosed: DiagnosedNode): string | undefined =>
  listKernelMessagesBefore(kubeletAt, 5 * minuteMs, diagnosed).find(
    ({ at, text }) => at < kubeletAt + diagnosed.node.clockDifferenceMs && /^XFS .*: Starting recovery/.test(text),
  )?.text;

/** A machine forgets its earlier boots, but its kubelet reports each as an event, which Kubernetes keeps for an hour. */
export function findRebootsInEvents(
  diagnosed: DiagnosedNode,
  warnings: readonly PodWarning[],
  changes: readonly PastChange[],
): Findings {
  const { node, now } = diagnosed;
  const name = `Node/${getKubernetesName(node)}`;
  const events = warnings.filter(({ object, reason }) => reason === 'Rebooted' && object === name);
  // The message contains the boot ID, so it identifies the boot.
  const boots = new Map(events.map(({ message, at }) => [message, at ?? 0]));
  const times = [...boots.values()].filter((at) => now - at < hourMs);
  const ours = changes.filter(
    (change) => change.node === node.address && now - change.at < hourMs && !isInstallationOnly(change),
  );
  const others = times.length - ours.length;
  const last = Math.max(...times);
  const base = { ...rebootFindingFields, node: node.address, since: Math.min(...times) };
  const evidence = [{ label: 'Kubernetes', text: `${pluralize(times.length, 'reboot')} in the last hour` }];
  const text = others > 0 ? findXfsRecoveryMessage(last, diagnosed) : undefined;
  if (others >= minRepeatedStops && now - last <= hourMs / 2) {
    const next =
      'Unless somebody rebooted the node on purpose, check its power, cooling and watchdog. Watch its console, or follow its kernel log until the next reboot.';
    // Without an XFS recovery, the reboot was clean, so someone must have requested it.
    const failure = text ? ({ severity: 'bad', hasFailed: true } as const) : ({ severity: 'notice' } as const);
    return { ...base, ...failure, text: 'keeps rebooting', next, evidence };
  }
  if (!text) return null;
  return { ...base, ...singleStopTemplate, isAlone: true, evidence: [...evidence, { label: 'kernel', text }] };
}
