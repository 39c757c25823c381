import { dayMs, hourMs, minuteMs } from '../../base/duration.ts';
import { getLastValue } from '../../base/loaded.ts';
import type { NodeInventory } from '../inventory/inventory.ts';
import type { NodeRecord } from '../nodes/node.ts';

/** Clock differences below this size are ignored, because Talos refreshes the CPU sample's time only every 30 s. */
const minClockSkewMs = 2 * minuteMs;
/** With at least this many nodes, their median time is the reference, because this computer's clock may be wrong. */
const minNodesForMajority = 3;

/** Returns how far the node's clock was ahead of ours in its last CPU sample, or null if unknown. */
function getClockLeadMs({ facts: { cpu } }: NodeRecord): number | null {
  const writtenAt = getLastValue(cpu)?.writtenAt ?? null;
  return cpu.status === 'ok' && writtenAt !== null ? writtenAt - cpu.at : null;
}

function median(numbers: readonly number[]): number {
  return numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)] ?? 0;
}

function getClockSkewMs(node: NodeRecord, baselineMs: number): number {
  const ahead = getClockLeadMs(node);
  if (ahead === null) return node.clockDifferenceMs;
  const difference = ahead - baselineMs;
  if (Math.abs(difference) < minClockSkewMs) return 0;
  // Small changes are timing noise. Reusing the old value avoids creating a new node object.
  const isUnchanged = Math.abs(difference - node.clockDifferenceMs) < minuteMs;
  return isUnchanged ? node.clockDifferenceMs : difference;
}

/** Sets `clockDifferenceMs` on each node, and reuses the objects that do not change. */
export function withClockSkew(nodes: NodeInventory): NodeInventory {
  const records = nodes.ids.flatMap((id) => nodes.byId[id] ?? []);
  const known = records.map(getClockLeadMs).filter((ahead) => ahead !== null);
  const baselineMs = known.length < minNodesForMajority ? 0 : median(known);
  const changed = records
    .map((node) => ({ ...node, clockDifferenceMs: getClockSkewMs(node, baselineMs) }))
    .filter((node) => node.clockDifferenceMs !== nodes.byId[node.address]?.clockDifferenceMs);
  if (changed.length === 0) return nodes;
  const byId = Object.fromEntries(changed.map((node) => [node.address, node]));
  return { ids: nodes.ids, byId: { ...nodes.byId, ...byId } };
}

/** Returns a text such as "2 h behind", or null if the node's clock is correct or unknown. */
export function describeClockSkew({ clockDifferenceMs }: NodeRecord): string | null {
  if (clockDifferenceMs === 0) return null;
  const size = Math.abs(clockDifferenceMs);
  const [unit, name] = size >= dayMs ? [dayMs, 'd'] : size >= hourMs ? [hourMs, 'h'] : [minuteMs, 'min'];
  return `${Math.round(size / unit)} ${name} ${clockDifferenceMs > 0 ? 'ahead' : 'behind'}`;
}
