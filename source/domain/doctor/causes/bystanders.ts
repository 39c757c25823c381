import { minuteMs } from '../../base/duration.ts';
import { getLastList } from '../../base/loaded.ts';
import type { NetworkLink } from '../../tabs/network.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import type { DoctorFinding, FindingPass } from '../finding.ts';
import { getMedianGapMs } from '../logs/recurring.ts';
import { findMainLink } from '../machine/compare-nodes.ts';

// Findings that explain nothing else: what is over, and what is wrong with a link that the node does not rely on.

/** Longer than the kubelet's longest back-off, so that a crash loop is never over between two crashes. */
export const minQuietMs = 10 * minuteMs;

/** Whether something has stopped happening. @param times - when it happened, oldest first, by the clock of `now` */
export function hasStopped(times: readonly number[], now: number): boolean {
  // One event often logs several lines at once.
  const separate = times.filter((at, index) => at - (times[index - 1] ?? -Infinity) >= 1000).slice(-6);
  const usualGapMs = separate.length > 2 ? getMedianGapMs(separate.toReversed()) : 0;
  return now - (times.at(-1) ?? now) > Math.max(minQuietMs, 2 * usualGapMs);
}

/** A port carries the traffic of its bond or bridge, and of the VLANs on them, which are named LINK.ID. */
function isCarrying(link: NetworkLink, used: readonly string[], links: readonly NetworkLink[]): boolean {
  if (used.some((name) => name === link.name || name.startsWith(`${link.name}.`))) return true;
  const master = links.find(({ index }) => index !== null && index === link.masterIndex);
  return (
    master !== undefined &&
    isCarrying(
      master,
      used,
      links.filter((one) => one !== link),
    )
  );
}

/** False if that is unknown, as for a link that the kernel has renamed since. */
function isSpareLink(name: string, diagnosed: DiagnosedNode): boolean {
  const links = getLastList(diagnosed.getDetail('links'));
  const link = links.find((one) => one.name === name);
  const main = findMainLink(diagnosed);
  const routed = getLastList(diagnosed.getDetail('routes')).flatMap(
    (one) => (one.destination === null && one.link) || [],
  );
  if (!link || main === undefined) return false;
  const used = [main, ...routed];
  // Talos shortens the name of a VLAN on a link with a long name, so its parent is not always known.
  const isVlanPlaced = (vlan: NetworkLink): boolean => links.some((one) => vlan.name.startsWith(`${one.name}.`));
  if (links.some((one) => one.kind === 'vlan' && used.includes(one.name) && !isVlanPlaced(one))) return false;
  return !isCarrying(link, used, links);
}

export const markBystanders: FindingPass = (findings, nodes) => {
  const byAddress = new Map<string | null, DiagnosedNode>(nodes.map((one) => [one.node.address, one]));
  return findings.map((finding): DoctorFinding => {
    const diagnosed = byAddress.get(finding.node);
    const isSpare = finding.link !== undefined && diagnosed !== undefined && isSpareLink(finding.link, diagnosed);
    if (!isSpare && !finding.isOver) return finding;
    const severity = finding.isOver || finding.severity === 'notice' ? 'notice' : 'warning';
    return { ...finding, severity, isAlone: true, ...(isSpare && { isSpare }) };
  });
};
