import { minuteMs } from '../../base/duration.ts';
import { getLastList, getLastValue } from '../../base/loaded.ts';
import { isInSubnet } from '../../base/subnet.ts';
import type { NetworkLink, NetworkRoute } from '../../tabs/network.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { findMainLink } from '../diagnosed-node.ts';
import type { DoctorFinding, FindingPass } from '../finding.ts';
import { getTopic } from '../finding.ts';
import { getMedianGapMs } from '../logs/recurring.ts';

// Findings that explain little or nothing: what is over, and what is wrong with a link that the node does not rely on.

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
      links.filter((networkLink) => networkLink !== link),
    )
  );
}

/** Of the default routes of a family, only those with the lowest metric carry traffic. */
function listActiveRoutes(routes: readonly NetworkRoute[]): readonly NetworkRoute[] {
  const main = routes.filter(({ table }) => table === 'main');
  const isOutranked = ({ family, metric }: NetworkRoute): boolean =>
    main.some(
      (route) => route.destination === null && route.family === family && Number(route.metric) < Number(metric),
    );
  return main.filter((route) => route.destination !== null || !isOutranked(route));
}

const getDestination = ({ destination, family }: NetworkRoute): string =>
  destination ?? (family === 'inet6' ? '::/0' : '0.0.0.0/0');

/** Returns null if the node relies on the finding's link, or if that is unknown. */
function findSpareSubnets(
  finding: DoctorFinding,
  linkName: string,
  diagnosed: DiagnosedNode,
): readonly string[] | null {
  const { node, getReading } = diagnosed;
  const links = getLastList(getReading('links'));
  const link = links.find((networkLink) => networkLink.name === linkName);
  const routes = listActiveRoutes(getLastList(getReading('routes')));
  const ownFamily = node.address.includes(':') ? 'inet6' : 'inet4';
  const defaults = routes.filter(({ destination, family }) => destination === null && family === ownFamily);
  // The node responds, so a missing link did not have its address. But it may have had the default route.
  const lacksDefault = getLastValue(getReading('routes')) !== null && defaults.length === 0;
  if (finding.name === 'link') return lacksDefault ? null : [];
  const main = findMainLink(diagnosed);
  // The kernel's log may use a name that the link no longer has.
  if (!link || main === undefined) return null;
  const used = [main, ...defaults.flatMap((route) => route.link ?? [])];
  // Talos shortens the name of a VLAN on a link with a long name, so its parent is not always known.
  const isVlanPlaced = (vlan: NetworkLink): boolean =>
    links.some((networkLink) => vlan.name.startsWith(`${networkLink.name}.`));
  if (
    links.some(
      (networkLink) => networkLink.kind === 'vlan' && used.includes(networkLink.name) && !isVlanPlaced(networkLink),
    )
  )
    return null;
  if (isCarrying(link, used, links)) return null;
  const isOnLink = (linked: { readonly link: string | null }): boolean =>
    linked.link !== null && isCarrying(link, [linked.link], links);
  const addresses = getLastList(getReading('addresses')).filter(isOnLink);
  const subnets = [...addresses.map(({ address }) => address), ...routes.filter(isOnLink).map(getDestination)];
  // Two cards may be in one subnet.
  return subnets.filter((subnet) => !isInSubnet(node.address, subnet));
}

export const markBystanders: FindingPass = (findings, { diagnosedNodes }) => {
  const byAddress = new Map<string | null, DiagnosedNode>(diagnosedNodes.map((own) => [own.node.address, own]));
  return findings.map((finding): DoctorFinding => {
    const diagnosed = byAddress.get(finding.node);
    const link = getTopic(finding, 'link');
    const spareSubnets = diagnosed && link && findSpareSubnets(finding, link.name, diagnosed);
    const marked = spareSubnets ? { ...finding, topic: { ...link, spareSubnets } } : finding;
    if (finding.isOver) return { ...marked, severity: 'notice', isAlone: true };
    return spareSubnets && finding.severity === 'bad' ? { ...marked, severity: 'warning' } : marked;
  });
};
