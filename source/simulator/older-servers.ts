import { type Call, reach } from './call.ts';

/** Returns talosctl's warning about nodes that are older than the client, or '' if there are none. */
export function olderServers(call: Call, nodes: readonly string[]): string {
  const client = call.world.scenario.talosctlVersion;
  const warnings = nodes.flatMap((target) => {
    const state = reach(call.world, target);
    if ('error' in state) return [];
    const server = state.node.talosVersion.slice(1);
    return isOlder(server, client)
      ? [`${target}: server version ${server} is older than client version ${client}`]
      : [];
  });
  return warnings.length > 0 ? `WARNING: ${warnings.join(', ')}\n` : '';
}

/** Compares versions like 1.13.3 by hand, because loading locale data would take longer than the whole call. */
function isOlder(version: string, than: string): boolean {
  const [left = [], right = []] = [version, than].map((one) => one.split('.').map(Number));
  const place = left.findIndex((part, index) => part !== right[index]);
  return place >= 0 && (left[place] ?? 0) < (right[place] ?? 0);
}
