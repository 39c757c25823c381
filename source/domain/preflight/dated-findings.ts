import { minuteMs } from '../base/duration.ts';
import { isReadWithin } from '../base/freshness.ts';
import { getLastList } from '../base/loaded.ts';
import { getBootMarker, type NodeRecord } from '../cluster/nodes/node.ts';
import { isAbout } from '../cluster/status/finding-subject.ts';
import { isServiceDown } from '../cluster/status/health.ts';
import type { DoctorFinding } from '../doctor/finding.ts';

/** A finding of the doctor, which a run may keep for an hour because a diagnosis is costly. */
export interface DatedFinding {
  readonly finding: DoctorFinding;
  readonly readAt: number;
  /** What the live view knew of its evidence then. */
  readonly boot: string | null;
  readonly wasFailing: boolean;
}

/** A service in a restart loop also runs now and then, which proves nothing. */
function isServiceFailing(finding: DoctorFinding, node: NodeRecord | undefined): boolean {
  const service = node && getLastList(node.facts.services).find(({ id }) => isAbout(finding, 'service', id));
  return finding.hasFailed === true || !service || isServiceDown(service);
}

export function dateFinding(finding: DoctorFinding, nodes: NodesByAddress, now: number): DatedFinding {
  const node = nodes[finding.node ?? ''];
  return {
    finding,
    readAt: finding.staleSince ?? now,
    boot: getBootMarker(node),
    wasFailing: isServiceFailing(finding, node),
  };
}

type NodesByAddress = Readonly<Record<string, NodeRecord>>;

/** A finding ends with its node's boot, or when its service is well again. Any other is shown with its time. */
export const listLastingFindings = (
  all: readonly DatedFinding[],
  nodes: NodesByAddress,
  now: number,
): readonly DoctorFinding[] =>
  all.flatMap(({ finding, readAt, boot, wasFailing }) => {
    const node = nodes[finding.node ?? ''];
    if ((boot && boot !== getBootMarker(node)) || (wasFailing && !isServiceFailing(finding, node))) return [];
    if (isReadWithin(2 * minuteMs, readAt, now)) return finding;
    return { ...finding, text: `${finding.text} (as of ${new Date(readAt).toTimeString().slice(0, 5)})` };
  });
