import { formatTimeSince, formatUptime, parseBootTime } from '../../domain/age.ts';
import { type DriftState, formatComparison, type NodeComparison } from '../../domain/drift/drift-state.ts';
import { type EtcdMember, type EtcdSummary, findEtcdMemberId } from '../../domain/etcd.ts';
import { countServices, type Health } from '../../domain/health.ts';
import { getLastValue, isNotAllowed, type Loaded } from '../../domain/loaded.ts';
import {
  failureThreshold,
  getBootMarker,
  getCachedNodeInfo,
  getHostname,
  getNodeRole,
  type NodeExtensions,
  type NodeRecord,
  type NodeRole,
} from '../../domain/node.ts';
import { actionKeyLabel } from '../../domain/own-keys.ts';
import { getMemoryPercent } from '../../domain/steady.ts';
import { memoize, selectNodeVerdict } from '../../state/selectors.ts';
import { truncateMiddle } from '../../text/width.ts';

interface ConfigTexts {
  /** The DRIFT cells by address, or null to hide the column. A cell is null while its node is being compared. */
  readonly texts: Readonly<Record<string, string | null>> | null;
  /** A summary for when the column does not fit, e.g. "2 nodes have config drift". It is null if nothing differs. */
  readonly summary: string | null;
}

const isOther = (comparison: NodeComparison): boolean =>
  comparison.kind === 'compared' && !comparison.drift.isThisCluster;

function summarizeDrift(nodes: readonly NodeComparison[]): string | null {
  const compared = nodes.flatMap((one) => (one.kind === 'compared' ? one.drift : []));
  const count = (isMeant: (one: (typeof compared)[number]) => boolean): number => compared.filter(isMeant).length;
  const differing = count(({ pending, differences }) => pending === null && differences.length > 0);
  const parts = [
    [differing, differing === 1 ? 'node has config drift' : 'nodes have config drift'],
    [count(({ pending }) => pending === 'staged'), 'staged'],
    [count(({ pending }) => pending === 'trial'), 'on trial'],
  ] as const;
  const phrases = parts.flatMap(([number, text]) => (number === 0 ? [] : `${number} ${text}`));
  return phrases.length === 0 ? null : `${phrases.join(', ')}: ${actionKeyLabel('compare', 'c')} lists them`;
}

/** This happens if, say, the role may not read configurations. The page then reports it once, not in each row. */
const isNothingRead = (nodes: readonly NodeComparison[]): boolean =>
  nodes.some(({ kind }) => kind === 'unread') && nodes.every(({ kind }) => kind === 'unread' || kind === 'no file');

/** Returns null if this cluster has no configuration folder, in which case the table shows no drift. */
export const configTexts = memoize(({ folder, nodes }: DriftState): ConfigTexts | null => {
  if (folder.kind === 'untrusted')
    return {
      texts: null,
      summary: 'to compare the configurations, a program needs your permission: c',
    };
  const all = Object.values(nodes);
  const compared = all.filter(({ kind }) => kind === 'compared');
  if (folder.kind !== 'read' || isNothingRead(all)) return null;
  if (compared.length > 0 && compared.every(isOther)) return null;
  const texts = Object.entries(nodes).map(([address, one]) => [address, formatComparison(one)]);
  const asks = folder.asks
    ? `the configurations are compared in part: ${actionKeyLabel('compare', 'c')} shows why`
    : null;
  return { texts: Object.fromEntries(texts), summary: summarizeDrift(all) ?? asks };
});

export const unknownCell = '–';

/** The glyph's shape and the text next to it convey the same as the colour. */
export const glyphs: Readonly<Record<Health, string>> = {
  healthy: '●',
  degraded: '▲',
  unhealthy: '✖',
  unknown: '○',
};

export function roleText(role: NodeRole | null): string {
  if (role === null) return unknownCell;
  return role === 'controlplane' ? 'control plane' : 'worker';
}

function silenceText({ contact }: NodeRecord): string {
  if (contact.error?.kind === 'certificate-expired') return 'certificate expired';
  if (contact.error?.kind === 'talosctl-missing') return 'no talosctl';
  if (contact.error?.kind === 'jump-host') return 'no jump host';
  if (contact.error?.kind === 'endpoint') return 'no endpoint';
  return 'not responding';
}

/** Returns the health state, or the most severe reason if there is a problem. */
export function healthText(node: NodeRecord): string {
  const { health, reasons } = selectNodeVerdict(node);
  if (node.contact.failures >= failureThreshold) return silenceText(node);
  // A single failure proves nothing yet.
  if (node.contact.state === 'failing' && reasons.length === 0) return 'retrying';
  return shortReason(reasons) ?? health;
}

/** The cell shows only the start of a longer reason, and the card shows all of it. */
const maxReasonLength = 24;

function shortReason([reason]: readonly string[]): string | undefined {
  if (reason === undefined || reason.length <= maxReasonLength) return reason;
  const [head = ''] = reason.split(': ', 1);
  return head.length < reason.length ? head : reason;
}

function loadedText<T>(loaded: Loaded<T>, show: (value: T) => string): string {
  if (isNotAllowed(loaded) && getLastValue(loaded) === null) return 'not allowed';
  const value = getLastValue(loaded);
  return value === null ? unknownCell : show(value);
}

function etcdText(node: NodeRecord, etcd: EtcdSummary, list: readonly EtcdMember[] | null): string {
  const id = findEtcdMemberId(node, list);
  if (!id) return unknownCell;
  if (isNotAllowed(node.facts.etcdStatus)) return 'not allowed';
  const member = etcd.members?.find((candidate) => candidate.id === id);
  const label = etcd.leaderId === id ? 'leader' : member?.learner ? 'learner' : 'member';
  const alarm = etcd.alarms?.find((candidate) => candidate.memberId === id);
  if (alarm) return `${label} ${alarm.alarm}`;
  return member && !member.healthy ? `${label} ✖` : label;
}

function kubernetesText(node: NodeRecord): string {
  return loadedText(node.facts.kubernetes, (kubernetes) => {
    if (kubernetes === null) return unknownCell;
    const ready = kubernetes.ready ? 'Ready' : 'NotReady';
    return kubernetes.cordoned ? `${ready}, cordoned` : ready;
  });
}

export interface NodeCells {
  readonly name: string;
  readonly address: string;
  readonly role: string;
  readonly health: string;
  readonly stage: string;
  readonly talos: string;
  readonly kubernetesVersion: string;
  readonly services: string;
  readonly etcd: string;
  readonly kubernetes: string;
  readonly cpu: string;
  readonly memory: string;
  readonly uptime: string;
  /** The image that the node was installed from. */
  readonly image: string;
  /** The age of late data or of a remembered name. It is empty if there is neither. */
  readonly age: string;
  /** The node's drift from the configuration folder. It is empty if there is no folder. */
  readonly config: string;
}

export function percent(value: number | null): string {
  return value === null ? unknownCell : `${Math.round(value)} %`;
}

/** Returns the start of the schematic ID, or the number of extensions if the factory did not build the image. */
function imageText({ schematic, list }: NodeExtensions): string {
  if (schematic) return schematic.slice(0, 8);
  return list.length > 0 ? `${list.length} ext` : 'stock';
}

interface Own {
  readonly cells: Omit<NodeCells, 'etcd' | 'uptime' | 'age' | 'config'>;
  /** This is also null if the machine is not responding, because it may be down. */
  readonly bootedAt: number | null;
}

/** These cells depend only on the node, so they are rebuilt only when the node changes. */
const getNodeOnlyCells = memoize((node: NodeRecord): Own => {
  const { facts, shown } = node;
  const isUp = node.contact.failures < failureThreshold;
  const cells = {
    name: getHostname(node) ?? node.remembered?.hostname ?? node.address,
    address: node.address,
    role: roleText(getNodeRole(node) ?? getCachedNodeInfo(node)?.role ?? null),
    health: `${glyphs[selectNodeVerdict(node).health]} ${healthText(node)}`,
    stage: loadedText(facts.machineStatus, (status) => status.stage),
    talos: loadedText(facts.version, (version) => version.talosVersion),
    kubernetesVersion: loadedText(facts.kubernetesVersion, (version) => version ?? unknownCell),
    services: loadedText(facts.services, (services) => {
      const { up, total } = countServices(services);
      return `${up}/${total}`;
    }),
    kubernetes: kubernetesText(node),
    cpu: percent(shown.cpuPercent),
    memory: loadedText(facts.memory, (memory) => percent(getMemoryPercent(shown.memory ?? memory))),
    image: loadedText(facts.extensions, imageText),
  };
  return { cells, bootedAt: isUp ? parseBootTime(getBootMarker(node)) : null };
});

export interface Surroundings {
  readonly etcd: EtcdSummary;
  /** The etcd members are needed for nodes that have not reported their member ID. */
  readonly members: readonly EtcdMember[] | null;
  /** The shared coarse clock, in ms since the epoch. */
  readonly clock: number;
  /** The age of late data, by node address. */
  readonly late: Readonly<Record<string, string>>;
  /** This is null if there is no configuration folder. */
  readonly configs: ConfigTexts | null;
}

const lastCells = new WeakMap<NodeRecord, NodeCells>();

/** Returns the same object as long as the row's texts do not change. */
export function nodeCells(node: NodeRecord, { etcd: summary, members, clock, late, configs }: Surroundings): NodeCells {
  const { cells, bootedAt } = getNodeOnlyCells(node);
  const etcd = etcdText(node, summary, members);
  const up = formatUptime(bootedAt, clock) ?? unknownCell;
  const remembered = getCachedNodeInfo(node);
  const age = late[node.address] ?? (remembered === null ? '' : formatTimeSince(remembered.at, clock));
  const config = !configs?.texts ? '' : (configs.texts[node.address] ?? unknownCell);
  const last = lastCells.get(node);
  const isSame = last?.etcd === etcd && last.uptime === up && last.age === age && last.config === config;
  if (isSame) return last;
  const next = { ...cells, etcd, uptime: up, age, config };
  lastCells.set(node, next);
  return next;
}

interface Named {
  readonly name: string;
  readonly address: string;
}

/** Returns whether any of these names become identical when truncated to this width. */
export function hasAmbiguousNames(names: readonly string[], columns: number): boolean {
  return new Set(names.map((name) => truncateMiddle(name, columns))).size < names.length;
}

/**
 * Truncates the names to this width. Names that would become identical are replaced by the nodes' addresses, unless
 * `hasAddresses` says that those are shown anyway.
 */
export function fitNames(nodes: readonly Named[], columns: number, hasAddresses = false): readonly string[] {
  const names = nodes.map(({ name }) => truncateMiddle(name, columns));
  if (hasAddresses) return names;
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return nodes.map(({ address }, index) => {
    const name = names[index] ?? '';
    return (counts.get(name) ?? 0) > 1 ? truncateMiddle(address, columns) : name;
  });
}
