import { joinFirst } from '../../base/count-text.ts';
import { getLastList, getLastValue } from '../../base/loaded.ts';
import { isLinkUp, isVirtualLink, type NetworkLink } from '../../tabs/network.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { findMainLink } from '../machine/compare-nodes.ts';

/** From `get ethernetstatuses`: whether each feature of a link is on. */
export interface LinkFeatures {
  readonly link: string;
  readonly features: Readonly<Record<string, boolean>>;
}

/** The values of one aspect of a node, by name. Null if they were not read. */
type Traits = ReadonlyMap<string, string> | null;

const maxDifferences = 3;
const tunnelKinds = ['vxlan', 'geneve', 'wireguard'];
const offloadPattern = /checksum|segmentation|gro|lro/;

/** Cards have other names on other machines, and tunnels do not. Behind a bond or a VLAN, any card may carry the traffic. */
function listPathLinks(diagnosed: DiagnosedNode): readonly (readonly [role: string, link: NetworkLink])[] {
  const links = getLastList(diagnosed.getDetail('links'));
  const cards = links.filter((one) => one.kind === '' && !isVirtualLink(one) && isLinkUp(one));
  const card = cards.find(({ name }) => name === findMainLink(diagnosed)) ?? cards[0];
  const tunnels = links.filter(({ kind }) => tunnelKinds.includes(kind));
  return [...(card ? [['card', card] as const] : []), ...tunnels.map((one) => [one.name, one] as const)];
}

const toTraits = (entries: readonly (readonly [string, string])[]): Traits =>
  entries.length === 0 ? null : new Map(entries);

const readDriver = (diagnosed: DiagnosedNode): Traits =>
  toTraits(
    listPathLinks(diagnosed).flatMap(([role, { driver }]) => (role === 'card' && driver ? [[role, driver]] : [])),
  );

function readMtus(diagnosed: DiagnosedNode): Traits {
  const links = new Map(listPathLinks(diagnosed));
  const main = getLastList(diagnosed.getDetail('links')).find(({ name }) => name === findMainLink(diagnosed));
  if (main) links.set('card', main);
  return toTraits([...links].flatMap(([role, { mtu }]) => (mtu === null ? [] : [[role, String(mtu)]])));
}

const readOffloads = (diagnosed: DiagnosedNode): Traits =>
  toTraits(
    listPathLinks(diagnosed).flatMap(([role, { name }]) =>
      Object.entries(getLastList(diagnosed.getDetail('linkFeatures')).find(({ link }) => link === name)?.features ?? {})
        .filter(([feature]) => offloadPattern.test(feature))
        .map(([feature, isOn]) => [`${role} ${feature}`, isOn ? 'on' : 'off'] as const),
    ),
  );

/** Returns the values that no peer shares, or null if there is nothing to compare. */
const compareTraits =
  (read: (diagnosed: DiagnosedNode) => Traits) =>
  (own: DiagnosedNode, peers: readonly DiagnosedNode[]): readonly string[] | null => {
    const theirs = peers.map(read);
    const shared = [...(read(own) ?? [])]
      .map(([name, value]) => ({ name, value, usual: [...new Set(theirs.flatMap((one) => one?.get(name) ?? []))] }))
      .filter(({ usual }) => usual.length > 0);
    if (shared.length === 0) return null;
    return shared.flatMap(({ name, value, usual }) =>
      usual.includes(value) ? [] : `${name}: ${value}, not ${usual.join(' or ')}`,
    );
  };

function compareFirewalls(diagnosed: DiagnosedNode, peers: readonly DiagnosedNode[]): readonly string[] | null {
  const own = getLastValue(diagnosed.getDetail('firewallRules'));
  const theirs = peers.map(({ getDetail }) => getLastValue(getDetail('firewallRules'))).filter((one) => one !== null);
  if (!own || !theirs[0]) return null;
  const extra = own.filter((rule) => theirs.every((rules) => !rules.includes(rule)));
  const missing = theirs[0].filter((rule) => !own.includes(rule) && theirs.every((rules) => rules.includes(rule)));
  return [...missing.map((rule) => `lacks "${rule}"`), ...extra.map((rule) => `has "${rule}"`)];
}

const comparisons = [
  ['driver', compareTraits(readDriver)],
  ['offloads', compareTraits(readOffloads)],
  ['MTU', compareTraits(readMtus)],
  ['firewall', compareFirewalls],
] as const;

/** Says what sets a node's network apart from that of its peers. The notes name what is the same, or unknown. */
export function compareNetworkSetup(own: DiagnosedNode, peers: readonly DiagnosedNode[]) {
  const results = comparisons.map(([label, compare]) => ({ label, found: compare(own, peers) }));
  const note = (label: string, all: typeof results) =>
    all.length === 0 ? [] : [{ label, text: all.map((one) => one.label).join(', ') }];
  return {
    differences: results.flatMap(({ label, found }) =>
      found?.length ? { label, text: joinFirst(found, maxDifferences, '; ') } : [],
    ),
    notes: [
      ...note(
        'like peers',
        results.filter(({ found }) => found?.length === 0),
      ),
      ...note(
        'not compared',
        results.filter(({ found }) => found === null),
      ),
    ],
  };
}
