import { hostOf } from '../address.ts';
import { errorOf, lastValue } from '../loaded.ts';
import { hostnameOf, isSilent, type NodeRecord, roleOfNode } from '../node.ts';
import { bootedAt, freshBoot } from '../on-the-way.ts';
import { isLinkUp, isVirtualLink, type Link } from '../tabs/network.ts';
import { counted, listed } from '../words.ts';
import { quoteTalos, talosMessagesOf } from './complaint-log.ts';
import type { DoctorCheck, DoctorFinding } from './finding.ts';
import { checkOf, toOurClock } from './finding.ts';
import { linkWentDown } from './kernel-complaints.ts';
import { kernelMessagesOf, quoteKernel } from './kernel-log.ts';
import type { KubeSpanPeer, NameServer, Patient, WantedLink } from './patient.ts';
import { recurrenceOf } from './recurring.ts';

type Found = Omit<DoctorFinding, 'node'>;

const opens = { tab: 'network' } as const;

/** A port may have no cable, but a bond member should have one. */
function bondFindings(links: readonly Link[]): readonly Found[] {
  const nameOf = new Map(links.filter(({ kind }) => kind === 'bond').map(({ index, name }) => [index, name]));
  return links
    .filter((link) => link.masterIndex !== null && isLinkUp(link) === false)
    .flatMap(({ name, masterIndex }): readonly Found[] => {
      const bond = nameOf.get(masterIndex);
      if (bond === undefined) return [];
      const text = `${name} is down; ${bond} runs without it`;
      const next = 'Check its cable and the switch port.';
      return [{ name: 'bond', key: `link:${name}`, gravity: 'warning', text, next, opens }];
    });
}

/** Many bonds run without link monitoring, and it only matters once a port has lost its link. */
function unmonitoredBonds(links: readonly Link[], patient: Patient): readonly Found[] {
  const messages = kernelMessagesOf(lastValue(patient.exam('kernelLog')) ?? []);
  return links
    .filter(({ isUnmonitored }) => isUnmonitored)
    .flatMap(({ name, index }): readonly Found[] => {
      const ports = links.filter(({ masterIndex }) => masterIndex === index).map((port) => port.name);
      const losses = messages.filter(
        ({ text, isOfBoot }) => !isOfBoot && ports.includes(linkWentDown.exec(text)?.[1] ?? ''),
      );
      if (losses.length === 0) return [];
      return [
        {
          name: 'bond',
          key: `unmonitored:${name}`,
          gravity: 'warning',
          text: `${name} has no link monitoring (miimon is 0), and one of its ports lost its link`,
          next: 'Set miimon for the bond, for example to 100. Without it, the bond does not notice when a port fails or returns.',
          ...quoteKernel(losses, patient),
        },
      ];
    });
}

/** What VXLAN adds to each packet. */
const vxlanBytes = 50;

/** Before Talos 1.14, Flannel takes its MTU from the physical link, even if its packets go through KubeSpan. */
function mtuFindings(links: readonly Link[]): readonly Found[] {
  const outer = links.find(({ name }) => name === 'kubespan')?.mtu;
  const overlay = links.find(({ name }) => name === 'flannel.1' || name === 'vxlan.calico');
  if (!outer || !overlay?.mtu || overlay.mtu + vxlanBytes <= outer) return [];
  return [
    {
      name: 'mtu',
      key: 'mtu',
      gravity: 'warning',
      isAlone: true,
      text: `large pod packets do not fit into KubeSpan: ${overlay.name} has an MTU of ${overlay.mtu}, and kubespan ${outer}`,
      next: `Set the MTU of the pod network to ${outer - vxlanBytes} or less. Talos 1.14 does that for its own Flannel.`,
      opens,
    },
  ];
}

/** Links that the configuration names, but the machine does not have: mostly renamed by a new kernel. */
function missingLinks(links: readonly Link[], wanted: readonly WantedLink[]): readonly Found[] {
  const known = new Set(links.flatMap(({ name, otherNames = [] }) => [name, ...otherNames]));
  const physical = links.filter((link) => !isVirtualLink(link) && link.kind === '').map(({ name }) => name);
  return wanted
    .filter(({ name, isPhysical, layer }) => isPhysical && layer === 'configuration' && !known.has(name))
    .map(({ name }) => ({
      name: 'link',
      key: `no link:${name}`,
      gravity: 'warning',
      text: `has no link ${name}, which its configuration sets up`,
      next: 'The kernel may have renamed it. Select it by its MAC address or bus path instead of its name.',
      opens,
      evidence: [{ label: 'its links', text: listed(physical) }],
    }));
}

/** A spare port asks in vain for ever, but a link with an address had a lease, and loses it at the next boot. */
function leaseFindings(patient: Patient): readonly Found[] {
  const failures = talosMessagesOf(patient).filter(({ text }) => text.endsWith('request/renew failed'));
  return [...Map.groupBy(failures, ({ link }) => link)].flatMap(([name, all]): readonly Found[] => {
    const [series, last] = [
      recurrenceOf(
        all.map(({ at }) => at),
        patient.now,
        30 * 60_000,
      ),
      all.at(-1),
    ];
    const own = lastValue(patient.exam('addresses'))?.find(
      ({ link, family, scope }) => link === name && family === 'inet4' && scope === 'global',
    );
    if (!own || !last || !series || series.times.length < 4 || series.lastsMs < freshBoot) return [];
    return [
      {
        name: 'dhcp',
        key: `dhcp:${name}`,
        gravity: 'warning',
        isAlone: true,
        text: `DHCP keeps failing on ${name}, which has the address ${own.address}`,
        next: 'Check the DHCP server before you reboot this machine. If the address is static, turn DHCP off for this link.',
        opens,
        since: series.since,
        evidence: [{ label: 'Talos log', text: quoteTalos(last) }],
      },
    ];
  });
}

export const linksCheck = (patient: Patient): DoctorCheck =>
  checkOf(patient.node, {
    name: 'links',
    command: 'get links',
    loaded: patient.exam('links'),
    findings: (links) => [
      ...missingLinks(links, lastValue(patient.exam('wantedLinks')) ?? []),
      ...bondFindings(links),
      ...mtuFindings(links),
      ...leaseFindings(patient),
      ...unmonitoredBonds(links, patient),
    ],
    fine: (links) => `${links.filter((link) => !isVirtualLink(link) && isLinkUp(link)).length} up`,
  });

function nameServerFindings(servers: readonly NameServer[], node: NodeRecord): readonly Found[] {
  const ill = servers.filter(({ isHealthy }) => !isHealthy).map(({ address }) => address);
  // With one that works, names resolve.
  if (ill.length === 0 || ill.length < servers.length) return [];
  return [
    {
      name: 'dns',
      key: 'dns',
      gravity: 'bad',
      text: `names do not resolve: ${ill.length === 1 ? 'its name server does' : 'its name servers do'} not respond`,
      next: 'Check that it can reach them, or set others in its configuration.',
      opens,
      // Since the last of them fell silent.
      since: toOurClock(node, Math.max(...servers.map(({ changedAt }) => changedAt ?? 0)) || null),
      evidence: [{ label: 'asked', text: listed(ill) }],
    },
  ];
}

export const nameServersCheck = ({ node, exam }: Patient): DoctorCheck =>
  checkOf(node, {
    name: 'name servers',
    command: 'get dnsupstreams',
    loaded: exam('nameServers'),
    findings: (servers) => nameServerFindings(servers, node),
    fine: (servers) => `${counted(servers.filter(({ isHealthy }) => isHealthy).length, 'server')} healthy`,
  });

/** A peer is "unknown" until its first handshake, which is due soon after both machines have booted. */
function isLost(
  { name, state, handshakeAt }: KubeSpanPeer,
  { node, now }: Patient,
  others: readonly NodeRecord[],
): boolean {
  if (state !== 'unknown') return state === 'down';
  if (handshakeAt !== null) return true;
  const other = others.find((one) => hostnameOf(one) === name);
  return other !== undefined && [node, other].every((one) => now - (bootedAt(one) ?? now) > 2 * freshBoot);
}

/** @param others - all nodes, to tell a broken tunnel from a machine that is off */
export const kubeSpanCheck = (patient: Patient, others: readonly NodeRecord[]): DoctorCheck =>
  checkOf(patient.node, {
    name: 'KubeSpan',
    command: 'get kubespanpeerstatuses',
    loaded: patient.exam('kubeSpanPeers'),
    findings: (peers) =>
      peers
        .filter((peer) => isLost(peer, patient, others))
        .map(({ name, state, handshakeAt }) => ({
          name: 'kubespan',
          key: `kubespan:${name}`,
          gravity: 'warning',
          text: `KubeSpan has no connection to ${name}`,
          next: 'Open UDP port 51820 between them. If only large packets are lost, set a smaller MTU.',
          opens,
          since: handshakeAt,
          concerns: others.filter((other) => hostnameOf(other) === name).map(({ address }) => address),
          evidence: [{ label: 'state', text: state }],
        })),
    fine: (peers) => (peers.length === 0 ? 'not in use' : `${counted(peers.length, 'peer')} up`),
  });

/** No control plane has the virtual IP. Unknown unless all were read: a silent one may have it. */
export function virtualAddressCheck(patients: readonly Patient[]): DoctorCheck {
  const controlPlanes = patients.filter(({ node }) => roleOfNode(node) === 'controlplane');
  const asked = controlPlanes.filter(({ node }) => !isSilent(node));
  const readings = asked.flatMap(({ exam }) => [exam('addresses'), exam('sharedAddresses')]);
  const error = readings.map(errorOf).find((one) => one !== null) ?? null;
  const isRead = error === null && asked.every(({ exam }) => exam('addresses').status === 'ok');
  const own = new Set(
    asked
      .flatMap(({ exam }) => lastValue(exam('addresses')) ?? [])
      .map(({ address }) => hostOf(address.split('/')[0] ?? '')),
  );
  const wanted = asked.flatMap(({ exam }) => lastValue(exam('sharedAddresses')) ?? []);
  const missing = [...new Map(wanted.map((one) => [one.address, one])).values()].filter(
    ({ address }) => !own.has(hostOf(address)),
  );
  const shared = [...new Set(wanted.map(({ address }) => address))];
  // The control plane that wins the election logs why it cannot take the address.
  const failure = (missing.length > 0 ? asked : [])
    .flatMap(talosMessagesOf)
    .findLast(({ text }) => text === 'campaign failure');
  const isUnknown =
    asked.length === 0 || error !== null || (missing.length > 0 && asked.length < controlPlanes.length);
  return {
    name: 'virtual IP',
    command: 'get addresses',
    state: isUnknown ? 'not read' : isRead ? 'read' : 'reading',
    fine: shared.length === 0 ? 'not in use' : shared.join(', '),
    error,
    findings:
      isUnknown || !isRead
        ? []
        : missing.map(({ address, link }) => ({
            name: 'virtual-ip',
            key: `virtual-ip:${address}`,
            node: null,
            gravity: 'bad',
            text: `no control plane has the virtual IP ${address}`,
            next: `It needs etcd with a quorum, and the link ${link}. Never use it as an endpoint of talosctl.`,
            opens,
            concerns: controlPlanes.map(({ node }) => node.address),
            ...(failure && { evidence: [{ label: 'Talos log', text: quoteTalos(failure) }] }),
          })),
  };
}
