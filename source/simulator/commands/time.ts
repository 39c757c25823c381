import type { TalosctlCall } from '../call.ts';
import { getSimulatedMemoryUsage } from '../machine/kernel.ts';
import { printRowsOfAllNodes } from '../output/node-table.ts';
import { getClockLagMs } from '../resources/resource-specs.ts';
import { seededRandom } from '../seeded-random.ts';

/** Go omits trailing zeros from a time, so the last digit of `nanoseconds` must not be 0. */
function formatGoTime(milliseconds: number, nanoseconds: number): string {
  const [day, clock] = new Date(milliseconds).toISOString().split('T');
  return `${day} ${clock?.slice(0, -1)}${String(nanoseconds).padStart(6, '0')} +0000 UTC`;
}

/** Simulates `time`. With `life` on, clocks are off by a few ms. In the recordings they are exact. */
export function simulateTime(call: TalosctlCall): Promise<number> {
  const { now } = call.world;
  const header = ['NODE', 'NTP-SERVER', 'NODE-TIME', 'NTP-SERVER-TIME'];
  return printRowsOfAllNodes(call, 'error fetching time', header, (state) => {
    const { node, hasVaryingLoad } = state;
    const random = seededRandom(node.nodeId, 'time', Math.floor(now / 64_000));
    const nodeNanos = (random % 99_999) * 10 + 1;
    const offsetMs = (hasVaryingLoad ? (random % 9) - 4 : 0) - getClockLagMs(state);
    return [['time.cloudflare.com', formatGoTime(now + offsetMs, nodeNanos), formatGoTime(now, nodeNanos + 210)]];
  });
}

const memoryHeader = ['NODE', 'TOTAL', 'USED', 'FREE', 'SHARED', 'BUFFERS', 'CACHE', 'AVAILABLE'];

/** Simulates `memory`, which prints a table in MiB. */
export function simulateMemory(call: TalosctlCall): Promise<number> {
  return printRowsOfAllNodes(call, 'error getting memory stats', memoryHeader, (state) => {
    const { total, free, shared, buffers, cached, available } = getSimulatedMemoryUsage(state, call.world.now);
    const used = total - free - cached - buffers;
    const numbers = [total, used, free, shared, buffers, cached, available];
    return [numbers.map((kilobytes) => String(Math.floor(kilobytes / 1024)))];
  });
}
