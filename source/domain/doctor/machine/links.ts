import { formatNameList } from '../../base/count-text.ts';
import { getLastList } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import { isLinkUp, isVirtualLink, type NetworkLink } from '../../tabs/network.ts';
import { declareNodeCheck } from '../declaration.ts';
import { type DiagnosedNode, findMainLink, type LinkSpec } from '../diagnosed-node.ts';
import { type Findings, toSources } from '../finding.ts';

const isPhysicalPort = (link: NetworkLink): boolean => !isVirtualLink(link) && link.kind === '';

/** Finds ports that have an address but no signal, and ports at half duplex (a sign of failed auto-negotiation). */
function findPortProblems(links: readonly NetworkLink[], diagnosed: DiagnosedNode): Findings {
  const addresses = getLastList(diagnosed.getReading('addresses')).filter(({ scope }) => scope === 'global');
  return links.filter(isPhysicalPort).map((link): Findings => {
    const { name, duplex, speedMegabits } = link;
    const own = addresses.find((linkAddress) => linkAddress.link === name);
    if (own && isLinkUp(link) === false) {
      const text = `${name} has the address ${own.address}, but no signal`;
      const next = 'Check the cable and the port at the other end.';
      // Behind NAT, it is unknown whether the node relies on the link.
      const scope =
        findMainLink(diagnosed) === undefined
          ? ({ isAlone: true } as const)
          : ({ topic: { kind: 'link', name } } as const);
      return {
        name: 'network-card',
        key: `no signal:${name}`,
        ...scope,
        text,
        next,
        restsOn: toSources('links', 'addresses'),
      };
    }
    // Links above 100 Mbit/s never run at half duplex, whatever their driver reports.
    if (duplex !== 'Half' || !isLinkUp(link) || (speedMegabits ?? 0) > 100) return [];
    const text = `${name} runs at half duplex (${speedMegabits} Mbit/s), so packets collide`;
    const next = 'Check the cable, and that the switch port negotiates speed and duplex automatically.';
    return { name: 'network-card', key: `duplex:${name}`, isAlone: true, text, next, restsOn: toSources('links') };
  });
}

/** An unplugged port is normal, unless it is a member of a bond. */
function findDownBondMembers(links: readonly NetworkLink[]): Findings {
  const bondNameByIndex = new Map(links.filter(({ kind }) => kind === 'bond').map(({ index, name }) => [index, name]));
  return links
    .filter((link) => link.masterIndex !== null && isLinkUp(link) === false)
    .map(({ name, masterIndex }): Findings => {
      const bond = bondNameByIndex.get(masterIndex);
      if (bond === undefined) return [];
      const text = `${name} is down; ${bond} runs without it`;
      const next = 'Check the cable and the switch port.';
      return { name: 'bond', key: `link:${name}`, topic: { kind: 'link', name }, text, next };
    });
}

const vxlanOverheadBytes = 50;

/** Before Talos 1.14, Flannel takes its MTU from the physical link, even if its packets go through KubeSpan. */
function findMtuMismatch(links: readonly NetworkLink[]): Findings {
  const outer = links.find(({ name }) => name === 'kubespan')?.mtu;
  const overlay = links.find(({ name }) => name === 'flannel.1' || name === 'vxlan.calico');
  if (!outer || !overlay?.mtu || overlay.mtu + vxlanOverheadBytes <= outer) return [];
  return {
    name: 'mtu',
    restsOn: toSources('links'),
    severity: 'notice',
    text: withDetails(
      'large pod packets are fragmented in KubeSpan',
      `${overlay.name} has an MTU of ${overlay.mtu}, and kubespan ${outer}`,
    ),
    next: `If large transfers between pods stall, set the MTU of the pod network to ${outer - vxlanOverheadBytes} or less. Talos 1.14 does that for its own Flannel.`,
  };
}

/** Finds configured links that the machine does not have, usually because a new kernel renamed them. */
function findMissingLinks(links: readonly NetworkLink[], specs: readonly LinkSpec[]): Findings {
  const known = new Set(links.flatMap(({ name, otherNames = [] }) => [name, ...otherNames]));
  const physical = links.filter(isPhysicalPort).map(({ name }) => name);
  return specs
    .filter(({ name, isPhysical, layer }) => isPhysical && layer === 'configuration' && !known.has(name))
    .map(({ name }) => ({
      name: 'link',
      key: `no link:${name}`,
      topic: { kind: 'link', name },
      text: `has no link ${name}, which its configuration sets up`,
      beginsWithVerb: true,
      next: 'If the card is gone, put it back or remove its settings. If the kernel has renamed the link, select it by its MAC address or bus path instead.',
      evidence: [{ label: 'its links', text: formatNameList(physical) }],
    }));
}

export const linksCheck = declareNodeCheck({
  name: 'links',
  command: 'get links',
  area: 'network',
  reading: 'links',
  alsoReads: [{ reading: 'wantedLinks', changesWith: () => 'configuration' }],
  findings: (links, diagnosed) => [
    findMissingLinks(links, getLastList(diagnosed.getReading('wantedLinks'))),
    findDownBondMembers(links),
    findPortProblems(links, diagnosed),
    findMtuMismatch(links),
  ],
  summary: (links) => `${links.filter((link) => !isVirtualLink(link) && isLinkUp(link)).length} up`,
});
