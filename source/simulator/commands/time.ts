import { type Call, requestAllNodes } from '../call.ts';
import { table } from '../go-format.ts';
import { memoryUse } from '../kernel.ts';
import { lateByFault } from '../resource-specs.ts';
import { seeded } from '../seeded.ts';

/** Go omits trailing zeros from a time, so the last digit of `nanoseconds` must not be 0. */
function goTime(milliseconds: number, nanoseconds: number): string {
  const [day, clock] = new Date(milliseconds).toISOString().split('T');
  return `${day} ${clock?.slice(0, -1)}${String(nanoseconds).padStart(6, '0')} +0000 UTC`;
}

/** Simulates `time`. With `life` on, clocks are off by a few ms. In the recordings they are exact. */
export async function time(call: Call): Promise<number> {
  const { now } = call.world;
  const answers = await requestAllNodes(call, 'error fetching time', (state) => {
    const { node, life } = state;
    const drawn = seeded(node.nodeId, 'time', Math.floor(now / 64_000));
    const own = (drawn % 99_999) * 10 + 1;
    const ahead = (life ? (drawn % 9) - 4 : 0) - lateByFault(state);
    return [goTime(now + ahead, own), goTime(now, own + 210)] as const;
  });
  if (!answers) return 1;
  const rows = answers.map(({ target, value }) => [target, 'time.cloudflare.com', ...value]);
  call.stdout(table([['NODE', 'NTP-SERVER', 'NODE-TIME', 'NTP-SERVER-TIME'], ...rows]));
  return 0;
}

const header = ['NODE', 'TOTAL', 'USED', 'FREE', 'SHARED', 'BUFFERS', 'CACHE', 'AVAILABLE'];

/** Simulates `memory`, which prints a table in MiB. */
export async function memory(call: Call): Promise<number> {
  const answers = await requestAllNodes(call, 'error getting memory stats', (state) =>
    memoryUse(state, call.world.now),
  );
  if (!answers) return 1;
  const rows = answers.map(({ target, value }) => {
    const { total, free, shared, buffers, cached, available } = value;
    const used = total - free - cached - buffers;
    const numbers = [total, used, free, shared, buffers, cached, available];
    return [target, ...numbers.map((kilobytes) => String(Math.floor(kilobytes / 1024)))];
  });
  call.stdout(table([header, ...rows]));
  return 0;
}
