import { formatCoarseDuration } from '../../base/duration.ts';
import { getLastValue } from '../../base/loaded.ts';
import { isUpgradeReboot, maxStepDurationMs, type PastChange } from '../../cluster/history/history.ts';
import { type NotedEvent, toLeavingEvent } from '../../timeline/machine-events.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import type { DoctorFinding } from '../finding.ts';
import { isGoingDown } from './machine.ts';

export interface EventSources {
  readonly diagnosedNodes: readonly DiagnosedNode[];
  /** What the timeline has noted, by address, oldest first. */
  readonly machineEvents?: ReadonlyMap<string, readonly NotedEvent[]> | undefined;
  readonly changes: readonly PastChange[];
}

/** Returns the start of the reboot or upgrade that a silent machine has not come back from. */
function findOpenRestart({ node, now }: DiagnosedNode, since: number | null, sources: EventSources): NotedEvent | null {
  const silentAt = since ?? now;
  const stage = isGoingDown(node) && getLastValue(node.facts.machineStatus)?.stage;
  const ours = sources.changes
    .filter(
      (change) => change.node === node.address && change.restarts && !(change.waits && change.end === 'succeeded'),
    )
    .map((change) =>
      toLeavingEvent(change.kind === 'upgrade' || isUpgradeReboot(change) ? 'upgrading' : 'rebooting', change.at),
    );
  const last = [...ours, ...(sources.machineEvents?.get(node.address) ?? [])]
    .filter(({ kind }) => kind !== 'other')
    .sort((a, b) => a.at - b.at)
    .at(-1);
  if (last?.kind === 'restart' && silentAt - last.at < maxStepDurationMs) return last;
  const seen = stage ? toLeavingEvent(stage, silentAt) : null;
  return seen?.kind === 'restart' ? seen : null;
}

const kexecAdvice =
  'Power-cycle the machine. If that helps, its hardware may not survive kexec, with which Talos reboots: add it to upgrade.powercycleNodes.';

/** Says so if all these silent machines went away in a reboot. */
export function withOpenRestart(cause: DoctorFinding, hosts: readonly string[], sources: EventSources): DoctorFinding {
  const { name, severity, since = null, evidence = [] } = cause;
  if (name !== 'not-responding' || severity !== 'bad') return cause;
  const own = sources.diagnosedNodes.filter(({ node }) => hosts.includes(node.address));
  const [restart, ...others] = own.map((diagnosed) => findOpenRestart(diagnosed, since, sources));
  if (!restart || others.includes(null)) return cause;
  const age = formatCoarseDuration((own[0]?.now ?? 0) - restart.at);
  const text = `it ${restart.text} ${age} ago, and has not come back from the reboot`;
  return {
    ...cause,
    next: `${cause.next} ${kexecAdvice}`,
    evidence: [...evidence, { kind: 'hint', label: 'hint', text }],
  };
}
