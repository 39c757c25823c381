import { formatTimeSince, formatUptime, parseBootTime } from '../../domain/base/age.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { getLastValue, isNotAllowed, type Loaded } from '../../domain/base/loaded.ts';
import { type EtcdMember, type EtcdSummary, findEtcdMemberId } from '../../domain/cluster/etcd/etcd.ts';
import {
  getBootMarker,
  getCachedNodeInfo,
  getHostname,
  getNodeRole,
  isUnresponsive,
  type NodeExtensions,
  type NodeRecord,
  type NodeRole,
} from '../../domain/cluster/nodes/node.ts';
import { getMemoryPercent } from '../../domain/cluster/nodes/smoothing.ts';
import { countNodeServices, describeLostContact, type Health } from '../../domain/cluster/status/health.ts';
import {
  countDifferences,
  type DriftState,
  formatComparison,
  type NodeComparison,
} from '../../domain/drift/drift-state.ts';
import type { NodeLabel } from '../../domain/preflight/answers.ts';
import type { NodeVerdict } from '../../domain/problems/problems.ts';
import type { VerdictLookup } from '../../state/problems.ts';
import { memoize } from '../../state/selectors.ts';
import { truncateMiddle } from '../../text/width.ts';
import type { ColumnName } from './columns.ts';

interface DriftTexts {
  /** The DRIFT cells by address, or null to hide the column. A cell is null while its node is being compared. */
  readonly texts: Readonly<Record<string, string | null>> | null;
  /** A summary for when the column does not fit, e.g. "2 nodes have config drift". It is null if nothing differs. */
  readonly summary: string | null;
}

const isOtherCluster = (comparison: NodeComparison): boolean =>
  comparison.kind === 'compared' && !comparison.drift.isThisCluster;

export function summarizeDrift(nodes: readonly NodeComparison[]): string | null {
  const compared = nodes.flatMap((comparison) =>
    comparison.kind === 'compared' ? { ...comparison.drift, count: countDifferences(comparison) } : [],
  );
  const count = (predicate: (comparison: (typeof compared)[number]) => boolean): number =>
    compared.filter(predicate).length;
  const differing = count((node) => node.pending === null && node.count > 0);
  const parts = [
    [differing, differing === 1 ? 'node has config drift' : 'nodes have config drift'],
    [count(({ pending }) => pending === 'staged'), 'staged'],
    [count(({ pending }) => pending === 'trial'), 'in try mode'],
  ] as const;
  const phrases = parts.flatMap(([number, text]) => (number === 0 ? [] : `${number} ${text}`));
  return phrases.length === 0 ? null : phrases.join(', ');
}

/** Returns true if no configuration could be read, e.g. for lack of a role. This is reported once, not in each row. */
const hasNoReadableConfig = (nodes: readonly NodeComparison[]): boolean =>
  nodes.some(({ kind }) => kind === 'unread') && nodes.every(({ kind }) => kind === 'unread' || kind === 'no file');

/** Returns null if this cluster has no configuration folder, in which case the table shows no drift. */
export const selectDriftTexts = memoize(({ folder, nodes }: DriftState): DriftTexts | null => {
  if (folder.kind === 'untrusted')
    return {
      texts: null,
      summary: 'to compare the configurations, a program needs your permission: c',
    };
  const all = Object.values(nodes);
  const compared = all.filter(({ kind }) => kind === 'compared');
  if (folder.kind !== 'read' || hasNoReadableConfig(all)) return null;
  if (compared.length > 0 && compared.every(isOtherCluster)) return null;
  const texts = Object.entries(nodes).map(([address, comparison]) => [address, formatComparison(comparison)]);
  const partialText = folder.untrustedCommand
    ? `the configurations are compared in part: ${keyLabel('compare', 'c')} shows why`
    : null;
  const drift = summarizeDrift(all);
  const summary = drift === null ? partialText : `${drift}: ${keyLabel('compare', 'c')} lists them`;
  return { texts: Object.fromEntries(texts), summary };
});

export const unknownCellText = '–';

/** The glyph's shape and the text next to it convey the same as the colour. */
export const healthGlyphs: Readonly<Record<Health, string>> = {
  healthy: '●',
  degraded: '▲',
  unhealthy: '✖',
  unknown: '○',
};

export const plannedOutageGlyph = '◆';

export function roleText(role: NodeRole | null): string {
  if (role === null) return unknownCellText;
  return role === 'controlplane' ? 'control plane' : 'worker';
}

/** A reason longer than this is shortened in the cell. The node's card shows all of it. */
const maxReasonLength = 24;

/** Returns the health state, or the most severe reason if there is a problem. */
export function healthText(node: NodeRecord, { health, details: [reason] }: NodeVerdict): string {
  if (isUnresponsive(node)) return describeLostContact(node);
  // A single failure proves nothing yet.
  if (node.contact.state === 'failing' && !reason) return 'retrying';
  if (!reason) return health;
  if (reason.key === 'contact' && node.contact.failures > 0) return reason.short;
  const text = reason.compact ?? reason.text;
  return text.length <= maxReasonLength ? text : (reason.clause ?? reason.short);
}

interface CellText {
  readonly text: string;
  /** For a column that is too narrow for the text. */
  readonly short: string;
}

const toCellText = (text: string, short = text): CellText => ({ text, short });

const notAllowedCell = toCellText('not allowed', 'denied');

function formatLoadedValue<T>(loaded: Loaded<T>, format: (value: T) => string | CellText): CellText {
  const value = getLastValue(loaded);
  if (value === null) return isNotAllowed(loaded) ? notAllowedCell : toCellText(unknownCellText);
  const formatted = format(value);
  return typeof formatted === 'string' ? toCellText(formatted) : formatted;
}

function etcdCellText(node: NodeRecord, etcd: EtcdSummary, list: readonly EtcdMember[] | null): CellText {
  const id = findEtcdMemberId(node, list);
  if (!id) return toCellText(unknownCellText);
  if (isNotAllowed(node.facts.etcdStatus)) return notAllowedCell;
  const member = etcd.members?.find((candidate) => candidate.id === id);
  // A node remembers its ID after its member was removed.
  if (list && !list.some((etcdMember) => etcdMember.id === id)) return toCellText(unknownCellText);
  const label = etcd.leaderId === id ? 'leader' : member?.learner ? 'learner' : 'member';
  const alarm = etcd.alarms?.find((candidate) => candidate.memberId === id);
  if (alarm) return toCellText(`${label} ${alarm.alarm}`, alarm.alarm);
  return member && !member.healthy ? toCellText(`${label} ✖`, '✖') : toCellText(label);
}

function kubernetesCellText(node: NodeRecord): CellText {
  return formatLoadedValue(node.facts.kubernetes, (kubernetes) => {
    if (kubernetes === null) return unknownCellText;
    const ready = kubernetes.ready ? 'Ready' : 'NotReady';
    return kubernetes.cordoned ? toCellText(`${ready}, cordoned`, 'cordoned') : ready;
  });
}

export interface NodeCells {
  readonly name: string;
  readonly address: string;
  readonly role: string;
  readonly pool: string;
  readonly health: string;
  readonly verdict: NodeVerdict;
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
  /** True if the row's data is stale or from an earlier session. */
  readonly isOld: boolean;
  /** The age of old data. It is empty if a notice gives it. */
  readonly age: string;
  /** The node's drift from the configuration folder. It is empty if there is no folder. */
  readonly config: string;
  /** These replace a cell whose column is too narrow for it. */
  readonly shortTexts: Partial<Readonly<Record<ColumnName, string>>>;
}

export function formatPercentCell(value: number | null): string {
  return value === null ? unknownCellText : `${Math.round(value)} %`;
}

/** Returns the start of the schematic ID, or the number of extensions if the factory did not build the image. */
function imageCellText({ schematic, list }: NodeExtensions): string {
  if (schematic) return schematic.slice(0, 8);
  return list.length > 0 ? `${list.length} ext` : 'stock';
}

interface NodeOnlyCells {
  readonly cells: Omit<NodeCells, 'health' | 'verdict' | 'etcd' | 'uptime' | 'isOld' | 'age' | 'config'>;
  /** This is also null if the machine is not responding, because it may be down. */
  readonly bootedAt: number | null;
}

function pickTexts<Name extends string>(cells: Record<Name, CellText>, form: keyof CellText): Record<Name, string> {
  const entries = Object.entries<CellText>(cells).map(([name, cell]) => [name, cell[form]]);
  return Object.fromEntries(entries);
}

/** These cells depend only on the node, so they are rebuilt only when the node changes. */
const getNodeOnlyCells = memoize((node: NodeRecord): NodeOnlyCells => {
  const { facts, shown } = node;
  const isUp = !isUnresponsive(node);
  const loaded = {
    stage: formatLoadedValue(facts.machineStatus, (status) => status.stage),
    talos: formatLoadedValue(facts.version, (version) => version.talosVersion),
    kubernetesVersion: formatLoadedValue(facts.kubernetesVersion, (version) => version ?? unknownCellText),
    services: formatLoadedValue(facts.services, () => {
      const { up, total } = countNodeServices(node);
      return `${up}/${total}`;
    }),
    kubernetes: kubernetesCellText(node),
    memory: formatLoadedValue(facts.memory, (memory) => formatPercentCell(getMemoryPercent(shown.memory ?? memory))),
    image: formatLoadedValue(facts.extensions, imageCellText),
  };
  const cells = {
    name: getHostname(node) ?? node.remembered?.hostname ?? node.address,
    address: node.address,
    role: roleText(getNodeRole(node) ?? getCachedNodeInfo(node)?.role ?? null),
    pool: node.pool ?? '',
    cpu: formatPercentCell(shown.cpuPercent),
    ...pickTexts(loaded, 'text'),
    shortTexts: pickTexts(loaded, 'short'),
  };
  return { cells, bootedAt: isUp ? parseBootTime(getBootMarker(node)) : null };
});

export interface NodeCellsContext {
  readonly getVerdict: VerdictLookup;
  readonly etcd: EtcdSummary;
  /** The etcd members are needed for nodes that have not reported their member ID. */
  readonly members: readonly EtcdMember[] | null;
  /** The shared coarse clock, in ms since the epoch. */
  readonly clock: number;
  /** This maps the address of each node with stale data to the age of that data. */
  readonly late: Readonly<Record<string, string>>;
  /** Null if there is no configuration folder. */
  readonly configs: DriftTexts | null;
}

const cellCache = new WeakMap<NodeRecord, NodeCells>();

/** Returns the same object as long as the row's texts do not change. */
export function getNodeCells(
  node: NodeRecord,
  { etcd: summary, members, clock, late, configs, getVerdict }: NodeCellsContext,
): NodeCells {
  const { cells, bootedAt } = getNodeOnlyCells(node);
  const { text: etcd, short: shortEtcd } = etcdCellText(node, summary, members);
  const up = formatUptime(bootedAt, clock) ?? unknownCellText;
  const remembered = getCachedNodeInfo(node);
  const age = late[node.address] ?? (remembered === null ? '' : formatTimeSince(remembered.at, clock));
  const isOld = node.address in late || remembered !== null;
  const config = !configs?.texts ? '' : (configs.texts[node.address] ?? unknownCellText);
  const last = cellCache.get(node);
  const isSame = last?.etcd === etcd && last.uptime === up && last.age === age && last.config === config;
  const verdict = getVerdict(node.address);
  if (isSame && last.isOld === isOld && last.verdict === verdict) return last;
  const health = `${healthGlyphs[verdict.health]} ${healthText(node, verdict)}`;
  const shortTexts = { ...cells.shortTexts, etcd: shortEtcd };
  const next = { ...cells, health, verdict, etcd, uptime: up, isOld, age, config, shortTexts };
  cellCache.set(node, next);
  return next;
}

/** Returns whether any of these names become identical when truncated to this width. */
export function hasAmbiguousNames(names: readonly string[], columns: number): boolean {
  return new Set(names.map((name) => truncateMiddle(name, columns))).size < names.length;
}

/**
 * Truncates the names to this width. Names that would become identical are replaced by the nodes' addresses, unless
 * `hasAddresses` says that those are shown anyway.
 */
export function fitNodeNames(nodes: readonly NodeLabel[], columns: number, hasAddresses = false): readonly string[] {
  const names = nodes.map(({ name }) => truncateMiddle(name, columns));
  if (hasAddresses) return names;
  const uses = Map.groupBy(names, (name) => name);
  return nodes.map(({ address }, index) => {
    const name = names[index] ?? '';
    return uses.get(name)?.length === 1 ? name : truncateMiddle(address, columns);
  });
}
